import type { DecodedValue } from './decodedValue';

/**
 * Returns the position in the text at which a value that is meant as JSON is invalid, in UTF-16 code units. Undefined
 * for valid JSON and any other text, and for what only resembles JSON: several documents, comments, and templates.
 */
export function invalidJsonAt({ format, text = '', value, problem }: DecodedValue): number | undefined {
  if (format !== 'text' || problem?.code !== 'badJson') {
    return undefined;
  }
  const at = Buffer.from(value.subarray(0, problem.offset)).toString().length;
  return /^[/#%]/.test(text.slice(at, at + 1)) || /[{}\]]\s*[{[]$/.test(text.slice(0, at + 1)) ? undefined : at;
}
