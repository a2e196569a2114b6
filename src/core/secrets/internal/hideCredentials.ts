/** Removes credentials from free text: the messages of Events and conditions, and the lines of logs. */

import type { TextSpan } from '../../formats/fieldTree';
import { type FoundCredential, findCommandPasswords, findCredentials, isEncodedCredential } from './credentials';
import { decodeEscapes } from './decodeEscapes';
import { findMessageForms, findUrlUsers } from './messageForms';
import { replaceOpaque } from './opaqueText';

export interface HideOptions {
  /** Values that are secret although nothing in the text marks them, such as those of the Secrets of a Pod. */
  readonly known?: readonly string[];
  /** Returns the text that stands for a hidden part. Defaults to `(hidden)`. */
  readonly replacement?: (hidden: string) => string;
  /** True to keep text that only looks random, such as the id of a container. */
  readonly keepsOpaque?: boolean;
}

/** A text with more credentials is hidden as a whole, which bounds the work for each of its characters. */
const maxCredentials = 100;

/**
 * Returns a text in which each credential is replaced, and so are its copies, quoted Secrets and text that looks
 * random. All front ends use it for every message that a cluster or a log has supplied.
 *
 * A password can contain any character. So unless a format or a quote says where a credential ends, the rest of the
 * text is hidden too. Call it before a text is shortened or joined into one line. It takes time in proportion to the
 * text, and never throws.
 */
export function hideCredentials(text: string, options: HideOptions = {}): string {
  const { known = [], replacement = () => '(hidden)', keepsOpaque = false } = options;
  // Tables ask for each row, and most reasons and states are one short word.
  if (known.length === 0 && /^[A-Za-z]{0,19}$/.test(text)) {
    return text;
  }
  const found = listCredentials(text);
  if (found.length > maxCredentials) {
    return replacement(text);
  }
  const spans = [
    ...found.map(credential => findExtent(text, credential)),
    ...[...new Set(found.flatMap(credential => listSpellings(text, credential)))].flatMap(each =>
      findCopies(text, each),
    ),
    ...known.flatMap(secret => findOccurrences(text, secret)),
  ];
  const keep = (part: string) => (keepsOpaque ? part : replaceOpaque(part, '', replacement));
  let result = '';
  let copied = 0;
  for (const { start, end } of mergeSpans(spans)) {
    result += keep(text.slice(copied, start)) + replacement(text.slice(start, end));
    copied = end;
  }
  return result + keep(text.slice(copied));
}

/**
 * Returns a text whose URLs have no user and no password, so that they remain valid addresses for a command. Text that
 * is shown also requires {@link hideCredentials}.
 */
export function withoutUrlCredentials(text: string): string {
  let result = '';
  let copied = 0;
  for (const { start, value } of findUrlUsers(text)) {
    result += text.slice(copied, start);
    copied = start + value.length + '@'.length;
  }
  return result + text.slice(copied);
}

/** Stops after one more than {@link maxCredentials}. */
function listCredentials(text: string): readonly FoundCredential[] {
  const found: FoundCredential[] = [];
  for (const credential of findWithEscapes(text)) {
    if (found.push(credential) > maxCredentials) {
      break;
    }
  }
  return found;
}

