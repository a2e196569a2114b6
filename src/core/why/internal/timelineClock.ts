import { timeAt } from '../../formats/json';
import type { RevisionClock } from '../../keyspace/revisionClock';
import type { HistoryWrite } from '../../keyspace/writeHistory';
import type { TimelineLine } from '../changeTimeline';
import { fieldsFor, objectIn } from './writtenObject';

/** The first 2,000 renewals are decoded, and then every 256th. */
const allRead = 2000;
const stride = 256;

/** The maximum uncertainty of a time, in milliseconds. A write with a larger one gets only bounds. */
const maxSpan = 60_000;

/** The times of the renewals before and after a write. The second one is added when it arrives. */
export interface RenewalsAround {
  readonly from?: number | undefined;
  to?: number | undefined;
}

/**
 * Estimates the times of writes during a pass. etcd stores no times, but Kubernetes writes the current time into its
 * Leases every few seconds.
 */
export class TimelineClock {
  /** The time of the first renewal in the span. */
  first: number | undefined;
  private time: number | undefined;
  private unread: HistoryWrite | undefined;
  private renewals = 0;
  private waiting: RenewalsAround | undefined;

  constructor(private readonly responses: RevisionClock | undefined) {}

  /** The last decoded time. It can be a few hundred renewals old, but reading it decodes nothing. */
  get rough(): number | undefined {
    return this.time;
  }

  sawRenewal(write: HistoryWrite): void {
    this.unread = write;
    if (this.waiting) {
      this.waiting.to = renewalTime(write);
      this.waiting = this.waiting.to === undefined ? this.waiting : undefined;
    }
    if (++this.renewals < allRead || this.renewals % stride === 0) {
      this.now();
    }
  }

  /** Takes the time of a Lease at the end of the span. */
  sawTime(time: number | undefined): void {
    this.time = time === undefined ? this.now() : Math.max(time, this.now() ?? time);
  }

  /** If there are no Leases, takes the time from the responses of the cluster in which a revision was seen. */
  sawRevision(write: HistoryWrite): void {
    if (this.responses && this.renewals === 0) {
      this.time = this.responses.timeOf(write.revision)?.from ?? this.time;
    }
  }

  now(): number | undefined {
    if (this.unread) {
      this.time = renewalTime(this.unread) ?? this.time;
      this.first ??= this.time;
      this.unread = undefined;
    }
    return this.time;
  }

  /** Returns the renewals around the current write, for {@link timeOf}. */
  around(): RenewalsAround {
    this.waiting ??= { from: this.renewals > 0 ? this.now() : undefined };
    return this.waiting;
  }

  /** Returns the earliest time of the current write. */
  notBefore({ revision }: HistoryWrite): number | undefined {
    return this.spanOf(revision, { from: this.now() }).from;
  }

  /**
   * Returns the time of a write, or its bounds, after the pass. The renewal before the write is not enough: no renewals
   * follow while the API servers are down, or after a restore.
   */
  timeOf(
    revision: bigint,
    around: RenewalsAround,
    estimate: number | undefined,
  ): Pick<TimelineLine, 'time' | 'notBefore' | 'notAfter'> {
    const { from, to } = this.spanOf(revision, around);
    if (from === undefined || to === undefined || to - from > maxSpan) {
      return { time: undefined, notBefore: from, notAfter: to };
    }
    // The estimate is preferred if it is close, because a burst begins before the write that opens its line.
    return { time: estimate !== undefined && Math.abs(estimate - from) <= maxSpan ? estimate : from };
  }

  private spanOf(revision: bigint, { from, to }: RenewalsAround): RenewalsAround {
    const seen = this.responses?.timeOf(revision);
    if (!seen) {
      return { from, to: to ?? (this.responses && Date.now()) };
    }
    const both = { from: Math.max(seen.from, from ?? seen.from), to: Math.min(seen.to, to ?? seen.to) };
    // If they contradict each other, the responses count: a restored Lease has the time of its backup.
    return both.from <= both.to ? both : seen;
  }
}

export function renewalTime(write: HistoryWrite): number | undefined {
  return timeAt(objectIn(write.value(), fieldsFor.lease), 'spec', 'renewTime');
}
