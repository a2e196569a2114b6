/** Continues a watch after a compaction, and finds out which of its events are lost. */

import { hasCode, throwIfUnexpected } from '../base/errors';
import { type CallOptions, laterRevision } from '../base/keyValue';
import { isAtLeast } from '../base/version';
import type { EtcdReader } from './etcdReader';
import type { WatchOptions, WatchUpdate } from './watchKeys';

/** Revisions whose events can be missing, because etcd has compacted them. */
export interface WatchGap {
  readonly type: 'gap';
  readonly from: bigint;
  readonly to: bigint;
  /** True if the puts of these revisions are delivered. See {@link keepsCompactedDeletions}. */
  readonly isOnlyDeletions?: true;
}

type WatchedStore = Pick<EtcdReader, 'watch' | 'range' | 'status'>;

/**
 * Returns the revision at which a watch can continue after an error; undefined if no compaction has ended the watch.
 * etcd still has the events of the revision that it was compacted to. A server that refuses that one too, as kine does,
 * is asked for the next one.
 */
export function revisionAfterGap(error: unknown): bigint | undefined {
  if (!hasCode(error, 'revision.compacted')) {
    return undefined;
  }
  const { revision, compactRevision } = error.facts;
  if (typeof revision !== 'bigint' || typeof compactRevision !== 'bigint' || compactRevision < revision) {
    return undefined;
  }
  return laterRevision(compactRevision, revision + 1n);
}

/**
 * Returns true if the server is known to keep the deletions of the revision that it is compacted to. Releases before
 * 3.5.18 can drop them without a sign (etcd-io/etcd, issues 18089 and 19179). No release of 3.4 is trusted.
 * @throws EtcdscopeError `cancelled`.
 */
export async function keepsCompactedDeletions(
  store: Pick<EtcdReader, 'status'>,
  { signal }: CallOptions,
): Promise<boolean> {
  const status = await store.status({ signal }).catch(error => void throwIfUnexpected(error, 'cancelled'));
  return isAtLeast(status?.version, 3, 5, 18);
}

/**
 * Yields what `EtcdStore.watch` does, and a gap in the place of the revisions that a compaction has taken from it.
 * @throws EtcdscopeError as `EtcdStore.watch`; `revision.compacted` if the requested start is compacted.
 */
export async function* watchAcrossGaps(
  store: WatchedStore,
  options: WatchOptions,
): AsyncGenerator<readonly (WatchUpdate | WatchGap)[], void, undefined> {
  /** The first revision that was not delivered. */
  let next = options.startRevision;
  let isAskedFor = next !== undefined;
  let doubted: bigint | undefined;
  while (!options.signal?.aborted) {
    try {
      for await (const updates of store.watch({ ...options, startRevision: next })) {
        const [first] = updates;
        const isReplay = first?.type === 'live' && next !== undefined && next <= first.revision;
        if (isReplay && next && next !== doubted && (await canLackDeletions(store, next, options))) {
          doubted = next;
          yield [{ type: 'gap', from: next, to: next, isOnlyDeletions: true }];
        }
        next = updates.reduce(advance, next);
        isAskedFor &&= updates.every(({ type }) => type === 'live');
        yield updates;
      }
      return;
    } catch (error) {
      if (options.signal?.aborted && hasCode(error, 'cancelled')) {
        return;
      }
      const resumed = revisionAfterGap(error);
      if (isAskedFor || resumed === undefined || !hasCode(error, 'revision.compacted')) {
        throw error;
      }
      yield [{ type: 'gap', from: BigInt(error.facts.revision ?? resumed - 1n), to: resumed - 1n }];
      next = resumed;
    }
  }
}

function advance(next: bigint | undefined, update: WatchUpdate): bigint | undefined {
  switch (update.type) {
    case 'put':
    case 'delete':
      return update.modRevision + 1n;
    case 'progress':
      return update.revision + 1n;
    case 'live':
      return next ?? update.revision + 1n;
    default:
      return next;
  }
}

/** Returns true if a replay can begin at exactly the compacted revision, on a server that can drop its deletions. */
async function canLackDeletions(store: WatchedStore, start: bigint, { key, signal }: WatchOptions): Promise<boolean> {
  // Revision 1 has no events, and a read at revision 0 is one of the present.
  if (start <= 1n) {
    return false;
  }
  const tryRead = (revision: bigint) =>
    store.range({ key, revision, countOnly: true }, { signal }).then(
      () => 'readable',
      (error: unknown) => {
        throwIfUnexpected(error, 'cancelled');
        return hasCode(error, 'revision.compacted') ? 'compacted' : 'unknown';
      },
    );
  if ((await tryRead(start - 1n)) === 'readable' || (await keepsCompactedDeletions(store, { signal }))) {
    return false;
  }
  // If the start itself is compacted, the watch fails, and that gap includes it.
  return (await tryRead(start)) !== 'compacted';
}
