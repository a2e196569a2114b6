/** Keeps a search for deleted keys up to date with the events of a watch, without searching the history again. */
import { compareBytes, latin1FromBytes } from '#core/base/bytes';
import { type CallOptions, laterRevision } from '#core/base/keyValue';
import type { WatchEvent } from '#core/etcd/watchKeys';
import type { HeldStates } from '#core/keyspace/heldStates';
import { type ClusterSource, withHeldStates } from '../../source';
import { maxListed } from '../compare/differenceList';
import { type LinkedDeletion, readLinks } from './deletionGroups';
import { type FoundDeletion, findDeleted } from './findDeleted';
import type { SearchedSource } from './locateDeleted';
import type { DeletedSearch } from './searchDeleted';

export interface FollowOptions extends CallOptions {
  readonly prefix: Uint8Array;
  /** Receives the values of the new deletions. */
  readonly held: HeldStates;
}

/**
 * Returns a search with the keys that were deleted since, and with marks on those that exist again. Returns the same
 * object if the events change nothing, and undefined if it would have too many keys.
 * @param events All events of the prefix since the search or the last call, oldest first.
 * @throws EtcdscopeError what the cluster throws; `cancelled`.
 */
export async function followDeleted(
  search: DeletedSearch,
  cluster: ClusterSource,
  events: readonly WatchEvent[],
  options: FollowOptions,
): Promise<DeletedSearch | undefined> {
  const lastEvents = new Map(events.map(event => [latin1FromBytes(event.key), event]));
  const added = await readDeletions(cluster, [...lastEvents.values()], options);
  const addedKeys = new Set(added.map(({ key }) => latin1FromBytes(key)));
  let isChanged = added.length > 0;
  const update = (deleted: LinkedDeletion): LinkedDeletion => {
    const event = lastEvents.get(latin1FromBytes(deleted.key));
    if (!event || (event.type === 'put' && deleted.recreatedBy)) {
      return deleted;
    }
    isChanged = true;
    if (event.type === 'delete') {
      return { ...deleted, isSuperseded: true, recreatedBy: undefined };
    }
    return { ...deleted, recreatedBy: cluster.store.hasWritten(event.createRevision) ? 'thisWindow' : 'other' };
  };
  const [own, ...files] = search.sources;
  const kept = own.keys.filter(({ key }) => !addedKeys.has(latin1FromBytes(key))).map(update);
  const keys = withoutOldestTransient([...kept, ...added]);
  const others = files.map((file): SearchedSource => ({ ...file, keys: file.keys.map(update) }));
  if (keys.length > maxListed) {
    return undefined;
  }
  const heldValues = options.held.isFull ? 'some' : search.heldValues;
  return isChanged ? { ...search, heldValues, sources: [{ ...own, keys }, ...others] } : search;
}

async function readDeletions(
  cluster: ClusterSource,
  events: readonly WatchEvent[],
  { prefix, held, signal }: FollowOptions,
): Promise<readonly LinkedDeletion[]> {
  const deletions = events
    .flatMap(({ type, key, modRevision: revision }) => (type === 'delete' ? { key, revision } : []))
    .sort((a, b) => compareBytes(a.key, b.key));
  if (deletions.length === 0) {
    return [];
  }
  const revision = deletions.reduce((last, each) => laterRevision(last, each.revision), 0n);
  const known = { deletions, since: revision, revision, isComplete: true };
  const found: FoundDeletion[] = [];
  for await (const deleted of (await findDeleted(cluster, { prefix, known, signal })).keys) {
    found.push(deleted);
  }
  return readLinks(withHeldStates(cluster, held).wholeReader, found, { signal, holdsValues: true });
}

/** Events expire all the time, and must not fill a page that stays open for days. */
function withoutOldestTransient(keys: readonly LinkedDeletion[]): readonly LinkedDeletion[] {
  let excess = keys.length - maxListed;
  return excess > 0 ? keys.filter(({ isTransient }) => !isTransient || excess-- <= 0) : keys;
}
