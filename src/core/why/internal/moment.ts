/** When something happened, and what can be said about two such moments if a part of them is unknown. */

/**
 * When something happened. What is known only from the state of an object has no revision, and a plain etcd has no
 * times.
 */
export interface Moment {
  readonly revision?: bigint | undefined;
  /** Milliseconds since 1970. */
  readonly time?: number | undefined;
}

/** Kubernetes records whole seconds, from the clocks of several machines. */
const timeTolerance = 2000;

/** Returns false only if `a` is known to be after `b`. */
export function canPrecede(a: Moment, b: Moment): boolean {
  if (a.revision !== undefined && b.revision !== undefined) {
    return a.revision <= b.revision;
  }
  return a.time === undefined || b.time === undefined || a.time <= b.time + timeTolerance;
}

/** Returns the milliseconds from one moment to another; undefined unless both have a time. */
export function measureDelay(from: Moment, to: Moment): number | undefined {
  return from.time === undefined || to.time === undefined ? undefined : to.time - from.time;
}

/** Returns true only if two moments are known to be at most some milliseconds apart. */
export function areWithin(a: Moment, b: Moment, milliseconds: number): boolean {
  const delay = measureDelay(a, b);
  return delay !== undefined && Math.abs(delay) <= milliseconds;
}

/** Returns true only if `a` is known to be more than some milliseconds before `b`. */
export function isLongBefore(a: Moment, b: Moment, milliseconds: number): boolean {
  const delay = measureDelay(a, b);
  return delay !== undefined && delay > milliseconds;
}

/** An assumed pace of five writes a second. */
const millisecondsPerRevision = 200;

/**
 * Like {@link measureDelay}, but counts revisions if there are no times, as in a plain etcd. The guess groups writes
 * and separates lasting symptoms from brief ones. It is never shown, and must not decide the order of a change and a
 * problem.
 */
export function estimateDelay(from: Moment, to: Moment): number | undefined {
  const delay = measureDelay(from, to);
  if (delay !== undefined || from.revision === undefined || to.revision === undefined) {
    return delay;
  }
  return Number(to.revision - from.revision) * millisecondsPerRevision;
}

/** Returns true if a pause of more than some milliseconds separates two moments, by {@link estimateDelay}. */
export function hasPause(from: Moment, to: Moment, milliseconds: number): boolean {
  const delay = estimateDelay(from, to);
  return delay !== undefined && delay > milliseconds;
}
