/** The time that a cluster has for the requests of a check. */

import type { MemberReader } from '../etcd/memberAccess';
import type { RoundTrips } from '../etcd/roundTrips';

/** The minimum timeout of a request in milliseconds, so that no request is sent with a timeout of zero. */
const minMilliseconds = 1;

/**
 * A request on a new connection takes this many round trips: for a check of the port, TCP, TLS, a token, and the
 * request itself.
 */
const roundTripsOfRequest = 10;
/** Milliseconds. A slower link extends no deadline any further. */
const maxRoundTrip = 600;

/** The time that a series of requests spends on the link. */
export interface LinkAllowance {
  /** Read at each use, because the first answers measure it. */
  readonly link: Pick<RoundTrips, 'shortest'>;
  /** The number of round trips in sequence. */
  readonly roundTrips: number;
}

/**
 * The time that the cluster has for a series of requests. The time on the link is added, so that distance does not
 * change a result.
 */
export class Deadline {
  private readonly started = performance.now();

  constructor(
    private readonly milliseconds: number,
    private readonly allowance?: LinkAllowance,
  ) {}

  /** The timeout of the next request in whole milliseconds, because it appears in the facts of its error. */
  get left(): number {
    return this.atMost(this.milliseconds);
  }

  get hasPassed(): boolean {
    return this.usedShare >= 1;
  }

  /** 0 at the start, 1 at the end. */
  get usedShare(): number {
    return (performance.now() - this.started) / this.total;
  }

  /** Returns the timeout of a request for which the cluster has at most this many milliseconds. */
  atMost(milliseconds: number): number {
    const remaining = this.started + this.total - performance.now();
    return Math.max(
      minMilliseconds,
      Math.round(Math.min(remaining, milliseconds + roundTripsOfRequest * this.roundTrip)),
    );
  }

  /** Milliseconds from the start to the end. */
  get total(): number {
    return this.milliseconds + (this.allowance?.roundTrips ?? 0) * this.roundTrip;
  }

  private get roundTrip(): number {
    return Math.min(maxRoundTrip, this.allowance?.link.shortest ?? 0);
  }
}

/** What every step of a check needs to send its requests. */
export interface DeadlineOptions {
  readonly access: MemberReader;
  readonly deadline: Deadline;
  readonly signal?: AbortSignal;
}
