/** How bytes are written as text. */
import { ProblemList } from './problemList';

/** How the bytes of a binary value are written as text that can be edited. */
export type Notation = 'hex' | 'base64';

const bytesALine = 16;
/** As in RFC 2045, section 6.8. */
const base64ALine = 76;

/** Returns bytes as text in lines, which {@link bytesFromNotation} reads. */
export function textOfBytes(bytes: Uint8Array, notation: Notation): string {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  if (notation === 'base64') {
    return linesOf(buffer.toString('base64'), base64ALine).join('\n');
  }
  return linesOf(buffer.toString('hex'), bytesALine * 2)
    .map(line => linesOf(line, 2).join(' '))
    .join('\n');
}

function linesOf(text: string, length: number): readonly string[] {
  return text.match(new RegExp(`.{1,${length}}`, 'g')) ?? [];
}

/**
 * Reads bytes as {@link textOfBytes} writes them. Spaces and line breaks can be anywhere, except between the two digits
 * of a byte.
 * @throws {EditError} `notHexadecimal` or `notBase64`, with the position.
 */
export function bytesFromNotation(text: string, notation: Notation): Uint8Array {
  const problems = new ProblemList(text);
  if (notation === 'hex') {
    for (const { 0: digits, index } of text.matchAll(/\S+/g)) {
      const wrong = digits.search(/[^0-9a-f]/i);
      if (wrong >= 0 || digits.length % 2 !== 0) {
        const start = index + (wrong < 0 ? digits.length - 1 : wrong);
        problems.fail('notHexadecimal', { start, end: start + 1 });
      }
    }
    return new Uint8Array(Buffer.from(text.replaceAll(/\s+/g, ''), 'hex'));
  }
  const wrong = /[^A-Za-z0-9+/=\s]|=(?=\s*[^=\s])/.exec(text);
  const digits = text.replaceAll(/\s+/g, '');
  if (wrong || digits.length % 4 !== 0 || /={3}$/.test(digits)) {
    const start = wrong?.index ?? text.trimEnd().length;
    problems.fail('notBase64', { start, end: start + 1 });
  }
  return new Uint8Array(Buffer.from(digits, 'base64'));
}
