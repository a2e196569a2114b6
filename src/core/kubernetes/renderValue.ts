/** Writes a decoded value as YAML, JSON or a hex dump. */

import { hexFromBytes } from '../base/bytes';
import { presentItems } from '../base/collections';
import type { DecodedValue } from './decodedValue';
import type { UnknownField } from './decodeMessage';
import { sortedKeys, topLevelKeys } from './internal/render/fieldOrder';
import { explainPackedFields } from './internal/render/packedNotes';
import { doubleQuoted, fitsBlock, yamlBlock, yamlText } from './internal/render/yamlScalar';
import { isJsonList, isJsonObject, type JsonObject, type JsonValue } from './json';
import { withoutMetadataField } from './objectKinds';
import { readStructure, type WireField } from './wireFormat';

/** A number is shown as a time only between these, in milliseconds since 1970. */
const earliest = Date.UTC(2010, 0);
const latest = Date.UTC(2050, 0);
const unitsPerSecond = { seconds: 1, milliseconds: 1e3, microseconds: 1e6, nanoseconds: 1e9 };

/**
 * Returns a line for each number or time that a value of 1, 2, 4 or 8 bytes can be. Only its program knows which one it
 * is.
 */
export function numberReadings(bytes: Uint8Array): readonly string[] {
  if (![1, 2, 4, 8].includes(bytes.length)) {
    return [];
  }
  const orders = bytes.length === 1 ? { '': bytes } : { 'big-endian ': bytes, 'little-endian ': bytes.toReversed() };
  return Object.entries(orders).map(([order, ordered]) => {
    const whole = BigInt(`0x${hexFromBytes(ordered)}`);
    const signed = BigInt.asIntN(8 * bytes.length, whole);
    const double = bytes.length === 8 ? Buffer.from(ordered).readDoubleBE() : 0;
    const readings = presentItems([
      String(whole),
      signed < 0n && `${signed} with a sign`,
      Math.abs(double) > 1e-6 && Math.abs(double) < 1e15 && `${double} as a double`,
      ...Object.entries(unitsPerSecond).flatMap(([unit, perSecond]) => {
        const time = Math.round((Number(whole) / perSecond) * 1000);
        return time >= earliest && time < latest ? [`${new Date(time).toISOString()} as ${unit} since 1970`] : [];
      }),
    ]);
    return `If it is a ${order}number: ${readings.join(', or ')}`;
  });
}

/** Maximum length of text in characters, and of binary content in bytes, on one line. */
const maxText = 200;
const maxBytes = 64;

/**
 * Returns one line per field: its number, its wire type and what its bytes look like. The fields of a message follow on
 * indented lines.
 */
export function structureLines(fields: readonly WireField[], indent = ''): string[] {
  return fields.flatMap(field => {
    const line = `${indent}${field.number} ${contentOf(field)}`;
    return field.wire === 'message' ? [line, ...structureLines(field.fields, `${indent}  `)] : [line];
  });
}

function contentOf(field: WireField): string {
  switch (field.wire) {
    case 'varint':
      return `varint: ${field.value}`;
    case 'text': {
      const more = field.text.length > maxText ? ' …' : '';
      return `length-delimited: ${JSON.stringify(field.text.slice(0, maxText))}${more}`;
    }
    case 'message':
      return `length-delimited, reads as a message (${field.end - field.start} bytes at ${field.start}):`;
    case 'bytes':
      return `length-delimited: ${hex(field.bytes)}`;
    case 'group':
      return `group: ${hex(field.bytes)}`;
    default:
      return `${field.wire}: ${fixedNumber(field.bytes)}`;
  }
}

/** Returns the number that 4 or 8 bytes are, the last one first, and what they are as a number with a fraction. */
function fixedNumber(bytes: Uint8Array): string {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const isLong = bytes.length === 8;
  const whole = isLong ? view.getBigUint64(0, true) : view.getUint32(0, true);
  // Only 7 digits of a float count.
  const fraction = isLong ? view.getFloat64(0, true) : Number(view.getFloat32(0, true).toPrecision(7));
  return `${hex(bytes.toReversed())} (${whole}, or as a ${isLong ? 'double' : 'float'} ${fraction})`;
}

