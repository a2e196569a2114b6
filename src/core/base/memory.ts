/** Keeps small parts of large messages without the rest, and frees memory early. */

import { MessageChannel } from 'node:worker_threads';

/**
 * The size of the pieces of memory that short byte strings are copied to. A separate allocation for each string would
 * take longer than reading it.
 */
const pieceBytes = 4096;

/**
 * The maximum size of a byte string that is copied to a piece. Longer ones get their own memory. A short string keeps
 * its whole piece in memory, so both sizes are small.
 */
export const maxBytesInPiece = 512;

let piece = new Uint8Array(pieceBytes);
let used = 0;

/**
 * Copies a short part of a large message, so that the message can be released.
 * @returns the offset of the copy, for {@link keptView}.
 */
export function keepPart(message: Uint8Array, start: number, end: number): number {
  const length = end - start;
  if (used + length > pieceBytes) {
    piece = new Uint8Array(pieceBytes);
    used = 0;
  }
  const offset = used;
  piece.set(message.subarray(start, end), offset);
  used += length;
  return offset;
}

/** Returns a view of the part that {@link keepPart} copied last. */
export function keptView(start: number, end: number): Uint8Array {
  return piece.subarray(start, end);
}

/**
 * Copies a part of a large message, so that the message can be released. Returns a view without copying if the part is
 * long and makes up more than half of the message.
 */
export function copyOutOfMessage(message: Uint8Array, start: number, end: number): Uint8Array {
  const length = end - start;
  if (length <= maxBytesInPiece) {
    const offset = keepPart(message, start, end);
    return keptView(offset, offset + length);
  }
  const view = message.subarray(start, end);
  return length * 2 > message.buffer.byteLength ? view : view.slice();
}

const { port1: nowhere, port2 } = new MessageChannel();
port2.close();

/**
 * Frees the memory of an array at once, instead of at the next garbage collection. The array must not be used
 * afterwards.
 */
export function freeMemory({ buffer, byteLength }: ArrayBufferView): void {
  // A much larger buffer can be shared with other arrays, so it is not freed.
  if (buffer instanceof ArrayBuffer && buffer.byteLength < 2 * byteLength) {
    // Transferring the buffer to a closed port releases it immediately.
    nowhere.postMessage(buffer, [buffer]);
  }
}

/** V8 copies a part of a text that is shorter than this (SlicedString::kMinLength). */
const minSliceLength = 13;

/** Returns a text with its own memory. V8 otherwise keeps the whole text that a part is from. */
export function copiedText(text: string): string {
  return text.length < minSliceLength ? text : Buffer.from(text, 'utf16le').toString('utf16le');
}
