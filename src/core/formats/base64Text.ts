import { equalBytes, latin1FromBytes } from '../base/bytes';
import type { LayerFormat } from './layer';

/** Shorter texts are usually words. */
const minLength = 8;
/**
 * Characters that are checked before the whole text is decoded. Ordinary text has a space or a punctuation mark among
 * them.
 */
const checkedLength = 64;
/** By the code of a character: 1 for those of both alphabets, padding and line breaks. */
const isBase64 = Uint8Array.from({ length: 256 }, (_, code) =>
  /[\w+/=\r\n-]/.test(String.fromCharCode(code)) ? 1 : 0,
);
/** Characters of a line, if there are several. Base64 usually has 64 or 76, and lists of words fewer. */
const minLine = 16;

/** RFC 4648, with both alphabets, with and without padding, in one line or in several. */
export const base64: LayerFormat = {
  kind: 'base64',
  isCertain: false,
  mayHave: bytes => bytes.length >= minLength && hasOnlyBase64(bytes, checkedLength),
  unpack(bytes) {
    if (!hasOnlyBase64(bytes)) {
      return undefined;
    }
    const text = latin1FromBytes(bytes);
    const firstBreak = text.slice(0, endOfDigits(text)).search(/[\r\n]/);
    if (firstBreak >= 0 && firstBreak < minLine) {
      return undefined;
    }
    const content = Buffer.from(text, 'base64');
    return equalBytes(packLike(text, content), bytes) ? content : undefined;
  },
  pack: (content, before) => packLike(latin1FromBytes(before), Buffer.from(content)),
};

function hasOnlyBase64(bytes: Uint8Array, max = bytes.length): boolean {
  // An expression for the whole text overflows the stack if it has a million lines.
  for (let index = 0; index < Math.min(bytes.length, max); index++) {
    if (isBase64[bytes[index] as number] === 0) {
      return false;
    }
  }
  return true;
}

/** Returns where the line breaks at the end of a text begin. */
function endOfDigits(text: string): number {
  let end = text.length;
  while (text[end - 1] === '\n' || text[end - 1] === '\r') {
    end--;
  }
  return end;
}

/** Encodes bytes with the alphabet, padding and line breaks of a text. */
function packLike(text: string, content: Buffer): Uint8Array {
  const end = endOfDigits(text);
  const digits = text.slice(0, end);
  const [lineBreak] = /\r?\n/.exec(digits) ?? [];
  const isPadded = digits.replaceAll(/[\r\n]/g, '').length % 4 === 0;
  const padded = content.toString('base64');
  const standard = isPadded ? padded : padded.replace(/=+$/, '');
  const line = /[-_]/.test(digits) ? standard.replaceAll('+', '-').replaceAll('/', '_') : standard;
  return Buffer.from((lineBreak ? inLines(line, digits.indexOf(lineBreak), lineBreak) : line) + text.slice(end));
}

function inLines(text: string, width: number, lineBreak: string): string {
  const lines: string[] = [];
  for (let start = 0; start < text.length; start += width) {
    lines.push(text.slice(start, start + width));
  }
  return lines.join(lineBreak);
}
