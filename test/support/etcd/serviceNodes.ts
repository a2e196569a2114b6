/**
 * Real members that run as if systemd had started them, so that a test can run the commands of a diagnosis as they are
 * printed.
 */

import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { eventually } from '../eventually';
import { run } from '../processes';
import { relocateBlock } from '../relocateBlock';
import { etcdVersionUnderTest, findEtcd } from './findEtcd';
import { freePorts } from './freePorts';

export interface ServiceNode {
  readonly name: string;
  /** Has `etcd.service`, `etcd.log` and `data`. */
  readonly folder: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
  /** Writes its unit, with some flags added or replaced. */
  configure(flags: Readonly<Record<string, string>>): Promise<void>;
  /**
   * Runs commands with bash, which continues after a failure, as for a user. They have `systemctl`, and an `etcdctl`
   * for this member.
   */
  shell(commands: string): Promise<string>;
  untilLogged(pattern: RegExp): Promise<void>;
}

export interface ServiceNodes {
  readonly folder: string;
  readonly nodes: readonly [ServiceNode, ServiceNode, ServiceNode];
  /** Waits until each of the first members answers a linearizable read of `/key`. */
  untilHealthy(count: number): Promise<void>;
  stop(): Promise<void>;
}

/** `timeout` ends a member that a killed test run has left behind. */
const systemctl = String.raw`#!/bin/bash
stop() { [ ! -s "$NODE.pid" ] || { kill "$(cat "$NODE.pid")"; flock "$NODE.pid" true; } 2>/dev/null; }
case $1 in
  show) [[ $4 != Fragment* ]] || echo "$NODE/etcd.service" ;;
  cat) false ;;
  is-failed) flock -n "$NODE.pid" true ;;
  stop) stop ;;
  start | restart)
    stop
    command=$(sed -n '/^ExecStart=/,/[^\\]$\|^$/p' "$NODE/etcd.service" | tr -d '\\\n' | cut -d= -f2-)
    exec 9>"$NODE.pid"; flock 9
    env $(sed -n 's/^Environment=//p' "$DROP_INS"/*) timeout -k 5 300 $command >>"$NODE/etcd.log" 2>&1 </dev/null &
    echo $! >&9 ;;
esac
`;

/** Starts the first of three nodes as one cluster, with the key `/key`. */
export async function startServiceNodes(
  count: number,
  flags: Readonly<Record<string, string>> = {},
): Promise<ServiceNodes> {
  const { etcd: cachedEtcd, etcdctl } = await findEtcd(etcdVersionUnderTest());
  const root = await mkdtemp(join(tmpdir(), 'etcdscope-nodes-'));
  // The path of the cache can contain a space, which would split the command of the unit.
  const etcd = join(root, 'etcd');
  await symlink(cachedEtcd, etcd);
  const folder = join(root, 'nodes');
  await writeFile(join(root, 'systemctl'), systemctl, { mode: 0o755 });
  const urls = (await freePorts(6)).map(port => `http://127.0.0.1:${port}`);
  const listOf = (size: number) =>
    [1, 2, 3]
      .slice(0, size)
      .map(number => `m${number}=${urls[number + 2]}`)
      .join();
  const nodeOf = (number: number): ServiceNode => {
    const name = `m${number}`;
    const clientUrl = urls[number - 1] ?? '';
    const peerUrl = urls[number + 2] ?? '';
    const own = join(folder, name);
    const usual = {
      name,
      'data-dir': join(own, 'data'),
      'listen-client-urls': clientUrl,
      'advertise-client-urls': clientUrl,
      'listen-peer-urls': peerUrl,
      'initial-advertise-peer-urls': peerUrl,
      'initial-cluster': listOf(Math.max(count, number)),
      'unsafe-no-fsync': 'true',
      ...flags,
    };
    const start = `export NODE='${own}' DROP_INS='${join(root, name, 'etc/systemd/system/etcd.service.d')}' ETCDCTL_ENDPOINTS=${clientUrl} PATH='${[root, dirname(etcdctl), process.env.PATH].join(delimiter)}'`;
    return {
      name,
      folder: own,
      clientUrl,
      peerUrl,
      configure: async changed => {
        const words = Object.entries({ ...usual, ...changed }).map(([flag, value]) => `--${flag}=${value}`);
        await mkdir(own, { recursive: true });
        await writeFile(join(own, 'etcd.service'), `[Service]\nExecStart=${[etcd, ...words].join(' \\\n  ')}\n\n`);
      },
      shell: commands => run('bash', ['-c', `${start}\n${relocateBlock(commands, join(root, name))}`]),
      untilLogged: async pattern =>
        void (await eventually(`${pattern} in the log of ${name}`, async () =>
          pattern.test(await readFile(join(own, 'etcd.log'), 'utf8')),
        )),
    };
  };
  const nodes = [nodeOf(1), nodeOf(2), nodeOf(3)] as const;
  const untilHealthy = async (size: number) => {
    for (const node of nodes.slice(0, size)) {
      await eventually(`${node.name} to answer`, async () => {
        const answer = await node.shell('etcdctl get /key --command-timeout=2s').catch(() => '');
        const log = answer.includes('value') ? undefined : await readFile(join(node.folder, 'etcd.log'), 'utf8');
        assert.ok(log === undefined, `Its log ends with: ${log?.slice(-3000)}`);
      });
    }
  };
  const stop = async () => {
    await Promise.all(nodes.map(node => node.shell('systemctl stop etcd || true')));
    await rm(root, { recursive: true, force: true });
  };
  try {
    for (const node of nodes.slice(0, count)) {
      await node.configure({});
      await node.shell('systemctl start etcd');
    }
    await eventually('the first write', () =>
      nodes[0].shell('etcdctl put /key value --command-timeout=2s').then(Boolean, () => false),
    );
    await untilHealthy(count);
  } catch (error) {
    await stop();
    throw error;
  }
  return { folder, nodes, untilHealthy, stop };
}
