import type { ChangeControl, ChangeOutcome, ClusterChange } from '#capabilities/clusterChange';
import { lockValues } from '#core/etcd/valueLock';
import { writerKey } from '#core/etcd/writerKey';

/** Carries out a change without its question. Returns undefined if it has nothing to do. */
export async function applyNow<Outcome extends ChangeOutcome>(
  { apply }: Pick<ClusterChange<Outcome>, 'apply'>,
  control: ChangeControl = {},
): Promise<Outcome | undefined> {
  return apply?.({ ...control, writer: async ({ store }) => lockValues(store[writerKey]) });
}
