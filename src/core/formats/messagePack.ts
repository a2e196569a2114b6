import { decode, encode } from '@msgpack/msgpack';
import { equalBytes } from '../base/bytes';
import { readJsonText } from './jsonText';
import { ProblemList } from './problemList';
import { valueOfTextNode } from './textNode';

export interface MessagePackText {
  /** JSON. */
  readonly text: string;
  /** False if a value has types that JSON lacks, or numbers in a form that would not be kept. */
  readonly isEditable: boolean;
}

/**
 * Returns a MessagePack value as JSON; undefined if the bytes cannot be read as such. Nothing identifies this format,
 * and most short texts can be read as well, so this is only for users who know what a value is.
 */
export function textOfMessagePack(bytes: Uint8Array): MessagePackText | undefined {
  // A few bytes can claim to be a list of billions.
  const limits = { maxArrayLength: bytes.length, maxMapLength: bytes.length, maxStrLength: bytes.length };
  try {
    const value = decode(bytes, { useBigInt64: true, ...limits });
    const text = `${JSON.stringify(value, representable, 2).replaceAll(/"\\u0000(-?\d+)"/g, '$1')}\n`;
    return { text, isEditable: equalBytes(messagePackOf(text), bytes) };
  } catch {
    return undefined;
  }
}

/** Returns the MessagePack bytes of a JSON text. @throws {EditError} with the position of what is not valid JSON. */
export function messagePackOf(text: string): Uint8Array {
  const problems = new ProblemList(text);
  const node = readJsonText(text, problems);
  problems.throwIfAny();
  return encode(valueOfTextNode(node), { useBigInt64: true, maxDepth: 200 });
}

/**
 * JSON.stringify knows neither large numbers nor bytes. Numbers are marked with a zero character, and lose their quotes
 * afterwards.
 */
function representable(_name: string, value: unknown): unknown {
  if (typeof value === 'bigint') {
    return Number.isSafeInteger(Number(value)) ? Number(value) : `\0${value}`;
  }
  return value instanceof Uint8Array ? { base64: Buffer.from(value).toString('base64') } : value;
}
