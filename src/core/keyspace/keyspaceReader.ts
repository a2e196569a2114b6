/** The interfaces that read and write the keys of any store. */

import type { BatchLimits } from '../base/collections';
import type { KeyRange } from '../base/keyRange';
import type { CallOptions, KeyValue, RangeRequest, RangeResult } from '../base/keyValue';
import type { RevisionClock } from './revisionClock';

/**
 * The interface between stores and everything that displays, searches or checks keys. Code that takes a reader works on
 * live clusters and on snapshot files alike.
 *
 * Every call can throw an `EtcdscopeError`: `revision.compacted` and `revision.future` for a revision that cannot be
 * read, `cancelled` after the signal fires, and the errors of the source itself.
 */
export interface KeyspaceReader {
  /** True if keys can be missing, for example in a truncated snapshot file. */
  readonly isIncomplete?: boolean;

  /** The first revision of a write-ahead log at which it has all keys; 0n or absent if that is each one. */
  readonly completeSince?: bigint;

  /**
   * Present if the user can read only these parts of the keyspace, as far as is known. A range then omits all other
   * keys, so a key outside of these parts can exist although no range returns it.
   */
  readonly knownParts?: readonly Required<KeyRange>[] | undefined;

  /** Makes {@link knownParts} include these spans soon after the user is permitted to read them. */
  awaitGrant?(spans: readonly Required<KeyRange>[]): void;

  /** When revisions were written; only for a live cluster. */
  readonly clock?: RevisionClock | undefined;

  /**
   * Returns when a revision was written, in milliseconds since 1970, if the file records that. Only incremental backups
   * do.
   */
  recordedTimeOf?(revision: bigint): number | undefined;

  /**
   * The prefixes of the API servers that are known to use this store, see `EtcdPrefixes`. All readers of a store share
   * one set, which grows when a search finds more. A reader that wraps a different one must pass it on.
   */
  readonly etcdPrefixes?: Set<string> | undefined;

  range(request: RangeRequest, options?: CallOptions): Promise<RangeResult>;

  /**
   * Reads several ranges at one revision. The results are in the order of the requests.
   * Accepts at most {@link maxRangesTogether} ranges: the number of operations that etcd allows in a transaction by
   * default.
   */
  ranges(requests: readonly RangeRequest[], options?: CallOptions): Promise<readonly RangeResult[]>;

  /**
   * Yields the keys of a range in key order, much faster than {@link range}. Never throws, but can end early, also
   * before the first key: then read the rest with {@link range}, which reports what is wrong. Only for sources that
   * have such a request.
   */
  stream?(request: RangeRequest, options?: CallOptions): AsyncIterable<readonly KeyValue[]>;

  /**
   * Yields all current keys with their values, each once, in any order. Only for sources in which that is much faster
   * than reading ranges. The values of a page are valid until the next one is requested.
   */
  scan?(options?: CallOptions): AsyncIterable<ScannedPage>;

  /** Yields what each key takes, in key order. Only for sources that also know it of older revisions. */
  sizes?(options?: CallOptions): AsyncIterable<readonly KeySize[]>;
}

/** What a key takes, with all of its revisions. */
export interface KeySize {
  readonly key: Uint8Array;
  /** The size of the key and its value; 0 if it is deleted. */
  readonly bytes: number;
  /** Writes since the key was created. */
  readonly writes: number;
  /** The size of its older revisions, and of its deletions. */
  readonly past: number;
  readonly isDeleted?: boolean;
}

export interface ScannedPage {
  readonly keyValues: readonly KeyValue[];
  readonly revision: bigint;
  /** The number of all keys. */
  readonly total: number;
}

/**
 * Bytes of keys to request together. etcd permits requests of 1.5 MiB by default (--max-request-bytes), and a key can
 * have almost as much.
 */
export const maxKeyBytesTogether = 512 * 1024;

/** The default of etcd's --max-txn-ops (etcd-io/etcd, server/embed/config.go, DefaultMaxTxnOps). */
export const maxRangesTogether = 128;

interface WriteOptions extends CallOptions {
  /**
   * The `mod_revision` that the key must still have, or 0n if the key must not exist. If it is different, nothing is
   * written and `key.conflict` is thrown. Omit it to write unconditionally.
   */
  readonly expectedModRevision?: bigint;
  /**
   * The stored value of the key at that revision. Pass it whenever you have read the value: after a restore from a
   * backup, the same revision can have a different value. In this case, `cluster.replaced` is thrown.
   */
  readonly expectedValue?: Uint8Array | undefined;
}

interface PutOptions extends WriteOptions {
  /** Attaches the key to this lease. If omitted, the key keeps its current lease. */
  readonly lease?: bigint;
}

interface DeleteRangeOptions extends CallOptions {
  /** Throws `key.conflict` if a key of the range was created or changed after this revision. */
  readonly unchangedSince?: bigint;
  /** The number of keys, which determines how long the deletion can take. */
  readonly count?: number;
}

/**
 * Writes keys; only a live cluster can do this. Every write is one transaction. Throws `store.readOnly` before any call
 * if writing is disabled.
 */
export interface KeyWriter {
  /** Writes a value. Returns the revision of the store after the write. */
  put(key: Uint8Array, value: Uint8Array, options?: PutOptions): Promise<{ readonly revision: bigint }>;

  /**
   * Deletes a range of keys. Throws `cluster.replaced` if the cluster was restored or replaced since this connection
   * first read from it.
   */
  deleteRange(
    range: Required<KeyRange>,
    options?: DeleteRangeOptions,
  ): Promise<{ readonly revision: bigint; readonly deleted: number }>;
}

/** Returns true if keys can be missing at a revision. */
export function isIncompleteAt({ isIncomplete, completeSince = 0n }: KeyspaceReader, revision: bigint): boolean {
  return isIncomplete === true || revision < completeSince;
}

/** Returns a reader that reads the keyspace at a revision and reports it as the current one. */
export function readerAtRevision(reader: KeyspaceReader, revision: bigint): KeyspaceReader {
  return {
    isIncomplete: isIncompleteAt(reader, revision),
    etcdPrefixes: reader.etcdPrefixes,
    range: async (request, options) => ({ ...(await reader.range({ ...request, revision }, options)), revision }),
    ranges: async (requests, options) => {
      const results = await reader.ranges(
        requests.map(request => ({ ...request, revision })),
        options,
      );
      return results.map(result => ({ ...result, revision }));
    },
  };
}

/** The limits of the keys that one call of `ranges` reads. */
export const multiRangeLimits: BatchLimits<{ readonly key: Uint8Array }> = {
  maxItems: maxRangesTogether,
  maxSize: maxKeyBytesTogether,
  sizeOf: ({ key }) => key.length,
};

/** The keys whose values are read in one transaction, if nothing is known about them. They can have 24 MiB. */
export const keysPerTransaction: BatchLimits<{ readonly key: Uint8Array }> = { ...multiRangeLimits, maxItems: 16 };
