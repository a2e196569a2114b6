/** The revisions of a change as text, such as `228-385,390`. */

import type { AppliedChange } from './applyChanges';

/** Ascending ranges that include both of their ends, and do not touch each other. */
export type RevisionList = readonly (readonly [first: bigint, last: bigint])[];

/** Returns the revisions in which some changes were written. */
export function revisionsOf(changes: readonly AppliedChange[]): readonly bigint[] {
  return changes.flatMap(({ revision, firstRevision }) => [firstRevision ?? [], revision ?? []].flat());
}

export function listRevisions(revisions: Iterable<bigint>): RevisionList {
  return joinRanges(Array.from(revisions, revision => [revision, revision]));
}

export function formatRevisions(revisions: Iterable<bigint>): string {
  return formatRevisionList(listRevisions(revisions));
}

export function formatRevisionList(ranges: RevisionList): string {
  return ranges.map(([first, last]) => (first === last ? `${first}` : `${first}-${last}`)).join(',');
}

/** Returns undefined for any other text, also for numbers with separators: `1,469` would be two revisions. */
export function parseRevisions(text: string): RevisionList | undefined {
  const ranges: (readonly [bigint, bigint])[] = [];
  for (const part of text.split(',')) {
    const [, first, last = first] = /^([1-9]\d{0,17})(?:-([1-9]\d{0,17}))?$/.exec(part.trim()) ?? [];
    // Revision 1 is the empty store, in which nothing was written.
    if (first === undefined || last === undefined || BigInt(last) < BigInt(first) || last === '1') {
      return undefined;
    }
    ranges.push([first === '1' ? 2n : BigInt(first), BigInt(last)]);
  }
  return joinRanges(ranges);
}

function joinRanges(ranges: RevisionList): RevisionList {
  const joined: [bigint, bigint][] = [];
  for (const [first, last] of ranges.toSorted(([a], [b]) => Number(a - b))) {
    const previous = joined.at(-1);
    if (!previous || first > previous[1] + 1n) {
      joined.push([first, last]);
    } else if (last > previous[1]) {
      previous[1] = last;
    }
  }
  return joined;
}

/** Returns the latest revision; 0n if there is none. Transactions that travel together can end in any order. */
export function lastOf(revisions: Iterable<bigint>): bigint {
  return [...revisions].reduce((last, each) => (each > last ? each : last), 0n);
}
