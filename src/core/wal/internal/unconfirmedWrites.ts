import { isShortLived } from '../../kubernetes/registryObjects';
import { registryPrefixes } from '../../kubernetes/registryPath';
import type { EntryRange, EntryRequests } from './entryRequests';
import { changesIn } from './loggedRequest';

/** Writes at the end of a log of which it does not say whether they were committed. They are not applied. */
export interface UnconfirmedWrites {
  /** Without Events and Leases of Kubernetes, which nobody misses. */
  readonly count: number;
  /** The last key that they delete, or else the last one that they write. */
  readonly newest: {
    readonly key: Uint8Array;
    readonly isDeletion: boolean;
    /** True if more keys are deleted with it. */
    readonly isFirstOfSeveral: boolean;
  };
}

/** Describes the writes in some entries. Returns undefined if there are none. */
export function* findUnconfirmedWrites(
  requests: EntryRequests,
  range: EntryRange,
): Generator<number, UnconfirmedWrites | undefined> {
  let count = 0;
  let newest: UnconfirmedWrites['newest'] | undefined;
  yield* requests.visit(range, (_index, request, { bytes }) => {
    let isCounted = false;
    for (const change of request ? changesIn(request) : []) {
      const key = bytes.subarray(change.key.start, change.key.end);
      if (isShortLived(key, registryPrefixes)) {
        continue;
      }
      isCounted = true;
      const isDeletion = change.kind === 'delete';
      if (isDeletion || !newest?.isDeletion) {
        const isFirstOfSeveral = isDeletion && change.rangeEnd.end > change.rangeEnd.start;
        newest = { key: Uint8Array.from(key), isDeletion, isFirstOfSeveral };
      }
    }
    count += isCounted ? 1 : 0;
  });
  return newest && { count, newest };
}
