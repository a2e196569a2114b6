/** Name lookups with a time limit, which distinguish "there is no such host" from "the resolver did not answer". */

import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

export interface HostAddresses {
  /** Empty if the lookup failed. */
  readonly addresses: readonly string[];
  /** `temporary`: the resolver reported that it could not reach a name server. `timeout`: it is still waiting. */
  readonly failure?: 'notFound' | 'temporary' | 'timeout';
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

/** Returns the IP addresses of a host. Never rejects. */
export async function lookUpHost(host: string, maxMilliseconds: number): Promise<HostAddresses> {
  if (isIP(host) !== 0) {
    return { addresses: [host] };
  }
  const { startedAt, result } = running.get(host) ?? startLookup(host);
  const remaining = Math.max(0, startedAt + maxMilliseconds - performance.now());
  const timedOut: HostAddresses = { addresses: [], failure: 'timeout' };
  return Promise.race([result, sleep(remaining, timedOut, { ref: false })]);
}

function startLookup(host: string): RunningLookup {
  const started = { startedAt: performance.now(), result: askResolver(host).finally(() => running.delete(host)) };
  running.set(host, started);
  return started;
}

async function askResolver(host: string): Promise<HostAddresses> {
  try {
    const found = await lookup(host, { all: true });
    return { addresses: found.map(({ address }) => address) };
  } catch (error) {
    return { addresses: [], failure: (error as NodeJS.ErrnoException).code === 'ENOTFOUND' ? 'notFound' : 'temporary' };
  }
}
