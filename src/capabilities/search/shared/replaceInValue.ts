/**
 * The only place where a text is replaced in a value: turns the value into the text that its document shows, and back.
 */

import { bytesFromText, latin1FromBytes, textFromBytes } from '#core/base/bytes';
import { throwUnless } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import { startsOfLines } from '#core/base/textLines';
import { isEditError } from '#core/formats/editError';
import type { LayerKind } from '#core/formats/layer';
import type { MessageType, MessageTypeOf } from '#core/formats/messageType';
import { unescapedYaml } from '#core/formats/unescapedYaml';
import { copiedNames } from '#core/kubernetes/copiedNames';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { isSecretByName } from '#core/kubernetes/secretKeys';
import { containsSecret } from '#core/secrets/secretText';
import { isSecretObject } from '#core/secrets/secretValue';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { decompressObject, haveSameContent } from '#core/values/compressedStorage';
import { decodeValue } from '#core/values/decodeValue';
import type { MessageText } from '#core/values/messageDocument';
import { listSecrets } from '#core/values/separateSecrets';
import {
  formatOneLineJsonInThread,
  renderInThread,
  replacementsInThread,
  textOfMessageInThread,
} from '#core/values/textThread';
import { unpackValue } from '#core/values/unpackValue';
import type { Replacement, TextQuery } from '#core/values/valueQuery';
import { chooseEditMode, type EditMode, isKubernetesObject, type ObjectForm } from '../../values/shared/documentFormat';
import { encodeDocument } from '../../values/shared/encodeDocument';
import type { SkipReason } from './skippedValues';

const yamlForm: ObjectForm = { language: 'yaml', hideManagedFields: true };

/** A text to replace. */
export interface TextChange {
  readonly query: TextQuery;
  readonly replacement: string;
}

export interface ReplacedValue {
  /** What the document of the value shows, without a byte order mark. */
  readonly text: string;
  /** In the order of the text. */
  readonly replacements: readonly Replacement[];
  /** The bytes to store. */
  readonly value: Uint8Array;
  /**
   * True if the name or namespace of an object has the text, too. It is not replaced there, because the key contains
   * it.
   */
  readonly keepsName: boolean;
}

export interface ValueReplacer {
  /** Replaces all texts in a value. Returns undefined if the value has none of them. */
  replace(keyValue: Pick<KeyValue, 'key' | 'value'>): Promise<ReplacedValue | SkipReason | undefined>;
}

/** @throws {EtcdscopeError} `search.badPattern` with the first value. */
export function valueReplacer(
  connectionId: string,
  changes: readonly TextChange[],
  etcdPrefixes: EtcdPrefixes,
  messageTypeOf?: MessageTypeOf,
): ValueReplacer {
  const matchesIn = async (text: string) =>
    joined(await Promise.all(changes.map(({ query, replacement }) => replacementsInThread(text, query, replacement))));
  const context = { connectionId, etcdPrefixes, messageTypeOf, matchesIn };
  return { replace: keyValue => replaceInValue(context, keyValue) };
}

interface ReplacerContext {
  readonly connectionId: string;
  readonly etcdPrefixes: EtcdPrefixes;
  readonly messageTypeOf: MessageTypeOf | undefined;
  /** Returns undefined if the search takes too long. */
  readonly matchesIn: (text: string) => Promise<readonly Replacement[] | undefined>;
}

