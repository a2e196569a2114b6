/**
 * Runs the functions that parse texts of any length outside of the caller's thread. YAML takes up to 7 ms per thousand
 * characters, and in VS Code all extensions share one thread. Short texts are parsed directly.
 */

import { EtcdscopeError } from '../base/errors';
import { yieldIfDue } from '../base/eventLoop';
import { isEditError } from '../formats/editError';
import type { BrokenText } from '../formats/findBrokenText';
import type { JsonObject } from '../formats/json';
import type { MessageSchemaFile, MessageType } from '../formats/messageType';
import type { EditLanguage } from '../formats/readYamlText';
import { readNodes } from '../formats/readYamlText';
import type { TextNode } from '../formats/textNode';
import { writeJsonLike } from '../formats/writeJsonLike';
import type { DecodedValue } from '../kubernetes/decodedValue';
import type { EditOptions } from '../kubernetes/encodeEdit';
import { encodeEdit, encodeNew } from '../kubernetes/encodeEdit';
import { findReferences } from '../kubernetes/findReferences';
import { withoutMetadataField } from '../kubernetes/objectCopies';
import type { LocatedReferences } from '../kubernetes/referencesInText';
import { maxReferenceTextLength } from '../kubernetes/referencesInText';
import type { Validation } from '../kubernetes/refusal';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import type { RenderOptions } from '../kubernetes/renderValue';
import { renderJson, renderYaml } from '../kubernetes/renderValue';
import { declaredSize } from './compressedStorage';
import type { ConcealedValue, Fingerprinting } from './concealValue';
import { hasSecret } from './concealValue';
import { concealFromAgent, isJudgedAtOnce, maxSizeAtOnce } from './fingerprints';
import { hideValues } from './hideValues';
import type { PackedText } from './internal/packedTexts';
import { formatJson } from './internal/plainJson/formatJson';
import type { MergedJson } from './internal/plainJson/mergeJson';
import { mergeJson } from './internal/plainJson/mergeJson';
import { renderEntry } from './internal/renderEntry';
import type { FoundLines } from './internal/search/lineMatcher';
import { matchValues } from './internal/search/matchValues';
import { replacementsIn } from './internal/search/replaceText';
import { callThread } from './internal/thread/callThread';
import type { MergedText, MergeObstacle } from './mergeText';
import type { MessageText } from './messageDocument';
import { findOneLineJson } from './plainJson';
import { decodeContent, isPacked, isTooLargeToUnpack } from './unpackValue';
import type { Replacement, TextQuery, ValueQuery } from './valueQuery';

/**
 * Maximum length of texts in characters, and of stored values in bytes, that are parsed directly. Takes less than 50 ms
 * (`npm run bench -- hostile`).
 */
export const maxAtOnce = 3 * 1024;

/** Maximum size in bytes of values that are rendered directly. Takes less than 50 ms (`npm run bench -- hostile`). */
export const maxRenderedAtOnce = 32 * 1024;

/** Milliseconds for a regular expression, after which a thread continues with it. */
const maxSearchedAtOnce = 50;

/**
 * Maximum size in bytes of packed contents that are decoded directly: what etcd accepts by default, and so more than a
 * Kubernetes object has.
 */
const maxUnpackedAtOnce = 1.5 * 1024 * 1024;

/**
 * Like `decodeContent`, but decodes large contents in a thread. Their `object` and `structure` are empty, so the result
 * is only for documents: {@link renderInThread} reads the bytes again.
 */
export async function decodeContentInThread(
  key: Uint8Array,
  value: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
): Promise<DecodedValue> {
  const decoded = decodeContent(key, value, etcdPrefixes, maxUnpackedAtOnce);
  return isTooLargeToUnpack(decoded)
    ? ((await unlessTooLarge(
        callThread('decodeLargeContent', copied(key), copied(value), etcdPrefixes, maxUnpackedAtOnce),
      )) ?? decoded)
    : decoded;
}

/** Like `encodeEdit`, but parses long texts in a thread. @throws {EditError} */
export async function encodeEditInThread(
  decoded: DecodedValue,
  text: string,
  language: EditLanguage,
  options: EditOptions = {},
): Promise<Uint8Array> {
  return Math.max(text.length, decoded.value.length) <= maxAtOnce
    ? encodeEdit(decoded, text, language, options)
    : callThread('encodeEdit', decoded.value, text, language, options);
}

/** Like `encodeNew`, but parses long texts in a thread. @throws {EditError} */
export async function encodeNewInThread(...args: Parameters<typeof encodeNew>): Promise<Uint8Array> {
  const [, text] = args;
  return text.length <= maxAtOnce ? encodeNew(...args) : callThread('encodeNew', ...args);
}

/**
 * Like `renderYaml` or `renderJson`, but renders large values in a thread.
 * @param placeholderKey Present to hide the values of Secrets, see `hideValues`.
 */
