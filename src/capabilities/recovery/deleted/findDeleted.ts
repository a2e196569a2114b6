/** The search for deleted keys. `deleted` and `restore` both list what it finds. */

import { throwUnless } from '#core/base/errors';
import type { CallOptions } from '#core/base/keyValue';
import type { CompareProgress } from '#core/keyspace/compareKeyspaces';
import {
  type DeletedKey,
  type Deletion,
  type Deletions,
  deletedKeys,
  isDeletedByClient,
  type KeyEnd,
  keysDeletedLater,
} from '#core/keyspace/deletedKeys';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { limitedReader } from '#core/keyspace/limitedReader';
import { isReadable } from '#core/keyspace/readableKeyspace';
import { readKeyAtRevision } from '#core/keyspace/readKey';
import { isShortLived } from '#core/kubernetes/registryObjects';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { findKeyEnds } from '../../keyEnds';
import { prefixesOfSources } from '../../knownRegistries';
import type { Source } from '../../source';
import { readableOnBoth } from '../compare/compareSources';
import type { ListedDifference } from '../compare/differenceList';

export interface FindDeletedOptions extends CallOptions {
  /** The keyspace in which the keys are missing: the cluster to which a file belongs. Defaults to the source itself. */
  readonly missingIn?: Source;
  /** Write-ahead logs of the same cluster, which can show what has deleted a key. */
  readonly logs?: readonly Source[] | undefined;
  /** Empty for the whole keyspace. */
  readonly prefix: Uint8Array;
  readonly includes?: (key: Uint8Array) => boolean;
  /** The deletions to look at, if a watch has reported them. The history is then not searched. */
  readonly known?: Deletions;
  /** Called while the end of a file is compared with its cluster. */
  readonly onProgress?: (progress: CompareProgress) => void;
}

export interface SearchedHistory {
  /** False if deleted keys can be missing. */
  readonly isComplete: boolean;
  /** The number of deleted keys at which the search ended. */
  readonly limit: number | undefined;
  /** The first revision that was searched. */
  readonly since: bigint;
  /** The last revision of the source. */
  readonly revision: bigint;
}

export interface FoundDeletion extends DeletedKey, ListedDifference {
  /**
   * True for a key that nobody has to delete: an Event, a Lease of Kubernetes, or a key that can have gone with its
   * lease of etcd.
   */
  readonly isTransient: boolean;
  /** Present if the key had a lease, and is not one of the short-lived objects of Kubernetes. */
  readonly end?: KeyEnd | undefined;
}

export interface DeletedInSource {
  readonly searched: SearchedHistory;
  /** True if not all keys are searched, because the user cannot read them. */
  readonly isLimited: boolean;
  /** All that the history has, also of keys that exist again. */
  readonly deletions: readonly Deletion[];
  /**
   * Reads while it is iterated: first the history, then the unused pages of a snapshot, then what was deleted after a
   * file ends.
   */
  readonly keys: AsyncIterable<FoundDeletion>;
}

/**
 * Finds the keys of which a source has a last value, or at least the name, and that do not exist any more.
 * @throws EtcdscopeError what the sources throw; `cancelled`.
 */
export async function findDeleted(source: Source, options: FindDeletedOptions): Promise<DeletedInSource> {
  const { missingIn = source, prefix, includes = () => true, onProgress, signal } = options;
  const reader = source.kind === 'cluster' ? source.store : source.file;
  const current = missingIn.wholeReader;
  const etcdPrefixes = await prefixesOfSources(source, missingIn);
  const parts = await readableOnBoth(source, missingIn, prefix);
  const { deletions, isComplete, limit, since, revision } =
    options.known ?? (await reader.deletions(prefix, { signal, parts }));
  // A file does not know the permissions of the cluster's user.
  const isWanted = (key: Uint8Array) => includes(key) && (!parts || isReadable({ key }, parts));
  const stillMissing = (all: readonly Deletion[]) => {
    const wanted = all.filter(({ key }) => isWanted(key));
    return deletedKeys(reader, wanted, { signal, current });
  };

  async function* candidates(): AsyncGenerator<DeletedKey> {
    yield* stillMissing(deletions);
    if (source.kind === 'snapshot') {
      for await (const key of stillMissing((await source.file.remnants(prefix, { signal })).deletions)) {
        yield { ...key, isRemnant: true };
      }
    }
    if (current !== source.wholeReader) {
      const limited = (each: KeyspaceReader) => (parts ? limitedReader(each, parts) : each);
      yield* keysDeletedLater(limited(reader), limited(current), { prefix, signal, onProgress });
    }
  }

  async function* keys(): AsyncGenerator<FoundDeletion> {
    let hasGap = current === source.wholeReader ? false : undefined;
    const sources = [...new Set([source, missingIn, ...(options.logs ?? [])])];
    for await (const deleted of addEnds(candidates(), sources, etcdPrefixes, { signal })) {
      if (isWanted(deleted.key)) {
        // A cluster that was restored can be behind the file.
        hasGap ??= await readKeyAtRevision(current, deleted.key, { revision, keysOnly: true, signal })
          .catch(error => throwUnless(error, 'revision.future'))
          .then(state => state === 'compacted');
        const isBeforeGap = hasGap && !deleted.isAfterEnd && !deleted.isRemnant;
        yield { ...deleted, rightRevision: revision, ...(isBeforeGap && { isBeforeGap }) };
      }
    }
  }

  return { searched: { isComplete, limit, since, revision }, isLimited: parts !== undefined, deletions, keys: keys() };
}

/** The number of keys whose ends are found together. */
const maxWaiting = 1000;

type EndedKey = DeletedKey & Pick<FoundDeletion, 'isTransient' | 'end'>;

async function* addEnds(
  keys: AsyncIterable<DeletedKey>,
  sources: readonly Source[],
  etcdPrefixes: EtcdPrefixes,
  options: CallOptions,
): AsyncGenerator<EndedKey> {
  const waiting: DeletedKey[] = [];
  const finish = async (): Promise<readonly EndedKey[]> => {
    const batch = waiting.splice(0);
    const leased = batch.filter(({ key, left }) => left?.lease !== 0n && !isShortLived(key, etcdPrefixes));
    const deletions = leased.map(({ key, left, leftRevision }) => ({
      key,
      revision: leftRevision + 1n,
      lease: left?.lease ?? 0n,
    }));
    const found = await findKeyEnds(sources, deletions, options);
    const ends = new Map(leased.map((deleted, index) => [deleted, found[index]]));
    return batch.map(deleted => {
      const end = ends.get(deleted);
      if (end === undefined) {
        return { ...deleted, isTransient: isShortLived(deleted.key, etcdPrefixes) };
      }
      // After its last known state, the key can have got a different lease, and have gone with that one.
      const isLastState = !deleted.isAfterEnd && !deleted.isRemnant;
      return { ...deleted, isTransient: !isDeletedByClient(end), end: isLastState ? end : 'unknown' };
    });
  };
  for await (const deleted of keys) {
    if (waiting.push(deleted) === maxWaiting) {
      yield* await finish();
    }
  }
  yield* await finish();
}
