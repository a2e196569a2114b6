/**
 * Knows when revisions were written, from the responses of a cluster. etcd stores no times, but every response has the
 * current revision: it was reached when the response arrived, and no later one existed when the request was sent.
 */

import { uptime } from 'node:os';
import { isRecord } from '../base/collections';

/** Milliseconds since 1970. */
export interface RevisionTimeSpan {
  readonly from: number;
  readonly to: number;
  /** True if `to` is only the last time that a file shows. */
  readonly isOpenEnded?: true;
}

export interface PastRevision {
  /** The current revision at that time, or the last one before it that is known. */
  readonly revision: bigint;
  /**
   * The last moment at which it was certainly the current one, in milliseconds since 1970; not after the requested
   * time.
   */
  readonly time: number;
}

/** All values are in milliseconds. */
export interface LocalClock {
  /** Since 1970. Somebody can set this clock. */
  now(): number;
  /** Since the machine started, including the time that it was asleep. Nobody can set it. */
  uptime(): number;
}

interface Point {
  readonly revision: bigint;
  /** The revision existed at this time. */
  readonly reachedBy: number;
  /** No later revision existed at this time. */
  currentAt: number;
}

/** The maximum number of points. Over a week, they are closer together than a tenth of their age. */
const maxPoints = 240;
/** Milliseconds in which at most two points are added. */
const minInterval = 1000;
/**
 * Milliseconds by which the local clock can differ from the time that has passed, and the share of that time by which
 * NTP can slow it.
 */
const maxDeviation = 2000;
const maxDrift = 0.001;

export class RevisionClock {
  /** In ascending order of their revisions and times. */
  private points: Point[] = [];
  /** When the machine started, according to its clock. It changes if somebody sets the clock. */
  private startedAt: number | undefined;

  constructor(private readonly clock: LocalClock = { now: Date.now, uptime: () => uptime() * 1000 }) {}

  /** The earliest time for which {@link revisionAt} knows a revision. */
  get since(): number | undefined {
    return this.points[0]?.reachedBy;
  }

  /**
   * Processes the current revision of a cluster.
   * @param elapsed Milliseconds since it was requested; absent for an event, which does not show whether there are
   * later revisions.
   */
  saw(revision: bigint, elapsed?: number): void {
    const now = this.clock.now();
    const known = this.points.at(-1);
    if (known?.revision === revision && now >= known.currentAt && now - known.currentAt < minInterval) {
      return;
    }
    this.forgetIfSet(now);
    const last = this.points.at(-1);
    const currentAt = elapsed === undefined ? last?.currentAt : Math.floor(now - elapsed);
    // A response that a later one has overtaken shows nothing new.
    if (currentAt === undefined || (last && revision < last.revision)) {
      return;
    }
    if (last?.revision === revision) {
      last.currentAt = Math.max(last.currentAt, currentAt);
      return;
    }
    const before = this.points.at(-2);
    if (before && now - before.reachedBy < minInterval) {
      this.points.pop();
    }
    this.points.push({ revision, reachedBy: now, currentAt: Math.max(currentAt, last?.currentAt ?? currentAt) });
    if (this.points.length > maxPoints) {
      this.thinOut(now);
    }
  }

  /** Returns when a revision was written; undefined if that was before the first response, or if it is not reached. */
  timeOf(revision: bigint): RevisionTimeSpan | undefined {
    const index = this.points.findIndex(point => point.revision >= revision);
    const before = this.points[index - 1];
    const after = this.points[index];
    return before && after && { from: Math.min(before.currentAt, after.reachedBy), to: after.reachedBy };
  }

  /**
   * Returns the current revision of a time in milliseconds since 1970; undefined if that was before the first response.
   */
  revisionAt(time: number): PastRevision | undefined {
    const found = this.points.findLast(({ reachedBy }) => reachedBy <= time);
    return found && { revision: found.revision, time: Math.min(time, Math.max(found.reachedBy, found.currentAt)) };
  }

