/** Turns what a search has found into rows. It searches no history, so it also works while the cluster is down. */

import { startsWithBytes } from '#core/base/bytes';
import { groupBy } from '#core/base/collections';
import type { CallOptions } from '#core/base/keyValue';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import type { RevisionTimeSpan } from '#core/keyspace/revisionClock';
import { searchKeys } from '#core/keyspace/searchKeys';
import { isShortLived } from '#core/kubernetes/registryObjects';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { registryOfKey } from '#core/kubernetes/registryPath';
import { collectPage, type Listed } from '../../listed';
import { timesOfRevisions } from '../../revisionTimes';
import { keyQuery } from '../../search/shared/keyQuery';
import { noMatchReason } from '../../search/shared/noMatchReason';
import type { Source } from '../../source';
import { type DeletionGroup, deletionGroups, groupOf, type LinkedDeletion } from './deletionGroups';
import type { SearchedSource } from './locateDeleted';
import type { DeletedSearch } from './searchDeleted';

/** Which deletions are listed, and how. */
export interface DeletedSelection {
  readonly prefix: Uint8Array;
  /** `text` is what the user has typed; empty for all keys. */
  readonly filter?: { readonly text: string; readonly matches: (key: Uint8Array) => boolean } | undefined;
  /** True if each key has its own row, with the revision of its last value. */
  readonly listsKeys?: boolean | undefined;
  readonly hasRoutine?: boolean | undefined;
  readonly limit?: number | undefined;
  readonly skip?: number | undefined;
}

export interface SelectedDeletions {
  /** Its filter can have a different spelling than the given one. */
  readonly selection: DeletedSelection;
  /** Newest first. */
  readonly rows: readonly DeletedRow[];
  /** The page of `rows` that is shown. */
  readonly listed: Listed<TimedRow>;
  /** The number of matching keys that have no row, because they are routine. */
  readonly routine: number;
  /** True if Kubernetes objects are among those. */
  readonly hasRoutineObjects?: boolean;
  /** Why the filter cannot match what the user means. */
  readonly hint?: string | undefined;
  /** Present if no deleted key matches the filter, but others do. */
  readonly existing?: ExistingKeys | undefined;
}

export interface TimedRow extends DeletedRow {
  readonly time?: RevisionTimeSpan | undefined;
}

export interface SelectOptions extends CallOptions {
  /** Returns the source of a connection; undefined if it is no longer open. */
  readonly findSource: (connectionId: string) => Source | undefined;
  /** True for a page, which shows its rows first, and then calls {@link addTimes} for those on screen. */
  readonly skipsTimes?: boolean | undefined;
}

/**
 * Returns the rows of a selection, with their times. If there are none, it finds out why.
 * @throws EtcdscopeError what the sources throw; `cancelled`.
 */
export async function selectDeleted(
  search: DeletedSearch,
  given: DeletedSelection,
  options: SelectOptions,
): Promise<SelectedDeletions> {
  const { findSource, signal } = options;
  const source = findSource(search.sources[0].connectionId);
  const listKeys = () => search.sources.flatMap(({ keys }) => keys.map(({ key }) => key));
  const explain = async ({ prefix, filter }: DeletedSelection) =>
    source && noMatchReason(source, filter?.text ?? '', { prefix: keyText(prefix), deleted: listKeys(), signal });
  let selection = given;
  let matching = findMatchingRows(search, selection);
  let noMatch = matching.length === 0 ? await explain(selection) : undefined;
  if (noMatch?.full) {
    const filter = { text: noMatch.full, matches: keyQuery(noMatch.full, search.etcdPrefixes).matches };
    selection = { ...given, filter };
    matching = findMatchingRows(search, selection);
    noMatch = matching.length === 0 ? await explain(selection) : undefined;
  }
  const text = selection.filter?.text;
  const existing = source && noMatch && text ? await findExisting(source.reader, text, { signal }) : undefined;
  // If the user names keys, or nothing else is missing, the question is probably why a service has vanished.
  const showsLeased = Boolean(text) || matching.every(({ isRoutine }) => isRoutine);
  const isListed = ({ isRoutine, keys }: DeletedRow) =>
    selection.hasRoutine || !isRoutine || (showsLeased && keys.every(({ end }) => end !== undefined));
  const rows = matching.filter(isListed);
  const routine = matching.filter(row => !isListed(row)).flatMap(({ keys }) => keys);
  const page = await collectPage(rows, selection);
  return {
    selection,
    rows,
    listed: { ...page, items: options.skipsTimes ? page.items : await addTimes(search, page.items, options) },
    routine: routine.length,
    hasRoutineObjects: routine.some(({ key }) => registryOfKey(key, search.etcdPrefixes) !== undefined),
    hint: noMatch?.reason,
    existing,
  };
}

/** Returns the test of a filter. A namespace includes its objects, as it does for a restore. */
export function createKeyTest({ filter }: DeletedSelection, etcdPrefixes: EtcdPrefixes): (key: Uint8Array) => boolean {
  if (!filter) {
    return () => true;
  }
  const namespace = /^(?:ns|namespaces?)[/ ]([a-z\d-]+)(?: -A)?$/i.exec(filter.text)?.[1];
  const inside = namespace === undefined ? undefined : keyQuery('', etcdPrefixes, { namespace });
  return key => filter.matches(key) || inside?.matches(key) === true;
}

