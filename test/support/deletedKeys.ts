import { deletedReport } from '#capabilities/recovery/deleted/deletedReport';
import type { LinkedDeletion } from '#capabilities/recovery/deleted/deletionGroups';
import type { SearchedSource } from '#capabilities/recovery/deleted/locateDeleted';
import type { DeletedSearch } from '#capabilities/recovery/deleted/searchDeleted';
import { deletedRows, type SelectedDeletions } from '#capabilities/recovery/deleted/selectDeleted';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import type { AnyReport } from '#report/reportView';

/** Returns a deleted key whose last value was written just before its deletion. */
export function deletedKey(key: string, revision: number, more: Partial<LinkedDeletion> = {}): LinkedDeletion {
  const leftRevision = BigInt(revision - 1);
  const left = { createRevision: 1n, modRevision: leftRevision, version: 1n, lease: 0n };
  return {
    kind: 'deleted',
    key: bytesFromText(key),
    left,
    leftRevision,
    rightRevision: 0n,
    isTransient: false,
    ...more,
  };
}

export function searchedSource(kind: SearchedSource['kind'], ...keys: readonly LinkedDeletion[]): SearchedSource {
  const history = { since: 2n, revision: 9n, isComplete: true, limit: undefined };
  return {
    connectionId: kind,
    name: kind,
    kind,
    keys,
    hasDiverged: false,
    relation: 'same',
    omissions: [],
    gaps: [],
    history,
  };
}

/** Returns the report of some sources. */
export function viewOfDeleted(
  [own = searchedSource('cluster'), ...files]: readonly SearchedSource[],
  { heldValues, ...selected }: Partial<SelectedDeletions & Pick<DeletedSearch, 'heldValues'>> = {},
): AnyReport {
  const search: DeletedSearch = {
    source: { name: 'production', revision: 9n },
    sources: [own, ...files],
    etcdPrefixes: undefined,
    takenAt: 0,
    heldValues,
    times: new Map(),
  };
  const rows = deletedRows(search.sources, () => true, undefined);
  const listed = { items: [...rows], skip: 0, total: rows.length };
  return deletedReport({ search, selection: { prefix: emptyBytes }, rows, listed, routine: 0, ...selected });
}
