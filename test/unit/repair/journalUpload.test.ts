import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { nodeFolder } from '#core/nodes/nodePaths';
import type { NodeShell } from '#core/nodes/nodeShell';
import { planCourse } from '#core/repair/nextAction';
import { planAction } from '#core/repair/planRepair';
import { beginRepairRun, runRepair } from '#core/repair/runRepair';
import { ModelCluster } from '#test/support/modelCluster';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';

/** Returns true if a node has a journal after a run, of which it has received only a part. No step is really run. */
async function hasJournalAfter(receive: (journal: Uint8Array) => Uint8Array): Promise<boolean> {
  const folder = temporaryFolder();
  const shell: NodeShell = {
    close: async () => undefined,
    run: async (script, input) => {
      if (!input) {
        return { isSuccess: true, output: '' };
      }
      const { status } = spawnSync('sh', ['-c', script.replaceAll(nodeFolder, '.')], {
        cwd: folder,
        input: receive(input),
      });
      return { isSuccess: status === 0, output: '' };
    },
  };
  const cluster = new ModelCluster(['none', 'none', 'corrupted'], []).observe();
  const [action = assert.fail()] = planCourse(cluster, { gone: [], replace: [] }).actions;
  const run = beginRepairRun(planAction(cluster, action, '20270101-000001'), new Map());
  await runRepair(run, { lockNode: async () => shell, onStep: () => undefined });
  return existsSync(join(folder, 'journal'));
}

describe('the journal of a repair on its way to a node', () => {
  it('is installed only if all of it has arrived', async function () {
    if (process.platform !== 'linux') {
      skip(this, 'The script needs the tools of a Linux node.');
    }
    assert.equal(await hasJournalAfter(journal => journal), true);
    assert.equal(await hasJournalAfter(journal => journal.subarray(0, 100)), false);
    assert.equal(await hasJournalAfter(() => new Uint8Array(0)), false);
  });
});