function* findWithEscapes(text: string): Generator<FoundCredential, void, undefined> {
  yield* findAllForms(text);
  // Python and JavaScript print a command as a list. Spaces in place of its separators keep the positions.
  const asCommand = text.replaceAll(/\\{0,8}(["']), ?\\{0,8}\1/g, separator => ' '.repeat(separator.length));
  if (asCommand !== text) {
    yield* findCommandPasswords(asCommand);
  }
  const decoded = decodeEscapes(text);
  if (!decoded) {
    return;
  }
  const originOf = (index: number) => decoded.origins[index] ?? text.length;
  for (const { value, start, end } of findAllForms(decoded.text)) {
    yield { value, start: originOf(start), ...(end !== undefined && { end: originOf(end) }) };
  }
}

function* findAllForms(text: string): Generator<FoundCredential, void, undefined> {
  yield* findCredentials(text);
  yield* findMessageForms(text);
  for (const { 0: value, index } of text.matchAll(/[\w+/-]{12,}={0,2}/g)) {
    if (isEncodedCredential(value)) {
      yield { value, start: index, end: index + value.length };
    }
  }
}

/** Errors in fixed words. If one ends a message, it is usually the reason, and no part of a password. */
const finalReason =
  /(?<=\s)(?:etcdserver: [a-z ,:]+|connection refused|context deadline exceeded|i\/o timeout|no such host|permission denied)["\s]*$/;
const maxReasonLength = 120;

/** Returns the part of a text that a credential can take up. */
function findExtent(text: string, credential: FoundCredential): TextSpan {
  if (credential.end !== undefined) {
    return { start: credential.start, end: credential.end };
  }
  const { start, quote } = findOpening(text, credential.start);
  const closing = quote === undefined ? undefined : findLastQuote(text, start, quote);
  if (closing !== undefined) {
    return { start, end: closing };
  }
  const tailStart = Math.max(start, text.length - maxReasonLength);
  const reason = text.slice(tailStart).search(finalReason);
  return { start, end: reason < 0 ? text.length : tailStart + reason - ' '.length };
}

/** Returns the quote that opens a value, with the backslashes that escape it, and the index after that quote. */
function findOpening(text: string, start: number): { readonly start: number; readonly quote?: string } {
  const before = /\\*["'`]$/.exec(text.slice(Math.max(0, start - 16), start))?.[0];
  if (before !== undefined) {
    return { start, quote: before };
  }
  const quote = /^\\*["'`]/.exec(text.slice(start, start + 16))?.[0];
  return quote === undefined ? { start } : { start: start + quote.length, quote };
}

/**
 * Returns the index of the last quote that can close a value. The first is not enough, because many programs do not
 * escape the quotes in a password. Returns undefined if the quotes do not pair up, as in a message that was cut.
 */
function findLastQuote(text: string, start: number, quote: string): number | undefined {
  const quotes = findOccurrences(text, quote, start).filter(each => text[each.start - 1] !== '\\');
  const last = quotes.at(-1);
  const isClosed = last !== undefined && quotes.length % 2 === 1;
  return isClosed && /^(?:$|\s|[,;:.)\]}>]+(?:$|[\s"'\\]))/.test(text.slice(last.end, last.end + 16))
    ? last.start
    : undefined;
}

/** Characters. The copies of a shorter value cannot be told from the rest of the text. */
const minCopyLength = 4;

/** Returns the texts by which a credential is recognized elsewhere in a message. */
function listSpellings(text: string, credential: FoundCredential): readonly string[] {
  const { start, quote } = findOpening(text, credential.start);
  const [firstPart = ''] = text.slice(start, credential.end ?? start + 300).split(quote ?? /\s/, 1);
  return [credential.value.replace(/^\\*["'`]/, ''), firstPart].filter(each => each.length >= minCopyLength);
}

/** A copy takes up the rest of its word. A short value inside of a longer word is no copy. */
function findCopies(text: string, value: string): readonly TextSpan[] {
  const copies: TextSpan[] = [];
  const restOfWord = /[^\s"'\\@]*/y;
  for (let start = text.indexOf(value); start >= 0; ) {
    let end = start + value.length;
    const isInsideWord = /[a-z]/i.test(text[start - 1] ?? '') || /[a-z]/i.test(text[end] ?? '');
    if (!isInsideWord || value.length >= 2 * minCopyLength) {
      restOfWord.lastIndex = end;
      end += restOfWord.exec(text)?.[0].length ?? 0;
      copies.push({ start, end });
    }
    start = text.indexOf(value, end);
  }
  return copies;
}

function findOccurrences(text: string, part: string, from = 0): readonly TextSpan[] {
  const spans: TextSpan[] = [];
  for (let start = part ? text.indexOf(part, from) : -1; start >= 0; start = text.indexOf(part, start + part.length)) {
    spans.push({ start, end: start + part.length });
  }
  return spans;
}

/** Returns spans that are not empty and do not touch each other, in their order. */
function mergeSpans(spans: readonly TextSpan[]): readonly TextSpan[] {
  const merged: TextSpan[] = [];
  for (const span of spans.filter(({ start, end }) => start < end).sort((a, b) => a.start - b.start)) {
    const last = merged.at(-1);
    if (last && span.start <= last.end) {
      merged[merged.length - 1] = { start: last.start, end: Math.max(last.end, span.end) };
    } else {
      merged.push(span);
    }
  }
  return merged;
}
