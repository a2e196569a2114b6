import { ProblemError } from '../../../base/decodingProblem';
import type { JsonValue } from '../../../formats/json';
import type { FieldType, MessageType } from '../../schema';

/** Seconds from 1970 to Go's zero time, the first instant of year 1. A zero time is printed as null. */
const zeroTimeSeconds = -62_135_596_800;
/** Maximum distance of a JavaScript date from 1970, in seconds. */
const maxSeconds = 8.64e12;

/** Returns RFC 3339 in UTC with seconds (metav1.Time), or null for Go's zero time. */
export function formatTime(seconds: number | bigint, offset: number): string | null {
  return seconds === zeroTimeSeconds ? null : `${dateAndTime(seconds, offset)}Z`;
}

/** Returns RFC 3339 in UTC with six decimal places (metav1.MicroTime), or null for Go's zero time. */
export function formatMicroTime(seconds: number | bigint, nanoseconds: number, offset: number): string | null {
  const carried = Math.floor(nanoseconds / 1e9);
  const total = typeof seconds === 'bigint' ? seconds : seconds + carried;
  const microseconds = Math.floor((nanoseconds - carried * 1e9) / 1000);
  if (total === zeroTimeSeconds && microseconds === 0) {
    return null;
  }
  return `${dateAndTime(total, offset)}.${String(microseconds).padStart(6, '0')}Z`;
}

const secondsOfDay = 86_400;
/** The last formatted date. The times of one object fall on few days, and formatting the date takes the most time. */
let lastDate = { day: 0, text: '1970-01-01' };

function dateAndTime(seconds: number | bigint, offset: number): string {
  if (typeof seconds === 'bigint' || Math.abs(seconds) > maxSeconds) {
    throw new ProblemError('outOfRange', offset);
  }
  const day = Math.floor(seconds / secondsOfDay);
  if (day !== lastDate.day) {
    lastDate = { day, text: dateOf(day) };
  }
  const second = seconds - day * secondsOfDay;
  const minute = Math.floor(second / 60);
  return `${lastDate.text}T${twoDigits(Math.floor(minute / 60))}:${twoDigits(minute % 60)}:${twoDigits(second % 60)}`;
}

/** Formats a date without `toISOString`, which takes as long as decoding the rest of an object's metadata. */
function dateOf(day: number): string {
  const date = new Date(day * secondsOfDay * 1000);
  const year = date.getUTCFullYear();
  const yearText = year >= 0 ? String(year).padStart(4, '0') : String(year);
  return `${yearText}-${twoDigits(date.getUTCMonth() + 1)}-${twoDigits(date.getUTCDate())}`;
}

function twoDigits(value: number): string {
  return value < 10 ? `0${value}` : String(value);
}

/** Formats a duration as Go's time.Duration.String does: `1h30m0s`, `1.5s`, `100ms`. */
export function formatDuration(nanoseconds: number | bigint): string {
  const total = BigInt(nanoseconds);
  if (total === 0n) {
    return '0s';
  }
  const sign = total < 0n ? '-' : '';
  const size = total < 0n ? -total : total;
  if (size < 1_000n) {
    return `${sign}${size}ns`;
  }
  if (size < 1_000_000n) {
    return `${sign}${decimal(size, 1_000n)}µs`;
  }
  if (size < 1_000_000_000n) {
    return `${sign}${decimal(size, 1_000_000n)}ms`;
  }
  const minutes = size / 60_000_000_000n;
  const seconds = `${decimal(size % 60_000_000_000n, 1_000_000_000n)}s`;
  if (minutes === 0n) {
    return sign + seconds;
  }
  return minutes < 60n ? `${sign}${minutes}m${seconds}` : `${sign}${minutes / 60n}h${minutes % 60n}m${seconds}`;
}

function decimal(value: bigint, unit: bigint): string {
  const digits = String(value % unit)
    .padStart(String(unit).length - 1, '0')
    .replace(/0+$/, '');
  return `${value / unit}${digits === '' ? '' : `.${digits}`}`;
}

/** What Go's encoding/json prints for fields that were never set: the zero values of the struct behind a message. */

type MutableObject = Record<string, JsonValue>;

/**
 * Adds the fields that Go prints even if nothing was written. Skips message fields, which Go always writes: if one is
 * absent, the release that wrote the object does not have that field.
 */
export function printAbsent(type: MessageType, object: MutableObject): void {
  for (const field of type.alwaysPrinted) {
    if (object[field.name] === undefined && !(field.type === 'message' && field.whenAbsent === 'zero')) {
      object[field.name] = field.whenAbsent === 'null' ? null : zeroOf(field);
    }
  }
}

/** Returns what Go prints for a value that was never set. */
export function zeroOf(field: FieldType): JsonValue {
  switch (field.type) {
    case 'string':
    case 'bytes':
      return '';
    case 'bool':
      return false;
    case 'int32':
    case 'int64':
    case 'double':
    case 'IntOrString':
      return 0;
    case 'Quantity':
      return '0';
    case 'Duration':
      return '0s';
    case 'message': {
      const object: MutableObject = {};
      if (field.message) {
        printAbsent(field.message, object);
        return field.message.json === 'object' ? object : onlyField(field.message, object);
      }
      return object;
    }
    default:
      return null;
  }
}

/**
 * Returns the JSON of a message that is printed as one of its fields. A list takes precedence over a message, and a
 * message over a scalar. Null if no field is set.
 */
export function onlyField(type: MessageType, object: MutableObject): JsonValue {
  let chosen: JsonValue = null;
  for (const shape of ['plain', 'message', 'list']) {
    for (const field of type.fields) {
      const value = field && object[field.name];
      if (classifyField(field) === shape && value !== undefined && value !== null) {
        chosen = value;
      }
    }
  }
  return chosen;
}

function classifyField(field: FieldType | undefined): 'plain' | 'message' | 'list' {
  if (field?.shape === 'list') {
    return 'list';
  }
  return field?.message ? 'message' : 'plain';
}

/** Returns the JSON of a list that was set, but has no elements, if that differs from one that was never set: null. */
export function emptyList({ isPointer, message }: FieldType): JsonValue | undefined {
  if (!isPointer || message?.json !== 'list') {
    return undefined;
  }
  return message.fields[1]?.shape === 'list' ? [] : {};
}

/** Returns true for scalar values that `omitempty` omits. */
export function isZero(value: JsonValue): boolean {
  return value === '' || value === 0 || value === false || value === null;
}
