/** Corrections for the problems in the text of an object. */

import { nearestName } from '../formats/nearestName';
import type { LinePart, TextField } from '../formats/objectText';
import { type ObjectText, unquoted } from '../formats/objectText';
import type { FieldShape } from './fieldShapes';
import { shapeAt } from './fieldShapes';
import { scalarText } from './proposals';

export interface QuickFix {
  readonly kind: 'replace' | 'quote' | 'unquote' | 'dash';
  readonly place: LinePart;
  readonly text: string;
}

/** The maximum number of values to offer if none is similar to the one that was typed. */
const maxValues = 6;
/** Maximum number of characters of a name to correct. The distance of two names takes quadratic time. */
const maxName = 100;
/** The maximum number of names that a misspelled name is compared with. */
const maxCandidates = 500;

/** Returns the corrections for the problem of a code that begins in a line. */
export function quickFixesAt(text: ObjectText, root: FieldShape, line: number, code: string): readonly QuickFix[] {
  const field = text.fieldAt(line);
  const entry = field.entries.at(-1);
  const dashes = ['wrongType', 'syntax', 'duplicateKey'].includes(code) ? missingDash(text, root, field, code) : [];
  if (entry?.line !== line || dashes.length > 0) {
    return dashes;
  }
  const place = text.valueOf(entry);
  const written = text.textOf(place);
  const shape = shapeAt(root, field.path);
  switch (code) {
    case 'unknownField': {
      const name = nearest(entry.name, shapeAt(root, field.path.slice(0, -1))?.names ?? []);
      const ofName = { line, start: entry.column, end: entry.endColumn };
      return name === undefined ? [] : [{ kind: 'replace', place: ofName, text: scalarText(name, text) }];
    }
    case 'notSupported': {
      if (shape?.form !== 'scalar') {
        return [];
      }
      const values = (shape.values ?? []).filter(value => typeof value === 'string').filter(value => value !== '');
      const meant = nearest(unquoted(written), values);
      const offered = meant === undefined ? values.slice(0, maxValues) : [meant];
      return offered.map(value => ({ kind: 'replace', place, text: scalarText(value, text) }));
    }
    case 'wrongType':
      return shape && entry.children.length === 0 ? retyped(shape, place, written) : [];
    default:
      return [];
  }
}

function nearest(name: string, candidates: readonly string[]): string | undefined {
  return name.length > maxName ? undefined : nearestName(name, candidates.slice(0, maxCandidates));
}

const literals: ReadonlyMap<string, RegExp> = new Map([
  ['integer', /^-?(?:0|[1-9]\d*)$/],
  ['number', /^-?(?:0|[1-9]\d*)(?:\.\d+)?$/],
  ['boolean', /^(?:true|false)$/],
]);

function retyped({ type, form }: FieldShape, place: LinePart, written: string): readonly QuickFix[] {
  const bare = unquoted(written);
  if (type === 'string' && /^[\w.+-]+$/.test(written)) {
    return [{ kind: 'quote', place, text: `"${written}"` }];
  }
  if (bare !== written && literals.get(type)?.test(bare)) {
    return [{ kind: 'unquote', place, text: bare }];
  }
  const isOneItem = form === 'list' && (bare !== written || /^[\w./-]+$/.test(written));
  return isOneItem ? [{ kind: 'replace', place, text: `[${written}]` }] : [];
}

/**
 * Finds a list that begins with a field, and an item that has a field twice. Both lack the dash that begins an item.
 */
function missingDash(text: ObjectText, root: FieldShape, field: TextField, code: string): readonly QuickFix[] {
  const { path, entries } = field;
  const list = entries.find(
    ({ children: [first] }, depth) =>
      first && first.kind !== 'item' && shapeAt(root, path.slice(0, depth + 1))?.form === 'list',
  );
  const item = code === 'duplicateKey' && entries.at(-2)?.kind === 'item' ? entries.at(-2) : undefined;
  const outer = list ? list : item;
  const first = list ? list.children[0] : entries.at(-1);
  if (text.isJson || !outer || !first || first.column - outer.column < 2) {
    return [];
  }
  const start = list ? first.column - 2 : outer.column;
  const place = { line: first.line, start, end: start + 1 };
  return text.textOf(place) === ' ' ? [{ kind: 'dash', place, text: '-' }] : [];
}