export async function renderInThread(
  decoded: DecodedValue,
  language: EditLanguage,
  options: RenderOptions = {},
  placeholderKey?: Uint8Array,
): Promise<string> {
  if (decoded.value.length > maxRenderedAtOnce) {
    return callThread('render', copied(decoded.value), language, options, placeholderKey);
  }
  const shown = placeholderKey ? hideValues(decoded, placeholderKey) : decoded;
  return (language === 'json' ? renderJson : renderYaml)(shown, options);
}

/**
 * Like `formatOneLineJson`, but formats long texts in a thread. Also returns undefined if that takes too much time or
 * memory.
 */
export async function formatOneLineJsonInThread(decoded: DecodedValue): Promise<string | undefined> {
  const text = findOneLineJson(decoded);
  if (text === undefined) {
    return undefined;
  }
  return text.length <= maxRenderedAtOnce ? formatJson(text) : unlessTooLarge(callThread('formatJson', text));
}

/** Like `writeJsonLike`, but parses long texts in a thread. @throws {EditError} `tooLarge`. */
export async function writeJsonLikeInThread(...texts: Parameters<typeof writeJsonLike>): Promise<string> {
  return texts.every(({ length }) => length <= maxAtOnce)
    ? writeJsonLike(...texts)
    : callThread('writeJsonLike', ...texts);
}

/**
 * Like `mergeJson`, but parses long texts in a thread. Also returns undefined if that takes too much time or memory.
 */
export async function mergeJsonInThread(...texts: Parameters<typeof mergeJson>): Promise<MergedJson | undefined> {
  return texts.every(({ length }) => length <= maxAtOnce)
    ? mergeJson(...texts)
    : unlessTooLarge(callThread('mergeJson', ...texts));
}

/** Like `mergeText`, but parses long texts in a thread. Returns undefined if that takes too much time or memory. */
export async function mergeTextInThread(
  ...texts: readonly [before: string, mine: string, theirs: string]
): Promise<MergedText | MergeObstacle | undefined> {
  return texts.every(({ length }) => length <= maxAtOnce)
    ? (await import('./mergeText')).mergeText(...texts)
    : unlessTooLarge(callThread('mergeText', ...texts));
}

/** Like `renderEntry`, but renders large values in a thread, and those that can unpack to large ones. */
export async function renderEntryInThread(key: string, value: Uint8Array, etcdPrefixes: EtcdPrefixes): Promise<string> {
  return declaredSize(value) <= maxRenderedAtOnce && !isPacked(value)
    ? renderEntry(key, value, etcdPrefixes)
    : callThread('renderEntry', key, copied(value), etcdPrefixes);
}

/**
 * Like `textOfMessage`, but reads large values in a thread, and those that can unpack to large ones. Also returns
 * undefined if that takes too much time or memory.
 */
export async function textOfMessageInThread(value: Uint8Array, type: MessageType): Promise<MessageText | undefined> {
  await yieldIfDue();
  const { hasShortText, textOfMessage } = await import('./messageDocument');
  return value.length <= maxAtOnce && !isPacked(value) && hasShortText(value, type)
    ? textOfMessage(value, type)
    : unlessTooLarge(callThread('textOfMessage', copied(value), type));
}

/** Like `encodeMessageText`, but parses long texts in a thread. @throws {EditError} */
export async function encodeMessageTextInThread(
  text: string,
  type: MessageType,
  stored?: Uint8Array,
): Promise<Uint8Array> {
  const { hasShortText, encodeMessageText } = await import('./messageDocument');
  return Math.max(text.length, stored?.length ?? 0) <= maxAtOnce && (!stored || hasShortText(stored, type))
    ? encodeMessageText(text, type, stored)
    : callThread('encodeMessageText', text, type, stored && copied(stored));
}

/** Like `readSchemaFile`, but in a thread: the time that the parser takes grows faster than the size of a file. */
export async function readSchemaFileInThread(path: string): Promise<MessageSchemaFile> {
  const result = await unlessTooLarge(callThread('readSchemaFile', path));
  if (!result) {
    throw new EtcdscopeError('file.unreadable', { path, reason: 'tooLarge', file: 'protobuf' });
  }
  return result;
}

/** Like `packedTextsOf`, but unpacks in a thread. Returns no texts if that takes too much time or memory. */
export async function packedTextsInThread(
  values: readonly Uint8Array[],
): Promise<readonly (readonly PackedText[] | undefined)[]> {
  return values.some(isPacked) ? ((await unlessTooLarge(callThread('packedTextsOf', values.map(copied)))) ?? []) : [];
}

/**
 * Like `findReferences`, but parses long texts in a thread. Also returns undefined if a text takes too much time or
 * memory.
 */
export async function findReferencesInThread(
  text: string,
  key: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
): Promise<LocatedReferences | undefined> {
  if (text.length <= maxAtOnce) {
    return findReferences(text, key, etcdPrefixes);
  }
  return unlessTooLarge(callThread('findReferences', text, key, etcdPrefixes));
}

