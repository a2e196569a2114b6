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
export function keptBytes(message: Uint8Array, start: number, end: number): Uint8Array {
  const length = end - start;
  if (length <= maxBytesInPiece) {
    const offset = keepPart(message, start, end);
    return keptView(offset, offset + length);
  }
  const view = message.subarray(start, end);
  return length * 2 > message.buffer.byteLength ? view : view.slice();
}
