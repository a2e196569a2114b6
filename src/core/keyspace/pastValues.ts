/** The earlier values that a source still holds. */
import type { CallOptions } from '../base/keyValue';

export interface PastValuesOptions extends CallOptions {
  /** The prefixes of the keys to count. No prefix begins with another one. */
  readonly prefixes: readonly Uint8Array[];
  /** The newest revision to include. */
  readonly revision: bigint;
}

export interface PastValues {
  /**
   * The revision of the last compaction, 0n for none. Values that were replaced before it are no longer in the store.
   */
  readonly compactRevision: bigint;
  /**
   * For each prefix, in the given order: the number of values written up to the revision that are not encrypted at
   * rest, including the current ones.
   */
  readonly stored: readonly number[];
  /** The first {@link maxPastKeys} keys with such values, in the order in which they were found. */
  readonly keys: readonly Uint8Array[];
  /**
   * For each prefix: the number of additional values that remain in free pages of the file. Absent if those cannot be
   * read.
   */
  readonly freed?: readonly number[];
  /** The number of free pages whose content is no longer readable: they can contain parts of older values. */
  readonly fragments?: number;
  /** False if the server could not confirm that no event is missing: etcd before 3.4.31 and 3.5.13. */
  readonly isConfirmed: boolean;
}

export const maxPastKeys = 5000;

/** Collects different keys, up to a maximum number. */
export class PastKeys {
  private readonly keys = new Map<string, Uint8Array>();

  add(bytes: Uint8Array, start = 0, end = bytes.length): void {
    if (this.keys.size < maxPastKeys) {
      const name = Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start).toString('latin1');
      if (!this.keys.has(name)) {
        // The memory belongs to a page or a message.
        this.keys.set(name, new Uint8Array(bytes.subarray(start, end)));
      }
    }
  }

  list(): readonly Uint8Array[] {
    return [...this.keys.values()];
  }
}

/** A source that can read not only the current value of each key. */
export interface PastValuesReader {
  /** @throws {EtcdscopeError} whatever reading throws; `cancelled`. */
  countPastValues(options: PastValuesOptions): Promise<PastValues>;
}

export function hasPastValues(reader: object): reader is PastValuesReader {
  return 'countPastValues' in reader;
}
