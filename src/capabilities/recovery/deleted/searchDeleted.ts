/** Searches a source and further files for deleted keys. */

import { throwIfAborted } from '#core/base/errors';
import { differenceOf } from '#core/keyspace/compareKeyspaces';
import type { FormerValue, HeldStates } from '#core/keyspace/heldStates';
import { keyText } from '#core/keyspace/keyText';
import type { RevisionTimeSpan } from '#core/keyspace/revisionClock';
import { isShortLived } from '#core/kubernetes/registryObjects';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { plainSentence } from '#report/errors/plainSentence';
import { nameText } from '#report/messageText';
import type { Source } from '../../source';
import { type SourceFacts, sourceFacts } from '../../sourceFacts';
import type { LinkedDeletion } from './deletionGroups';
import { type LocateOptions, locateDeleted, type SearchedSource } from './locateDeleted';

/** Everything that was found below a prefix. It has no values. */
export interface DeletedSearch {
  readonly source: SourceFacts;
  /** The source itself, then the further files. */
  readonly sources: readonly [SearchedSource, ...SearchedSource[]];
  readonly etcdPrefixes: EtcdPrefixes;
  /** In milliseconds since 1970. */
  readonly takenAt: number;
  /** Whether the values that a cluster has lost are held in memory; absent if nobody holds them. */
  readonly heldValues?: 'all' | 'some' | undefined;
  /**
   * The times of deletions, by connection and revision. Each is read once: a compaction removes the Leases that show
   * it.
   */
  readonly times: Map<string, RevisionTimeSpan | undefined>;
}

export interface SearchOptions extends Omit<LocateOptions, 'earlier'> {
  readonly etcdPrefixes: EtcdPrefixes;
  /** Further files, which are searched for keys that the source does not have. */
  readonly files: readonly Source[];
  /** The keyspace in which the keys of the source are missing, if the source is a file of a connected cluster. */
  readonly cluster?: Source | undefined;
  /** Values of deleted keys of the source that were read elsewhere. Requires `held`. */
  readonly seen?: readonly FormerValue[] | undefined;
  /** An earlier search of the same generation of a cluster, with the same `held`. */
  readonly earlier?: DeletedSearch | undefined;
}

/**
 * Finds the deleted keys of a source and of further files, and gives its omissions to `completeness`. A further file
 * that cannot be read is one of them.
 * @throws EtcdscopeError what the source throws; `cancelled`.
 */
export async function searchDeleted(source: Source, options: SearchOptions): Promise<DeletedSearch> {
  const { etcdPrefixes, files, cluster = source, earlier, held, completeness } = options;
  const logs = files.filter(({ kind }) => kind === 'wal');
  const own = await locateDeleted(source, cluster, { ...options, logs, earlier: listKnownDeletions(options) });
  const others: SearchedSource[] = [];
  for (const file of files) {
    others.push(await searchFile(file, source, { ...options, earlier: undefined }));
  }
  for (const { name, omissions } of [own, ...others]) {
    completeness?.omit(...omissions.map(each => (others.length > 0 ? `${nameText(name)}: ${each}` : each)));
  }
  return {
    source: sourceFacts(source, own.history?.revision ?? 0n),
    sources: [own, ...others],
    etcdPrefixes,
    takenAt: Date.now(),
    heldValues: held && describeHeld(held),
    times: earlier?.times ?? new Map(),
  };
}

/** Returns the last deletion of each key that an earlier search has found or whose value was seen, and holds those values. */
function listKnownDeletions({ earlier, seen = [], held, etcdPrefixes }: SearchOptions): readonly LinkedDeletion[] {
  const known = new Map(earlier?.sources[0].keys.map(each => [keyText(each.key), each]));
  for (const { keyValue, until, isBeforeGap } of seen.filter(each => !isShortLived(each.keyValue.key, etcdPrefixes))) {
    held?.add(keyValue, until);
    const name = keyText(keyValue.key);
    const difference = differenceOf(keyValue, undefined);
    if (difference && until > (known.get(name)?.leftRevision ?? 0n)) {
      const isLeased = keyValue.lease !== 0n;
      const revisions = { leftRevision: until, rightRevision: until + 1n, ...(isBeforeGap && { isBeforeGap }) };
      known.set(name, { ...difference, ...revisions, isTransient: isLeased, ...(isLeased && { end: 'unknown' }) });
    }
  }
  return [...known.values()];
}

function describeHeld({ isFull }: HeldStates): DeletedSearch['heldValues'] {
  return isFull ? 'some' : 'all';
}

async function searchFile(file: Source, missingIn: Source, options: LocateOptions): Promise<SearchedSource> {
  try {
    return await locateDeleted(file, missingIn, options);
  } catch (error) {
    throwIfAborted(options.signal);
    const { id: connectionId, name } = file.configuration;
    const gaps = [plainSentence(error, { all: [file, missingIn] })];
    return {
      connectionId,
      name,
      kind: file.kind,
      keys: [],
      hasDiverged: false,
      relation: 'unknown',
      omissions: gaps,
      gaps,
    };
  }
}
