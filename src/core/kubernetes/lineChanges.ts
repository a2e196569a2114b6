/** The lines in which two texts differ. */

import { diffArrays } from 'diff';
import { containsSecret } from '../secrets/secretText';
import type { FieldChange } from './fieldChange';
import { shownPair } from './shownValue';

/**
 * The work that is left to match lines that moved, in pairs of lines: enough for 400 changed lines of each text. Texts
 * for which it is not enough are compared line by line. All texts of an object share it, because there can be
 * thousands.
 */
export interface MatchingBudget {
  pairs: number;
}

export function newMatchingBudget(): MatchingBudget {
  return { pairs: 400 * 400 };
}

interface LineChange {
  /** Counted from 1, in the text after the change. For a removed line, in the text before the change. */
  readonly line: number;
  /** The index of the old line, or of the one before which the new line is added. */
  readonly at: number;
  readonly before?: string;
  readonly after?: string;
}

/**
 * Returns the lines that differ between two texts, each as a function that describes it. If a text names a secret,
 * their content is omitted.
 */
export function changedLines(
  before: string,
  after: string,
  budget = newMatchingBudget(),
): readonly (() => Omit<FieldChange, 'path'>)[] {
  const isHidden = [before, after].some(text => containsSecret(text, 'applicationFile'));
  return compareLines(before, after, budget).map(change => () => ({
    line: change.line,
    what: classifyChange(change.before, change.after),
    ...(!isHidden && shownPair(...withoutIndentation(change))),
  }));
}

/** Returns `before` with only some of its changes, by their indexes in the result of {@link changedLines}. */
export function takeLines(before: string, after: string, taken: ReadonlySet<number>): string {
  const [text] = withoutLastBreaks(before, after);
  const lines = text.split('\n');
  const changes = compareLines(before, after, newMatchingBudget()).filter((_, index) => taken.has(index));
  for (const change of changes.toReversed()) {
    const added = [change.after].filter(line => line !== undefined);
    lines.splice(change.at, change.before === undefined ? 0 : 1, ...added);
  }
  return lines.join('\n') + before.slice(text.length);
}

export function classifyChange(before: unknown, after: unknown): FieldChange['what'] {
  if (before === undefined) {
    return 'added';
  }
  return after === undefined ? 'removed' : 'changed';
}

/** Returns both lines without their common leading whitespace. */
function withoutIndentation({ before, after }: LineChange): [string | undefined, string | undefined] {
  const [one = '', other = one] = [before, after].filter(line => line !== undefined);
  let indentation = 0;
  while (/\s/.test(one.charAt(indentation)) && one[indentation] === other[indentation]) {
    indentation++;
  }
  return [before?.slice(indentation), after?.slice(indentation)];
}

/** Removes the line break at the end of both texts. If only one text has it, it is a difference and stays. */
export function withoutLastBreaks(before: string, after: string): readonly [string, string] {
  return before.endsWith('\n') && after.endsWith('\n') ? [before.slice(0, -1), after.slice(0, -1)] : [before, after];
}

function compareLines(before: string, after: string, budget: MatchingBudget): readonly LineChange[] {
  const [old = [], fresh = []] = withoutLastBreaks(before, after).map(text => text.split('\n'));
  let first = 0;
  while (first < old.length && first < fresh.length && old[first] === fresh[first]) {
    first++;
  }
  let last = 0;
  while (last < Math.min(old.length, fresh.length) - first && old.at(-1 - last) === fresh.at(-1 - last)) {
    last++;
  }
  const changedOld = old.slice(first, old.length - last);
  const changedFresh = fresh.slice(first, fresh.length - last);
  return changesBetween(changedOld, changedFresh, unchangedLines(changedOld, changedFresh, budget), first + 1);
}

/**
 * @param unchanged pairs of indices of equal lines.
 * @param start number of the first line in both texts.
 */
function changesBetween(
  old: readonly string[],
  fresh: readonly string[],
  unchanged: readonly (readonly [number, number])[],
  start: number,
): readonly LineChange[] {
  const changes: LineChange[] = [];
  let from = 0;
  let to = 0;
  for (const [oldEnd, freshEnd] of [...unchanged, [old.length, fresh.length] as const]) {
    while (from < oldEnd || to < freshEnd) {
      const at = start - 1 + from;
      const before = from < oldEnd ? old[from++] : undefined;
      const after = to < freshEnd ? fresh[to++] : undefined;
      if (before !== after) {
        const line = start + (after === undefined ? from : to) - 1;
        changes.push({ line, at, ...(before !== undefined && { before }), ...(after !== undefined && { after }) });
      }
    }
    from++;
    to++;
  }
  return changes;
}

/** Returns the longest common subsequence of the lines, as pairs of indices. */
function unchangedLines(
  old: readonly string[],
  fresh: readonly string[],
  budget: MatchingBudget,
): readonly (readonly [number, number])[] {
  const pairsOfLines = old.length * fresh.length;
  if (pairsOfLines === 0 || pairsOfLines > budget.pairs) {
    return [];
  }
  budget.pairs -= pairsOfLines;
  const pairs: [number, number][] = [];
  let oldIndex = 0;
  let freshIndex = 0;
  for (const { added, removed, count } of diffArrays([...old], [...fresh])) {
    if (added) {
      freshIndex += count;
    } else if (removed) {
      oldIndex += count;
    } else {
      for (let line = 0; line < count; line++) {
        pairs.push([oldIndex++, freshIndex++]);
      }
    }
  }
  return pairs;
}
