/**
 * Checks the `-wal` file of SQLite (sqlite.org/fileformat.html, 4). SQLite itself ignores what it cannot verify,
 * without an error.
 */

import { type JobFile, readUpTo } from '../pages/fileReads';

const headerBytes = 32;
const frameHeaderBytes = 24;
/** The last bit is set if the checksums read their words as big-endian. */
const magic = 0x377f0682;
const minPageBytes = 512;

/**
 * Returns the number of frames up to the last one that ends a transaction, whatever their checksums are; undefined if
 * the file is broken.
 */
export function countCommittedFrames({ file, fileSize }: JobFile): number | undefined {
  if (fileSize === 0) {
    return 0;
  }
  const header = Buffer.from(readUpTo(file, 0, headerBytes));
  if (!isValidHeader(header)) {
    return undefined;
  }
  const frameBytes = frameHeaderBytes + Math.max(minPageBytes, header.readUInt32BE(8));
  const frames = Math.floor((fileSize - headerBytes) / frameBytes);
  const readFrame = (number: number) =>
    Buffer.from(readUpTo(file, headerBytes + (number - 1) * frameBytes, frameHeaderBytes));
  // The frames of an earlier round have a different salt.
  const isCurrent = (frame: Buffer) => frame.subarray(8, 16).equals(header.subarray(16, 24));
  const isCut = headerBytes + frames * frameBytes < fileSize;
  for (let number = frames; number > 0; number--) {
    const frame = readFrame(number);
    // No round writes the page 0, so these zeros have replaced a frame.
    if (frame.readUInt32BE(0) === 0) {
      return undefined;
    }
    if (isCurrent(frame)) {
      const isCommit = frame.readUInt32BE(4) !== 0;
      return isCommit && !(isCut && number === frames) ? number : undefined;
    }
  }
  return isCut && frames === 0 ? undefined : 0;
}

function isValidHeader(header: Buffer): boolean {
  if (header.length < headerBytes || (header.readUInt32BE(0) & ~1) !== magic) {
    return false;
  }
  const word = (at: number) => (header.readUInt32BE(0) === magic ? header.readUInt32LE(at) : header.readUInt32BE(at));
  let first = 0;
  let second = 0;
  for (let at = 0; at < 24; at += 8) {
    first = (first + word(at) + second) >>> 0;
    second = (second + word(at + 4) + first) >>> 0;
  }
  return first === header.readUInt32BE(24) && second === header.readUInt32BE(28);
}
