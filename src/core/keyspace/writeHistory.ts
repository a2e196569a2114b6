/** The writes that a source knows of. */

import type { CallOptions, KeyValue } from '../base/keyValue';
import type { KeyEnd } from './deletedKeys';
import type { KeyspaceReader } from './keyspaceReader';
import type { Span } from './spans';

/**
 * A put or a deletion. The values of a file are read only on request, because most writes are classified by their keys
 * alone.
 */
export interface HistoryWrite {
  readonly key: Uint8Array;
  /** The key as a Latin-1 string, for use in maps. */
  readonly id: string;
  readonly revision: bigint;
  readonly action: 'created' | 'changed' | 'deleted';
  /** For a deletion, the lease that the key had. 0n for none. */
  lease(): bigint;
  /** Returns the previous state without its value; undefined for a new key, and if the source does not have it. */
  stateBefore?(): Pick<KeyValue, 'modRevision' | 'createRevision' | 'version' | 'lease'> | undefined;
  /** Returns the written value; undefined for a deletion, and if the source does not have it. */
  value(): Uint8Array | undefined;
  /** Returns the previous value; undefined for a new key, and if the source does not have it. */
  before(): Uint8Array | undefined;
}

export interface WriteSpan extends CallOptions {
  /** The revision of the state before the first write. Defaults to the oldest one that can be read. */
  readonly since?: bigint | undefined;
  /** The last revision. Defaults to the current one. */
  readonly until?: bigint | undefined;
  readonly prefix?: Uint8Array | undefined;
  /**
   * The keys that are needed: disjoint, and in key order. A source omits the writes of other keys if that saves work.
   * A cluster needs a watch for each span, see `chooseWatchedSpans`.
   */
  readonly within?: readonly Span[] | undefined;
  /** Called with the part of the work that is done, from 0 to 1. */
  readonly progress?: ((share: number) => void) | undefined;
}

/** Receives a write. If it returns a promise, a cluster waits for that before the next write. */
export type TakeWrite = (write: HistoryWrite) => unknown;

export interface ReadWrites {
  /**
   * The revision at which reading began. It is later than requested if the history was compacted, or if a limit was
   * reached.
   */
  readonly since: bigint;
  readonly until: bigint;
  /** Why writes of the requested span can be missing. `overtaken` means that a compaction came during the read. */
  readonly gap?: 'compacted' | 'limit' | 'overtaken' | 'unconfirmed' | undefined;
}

/**
 * A source of writes: the history of a cluster or a snapshot, a write-ahead log, or the difference of two keyspaces.
 * Its keys are those of the later one.
 */
export interface WriteHistory extends KeyspaceReader {
  /** True if each key has at most one write, and their order is not that of time. */
  readonly isDifference?: boolean;
  /** Returns what has deleted a key at a revision. Only a write-ahead log records that. */
  findRecordedEnd?(key: Uint8Array, revision: bigint): KeyEnd | undefined;
  /**
   * Passes each write to `take`, the oldest first.
   * @throws {EtcdscopeError} whatever reading throws; `cancelled`.
   */
  readWrites(span: WriteSpan, take: TakeWrite): Promise<ReadWrites>;
}

export function hasWriteHistory<Reader extends object>(reader: Reader): reader is Reader & WriteHistory {
  return 'readWrites' in reader;
}
