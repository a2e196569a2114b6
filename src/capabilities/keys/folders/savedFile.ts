/** Reads the file of a key as people save it, and finds the slips that must not reach a cluster. */

import { bytesFromText, equalBytes, latin1FromBytes, textFromBytes } from '#core/base/bytes';
import { decodeTextFile } from '#core/base/textFile';
import { lineAt } from '#core/base/textLines';
import type { KeyFile } from '#core/folders/keyFolder';
import { findJsonError } from '#core/folders/placedFields';
import { mayBeEncodedText } from '#core/formats/guessLanguage';
import { plainPlaceholder } from '#core/kubernetes/placeholders';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { withoutAddedLineEnd } from '../shared/addedLineEnd';

/** Returns a text as UTF-8 with line feeds, and without a byte order mark. Returns other bytes as they are. */
function normalizeText(content: Uint8Array): Uint8Array {
  const text = decodeTextFile(content);
  const isText = text !== undefined && !/(?![\t\r\n])\p{Cc}/u.test(text);
  return isText ? bytesFromText(text.replaceAll('\r\n', '\n')) : content;
}

function isNormal(content: Uint8Array): boolean {
  return equalBytes(normalizeText(content), content);
}

export interface SavedFile extends Pick<KeyFile, 'isVerbatim'> {
  readonly key: Uint8Array;
  readonly content: Uint8Array;
  /** The value that it replaces. */
  readonly stored: Uint8Array | undefined;
}

/** Returns the content of a file without what editors and git add: a byte order mark, CRLF and a last line break. */
export function withoutEditorMarks(
  { key, content, stored, isVerbatim }: SavedFile,
  etcdPrefixes: EtcdPrefixes,
): Uint8Array {
  if (stored && equalBytes(content, stored)) {
    return content;
  }
  const normal = isVerbatim || (stored && !isNormal(stored)) ? content : normalizeText(content);
  if (stored) {
    return withoutAddedLineEnd(key, normal, stored, etcdPrefixes) ?? normal;
  }
  return !isVerbatim && isOneEndedLine(normal) ? normal.subarray(0, -1) : normal;
}

/** A program that reads a name or an address takes the line break after it for a part of it. */
function isOneEndedLine(content: Uint8Array): boolean {
  return /^\P{Cc}+\n$/u.test(textFromBytes(content) ?? '');
}

/** Returns true if a value must be marked, because it would otherwise be taken for a slip. */
export async function needsVerbatim(key: Uint8Array, content: Uint8Array): Promise<boolean> {
  if (isOneEndedLine(content) && textFromBytes(content) !== `${plainPlaceholder}\n`) {
    return true;
  }
  return !isNormal(content) || (await findSlip({ key, content, stored: undefined, isVerbatim: false })) !== undefined;
}

/** Returns the line at which a file no longer parses, or `encoding` for a text that is not in UTF-8. */
export async function findSlip({
  key,
  content,
  stored,
  isVerbatim,
}: SavedFile): Promise<number | 'encoding' | undefined> {
  const before = stored && textFromBytes(stored);
  const text = textFromBytes(content);
  if (stored ? before === undefined : isVerbatim) {
    return undefined;
  }
  if (text === undefined) {
    return !isVerbatim && mayBeEncodedText(content) ? 'encoding' : undefined;
  }
  if (text.trim() === plainPlaceholder) {
    return undefined;
  }
  const { findBrokenText, findSyntaxError } = await import('#core/formats/findBrokenText');
  const language = guessFileLanguage(key, before ?? text);
  const findError = (each: string) => {
    const conflict = each.search(/^<{7} /m);
    if (conflict >= 0 || language === undefined) {
      return conflict >= 0 ? conflict : undefined;
    }
    return language === 'json' ? findJsonError(each.replace(/^\ufeff/, ' ')) : findSyntaxError(language, each);
  };
  const offset = findError(text);
  // What was not valid before can be a template, or something else that only resembles such a file.
  if (offset !== undefined && (before === undefined || findError(before) === undefined)) {
    return lineAt(text, offset);
  }
  return before === undefined ? undefined : findBrokenText(before, text)?.line;
}

function guessFileLanguage(key: Uint8Array, text: string): 'json' | 'yaml' | 'toml' | undefined {
  const name = latin1FromBytes(key).toLowerCase();
  if (/\.ya?ml$/.test(name)) {
    return 'yaml';
  }
  if (name.endsWith('.toml')) {
    return 'toml';
  }
  return name.endsWith('.json') || /^\s*(?:\{\s*["}]|\[\s*[{"\]])/.test(text) ? 'json' : undefined;
}