/** A group stays whole if its cause matches. Of the other groups, each matching key becomes a row. */
function findMatchingRows(
  { sources, etcdPrefixes }: DeletedSearch,
  selection: DeletedSelection,
): readonly DeletedRow[] {
  const { prefix, listsKeys } = selection;
  const matches = createKeyTest(selection, etcdPrefixes);
  const groups = deletedRows(sources, key => startsWithBytes(key, prefix), etcdPrefixes);
  const rows = groups.flatMap(group => {
    const isWhole = group.cause
      ? matches(group.cause.key)
      : !selection.filter?.text && group.keys.every(({ key }) => matches(key));
    if (isWhole && !listsKeys) {
      return [group];
    }
    const keys = isWhole ? group.keys : group.keys.filter(({ key }) => matches(key));
    return splitRow(group, keys);
  });
  return sortRows(rows);
}

/** Returns a row for each of some keys of a group. */
export function splitRow(group: DeletedRow, keys = group.keys): readonly DeletedRow[] {
  return keys.map(each => ({ ...group, ...groupOf([each], each, group.isRoutine) }));
}

/** Each time can take several reads. Further rows show their revision instead. */
const maxTimedRows = 200;

/** Returns the rows with the times of their deletions, and remembers these in the search. Never rejects. */
export async function addTimes(
  { times }: DeletedSearch,
  rows: readonly DeletedRow[],
  { findSource, signal }: SelectOptions,
): Promise<TimedRow[]> {
  const unknown = rows.slice(0, maxTimedRows).filter(row => !times.has(nameDeletion(row)));
  for (const [source, ofSource] of groupBy(unknown, row => row.source)) {
    const reader = findSource(source.connectionId)?.reader;
    const revisions = ofSource.map(({ revision }) => revision);
    const found = reader && (await timesOfRevisions(reader, revisions, { signal, isExact: true }));
    for (const row of ofSource) {
      times.set(nameDeletion(row), found?.get(row.revision));
    }
  }
  return rows.map(row => ({ ...row, time: times.get(nameDeletion(row)) }));
}

/** Returns the name of a row in `DeletedSearch.times`. */
export function nameDeletion({ source, revision }: Pick<DeletedRow, 'source' | 'revision'>): string {
  return `${source.connectionId} ${revision}`;
}

/** A group of deletions, and the source to restore it from. */
export interface DeletedRow extends DeletionGroup {
  readonly source: SearchedSource;
  /** True if a different source has a later value of one of its keys. */
  readonly isOutdated: boolean;
}

/** Returns true if the revisions of a source are those of the cluster. */
export function isOfCluster({ relation, hasDiverged }: SearchedSource): boolean {
  return relation === 'same' && !hasDiverged;
}

/**
 * Returns the groups of all sources, the newest first, without those that add nothing to the others. Doubtful sources
 * come last.
 */
export function deletedRows(
  sources: readonly SearchedSource[],
  includes: (key: Uint8Array) => boolean,
  etcdPrefixes: EtcdPrefixes,
): readonly DeletedRow[] {
  const all = sources.flatMap(source =>
    deletionGroups(
      source.keys.filter(({ key, recreatedBy }) => recreatedBy !== 'thisWindow' && includes(key)),
      etcdPrefixes,
    ).map(group => ({ ...group, source, isOutdated: false })),
  );
  const latest = new Map<string, bigint>();
  const writtenAt = ({ left, isValueMissing }: LinkedDeletion) =>
    isValueMissing ? 0n : BigInt(left?.modRevision ?? 0);
  const latestOf = ({ key }: LinkedDeletion) => latest.get(keyText(key)) ?? -1n;
  const rows: DeletedRow[] = [];
  // A compaction in the middle of a deletion leaves the cluster a part of what the log has as a whole.
  for (const row of all
    .filter(({ source }) => isOfCluster(source))
    .sort((a, b) => b.keys.length - a.keys.length || Number(b.revision - a.revision))) {
    const later = row.keys.filter(each => writtenAt(each) > latestOf(each));
    for (const each of later) {
      latest.set(keyText(each.key), writtenAt(each));
    }
    if (later.length > 0) {
      rows.push(row);
    }
  }
  return sortRows([
    ...rows.map(row => ({ ...row, isOutdated: row.keys.some(each => writtenAt(each) < latestOf(each)) })),
    ...all.filter(({ source }) => !isOfCluster(source)),
  ]);
}

/** The newest come first. Each doubtful source follows by itself, because its revisions are not those of the others. */
function sortRows(rows: readonly DeletedRow[]): readonly DeletedRow[] {
  const parts = groupBy(rows, ({ source }) => (isOfCluster(source) ? undefined : source));
  return [...parts.values()].flatMap(part => part.toSorted((a, b) => Number(b.revision - a.revision)));
}

/** Returns the source that all rows are from; undefined without rows, or with several sources. */
export function findOnlySource(rows: readonly DeletedRow[]): SearchedSource | undefined {
  const source = rows[0]?.source;
  return rows.every(row => row.source === source) ? source : undefined;
}

/** Keys that exist and match what somebody believes to be deleted. */
export interface ExistingKeys {
  readonly count: number;
  /** True if there are more than were counted. */
  readonly isMore: boolean;
  readonly first: Uint8Array;
}

const maxExisting = 100;

/**
 * Returns the existing keys that match a text for `keyQuery`, without Events and the like; undefined if there are none.
 */
async function findExisting(
  reader: KeyspaceReader,
  text: string,
  options: CallOptions,
): Promise<ExistingKeys | undefined> {
  let count = 0;
  let first: Uint8Array | undefined;
  for await (const { key } of searchKeys(reader, keyQuery(text, reader.etcdPrefixes).matches, options)) {
    if (isShortLived(key, reader.etcdPrefixes)) {
      continue;
    }
    if (count === maxExisting) {
      return first && { count, isMore: true, first };
    }
    first ??= key;
    count++;
  }
  return first && { count, isMore: false, first };
}
