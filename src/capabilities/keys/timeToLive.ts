import { hasCode } from '../../core/base/errors';
import type { EtcdStore } from '../../core/etcd/etcdStore';
import { parseDuration } from '../../core/kubernetes/encode/readTime';

/** Seconds. etcd refuses longer leases (etcd-io/etcd, server/lease/lessor.go, MaxLeaseTTL). */
const maxSeconds = 9_000_000_000;

/** Returns whole seconds; undefined for a text that is not a time. A number alone means seconds. */
export function parseTimeToLive(text: string): number | undefined {
  const nanoseconds = parseDuration(/^\d+$/.test(text.trim()) ? `${text.trim()}s` : text.trim());
  const seconds = nanoseconds === undefined ? 0 : Math.ceil(Number(nanoseconds) / 1e9);
  return seconds >= 1 && seconds <= maxSeconds ? seconds : undefined;
}

/** Runs a write with a new lease. Only a conflict revokes it: after any other failure, the key can have been written, and would be deleted. */
export async function withNewLease<T>(
  { leases }: EtcdStore,
  seconds: number,
  write: (lease: bigint) => Promise<T>,
): Promise<T> {
  const lease = await leases.grant(seconds);
  try {
    return await write(lease);
  } catch (error) {
    await (hasCode(error, 'key.conflict') && leases.revoke(lease).catch(() => undefined));
    throw error;
  }
}
