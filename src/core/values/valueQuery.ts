/** Queries for fields and text in values, and their matches. */

import { EtcdscopeError } from '../base/errors';
import type { FieldPath, JsonValue } from '../formats/json';
import { quantityNumber } from '../kubernetes/quantity';

/** What to search for in the text of values. */
export interface TextQuery {
  readonly kind: 'text' | 'regularExpression';
  readonly text: string;
  readonly isCaseSensitive?: boolean;
}

const fieldOperators = ['=', '!=', '>', '>=', '<', '<=', '~'] as const;
export type FieldOperator = (typeof fieldOperators)[number];

/** A condition for a field: `spec.replicas > 3`. `~` means that the field contains the text. */
export interface FieldQuery {
  readonly kind: 'field';
  /** Its names from the outside in. Lists are searched as a whole: `spec.containers.image` is that of any container. */
  readonly path: readonly string[];
  readonly operator: FieldOperator;
  readonly value: string;
}

export type ValueQuery = TextQuery | FieldQuery;

/** Why a text is not a condition. With `form`, it does not even resemble one. */
export type FieldQueryProblem = 'form' | 'path' | 'combined' | 'pattern' | 'unit' | 'order';

/** Returns the condition in a text; undefined if it is none. Names can be in brackets: `data["a b"] = 1`. */
export function parseFieldQuery(text: string): FieldQuery | undefined {
  const query = fieldQueryOrProblem(text);
  return typeof query === 'string' ? undefined : query;
}

/** Returns the condition in a text, or why it is none. */
export function fieldQueryOrProblem(text: string): FieldQuery | FieldQueryProblem {
  const [, typed, operator = '', value = ''] =
    /^\.?((?:\["[^"]+"\]|\[(?!")[^\]]*\]|[^\s=!<>~[])+) *(!=|>=|<=|==?|>|<|~) *(.*)$/su.exec(text.trim()) ?? [];
  if (typed === undefined) {
    return 'form';
  }
  // kubectl and jq write `[*]` and `[]` for all items, and our reports put a name with dots in brackets without quotes.
  const written = typed.replaceAll(/\[("[^"]+"|[^\]]*)\]/g, (part, name: string) => {
    if (name === '' || name === '*') {
      return '';
    }
    return /^('.+'|[\w-]*[./][\w./-]*)$/.test(name) ? `["${name.replace(/^'|'$/g, '')}"]` : part;
  });
  if (!/^([^.[\]"{\\*]+|\["[^"]+"\])(\.[^.[\]"{\\*]+|\["[^"]+"\])*$/.test(written)) {
    return 'path';
  }
  const path = [...written.matchAll(/\["([^"]+)"\]|([^.[\]"]+)/g)].map(([, quoted, plain]) => quoted ?? plain ?? '');
  const problem = isQuoted(value) ? undefined : doubtfulValues.find(([pattern]) => pattern.test(value))?.[1];
  // Other inputs take `30m` as minutes ago. Here it would be the quantity 0.03.
  const isAge = /(Time|Timestamp|At)$/.test(written) && /^\d+m$/.test(value);
  if (!problem && /[<>]/.test(operator) && (isAge || scales.every(scale => Number.isNaN(scale(value))))) {
    return 'order';
  }
  return (
    problem ?? { kind: 'field', path, operator: operator.replace('==', '=') as FieldOperator, value: value.trim() }
  );
}

/**
 * Values that are rarely meant literally. They require quotes, because "nothing was found" would be taken for the
 * answer.
 */
const doubtfulValues: readonly (readonly [RegExp, FieldQueryProblem])[] = [
  [/\s(and|or)\s|&&|\|\||, ?[\w./-]+ ?[=!<>~]/i, 'combined'],
  // A single `*` is a usual value in the rules of a Role.
  [/^[=~<>^]|.\*|\*.|\|/, 'pattern'],
  [/^[\d.]+([kmgt]i|[kmgtKMGT]i?[bB])$/, 'unit'],
];

/** The ways to put values in order: as numbers or quantities, and as times. Each returns NaN for other strings. */
export const scales = [
  quantityNumber,
  (text: string) => (/^\d{4}-\d\d-\d\d/.test(text) ? Date.parse(text) : Number.NaN),
];

export function isQuoted(value: string): boolean {
  return /^("[^"]*"|'[^']*')$/.test(value);
}

export interface FoundField {
  readonly path: FieldPath;
  /** Absent for a field that is not set. */
  readonly value?: JsonValue;
}

/**
 * Returns the pattern for all matches of a query. Letters match in upper and lower case, unless the query says
 * otherwise.
 * @throws EtcdscopeError `search.badPattern` with the fact `reason`.
 */
export function patternOfQuery({ kind, text, isCaseSensitive = false }: TextQuery): RegExp {
  const source = kind === 'text' ? text.replaceAll(/[\\^$.*+?()[\]{}|/]/g, '\\$&') : text;
  try {
    return new RegExp(source, isCaseSensitive ? 'gmu' : 'gimu');
  } catch (cause) {
    // V8 says "Invalid regular expression: /the expression/: the reason". Users also search for passwords.
    const reason = (cause as Error).message.replace(/^.*: /s, '');
    throw new EtcdscopeError('search.badPattern', { reason }, { cause });
  }
}

/** A line with a match. */
export interface FoundLine {
  /** From 0, in the document of the key. */
  readonly line: number;
  /** The position of the first match in the whole line, in UTF-16 code units. */
  readonly column: number;
  /** The line, or the part of a long one around the match. */
  readonly text: string;
  /** The position of the match in {@link text}. */
  readonly start: number;
  readonly end: number;
}

/** A part of a text that gets new content. Positions in UTF-16 code units. */
export interface Replacement {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}
