/** Converts the text of a document to the bytes that a save writes. */

import { randomUUID } from 'node:crypto';
import { bytesFromText, emptyBytes, equalBytes, textFromBytes } from '#core/base/bytes';
import { EtcdscopeError } from '#core/base/errors';
import { startsOfLines } from '#core/base/textLines';
import type { ConnectionKey } from '#core/connections/connectionConfiguration';
import type { BrokenText } from '#core/formats/findBrokenText';
import type { LayerKind } from '#core/formats/layer';
import { bytesFromNotation } from '#core/formats/notation';
import { keyText } from '#core/keyspace/keyText';
import { dataEntriesOf, type ShownDataEntry, withDataEntry } from '#core/kubernetes/dataEntries';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { renderJson } from '#core/kubernetes/renderValue';
import { wholeObject } from '#core/kubernetes/shownValue';
import { kubernetesTime, withManager } from '#core/kubernetes/withManager';
import { decodeValue } from '#core/values/decodeValue';
import {
  encodeEditInThread,
  encodeMessageTextInThread,
  encodeNewInThread,
  findBrokenTextInThread,
  writeJsonLikeInThread,
} from '#core/values/textThread';
import { packValue, unpackValue } from '#core/values/unpackValue';
import { keepLineEndings } from '../lineEndings';
import { chooseEditMode, isObjectKey, type ObjectForm } from './documentFormat';

/** The parts of encoding that a caller can provide. */
export interface EncodeTools {
  /** Replaces `decodeValue`, for a caller that has already decoded the stored value. */
  readonly decode?: typeof decodeValue;
  /** Required for a text that is not UTF-8. Returns undefined if the encoding lacks one of its characters. */
  readonly toEncoding?: (content: Uint8Array, encoding: string) => Promise<Uint8Array | undefined>;
}

export interface DocumentText {
  readonly target: ConnectionKey;
  /** UTF-8. */
  readonly content: Uint8Array;
  /**
   * The form in which the text was rendered from an object; absent if it was not an object, or if its origin is
   * unknown.
   */
  readonly form?: ObjectForm | undefined;
  /** Present if the text is one entry of a Secret or a ConfigMap. */
  readonly entry?: ShownDataEntry | undefined;
  /**
   * What the value is packed in whose content the text is, from the outside in. Absent for a text that is stored as it
   * is.
   */
  readonly layers?: readonly LayerKind[] | undefined;
  /** True if the text is plain JSON that was formatted for the editor. It is saved in the style of the stored value. */
  readonly isFormatted?: boolean | undefined;
  /**
   * True if the text is from an editor, which determines the line endings. Other extensions write exactly the bytes
   * that they intend.
   */
  readonly isFromEditor?: boolean;
  /**
   * True if a different client wrote the value since the text was rendered. It may be a different object, whose uid is
   * then kept.
   */
  readonly isConflict?: boolean;
  /** True if the user wants to write a configuration file that is not valid. */
  readonly mayBeBroken?: boolean;
  /** Fills in the placeholders of a text whose form has no key, because it is revealed or its origin is unknown. */
  readonly placeholderKey?: Uint8Array | undefined;
}

/**
 * Returns the bytes to store for a text, based on the value that is currently stored.
 *
 * The text of an object determines the fields that it shows. Everything else comes from `stored`: fields that the
 * schema does not include, and managedFields that the text does not show. `stored` is the *current* value. This is the
 * one that the text was rendered from or, if the user chose to overwrite the change of a different client, the value of
 * that client. So fields that the user did not see are never reset to an earlier state.
 *
 * The changed fields of an object get the manager `etcdscope`. An object without a uid gets one, and a new object
 * everything else that the API server sets when it creates one.
 *
 * @param stored Undefined for a key that does not exist.
 * @throws EditError for the text of an object that cannot be stored; EtcdscopeError `edit.invalid` with a `reason`
 * (`notText`, `badJson` with `line` and `column`, `brokenText` with these and its `language`, `notEditable`,
 * `notInEncoding`, `notRecognized`) for other values.
 */
