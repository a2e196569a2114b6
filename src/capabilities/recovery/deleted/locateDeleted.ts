/** Finds out which of the open sources still has deleted keys, for Recover Deleted Keys. */

import { emptyBytes } from '../../../core/base/bytes';
import { throwIfAborted } from '../../../core/base/errors';
import type { CallOptions } from '../../../core/base/keyValue';
import type { CompareProgress } from '../../../core/keyspace/compare/compareKeyspaces';
import type { KeyspaceReader } from '../../../core/keyspace/keyspaceReader';
import { keyText } from '../../../core/keyspace/keyText';
import { searchKeys } from '../../../core/keyspace/searchKeys';
import { isShortLived } from '../../../core/kubernetes/registryObjects';
import { prefixesOfSources } from '../../knownRegistries';
import { areSameClusters, type ClusterRelation, relationOf } from '../../sameCluster';
import { keyQuery } from '../../search/keyQuery';
import type { ClusterSource, FileSource, Source } from '../../source';
import { readKnownTimes } from '../logActivity/knownTimes';
import { type FoundDeletion, findDeleted } from './findDeleted';

/** Where deleted keys were searched for, and how many can come back from there. */
export interface SearchedSource {
  readonly connectionId: string;
  readonly name: string;
  readonly kind: 'history' | 'log' | 'snapshot';
  readonly found: number;
  /** The first of them, by `keyText`. */
  readonly firstKeys: readonly string[];
  /** The number of those of which another source has a later value. */
  readonly outdated: number;
  /** The number of those that were deleted after a file was made, so that it can lack later changes. */
  readonly deletedLater: number;
  /** The number of keys that only unused parts of a file have. */
  readonly remnants: number;
  /** The number of deleted keys that are known by name only. */
  readonly withoutValue: number;
  /** The number of deleted keys that expire by design, such as Events. They are not searched for. */
  readonly expired: number;
  /** True if the cluster was restored since, so that the source can have keys that never were in it. */
  readonly hasDiverged: boolean;
  /**
   * `different` if the source is from before the cluster was set up anew, or from an unrelated cluster; `unknown` if nothing shows where it is
   * from.
   */
  readonly relation: ClusterRelation;
  /** True if the server did not confirm that it has sent all deletions. */
  readonly isPartial: boolean;
  /** How far back the source reaches, in milliseconds since 1970; absent if unknown. */
  readonly since?: number;
}

const maxNamed = 5;

export interface LocateOptions extends CallOptions {
  /** A text for `keyQuery`. */
  readonly text: string;
  /** Called for a file that cannot be read. The search continues without it. */
  readonly onUnreadable: (file: Source, error: unknown) => void;
}

/**
 * Counts the keys that a cluster no longer has: in its history, then in each file.
 * @throws EtcdscopeError what the cluster throws; `cancelled`.
 */
export async function locateDeleted(
  cluster: ClusterSource,
  files: readonly FileSource[],
  options: LocateOptions,
): Promise<readonly SearchedSource[]> {
  const results = [await search(cluster, cluster, options)];
  for (const file of files) {
    try {
      results.push(await search(file, cluster, options));
    } catch (error) {
      throwIfAborted(options.signal);
      options.onUnreadable(file, error);
    }
  }
  return Promise.all(
    results.map(async result => ({ ...result.summary, outdated: await countOutdated(result, results) })),
  );
}

interface SearchResult {
  readonly source: Source;
  readonly summary: Omit<SearchedSource, 'outdated'>;
  /** The revisions of the last values, by `keyText`. */
  readonly revisions: ReadonlyMap<string, bigint>;
}

async function search(source: Source, cluster: ClusterSource, { text, signal }: LocateOptions): Promise<SearchResult> {
  let compared: CompareProgress | undefined;
  const { searched, keys } = await findDeleted(source, {
    missingIn: cluster,
    prefix: emptyBytes,
    includes: keyQuery(text, await prefixesOfSources(source, cluster)).matches,
    signal,
    onProgress: progress => {
      compared = progress;
    },
  });
  const { revisions, ...counts } = await countDeleted(keys);
  const hasDiverged = compared?.basis === 'values';
  const known = source === cluster ? 'same' : await relationOf(source, cluster);
  const [oldest] = source.kind === 'wal' ? await readKnownTimes(source.file, { signal }) : [];
  const summary = {
    connectionId: source.configuration.id,
    name: source.configuration.name,
    kind: ({ cluster: 'history', wal: 'log', snapshot: 'snapshot' } as const)[source.kind],
    found: revisions.size,
    firstKeys: [...revisions.keys()].slice(0, maxNamed),
    ...counts,
    hasDiverged,
    // Keys that both wrote at the same revisions show one history, also without Kubernetes.
    relation: known === 'unknown' && !hasDiverged && compared?.shared ? 'same' : known,
    isPartial: source.kind !== 'snapshot' && !searched.isComplete,
    since: source === cluster ? searched.time?.to : oldest?.time,
  };
  return { source, summary, revisions };
}

async function countDeleted(keys: AsyncIterable<FoundDeletion>) {
  const revisions = new Map<string, bigint>();
  const counts = { expired: 0, remnants: 0, withoutValue: 0, deletedLater: 0 };
  for await (const deleted of keys) {
    if (deleted.isExpired) {
      counts.expired++;
    } else if (deleted.isRemnant) {
      counts.remnants++;
    } else if (deleted.isValueMissing) {
      counts.withoutValue++;
    } else {
      revisions.set(keyText(deleted.key), BigInt(deleted.left?.modRevision ?? 0));
      counts.deletedLater += deleted.isAfterEnd ? 1 : 0;
    }
  }
  return { revisions, ...counts };
}

/** Counts the keys that have a later value in a different source of the same cluster. Other clusters count their own revisions. */
async function countOutdated(result: SearchResult, all: readonly SearchResult[]): Promise<number> {
  const { relation } = result.summary;
  const others: SearchResult[] = [];
  for (const other of all.filter(each => each !== result && each.summary.relation === relation)) {
    if (relation === 'same' || (await areSameClusters(result.source, other.source))) {
      others.push(other);
    }
  }
  const isOutdated = ([key, revision]: [string, bigint]) =>
    others.some(({ revisions }) => (revisions.get(key) ?? 0n) > revision);
  return [...result.revisions].filter(isOutdated).length;
}

/** Keys that exist and match what somebody believes to be deleted. */
export interface ExistingKeys {
  readonly count: number;
  /** True if there are more than were counted. */
  readonly isMore: boolean;
  readonly first: Uint8Array;
}

const maxExisting = 100;

/** Returns the existing keys that match a text for `keyQuery`, without Events and the like; undefined if there are none. */
export async function findExisting(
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
