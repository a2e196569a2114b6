import type { WatchEvent } from '#core/etcd/watchKeys';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { isLeaseRenewal } from '#core/values/leaseRenewal';
import type { ChangeKind } from '#protocol/watch';
import { nameOfKey } from '../shared/writeLists/rowNames';
import type { Mark } from '../shared/writeLists/watchRun';

/** An event in the memory of a watch. */
export interface EventEntry extends Arrival {
  readonly kind: 'event';
  readonly change: ChangeKind;
  readonly key: Uint8Array;
  readonly modRevision: bigint;
  readonly createRevision: bigint;
  readonly version: bigint;
  /** 0n if there is none. */
  readonly lease: bigint;
  /** The lease that the key had before; 0n if there was none, or if the event came without its previous state. */
  readonly leaseBefore: bigint;
  /** The size of the value in bytes. */
  readonly size: number;
  /** True if a Lease of Kubernetes was extended, which happens all the time and changes nothing else. */
  readonly isRenewal: boolean;
  /** The values before and after the write. Undefined if there is none, or if it was removed to save memory. */
  before: Uint8Array | undefined;
  after: Uint8Array | undefined;
  hasDroppedValues: boolean;
}

/** A mark between events. */
export interface MarkEntry {
  readonly kind: 'mark';
  readonly id: number;
  readonly time: number;
  readonly mark: Mark;
}

/** Returns true if the events after the mark do not continue those before it. */
export function isBreak({ what }: Mark): boolean {
  return what === 'gap' || what === 'replaced';
}

export type ListEntry = EventEntry | MarkEntry;

export interface Arrival {
  /** A consecutive number within one watch. */
  readonly id: number;
  /** Milliseconds since 1970. */
  readonly time: number;
  /** True if the event happened before the watch began or during a gap, so that `time` is only that of its arrival. */
  readonly isEarlier: boolean;
}

/** The resources of Kubernetes that consist of leases: those of nodes and controllers, and those of API servers. */
const leases: readonly string[] = ['leases', 'masterleases'];

function isRenewal({ type, key, value, previous }: WatchEvent, etcdPrefixes: EtcdPrefixes): boolean {
  return (
    type === 'put' &&
    previous !== undefined &&
    value !== undefined &&
    leases.includes(nameOfKey(key, etcdPrefixes).resource) &&
    isLeaseRenewal(previous.value, value)
  );
}

export function entryOfEvent(
  event: WatchEvent,
  { id, time, isEarlier }: Arrival,
  etcdPrefixes: EtcdPrefixes,
): EventEntry {
  const { key, value, modRevision, createRevision, version, lease, previous } = event;
  return {
    kind: 'event',
    id,
    time,
    isEarlier,
    isRenewal: isRenewal(event, etcdPrefixes),
    change: classifyChange(event),
    key,
    modRevision,
    createRevision,
    version,
    lease: lease ?? 0n,
    leaseBefore: previous?.lease ?? 0n,
    size: value?.length ?? 0,
    before: previous?.value,
    after: value,
    hasDroppedValues: false,
  };
}

function classifyChange({ type, version }: WatchEvent): EventEntry['change'] {
  if (type === 'delete') {
    return 'deleted';
  }
  // etcd counts the writes of a key from 1. The count starts over if a key is deleted and created again.
  return version === 1n ? 'created' : 'updated';
}

/**
 * Returns true for an event that is about the lease of a key: it has a new one, or it may have expired. Not for objects
 * of Kubernetes, which gives each of its Events a lease.
 */
export function isAboutLease(
  { change, key, lease, leaseBefore, isEarlier }: EventEntry,
  etcdPrefixes: EtcdPrefixes,
): boolean {
  const isNew = change !== 'deleted' && lease !== leaseBefore;
  // Long after a deletion, its lease has expired in any case.
  const canBeExpired = change === 'deleted' && leaseBefore !== 0n && !isEarlier;
  return (isNew || canBeExpired) && nameOfKey(key, etcdPrefixes).resource === '';
}
