/**
 * Reads the frame in which an API server of Kubernetes 1.38 or later stores a compressed object. The frame is inside
 * any encryption, and contains the object in any storage format. Source: k8s.io/apiserver v0.38.0,
 * pkg/storage/value/compression/format.go.
 *
 * | Bytes | Content |
 * |---|---|
 * | 0–3 | `\0k8s` |
 * | 4 | The algorithm: 0 for the object as it is, 1 for DEFLATE |
 * | 5–8 | CRC-32C of all other bytes, little-endian |
 * | 9– | The object. For DEFLATE, its length as a varint, and then the raw stream |
 */

import { inflateRawSync, type ZlibOptions } from 'node:zlib';
import { bytesWithView, equalBytes, startsWithBytes } from '../base/bytes';
import { crc32cOf } from '../base/checksums';
import type { Problem } from '../base/decodingProblem';
import { unpackWhole } from '../formats/deflated';
import { LayerTooLargeError } from '../formats/layer';
import { compressedPrefix, isEncryptedAtRest } from './atRestLabel';

const algorithmAt = 4;
const checksumAt = 5;
const bodyAt = 9;
const algorithms = { stored: 0, deflate: 1 } as const;

/** API servers neither compress nor inflate more bytes than this (`MaxPlaintextBytes`). */
const maxInflated = 1472 * 1024;
const maxLengthBytes = 3;
/** The smallest buffer that zlib accepts. */
const minChunkSize = 64;

/** Returns true if a value, or what its encryption contains, is a frame. The frame can be corrupted. */
export function isCompressedObject(plaintext: Uint8Array): boolean {
  return plaintext[0] === 0 && startsWithBytes(plaintext, compressedPrefix);
}

/**
 * Returns the object that a frame contains. Returns the same array for any other value, and for a frame that cannot be
 * read: `decodeValue` reports what is wrong with it. Applying it twice changes nothing.
 */
export function decompressObject(plaintext: Uint8Array): Uint8Array {
  const content = isCompressedObject(plaintext) ? readFrame(plaintext) : plaintext;
  return content instanceof Uint8Array ? content : plaintext;
}

/** Returns true if two values differ at most in their compression. */
export function haveSameContent(left: Uint8Array, right: Uint8Array): boolean {
  if (equalBytes(left, right)) {
    return true;
  }
  const hasFrame = isCompressedObject(left) || isCompressedObject(right);
  return hasFrame && equalBytes(decompressObject(left), decompressObject(right));
}

/** Returns the size of a value after {@link decompressObject} as its frame declares it, without unpacking it. */
export function declaredSize(plaintext: Uint8Array): number {
  const isDeflated = isCompressedObject(plaintext) && plaintext[algorithmAt] === algorithms.deflate;
  return (isDeflated && readLength(plaintext)?.length) || plaintext.length;
}

/** Returns the content of a frame, or why an API server would reject the frame. Never throws. */
export function readFrame(frame: Uint8Array): Uint8Array | Problem {
  if (frame.length < bodyAt || !hasValidChecksum(frame)) {
    return { code: 'badChecksum', offset: checksumAt };
  }
  const algorithm = frame[algorithmAt];
  if (algorithm !== algorithms.stored && algorithm !== algorithms.deflate) {
    return { code: 'unknownCompression', offset: algorithmAt };
  }
  const content = algorithm === algorithms.stored ? frame.subarray(bodyAt) : inflate(frame);
  // An API server passes the content to its decoder, which neither unpacks nor decrypts anything.
  if (!content || isCompressedObject(content) || isEncryptedAtRest(content)) {
    return { code: 'badCompression', offset: bodyAt };
  }
  return content;
}

function hasValidChecksum(frame: Uint8Array): boolean {
  const { view } = bytesWithView(frame);
  const ofHeader = crc32cOf(0, view, 0, checksumAt);
  return crc32cOf(ofHeader, view, bodyAt, frame.length) === view.getUint32(checksumAt, true);
}

/** Returns the declared length and the offset after it; undefined unless it is permitted and in its shortest form. */
function readLength(frame: Uint8Array): { readonly length: number; readonly end: number } | undefined {
  let length = 0;
  for (const [index, byte] of frame.subarray(bodyAt, bodyAt + maxLengthBytes).entries()) {
    length |= (byte & 0x7f) << (7 * index);
    if (byte < 0x80) {
      return byte > 0 && length <= maxInflated ? { length, end: bodyAt + index + 1 } : undefined;
    }
  }
  return undefined;
}

/** Returns undefined unless the stream has exactly the declared length, and ends where the frame ends. */
function inflate(frame: Uint8Array): Uint8Array | undefined {
  const declared = readLength(frame);
  if (!declared) {
    return undefined;
  }
  const { length, end } = declared;
  // With room for one more byte, zlib fills a single buffer, and stops there if the stream is longer.
  const chunkSize = Math.max(minChunkSize, length + 1);
  const inflateOnce = (bytes: Uint8Array, options: ZlibOptions) => inflateRawSync(bytes, { ...options, chunkSize });
  try {
    const content = unpackWhole(inflateOnce, frame.subarray(end), length);
    // The `slice` of a Buffer would not copy.
    return content?.length === length ? new Uint8Array(content.buffer, content.byteOffset, length) : undefined;
  } catch (error) {
    if (error instanceof LayerTooLargeError) {
      return undefined;
    }
    throw error;
  }
}
