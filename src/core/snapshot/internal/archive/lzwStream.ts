/**
 * LZW as Go's compress/lzw writes it for Gardener's backups: literals of 8 bits, the lowest bit first, as in GIF. It
 * has no header.
 */

import { yieldIfDue } from '../../../base/eventLoop';
import { notUnpacked } from './notUnpacked';

const clearCode = 256;
const endCode = 257;
const minWidth = 9;
const maxWidth = 12;
const maxCodes = 2 ** maxWidth;
/** Bytes that are decoded at once. Each can stand for about 2,700. */
const sliceBytes = 4096;

class LzwDecoder {
  hasEnded = false;
  /** Each code stands for the bytes of an earlier code, and one more. */
  private readonly prefixes = new Uint16Array(maxCodes);
  private readonly lastBytes = Uint8Array.from({ length: maxCodes }, (_, code) => code);
  private readonly firstBytes = this.lastBytes.slice();
  private readonly lengths = new Uint16Array(maxCodes).fill(1);
  private nextCode = endCode + 1;
  private previous: number | undefined;
  private width = minWidth;
  private bits = 0;
  private bitCount = 0;
  private output = new Uint8Array(4 * maxCodes);
  private written = 0;

  /** Returns undefined if the bytes are no LZW. */
  push(bytes: Uint8Array): Uint8Array | undefined {
    this.written = 0;
    for (let at = 0; at < bytes.length && !this.hasEnded; at++) {
      this.bits |= (bytes[at] as number) << this.bitCount;
      this.bitCount += 8;
      if (this.bitCount >= this.width) {
        const code = this.bits & ((1 << this.width) - 1);
        this.bits >>>= this.width;
        this.bitCount -= this.width;
        if (!this.take(code)) {
          return undefined;
        }
      }
    }
    return this.output.slice(0, this.written);
  }

  private take(code: number): boolean {
    const { previous, nextCode } = this;
    if (code === clearCode || code === endCode) {
      this.hasEnded = code === endCode;
      this.nextCode = endCode + 1;
      this.previous = undefined;
      this.width = minWidth;
      return true;
    }
    if (code > nextCode || (code === nextCode && previous === undefined)) {
      return false;
    }
    if (previous !== undefined && nextCode < maxCodes) {
      this.prefixes[nextCode] = previous;
      // This comes first, because the code can be the one that is being defined.
      this.firstBytes[nextCode] = this.firstBytes[previous] as number;
      this.lastBytes[nextCode] = this.firstBytes[code] as number;
      this.lengths[nextCode] = (this.lengths[previous] as number) + 1;
      this.nextCode++;
      if (this.nextCode === 1 << this.width && this.width < maxWidth) {
        this.width++;
      }
    }
    this.previous = code;
    this.write(code);
    return true;
  }

  private write(code: number): void {
    const start = this.written;
    this.written += this.lengths[code] as number;
    if (this.written > this.output.length) {
      const larger = new Uint8Array(2 * this.written);
      larger.set(this.output);
      this.output = larger;
    }
    let rest = code;
    for (let at = this.written - 1; at >= start; at--) {
      this.output[at] = this.lastBytes[rest] as number;
      rest = this.prefixes[rest] as number;
    }
  }
}

/**
 * Returns what the first bytes of a file unpack to; undefined if they do not begin with the code for an empty table, or
 * are no LZW.
 */
export function peekLzw(start: Uint8Array): Uint8Array | undefined {
  return start[0] === 0 && ((start[1] ?? 0) & 1) === 1 ? new LzwDecoder().push(start) : undefined;
}

/** @throws EtcdscopeError `snapshot.notUnpacked` with the reason `damaged`. */
export async function* unpackLzw(packed: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  const decoder = new LzwDecoder();
  for await (const chunk of packed) {
    for (let at = 0; at < chunk.length && !decoder.hasEnded; at += sliceBytes) {
      const content = decoder.push(chunk.subarray(at, at + sliceBytes));
      if (!content) {
        throw notUnpacked('damaged');
      }
      yield content;
      await yieldIfDue();
    }
    if (decoder.hasEnded) {
      return;
    }
  }
  throw notUnpacked('damaged');
}
