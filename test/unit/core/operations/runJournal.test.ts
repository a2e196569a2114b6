import assert from 'node:assert/strict';
import { readdir, symlink, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { hasCode } from '#core/base/errors';
import { RunJournal } from '#core/operations/internal/runJournal';
import { journalPath } from '#core/operations/planJournal';
import { temporaryFolder } from '#test/support/temporaryFolder';

const clusterId = 99n;

/** Begins a run in each folder at the same time, and returns how many were admitted. */
async function countAdmitted(folders: readonly string[]): Promise<number> {
  const results = await Promise.allSettled(folders.map(folder => RunJournal.begin(clusterId, 2, folder)));
  for (const result of results) {
    if (result.status === 'fulfilled') {
      await result.value.end();
    } else {
      assert.ok(hasCode(result.reason, 'operation.running'), result.reason);
    }
  }
  return results.filter(({ status }) => status === 'fulfilled').length;
}

/** Returns names of one folder. A process knows its own runs by their paths, so each name acts as a process. */
async function namesOf(folder: string, count: number): Promise<readonly string[]> {
  const parent = temporaryFolder();
  const names = Array.from({ length: count }, (_, index) => join(parent, String(index)));
  for (const name of names) {
    await symlink(folder, name, 'junction');
  }
  return names.map(name => join(name, 'operations'));
}

describe('the journal of a guided operation', () => {
  it('admits one of two processes that begin at the same time', async () => {
    const folder = temporaryFolder();
    const names = await namesOf(folder, 2);
    for (let round = 0; round < 20; round++) {
      assert.equal(await countAdmitted(names), 1);
    }
    assert.deepEqual(await readdir(join(folder, 'operations')), []);
  });

  it('admits one run of this process, also if it cannot be written', async () => {
    const file = join(temporaryFolder(), 'file');
    await writeFile(file, '');
    const unwritable = join(file, 'operations');
    assert.equal(await countAdmitted([unwritable, unwritable]), 1);
  });

  it('tells a run that was silent for long that a different one has taken over', async () => {
    const [here = '', there = ''] = await namesOf(temporaryFolder(), 2);
    const slept = await RunJournal.begin(clusterId, 2, here);
    assert.equal(await slept.finishStep(), true);
    await utimes(journalPath(clusterId, here), 0, 0);
    const later = await RunJournal.begin(clusterId, 2, there);
    assert.equal(await slept.finishStep(), false);
    await slept.end();
    assert.equal(await countAdmitted([here]), 0, 'The later run keeps its file.');
    await later.end();
  });
});
