/** The headers of Zstandard (RFC 8878, section 3.1.1). Missing bytes count as zeros. */

export const blockHeaderBytes = 3;

/**
 * Returns the bytes of memory that a frame requires, and the length of its header, for which its first five bytes are
 * enough.
 */
export function readFrameHeader(bytes: Uint8Array): { window: number; length: number; hasChecksum: boolean } {
  const [descriptor = 0, windowByte = 0] = bytes.subarray(4, 6);
  const isSingleSegment = (descriptor & 0x20) !== 0;
  const sizeAt = (isSingleSegment ? 5 : 6) + ([0, 1, 2, 4][descriptor & 3] ?? 0);
  const sizeLength = descriptor >> 6 === 0 && !isSingleSegment ? 0 : 2 ** (descriptor >> 6);
  const size = bytes.subarray(sizeAt, sizeAt + sizeLength).reduce((sum, byte, index) => sum + byte * 256 ** index, 0);
  const window = isSingleSegment ? size : 2 ** (10 + (windowByte >> 3)) * (1 + (windowByte & 7) / 8);
  return { window, length: sizeAt + sizeLength, hasChecksum: (descriptor & 4) !== 0 };
}

/** `length` is the number of bytes of the block after its header. */
export function readBlockHeader(bytes: Uint8Array, at: number): { length: number; isLast: boolean } {
  const header = (bytes[at] ?? 0) + (bytes[at + 1] ?? 0) * 256 + (bytes[at + 2] ?? 0) * 65_536;
  const repeatsOneByte = (header & 6) === 2;
  return { length: repeatsOneByte ? 1 : header >> 3, isLast: (header & 1) !== 0 };
}
