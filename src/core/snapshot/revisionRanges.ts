/** Ranges of revisions. */
import { firstNotBefore } from '../base/collections';

/** Revisions from one to another, both included. Numbers are enough: no cluster comes near 2^53. */
export interface RevisionRange {
  readonly from: number;
  readonly to: number;
}

/** Adds a range to ascending ones that do not touch each other, none of which begins after it. */
export function appendRange(ranges: RevisionRange[], from: number, to: number): void {
  const last = ranges.at(-1);
  if (from <= to) {
    const isJoined = last !== undefined && from <= last.to + 1;
    ranges[ranges.length - (isJoined ? 1 : 0)] = isJoined
      ? { from: last.from, to: Math.max(last.to, to) }
      : { from, to };
  }
}

/** Returns the revisions that are in both lists. */
export function commonRanges(one: readonly RevisionRange[], other: readonly RevisionRange[]): RevisionRange[] {
  const common: RevisionRange[] = [];
  let a = 0;
  let b = 0;
  while (a < one.length && b < other.length) {
    const left = one[a] as RevisionRange;
    const right = other[b] as RevisionRange;
    appendRange(common, Math.max(left.from, right.from), Math.min(left.to, right.to));
    [a, b] = left.to < right.to ? [a + 1, b] : [a, b + 1];
  }
  return common;
}

export function rangeWith(ranges: readonly RevisionRange[], revision: number): RevisionRange | undefined {
  const range = ranges[firstNotBefore(at => (ranges[at] as RevisionRange).to < revision, ranges.length)];
  return range && range.from <= revision ? range : undefined;
}
