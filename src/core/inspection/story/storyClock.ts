import type { RevisionClock } from '../../keyspace/history/revisionClock';
import type { Write } from '../../keyspace/history/writeHistory';
import type { StoryLine } from './changeStory';
import { fieldOf, objectIn, timeIn, without } from './writtenObject';

/** Of the first renewals, each one is read. Later, one in so many is. */
const [allRead, stride] = [2000, 256];

/** Milliseconds. A write that is only known to be within a longer span gets no time. */
const maxSpan = 60_000;

/** The times of the renewals before and after a write. The second one is added when it arrives. */
export interface RenewalsAround {
  readonly from?: number | undefined;
  to?: number | undefined;
}

/** Knows the time during a pass over writes, which have none: Kubernetes writes it into its Leases every few seconds. */
export class StoryClock {
  private time: number | undefined;
  private unread: Write | undefined;
  private renewals = 0;
  private waiting: RenewalsAround | undefined;

  constructor(private readonly responses: RevisionClock | undefined) {}

  /** Can be some hundred renewals behind, but costs nothing. */
  get rough(): number | undefined {
    return this.time;
  }

  sawRenewal(write: Write): void {
    this.unread = write;
    if (this.waiting) {
      this.waiting.to = renewalTime(write);
      this.waiting = this.waiting.to === undefined ? this.waiting : undefined;
    }
    if (++this.renewals < allRead || this.renewals % stride === 0) {
      this.now();
    }
  }

  /** Without Leases, the responses of a cluster can show the time of a revision. */
  sawRevision(write: Write): void {
    if (this.responses && this.renewals === 0) {
      this.time = this.responses.timeOf(write.revision)?.from ?? this.time;
    }
  }

  now(): number | undefined {
    if (this.unread) {
      this.time = renewalTime(this.unread) ?? this.time;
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
  notBefore({ revision }: Write): number | undefined {
    return this.spanOf(revision, { from: this.now() }).from;
  }

  /**
   * Returns what is known of the time of a write after the pass. The last renewal alone does not show it: none follows while the API servers
   * are down, or in a cluster that was restored.
   */
  timeOf(
    revision: bigint,
    around: RenewalsAround,
    estimate: number | undefined,
  ): Pick<StoryLine, 'time' | 'notBefore' | 'notAfter'> {
    const { from, to } = this.spanOf(revision, around);
    if (from === undefined || to === undefined || to - from > maxSpan) {
      return { time: undefined, notBefore: from, notAfter: to };
    }
    // A burst begins before the write that opens its line.
    return { time: estimate !== undefined && Math.abs(estimate - from) <= maxSpan ? estimate : from };
  }

  private spanOf(revision: bigint, { from, to }: RenewalsAround): RenewalsAround {
    const seen = this.responses?.timeOf(revision);
    if (!seen) {
      return { from, to: to ?? (this.responses && Date.now()) };
    }
    const both = { from: Math.max(seen.from, from ?? seen.from), to: Math.min(seen.to, to ?? seen.to) };
    // A Lease can have any time, such as that of the backup that it is from.
    return both.from <= both.to ? both : seen;
  }
}

export function renewalTime(write: Write): number | undefined {
  return timeIn(fieldOf(objectIn(write.value(), without.metadata), 'spec', 'renewTime'));
}
