/** Name lookups with a time limit, which distinguish "there is no such host" from "the resolver did not answer". */

import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { LRUCache } from 'lru-cache';

export interface HostAddresses {
  /** Empty if the lookup failed. */
  readonly addresses: readonly string[];
  /** True if the resolver gave no answer in time, or could not reach a name server. The host can have an address. */
  readonly isUnanswered?: boolean;
}

interface RunningLookup {
  readonly startedAt: number;
  readonly result: Promise<HostAddresses>;
}

/**
 * A lookup cannot be canceled, and occupies one of a few threads until the resolver gives up. So callers share the
 * lookup of a host while it runs, and its time limit counts from its start.
 */
const running = new Map<string, RunningLookup>();

/** The last answer for each host. A lookup that fails must not separate what an earlier one has found to be the same. */
const lastAddresses = new LRUCache<string, readonly string[]>({ max: 1000 });

/** Returns the IP addresses of a host. If the lookup fails, these are the last that it had. Never rejects. */
export async function lookUpHost(host: string, maxMilliseconds: number): Promise<HostAddresses> {
  if (isIP(host) !== 0) {
    return { addresses: [host] };
  }
  const { startedAt, result } = running.get(host) ?? startLookup(host);
  const remaining = Math.max(0, startedAt + maxMilliseconds - performance.now());
  const timedOut: HostAddresses = { addresses: [], isUnanswered: true };
  const found = await Promise.race([result, sleep(remaining, timedOut, { ref: false })]);
  const last = lastAddresses.get(host);
  return found.addresses.length === 0 && last ? { addresses: last } : found;
}

function startLookup(host: string): RunningLookup {
  const started = { startedAt: performance.now(), result: askResolver(host).finally(() => running.delete(host)) };
  running.set(host, started);
  return started;
}

async function askResolver(host: string): Promise<HostAddresses> {
  try {
    const found = await lookup(host, { all: true });
    const addresses = found.map(({ address }) => address);
    lastAddresses.set(host, addresses);
    return { addresses };
  } catch (error) {
    return { addresses: [], isUnanswered: (error as NodeJS.ErrnoException).code !== 'ENOTFOUND' };
  }
}