  /** Called if the cluster has a different history than before. */
  clear(): void {
    this.points = [];
  }

  /** Returns what {@link restore} requires, as JSON. */
  save(): unknown {
    const { startedAt, points } = this;
    return {
      startedAt,
      points: points.map(({ revision, reachedBy, currentAt }) => [String(revision), reachedBy, currentAt]),
    };
  }

  /**
   * Adds what an earlier window has saved, unless the clock of the machine was set since. The caller must know that the
   * cluster still has the same history.
   */
  restore(saved: unknown): void {
    const points = pointsFrom(saved);
    const startedAt = isRecord(saved) ? saved.startedAt : undefined;
    const last = points?.at(-1);
    if (!points || !last || typeof startedAt !== 'number' || !this.isSameClock(startedAt, last)) {
      return;
    }
    const [first, ...others] = this.points;
    if (!first) {
      this.points = points;
    } else if (first.revision === last.revision) {
      this.points = [
        ...points.slice(0, -1),
        { ...last, currentAt: Math.max(last.currentAt, first.currentAt) },
        ...others,
      ];
    } else if (first.revision > last.revision) {
      this.points = [...points, ...this.points];
    }
    while (this.points.length > maxPoints) {
      this.thinOut(this.clock.now());
    }
  }

  private isSameClock(startedAt: number, last: Point): boolean {
    const now = this.clock.now();
    const uptime = this.clock.uptime();
    const startedNow = now - uptime;
    // Without the second condition, the clock could have been set forward by more than the uptime.
    const hasRestarted = startedNow > last.reachedBy && uptime < last.reachedBy - startedAt;
    return last.reachedBy <= now && (hasRestarted || isClose(startedNow, startedAt, now - last.reachedBy));
  }

  /**
   * Forgets all times if the clock of the machine was set: nobody knows whether it was right before or is right now.
   */
  private forgetIfSet(now: number): void {
    const startedNow = now - this.clock.uptime();
    const last = this.points.at(-1);
    if (last && this.startedAt !== undefined && !isClose(startedNow, this.startedAt, Math.abs(now - last.currentAt))) {
      this.clear();
    }
    this.startedAt = startedNow;
  }

  /** Removes the point that is missed least: the older it is, the larger a gap can be. */
  private thinOut(now: number): void {
    const { points } = this;
    let least = 1;
    let leastCost = Number.POSITIVE_INFINITY;
    for (let index = 1; index < points.length - 1; index++) {
      const [before, point, after] = points.slice(index - 1, index + 2) as [Point, Point, Point];
      const cost = (after.reachedBy - before.currentAt) / (now - point.reachedBy + minInterval);
      if (cost < leastCost) {
        least = index;
        leastCost = cost;
      }
    }
    points.splice(least, 1);
  }
}

function isClose(one: number, other: number, elapsed: number): boolean {
  return Math.abs(one - other) <= maxDeviation + elapsed * maxDrift;
}

/** Returns undefined for anything that {@link RevisionClock.save} did not return. */
function pointsFrom(saved: unknown): Point[] | undefined {
  const list: readonly unknown[] = isRecord(saved) && Array.isArray(saved.points) ? saved.points : [];
  const points = list.slice(0, maxPoints).flatMap((item): Point[] => {
    const [revision, reachedBy, currentAt] = Array.isArray(item) ? (item as readonly unknown[]) : [];
    return typeof revision === 'string' &&
      /^\d{1,19}$/.test(revision) &&
      typeof reachedBy === 'number' &&
      typeof currentAt === 'number'
      ? [{ revision: BigInt(revision), reachedBy, currentAt }]
      : [];
  });
  const isAscending = points.every(({ revision, reachedBy }, index) => {
    const before = points[index - 1];
    return !before || (revision > before.revision && reachedBy >= before.reachedBy);
  });
  return points.length === list.length && isAscending ? points : undefined;
}
