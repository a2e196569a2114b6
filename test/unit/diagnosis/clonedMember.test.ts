/** A clone confirms entries in the name of the member whose ID it has. That member then ends with a panic. */

import assert from 'node:assert/strict';
import { describeCause } from '#capabilities/diagnosis/describeCause';
import { diagnose } from '#core/diagnosis/diagnose';
import type { DiagnosticFile } from '#core/diagnosis/diagnosticFile';
import { type Fault, ModelCluster } from '#test/support/modelCluster';
import { gather } from '#test/support/modelDiagnosis';

const panic = 'panic: tocommit(12) is out of range [lastIndex(10)]. Was the raft log corrupted, truncated, or lost?\n';

/** The first member has ended with the panic. A clone in the model has the ID of the first member. */
function diagnoseAfterPanic(thirdFault: Fault) {
  const model = new ModelCluster(['wrongSettings', 'none', thirdFault], []);
  async function* gatherWithLog(): AsyncGenerator<DiagnosticFile, void> {
    yield* gather(model);
    yield { name: 'm1/var/log/etcd.log', kind: 'text', content: [Buffer.from(panic)] };
  }
  return diagnose(gatherWithLog(), { now: 0 });
}

describe('a member that exits because the leader expects a longer log', () => {
  it('has intact data if it has a clone, so nothing is restored', async () => {
    const diagnosis = await diagnoseAfterPanic('cloned');
    const [cause, ...others] = diagnosis.causes;
    assert.equal(cause?.id, 'data-of-other-member');
    assert.deepEqual(others, []);
    const { remedy, commands } = describeCause(diagnosis, cause);
    assert.match(remedy, /^FIRST bring back m1/);
    assert.deepEqual(commands, []);
  });

  it('has lost a part of its log if it has no clone', async () => {
    const { causes } = await diagnoseAfterPanic('none');
    assert.deepEqual(
      causes.map(({ id }) => id),
      ['raft-log-lost'],
    );
  });
});
