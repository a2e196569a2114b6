/**
 * How long the command line takes to list a million keys, beside etcdctl.
 *
 *   npm run bench -- commandline [keys] [--beside FOLDER]
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { startEtcd } from '#test/support/etcd/index';
import { compare, type Figures, type Work } from '#test/support/sideBySide';
import { load } from '../keyspace';

export async function run(args: readonly string[]): Promise<void> {
  const keys = Number(args[0] ?? 1_000_000);
  const etcd = await startEtcd();
  try {
    const [endpoint = ''] = etcd.endpoints;
    await load(endpoint, keys, 70);
    const own = (command: string, aim?: Work['aim']): Work => ({
      name: command,
      aim,
      run: build =>
        timeOf(process.execPath, join(build, 'dist/etcdscope.mjs'), '--endpoints', endpoint, ...command.split(' ')),
    });
    const allKeys = ['--endpoints', endpoint, '--command-timeout=120s', 'get', '--prefix', '--keys-only', '/registry/'];
    await compare({
      bench: 'commandline',
      rounds: 5,
      rival: { name: `etcdctl, ${keys} keys`, run: () => timeOf(etcd.binaries.etcdctl, ...allKeys) },
      works: [
        own('list /registry/', { ratio: 0.1 }),
        own('list /registry/ --recursive', { ratio: 0.6 }),
        own('get /registry/ --prefix --keys-only'),
      ],
    });
  } finally {
    await etcd.stop();
  }
}

async function timeOf(program: string, ...args: string[]): Promise<Figures> {
  const start = performance.now();
  const [code] = await once(spawn(program, args, { stdio: ['ignore', 'ignore', 'inherit'] }), 'close');
  if (code !== 0) {
    throw new Error(`${args.join(' ')} ended with ${code}`);
  }
  return { milliseconds: performance.now() - start };
}
