/** Measures the round trip of the link to a cluster. */
import type { EventLoopUtilization } from 'node:perf_hooks';

/** Few enough that one health check replaces all of them, because a link can change. */
const keptMeasurements = 4;
/** What this process needs to send a request and to decode its answer. */
const ownMilliseconds = 5;
/** The share of a round trip by which two of them usually differ. */
export const linkJitter = 0.1;

/** The bounds of a call's duration, in milliseconds. They differ if this process was busy. */
interface Measurement {
  readonly waited: number;
  readonly elapsed: number;
}

/**
 * Returns the milliseconds of a call without this process's other work, during which the answer may have been waiting.
 */
export function waitedSince(started: EventLoopUtilization): number {
  const { idle, active } = performance.eventLoopUtilization(started);
  return idle + Math.min(active, ownMilliseconds);
}

/**
 * Estimates the round trip of the link to each endpoint, from calls that a member answers from memory. The shortest of
 * the last ones counts: the others also include a handshake, a pause of the member, or other traffic. The time of a TCP
 * handshake would be wrong behind a tunnel.
 */
export class RoundTrips {
  private readonly measurements = new Map<string, readonly Measurement[]>();

  /** Passes on the result of a call, and records its duration if it succeeds. */
  async time<Result>(endpoint: string, call: () => Promise<Result>): Promise<Result> {
    const started = performance.now();
    const utilization = performance.eventLoopUtilization();
    const result = await call();
    const measurement = { elapsed: performance.now() - started, waited: waitedSince(utilization) };
    const earlier = this.measurements.get(endpoint) ?? [];
    this.measurements.set(endpoint, [...earlier, measurement].slice(-keptMeasurements));
    return result;
  }

  /** Returns milliseconds; 0 if the endpoint has not answered yet. */
  to(endpoint: string): number {
    const measurements = this.measurements.get(endpoint) ?? [];
    // If this process was busy during all calls, even the shortest one is longer than the link.
    const longestWait = Math.max(0, ...measurements.map(({ waited }) => waited));
    return Math.min(longestWait, ...measurements.map(({ elapsed }) => elapsed));
  }

  /** Returns true if {@link to} can be far too short, because this process was busy during all calls. */
  isLowerBound(endpoint: string): boolean {
    const shortest = Math.min(...(this.measurements.get(endpoint) ?? []).map(({ elapsed }) => elapsed));
    return shortest > this.to(endpoint) * (1 + linkJitter) + 1;
  }

  /** The time that any call takes at least, in milliseconds. */
  get shortest(): number {
    const measurements = [...this.measurements.values()].flat();
    return measurements.length === 0 ? 0 : Math.min(...measurements.map(({ elapsed }) => elapsed));
  }
}
