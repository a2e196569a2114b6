/** Merges two edits of a text by its lines, and checks the result by its fields. */

import { checkBlocks } from '../formats/blockLines';
import { readConfigurationFile } from '../formats/configurationFile';
import { findBrokenText } from '../formats/findBrokenText';
import { childOf, equalJson, isJsonObject, type JsonValue, objectAt } from '../formats/json';
import { mergeLines, type Overlap } from '../formats/mergeLines';
import { shownPathText } from '../kubernetes/shownValue';

/** Why two edits of a text have no common result. */
export type MergeObstacle =
  /** Both have set or removed these fields on different lines, or one has moved a field that the other has set. */
  | { readonly reason: 'sameField'; readonly fields: readonly string[] }
  /** `block`: one has moved, renamed or replaced a block in which the other has changed a line. */
  | { readonly reason: 'broken' | 'block' };

/** The places of a text that both have changed, if the names of fields do not say enough about them. */
export interface LineConflicts {
  readonly overlaps: readonly Overlap[];
  /** The fields that only the other side has changed, on lines that the result takes from `mine`. */
  readonly discarded: readonly string[];
}

export interface MergedText {
  /** Has the changes of both, and the lines of `mine` for the conflicts. It keeps comments and layout. */
  readonly text: string;
  /** The fields that both have changed to different values. */
  readonly conflicts: readonly string[];
  readonly lineConflicts?: LineConflicts;
}

/**
 * Applies the changes from `before` to `mine` to `theirs`. In YAML, TOML and properties, it also checks that the result
 * is still valid, and that each field has the value that its editor gave it. In any text, each changed line must stay
 * in its block. Takes long for long texts.
 */
export function mergeText(before: string, mine: string, theirs: string): MergedText | MergeObstacle {
  const { text, overlaps } = mergeWithLastLine(before, mine, theirs);
  const [old, own, other, merged] = [before, mine, theirs, text].map(
    each => readConfigurationFile(each, { isUnlimited: true })?.fields,
  );
  const check: FieldCheck = { conflicts: [], lostOfMine: [], lostOfTheirs: [] };
  if (old !== undefined && own !== undefined && other !== undefined) {
    checkField(check, [], { old, own, other, merged });
  }
  const { conflicts, lostOfMine, lostOfTheirs: discarded } = check;
  const isUnreadable = own !== undefined && other !== undefined && merged === undefined;
  if (isUnreadable || [mine, theirs].every(side => findBrokenText(side, text))) {
    // A field that both have added is there twice.
    return conflicts.length > 0 ? { reason: 'sameField', fields: conflicts } : { reason: 'broken' };
  }
  const replacesTheirs = overlaps.some(({ kind }) => kind !== 'additions');
  if (lostOfMine.length > 0 || (conflicts.length + discarded.length > 0 && !replacesTheirs)) {
    return { reason: 'sameField', fields: [...new Set([...conflicts, ...lostOfMine, ...discarded])] };
  }
  const { keepsMine, keepsTheirs } = checkBlocks([before, mine, theirs, text]);
  if (!keepsMine || (!keepsTheirs && !replacesTheirs)) {
    return { reason: 'block' };
  }
  const isExplained =
    discarded.length === 0 && overlaps.length <= conflicts.length && overlaps.every(({ kind }) => kind === 'line');
  return isExplained ? { text, conflicts } : { text, conflicts, lineConflicts: { overlaps, discarded } };
}

/**
 * Merges the line ending at the end of a text on its own. Otherwise, whoever appends to a text without one would also
 * change its last line.
 */
function mergeWithLastLine(before: string, mine: string, theirs: string) {
  const isEnded = (text: string) => /[\r\n]/.test(text.slice(-1));
  const ending = /\r\n?|\n/.exec(theirs)?.[0] ?? '\n';
  const split = (text: string) => (isEnded(text) ? text : text + ending).match(/[^\r\n]*(?:\r\n?|\n)/g) ?? [];
  const { lines, overlaps } = mergeLines(split(before), split(mine), split(theirs));
  const text = lines.join('');
  const keepsEnding = isEnded(isEnded(mine) === isEnded(before) ? theirs : mine);
  return { text: keepsEnding ? text : text.slice(0, text.endsWith('\r\n') ? -2 : -1), overlaps };
}

interface FieldCheck {
  /** The fields that both have changed to different values. */
  readonly conflicts: string[];
  /** The fields that the result does not have as `mine` has set them. */
  readonly lostOfMine: string[];
  /** The other fields that the result does not have as `theirs` has them. */
  readonly lostOfTheirs: string[];
}

/** One field in the four texts. It is undefined in a text that does not have it. */
type FieldStates = Readonly<Record<'old' | 'own' | 'other' | 'merged', JsonValue | undefined>>;

function checkField(check: FieldCheck, path: readonly string[], { old, own, other, merged }: FieldStates): void {
  const sides = [old, own, other];
  if (sides.some(isJsonObject) && sides.every(side => side === undefined || side === null || isJsonObject(side))) {
    for (const name of new Set([...sides, merged].flatMap(side => Object.keys(objectAt(side))))) {
      const child = (side: JsonValue | undefined) => childOf(side, name);
      checkField(check, [...path, name], {
        old: child(old),
        own: child(own),
        other: child(other),
        merged: child(merged),
      });
    }
    return;
  }
  const isChangedByBoth = !equalJson(own, old) && !equalJson(other, old) && !equalJson(own, other);
  // Nothing identifies the elements of a list, or the lines of a long string. The lines decide there.
  if (isChangedByBoth && (sides.every(Array.isArray) || sides.every(isTextWithLines))) {
    return;
  }
  if (isChangedByBoth) {
    check.conflicts.push(shownPathText(path));
  }
  const isMine = !equalJson(own, old);
  if (!equalJson(merged, isMine ? own : other)) {
    (isMine ? check.lostOfMine : check.lostOfTheirs).push(shownPathText(path));
  }
}

function isTextWithLines(value: JsonValue | undefined): boolean {
  return typeof value === 'string' && value.includes('\n');
}
