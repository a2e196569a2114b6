import assert from 'node:assert/strict';
import { cp, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText, equalBytes } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import { openWriteAheadLog } from '#core/wal/openWriteAheadLog';
import { applyChanges } from '#core/writes/applyChanges';
import { planChanges } from '#core/writes/changePlan';
import { fillLogFile } from '#test/support/etcd/fillLogFile';
import { type EtcdMember, restoreSnapshot, startEtcd, withEtcd } from '#test/support/etcd/index';
import { RandomRequests } from '#test/support/etcd/randomRequests';
import { RegistryRequests } from '#test/support/etcd/registryRequests';
import { seededRandom } from '#test/support/seededRandom';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { compareStart, compareWithTruth, linesOf, RecordedEvents } from './recordedEvents';

const writers = 4;

describe('a replayed write-ahead log @oldEtcd', function () {
  this.timeout(180_000);
  let folder: string;

  beforeEach(() => {
    folder = temporaryFolder();
  });

  /** While the server runs, as an operator copies it. */
  const copyOf = async (member: EtcdMember | undefined, name = 'member') => {
    const copy = join(folder, name);
    await cp(join(member?.dataDirectory ?? '', 'member/wal'), join(copy, 'wal'), { recursive: true });
    return copy;
  };

  it('has every event of a cluster from its beginning @slow', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const events = new RecordedEvents(await open());
      await write(etcd, events, 1500);
      const expected = await events.finish();
      const log = await openWriteAheadLog(await copyOf(etcd.members[0]));
      const lines = await linesOf(log);
      // A lease can expire after the last recorded event.
      assert.deepEqual(lines.slice(0, expected.length), expected);
      assert.ok(expected.length > 700, `${expected.length} events`);
      const { firstRevision, certain, likely } = log.report;
      assert.deepEqual([firstRevision, certain, likely], [1n, lines.length, 0]);
      await log.close();
    }));

  it('has the last deletion on a quiet cluster with one member, also after a crash', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const key = bytesFromText('/registry/configmaps/shop/settings');
      const store = await open();
      await store.put(key, bytesFromText('1'));
      const { revision } = await store.delete(key);
      const running = await copyOf(etcd.members[0], 'running');
      await etcd.kill();
      for (const copy of [running, await copyOf(etcd.members[0], 'crashed')]) {
        const log = await openWriteAheadLog(copy);
        const { deletions } = await log.deletions(key);
        assert.deepEqual([deletions[0]?.revision, log.report.unconfirmed], [revision, undefined]);
        await log.close();
      }
    }));

  it('has or names the last deletion on a quiet cluster with several members', () =>
    withEtcd({ members: 3 }, async ({ etcd, open }) => {
      const key = bytesFromText('/registry/configmaps/shop/settings');
      const store = await open();
      await store.put(key, bytesFromText('1'));
      await store.delete(key);
      for (const [index, member] of etcd.members.entries()) {
        // A member that is behind has its part of the log before it answers.
        await (await open({ endpoints: [member.endpoint] })).get(key);
        const log = await openWriteAheadLog(await copyOf(member, `member${index}`));
        const { deletions } = await log.deletions(key);
        const { newest } = log.report.unconfirmed ?? {};
        assert.ok(deletions.length === 1 || (newest?.isDeletion && equalBytes(newest.key, key)), `member ${index}`);
        await log.close();
      }
    }));

  it('continues from a snapshot if its beginning was deleted @slow', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const events = new RecordedEvents(await open());
      await write(etcd, events, 500);
      await fillLogFile(etcd.endpoints[0] ?? '');
      await write(etcd, events, 500);
      const snapshot = join(folder, 'snapshot.db');
      await etcd.etcdctl(['snapshot', 'save', snapshot]);
      await write(etcd, events, 500);
      const expected = await events.finish();
      const copy = await copyOf(etcd.members[0]);
      const [first = '', second] = await segmentsOf(copy);
      assert.ok(second);
      await rm(join(copy, 'wal', first));
      const log = await openWriteAheadLog(copy, { databases: [snapshot] });
      const store = await openSnapshot(snapshot);
      const { compactRevision } = store;
      await store.close();
      // The snapshot has everything since its last compaction. What the log has from before that can be likely only.
      const lines = await linesOf(log, compactRevision + 1n);
      assert.ok(lines.length > 250, `${lines.length} events`);
      const start = expected.indexOf(lines[0] ?? '');
      assert.ok(lines.length >= expected.length - start - 1);
      assert.deepEqual(lines.slice(0, expected.length - start), expected.slice(start, start + lines.length));
      assert.deepEqual((await compareWithTruth(log, expected)).wrong, []);
      await log.close();
    }));

  it('continues in the log of another member if its beginning was deleted @slow', () =>
    withEtcd({ members: 3 }, async ({ etcd, open }) => {
      const requests = new RegistryRequests(seededRandom(7));
      await writeRegistry(etcd, requests, 300);
      await fillLogFile(etcd.endpoints[0] ?? '');
      await writeRegistry(etcd, requests, 300);
      const expected = await new RecordedEvents(await open()).finish();
      const [first, second] = await Promise.all([0, 1].map(at => copyOf(etcd.members[at], `member${at}`)));
      await rm(join(first ?? '', 'wal', (await segmentsOf(first ?? ''))[0] ?? ''));
      const alone = await openWriteAheadLog(first ?? '');
      assert.equal(alone.isIncomplete, true);
      await alone.close();
      const log = await openWriteAheadLog(first ?? '', { logs: [second ?? ''] });
      const lines = await linesOf(log);
      assert.ok(lines.length > expected.length - 10, `${lines.length} of ${expected.length}`);
      assert.deepEqual(lines.slice(0, expected.length), expected.slice(0, lines.length));
      assert.deepEqual([log.report.firstRevision, log.report.likely], [1n, 0]);
      await log.close();
    }));

  it('has the history of a Kubernetes cluster from before the oldest database @slow', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const [endpoint = ''] = etcd.endpoints;
      const events = new RecordedEvents(await open());
      const requests = new RegistryRequests(seededRandom(5));
      const send = async (count: number) => {
        await writeRegistry(etcd, requests, count);
        await requests.compact(endpoint);
      };
      await send(300);
      const older = join(folder, 'older.db');
      await etcd.etcdctl(['snapshot', 'save', older]);
      await fillLogFile(endpoint);
      for (let round = 0; round < 3; round++) {
        await send(400);
      }
      const snapshot = join(folder, 'snapshot.db');
      await etcd.etcdctl(['snapshot', 'save', snapshot]);
      const expected = await events.finish();
      const copy = await copyOf(etcd.members[0]);
      await rm(join(copy, 'wal', (await segmentsOf(copy))[0] ?? ''));
      for (const database of [snapshot, older]) {
        const log = await openWriteAheadLog(copy, { databases: [database] });
        const { certain, wrong, missing } = await compareWithTruth(log, expected);
        assert.deepEqual(wrong, []);
        // How many are only likely depends on the time at which leases from before the log expired.
        assert.ok(certain > 800 && missing.length < certain / 5, `${certain} certain, ${missing.length} missing`);
        const { found, missing: missingValues } = await compareStart(log, expected);
        assert.ok(database === snapshot || found > missingValues, `${found} values found, ${missingValues} missing`);
        await log.close();
      }
    }));

  it('has the writes of etcdscope itself, which also compare the value, from before the log', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      const key = bytesFromText('/registry/configmaps/shop/settings');
      const together = [bytesFromText('/a'), bytesFromText('/b')];
      for (const each of [key, ...together]) {
        await store.put(each, bytesFromText('older'));
      }
      await fillLogFile(etcd.endpoints[0] ?? '');
      await writeRegistry(etcd, new RegistryRequests(seededRandom(7)), 50);
      const expected = async () => {
        const { modRevision = 0n, value } = (await store.get(key)) ?? {};
        return { expectedModRevision: modRevision, expectedValue: value };
      };
      await store.put(key, bytesFromText('newer'), await expected());
      const { revision } = await store.delete(key, await expected());
      const changes = together.map(each => ({ key: each, value: bytesFromText('newer') }));
      assert.equal((await applyChanges(store, await planChanges(store, changes))).outcome, 'done');
      await writeRegistry(etcd, new RegistryRequests(seededRandom(8)), 50);
      const copy = await copyOf(etcd.members[0]);
      await rm(join(copy, 'wal', (await segmentsOf(copy))[0] ?? ''));
      const log = await openWriteAheadLog(copy);
      const { keyValues } = await log.range({ key, revision: revision - 1n });
      assert.equal(Buffer.from(keyValues[0]?.value ?? []).toString(), 'newer');
      for (const each of together) {
        assert.equal(Buffer.from((await log.range({ key: each })).keyValues[0]?.value ?? []).toString(), 'newer');
      }
      const history = await log.history(key);
      assert.deepEqual(
        history.map(({ type, modRevision, isLikely = false }) => [type, modRevision, isLikely]),
        [
          ['put', 2n, false],
          ['put', revision - 1n, false],
          ['delete', revision, false],
        ],
      );
      await log.close();
    }));

  it('leaves out writes that were refused for lack of space', () =>
    withEtcd({ quota: 4 * 1024 * 1024 }, async ({ etcd, open }) => {
      const store = await open();
      const events = new RecordedEvents(store);
      const value = Buffer.alloc(512 * 1024, 'large ');
      let refused = 0;
      // The server compares with the size at its last commit.
      for (let count = 0; count < 100 && refused < 8; count++) {
        await store.put(bytesFromText(`/large/${count % 2}`), value).catch(() => refused++);
      }
      assert.equal(refused, 8);
      await etcd.etcdctl(['compact', String(events.revision)]);
      await etcd.etcdctl(['defrag']);
      await etcd.etcdctl(['alarm', 'disarm']);
      const expected = await events.finish();
      const log = await openWriteAheadLog(await copyOf(etcd.members[0]));
      const lines = await linesOf(log);
      assert.ok(lines.length >= expected.length);
      assert.deepEqual(lines.slice(0, expected.length), expected.slice(0, lines.length));
      await log.close();
    }));

  it('continues the keyspace of a restored snapshot', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      await store.put(bytesFromText('/before'), bytesFromText('1'));
      const backup = join(folder, 'backup.db');
      await etcd.etcdctl(['snapshot', 'save', backup]);
      const restored = await startEtcd({ dataDirectory: await restoreSnapshot(backup, { into: join(folder, 'new') }) });
      const later = await openEtcd({ endpoints: restored.endpoints });
      await later.put(bytesFromText('/after'), bytesFromText('2'));
      await later.delete(bytesFromText('/before'));
      const expected = await new RecordedEvents(later).finish();
      const directory = join(folder, 'copy');
      await cp(restored.members[0]?.dataDirectory ?? '', directory, { recursive: true });
      // Its members have other IDs than the new one.
      const log = await openWriteAheadLog(directory, { databases: [backup] });
      const lines = await linesOf(log);
      assert.ok(lines.length >= expected.length);
      assert.deepEqual(lines.slice(0, expected.length), expected.slice(0, lines.length));
      await log.close();
      later.close();
      await restored.stop();
    }));

  it('is the same on all members, also after a new leader was elected @slow', () =>
    withEtcd({ members: 3 }, async ({ etcd, open }) => {
      const requests = new RegistryRequests(seededRandom(6));
      for (const member of etcd.members) {
        // One of them is the leader.
        await Promise.all([writeRegistry(etcd, requests, 200), member.kill()]);
        await Promise.all([writeRegistry(etcd, requests, 100), member.restart()]);
      }
      const expected = await new RecordedEvents(await open()).finish();
      for (const [index, member] of etcd.members.entries()) {
        const log = await openWriteAheadLog(await copyOf(member, `member${index}`));
        const lines = await linesOf(log);
        // A follower learns with the next entry that the last one is committed.
        assert.ok(lines.length > expected.length - 10, `${lines.length} of ${expected.length}`);
        assert.deepEqual(lines.slice(0, expected.length), expected.slice(0, lines.length));
        await log.close();
      }
    }));
});

async function write(etcd: Endpoints, events: RecordedEvents, count: number): Promise<void> {
  const requests = new RandomRequests(seededRandom(count));
  await sendAll(etcd, count, endpoint => requests.send(endpoint, events.revision));
}

async function writeRegistry(etcd: Endpoints, requests: RegistryRequests, count: number): Promise<void> {
  // A member that was killed does not answer. The events show whether its last requests were applied.
  await sendAll(etcd, count, endpoint => requests.send(endpoint).catch(() => undefined));
}

interface Endpoints {
  readonly endpoints: readonly string[];
}

async function sendAll(
  { endpoints }: Endpoints,
  count: number,
  send: (endpoint: string) => Promise<void>,
): Promise<void> {
  const writer = async () => {
    for (let sent = 0; sent < count; sent += writers) {
      await send(endpoints[(sent / writers) % endpoints.length] ?? '');
    }
  };
  await Promise.all(Array.from({ length: writers }, writer));
}

async function segmentsOf(copy: string): Promise<readonly string[]> {
  return (await readdir(join(copy, 'wal'))).filter(name => name.endsWith('.wal')).sort();
}
