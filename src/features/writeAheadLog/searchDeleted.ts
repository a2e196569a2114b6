import { timeOfRevision } from '../../capabilities/history/revisionTimes';
import { areSameClusters, type ClusterRelation, relationOf } from '../../capabilities/sameCluster';
import { keyQuery } from '../../capabilities/search/keyQuery';
import { readKnownTimes } from '../../capabilities/timeline/knownTimes';
import { emptyBytes } from '../../core/base/bytes';
import type { CallOptions } from '../../core/base/keyValue';
import type { CompareProgress } from '../../core/keyspace/compare/compareKeyspaces';
import {
  type DeletedKey,
  type DeletionsOptions,
  deletedKeys,
  hasDeletions,
  hasRemnants,
  keysDeletedLater,
} from '../../core/keyspace/history/deletedKeys';
import type { KeyspaceReader } from '../../core/keyspace/keyspaceReader';
import { keyText } from '../../core/keyspace/keyText';
import { limitedReader } from '../../core/keyspace/limitedReader';
import { searchKeys } from '../../core/keyspace/searchKeys';
import { isShortLived } from '../../core/kubernetes/registryObjects';
import { readableParts } from '../../host/connections/connectedSource';
import type { Connection } from '../../host/connections/connection';
import type { Services } from '../../host/services';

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
  readonly isParted: boolean;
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

/** What a source has of the keys that somebody searches for. */
class FoundKeys {
  /** The revisions of the last values, by `keyText`. */
  readonly revisions = new Map<string, bigint>();
  remnants = 0;
  withoutValue = 0;
  expired = 0;
  deletedLater = 0;
  isParted = false;
  isPartial = false;
  shared = 0;

  constructor(private readonly isWanted: (key: Uint8Array) => boolean) {}

  add({ key, left, isValueMissing, isAfterEnd, isRemnant }: DeletedKey): void {
    if (!this.isWanted(key)) {
      return;
    }
    if (isShortLived(key) || left?.lease !== 0n) {
      this.expired++;
    } else if (isRemnant) {
      this.remnants++;
    } else if (isValueMissing) {
      this.withoutValue++;
    } else {
      this.revisions.set(keyText(key), BigInt(left.modRevision));
      this.deletedLater += isAfterEnd ? 1 : 0;
    }
  }
}

/**
 * Searches for keys that a cluster no longer has: in its history, then in the open logs and snapshots.
 * @param text A text for `keyQuery`.
 * @throws EtcdscopeError what the cluster throws; `cancelled`. Files that cannot be read are left out.
 */
export async function searchDeleted(
  { connections, log }: Services,
  cluster: Connection,
  { text, ...options }: CallOptions & { readonly text: string },
): Promise<readonly SearchedSource[]> {
  const { id, name } = cluster.configuration;
  const whole = await connections.reader(id);
  const parts = await readableParts(connections, id);
  // What the user cannot read would look deleted.
  const limited = (reader: KeyspaceReader) => (parts ? limitedReader(reader, parts) : reader);
  const current = limited(whole);
  const { matches } = keyQuery(text);
  const newFound = () => new FoundKeys(matches);
  const history = newFound();
  const firstRevision = await searchHistory(whole, current, history, { ...options, parts });
  const since = (await timeOfRevision(whole, firstRevision, options))?.to;
  const sources: Searched[] = [
    {
      ...{ connectionId: id, name, kind: 'history', keys: history, relation: 'same', reader: current },
      ...(since !== undefined && { since }),
    },
  ];
  for (const { configuration, source: opened } of connections.all) {
    if (!opened?.file) {
      continue;
    }
    const source = { connectionId: configuration.id, name: configuration.name, keys: newFound() };
    try {
      if (opened.kind === 'wal') {
        await searchHistory(opened.file, current, source.keys, options);
      }
      const onProgress = ({ basis, shared }: CompareProgress) => {
        source.keys.isParted = basis === 'values';
        source.keys.shared = shared;
      };
      for await (const key of keysDeletedLater(limited(opened.file), current, { ...options, onProgress })) {
        source.keys.add(key);
      }
      if (hasRemnants(opened.file)) {
        const { deletions } = await opened.file.remnants(emptyBytes, options);
        for await (const key of deletedKeys(opened.file, deletions, { ...options, current })) {
          source.keys.add({ ...key, isRemnant: true });
        }
      }
      const [oldest] = opened.kind === 'wal' ? await readKnownTimes(opened.file, options) : [];
      const { isParted, shared } = source.keys;
      const known = await relationOf(opened.file, current);
      sources.push({
        ...source,
        kind: opened.kind === 'wal' ? 'log' : 'snapshot',
        relation: known === 'unknown' && !isParted && shared > 0 ? 'same' : known,
        reader: opened.file,
        ...(oldest && { since: oldest.time }),
      });
    } catch (error) {
      options.signal?.throwIfAborted();
      log.error(`Searching ${configuration.id}`, error);
    }
  }
  return Promise.all(
    sources.map(async source => {
      const { connectionId, name, kind, relation, since, keys } = source;
      const { revisions, deletedLater, isParted, isPartial, remnants, withoutValue, expired } = keys;
      const outdated = outdatedIn(revisions, await ofSameCluster(source, sources));
      const counts = {
        found: revisions.size,
        firstKeys: [...revisions.keys()].slice(0, maxNamed),
        outdated,
        deletedLater,
        isParted,
        isPartial,
        remnants,
        withoutValue,
        expired,
      };
      return { connectionId, name, kind, relation, ...(since !== undefined && { since }), ...counts };
    }),
  );
}

type Searched = Pick<SearchedSource, 'connectionId' | 'name' | 'kind' | 'since' | 'relation'> & {
  readonly reader: KeyspaceReader;
  readonly keys: FoundKeys;
};

/** Returns the sources whose revisions can be compared with those of this one. Different clusters count their own. */
async function ofSameCluster(source: Searched, all: readonly Searched[]): Promise<readonly Searched[]> {
  const others = all.filter(other => other !== source && other.relation === source.relation);
  const isSame = await Promise.all(
    others.map(({ reader }) => source.relation === 'same' || areSameClusters(source.reader, reader)),
  );
  return others.filter((_, index) => isSame[index]);
}

/** Returns how many keys have a later value in a different source. */
function outdatedIn(revisions: ReadonlyMap<string, bigint>, others: readonly Searched[]): number {
  return [...revisions].filter(([key, revision]) =>
    others.some(({ keys }) => (keys.revisions.get(key) ?? 0n) > revision),
  ).length;
}

/** Returns the first revision that was searched. */
async function searchHistory(
  reader: KeyspaceReader,
  current: KeyspaceReader,
  found: FoundKeys,
  { parts, ...options }: DeletionsOptions,
): Promise<bigint> {
  if (!hasDeletions(reader)) {
    return 0n;
  }
  const { deletions, since, isComplete } = await reader.deletions(emptyBytes, { ...options, parts });
  found.isPartial = !isComplete;
  for await (const key of deletedKeys(reader, deletions, { ...options, current })) {
    found.add(key);
  }
  return since;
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
  for await (const { key } of searchKeys(reader, keyQuery(text).matches, options)) {
    if (isShortLived(key)) {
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
