/** Snappy (github.com/google/snappy, format_description.txt and framing_format.txt). */

import { compress, uncompress } from 'snappyjs';
import { concatBytes, joinBytes, startsWithBytes } from '../base/bytes';
import { crc32c } from '../base/checksums';
import { type LayerFormat, LayerTooLargeError } from './layer';

/** A single block, as many programs store it. It has no magic number, but all of its lengths must fit. */
export const snappy: LayerFormat = {
  kind: 'snappy',
  isCertain: false,
  mayHave: bytes => lengthOfBlock(bytes) !== undefined,
  unpack: unpackBlock,
  pack: content => compress(content),
};

const streamIdentifier = Buffer.from('\xff\x06\0\0sNaPpY', 'latin1');
const chunkType = { compressed: 0, uncompressed: 1, firstSkippable: 0x80 } as const;
/** The maximum number of bytes of a chunk before it is compressed. */
const maxChunk = 65_536;
const headerLength = 4;
const checksumLength = 4;

/** Blocks in frames, with checksums. */
export const snappyFrames: LayerFormat = {
  kind: 'snappyFrames',
  isCertain: true,
  mayHave: bytes => bytes[0] === streamIdentifier[0] && startsWithBytes(bytes, streamIdentifier),
  unpack: unpackFrames,
  pack: packFrames,
};

function unpackBlock(bytes: Uint8Array, maxSize: number): Uint8Array | undefined {
  const length = lengthOfBlock(bytes);
  if (length !== undefined && length > maxSize) {
    throw new LayerTooLargeError();
  }
  try {
    return length === undefined ? undefined : uncompress(new Uint8Array(bytes), maxSize);
  } catch {
    // The package refuses some short blocks whose lengths fit.
    return undefined;
  }
}

/** Returns the length of the content; undefined if the bytes are not a block from the beginning to the end. */
function lengthOfBlock(bytes: Uint8Array): number | undefined {
  let start = 1;
  while (start < 5 && (bytes[start - 1] ?? 0) >= 0x80) {
    start++;
  }
  // Nothing can be copied before the first literal. This rules out most other values.
  if (((bytes[start] ?? 1) & 3) !== 0) {
    return undefined;
  }
  const length = littleEndian(bytes, 0, start, 7);
  let at = start;
  let written = 0;
  while (at < bytes.length) {
    const tag = bytes[at++] as number;
    const kind = tag & 3;
    if (kind === 0) {
      const longer = Math.max(0, (tag >> 2) - 59);
      const size = (longer === 0 ? tag >> 2 : littleEndian(bytes, at, at + longer)) + 1;
      at += longer + size;
      written += size;
    } else {
      const offsetLength = kind === 3 ? 4 : kind;
      const offset = littleEndian(bytes, at, at + offsetLength) + (kind === 1 ? (tag >> 5) * 256 : 0);
      if (offset === 0 || offset > written) {
        return undefined;
      }
      at += offsetLength;
      written += kind === 1 ? ((tag >> 2) & 7) + 4 : (tag >> 2) + 1;
    }
    if (written > length) {
      return undefined;
    }
  }
  return at === bytes.length && written === length && length > 0 ? length : undefined;
}

/** Returns a number whose lowest bits come first. */
function littleEndian(bytes: Uint8Array, start: number, end: number, bitsOfByte = 8): number {
  let number = 0;
  for (let index = end - 1; index >= start; index--) {
    number = number * 2 ** bitsOfByte + ((bytes[index] ?? 0) & (2 ** bitsOfByte - 1));
  }
  return number;
}

function unpackFrames(bytes: Uint8Array, maxSize: number): Uint8Array | undefined {
  const parts: Uint8Array[] = [];
  let size = 0;
  let at = streamIdentifier.length;
  while (at < bytes.length) {
    const type = bytes[at] as number;
    const start = at + headerLength;
    at = start + littleEndian(bytes, at + 1, start);
    const isData = type === chunkType.compressed || type === chunkType.uncompressed;
    if (at > bytes.length || (isData ? at < start + checksumLength : type < chunkType.firstSkippable)) {
      return undefined;
    }
    if (isData) {
      const data = bytes.subarray(start + checksumLength, at);
      const part = type === chunkType.uncompressed ? data : unpackBlock(data, maxSize - size);
      if (!part || littleEndian(bytes, start, start + checksumLength) !== maskedChecksum(part)) {
        return undefined;
      }
      parts.push(part);
      size += part.length;
      if (size > maxSize) {
        throw new LayerTooLargeError();
      }
    }
  }
  return joinBytes(parts);
}

function packFrames(content: Uint8Array): Uint8Array {
  const chunks: Uint8Array[] = [streamIdentifier];
  for (let start = 0; start < content.length; start += maxChunk) {
    const part = new Uint8Array(content.subarray(start, start + maxChunk));
    const data = compress(part);
    const header = Buffer.alloc(headerLength + checksumLength);
    header.writeUIntLE(checksumLength + data.length, 1, 3);
    header.writeUInt32LE(maskedChecksum(part), headerLength);
    chunks.push(concatBytes(header, data));
  }
  return joinBytes(chunks);
}

function maskedChecksum(bytes: Uint8Array): number {
  const sum = crc32c(0, bytes);
  return (((sum >>> 15) | (sum << 17)) + 0xa282ead8) >>> 0;
}