export async function encodeDocument(
  text: DocumentText,
  stored: Uint8Array | undefined,
  etcdPrefixes: EtcdPrefixes,
  tools: EncodeTools = {},
): Promise<Uint8Array> {
  return recordEdit(text.target.key, stored, await encodeUnrecorded(text, stored, etcdPrefixes, tools), etcdPrefixes);
}

/** Returns an edited object with the edit in its managedFields, and any other value as it is. */
export async function recordEdit(
  key: Uint8Array,
  stored: Uint8Array | undefined,
  edited: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
): Promise<Uint8Array> {
  if (!stored || !isObjectKey(key, etcdPrefixes) || equalBytes(stored, edited)) {
    return edited;
  }
  const decoded = decodeValue(key, edited);
  const before = wholeObject(decodeValue(key, stored));
  const after = wholeObject(decoded);
  const object = before && after && withManager(before, after, kubernetesTime());
  return !object || object === after
    ? edited
    : encodeEditInThread(decoded, renderJson({ ...decoded, object }), 'json', { key, etcdPrefixes });
}

/**
 * As {@link encodeDocument}, without the manager: for a value that is only checked or compared, or written after a
 * question.
 */
export async function encodeUnrecorded(
  text: DocumentText,
  stored: Uint8Array | undefined,
  etcdPrefixes: EtcdPrefixes,
  tools: EncodeTools = {},
): Promise<Uint8Array> {
  const { entry, layers } = text;
  if (entry) {
    return encodeEntry(text, entry, stored, etcdPrefixes);
  }
  if (!layers) {
    return encodeContent(text, stored, etcdPrefixes, tools);
  }
  const content = await encodeContent(text, stored && unpackValue(stored).content, etcdPrefixes, tools);
  return packValue(content, layers, stored);
}

/** Returns the stored object with new bytes in one entry. Everything else keeps its bytes. */
async function encodeEntry(
  text: DocumentText,
  { name, isBinary }: ShownDataEntry,
  stored: Uint8Array | undefined,
  etcdPrefixes: EtcdPrefixes,
): Promise<Uint8Array> {
  const { target, content } = text;
  const { connectionId, key } = target;
  if (!stored) {
    throw new EtcdscopeError('key.notFound', { connectionId, key: keyText(key) });
  }
  const decoded = decodeValue(key, stored);
  const before = dataEntriesOf(decoded.object).get(name);
  const bytes = isBinary
    ? bytesFromNotation(textOf(target, content), 'hex')
    : await encodeText(text, before && decodeValue(emptyBytes, before));
  const object =
    chooseEditMode(key, decoded, etcdPrefixes) === 'object' ? withDataEntry(decoded.object, name, bytes) : undefined;
  if (!object) {
    throw invalid(target, 'notEditable');
  }
  return encodeEditInThread(decoded, renderJson({ ...decoded, object }), 'json', { key, etcdPrefixes });
}

