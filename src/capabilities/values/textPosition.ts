import { lineEndAt } from '../../core/base/lines';

export interface TextPosition {
  /** One-based. */
  readonly line: number;
  /** One-based, in characters as an editor counts them. */
  readonly column: number;
}

/** Returns the position of a byte in a UTF-8 text, as an editor counts it: a line ends with `\n`, `\r\n` or a lone `\r`. */
export function positionOfByte(content: Uint8Array, offset: number): TextPosition {
  const before = new TextDecoder('utf-8', { ignoreBOM: true }).decode(content.subarray(0, offset));
  const text = before.replace(/^\ufeff/, '');
  let line = 1;
  let start = 0;
  for (let index = 0; index < text.length; index++) {
    const length = lineEndAt(text, index);
    if (length > 0) {
      index += length - 1;
      start = index + 1;
      line++;
    }
  }
  return { line, column: text.length - start + 1 };
}
