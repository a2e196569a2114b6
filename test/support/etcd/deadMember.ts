/** A real member that has worked and was killed, with its backups and with every change that it has reported. */

import assert from 'node:assert/strict';
import { mkdir, open, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { KeyValue } from '#core/base/keyValue';
import { openEtcd } from '#core/etcd/openEtcd';
import type { WatchEvent } from '#core/etcd/watchKeys';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { eventually } from '../eventually';
import { seededRandom } from '../seededRandom';
import { trimZeros } from './damagedFiles';
import { fillLogFile } from './fillLogFile';
import { etcdVersionUnderTest } from './findEtcd';
import { postJson, RandomRequests } from './randomRequests';
import { RegistryRequests } from './registryRequests';
import { type RunningEtcd, restoreSnapshot, startEtcd } from './startEtcd';

/** For each key, its value with its revisions, its version and its lease. */
export type Keyspace = ReadonlyMap<string, string>;

export interface DeadMember {
  readonly directory: string;
  /** From before the second file of the log, and from its time. */
  readonly oldBackup: string;
  readonly newBackup: string;
  readonly backupRevisions: readonly [old: number, next: number];
  readonly revision: number;
  keysAt(revision: number): Keyspace;
}

export interface Workload {
  /** `registry` as an API server, `random` with every kind of request. */
  readonly requests: 'registry' | 'random';
  /** True if the first file of the log is gone, as on every member that has run for some time. */
  readonly isPurged?: boolean;
  readonly seed?: number;
  /** The requests in each of five parts. */
  readonly count?: number;
}

export const nameOf = (key: Uint8Array) => Buffer.from(key).toString('latin1');

function stateOf({
  value = emptyBytes,
  createRevision,
  modRevision,
  version,
  lease = 0n,
}: WatchEvent | KeyValue): string {
  return [createRevision, modRevision, version, lease, Buffer.from(value).toString('base64')].join(' ');
}

export async function keysOf(reader: KeyspaceReader, revision?: number): Promise<Keyspace> {
  const { keyValues } = await reader.range({ ...prefixRange(emptyBytes), revision: BigInt(revision ?? 0) });
  return new Map(keyValues.map(each => [nameOf(each.key), stateOf(each)]));
}

export async function recordDeadMember(
  folder: string,
  { requests, isPurged = false, seed = 1, count = 200 }: Workload,
): Promise<DeadMember> {
  await mkdir(folder, { recursive: true });
  const [directory, oldBackup, newBackup] = ['data', 'old.db', 'new.db'].map(name => join(folder, name)) as [
    string,
    string,
    string,
  ];
  const etcd = await startEtcd({ dataDirectory: directory });
  const [endpoint = ''] = etcd.endpoints;
  const store = await openEtcd({ endpoints: etcd.endpoints });
  const watching = new AbortController();
  const events: WatchEvent[] = [];
  const watched = (async () => {
    for await (const updates of store.watch({
      ...prefixRange(emptyBytes),
      startRevision: 2n,
      signal: watching.signal,
    })) {
      events.push(...updates.filter(update => 'key' in update));
    }
  })().catch(() => undefined);
  const caughtUp = async () => {
    const { revision } = await store.range({ key: bytesFromText('/'), countOnly: true });
    await eventually('the watch to catch up', () => (events.at(-1)?.modRevision ?? 1n) >= revision);
    return Number(revision);
  };
  try {
    const random = seededRandom(seed);
    const registry = new RegistryRequests(random);
    const others = new RandomRequests(random);
    let large = 0;
    const work = async (isCompacted: boolean) => {
      for (let sent = 0; sent < count; sent++) {
        if (random.below(8) === 0) {
          // Some of these span several pages.
          const [key, value] = [
            bytesFromText(`/registry/configmaps/large/${large++}`),
            random.bytes(random.below(9000)),
          ].map(bytes => Buffer.from(bytes).toString('base64'));
          await postJson(endpoint, 'kv/txn', {
            compare: [{ key, target: 'MOD', mod_revision: '0' }],
            success: [{ request_put: { key, value } }],
          });
        }
        if (requests === 'registry') {
          await registry.send(endpoint);
        } else {
          await others.send(endpoint, 0n);
        }
      }
      if (isCompacted) {
        await postJson(endpoint, 'kv/compaction', { revision: String(await caughtUp()), physical: true });
      }
    };
    const backUp = async (file: string) => {
      // A lease can expire during the save, and then it is unknown which revision the file has.
      for (let attempt = 0; attempt < 10; attempt++) {
        const before = await caughtUp();
        await etcd.etcdctl(['snapshot', 'save', file]);
        if ((await caughtUp()) === before) {
          return before;
        }
      }
      throw new Error('The revision changed during each save.');
    };
    await work(true);
    const old = await backUp(oldBackup);
    await work(true);
    if (isPurged) {
      await fillLogFile(endpoint);
    }
    await work(false);
    const next = await backUp(newBackup);
    await work(true);
    await work(false);
    // No lease may expire between the last event and the end.
    const { leases = [] } = (await postJson(endpoint, 'lease/leases', {})) as { leases?: { ID: string }[] };
    for (const { ID } of leases) {
      const { grantedTTL } = await postJson(endpoint, 'lease/timetolive', { ID });
      if (Number(grantedTTL ?? 0) < 60) {
        await postJson(endpoint, 'lease/revoke', { ID });
      }
    }
    await store.put(bytesFromText('/last'), bytesFromText('word'));
    const revision = await caughtUp();
    await etcd.kill();
    await trimLog(join(directory, 'member/wal'), isPurged);
    const keysAt = (at: number) => {
      const keys = new Map<string, string>();
      for (const event of events.filter(({ modRevision }) => modRevision <= at)) {
        if (event.type === 'put') {
          keys.set(nameOf(event.key), stateOf(event));
        } else {
          keys.delete(nameOf(event.key));
        }
      }
      return keys;
    };
    return { directory, oldBackup, newBackup, backupRevisions: [old, next], revision, keysAt };
  } finally {
    watching.abort();
    await watched;
    store.close();
    await etcd.stop();
  }
}

/** Cuts off most of the zeros that etcd allocates in advance, so that the log can be copied and read often. */
export async function trimLog(wal: string, isPurged: boolean): Promise<void> {
  const names = (await readdir(wal)).sort();
  for (const [index, name] of names.entries()) {
    if (name.endsWith('.tmp') || (isPurged && name.startsWith('0000000000000000-'))) {
      await rm(join(wal, name));
    } else if (!names.slice(index + 1).some(later => later.endsWith('.wal'))) {
      await trimZeros(join(wal, name), 4096);
    }
  }
}

/** Overwrites a page of a file with zeros, as a copy has it after a read error. */
export async function losePage(path: string, page: number): Promise<void> {
  const file = await open(path, 'r+');
  const { size } = await file.stat();
  await file.write(Buffer.alloc(Math.max(0, Math.min(4096, size - page * 4096))), 0, undefined, page * 4096);
  await file.close();
}

/**
 * Restores a snapshot as the plan does not: without raising its revision. Runs a test with the etcd that starts from
 * it.
 */
export async function withRestored<T>(
  snapshot: string,
  test: (etcd: RunningEtcd) => Promise<T>,
  version = etcdVersionUnderTest(),
): Promise<T> {
  const into = `${snapshot}.restored`;
  // A single member need not wait long for its election.
  const etcd = await startEtcd({
    version,
    dataDirectory: await restoreSnapshot(snapshot, { into, version }),
    arguments: ['--heartbeat-interval=10', '--election-timeout=50'],
  });
  try {
    return await test(etcd);
  } finally {
    await etcd.stop();
    await rm(into, { recursive: true });
  }
}

/** Checks that an etcd starts from a snapshot with these keys, and that it can write, compact and defragment. */
export function assertWorks(snapshot: string, revision: number, expected: Keyspace): Promise<void> {
  return withRestored(snapshot, async etcd => {
    const store = await openEtcd({ endpoints: etcd.endpoints });
    try {
      assert.deepEqual(await keysOf(store, revision), expected);
      const [key = '/new', state = '0 0 0'] = [...expected].find(([, each]) => each.split(' ')[3] === '0') ?? [];
      const written = await store.put(Buffer.from(key, 'latin1'), bytesFromText('written'));
      assert.ok(written.revision > revision);
      assert.equal((await store.get(Buffer.from(key, 'latin1')))?.version, BigInt(state.split(' ')[2] ?? '') + 1n);
      for (const [path, body] of [
        ['kv/compaction', { revision: String(written.revision), physical: true }],
        ['maintenance/defragment', {}],
      ] as const) {
        assert.equal((await postJson(etcd.endpoints[0] ?? '', path, body)).code, undefined, path);
      }
      const lasting = (keys: Keyspace) =>
        new Map([...keys].filter(([name, each]) => name !== key && each.split(' ')[3] === '0'));
      assert.deepEqual(lasting(await keysOf(store)), lasting(expected));
    } finally {
      store.close();
    }
  });
}
