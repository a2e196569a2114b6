/** A key and its value as one line of JSON. `parseDump` reads it. */

import { emptyBytes, textFromBytes } from '../base/bytes';
import { inertJson } from '../base/inertJson';
import { formatLeaseId, type KeyValue } from '../base/keyValue';

/** A key of an exported file. */
export type RecordedKey = Pick<KeyValue, 'key' | 'value' | 'lease'>;

/** The times of a lease, in seconds. */
export interface LeaseTime {
  /** Until it expires, unless a client renews it. */
  readonly remaining: number;
  /** What it has after it was granted or renewed. */
  readonly granted: number;
}

/**
 * Returns a key as one line of JSON: `{"key":"/app/port","value":"8080"}`. What is not UTF-8 is in `keyBase64` and
 * `valueBase64`. `lease` is a hexadecimal number, as etcdctl writes it. `ttl` and `grantedTtl` are its times.
 */
export function keyRecord({ key, value, lease }: RecordedKey, time?: LeaseTime): string {
  const keyString = textFromBytes(key);
  const valueString = textFromBytes(value);
  let fields = `${formatField('key', key, keyString)},${formatField('value', value, valueString)}`;
  if (keyString !== undefined && valueString !== undefined && canBeEncoded(keyString, valueString)) {
    fields += ',"encoding":"text"';
  }
  if (lease !== 0n) {
    fields += `,"lease":"${formatLeaseId(lease)}"`;
  }
  if (time) {
    fields += `,"ttl":${time.remaining},"grantedTtl":${time.granted}`;
  }
  return `{${fields}}`;
}

function formatField(name: string, bytes: Uint8Array, text: string | undefined): string {
  // Base64 has nothing to escape, and searching it for that would take longer than the rest of an export.
  return text === undefined
    ? `"${name}Base64":"${Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('base64')}"`
    : `"${name}":${inertJson(JSON.stringify(text))}`;
}

/** Returns the fields of a {@link keyRecord}. */
export function recordFields(recorded: RecordedKey): Readonly<Record<string, string>> {
  return JSON.parse(keyRecord(recorded));
}

/**
 * Returns true if a record could also come from etcdctl, which has the same field names, but base64 in them. Someone
 * can have decoded only the value.
 */
export function canBeEncoded(key: string, value: string): boolean {
  return (
    !looksLikePath(key) && decodeBase64(key) !== undefined && (isEncodedText(key) || decodeBase64(value) !== undefined)
  );
}

/** Many short words are valid base64, but hardly any is that of a readable text. */
export function isEncodedText(text: string): boolean {
  return /^\P{Cc}+$/u.test(textFromBytes(decodeBase64(text) ?? emptyBytes) ?? '');
}

/** `/app/foo` is valid base64, but only of bytes that no text begins with. */
export function looksLikePath(key: string): boolean {
  return /^\/[^/]+\//.test(key) && !key.endsWith('=');
}

/** Returns undefined unless the text is exactly what an encoder writes. Node.js would skip all other characters. */
export function decodeBase64(text: string): Uint8Array | undefined {
  const bytes = text.length % 4 === 0 ? Buffer.from(text, 'base64') : undefined;
  return bytes?.toString('base64') === text ? bytes : undefined;
}
