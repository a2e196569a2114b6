/** Merges two edits of a text by its lines, and checks the result by its fields. */

import { findBrokenText } from './findBrokenText';
import { readConfigurationFile } from './internal/fields/configurationFile';
import { mergeLines } from './internal/fields/mergeLines';
import { childOf, equalJson, isJsonObject, type JsonValue, objectAt } from './json';
import { shownPathText } from './shownValue';

/** Why two edits of a text have no common result. */
export type MergeObstacle =
  /** `line` is counted from 1, in the text of the user. */
  | { readonly reason: 'overlap'; readonly line: number }
  /** Both have set or removed these fields on different lines, or one has moved a field that the other has set. */
  | { readonly reason: 'sameField'; readonly fields: readonly string[] }
  | { readonly reason: 'broken' };

export interface MergedText {
  /** Has the changes of both, and the lines of `mine` for the conflicts. It keeps comments and layout. */
  readonly text: string;
  /** The fields that both have changed to different values, on the same lines. */
  readonly conflicts: readonly string[];
  /** The lines of `mine` that both have changed, counted from 1. Empty if `conflicts` names all of them. */
  readonly conflictingLines: readonly number[];
}

/**
 * Applies the changes from `before` to `mine` to `theirs`. In YAML, TOML and properties, it also checks that the result
 * is still valid, and that each field has the value that its editor gave it. Takes long for long texts.
 */
export function mergeText(before: string, mine: string, theirs: string): MergedText | MergeObstacle {
  const { lines, replacedByBoth, overlap } = mergeLines(splitLines(before), splitLines(mine), splitLines(theirs));
  // Only the last line of a text can lack its line ending.
  const unended = lines.slice(0, -1).findIndex(line => !/[\r\n]$/.test(line));
  if (overlap !== undefined || unended >= 0) {
    return { reason: 'overlap', line: overlap ?? unended + 1 };
  }
  const text = lines.join('');
  const [old, own, other, merged] = [before, mine, theirs, text].map(
    each => readConfigurationFile(each, { isUnlimited: true })?.fields,
  );
  const check: FieldCheck = { conflicts: [], lost: [] };
  if (old !== undefined && own !== undefined && other !== undefined) {
    checkField(check, [], { old, own, other, merged });
  }
  const { conflicts, lost } = check;
  const isUnreadable = own !== undefined && other !== undefined && merged === undefined;
  if (isUnreadable || (text !== mine && findBrokenText(theirs, text))) {
    // A field that both have added is there twice.
    return conflicts.length > 0 ? { reason: 'sameField', fields: conflicts } : { reason: 'broken' };
  }
  if (lost.length > 0 || conflicts.length > replacedByBoth.length) {
    return { reason: 'sameField', fields: [...new Set([...conflicts, ...lost])] };
  }
  return { text, conflicts, conflictingLines: conflicts.length < replacedByBoth.length ? replacedByBoth : [] };
}

function splitLines(text: string): string[] {
  return text.match(/[^\r\n]*(?:\r\n?|\n)|[^\r\n]+/g) ?? [];
}

interface FieldCheck {
  /** The fields that both have changed to different values. */
  readonly conflicts: string[];
  /** The fields that have a different value in the result than the side that changed them gave them. */
  readonly lost: string[];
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
  if (!equalJson(merged, equalJson(own, old) ? other : own)) {
    check.lost.push(shownPathText(path));
  }
}

function isTextWithLines(value: JsonValue | undefined): boolean {
  return typeof value === 'string' && value.includes('\n');
}
