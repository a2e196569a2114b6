/** Unpacks and packs the layers around a value, such as base64 and compression. */

import { isUtf8 } from 'node:buffer';
import { emptyBytes, equalBytes, startsWithBytes } from '../base/bytes';
import { EtcdscopeError } from '../base/errors';
import { base64 } from '../formats/base64Text';
import { selfDescribedCbor } from '../formats/cborReader';
import { gzip, zlib } from '../formats/deflated';
import type { LayerFormat, LayerKind } from '../formats/layer';
import { LayerTooLargeError } from '../formats/layer';
import { snappy, snappyFrames } from '../formats/snappy';
import { zstandard } from '../formats/zstandard';
import type { DecodedValue } from '../kubernetes/decodedValue';
import { hasEnvelope } from '../kubernetes/objectEnvelope';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import { describeRegistryKey } from '../kubernetes/registryPath';
import { hasWholeFields } from '../protobuf/wireReader';
import type { WireField } from '../protobuf/wireStructure';
import { isCompressedObject } from './compressedStorage';
import { decodeValue } from './decodeValue';

/** In the order in which they are tried. */
const formats: readonly LayerFormat[] = [gzip, zlib, zstandard, snappyFrames, base64, snappy];
/** The deepest that are known, Helm's releases, have four. */
const maxLayers = 8;
/**
 * The maximum size in bytes of the content, and of all layers together: larger than what an editor shows completely.
 */
const maxUnpacked = 16 * 1024 * 1024;

/** A value without what its content is packed in. */
export interface UnpackedValue {
  /** From the outside in; empty if the value is not packed. */
  readonly layers: readonly LayerKind[];
  /** The stored bytes, if the value is not packed. */
  readonly content: Uint8Array;
  /** True if there is at least one more layer, whose content is larger than the limit. */
  readonly isTooLarge?: true;
}

/** Bytes that are unpacked to check if a value is packed. */
const maxChecked = 32 * 1024;

/**
 * Returns true if a value is packed. Fast enough for each value of a search, because the first bytes rule out most of
 * them.
 */
export function isPacked(value: Uint8Array): boolean {
  for (const format of formats) {
    if (format.mayHave(value)) {
      const { layers, isTooLarge = false } = unpackValue(value, maxChecked);
      return isTooLarge || layers.length > 0;
    }
  }
  return false;
}

/**
 * Removes compression and base64 around the content of a value, as long as their bytes prove them or something known
 * comes out. Never throws.
 * @param maxSize the limit for all layers together, in bytes.
 */
export function unpackValue(value: Uint8Array, maxSize = maxUnpacked): UnpackedValue {
  const { steps, isTooLarge } = unpackSteps(value, maxSize);
  const layers = steps.map(({ format }) => format.kind);
  return { layers, content: steps.at(-1)?.content ?? value, ...(isTooLarge && { isTooLarge }) };
}

/**
 * Packs a new content as the content of a value is packed. Returns the value itself if its content is the same.
 * @throws as {@link packValue} does.
 */
export function packLike(value: Uint8Array, content: Uint8Array): Promise<Uint8Array> {
  return packValue(content, unpackValue(value).layers, value);
}

/**
 * Packs a content in layers, given from the outside in.
 * @param before the value with the previous content. If it has the same layers, the result has the same variants of
 * them, and is the value itself if the content is the same.
 * @throws EtcdscopeError `edit.invalid` with the reason `notRecognized` if the result would not be recognized as
 * packed.
 */
export async function packValue(
  content: Uint8Array,
  layers: readonly LayerKind[],
  before: Uint8Array = emptyBytes,
): Promise<Uint8Array> {
  const { steps } = unpackSteps(before, maxUnpacked);
  const isAlike = steps.map(({ format }) => format.kind).join() === layers.join();
  if (isAlike && equalBytes(steps.at(-1)?.content ?? before, content)) {
    return before;
  }
  let packed = content;
  for (const [index, kind] of [...layers.entries()].reverse()) {
    const format = formats.find(each => each.kind === kind);
    packed = (await format?.pack(packed, (isAlike && steps[index]?.before) || emptyBytes)) ?? packed;
  }
  const inner = layers.length === 0 ? content : unpackSteps(packed, maxUnpacked).steps[layers.length - 1]?.content;
  if (!inner || !equalBytes(inner, content)) {
    throw new EtcdscopeError('edit.invalid', { reason: 'notRecognized' });
  }
  return packed;
}

