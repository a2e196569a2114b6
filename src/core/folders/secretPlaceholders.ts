/** Keeps the secrets of a value out of its file, and puts those of the cluster in their places again. */

import { bytesFromText, equalBytes, textFromBytes } from '../base/bytes';
import { getOrCreate } from '../base/collections';
import { replaceSpans, type Scalar, type TextSpan } from '../formats/fieldTree';
import { equalJson, type FieldPath, fieldAt, type JsonValue } from '../formats/json';
import { identityOf, matchElements } from '../formats/matchElements';
import { hasPlaceholder, plainPlaceholder } from '../kubernetes/placeholders';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import { concealValue } from '../values/concealValue';
import { separateSecrets } from '../values/separateSecrets';
import { type PlacedFields, readPlacedFields } from './placedFields';

export interface HiddenValue {
  readonly content: Uint8Array;
  /** The fields with placeholders. Comments can have some too. */
  readonly paths: readonly FieldPath[];
  /** True if it is nothing but a placeholder. */
  readonly isWhole?: boolean;
}

/**
 * `noValue`: the cluster has nothing for a placeholder. `movedElement`: it is in a list whose elements cannot be
 * matched. `editedPlaceholder`: the text around it has changed.
 */
export type PlaceholderProblem = 'noValue' | 'movedElement' | 'editedPlaceholder';

const wholePlaceholder: HiddenValue = { content: bytesFromText(`${plainPlaceholder}\n`), paths: [], isWhole: true };

const hiding = { replacement: () => plainPlaceholder, hidesOpaque: true, judgesCopies: true };

/** Returns a value with a placeholder for each secret; undefined if it has none. Never throws. */
export function hideSecrets(key: Uint8Array, value: Uint8Array, etcdPrefixes: EtcdPrefixes): HiddenValue | undefined {
  const { secrets, rest } = separateSecrets(key, value, etcdPrefixes, hiding);
  if (secrets.size === 0) {
    return undefined;
  }
  const stored = rest.length > 0 ? readStored(key, value, etcdPrefixes) : undefined;
  const filled = stored && fillFields(stored.hidden, stored);
  // Placeholders from which the value cannot be made again would change it with the next apply.
  if (
    !stored ||
    !(filled instanceof Uint8Array) ||
    !equalBytes(filled, value) ||
    stored.hidden.text === stored.real.text
  ) {
    return wholePlaceholder;
  }
  return { content: bytesFromText(stored.hidden.text), paths: listPlaceholders(stored.hidden).map(({ path }) => path) };
}

/** Returns the value of a file, with what the stored value has in the place of each placeholder. Never throws. */
export function fillPlaceholders(
  key: Uint8Array,
  { content, stored }: { readonly content: Uint8Array; readonly stored: Uint8Array | undefined },
  etcdPrefixes: EtcdPrefixes,
): Uint8Array | PlaceholderProblem {
  const text = textFromBytes(content) ?? '';
  if (!hasPlaceholder(text) || (stored && equalBytes(content, stored))) {
    return content;
  }
  if (!stored || text.trim() === plainPlaceholder) {
    return stored ?? 'noValue';
  }
  const file = readPlacedFields(text);
  const read = readStored(key, stored, etcdPrefixes);
  if (!file) {
    return 'editedPlaceholder';
  }
  return read ? fillFields(file, read) : 'noValue';
}

interface StoredFields {
  readonly real: PlacedFields;
  /** As its file has it. If its fields cannot be hidden one by one, this is the real one. */
  readonly hidden: PlacedFields;
}

function readStored(key: Uint8Array, value: Uint8Array, etcdPrefixes: EtcdPrefixes): StoredFields | undefined {
  const real = readPlacedFields(textFromBytes(value) ?? '');
  if (!real) {
    return undefined;
  }
  const concealed = readPlacedFields(textFromBytes(concealValue(key, value, etcdPrefixes, hiding)) ?? '');
  const hidden = concealed && real.isJson ? withLayoutOf(real, concealed) : concealed;
  return { real, hidden: hidden ?? real };
}

/** Concealed JSON has lost its layout. Returns undefined if a name or a whole list is hidden. */
function withLayoutOf(real: PlacedFields, concealed: PlacedFields): PlacedFields | undefined {
  const replacements = new Map<TextSpan, string>();
  for (const [id, scalar] of real.scalars) {
    const shown = concealed.scalars.get(id);
    if (!shown) {
      return undefined;
    }
    if (shown.value !== scalar.value) {
      replacements.set(scalar, slice(concealed, shown));
    }
  }
  const hidden = readPlacedFields(replaceSpans(real.text, replacements));
  return hidden && equalJson(hidden.fields, concealed.fields) ? hidden : undefined;
}

