/** Unpacks a file in the format Zstandard (RFC 8878, section 3.1), which Node.js 20 lacks. */

/** Without its last four bits. Such a frame has no content. */
const skippableMagic = 0x184d2a5;

export function isSkippable(frame: Buffer): boolean {
  return frame.readUInt32LE() >>> 4 === skippableMagic;
}
