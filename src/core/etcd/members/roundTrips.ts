/** Few enough that one health check replaces all of them, because a link can change. */
const keptMeasurements = 4;

/**
 * Estimates the round trip of the link to each endpoint, from calls that a member answers from memory. The shortest of the last ones counts:
 * the others also include a handshake, a pause of the member, or other traffic. The time of a TCP handshake would be wrong behind a tunnel.
 */
export class RoundTrips {
  private readonly measurements = new Map<string, readonly number[]>();

  /** Passes on the result of a call, and records its duration if it succeeds. */
  async time<Result>(endpoint: string, call: () => Promise<Result>): Promise<Result> {
    const started = performance.now();
    const result = await call();
    const earlier = this.measurements.get(endpoint) ?? [];
    this.measurements.set(endpoint, [...earlier, performance.now() - started].slice(-keptMeasurements));
    return result;
  }

  /** Returns milliseconds; 0 if the endpoint has not answered yet. */
  to(endpoint: string): number {
    return Math.min(...(this.measurements.get(endpoint) ?? [0]));
  }

  /** The part that all endpoints have in common, in milliseconds. */
  get shortest(): number {
    return this.measurements.size === 0 ? 0 : Math.min(...[...this.measurements.values()].flat());
  }
}