async function encodeContent(
  document: DocumentText,
  stored: Uint8Array | undefined,
  etcdPrefixes: EtcdPrefixes,
  { decode = decodeValue, toEncoding }: EncodeTools,
): Promise<Uint8Array> {
  const { target, content, form, isFromEditor = false, isConflict = false } = document;
  const { key } = target;
  if (form?.encoding) {
    const encoded = await toEncoding?.(content, form.encoding);
    if (!encoded) {
      throw invalid(target, 'notInEncoding');
    }
    return encoded;
  }
  if (form?.messageType) {
    return encodeMessageTextInThread(textOf(target, content), form.messageType, stored);
  }
  if (form?.notation === 'messagePack') {
    const { messagePackOf } = await import('#core/formats/messagePack');
    return messagePackOf(textOf(target, content));
  }
  if (form?.notation) {
    return bytesFromNotation(textOf(target, content), form.notation);
  }
  const decoded = stored && decode(key, stored);
  const mode = decoded ? chooseEditMode(key, decoded, etcdPrefixes) : undefined;
  if (decoded && mode === undefined) {
    throw invalid(target, 'notEditable');
  }
  if (decoded && mode === 'object') {
    const text = textOf(target, content);
    const { language, ...options } = form ?? { language: languageOf(text), hideManagedFields: true };
    return encodeEditInThread(decoded, text, language, {
      ...options,
      placeholderKey: form?.placeholderKey ?? document.placeholderKey,
      key,
      etcdPrefixes,
      creation: newCreation(),
      keepsIdentity: isConflict,
      mustHaveUid: isFromEditor && form !== undefined && !form.isTyped,
    });
  }
  if (form || (!decoded && isObjectKey(key, etcdPrefixes))) {
    const text = textOf(target, content);
    return encodeNewInThread(key, text, languageOf(text), etcdPrefixes, newCreation());
  }
  return encodeText(document, decoded);
}

/** Returns the bytes of a text that is stored as text, unless it breaks the format of the one that it replaces. */
async function encodeText(
  { target, content, isFormatted = false, isFromEditor = false, mayBeBroken = false }: DocumentText,
  decoded: DecodedValue | undefined,
): Promise<Uint8Array> {
  const edited = decodeValue(target.key, content);
  if (edited.text === undefined) {
    throw invalid(target, 'notText');
  }
  if (decoded?.format === 'json' && edited.format !== 'json') {
    throw invalid(target, 'badJson', positionOfByte(content, edited.problem?.offset ?? 0));
  }
  if (isFormatted && decoded?.format === 'json' && decoded.text !== undefined) {
    return bytesFromText(await writeJsonLikeInThread(decoded.text, edited.text));
  }
  const storedText = decoded ? textFromBytes(decoded.value) : '';
  // JSON was checked above.
  const needsCheck = !mayBeBroken && decoded?.format !== 'json';
  const broken = storedText && needsCheck ? await findBrokenTextInThread(storedText, edited.text) : undefined;
  if (broken) {
    throw invalid(target, 'brokenText', { ...broken });
  }
  return storedText === undefined || !isFromEditor ? content : bytesFromText(keepLineEndings(storedText, edited.text));
}

function newCreation(): { readonly uid: string; readonly time: string } {
  return { uid: randomUUID(), time: kubernetesTime() };
}

/** Returns the language of a text that was typed or pasted, and not rendered from an object. */
export function languageOf(text: string): ObjectForm['language'] {
  return /^\s*\{/.test(text) ? 'json' : 'yaml';
}

/** Returns the text without a byte order mark, which is not part of an object. */
function textOf(target: ConnectionKey, content: Uint8Array): string {
  const text = textFromBytes(content);
  if (text === undefined) {
    throw invalid(target, 'notText');
  }
  return text.replace(/^\ufeff/, '');
}

function invalid(
  { connectionId, key }: ConnectionKey,
  reason: string,
  place: Partial<BrokenText> = {},
): EtcdscopeError {
  return new EtcdscopeError('edit.invalid', { connectionId, key: keyText(key), reason, ...place });
}

interface TextPosition {
  /** One-based. */
  readonly line: number;
  /** One-based, in characters as an editor counts them. */
  readonly column: number;
}

/**
 * Returns the position of a byte in a UTF-8 text, as an editor counts it: a line ends with `\n`, `\r\n` or a lone `\r`.
 */
export function positionOfByte(content: Uint8Array, offset: number): TextPosition {
  const before = new TextDecoder('utf-8', { ignoreBOM: true }).decode(content.subarray(0, offset));
  const text = before.replace(/^\ufeff/, '');
  const starts = startsOfLines(text);
  return { line: starts.length, column: text.length - (starts.at(-1) ?? 0) + 1 };
}
