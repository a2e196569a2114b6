/** Reads and writes the small protobuf messages that etcd stores beside its keys: leases, alarms, users and roles. */

import { joinBytes } from '../../base/bytes';
import { ProblemError } from '../../base/decodingProblem';
import { readWireFields, WireReader, wireType } from '../../protobuf/wireReader';

interface ProtobufField {
  readonly number: number;
  /** The unsigned value of a varint; absent for bytes. */
  readonly value?: bigint;
  readonly bytes?: Uint8Array;
}

/**
 * The maximum number of fields in one message. etcd's own messages have fewer than ten, but a user has one field per
 * role.
 */
const maxFields = 10_000;

/** Returns the fields in order, as views into `message`; undefined if it is malformed. */
export function protobufFields(message: Uint8Array): readonly ProtobufField[] | undefined {
  const fields: ProtobufField[] = [];
  const reader = new WireReader(message);
  const isWhole = readWireFields(reader, 0, message.length, tag => {
    if (fields.length === maxFields) {
      throw new ProblemError('tooLarge', reader.position);
    }
    const number = tag >>> 3;
    switch (tag & 7) {
      case wireType.varint:
        fields.push({ number, value: BigInt.asUintN(64, BigInt(reader.int64())) });
        return true;
      case wireType.bytes:
        fields.push({ number, bytes: reader.content() });
        return true;
      default:
        return false;
    }
  });
  return isWhole ? fields : undefined;
}

/**
 * The fields of a message by their numbers. An absent field has its default, and so has each field of a malformed
 * message.
 */
export class SmallMessage {
  private readonly fields: readonly ProtobufField[];

  constructor(message: Uint8Array) {
    this.fields = protobufFields(message) ?? [];
  }

  get numbers(): readonly number[] {
    return this.fields.map(({ number }) => number);
  }

  /** Returns an unsigned number. */
  number(field: number): bigint {
    return this.fields.findLast(({ number }) => number === field)?.value ?? 0n;
  }

  bytes(field: number): Uint8Array {
    return this.repeated(field).at(-1) ?? new Uint8Array(0);
  }

  repeated(field: number): readonly Uint8Array[] {
    return this.fields.flatMap(({ number, bytes }) => (number === field && bytes ? [bytes] : []));
  }
}

/** Returns a message with these fields in this order. */
export function encodeFields(fields: readonly (readonly [field: number, value: bigint | Uint8Array])[]): Uint8Array {
  const varint = (value: bigint | number) => {
    const bytes = new Uint8Array(maxVarintBytes);
    return bytes.subarray(0, writeVarint(bytes, 0, value));
  };
  return joinBytes(
    fields.flatMap(([field, value]) =>
      typeof value === 'bigint'
        ? [varint(field * 8), varint(value)]
        : [varint(field * 8 + 2), varint(value.length), value],
    ),
  );
}

export const maxVarintBytes = 10;

/** Writes a 64-bit varint, and returns the position after it. */
export function writeVarint(target: Uint8Array, start: number, value: bigint | number): number {
  let at = start;
  let rest = Number(value);
  if (rest < 0 || rest > Number.MAX_SAFE_INTEGER) {
    // Only the IDs of leases are this large. Numbers are several times faster for all others.
    let large = BigInt.asUintN(64, BigInt(value));
    for (; large > 0xffff_ffffn; large >>= 7n) {
      target[at++] = Number(large & 0x7fn) | 0x80;
    }
    rest = Number(large);
  }
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) {
    target[at++] = (rest % 0x80) | 0x80;
  }
  target[at] = rest;
  return at + 1;
}
