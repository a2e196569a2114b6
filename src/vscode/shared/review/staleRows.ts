import { valueCodec } from '#capabilities/encryption/shared/connectionCodec';
import { presentItems } from '#core/base/collections';
import type { CallOptions, KeyValue } from '#core/base/keyValue';
import { withCurrentStates } from '#core/writes/changePlan';
import { isStatusUpdate } from '#core/writes/concurrentChanges';
import type { Services } from '../services';
import { requireSameCluster } from '../writes/confirmChange';
import type { Review, ReviewRow } from './review';

/** A key that a row depends on, as it was read. */
interface ShownState {
  readonly row: ReviewRow;
  readonly key: Uint8Array;
  readonly modRevision: bigint;
  /** Set for the key that the row moves or copies. */
  readonly original?: KeyValue;
}

/**
 * Marks and unticks the rows whose keys another client has changed since they were read, and returns them. A new status
 * of a Kubernetes object is no change.
 * @throws EtcdscopeError whatever reading throws, and `cluster.replaced`.
 */
export async function markStaleRows(
  { connections }: Services,
  { keyspace, load }: Review,
  rows: readonly ReviewRow[],
  options: CallOptions,
): Promise<readonly ReviewRow[]> {
  const shown = rows.filter(({ isStale }) => !isStale).flatMap(listShownStates);
  if (shown.length === 0) {
    return [];
  }
  const { store } = await requireSameCluster(connections, keyspace);
  const codec = valueCodec(keyspace, keyspace.configuration.id);
  const written: ShownState[] = [];
  for await (const [each, current] of withCurrentStates(store, shown, { ...options, keysOnly: true })) {
    if ((current?.modRevision ?? 0n) !== each.modRevision) {
      written.push(each);
    }
  }
  // Only the former value shows whether more than a status has changed.
  await load?.(
    written.map(({ row }) => row),
    options,
  );
  const stale = new Set<ReviewRow>();
  for await (const [{ row, original }, current] of withCurrentStates(store, written, options)) {
    const state = original ?? row.change?.before;
    if (!state || !current || !(await isStatusUpdate(codec, state, current))) {
      stale.add(row);
    }
  }
  for (const row of stale) {
    row.isStale = true;
    row.choice = false;
  }
  return [...stale];
}

function listShownStates(row: ReviewRow): readonly ShownState[] {
  const { key, modRevision, change } = row;
  const original = change?.movedFrom ?? change?.copiedFrom;
  return presentItems([
    modRevision !== undefined && { row, key, modRevision },
    original && { row, key: original.key, modRevision: original.modRevision, original },
  ]);
}