function fillFields(file: PlacedFields, { real, hidden }: StoredFields): Uint8Array | PlaceholderProblem {
  const replacements = new Map<TextSpan, string>();
  const lists = new Map<JsonValue, ReadonlySet<number>>();
  const placeholders = listPlaceholders(file);
  for (const placeholder of placeholders) {
    const { path, value } = placeholder;
    const secret = real.scalars.get(JSON.stringify(path));
    if (!keepsPlace(path, { stored: hidden.fields, file: file.fields }, lists)) {
      return 'movedElement';
    }
    if (!secret) {
      return 'noValue';
    }
    if (value !== plainPlaceholder && value !== fieldAt(hidden.fields, path)) {
      return 'editedPlaceholder';
    }
    // A block of YAML includes its last line break, which follows the placeholder.
    replacements.set(placeholder, slice(real, secret).replace(/\r?\n$/, ''));
  }
  // Comments have no names, so only their order says which one a placeholder stands for.
  const comments = file.comments.filter(span => hasPlaceholder(slice(file, span)));
  const secretComments = real.comments.filter((_, index) => hasPlaceholder(slice(hidden, hidden.comments[index])));
  if (comments.length > 0 && comments.length !== secretComments.length) {
    return 'noValue';
  }
  for (const [index, comment] of comments.entries()) {
    replacements.set(comment, slice(real, secretComments[index]));
  }
  const text = replaceSpans(file.text, replacements);
  // With a different indentation or format, the same text can be a different value.
  const filled = readPlacedFields(text)?.scalars;
  const isRight = ([id, { value }]: readonly [string, Scalar]) =>
    filled?.get(id)?.value === (isPlaceholder(value) ? real.scalars.get(id)?.value : value);
  const isWhole = filled?.size === file.scalars.size && [...file.scalars].every(isRight);
  return isWhole && !hasPlaceholder(text) ? bytesFromText(text) : 'editedPlaceholder';
}

function listPlaceholders({ scalars }: PlacedFields) {
  return [...scalars.values()].filter(({ value }) => isPlaceholder(value));
}

function isPlaceholder(value: Scalar['value']): boolean {
  return typeof value === 'string' && hasPlaceholder(value);
}

/**
 * Returns false if a path leads through an element of a list that can be a different one in the stored value.
 * @param known Remembers the answers for each list of the file.
 */
function keepsPlace(
  path: FieldPath,
  { stored, file }: Readonly<Record<'stored' | 'file', JsonValue>>,
  known: Map<JsonValue, ReadonlySet<number>>,
): boolean {
  return path.every((part, depth) => {
    const before = fieldAt(stored, path.slice(0, depth));
    const after = fieldAt(file, path.slice(0, depth));
    if (typeof part !== 'number' || !Array.isArray(before) || !Array.isArray(after)) {
      return true;
    }
    return getOrCreate(known, after, () => findSameElements(before, after)).has(part);
  });
}

/** Returns the positions at which two lists certainly have the same element, even if it was edited. */
function findSameElements(before: readonly JsonValue[], after: readonly JsonValue[]): ReadonlySet<number> {
  if (matchElements(before, after).some((match, index) => match !== undefined && match !== index)) {
    return new Set();
  }
  const changed = [...after.keys()].filter(index => !equalJson(before[index], after[index]));
  const isSame = (index: number) => {
    const isAlike = (other: JsonValue | undefined) => haveOneIdentity(other, after[index]);
    if (before.length === after.length && (changed.length === 1 || !changed.includes(index))) {
      return true;
    }
    // Of two elements that look the same without their secrets, either can have been removed.
    return index >= before.length || (isAlike(before[index]) && before.filter(isAlike).length === 1);
  };
  return new Set([...after.keys()].filter(isSame));
}

function haveOneIdentity(one: JsonValue | undefined, other: JsonValue | undefined): boolean {
  const [first, second] = [one, other].map(each => identityOf(each ?? null));
  const isNamed = first !== undefined && !hasPlaceholder(first.value);
  return isNamed ? first.name === second?.name && first.value === second.value : equalJson(one, other);
}

function slice({ text }: PlacedFields, span: TextSpan | undefined): string {
  return span ? text.slice(span.start, span.end) : '';
}
