import assert from 'node:assert/strict';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { openWriteAheadLog } from '#core/wal/openWriteAheadLog';
import { deleteFirstFile, withIndexOf, withoutPagesOf } from '#test/support/etcd/damagedFiles';
import { fillLogFile } from '#test/support/etcd/fillLogFile';
import { startRestorableEtcd, withEtcd } from '#test/support/etcd/index';
import { RegistryRequests } from '#test/support/etcd/registryRequests';
import { eventually } from '#test/support/eventually';
import { type SeededRandom, seededRandom } from '#test/support/seededRandom';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { compareWithTruth, RecordedEvents } from './recordedEvents';

const everything = prefixRange(new Uint8Array(0));
const pageSize = 4096;
const tornFiles = 40;
const unchanged = '/unchanged/';
const unchangedKeys = 300;

describe('a write-ahead log with a database that does not fit', function () {
  this.timeout(180_000);
  let folder: string;
  beforeEach(() => {
    folder = temporaryFolder();
  });

  it(`is right with each of ${tornFiles} databases that were copied while etcd was writing @slow`, () =>
    withEtcd({}, async ({ etcd, open }) => {
      const [endpoint = ''] = etcd.endpoints;
      const member = join(etcd.members[0]?.dataDirectory ?? '', 'member');
      const store = await open();
      const events = new RecordedEvents(store);
      for (let count = 0; count < unchangedKeys; count++) {
        await store.put(bytesFromText(`${unchanged}${count}.`), Buffer.alloc(100, 'a value '));
      }
      const requests = new RegistryRequests(seededRandom(5));
      const send = (count: number) => sendAll(requests, endpoint, count);
      await send(500);
      await fillLogFile(endpoint);
      await send(3000);
      await requests.compact(endpoint);
      const copies: Buffer[] = [];
      for (let count = 0; count < 10; count++) {
        copies.push(await readFile(join(member, 'snap/db')));
        await send(60);
        if (count % 3 === 0) {
          await requests.compact(endpoint);
        }
      }
      const expected = await events.finish();
      const snapshot = join(folder, 'snapshot');
      await etcd.etcdctl(['snapshot', 'save', snapshot]);
      await cp(member, folder, { recursive: true });
      await deleteFirstFile(join(folder, 'wal'));
      // Events expire in the meantime.
      const keys = keysAfter(expected).filter(key => !key.startsWith('/registry/events/'));
      const random = seededRandom(11);
      let found = 0;
      for (let count = 0; count < tornFiles; count++) {
        await writeFile(join(folder, 'snap/db'), torn(copies, random));
        const log = await openWriteAheadLog(folder);
        const { certain, wrong } = await compareWithTruth(log, expected);
        assert.deepEqual(wrong, []);
        assert.ok(certain > 1000, `${certain} certain`);
        const { keyValues } = await log.range({ ...everything, keysOnly: true });
        const here = new Set(keyValues.map(({ key }) => textFromBytes(key)));
        const { corruptedDatabases, foreignDatabases } = log.report.problems;
        const isReported = corruptedDatabases + foreignDatabases > 0;
        assert.ok(isReported || keys.every(key => here.has(key)), 'keys are missing');
        found += isReported ? 1 : 0;
        await log.close();
      }
      assert.ok(found > 0 && found < tornFiles, `${found} reported`);
      // The log has no trace of the unchanged keys, but also a database that lacks a page has the others.
      await writeFile(join(folder, 'snap/db'), withoutPagesOf(`${unchanged}150.`, await readFile(snapshot)));
      const log = await openWriteAheadLog(folder);
      const { count } = await log.range({ ...prefixRange(bytesFromText(unchanged)), countOnly: true });
      assert.ok(count > unchangedKeys / 2 && count < unchangedKeys, `${count} keys`);
      assert.deepEqual([log.isIncomplete, log.report.problems.corruptedDatabases], [true, 1]);
      await log.close();
    }));

  it('finds out that a database lacks a single write, unless etcd refused it @slow', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const [endpoint = ''] = etcd.endpoints;
      const store = await open();
      await fillLogFile(endpoint);
      await sendAll(new RegistryRequests(seededRandom(5)), endpoint, 50);
      await eventually('all events have expired', async () => {
        const { count } = await store.range({ ...prefixRange(bytesFromText('/registry/events/')), countOnly: true });
        return count === 0;
      });
      const key = bytesFromText('/key');
      const event = bytesFromText('/event');
      const value = bytesFromText('value');
      const lease = await store.leases.grant(600);
      let revision = 0n;
      const write = async (text: string) => {
        ({ revision } = await store.put(key, bytesFromText(text), { expectedModRevision: revision }));
      };
      const create = (name: Uint8Array) => store.put(name, value, { lease, expectedModRevision: 0n });
      const writes = {
        creation: () => write('created'),
        update: () => write('updated'),
        'creation with a lease': () => create(event),
        'deletion after refused writes': async () => {
          await assert.rejects(create(key));
          await assert.rejects(store.put(key, value, { expectedModRevision: revision - 1n }));
          await store.delete(key, { expectedModRevision: revision });
        },
        'end of a lease': () => store.leases.revoke(lease),
      };
      const copyDatabase = async () => {
        await etcd.etcdctl(['snapshot', 'save', join(folder, 'snapshot')]);
        // The file of a member has no digest.
        return (await readFile(join(folder, 'snapshot'))).subarray(0, -32);
      };
      const databases: (readonly [string, Buffer, number])[] = [];
      let before = await copyDatabase();
      for (const [name, send] of Object.entries(writes)) {
        await send();
        const after = await copyDatabase();
        databases.push([`without the ${name}`, withIndexOf(after, before), 1], [`with the ${name}`, after, 0]);
        before = after;
      }
      await cp(join(etcd.members[0]?.dataDirectory ?? '', 'member'), folder, { recursive: true });
      await deleteFirstFile(join(folder, 'wal'));
      for (const [name, database, corrupted] of databases) {
        await writeFile(join(folder, 'snap/db'), database);
        const log = await openWriteAheadLog(folder);
        await log.close();
        assert.equal(log.report.problems.corruptedDatabases, corrupted, name);
      }
    }));

  it('has no write that etcd refused because its lease had expired', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const [endpoint = ''] = etcd.endpoints;
      const store = await open();
      await fillLogFile(endpoint);
      await sendAll(new RegistryRequests(seededRandom(5)), endpoint, 50);
      const lease = await store.leases.grant(60);
      await store.leases.revoke(lease);
      const key = bytesFromText('/registry/events/default/late');
      await assert.rejects(store.put(key, bytesFromText('event'), { lease, expectedModRevision: 0n }));
      await cp(join(etcd.members[0]?.dataDirectory ?? '', 'member/wal'), join(folder, 'wal'), { recursive: true });
      await deleteFirstFile(join(folder, 'wal'));
      const log = await openWriteAheadLog(folder);
      const { count } = await log.range({ key, countOnly: true });
      await log.close();
      assert.equal(count, 0);
    }));

  it('does not use a backup from before the cluster was restored, although all IDs are the same @slow', async () => {
    const etcd = await startRestorableEtcd();
    try {
      const [endpoint = ''] = etcd.endpoints;
      const empty = await etcd.backUp();
      const requests = new RegistryRequests(seededRandom(1));
      await sendAll(requests, endpoint, 300);
      // The ends of both histories are equal.
      const writeSame = () =>
        etcd.asColleague(async store => {
          for (let count = 0; count < 100; count++) {
            await store.put(bytesFromText(unchanged), bytesFromText('same'));
          }
        });
      await writeSame();
      const earlier = await etcd.backUp();
      await etcd.restore(empty);
      await sendAll(new RegistryRequests(seededRandom(2)), endpoint, 300);
      await writeSame();
      const later = await etcd.backUp();
      await sendAll(new RegistryRequests(seededRandom(3)), endpoint, 300);
      await cp(join(etcd.dataDirectory, 'member/wal'), join(folder, 'wal'), { recursive: true });
      for (const [database, foreignDatabases] of [
        [earlier, 1],
        [later, 0],
      ] as const) {
        const log = await openWriteAheadLog(folder, { databases: [database] });
        assert.deepEqual(log.report.problems.foreignDatabases, foreignDatabases);
        await log.close();
      }
    } finally {
      await etcd.stop();
    }
  });
});

async function sendAll(requests: RegistryRequests, endpoint: string, count: number): Promise<void> {
  for (let sent = 0; sent < count; sent++) {
    await requests.send(endpoint);
  }
}

/** Returns a file whose later parts were read later. */
function torn(copies: readonly Buffer[], random: SeededRandom): Buffer {
  const [first = Buffer.alloc(0)] = copies;
  const places = Array.from({ length: 1 + random.below(5) }, () => random.below(first.length / pageSize) * pageSize);
  const parts: Buffer[] = [];
  let copy = random.below(copies.length - 1);
  let start = 0;
  for (const end of places.sort((a, b) => a - b)) {
    parts.push((copies[copy] as Buffer).subarray(start, end));
    start = end;
    copy = Math.min(copies.length - 1, copy + 1 + random.below(3));
  }
  return Buffer.concat([...parts, (copies[copy] as Buffer).subarray(start)]);
}

/** Returns the keys that exist after some events. */
function keysAfter(lines: readonly string[]): readonly string[] {
  const keys = new Set<string>();
  for (const [, type, key = ''] of lines.map(line => line.split(' '))) {
    if (type === 'put') {
      keys.add(key);
    } else {
      keys.delete(key);
    }
  }
  return [...keys];
}
