import { equalBytes } from '../base/bytes';
import type { CallOptions } from '../base/keyValue';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import type { AppliedChange } from './applyChanges';
import { withCurrentStates } from './changePlan';

/**
 * Decides changes whose outcome was unknown, because the cluster did not respond in time. A key that is now as planned
 * counts as written. All others are returned as they are: nothing is left of them that could be undone.
 */
export async function settleChanges(
  reader: KeyspaceReader,
  changes: readonly AppliedChange[],
  options: CallOptions = {},
): Promise<readonly AppliedChange[]> {
  const unknown = changes.filter(({ outcome }) => outcome === 'unknown').map(({ change }) => change);
  const revisions = new Map<AppliedChange['change'], bigint>();
  for await (const [change, state] of withCurrentStates(reader, unknown, options)) {
    const { value, lease } = change;
    const isWritten = value && state ? equalBytes(state.value, value) && state.lease === lease : !value && !state;
    if (isWritten) {
      // The first possible revision of a deletion: right before it, the key was as planned.
      revisions.set(change, state?.modRevision ?? (change.before?.modRevision ?? 0n) + 1n);
    }
  }
  return changes.map(applied => {
    const revision = revisions.get(applied.change);
    return revision === undefined
      ? applied
      : { change: applied.change, ...(applied.planned && { planned: applied.planned }), outcome: 'done', revision };
  });
}
