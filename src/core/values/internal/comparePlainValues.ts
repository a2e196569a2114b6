/** Compares two values of an application field by field. */

import type { DecodedValue } from '../../kubernetes/decodedValue';
import type { FieldChange } from '../../kubernetes/fieldChange';
import { type FieldChanges, findFieldChanges } from '../../kubernetes/fieldChanges';
import { classifyChange } from '../../kubernetes/lineChanges';
import { shownPair } from '../../kubernetes/shownValue';
import { type MaskedComment, maskPair } from '../maskValue';

/**
 * Returns the changed fields of JSON, YAML, TOML or properties, followed by the changed comments as lines. Returns
 * undefined unless both values have fields that can be shown.
 * @param max The number of changes to list. The others are only counted.
 */
export function findPlainChanges(
  key: Uint8Array,
  before: DecodedValue,
  after: DecodedValue,
  max: number,
): FieldChanges | undefined {
  const masked = maskPair(key, before, after);
  // A list and an object have no field in common.
  if (!masked || Array.isArray(masked.before.fields) !== Array.isArray(masked.after.fields)) {
    return undefined;
  }
  const { fields, omitted } = findFieldChanges({
    before: masked.before.fields,
    after: masked.after.fields,
    isSecret: false,
    isPlain: true,
    max,
  });
  const removed = listMissing(masked.before.comments, masked.after.comments);
  const added = listMissing(masked.after.comments, masked.before.comments);
  const count = Math.max(removed.length, added.length);
  const comments = Array.from({ length: Math.min(count, max - fields.length) }, (_, index) =>
    describeComment(removed[index], added[index]),
  );
  return { fields: [...fields, ...comments], omitted: omitted + count - comments.length };
}

function listMissing(comments: readonly MaskedComment[], others: readonly MaskedComment[]): readonly MaskedComment[] {
  const texts = new Set(others.map(({ text }) => text));
  return comments.filter(({ text }) => !texts.has(text));
}

function describeComment(before: MaskedComment | undefined, after: MaskedComment | undefined): FieldChange {
  return {
    path: '',
    line: (after ?? before)?.line,
    what: classifyChange(before, after),
    ...shownPair(before?.text, after?.text),
  };
}
