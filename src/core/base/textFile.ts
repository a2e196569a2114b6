/**
 * Reads the text files that users choose. Windows PowerShell writes UTF-16 with `>`, and UTF-8 with a byte order mark
 * with `-Encoding utf8` (about_Character_Encoding). Not for values of keys, which are stored byte for byte.
 */
import { startsWithBytes } from './bytes';
import { readRegularFile } from './regularFile';

const utf8Mark = Uint8Array.of(0xef, 0xbb, 0xbf);

/**
 * Returns the content of a text file as {@link toUtf8} does.
 * @throws EtcdscopeError as {@link readRegularFile}.
 */
export async function readTextFile(path: string, maxBytes: number): Promise<Buffer> {
  return toUtf8(await readRegularFile(path, maxBytes));
}

/** Returns the kind of UTF-16 that the byte order mark of a text names; undefined if it has no such mark. */
export function findUtf16([first, second]: Uint8Array): 'utf-16le' | 'utf-16be' | undefined {
  if (first === 0xff && second === 0xfe) {
    return 'utf-16le';
  }
  return first === 0xfe && second === 0xff ? 'utf-16be' : undefined;
}

/**
 * Returns a text as UTF-8 without a byte order mark. Bytes without a mark are returned unchanged, and so is malformed
 * UTF-16: the parser of the caller then refuses it.
 */
export function toUtf8(bytes: Buffer): Buffer {
  const encoding = findUtf16(bytes);
  if (encoding === undefined) {
    return startsWithBytes(bytes, utf8Mark) ? bytes.subarray(utf8Mark.length) : bytes;
  }
  try {
    return Buffer.from(new TextDecoder(encoding, { fatal: true }).decode(bytes));
  } catch {
    return bytes;
  }
}

/**
 * Like {@link toUtf8}, for a stream. Malformed characters are replaced, because a log can end in the middle of one.
 * @param start The first three bytes of `content`, or more.
 */
export async function* streamAsUtf8(
  start: Uint8Array,
  content: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void> {
  const encoding = startsWithBytes(start, utf8Mark) ? 'utf-8' : findUtf16(start);
  if (encoding === undefined) {
    yield* content;
    return;
  }
  const decoder = new TextDecoder(encoding);
  for await (const chunk of content) {
    yield Buffer.from(decoder.decode(chunk, { stream: true }));
  }
}
