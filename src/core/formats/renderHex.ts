/** Writes a binary value as a hex dump, with what its bytes can mean. */
import { hexFromBytes } from '../base/bytes';
import { presentItems } from '../base/collections';
import type { WireField } from '../protobuf/wireStructure';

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
