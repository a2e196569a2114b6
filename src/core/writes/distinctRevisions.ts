/**
 * Kubernetes expects that each object of a resource has a revision of its own. A controller whose watch was interrupted
 * continues after the revision of the last event that it has received, so of several objects with that revision it
 * never sees the others: a ReplicaSet without Pods, until kube-controller-manager restarts (k8s.io/client-go,
 * tools/cache/reflector.go; k8s.io/apiserver, pkg/storage/cacher). An API server interrupts watches whenever many
 * objects change at once.
 */
import { bytesFromText, startsWithBytes } from '../base/bytes';
import type { BatchLimits } from '../base/collections';
import { batchesOf, runsOf } from '../base/collections';
import { prefixRange } from '../base/keyRange';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { maxKeyBytesTogether, maxRangesTogether } from '../keyspace/keyspaceReader';
import { placeOfStoredKey } from '../kubernetes/registryObjects';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import type { PlannedChange } from './changePlan';

/** Returns what an API server watches together with a key: all objects of its resource. Undefined for other keys. */
export function watchedWith(
  { key, value }: Pick<PlannedChange, 'key' | 'value'>,
  etcdPrefixes: EtcdPrefixes,
): string | undefined {
  const { prefix, described } = placeOfStoredKey(key, etcdPrefixes) ?? {};
  // Events expire with leases that many of them share, so whoever watches them expects deletions with one revision.
  return !described || (described.what === 'event' && !value)
    ? undefined
    : `${prefix}/${described.group ?? ''}/${described.resource}`;
}

/** Returns what API servers watch together with the keys of a change. A move also deletes a key. */
export function watchedBy(change: PlannedChange, etcdPrefixes: EtcdPrefixes): readonly string[] {
  const { movedFrom } = change;
  const deleted = movedFrom && watchedWith({ key: movedFrom.key }, etcdPrefixes);
  return [watchedWith(change, etcdPrefixes), deleted].filter(watched => watched !== undefined);
}

/** The prefixes that are looked for together. */
const together: BatchLimits<string> = {
  maxItems: maxRangesTogether,
  maxSize: maxKeyBytesTogether,
  sizeOf: prefix => prefix.length,
};

/**
 * Returns true if the keys below a prefix include objects whose deletions need revisions of their own.
 * @param some Some of these keys.
 * @param registries The known prefixes of API servers, without a trailing slash.
 * @throws {EtcdscopeError} whatever the reader throws.
 */
export async function holdsWatchedObjects(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  { some, registries }: { readonly some: readonly Uint8Array[]; readonly registries: readonly string[] },
): Promise<boolean> {
  const directories = registries.map(registry => `${registry}/`);
  const isInside = directories.some(directory => startsWithBytes(prefix, bytesFromText(directory)));
  const isOfEvents = directories.some(directory => startsWithBytes(prefix, bytesFromText(`${directory}events/`)));
  if (isInside || some.some(key => watchedWith({ key }, reader.etcdPrefixes) !== undefined)) {
    return !isOfEvents;
  }
  const inner = directories.filter(directory => startsWithBytes(bytesFromText(directory), prefix));
  for (const part of batchesOf(inner, together)) {
    const requests = part.map(directory => ({ ...prefixRange(bytesFromText(directory)), countOnly: true }));
    if ((await reader.ranges(requests)).some(({ count }) => count > 0)) {
      return true;
    }
  }
  return false;
}

/** Splits what fits into one transaction, so that a resource occurs in each part only once, or in one group. */
export function withDistinctRevisions(
  batch: readonly PlannedChange[],
  etcdPrefixes: EtcdPrefixes,
  groupOf: (change: PlannedChange) => unknown = () => undefined,
): readonly (readonly PlannedChange[])[] {
  const parts: PlannedChange[][] = [];
  let watched = new Set<string>();
  for (const group of runsOf(batch, groupOf)) {
    const own = group.flatMap(change => watchedBy(change, etcdPrefixes));
    const part = parts.at(-1);
    if (part && !own.some(each => watched.has(each))) {
      part.push(...group);
    } else {
      watched = new Set();
      parts.push(group);
    }
    for (const each of own) {
      watched.add(each);
    }
  }
  return parts;
}

/**
 * Returns the changes of one transaction that must be written once more. Whoever has received any of its events has
 * received the first one.
 */
export function sharingRevisions(
  batch: readonly PlannedChange[],
  etcdPrefixes: EtcdPrefixes,
): readonly PlannedChange[] {
  const seen = new Set<string>();
  return batch.filter(change => {
    if (change.movedFrom) {
      seen.add(watchedWith({ key: change.movedFrom.key }, etcdPrefixes) ?? '');
    }
    const watched = watchedWith(change, etcdPrefixes);
    const isShared = watched !== undefined && seen.has(watched);
    seen.add(watched ?? '');
    return isShared && change.value !== undefined;
  });
}
