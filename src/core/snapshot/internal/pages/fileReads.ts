import { readSync } from 'node:fs';
import { EtcdscopeError } from '../../../base/errors';

export interface JobFile {
  /** An open file descriptor, which all threads of the process share. */
  readonly file: number;
  /** Bytes. */
  readonly fileSize: number;
}

/**
 * Reads bytes from the file into `target` until it is full or the file ends. Returns the number of bytes read.
 * @throws EtcdscopeError `snapshot.unreadable` with fact `reason`, an errno code.
 */
export function readInto(file: number, position: number, target: Uint8Array): number {
  let done = 0;
  while (done < target.length) {
    const count = readOnce(file, position + done, target, done);
    if (count === 0) {
      break;
    }
    done += count;
  }
  return done;
}

function readOnce(file: number, position: number, target: Uint8Array, from: number): number {
  try {
    return readSync(file, target, from, target.length - from, position);
  } catch (cause) {
    throw unreadable(cause);
  }
}

/** Returns up to `length` bytes after `position`; fewer at the end of the file. */
export function readUpTo(file: number, position: number, length: number): Uint8Array {
  const target = new Uint8Array(length);
  return target.subarray(0, readInto(file, position, target));
}

/** Returns undefined if the file ends before that. */
export function readExactly(file: number, position: number, length: number): Uint8Array | undefined {
  const bytes = readUpTo(file, position, length);
  return bytes.length === length ? bytes : undefined;
}

/** Converts an error of the operating system to a typed error. */
export function unreadable(cause: unknown): EtcdscopeError {
  const reason = cause instanceof Error && 'code' in cause ? String(cause.code) : undefined;
  return new EtcdscopeError('snapshot.unreadable', { reason }, { cause });
}

/**
 * Reads a number as bbolt stores it: in the byte order of the host, which is little-endian on all platforms that etcd
 * supports.
 */
export function readUint16(bytes: Uint8Array, at: number): number {
  return (bytes[at] as number) | ((bytes[at + 1] as number) << 8);
}

export function readUint32(bytes: Uint8Array, at: number): number {
  return (
    ((bytes[at] as number) |
      ((bytes[at + 1] as number) << 8) |
      ((bytes[at + 2] as number) << 16) |
      ((bytes[at + 3] as number) << 24)) >>>
    0
  );
}

/** Returns a number. Values above 2^53 are inexact, but still exceed every limit with which they are compared. */
export function readUint64(bytes: Uint8Array, at: number): number {
  return readUint32(bytes, at) + readUint32(bytes, at + 4) * 2 ** 32;
}
