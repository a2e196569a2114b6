/** The entries of Secrets and ConfigMaps, as bytes. */

import { bytesFromText, textFromBytes } from '../base/bytes';
import type { JsonObject, JsonValue } from '../formats/json';
import { isJsonObject, objectAt } from '../formats/json';
import { isHelmConfigMap } from '../secrets/secretValue';
import type { DecodedValue } from './decodedValue';

/** An entry, and how a document shows it. */
export interface ShownDataEntry {
  readonly name: string;
  /** True if the document has its bytes in hexadecimal. */
  readonly isBinary: boolean;
}

/** The names that an API server accepts (k8s.io/apimachinery, util/validation, IsConfigMapKey). */
const entryName = /^[\w.-]{1,253}$/;

/** The fields with entries by kind, and whether their values are base64. */
const dataFields: ReadonlyMap<unknown, readonly (readonly [field: string, isBase64: boolean])[]> = new Map([
  ['Secret', [['data', true]] as const],
  ['ConfigMap', [['data', false] as const, ['binaryData', true] as const]],
]);

/** Returns true for a kind that has entries. */
export function hasDataEntries({
  apiVersion,
  kind,
}: {
  readonly apiVersion?: unknown;
  readonly kind?: unknown;
}): boolean {
  return apiVersion === 'v1' && dataFields.has(kind);
}

/** Returns the entries of a Secret or a ConfigMap whose bytes are known exactly; none for any other value. */
export function dataEntriesOf(object: JsonValue | undefined): ReadonlyMap<string, Uint8Array> {
  const entries = new Map<string, Uint8Array>();
  if (isJsonObject(object) && hasDataEntries(object)) {
    for (const [field, isBase64] of dataFields.get(object.kind) ?? []) {
      for (const [name, value] of Object.entries(objectAt(object, field))) {
        const bytes = entryName.test(name) && !entries.has(name) ? bytesOf(value ?? '', isBase64) : undefined;
        if (bytes) {
          entries.set(name, bytes);
        }
      }
    }
  }
  return entries;
}

function bytesOf(value: JsonValue, isBase64: boolean): Uint8Array | undefined {
  if (typeof value !== 'string') {
    return undefined;
  }
  if (!isBase64) {
    // U+FFFD shows that decoding has replaced bytes that were not UTF-8, so the original bytes are unknown.
    return /[\ufffd\p{Cs}]/u.test(value) ? undefined : bytesFromText(value);
  }
  const bytes = Buffer.from(value, 'base64');
  // Node skips characters that are not base64.
  return bytes.toString('base64') === value.replaceAll(/[\r\n]/g, '') ? bytes : undefined;
}

/**
 * Returns true if an editor keeps every byte of a value. VS Code removes a byte order mark, unifies line endings,
 * offers to remove Unicode's line separators, and hides control characters.
 */
export function isEditableAsText(bytes: Uint8Array): boolean {
  const text = textFromBytes(bytes);
  return (
    text !== undefined &&
    !/^\ufeff|[^\P{Cc}\t\r\n]|[\p{Zl}\p{Zp}]|\r(?!\n)/u.test(text) &&
    !(text.includes('\r\n') && /(?<!\r)\n/.test(text))
  );
}

/** Returns a Secret or a ConfigMap in which an entry has new bytes; undefined if the object cannot have this entry. */
export function withDataEntry(object: JsonValue | undefined, name: string, bytes: Uint8Array): JsonObject | undefined {
  if (!isJsonObject(object) || !hasDataEntries(object) || !entryName.test(name)) {
    return undefined;
  }
  const text = textFromBytes(bytes);
  const fields = dataFields.get(object.kind) ?? [];
  const fits = ([, isBase64]: (typeof fields)[number]) => isBase64 || text !== undefined;
  // An entry never moves to a different field.
  const found = fields.find(([field]) => Object.hasOwn(objectAt(object, field), name)) ?? fields.find(fits);
  if (!found || !fits(found)) {
    return undefined;
  }
  const [field, isBase64] = found;
  const value = isBase64 ? Buffer.from(bytes).toString('base64') : (text ?? '');
  return { ...object, [field]: { ...objectAt(object, field), [name]: value } };
}

/**
 * Returns the data of a Secret, decoded from base64, or that of a ConfigMap with a Helm release. Empty for all other
 * values.
 */
export function secretDataOf({ kind, object }: DecodedValue): readonly (readonly [name: string, bytes: Buffer])[] {
  const hasData = kind === 'Secret' || isHelmConfigMap(object);
  const data = hasData ? objectAt(object, 'data') : {};
  return Object.entries(data).map(([name, value]) => [
    name,
    Buffer.from(typeof value === 'string' ? value : '', kind === 'Secret' ? 'base64' : 'utf8'),
  ]);
}