async function replaceInValue(
  { connectionId, etcdPrefixes, messageTypeOf, matchesIn }: ReplacerContext,
  keyValue: Pick<KeyValue, 'key' | 'value'>,
): Promise<ReplacedValue | SkipReason | undefined> {
  const { key, value } = keyValue;
  if (isEncryptedAtRest(value)) {
    return undefined;
  }
  const { content, layers } = unpackValue(decompressObject(value));
  const decoded = decodeValue(key, content);
  const mode = chooseEditMode(key, decoded, etcdPrefixes);
  // Also finds the text in an object that cannot be edited, to report it.
  const isObject = mode ? mode === 'object' : isKubernetesObject(decoded) && decoded.object !== undefined;
  const messageType = messageTypeOf?.(key);
  const message = messageType && (await textOfMessageInThread(value, messageType));
  const form = chooseObjectForm(message && messageType, isObject);
  const shown = message?.text ?? (form ? await renderInThread(decoded, form.language, form) : decoded.text);
  if (shown === undefined) {
    return 'notText';
  }
  const { text, matches, isFormatted } = await findMatches(shown, form ? undefined : decoded, matchesIn);
  if (!matches) {
    return 'skipped';
  }
  // The search also finds what YAML has escaped, where a replacement could end the string.
  if (isObject && ((await matchesIn(unescapedYaml(text)))?.length ?? 0) > matches.length) {
    return 'refused';
  }
  if (matches.length === 0) {
    // The text of a message lacks the fields that its type does not have.
    return message?.lostField === undefined ? undefined : 'notText';
  }
  const planned = { connectionId, keyValue, content, layers, text, replacements: matches, form, isFormatted };
  if (isSecret(planned, decoded, etcdPrefixes) || changesPartOfSecret(planned, etcdPrefixes)) {
    return 'secret';
  }
  return isEditable(message, mode) ? replaceMatches(planned, decoded, etcdPrefixes) : 'refused';
}

/**
 * Finds the places to replace as the search does: JSON on one line is searched as it is stored, and formatted if that
 * has no match.
 * @param content Undefined if the text is rendered from an object or a message.
 */
async function findMatches(shown: string, content: DecodedValue | undefined, matchesIn: ReplacerContext['matchesIn']) {
  const text = shown.replace(/^\ufeff/, '');
  const matches = await matchesIn(text);
  const formatted = content && matches?.length === 0 ? await formatOneLineJsonInThread(content) : undefined;
  return formatted === undefined
    ? { text, matches, isFormatted: false }
    : { text: formatted, matches: await matchesIn(formatted), isFormatted: true };
}

function chooseObjectForm(messageType: MessageType | undefined, isObject: boolean): ObjectForm | undefined {
  if (messageType) {
    return { ...yamlForm, messageType };
  }
  return isObject ? yamlForm : undefined;
}

function isSecret(
  { keyValue: { key, value }, content, text, form }: PlannedText,
  decoded: DecodedValue,
  etcdPrefixes: EtcdPrefixes,
): boolean {
  return (
    isSecretObject(decoded) ||
    isSecretByName(key, etcdPrefixes, value) ||
    containsSecret(form?.messageType ? text : latin1FromBytes(content), 'manifestKinds')
  );
}

/** Whoever replaces a whole password means it. A match inside one is an accident, and would destroy it. */
function changesPartOfSecret(planned: PlannedText, etcdPrefixes: EtcdPrefixes): boolean {
  const { keyValue, text, replacements } = planned;
  const secretsOf = (each: string) => listSecrets(keyValue.key, bytesFromText(each), etcdPrefixes);
  const stored = secretsOf(text);
  if (stored.size === 0) {
    return false;
  }
  const kept = secretsOf(replaceAll(planned).text);
  const matches = replacements.map(({ start, end }) => latin1FromBytes(bytesFromText(text.slice(start, end))));
  return [...stored].some(secret => !kept.has(secret) && !matches.some(match => match.includes(secret)));
}

function isEditable(message: MessageText | undefined, mode: EditMode | undefined): boolean {
  return message ? message.lostField === undefined && !message.mayBePacked : mode !== undefined;
}

/** Makes the planned replacements, except those in the name of an object. */
async function replaceMatches(
  planned: PlannedText,
  decoded: DecodedValue,
  etcdPrefixes: EtcdPrefixes,
): Promise<ReplacedValue | SkipReason | undefined> {
  const { keyValue, text, form, replacements: matches } = planned;
  // The object keeps its name, and so must the copy that `kubectl apply` compares it with. Everything else changes in
  // both.
  const copied = form ? copiedNames(text, decoded.object) : [];
  const found = matches.filter(each => !copied.some(({ start, end }) => each.start < end && each.end > start));
  const encode = (replacements: readonly Replacement[]) =>
    encodeReplaced({ ...planned, replacements }, decoded, etcdPrefixes);
  const all = await encode(found);
  const replacements = found.filter(each => !all.names.includes(each));
  if (replacements.length === 0) {
    return 'named';
  }
  const encoded = replacements.length === found.length ? all.value : (await encode(replacements)).value;
  if (!encoded) {
    return 'refused';
  }
  const keepsName = replacements.length < matches.length;
  return haveSameContent(encoded, keyValue.value) ? undefined : { text, replacements, value: encoded, keepsName };
}

