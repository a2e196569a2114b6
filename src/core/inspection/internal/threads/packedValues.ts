/** How values are sent to the threads that work on them. */
import type { TaskOrder, TaskValue } from '../../valueTask';

/** The `workerData` of a thread. */
export interface ThreadSetup {
  readonly order: TaskOrder<unknown>;
  readonly memory: SharedArrayBuffer;
}

/** Where a batch is in the shared memory. The thread answers with one result for each of its values. */
export interface PackedBatch {
  readonly start: number;
  readonly count: number;
}

/** The lengths of the key and the value, and the lease. */
const headerBytes = 16;

export function packedSize({ key, value }: TaskValue): number {
  return headerBytes + key.length + value.length;
}

/** The memory must have room for the {@link packedSize} of all values. */
export function packValues(memory: SharedArrayBuffer, start: number, values: readonly TaskValue[]): PackedBatch {
  const bytes = Buffer.from(memory);
  const view = new DataView(memory);
  let at = start;
  for (const { key, value, lease } of values) {
    view.setUint32(at, key.length);
    view.setUint32(at + 4, value.length);
    view.setBigInt64(at + 8, lease);
    bytes.set(key, at + headerBytes);
    at += headerBytes + key.length;
    // V8 copies into shared memory byte by byte unless both sides are aligned, and `fill` does not.
    bytes.fill(value.length > 0 ? value : 0, at, at + value.length);
    at += value.length;
  }
  return { start, count: values.length };
}

export function unpackValues(memory: SharedArrayBuffer, { start, count }: PackedBatch): readonly TaskValue[] {
  const view = new DataView(memory);
  const values: TaskValue[] = [];
  for (let at = start; values.length < count; ) {
    const key = new Uint8Array(memory, at + headerBytes, view.getUint32(at));
    const value = new Uint8Array(memory, key.byteOffset + key.length, view.getUint32(at + 4));
    values.push({ key, value, lease: view.getBigInt64(at + 8) });
    at = value.byteOffset + value.length;
  }
  return values;
}