function hex(bytes: Uint8Array): string {
  const more = bytes.length > maxBytes ? ` … (${bytes.length} bytes)` : '';
  return `0x${hexFromBytes(bytes.subarray(0, maxBytes))}${more}`;
}

/** Bytes per line, as in hexdump and xxd. */
const width = 16;
/** Default for {@link HexOptions.limit}, in bytes. */
const defaultLimit = 64 * 1024;

/** Limits the output of {@link renderHex}. */
export interface HexOptions {
  /** Maximum number of bytes to show. The last line says how many are omitted. */
  readonly limit?: number;
}

/**
 * Returns bytes as offset, hexadecimal digits and printable ASCII. The first line says that this is a hex dump, and of
 * how many bytes. A short value is followed by the numbers that it can be. For reading only: nothing parses the result.
 */
export function renderHex(bytes: Uint8Array, { limit = defaultLimit }: HexOptions = {}): string {
  const shown = Math.min(bytes.length, Math.max(0, Math.floor(limit)));
  const lines = [`Hex dump of ${countBytes(bytes.length)}: offset, bytes, printable ASCII`];
  for (let offset = 0; offset < shown; offset += width) {
    lines.push(line(bytes.subarray(offset, Math.min(offset + width, shown)), offset));
  }
  if (shown < bytes.length) {
    lines.push(`… ${countBytes(bytes.length - shown)} more`);
  }
  return `${[...lines, ...numberReadings(bytes)].join('\n')}\n`;
}

