/**
 * How long commands take as processes, beside an empty Node.js and etcdctl. Each is the median of alternating runs.
 *
 *   npm run bench -- commandline [keys]
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { commandLinePath } from '../../support/commandLine';
import { startEtcd } from '../../support/etcd';
import { load } from '../keyspace';

type Command = readonly [program: string, ...args: string[]];

export async function run(args: readonly string[]): Promise<void> {
  const keys = Number(args[0] ?? 1_000_000);
  const etcd = await startEtcd();
  try {
    const [endpoint = ''] = etcd.endpoints;
    await load(endpoint, keys, 70);
    const own = (...words: string[]): Command => [process.execPath, commandLinePath, '--endpoints', endpoint, ...words];
    const etcdctl: Command = [
      etcd.binaries.etcdctl,
      '--endpoints',
      endpoint,
      '--command-timeout=120s',
      'get',
      '--prefix',
      '--keys-only',
      '/registry/',
    ];
    await compare('get, beside an empty Node.js', 3, 21, own('get', '/registry/poda0/ns-0/object-0'), [
      process.execPath,
      '-e',
      '',
    ]);
    await compare(`list of one level over ${keys} keys, beside etcdctl`, 0.1, 5, own('list', '/registry/'), etcdctl);
    await compare(`list of ${keys} keys, beside etcdctl`, 0.6, 5, own('list', '/registry/', '--recursive'), etcdctl);
  } finally {
    await etcd.stop();
  }
}

async function compare(name: string, aim: number, rounds: number, ours: Command, theirs: Command): Promise<void> {
  const times: [number[], number[]] = [[], []];
  for (let round = 0; round < rounds; round++) {
    times[0].push(await millisecondsOf(ours));
    times[1].push(await millisecondsOf(theirs));
  }
  const [milliseconds = 0, rival = 0] = times.map(each => Math.round(each.sort((a, b) => a - b)[rounds >> 1] ?? 0));
  console.log(JSON.stringify({ name, milliseconds, rival, ratio: Number((milliseconds / rival).toFixed(2)), aim }));
}

async function millisecondsOf([program, ...args]: Command): Promise<number> {
  const start = performance.now();
  const [code] = await once(spawn(program, args, { stdio: ['ignore', 'ignore', 'inherit'] }), 'close');
  if (code !== 0) {
    throw new Error(`${args.join(' ')} ended with ${code}`);
  }
  return performance.now() - start;
}