/**
 * Like `readNodes`, but parses long texts in a thread. Also returns undefined if a text takes too much time or memory.
 */
export async function readNodesInThread(
  text: string,
  language: EditLanguage,
  maxLength = maxReferenceTextLength,
): Promise<TextNode | undefined> {
  if (text.length <= maxAtOnce) {
    return readNodes(text, language);
  }
  return text.length > maxLength ? undefined : unlessTooLarge(callThread('readNodes', text, language));
}

/**
 * Like `findBrokenText`, but parses long texts in a thread. Also returns undefined if a text takes too much time or
 * memory.
 */
export async function findBrokenTextInThread(before: string, after: string): Promise<BrokenText | undefined> {
  return Math.max(before.length, after.length) <= maxAtOnce
    ? // Its parsers are only for saves.
      (await import('../formats/findBrokenText')).findBrokenText(before, after)
    : unlessTooLarge(callThread('findBrokenText', before, after));
}

/**
 * Starts the thread and loads its rules, for a check that follows soon. Never rejects: that check reports any error.
 */
export async function prepareValidation(): Promise<void> {
  await callThread('validateObject', { apiVersion: 'v1', kind: 'Pod' }).catch(() => undefined);
}

/** Like `validateObject`, but always in a thread: a definition can have hostile patterns and expressions. */
export async function validateInThread(
  object: JsonObject,
  stored?: JsonObject,
  definition?: JsonObject,
): Promise<Validation> {
  // No rule reads these fields, and they are a large part of what would be copied to the thread.
  const checked = withoutMetadataField(object, 'managedFields');
  const before = withoutMetadataField(stored, 'managedFields');
  const validation = await unlessTooLarge(callThread('validateObject', checked, before, definition));
  return validation ?? { refusals: [], unchecked: [{ path: [], reason: 'limit' }] };
}

/**
 * Like `matchValues`, but searches large values in a thread. Also returns undefined for a value that takes too much
 * time or memory.
 */
export async function matchInThread(
  values: readonly Uint8Array[],
  query: ValueQuery,
): Promise<readonly (FoundLines | undefined)[]> {
  const isSmall = values.reduce((sum, { length }) => sum + length, 0) <= maxRenderedAtOnce;
  const limits = { maxMilliseconds: maxSearchedAtOnce, maxParsed: maxAtOnce, maxUnpacked: maxRenderedAtOnce };
  const found = isSmall ? matchValues(values, query, limits) : [];
  const results: (FoundLines | undefined)[] = [];
  for (const [index, value] of values.entries()) {
    results.push(found[index] ?? (await unlessTooLarge(callThread('matchValue', copied(value), query))));
  }
  return results;
}

/**
 * Like `replacementsIn`, but continues in a thread if it takes long. Returns undefined if it takes too much time or
 * memory.
 */
export async function replacementsInThread(
  text: string,
  query: TextQuery,
  replacement: string,
): Promise<readonly Replacement[] | undefined> {
  return (
    replacementsIn(text, query, replacement, maxSearchedAtOnce) ??
    unlessTooLarge(callThread('replacementsIn', text, query, replacement))
  );
}

/**
 * Like `concealFromAgent`, but in a thread for large values, and for those that unpack to much. Hides all of a value
 * that takes too long.
 */
export async function concealInThread(
  key: Uint8Array,
  value: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
  options: Fingerprinting,
): Promise<ConcealedValue> {
  await yieldIfDue();
  if (isJudgedAtOnce(value)) {
    return concealFromAgent(key, value, etcdPrefixes, { ...options, maxSize: maxSizeAtOnce });
  }
  const concealed = await unlessTooLarge(
    callThread('concealFromAgent', copied(key), copied(value), etcdPrefixes, options),
  );
  return concealed ?? concealFromAgent(key, value, etcdPrefixes, { ...options, maxSize: 0 });
}

/** Like `hasSecret`, as {@link concealInThread} is like `concealFromAgent`. */
export async function hasSecretInThread(
  key: Uint8Array,
  value: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
): Promise<boolean> {
  return isJudgedAtOnce(value)
    ? hasSecret(key, value, etcdPrefixes, maxSizeAtOnce)
    : ((await unlessTooLarge(callThread('hasSecret', copied(key), copied(value), etcdPrefixes))) ?? true);
}

/** Returns a value with memory of its own. Otherwise, a message contains all of the page that the value is in. */
function copied(value: Uint8Array): Uint8Array {
  return new Uint8Array(value);
}

/** Returns undefined if a text takes too much time or memory. */
async function unlessTooLarge<Result>(call: Promise<Result>): Promise<Result | undefined> {
  try {
    return await call;
  } catch (error) {
    if (isEditError(error)) {
      return undefined;
    }
    throw error;
  }
}