/**
 * Returns all places in the order of the text. Of those that overlap, the first one counts. Undefined if a search took
 * too long.
 */
function joined(matches: readonly (readonly Replacement[] | undefined)[]): readonly Replacement[] | undefined {
  if (matches.includes(undefined)) {
    return undefined;
  }
  if (matches.length === 1) {
    return matches[0];
  }
  let end = 0;
  return matches
    .flatMap(each => each ?? [])
    .sort((a, b) => a.start - b.start)
    .filter(match => {
      const isFree = match.start >= end;
      end = isFree ? match.end : end;
      return isFree;
    });
}

interface PlannedText {
  readonly connectionId: string;
  readonly keyValue: Pick<KeyValue, 'key' | 'value'>;
  /** The value without {@link layers}, see `unpackValue`. */
  readonly content: Uint8Array;
  readonly layers: readonly LayerKind[];
  readonly text: string;
  /** Absent if the content itself is text. */
  readonly form?: ObjectForm;
  /** True if the text is JSON that was formatted. */
  readonly isFormatted: boolean;
  readonly replacements: readonly Replacement[];
}

/**
 * Returns the bytes to store; none if they would be invalid, and then the replacements that change the name or
 * namespace of the object.
 */
async function encodeReplaced(
  planned: PlannedText,
  decoded: DecodedValue,
  etcdPrefixes: EtcdPrefixes,
): Promise<{ readonly value?: Uint8Array; readonly names: readonly Replacement[] }> {
  const { connectionId, keyValue, layers, form, isFormatted } = planned;
  const { key, value } = keyValue;
  const { text, places } = replaceAll(planned);
  const hasMark = !form && textFromBytes(planned.content.subarray(0, 3)) === '\ufeff';
  const content = bytesFromText(hasMark ? `\ufeff${text}` : text);
  try {
    const document = {
      ...{ target: { connectionId, key }, content, isFormatted, ...(form && { form }) },
      ...(layers.length > 0 && { layers }),
    };
    // Decoding the stored value again would take much of the time for many small values.
    const decode: typeof decodeValue = (key, bytes) => (bytes === decoded.value ? decoded : decodeValue(key, bytes));
    return { value: await encodeDocument(document, value, etcdPrefixes, { decode }), names: [] };
  } catch (error) {
    throwUnless(error, 'edit.invalid');
    const lines = startsOfLines(text);
    const offsetOf = (line: number, column: number) => (lines[line - 1] ?? 0) + column - 1;
    const problems = (isEditError(error) ? error.problems : [])
      .filter(({ code }) => code === 'nameMismatch' || code === 'namespaceMismatch')
      .map(each => ({ start: offsetOf(each.line, each.column), end: offsetOf(each.endLine, each.endColumn) }));
    const isName = (place: { readonly start: number; readonly end: number }) =>
      problems.some(({ start, end }) => place.start <= end && place.end >= start);
    return { names: places.filter(isName).map(({ each }) => each) };
  }
}

/** Returns the text with all replacements, and where they are in it. */
function replaceAll({ text, replacements }: Pick<ReplacedValue, 'text' | 'replacements'>) {
  const parts: string[] = [];
  let end = 0;
  let length = 0;
  const add = (part: string) => {
    parts.push(part);
    length += part.length;
  };
  const places = replacements.map(each => {
    add(text.slice(end, each.start));
    const start = length;
    add(each.text);
    end = each.end;
    return { each, start, end: length };
  });
  return { text: parts.join('') + text.slice(end), places };
}
