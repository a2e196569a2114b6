import assert from 'node:assert/strict';
import { mkdir, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { removeLeftFolders } from '#core/base/ownFolders';
import { removeLeftPartialFiles } from '#core/base/partialFiles';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { countKeys } from '#core/keyspace/countKeys';
import {
  type InterruptedChange,
  interruptedChanges,
  runWithJournal,
  writtenKeysOfJournal,
} from '#core/writes/changeJournal';
import { moveKeys } from '#core/writes/moveKeys';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import type { WorkName } from '#test/support/interruptedWork';
import { endWithThisProcess } from '#test/support/processes';
import { type StartedWork, startWork } from '#test/support/startWork';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('what a killed process has left', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let home: string;
  const processes: StartedWork[] = [];

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    for (let index = 0; index < 300; index++) {
      await store.put(bytesFromText(`old/${index}`), bytesFromText('a Secret'));
    }
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });
  beforeEach(async () => {
    home = temporaryFolder();
    await mkdir(join(home, 'target'));
  });
  afterEach(async () => {
    for (const { kill } of processes.splice(0)) {
      await kill();
    }
  });

  const notes = (name: string) => join(home, '.cache/etcdscope', name);
  const target = () => readdir(join(home, 'target'));

  /** Starts a process that has the test's home folder, and returns when it is in the middle of its work. */
  async function start(work: WorkName, name = 'result'): Promise<StartedWork> {
    const options = {
      endpoint: etcd.endpoints[0] ?? '',
      path: join(home, 'target', name),
      program: etcd.binaries.etcd,
      connectionId: 'lab',
    };
    const started = await startWork(work, options, { HOME: home, TMPDIR: home });
    processes.push(started);
    return started;
  }

  const incomplete: readonly (readonly [WorkName, string])[] = [
    ['snapshot', 'backup.db'],
    ['packedSnapshot', 'backup.db.gz'],
    ['file', 'export.jsonl'],
    ['folder', 'export'],
  ];
  for (const [work, name] of incomplete) {
    it(`is deleted, but not before the process ends: ${work}`, async () => {
      const { kill } = await start(work, name);
      await writeFile(join(home, 'target', `${name}.1.part`), 'of a different program');
      const during = await target();
      assert.ok(during.length > 1, String(during));
      assert.deepEqual(await removeLeftPartialFiles(notes('partial')), []);
      assert.deepEqual(await target(), during);
      await kill();
      assert.deepEqual(await removeLeftPartialFiles(notes('partial')), [join(home, 'target', name)]);
      assert.deepEqual(await target(), [`${name}.1.part`]);
      assert.deepEqual(await readdir(notes('partial')), []);
    });
  }

  it('is a file to report, also if the process has deleted it, but not if it was complete', async () => {
    const path = join(home, 'target', 'export.jsonl');
    for (const [end, expected] of [
      [(partial: string) => rm(partial), [path]],
      [(partial: string) => rename(partial, path), []],
    ] as const) {
      const { kill } = await start('file', 'export.jsonl');
      await kill();
      const [partial = ''] = await target();
      await end(join(home, 'target', partial));
      assert.deepEqual(await removeLeftPartialFiles(notes('partial')), expected);
    }
  });

  it('is no local member, because that ends with the process', async () => {
    const { kill, said } = await start('member');
    const { pid, folder } = JSON.parse(said);
    endWithThisProcess(pid);
    assert.ok(isRunning(pid));
    await kill();
    await eventually(
      'the member to end, and its folder to be removed',
      async () => !isRunning(pid) && !(await exists(folder)),
    );
  });

  it('is a local member only until the next start, if nothing guarded it', async () => {
    const { kill, said } = await start('unguardedMember');
    const { pid, folder } = JSON.parse(said);
    endWithThisProcess(pid);
    const parent = join(folder, '..');
    await removeLeftFolders(parent);
    assert.ok(isRunning(pid) && (await exists(folder)));
    await kill();
    assert.ok(isRunning(pid));
    await removeLeftFolders(parent);
    assert.equal(await exists(folder), false);
    await eventually('the member to end', () => !isRunning(pid));
  });

  async function interrupted(
    isConcerned = (id: string): boolean => id === 'lab',
  ): Promise<readonly InterruptedChange[]> {
    const found: InterruptedChange[] = [];
    for await (const change of interruptedChanges(
      store,
      ({ connectionId }) => isConcerned(connectionId),
      notes('changes'),
    )) {
      found.push(change);
    }
    return found;
  }

  async function noteText(): Promise<string> {
    const [name = ''] = await readdir(notes('changes'));
    const file = join(notes('changes'), name);
    assert.equal((await stat(file)).mode & 0o777, 0o600);
    return readFile(file, 'utf8');
  }

  it('is a move that can be finished', async () => {
    const { kill } = await start('move');
    assert.deepEqual(await interrupted(), [], 'it is still running');
    await kill();
    const text = await noteText();
    assert.ok(!text.includes('a Secret') && !text.includes(Buffer.from('a Secret').toString('base64')));
    assert.deepEqual(await interrupted(() => false), []);
    const [change] = await interrupted();
    assert.ok(change?.move);
    const moved = await countKeys(store, bytesFromText('new/'));
    assert.ok(moved > 0 && moved < 300, String(moved));
    const { written, isComplete } = await writtenKeysOfJournal(store, change);
    assert.deepEqual([written.length, isComplete], [moved, true]);
    assert.deepEqual(await interrupted(), [], 'only one window reports it');
    assert.equal((await moveKeys(store, change.move)).moved, 300 - moved);
    assert.equal(await countKeys(store, bytesFromText('new/')), 300);
  });

  it('is an import whose written keys are known', async () => {
    const { kill } = await start('import');
    await kill();
    assert.ok(!(await noteText()).includes(Buffer.from('a Secret').toString('base64')));
    const [change] = await interrupted();
    assert.ok(change);
    assert.equal(change.count, 1000);
    // Transactions that were on their way can still arrive.
    await eventually('the count of the written keys', async () => {
      const { written } = await writtenKeysOfJournal(store, change);
      assert.ok(written.length > 0 && written.length < 1000, String(written.length));
      assert.equal(written.length, await countKeys(store, bytesFromText('import/')));
      assert.ok(written.every(key => textFromBytes(key)?.startsWith('import/')));
    });
  });

  it('is small, however many keys are changed, and nothing at all after the change', async () => {
    const keys = Array.from({ length: 100_000 }, (_, index) => ({ key: bytesFromText(`${index}`), modRevision: 0n }));
    const change = { connectionId: 'lab', task: 'Importing keys', keys };
    const length = await runWithJournal(store, change, async () => (await noteText()).length, notes('changes'));
    assert.ok(length > 10_000 && length < 4 * 1024 * 1024, String(length));
    assert.deepEqual(await readdir(notes('changes')), []);
  });
});

function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

function exists(path: string): Promise<boolean> {
  return stat(path).then(
    () => true,
    () => false,
  );
}
