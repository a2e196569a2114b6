import type { LinkedDeletion } from '../../src/capabilities/recovery/deleted/deletionGroups';
import { deletedRows, type SearchedSource } from '../../src/capabilities/recovery/deleted/locateDeleted';
import { bytesFromText } from '../../src/core/base/bytes';
import type { AnyReport } from '../../src/report/reportView';
import { type DeletedContent, deletedView } from '../../src/vscode/recovery/deleted/deletedView';

/** Returns a deleted key whose last value was written just before its deletion. */
export function deletedKey(key: string, revision: number, more: Partial<LinkedDeletion> = {}): LinkedDeletion {
  const leftRevision = BigInt(revision - 1);
  const left = { createRevision: 1n, modRevision: leftRevision, version: 1n, lease: 0n };
  return { kind: 'deleted', key: bytesFromText(key), left, leftRevision, rightRevision: 0n, isExpired: false, ...more };
}

export function searchedSource(kind: SearchedSource['kind'], ...keys: readonly LinkedDeletion[]): SearchedSource {
  return { connectionId: kind, name: kind, kind, keys, hasDiverged: false, relation: 'same', gaps: [] };
}

export function viewOfDeleted(sources: readonly SearchedSource[], more: Partial<DeletedContent> = {}): AnyReport {
  return deletedView({
    name: 'production',
    filter: '',
    rows: deletedRows(sources, () => true, undefined),
    ...more,
    sources,
  });
}
