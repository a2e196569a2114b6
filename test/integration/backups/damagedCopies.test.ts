/**
 * Loses random pages and the ends of files in copies of a real member. The copies are given only to etcdscope.
 * ETCDSCOPE_DAMAGED_COPIES sets their number.
 */

import assert from 'node:assert/strict';
import { cp, readdir, readFile, rm, stat, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { presentItems } from '#core/base/collections';
import { hasCode } from '#core/base/errors';
import { isRebuildCertain, keyClasses, type RebuildAccount } from '#core/rebuild/rebuildAccount';
import { rebuildSnapshot } from '#core/rebuild/rebuildSnapshot';
import { readDatabaseLayout } from '#core/snapshot/databaseLayout';
import { openForReading, openSnapshot } from '#core/snapshot/openSnapshot';
import {
  assertWorks,
  type DeadMember,
  type Keyspace,
  keysOf,
  losePage,
  nameOf,
  recordDeadMember,
} from '#test/support/etcd/deadMember';
import { fillLogFile } from '#test/support/etcd/fillLogFile';
import { postJson } from '#test/support/etcd/randomRequests';
import { startEtcd } from '#test/support/etcd/startEtcd';
import { type SeededRandom, seededRandom } from '#test/support/seededRandom';
import { temporaryFolder } from '#test/support/temporaryFolder';

const copies = Number(process.env.ETCDSCOPE_DAMAGED_COPIES ?? 20);

function filesOf(directory: string) {
  return { name: directory, database: join(directory, 'member/snap/db'), log: join(directory, 'member/wal') };
}

/** Returns what was done. */
async function damage(directory: string, random: SeededRandom): Promise<string> {
  const database = join(directory, 'member/snap/db');
  const log = join(directory, 'member/wal', (await readdir(join(directory, 'member/wal'))).sort().at(-1) ?? '');
  const { handle, size } = await openForReading(database);
  const { highWater, rootPage } = readDatabaseLayout(handle.fd, size);
  await handle.close();
  const kind = random.pick(['pages', 'pages', 'pages', 'root', 'end'] as const);
  const pages = Array.from({ length: random.pick([1, 1, 3, 20]) }, () => random.below(highWater));
  for (const page of { pages, root: [random.pick([0, 1, rootPage]), ...pages.slice(1)], end: [] }[kind]) {
    await losePage(database, page);
  }
  if (kind === 'end') {
    await truncate(database, random.below(highWater * 4096));
  }
  const ofLog = random.pick(['intact', 'intact', 'intact', 'page', 'end'] as const);
  const logSize = (await stat(log)).size;
  if (ofLog === 'page') {
    await losePage(log, random.below(logSize / 4096 - 2));
  }
  if (ofLog === 'end') {
    await truncate(log, random.below(logSize));
  }
  return `database: ${kind}, log: ${ofLog}`;
}

/** Checks that the account covers each difference. Returns the number of keys that have their last value. */
function assertHonest(account: RebuildAccount, found: Keyspace, member: DeadMember): number {
  const truth = member.keysAt(account.revision);
  const named = new Set(keyClasses.flatMap(name => account.keys[name].keys.map(nameOf)));
  const isLost = (state = '') =>
    account.lostRevisions.some(
      ({ from, to }) => Number(state.split(' ')[1]) >= from && Number(state.split(' ')[1]) <= to,
    );
  const unexplained = [...new Set([...truth.keys(), ...found.keys()])].filter(
    key => truth.get(key) !== found.get(key) && !named.has(key) && (found.has(key) || !isLost(truth.get(key))),
  );
  const shown = (state?: string) => state?.slice(0, 50);
  assert.deepEqual(
    unexplained.slice(0, 5).map(key => [key, shown(truth.get(key)), shown(found.get(key))]),
    [],
  );
  assert.ok(
    account.revision >= member.revision ||
      account.isEndLost ||
      account.log?.missingEntries ||
      account.log?.uncommitted.requests ||
      // Then the report says that the last revisions can be different.
      account.keys.estimated.count > 0,
    'The lost end is not named.',
  );
  const last = member.keysAt(member.revision);
  if (isRebuildCertain(account)) {
    assert.deepEqual(found, last);
  }
  return [...last].filter(([key, state]) => state.split(' ')[4] === found.get(key)?.split(' ')[4]).length / last.size;
}

describe('damaged copies of a member @slow', function () {
  this.timeout(120_000 + copies * 5000);
  let folder: string;
  before(() => {
    folder = temporaryFolder();
  });

  it('takes the right number of revisions for no proof if one wrong guess can have made up for another', async () => {
    const directory = join(folder, 'guesses');
    const etcd = await startEtcd({ dataDirectory: directory });
    const [endpoint = ''] = etcd.endpoints;
    const write = async (name: string, modRevision = '0') => {
      const [key, value] = [name, `${name} ${modRevision}`.padEnd(1500)].map(btoa);
      const { header } = await postJson(endpoint, 'kv/txn', {
        compare: [{ key, target: 'MOD', mod_revision: modRevision }],
        success: [{ request_put: { key, value } }],
      });
      return (header as { revision: string }).revision;
    };
    const fillPages = async (prefix: string) => {
      for (let number = 0; number < 12; number++) {
        await write(`${prefix}/${number}`);
      }
    };
    try {
      const stale = await write('/unreadable/old');
      await write('/unreadable/old', stale);
      await fillLogFile(endpoint);
      await fillPages('/before');
      // etcd refuses the first. A replay that applies it numbers the second wrongly, and so refuses the third.
      await write('/unreadable/old', stale);
      await write('/unreadable/new', await write('/unreadable/new'));
      await fillPages('/after');
      await postJson(endpoint, 'maintenance/defragment', {});
    } finally {
      await etcd.stop();
    }
    const { database, log } = filesOf(directory);
    await rm(join(log, '0000000000000000-0000000000000000.wal'));
    for (const { index } of (await readFile(database, 'latin1')).matchAll(/\/unreadable\//g)) {
      await losePage(database, Math.floor(index / 4096));
    }
    const { keys } = await rebuildSnapshot([filesOf(directory)], {});
    const named = keys.estimated.keys.map(nameOf).filter(name => name.startsWith('/unreadable/'));
    assert.deepEqual(named.sort(), ['/unreadable/new', '/unreadable/old']);
  });

  for (const [number, { requests, isPurged }] of (
    [
      { requests: 'registry', isPurged: true },
      { requests: 'random', isPurged: true },
      { requests: 'registry', isPurged: false },
      { requests: 'random', isPurged: false },
    ] as const
  ).entries()) {
    it(`have no key wrong or missing unless the account says so, and start: ${requests}, ${isPurged ? 'without' : 'with'} the first log file`, async () => {
      const member = await recordDeadMember(join(folder, `member${number}`), { requests, isPurged, seed: number + 1 });
      const intact = await rebuildSnapshot([filesOf(member.directory)], {});
      assert.deepEqual([isRebuildCertain(intact), intact.keys.total], [true, member.keysAt(member.revision).size]);
      const shares: Record<string, number[]> = {};
      let certain = 0;
      let refused = 0;
      for (let copy = 0; copy < copies / 4; copy++) {
        const random = seededRandom(7919 * (copy * 4 + number + 1));
        const directory = join(folder, 'copy');
        const path = join(folder, 'rebuilt.db');
        await rm(directory, { recursive: true, force: true });
        await cp(member.directory, directory, { recursive: true });
        const backup = random.pick(['none', 'oldBackup', 'newBackup'] as const);
        const what = `copy ${copy}, ${await damage(directory, random)}, backup: ${backup}`;
        const sources = presentItems([
          filesOf(directory),
          backup !== 'none' && { name: backup, database: member[backup] },
        ]);
        shares[backup] ??= [];
        try {
          const account = await rebuildSnapshot(sources, {
            path,
            replacesFile: true,
            include: random.below(4) === 0 ? [new Uint8Array(0)] : [],
          });
          const store = await openSnapshot(path);
          const found = await keysOf(store).finally(() => store.close());
          shares[backup].push(assertHonest(account, found, member));
          certain += isRebuildCertain(account) ? 1 : 0;
          await assertWorks(path, account.revision, found);
        } catch (error) {
          if (!hasCode(error, 'snapshot.notRebuilt') || error.facts.reason !== 'nothingReadable' || backup !== 'none') {
            throw new Error(what, { cause: error });
          }
          refused++;
          shares[backup].push(0);
        }
      }
      const mean = (list: readonly number[]) =>
        `${((100 * list.reduce((sum, next) => sum + next, 0)) / list.length).toFixed(1)} % of ${list.length}`;
      console.log(
        'Keys saved, by backup:',
        Object.entries(shares).map(([name, list]) => `${name} ${mean(list)}`),
        { certain, refused },
      );
    });
  }
});
