/**
 * Unpacks Zstandard (RFC 8878) for files and for values. Node.js 20 lacks it, and the packages with the original library
 * load asynchronously, which the decoding of a value cannot wait for. fzstd has no limits and ignores checksums, so it
 * gets a frame one block at a time.
 */

import { Decompress } from 'fzstd';
import { emptyBytes, joinBytes } from './bytes';
import { Xxh64 } from './internal/xxh64';

export const zstandardMagic = Uint8Array.of(0x28, 0xb5, 0x2f, 0xfd);

/** Returns true for the first four bytes of a frame that has no content (section 3.1.2). */
export function isSkippable(frame: Buffer): boolean {
  return frame.readUInt32LE() >>> 4 === 0x184d2a5;
}

export interface FrameLimits {
  /** Bytes of memory that a frame may require. */
  readonly maxWindow: number;
  /** True if the caller stops after `maxWindow` bytes of content. No frame needs a larger window for those. */
  readonly stopsAtWindow?: boolean;
}

/**
 * Unpacks one frame after its magic number. Yields how many bytes it needs next, and takes exactly those.
 * @param onBlock Gets the content of each block, which has up to 128 KiB. The checksum is checked after the last one.
 */
export function* unpackFrame(
  { maxWindow, stopsAtWindow }: FrameLimits,
  onBlock: (content: Uint8Array) => void,
): Generator<number, 'complete' | 'damaged' | 'tooLarge', Uint8Array> {
  // Section 3.1.1.1.
  const descriptor = readNumber(yield 1);
  const isSingleSegment = (descriptor & 0x20) !== 0;
  const hasChecksum = (descriptor & 4) !== 0;
  let windowByte = isSingleSegment ? undefined : readNumber(yield 1);
  const dictionaryId = yield [0, 1, 2, 4][descriptor & 3] ?? 0;
  const contentSize = yield [isSingleSegment ? 1 : 0, 2, 4, 8][descriptor >> 6] ?? 0;
  const declaredSize = readNumber(contentSize) + (contentSize.length === 2 ? 256 : 0);
  while (stopsAtWindow && windowByte && windowSize(windowByte - 1) >= maxWindow) {
    windowByte--;
  }
  const window = windowByte === undefined ? declaredSize : windowSize(windowByte);
  if (window > maxWindow) {
    return 'tooLarge';
  }
  const fields = Uint8Array.from(windowByte === undefined ? [descriptor] : [descriptor, windowByte]);
  let header = joinBytes([zstandardMagic, fields, dictionaryId, contentSize]);

  const parts: Uint8Array[] = [];
  const decoder = new Decompress(part => parts.push(part));
  const hash = new Xxh64();
  let size = 0;
  let checksum: Uint8Array = emptyBytes;
  for (let isLast = false; !isLast; header = emptyBytes) {
    // Section 3.1.1.2.
    const blockHeader = yield 3;
    const bits = readNumber(blockHeader);
    const repeatsOneByte = (bits & 6) === 2;
    isLast = (bits & 1) !== 0;
    const block = yield repeatsOneByte ? 1 : bits >> 3;
    checksum = yield isLast && hasChecksum ? 4 : 0;
    try {
      decoder.push(joinBytes([header, blockHeader, block, checksum]), isLast);
    } catch {
      return 'damaged';
    }
    const content = joinBytes(parts.splice(0));
    size += content.length;
    hash.update(hasChecksum ? content : emptyBytes);
    onBlock(content);
  }
  const hasWrongSize = contentSize.length > 0 && size !== declaredSize;
  const hasWrongChecksum = hasChecksum && readNumber(checksum) !== Number(BigInt.asUintN(32, hash.digest()));
  return hasWrongSize || hasWrongChecksum ? 'damaged' : 'complete';
}

/** Reads a little-endian number of any length. */
function readNumber(bytes: Uint8Array): number {
  return bytes.reduceRight((sum, byte) => sum * 256 + byte, 0);
}

function windowSize(windowByte: number): number {
  return 2 ** (10 + (windowByte >> 3)) * (1 + (windowByte & 7) / 8);
}