interface Step {
  readonly format: LayerFormat;
  readonly before: Uint8Array;
  readonly content: Uint8Array;
}

interface Steps {
  readonly steps: readonly Step[];
  readonly isTooLarge?: true;
}

function unpackSteps(bytes: Uint8Array, maxSize: number, depth = 0): Steps {
  for (const format of depth < maxLayers ? formats : []) {
    const unpacked = format.mayHave(bytes) ? unpackStep(format, bytes, maxSize, depth) : undefined;
    if (unpacked) {
      return unpacked;
    }
  }
  return { steps: [] };
}

/** Returns undefined if the bytes do not have the format, or only by chance. */
function unpackStep(format: LayerFormat, before: Uint8Array, maxSize: number, depth: number): Steps | undefined {
  try {
    const content = format.unpack(before, maxSize);
    // Base64 can be larger than the limit, and zlib refuses one of less than a byte.
    const inner = content && unpackSteps(content, Math.max(1, maxSize - content.length), depth + 1);
    const isPacked =
      inner &&
      (format.isCertain || inner.steps.length > 0 || inner.isTooLarge || isKnown(content, () => isText(before)));
    return isPacked ? { ...inner, steps: [{ format, before, content }, ...inner.steps] } : undefined;
  } catch (error) {
    if (error instanceof LayerTooLargeError) {
      return { steps: [], isTooLarge: true };
    }
    throw error;
  }
}

/** Configuration files, keys and certificates: several lines, or a single one that begins as they do. */
const structuredText = /^(?:-----BEGIN |\s*<[\w!?]|[\w.-]+: \S)|\n[^\n]/;
/** Bytes of a text or a message that is hardly there by chance: shorter words can decode to one. */
const minTelling = 16;
/** Characters of a text in such a message. */
const minText = 4;

/**
 * Returns true for packed bytes that are text themselves, and perhaps meant as such. A token can be a block of Snappy
 * by chance.
 */
function isText(before: Uint8Array): boolean {
  return decodeValue(before, before).text !== undefined;
}

function isKnown(content: Uint8Array, isWord: () => boolean): boolean {
  // Identifiers and hashes are base64 of random bytes. Decoding those would take most of the time of a search.
  if (
    !isUtf8(content) &&
    !hasWholeFields(content) &&
    !hasEnvelope(content) &&
    !isCompressedObject(content) &&
    !startsWithBytes(content, selfDescribedCbor)
  ) {
    return false;
  }
  const { format, text = '', structure = [] } = decodeValue(content, content);
  if (format === 'text' || format === 'protobuf') {
    const isTelling = content.length >= minTelling && (structuredText.test(text) || structure.some(hasText));
    return isTelling || (content.length >= minText && !isWord());
  }
  return format !== 'binary';
}

function hasText(field: WireField): boolean {
  return field.wire === 'text' ? field.text.length >= minText : field.wire === 'message' && field.fields.some(hasText);
}

/**
 * Like `decodeValue`, for the content of a value that is compressed or in base64: this is what its document shows, and
 * what is searched, compared and exported. An API server unpacks no layers, so the values of its keys are decoded as they
 * are, apart from its own compression.
 * @param maxSize the maximum size of the content in bytes. If it is larger, the result has the stored bytes and the
 * problem `tooLarge`.
 */
export function decodeContent(
  key: Uint8Array,
  value: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
  maxSize?: number,
): DecodedValue {
  const unpacked = describeRegistryKey(key, etcdPrefixes) ? undefined : unpackValue(value, maxSize);
  if (!unpacked || (unpacked.layers.length === 0 && !unpacked.isTooLarge)) {
    return decodeValue(key, value);
  }
  const { layers, content, isTooLarge } = unpacked;
  return isTooLarge
    ? { format: 'binary', value, layers, problem: { code: 'tooLarge', offset: 0 } }
    : { ...decodeValue(key, content), layers };
}

/**
 * Returns true if {@link decodeContent} did not unpack a value. A text has the same problem if it is only too large to
 * be read as an object.
 */
export function isTooLargeToUnpack({ layers, format, problem }: DecodedValue): boolean {
  return layers !== undefined && format === 'binary' && problem?.code === 'tooLarge';
}
