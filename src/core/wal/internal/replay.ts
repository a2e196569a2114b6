/**
 * Applies the requests of a log as a server does (etcd-io/etcd, server/etcdserver/txn and apply,
 * server/lease/lessor.go, server/storage/mvcc). The log has the requests, but not their results and revisions.
 */

import { isMainThread } from 'node:worker_threads';
import { compareBytes } from '../../base/bytes';
import { getOrCreate } from '../../base/collections';
import { EtcdscopeError } from '../../base/errors';
import {
  isResult,
  type LoggedCompare,
  type LoggedKeys,
  type LoggedOperation,
  type LoggedPut,
  type LoggedRequest,
  type LoggedTransaction,
  type Span,
} from './loggedRequest';
import { deletionCauses, earlierRow, type RecordedRows, type ValuePlace } from './recordedRows';
import { type KeyBytes, ReplayedKeys } from './replayedKeys';

/** The file of the log that contains a request. */
export interface RequestSource extends KeyBytes {
  /** Its number among the files with values, see `recordedRows.ts`. */
  readonly source: number;
}

/**
 * The keys and the bytes of values to compare in transactions. Kubernetes compares one revision in each, but each
 * transaction of a small log can compare all keys. The main thread makes only as many comparisons as take it a fraction
 * of a second.
 */
export const maxCompared = isMainThread ? 2 ** 20 : 2 ** 32;

export class Replay {
  readonly keys = new ReplayedKeys();
  readonly leases = new ReplayedLeases();
  /** The revision of the last write, and of the last compaction. A new store is at revision 1. */
  revision = 1n;
  compactRevision = -1n;
  /** True if the last request has failed only because of one of its reads. */
  hasFailedRead = false;
  /** The number of changes by the current request. All of them have the same revision. */
  private changes = 0;
  private compared = 0;

  constructor(
    readonly rows: RecordedRows,
    /** Returns the value of a row. */
    private readonly readValue: (row: number) => Uint8Array,
  ) {}

  /** Applies a request that has passed `judgeRequest`, after `provideLeases`. */
  apply(request: LoggedRequest, source: RequestSource): void {
    this.changes = 0;
    this.hasFailedRead = false;
    switch (request.kind) {
      case 'put':
      case 'delete':
        this.perform([request], source);
        break;
      case 'transaction':
        this.perform(this.branchOf(request, source), source);
        break;
      case 'compact':
        if (request.revision > this.compactRevision && request.revision <= this.revision) {
          this.compactRevision = request.revision;
        }
        break;
      case 'revoke':
        this.revoke(request.lease);
        break;
    }
    if (this.changes > 0) {
      this.revision++;
    }
  }

  /** Returns the keys whose last write named a lease. @throws EtcdscopeError `snapshot.tooLarge`. */
  leasedKeys(lease: bigint): number[] {
    const keys = this.leases.keysWith(lease);
    this.countCompared(keys.length);
    return keys.filter(key => this.rows.lease[this.keys.rowOf(key) ?? -1] === lease);
  }

  /** Performs all operations or none. */
  private perform(operations: readonly LoggedOperation[], source: RequestSource): void {
    const impossible = operations.filter(operation => !this.isPossible(operation, source));
    if (impossible.length > 0) {
      this.hasFailedRead = impossible.every(({ kind }) => kind === 'read');
      return;
    }
    for (const operation of operations) {
      if (operation.kind === 'put') {
        this.put(operation, source);
      } else if (operation.kind === 'delete') {
        this.delete([...this.keysIn(operation, source)], deletionCauses.deleteRequest);
      }
    }
  }

  /**
   * Returns the operations of a transaction in their order. All compares, also those of nested transactions, are made
   * before the first change.
   */
  private branchOf(transaction: LoggedTransaction, source: RequestSource): readonly LoggedOperation[] {
    const hasSucceeded = transaction.compares.every(compare => this.isTrue(compare, source));
    return (hasSucceeded ? transaction.success : transaction.failure).flatMap(operation =>
      operation.kind === 'transaction' ? this.branchOf(operation, source) : [operation],
    );
  }

  private isPossible(operation: LoggedOperation, source: RequestSource): boolean {
    if (operation.kind === 'read') {
      const { revision } = operation;
      return revision === 0n || (revision >= this.compactRevision && revision <= this.revision);
    }
    if (operation.kind !== 'put') {
      return true;
    }
    const { key, lease, keepsLease, keepsValue } = operation;
    const needsKey = keepsLease || keepsValue;
    return (
      (lease === 0n || this.leases.has(lease)) &&
      (!needsKey || this.keys.rowOf(this.keys.numberOf(source, key)) !== undefined)
    );
  }

