/** What a source knows about leases of etcd. */

import { EtcdscopeError, throwIfUnanswered, throwIfUnexpected } from '#core/base/errors';
import { type CallOptions, formatLeaseId } from '#core/base/keyValue';
import { listLeaseIds, looksRounded, parseDecimalLeaseId } from '#core/base/leaseId';
import type { Lease } from '#core/etcd/leases';
import type { LeaseTime } from '#core/keyspace/keyRecord';
import type { Source } from './source';

/**
 * Returns the times of those leases that a cluster has now, that a snapshot had when it was saved, or that a
 * write-ahead log knows.
 * @throws EtcdscopeError if a cluster does not answer; `cancelled`.
 */
export async function findLeaseTimes(
  source: Source,
  ids: readonly bigint[],
  { signal }: CallOptions = {},
): Promise<ReadonlyMap<bigint, LeaseTime>> {
  if (source.store?.isKine) {
    // kine keeps no leases. It uses the time to live as their ID.
    return new Map(ids.map(id => [id, { remaining: Number(id), granted: Number(id) }]));
  }
  if (source.kind === 'cluster') {
    try {
      return await source.store.leases.findAll(ids, { signal });
    } catch (error) {
      throwIfUnexpected(error, 'cancelled');
      return throwIfUnanswered(error) ?? new Map();
    }
  }
  const stored = source.kind === 'snapshot' && ids.length > 0 ? await source.file.readLeases({ signal }) : undefined;
  const times = new Map<bigint, LeaseTime>();
  for (const id of ids) {
    const granted = source.kind === 'wal' ? source.file.findGrantedTime(id) : stored?.get(id)?.timeToLive;
    if (granted !== undefined) {
      // etcd stores the remaining time only at checkpoints, which are off by default.
      times.set(id, { remaining: Number(stored?.get(id)?.remaining || granted), granted: Number(granted) });
    }
  }
  return times;
}

export function isLeaseId(value: unknown): value is string {
  return typeof value === 'string' && listLeaseIds(value).length > 0;
}

/**
 * Returns the lease that a text names, in hexadecimal or in decimal digits; undefined if there is none.
 * @throws EtcdscopeError `input.badLease` if it names two different leases, or if it names none and looks rounded.
 */
export async function findLease(
  source: Source,
  text: string,
  { signal }: CallOptions = {},
): Promise<Lease | undefined> {
  const ids = listLeaseIds(text);
  const existing = await (source.store?.leases.findAll(ids, { signal }) ?? findLeaseTimes(source, ids, { signal }));
  const [first, second] = ids.filter(id => existing.has(id));
  if (first !== undefined && second !== undefined) {
    const withMark = (id: bigint) => formatLeaseId(id).replace(/^-?/, '$&0x');
    const facts = { name: text, found: withMark(first), meant: withMark(second) };
    throw new EtcdscopeError('input.badLease', { ...facts, reason: 'ambiguous' });
  }
  const decimal = parseDecimalLeaseId(text);
  if (first === undefined && decimal !== undefined && ids.length === 1 && looksRounded(decimal)) {
    throw new EtcdscopeError('input.badLease', { name: text, reason: 'rounded' });
  }
  const time = first === undefined ? undefined : existing.get(first);
  return first === undefined || !time ? undefined : { ...time, id: first, keys: [] };
}

/** Like {@link findLease}, but also throws `input.badLease` if there is no such lease. */
export async function requireLease(source: Source, text: string, options: CallOptions = {}): Promise<Lease> {
  const lease = await findLease(source, text, options);
  if (!lease) {
    throw new EtcdscopeError('input.badLease', { name: text });
  }
  return lease;
}
