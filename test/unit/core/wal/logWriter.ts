/**
 * Writes files in the format of etcd's write-ahead log. What it writes is what real servers write: see
 * test/integration/snapshot.
 */
import { crc32c } from '#core/base/checksums';

/** Fields of a protobuf message: numbers, and bytes or nested messages. */
export type Fields = Readonly<Record<number, number | Uint8Array | readonly Uint8Array[]>>;

export function message(fields: Fields): Uint8Array {
  const parts: Uint8Array[] = [];
  for (const [field, value] of Object.entries(fields)) {
    if (typeof value === 'number') {
      parts.push(varint(Number(field) * 8), varint(value));
    } else {
      for (const each of value instanceof Uint8Array ? [value] : value) {
        parts.push(varint(Number(field) * 8 + 2), varint(each.length), each);
      }
    }
  }
  return Buffer.concat(parts);
}

function varint(value: number): Uint8Array {
  const bytes: number[] = [];
  let rest = value;
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) {
    bytes.push((rest % 0x80) + 0x80);
  }
  return Uint8Array.from([...bytes, rest]);
}

/** Collects the records of one file. */
export class LogWriter {
  private readonly parts: Uint8Array[] = [];

  /** @param sum The checksum of the files before it. */
  constructor(public sum = 0) {
    this.frame(message({ 1: 4, 2: sum }));
    this.record(1, message({ 1: 1, 2: 2 }));
  }

  record(type: number, data: Uint8Array): this {
    this.sum = crc32c(this.sum, data);
    this.frame(message({ 1: type, 2: this.sum, 3: data }));
    return this;
  }

  entry(index: number, request: Uint8Array, term = 2): this {
    return this.record(2, message({ 2: term, 3: index, 4: request }));
  }

  /** Adds a voting member. That of the log itself is 1. */
  addMember(index: number, member: number): this {
    return this.record(2, message({ 1: 1, 2: 2, 3: index, 4: message({ 1: 1, 2: 0, 3: member }) }));
  }

  commit(index: number): this {
    return this.record(3, message({ 1: 2, 2: 1, 3: index }));
  }

  /** Returns the file, with the zeros that etcd allocates in advance. */
  finish(zeros = 64): Uint8Array {
    return Buffer.concat([...this.parts, Buffer.alloc(zeros)]);
  }

  private frame(record: Uint8Array): void {
    const padding = (8 - (record.length % 8)) % 8;
    const head = Buffer.alloc(8);
    head.writeUInt32LE(record.length);
    head[7] = padding === 0 ? 0 : 0x80 + padding;
    this.parts.push(head, record, Buffer.alloc(padding));
  }
}

export function put(key: string, value: Uint8Array | string, fields: Fields = {}): Uint8Array {
  return message({ 1: Buffer.from(key), 2: Buffer.from(value), ...fields });
}

/** A request of the API server: it writes a key that still has a revision, 0 for none. */
export function guardedPut(key: string, revision: number, value: Uint8Array | string): Uint8Array {
  const compare = message({ 2: 2, 3: Buffer.from(key), 6: revision });
  return message({ 1: 9, 6: message({ 1: compare, 2: message({ 2: put(key, value) }) }) });
}