function line(bytes: Uint8Array, offset: number): string {
  const digits = Array.from(bytes, byte => byte.toString(16).padStart(2, '0'));
  const columns = `${digits.slice(0, 8).join(' ').padEnd(23)}  ${digits.slice(8).join(' ').padEnd(23)}`;
  const text = Array.from(bytes, byte => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.')).join('');
  return `${offset.toString(16).padStart(8, '0')}  ${columns}  |${text}|`;
}

function countBytes(count: number): string {
  return count === 1 ? '1 byte' : `${count.toLocaleString('en')} bytes`;
}

// Writes YAML in kubectl's layout: two spaces, lists not indented below their key, multi-line strings as blocks.
//
// This is a separate writer because the `yaml` package, which builds a node for every value, writes about 1,000 objects
// of 2 KB a second, while listing and comparing need 10,000. The tests read the output of this writer with that
// package.

/** libyaml's maximum length of a key on the same line as its colon. */
const maxSimpleKey = 128;
/**
 * Maximum indentation in spaces. Deeper levels, which no real object has, are written on one line. Otherwise, a small
 * value with many levels would grow by hundreds of spaces per line.
 */
const maxIndent = 128;

/** Returns a document that ends with a line feed. */
export function writeYaml(
  value: JsonValue,
  keysOfTop: (object: JsonObject) => readonly string[] = topLevelKeys,
): string {
  beginDocument();
  if (isJsonObject(value)) {
    const keys = keysOfTop(value);
    return keys.length === 0 ? '{}\n' : mapping(value, keys, 0, '');
  }
  return Array.isArray(value) && value.length > 0 ? sequence(value, 0, '') : inline(value, 0);
}

/**
 * Writes an object. `first` replaces the indentation of the first line: it is empty if the line already begins with a
 * dash.
 */
function mapping(object: JsonObject, keys: readonly string[], indent: number, first: string): string {
  const padding = ' '.repeat(indent);
  let text = '';
  let before = first;
  for (const key of keys) {
    const value = object[key] as JsonValue;
    const written = yamlText(key);
    if (written.length > maxSimpleKey) {
      text += `${before}? ${written}\n${padding}: ${behindIndicator(value, indent)}`;
    } else {
      text += `${before}${written}:${behindKey(value, indent)}`;
    }
    before = padding;
  }
  return text;
}

function behindKey(value: JsonValue, indent: number): string {
  if (typeof value === 'object' && value !== null) {
    if (!fitsIndented(value, indent)) {
      return ` ${flow(value)}\n`;
    }
    if (isJsonList(value)) {
      return value.length === 0 ? ' []\n' : `\n${sequence(value, indent, ' '.repeat(indent))}`;
    }
    const keys = sortedKeys(value);
    return keys.length === 0 ? ' {}\n' : `\n${mapping(value, keys, indent + 2, ' '.repeat(indent + 2))}`;
  }
  return ` ${inline(value, indent + 2)}`;
}

function sequence(list: readonly JsonValue[], indent: number, first: string): string {
  const padding = ' '.repeat(indent);
  let text = '';
  let before = first;
  for (const item of list) {
    text += `${before}- ${behindIndicator(item, indent)}`;
    before = padding;
  }
  return text;
}

/** Returns what follows `- `, `? ` or `: ` on the same line. */
function behindIndicator(value: JsonValue, indent: number): string {
  if (typeof value === 'object' && value !== null) {
    if (!fitsIndented(value, indent)) {
      return `${flow(value)}\n`;
    }
    if (isJsonList(value)) {
      return value.length === 0 ? '[]\n' : sequence(value, indent + 2, '');
    }
    const keys = sortedKeys(value);
    return keys.length === 0 ? '{}\n' : mapping(value, keys, indent + 2, '');
  }
  return inline(value, indent + 2);
}

function inline(value: JsonValue, blockIndent: number): string {
  switch (typeof value) {
    case 'string':
      return fitsBlock(value) && takeIndentation(value.split('\n').length, blockIndent)
        ? yamlBlock(value, Math.max(2, blockIndent))
        : `${yamlText(value)}\n`;
    case 'number':
      return `${numberText(value)}\n`;
    case 'object':
      if (value === null) {
        return 'null\n';
      }
      return isJsonList(value) ? '[]\n' : '{}\n';
    default:
      return `${value}\n`;
  }
}

/**
 * Without a point or an exponent, -0 would be read as 0, and a large floating-point number as an integer with different
 * digits.
 */
function numberText(value: number): string {
  if (Number.isNaN(value)) {
    return '.nan';
  }
  if (!Number.isFinite(value)) {
    return value > 0 ? '.inf' : '-.inf';
  }
  if (Object.is(value, -0)) {
    return '-0.0';
  }
  return Math.abs(value) > Number.MAX_SAFE_INTEGER ? value.toExponential() : String(value);
}

function fitsIndented(value: JsonObject | readonly JsonValue[], indent: number): boolean {
  const lines = isJsonList(value) ? value.length : Object.keys(value).length;
  return indent < maxIndent && takeIndentation(lines, indent);
}

/** Writes a value on one line, in brackets and braces. */
function flow(value: JsonValue): string {
  if (typeof value === 'string') {
    return doubleQuoted(value);
  }
  if (isJsonObject(value)) {
    const items = sortedKeys(value).map(key => {
      const written = doubleQuoted(key);
      return `${written.length > maxSimpleKey ? '? ' : ''}${written} : ${flow(value[key] as JsonValue)}`;
    });
    return `{${items.join(', ')}}`;
  }
  return isJsonList(value) ? `[${value.map(flow).join(', ')}]` : inline(value, 0).trimEnd();
}

/**
 * Maximum number of characters by which all lines of a document together are indented. Real objects need a tenth of it.
 * Without a limit, a value of 1.5 MB that is nested 60 levels deep becomes a document of 100 MB.
 */
const maxIndentation = 8 * 1024 * 1024;

/**
 * The indentation that remains for the current document. Documents are written one after the other, never interleaved.
 */
let left = maxIndentation;

function beginDocument(): void {
  left = maxIndentation;
}

/**
 * Reserves the indentation of a number of lines. Returns false if it exceeds the limit: the content is then written on
 * one line.
 */
function takeIndentation(lines: number, indent: number): boolean {
  const isWithin = lines * indent <= left;
  left -= isWithin ? lines * indent : 0;
  return isWithin;
}

/** What to omit when a value is rendered as text. */
export interface RenderOptions {
  /** Omits `metadata.managedFields`, which are longer than the rest of most objects. */
  readonly hideManagedFields?: boolean;
}

/**
 * Returns the value as a YAML document. Everything that is not part of the object is in comments, so that the text is
 * always valid YAML: fields without a name, problems, and the bytes of a value that contains no object. Text that is
 * not an object is returned unchanged.
 */
export function renderYaml(decoded: DecodedValue, options: RenderOptions = {}): string {
  const { object, text } = decoded;
  if (object === undefined && text !== undefined) {
    return text;
  }
  const notes = [...problemNotes(decoded), ...nameless(decoded), ...explainPackedFields(object)];
  if (object === undefined && decoded.structure === undefined) {
    notes.push(...renderHex(decoded.value).trimEnd().split('\n'));
  }
  const comments = notes.map(note => (note === '' ? '#\n' : `# ${note}\n`)).join('');
  return object === undefined ? comments : writeYaml(shown(object, options)) + comments;
}

/**
 * Returns the value as a JSON document. It contains only the object, because JSON has no comments. If there is no
 * object, returns the result of {@link renderYaml}.
 */
export function renderJson(decoded: DecodedValue, options: RenderOptions = {}): string {
  return decoded.object === undefined ? renderYaml(decoded, options) : writeJson(shown(decoded.object, options));
}

function shown(object: JsonValue, { hideManagedFields = false }: RenderOptions): JsonValue {
  return hideManagedFields ? withoutMetadataField(object, 'managedFields') : object;
}

function problemNotes({ format, problem, object, atRest }: DecodedValue): string[] {
  if (format === 'kubernetes-compressed') {
    return ['The API server has compressed this object, and etcdscope cannot read that format yet.'];
  }
  if (problem) {
    const part = object === undefined ? 'This value cannot be decoded' : 'A part of this value cannot be decoded';
    return [`${part}: ${problem.code} at byte ${problem.offset}.`];
  }
  if (atRest) {
    const { provider, version, keyName } = atRest;
    return [`Encrypted at rest: provider ${provider}, version ${version}, key ${JSON.stringify(keyName)}.`];
  }
  return [];
}

function nameless({ object, structure, unknownFields, value }: DecodedValue): string[] {
  if (structure !== undefined && structure.length > 0) {
    const what =
      object === undefined
        ? 'Protobuf fields, by number and wire type; their names are unknown.'
        : 'This kind is unknown here: its fields beside metadata, by number and wire type.';
    return [what, ...structureLines(structure)];
  }
  return unknownFields === undefined
    ? []
    : [
        'Fields that are unknown here, by place, number and wire type. A newer Kubernetes may have written them.',
      ].concat(unknownFields.flatMap(field => unknownLines(field, value)));
}

function unknownLines({ path, start, end }: UnknownField, value: Uint8Array): string[] {
  return [path === '' ? '(object)' : path, ...structureLines(readStructure(value, start, end).fields, '  ')];
}

/** Spaces per level, as in kubectl's output. */
const indentation = 4;

/** Returns a document as kubectl prints it, with exact whole numbers of any size. Ends with a line feed. */
export function writeJson(value: JsonValue): string {
  beginDocument();
  return `${isJsonObject(value) ? objectText(value, topLevelKeys(value), 0) : text(value, 0)}\n`;
}

function text(value: JsonValue, indent: number): string {
  if (typeof value === 'bigint') {
    return String(value);
  }
  if (isJsonObject(value)) {
    return objectText(value, sortedKeys(value), indent);
  }
  return Array.isArray(value)
    ? enclosed(
        '[',
        ']',
        value.map(item => text(item, indent + indentation)),
        indent,
      )
    : JSON.stringify(value);
}

function objectText(object: JsonObject, keys: readonly string[], indent: number): string {
  const items = keys.map(key => `${JSON.stringify(key)}: ${text(object[key] as JsonValue, indent + indentation)}`);
  return enclosed('{', '}', items, indent);
}

function enclosed(open: string, close: string, items: readonly string[], indent: number): string {
  if (items.length === 0) {
    return open + close;
  }
  if (!takeIndentation(items.length, indent)) {
    return `${open}${items.join(', ')}${close}`;
  }
  const padding = `\n${' '.repeat(indent)}`;
  const inner = padding + ' '.repeat(indentation);
  return open + inner + items.join(`,${inner}`) + padding + close;
}
