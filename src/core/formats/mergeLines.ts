/** Merges two edits of a text line by line, as `git merge-file` does. */

import { diff3MergeRegions, diffIndices, type IUnstableRegion } from 'node-diff3';

export interface MergedLines {
  /** Has the changes of both. Where they overlap, it has the lines of `mine`, or the additions of both. */
  readonly lines: readonly string[];
  readonly overlaps: readonly Overlap[];
}

/** A place that both have changed. */
export interface Overlap {
  /** Counted from 1, in `mine`. */
  readonly line: number;
  /**
   * `line`: both have replaced this one line. `block`: their changes of several lines overlap. `additions`: both have
   * only added lines here, so the result has those of both, but nothing says whether they fit together.
   */
  readonly kind: 'line' | 'block' | 'additions';
}

/** Lines of the base from `start` up to `end`, and what one side has in their place. */
interface Hunk {
  readonly start: number;
  readonly end: number;
  readonly lines: readonly string[];
}

/** Applies the changes from `before` to `mine` to `theirs`. Each line includes its line ending. */
export function mergeLines(before: string[], mine: string[], theirs: string[]): MergedLines {
  const merged = mergeRegions(before, mine, theirs);
  const lines = merged.overlaps.length > 0 ? mergeInOtherPlaces(before, mine, theirs) : undefined;
  return lines ? { lines, overlaps: [] } : merged;
}

/**
 * Among equal lines, a change fits in several places: a new section can be before or after an empty line. A comparison
 * from the end of the text finds the other place, where it may not overlap.
 */
function mergeInOtherPlaces(before: string[], mine: string[], theirs: string[]): readonly string[] | undefined {
  const listBoth = (side: string[]) => [listHunks(before, side), listHunksFromEnd(before, side)];
  const ofTheirs = listBoth(theirs);
  return listBoth(mine)
    .flatMap(own => ofTheirs.map(other => applyHunks(before, own, other)))
    .find(lines => lines !== undefined);
}

function mergeRegions(before: string[], mine: string[], theirs: string[]): MergedLines {
  const parts: (readonly string[])[] = [];
  const overlaps: Overlap[] = [];
  for (const region of diff3MergeRegions(mine, before, theirs)) {
    if (region.stable) {
      parts.push(region.bufferContent);
    } else if (region.aContent.join('') === region.bContent.join('')) {
      parts.push(region.aContent);
    } else if (region.aLength === region.oLength && region.bLength === region.oLength && isInPlace(region)) {
      parts.push(mergeInPlace(region, overlaps));
    } else if (region.oLength === 0) {
      overlaps.push({ line: region.aStart + 1, kind: 'additions' });
      parts.push(region.bContent, region.aContent);
    } else {
      const { aContent, oContent, bContent } = region;
      const merged = applyHunks(oContent, listHunks(oContent, aContent), listHunks(oContent, bContent));
      if (!merged) {
        overlaps.push({ line: region.aStart + 1, kind: 'block' });
      }
      parts.push(merged ?? region.aContent);
    }
  }
  return { lines: parts.flat(), overlaps };
}

/** Returns true if both sides have only replaced lines, so that lines with the same index correspond. */
function isInPlace({ aContent, oContent, bContent }: IUnstableRegion<string>): boolean {
  return [aContent, bContent].every(side => listHunks(oContent, side).every(keepsLength));
}

function mergeInPlace(region: IUnstableRegion<string>, overlaps: Overlap[]): readonly string[] {
  return region.aContent.map((own, index) => {
    const old = region.oContent[index];
    const other = region.bContent[index] as string;
    if (own !== old && other !== old && own !== other) {
      overlaps.push({ line: region.aStart + index + 1, kind: 'line' });
    }
    return own === old ? other : own;
  });
}

/**
 * Returns the lines with the changes of both sides; undefined if those overlap. Git also refuses changes that only
 * touch each other. They are merged here if one of them replaces lines in place. Otherwise, a line that one side has
 * added to a block could end up in the block before it, if the other side has removed the first block.
 */
function applyHunks(
  before: readonly string[],
  own: readonly Hunk[],
  other: readonly Hunk[],
): readonly string[] | undefined {
  const distinct = new Map([...own, ...other].map(hunk => [`${hunk.start} ${hunk.end} ${hunk.lines.join('')}`, hunk]));
  const hunks = [...distinct.values()].sort((one, next) => one.start - next.start || one.end - next.end);
  const parts: (readonly string[])[] = [];
  let previous: Hunk | undefined;
  for (const hunk of hunks) {
    const copied = previous?.end ?? 0;
    if (hunk.start < copied || (previous && hunk.start === copied && !keepsLength(previous) && !keepsLength(hunk))) {
      return undefined;
    }
    parts.push(before.slice(copied, hunk.start), hunk.lines);
    previous = hunk;
  }
  return [...parts.flat(), ...before.slice(previous?.end)];
}

function listHunks(before: string[], after: string[]): readonly Hunk[] {
  return diffIndices(before, after).map(({ buffer1: [start, length], buffer2Content: lines }) => ({
    start,
    end: start + length,
    lines,
  }));
}

function listHunksFromEnd(before: string[], after: string[]): readonly Hunk[] {
  return listHunks(before.toReversed(), after.toReversed()).map(({ start, end, lines }) => ({
    start: before.length - end,
    end: before.length - start,
    lines: lines.toReversed(),
  }));
}

function keepsLength({ start, end, lines }: Hunk): boolean {
  return end - start === lines.length;
}
