/**
 * Reads the text files that users choose: UTF-8, or what their byte order mark names. Windows PowerShell writes UTF-16
 * with `>`, and UTF-8 with a mark with `-Encoding utf8` (about_Character_Encoding). Not for values of keys, which are
 * stored byte for byte.
 */
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { EtcdscopeError } from './errors';
import { readRegularFile } from './regularFile';

export interface TextOptions {
  /**
   * Replaces malformed characters instead of refusing the text. Only for a text of which nothing is written anywhere:
   * a certificate with a comment in Latin-1, or a part of a file that can end in the middle of a character.
   */
  readonly isLossy?: boolean;
}

/** Returns the text of a file without its byte order mark; undefined if the bytes are not text. */
export function decodeTextFile(bytes: Uint8Array, options: { readonly isLossy: true }): string;
export function decodeTextFile(bytes: Uint8Array, options?: TextOptions): string | undefined;
export function decodeTextFile(bytes: Uint8Array, { isLossy }: TextOptions = {}): string | undefined {
  try {
    return new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal: !isLossy }).decode(bytes);
  } catch {
    return undefined;
  }
}

/**
 * As {@link decodeTextFile}, in parts. Yields undefined for a part that is not text.
 * @param start The first three bytes of `content`, or more.
 */
export async function* decodeTextStream(
  start: Uint8Array,
  content: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): AsyncGenerator<string | undefined, void> {
  const decoder = new TextDecoder(getBOMEncoding(start) ?? 'utf-8', { fatal: true });
  const decode = (chunk?: Uint8Array) => {
    try {
      return decoder.decode(chunk, { stream: chunk !== undefined });
    } catch {
      return undefined;
    }
  };
  for await (const chunk of content) {
    yield decode(chunk);
  }
  yield decode();
}

/** @throws EtcdscopeError as {@link readRegularFile}, and with the reason `notText`. */
export async function readTextFile(path: string, maxBytes: number, options?: TextOptions): Promise<string> {
  return decodeTextFile(await readRegularFile(path, maxBytes), options) ?? refuseAsNotText(path);
}

export function refuseAsNotText(path: string): never {
  throw new EtcdscopeError('file.unreadable', { path, reason: 'notText' });
}

export function isUtf16(start: Uint8Array): boolean {
  return getBOMEncoding(start)?.startsWith('utf-16') === true;
}

/**
 * Yields a text as UTF-8 without a byte order mark. Malformed characters are replaced, because a log can end in the
 * middle of one.
 * @param start The first three bytes of `content`, or more.
 */
export async function* streamAsUtf8(
  start: Uint8Array,
  content: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void> {
  const encoding = getBOMEncoding(start);
  if (encoding === null) {
    yield* content;
    return;
  }
  const decoder = new TextDecoder(encoding);
  for await (const chunk of content) {
    yield Buffer.from(decoder.decode(chunk, { stream: true }));
  }
}
