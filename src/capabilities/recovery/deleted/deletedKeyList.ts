/** The deleted keys as data for scripts. docs/reference/recovery.md describes the fields. */

import { throwUnless } from '#core/base/errors';
import type { CallOptions } from '#core/base/keyValue';
import type { KeyEnd } from '#core/keyspace/deletedKeys';
import type { RevisionTimeSpan } from '#core/keyspace/revisionClock';
import type { AuditUser } from '#core/kubernetes/auditLog';
import { filesOf } from '../../backups/shared/earlierMoment';
import { collectPage, type Listed } from '../../listed';
import { timeOfRevision } from '../../revisionTimes';
import type { Source } from '../../source';
import { groupText, type LinkedDeletion } from './deletionGroups';
import { revisionBeforeDeletions } from './revisionBeforeDeletions';
import type { DeletedSearch } from './searchDeleted';
import { createKeyTest, type DeletedSelection, deletedRows, type SelectedDeletions } from './selectDeleted';

interface ListedKey {
  readonly key: Uint8Array;
  /** The last revision at which the key existed. */
  readonly revision: bigint;
  readonly isEstimate: boolean;
  readonly hasValue: boolean;
  /** True if only unused parts of a snapshot have the key. Later values of it can be missing. */
  readonly isRemnant: boolean;
  /** Present if it had a lease. */
  readonly end?: KeyEnd | undefined;
  /** Who has deleted it, according to an audit log. */
  readonly user?: AuditUser | undefined;
  /** The further file that has the key; absent for the source itself. */
  readonly from?: string | undefined;
}

/** The last revision before some keys were deleted or marked for deletion, and the files to rebuild it from. */
export interface MomentBefore {
  readonly revision: bigint;
  readonly files: readonly string[];
}

/** The single keys that match, whatever has caused their deletion. */
export interface DeletedKeyList {
  /** In the order in which they were deleted. */
  readonly keys: Listed<ListedKey>;
  /** When the first and the last of the listed keys of the source itself were deleted. */
  readonly time?: RevisionTimeSpan | undefined;
  /** The moment before these keys. */
  readonly before?: MomentBefore | undefined;
  /** The number of omitted Events, Leases, and keys that can have gone with their leases. */
  readonly expired: number;
  /** The number of all keys with `isRemnant`. */
  readonly remnants: number;
}

/**
 * Returns a page of the keys that a selection matches.
 * @param source The first source of the search.
 * @throws EtcdscopeError what the source throws; `cancelled`.
 */
export async function listDeletedKeys(
  source: Source,
  { sources, etcdPrefixes }: DeletedSearch,
  selection: DeletedSelection,
  { signal }: CallOptions,
): Promise<DeletedKeyList> {
  const matching = deletedRows(sources, createKeyTest(selection, etcdPrefixes), etcdPrefixes).flatMap(row =>
    row.keys.map(deleted => ({ deleted, from: row.source === sources[0] ? undefined : row.source.name })),
  );
  const oldestFirst = matching
    .filter(({ deleted }) => !deleted.isTransient)
    .sort((a, b) => Number(a.deleted.leftRevision - b.deleted.leftRevision));
  const page = await collectPage(oldestFirst, selection);
  const inHistory = page.items.flatMap(({ deleted, from }) =>
    from === undefined && !deleted.isRemnant ? [deleted] : [],
  );
  const readTime = (each: LinkedDeletion | undefined) =>
    each && timeOfRevision(source.reader, each.leftRevision + 1n, { signal, isExact: true });
  const [first, last, before] = await Promise.all([
    readTime(inHistory[0]),
    readTime(inHistory.at(-1)),
    findMomentBefore(source, inHistory, { signal }),
  ]);
  return {
    keys: { ...page, items: page.items.map(({ deleted, from }) => ({ ...describeKey(deleted), from })) },
    time: first && last && { ...last, from: first.from },
    before,
    expired: matching.length - oldestFirst.length,
    remnants: oldestFirst.filter(({ deleted }) => deleted.isRemnant).length,
  };
}

/**
 * Returns the moment before the first of some keys was deleted; undefined if the history does not have it, or if
 * the user may not read their namespaces. Remnants are ignored, because their revisions are compacted.
 * @throws EtcdscopeError what the source throws.
 */
export async function findMomentBefore(
  source: Source,
  keys: readonly LinkedDeletion[],
  options: CallOptions = {},
): Promise<MomentBefore | undefined> {
  const inHistory = keys.filter(({ isRemnant }) => !isRemnant);
  const revision = await revisionBeforeDeletions(source, inHistory, options).catch(
    error => void throwUnless(error, 'auth.permissionDenied'),
  );
  return revision === undefined ? undefined : { revision, files: filesOf(source.configuration) };
}

/** A key can have 16 KiB in JSON, and a group 50,000 keys. `keys` and its pages have the others. */
const maxKeysOfGroup = 100;

/** Returns the listed rows as data. */
export function describeGroups({ sources, etcdPrefixes }: DeletedSearch, { listed }: SelectedDeletions): object {
  const groups = listed.items.map(row => ({
    name: groupText(row, etcdPrefixes),
    cause: row.cause?.key,
    revision: row.revision,
    time: row.time,
    user: row.cause?.user,
    isRoutine: row.isRoutine,
    from: row.source === sources[0] ? undefined : row.source.name,
    count: row.keys.length,
    keys: row.keys.slice(0, maxKeysOfGroup).map(describeKey),
  }));
  return { groups, groupPage: { skip: listed.skip, total: listed.total } };
}

function describeKey({
  key,
  leftRevision,
  isLikely = false,
  isValueMissing,
  isRemnant = false,
  end,
  user,
}: LinkedDeletion) {
  return { key, revision: leftRevision, isEstimate: isLikely, hasValue: !isValueMissing, isRemnant, end, user };
}
