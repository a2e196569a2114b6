/** A key and its value as one line of JSON. */

import { bytesFromText, textFromBytes } from '../base/bytes';
import { isRecord } from '../base/collections';
import { EtcdscopeError } from '../base/errors';
import type { KeyValue } from '../base/keyValue';

/** A key of an exported file. */
export type RecordedKey = Pick<KeyValue, 'key' | 'value' | 'lease'>;

/**
 * Returns a key as one line of JSON: `{"key":"/app/port","value":"8080"}`. What is not UTF-8 is in `keyBase64` and
 * `valueBase64`. `lease` is a hexadecimal number, as etcdctl writes it.
 */
export function keyRecord({ key, value, lease }: RecordedKey): string {
  return `{${fieldText('key', key)},${fieldText('value', value)}${lease === 0n ? '' : `,"lease":"${lease.toString(16)}"`}}`;
}

function fieldText(name: string, bytes: Uint8Array): string {
  const text = textFromBytes(bytes);
  // Base64 has nothing to escape, and searching it for that would take longer than the rest of an export.
  return text === undefined
    ? `"${name}Base64":"${Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('base64')}"`
    : `"${name}":${JSON.stringify(text)}`;
}

/** Returns the fields of a {@link keyRecord}. */
export function recordFields(recorded: RecordedKey): Readonly<Record<string, string>> {
  return JSON.parse(keyRecord(recorded));
}

/**
 * Reads a line that {@link keyRecord} wrote.
 * @param line its number, from 1, for the error.
 * @throws EtcdscopeError `file.notAnExport` with the fact `line`.
 */
export function readKeyRecord(text: string, line: number): RecordedKey {
  let record: unknown;
  try {
    record = JSON.parse(text);
  } catch (error) {
    throw new EtcdscopeError('file.notAnExport', { line }, { cause: error });
  }
  const key = isRecord(record) ? bytesOf(record, 'key') : undefined;
  const value = isRecord(record) ? bytesOf(record, 'value') : undefined;
  const lease = isRecord(record) ? (record.lease ?? '0') : undefined;
  if (!key?.length || !value || typeof lease !== 'string' || !/^[0-9a-f]{1,16}$/.test(lease)) {
    throw new EtcdscopeError('file.notAnExport', { line });
  }
  return { key, value, lease: BigInt(`0x${lease}`) };
}

/** Returns undefined unless exactly one of the two fields is there, and can be written without any loss. */
function bytesOf(record: Readonly<Record<string, unknown>>, name: string): Uint8Array | undefined {
  const text = record[name];
  const base64 = record[`${name}Base64`];
  if (typeof text === 'string' && base64 === undefined) {
    const bytes = bytesFromText(text);
    // Half of a surrogate pair has no bytes.
    return textFromBytes(bytes) === text ? bytes : undefined;
  }
  const bytes = typeof base64 === 'string' && text === undefined ? Buffer.from(base64, 'base64') : undefined;
  return bytes?.toString('base64') === base64 ? bytes : undefined;
}