  private put(put: LoggedPut, source: RequestSource): void {
    const { rows, keys } = this;
    const key = keys.numberOf(source, put.key);
    const before = keys.rowOf(key);
    const lease = put.keepsLease && before !== undefined ? (rows.lease[before] as bigint) : put.lease;
    const revision = this.revision + 1n;
    const row = rows.add({
      key,
      revision,
      createRevision: before === undefined ? revision : (rows.createRevision[before] as bigint),
      version: before === undefined ? 1n : nextVersion(rows.version[before] as bigint),
      lease,
      isLikely: before !== undefined && rows.isLikely[before] === 1,
      ...(put.keepsValue && before !== undefined ? this.sameValueAs(before) : placeOf(put.value, source)),
    });
    this.changes++;
    keys.put(key, row);
    this.leases.attach(lease, key);
  }

  /** Refers to the row that contains the value itself, so that no chain can become long. */
  private sameValueAs(row: number): ValuePlace {
    const { source, position } = this.rows;
    return { source: earlierRow, position: source[row] === earlierRow ? (position[row] as number) : row };
  }

  private delete(keys: readonly number[], cause: number): void {
    for (const key of keys) {
      const before = this.keys.rowOf(key);
      if (before !== undefined) {
        this.rows.addDeletion(key, this.revision + 1n, this.rows.isLikely[before] === 1, cause);
        this.changes++;
        this.keys.delete(key);
      }
    }
  }

  /** Deletes the keys whose last write named the lease, in the order of their bytes. */
  private revoke(lease: bigint): void {
    const keys = this.leasedKeys(lease);
    this.leases.revoke(lease);
    this.delete(
      keys.sort((a, b) => compareBytes(this.keys.bytesOf(a), this.keys.bytesOf(b))),
      deletionCauses.leaseEnd,
    );
  }

  private *keysIn({ key, rangeEnd }: LoggedKeys, source: RequestSource): Generator<number, void> {
    if (rangeEnd.end > rangeEnd.start) {
      const { bytes } = source;
      yield* this.keys.between(bytes.subarray(key.start, key.end), bytes.subarray(rangeEnd.start, rangeEnd.end));
      return;
    }
    const number = this.keys.numberOf(source, key);
    if (this.keys.rowOf(number) !== undefined) {
      yield number;
    }
  }

  private isTrue(compare: LoggedCompare, source: RequestSource): boolean {
    let isThere = false;
    for (const key of this.keysIn(compare, source)) {
      isThere = true;
      this.countCompared(1);
      if (!isResult(compare, this.difference(compare, this.keys.rowOf(key), source))) {
        return false;
      }
    }
    // A missing key has no value, but 0 for everything else.
    return isThere || (compare.target !== 'value' && isResult(compare, this.difference(compare, undefined, source)));
  }

  /** Returns a negative number if a row has less than what it is compared with. */
  private difference(compare: LoggedCompare, row: number | undefined, source: RequestSource): number {
    const { target, number, value } = compare;
    if (target === 'value') {
      if (row !== undefined && this.rows.lacksValue(row)) {
        // Clients compare with what they have read, and rarely in vain.
        return 0;
      }
      const stored = row === undefined ? new Uint8Array(0) : this.readValue(row);
      this.countCompared(stored.length);
      return compareBytes(stored, source.bytes.subarray(value.start, value.end));
    }
    const { revision, createRevision, version, lease } = this.rows;
    const column = { mod: revision, create: createRevision, version, lease }[target];
    const stored = row === undefined ? 0n : (column[row] as bigint);
    if (stored < number) {
      return -1;
    }
    return stored > number ? 1 : 0;
  }

  private countCompared(size: number): void {
    this.compared += size;
    if (this.compared > maxCompared) {
      throw new EtcdscopeError('snapshot.tooLarge', { compared: this.compared, limit: maxCompared });
    }
  }
}

/** The version of a key from before the log can be unknown: then it remains 0n. */
function nextVersion(version: bigint): bigint {
  return version === 0n ? 0n : version + 1n;
}

function placeOf({ start, end }: Span, { source }: RequestSource): ValuePlace {
  return { source, position: start, length: end - start };
}

/** More than any cluster has. */
const maxLeases = 2 ** 22;

/** The leases of a log, each with the keys that were attached to it. */
class ReplayedLeases {
  private readonly usable = new Set<bigint>();
  private readonly keys = new Map<bigint, Set<number>>();

  has(lease: bigint): boolean {
    return this.usable.has(lease);
  }

  grant(lease: bigint): void {
    if (this.usable.add(lease).size > maxLeases) {
      throw new EtcdscopeError('snapshot.tooLarge', { leases: maxLeases, limit: maxLeases });
    }
  }

  /** Sets whether puts can name a lease. It keeps its keys. */
  setUsable(lease: bigint, isUsable: boolean): void {
    if (isUsable) {
      this.grant(lease);
    } else {
      this.usable.delete(lease);
    }
  }

  attach(lease: bigint, key: number): void {
    if (lease !== 0n && (this.usable.has(lease) || this.keys.has(lease))) {
      getOrCreate(this.keys, lease, () => new Set()).add(key);
    }
  }

  /** Returns all keys that were written with a lease, also those that have changed since. */
  keysWith(lease: bigint): number[] {
    return [...(this.keys.get(lease) ?? [])];
  }

  revoke(lease: bigint): void {
    this.usable.delete(lease);
    this.keys.delete(lease);
  }
}
