/** A live cluster. */

import { LRUCache } from 'lru-cache';
import { Emitter } from '../base/emitter';
import { EtcdscopeError, throwUnless } from '../base/errors';
import type { KeyRange } from '../base/keyRange';
import { prefixRange } from '../base/keyRange';
import type { CallOptions, KeyValue, RangeRequest, RangeResult } from '../base/keyValue';
import type { Deletions, DeletionsOptions } from '../keyspace/deletedKeys';
import { keyText } from '../keyspace/keyText';
import type { PastValues, PastValuesOptions } from '../keyspace/pastValues';
import type { RevisionClock } from '../keyspace/revisionClock';
import type { ReadWrites, TakeWrite, WriteSpan } from '../keyspace/writeHistory';
import type { HistoryMark } from './historyMark';
import { AccessControl } from './internal/accessControl';
import type { CallSettings, Cluster } from './internal/cluster';
import type { ClusterHistory } from './internal/clusterHistory';
import { isHistoryContinued } from './internal/clusterHistory';
import { memberListMethod, statusMethod } from './internal/clusterMessages';
import type { GuardedResult } from './internal/guardedWrites';
import { GuardedWrites, latestOf, type TogetherOptions } from './internal/guardedWrites';
import type {
  Comparison,
  PutRequest,
  TransactionRequest,
  TransactionResponse,
  WireRangeRequest,
} from './internal/keyValueMessages';
import {
  deleteRangeMethod,
  rangeMethod,
  rangeOf,
  rangeResult,
  readTransactionMethod,
  sharingRangeMethod,
  transactionMethod,
} from './internal/keyValueMessages';
import { isLost, sendOnce } from './internal/lostResponse';
import { Maintenance } from './internal/members/maintenance';
import { maxOperations } from './internal/operationLimit';
import { streamRange } from './internal/rangeStream';
import type { UserPermissions } from './internal/userPermissions';
import { readUserPermissions } from './internal/userPermissions';
import { Replays } from './internal/watch/replayLimiter';
import { watchCluster } from './internal/watch/watchCluster';
import { Leases } from './leases';
import type { GuardedWrite, LostWrite } from './lostWrite';
import type { MemberAccess } from './memberAccess';
import type { ClusterMember, MemberStatus } from './memberStatus';
import type { WatchOptions, WatchUpdate } from './watchKeys';
import { writerKey } from './writerKey';

/** All values are in milliseconds. */
export interface Timeouts {
  /** The time to connect to a member. Defaults to 5000. */
  readonly connect?: number;
  /** For a call about one key or one member. Defaults to 10,000. */
  readonly call?: number;
  /** For a call about a range of keys, which can be large. Defaults to 60,000. */
  readonly range?: number;
  /**
   * The time that a watch waits for a message before it checks the member, which then has the same time to respond.
   * Defaults to 5000.
   */
  readonly watch?: number;
}

/** The state of a key that a write is based on. */
export interface ExpectedState extends Pick<GuardedWrite, 'expectedValue'> {
  /** Write only if the key was last modified at this revision; 0n for "only if the key does not exist". */
  readonly expectedModRevision?: bigint;
}

/** The state that a key must have to be written, and its lease. */
export interface PutOptions extends CallOptions, ExpectedState {
  /** Attaches the key to this lease, 0n for none. If omitted, the key keeps its current lease. */
  readonly lease?: bigint;
}

/** The result of a successful write of one key. */
export interface PutResult {
  /** The new mod revision of the key. */
  readonly revision: bigint;
  /** True if the key did not exist before. */
  readonly isNew: boolean;
}

/** The state that a key must have to be deleted. */
export interface DeleteOptions extends CallOptions, ExpectedState {}

/** The condition for deleting a range, and its expected size. */
export interface DeleteRangeOptions extends CallOptions {
  /**
   * Delete only if no key of the range was created or modified after this revision: that of the response on which the
   * user based the decision.
   */
  readonly unchangedSince?: bigint;
  /** The number of keys, if it is known. The more there are, the longer the deletion can take. */
  readonly count?: number;
}

/** The number of deleted keys, and the revision of the deletion. */
export interface DeleteResult {
  readonly deleted: number;
  /** The keys are deleted at this revision, and can be read at the one before. */
  readonly revision: bigint;
}

/** Selects the member for {@link EtcdStore.status}. */
export interface StatusOptions extends CallOptions {
  /** One of the store's {@link EtcdStore.endpoints}. Defaults to any member. */
  readonly endpoint?: string;
}

type WriteSettings = Pick<CallSettings, 'signal' | 'isCritical'> & {
  /** Milliseconds that the write can take longer than others. */
  readonly allowance?: number;
};

/** Keys that a slow cluster deletes in a millisecond. */
const minDeletedPerMillisecond = 5;

/**
 * The maximum number of transactions of one unconditional write, if a different client keeps creating and deleting the
 * key.
 */
const maxPutAttempts = 10;

/** The maximum number of revisions to remember that this connection wrote. */
const maxWritten = 1000;

/** The maximum number of changed keys that a refused deletion counts, for its facts. */
const maxChangedKeys = 1000;

/**
 * A live cluster.
 *
 * In addition to the errors that a method documents, each method throws: `connection.…` and `tls.…` if no member can be
 * reached, `auth.…`, `call.timeout`, `cluster.noLeader`, `cluster.tooManyRequests`, `message.tooLarge` for a response
 * over the limit, `cancelled` after the signal fires. Fact `endpoint` names the member. A write that may or may not
 * have gone through has fact `outcome: 'unknown'`. After the cluster was restored from a backup, or replaced by a
 * different one, every call throws `cluster.replaced`: data that was read before is outdated, and so is a write that is
 * based on it.
 */
export class EtcdStore {
  /** True for kine, which can only be read and watched: see `KineStore`. */
  readonly isKine: boolean = false;
  /** See {@link permitStaleReads}. */
  mayBeStale = false;
  readonly maintenance: Maintenance;
  readonly leases: Leases;
  readonly access: AccessControl;
  private readonly written = new LRUCache<bigint, true>({ max: maxWritten });
  private readonly guardedWrites: GuardedWrites;
  private readonly lostWrites = new Emitter<LostWrite>();
  private readonly replays = new Replays(this, options => this.watchWhole(options));

  /** Fires with the number of revisions before a watch begins that delays the writes of its member. */
  readonly onWillReplay = this.replays.onWillReplay;

  /** Fires when a conditional write fails because the cluster did not confirm it in time. */
  readonly onDidLoseWrite = this.lostWrites.event;

  constructor(
    private readonly cluster: Cluster,
    readonly isReadOnly: boolean,
    private readonly timeouts: Required<Timeouts>,
    /** For calls to individual members. */
    readonly memberAccess: MemberAccess,
    readonly etcdPrefixes: Set<string>,
    private readonly username?: string,
  ) {
    this.guardedWrites = new GuardedWrites(this, cluster.history, this.transact.bind(this), timeouts.call, write =>
      this.lostWrites.fire(write),
    );
    this.maintenance = new Maintenance(memberAccess.change.bind(memberAccess), isReadOnly);
    this.access = new AccessControl(
      cluster,
      timeouts.call,
      operation => this.checkWritable(operation),
      () => this.user,
    );
    this.leases = new Leases(
      async ({ signal, ...options }) => {
        const { typedClients } = await import('./internal/typedClients');
        const settings = { timeoutMilliseconds: this.timeouts.call, signal };
        return typedClients((method, request) => this.cluster.call(method, request, settings), options);
      },
      operation => this.checkWritable(operation),
      timeouts.call,
    );
  }

  /** See {@link writerKey}. */
  get [writerKey](): EtcdStore {
    return this;
  }

  /** @throws {EtcdscopeError} `call.unsupported` for kine, which has no members, leases or maintenance. */
  requireEtcd(): void {
    if (this.isKine) {
      throw new EtcdscopeError('call.unsupported', { reason: 'kine', endpoint: this.endpoints[0] });
    }
  }

  /** Returns true if this connection wrote the revision, as far back as it remembers. */
  hasWritten(revision: bigint): boolean {
    return this.written.has(revision);
  }

  /** As `scheme://host:port`. */
  get endpoints(): readonly string[] {
    return this.cluster.endpoints;
  }

  /** When revisions were written, as far as the responses on this connection show it. */
  get clock(): RevisionClock {
    return this.cluster.history.clock;
  }

  /** Reports when the cluster was restored or replaced. */
  get history(): Pick<ClusterHistory, 'known' | 'onDidEnd' | 'end'> {
    return this.cluster.history;
  }

  /**
   * Returns false if the cluster was restored or replaced since a connection had this mark, possibly in an earlier
   * window.
   */
  continues(mark: HistoryMark, { key }: Pick<KeyRange, 'key'>, { signal }: CallOptions = {}): Promise<boolean> {
    const settings = { timeoutMilliseconds: this.timeouts.call, signal };
    return isHistoryContinued(mark, (method, request) => this.cluster.call(method, request, settings), key);
  }

  /** True if a user name is configured but authentication is disabled: etcd then permits everything to everyone. */
  get isAuthenticationDisabled(): boolean {
    return this.cluster.authentication.isNotEnabled;
  }

  /** @throws {EtcdscopeError} `revision.compacted`, `revision.future` with fact `revision`. */
  async range(request: RangeRequest, options: CallOptions = {}): Promise<RangeResult> {
    checkKey(request.key);
    const method = request.sharesMemory ? sharingRangeMethod : rangeMethod;
    const response = await this.cluster.call(method, this.withConsistency(request), {
      ...this.settings(request.rangeEnd, options),
      facts: { revision: request.revision },
    });
    return rangeResult(response, response.header.revision);
  }

  /**
   * Reads at most 128 ranges at one revision: in one transaction, unless the server refuses that. The results are in
   * the order of the requests.
   * @throws {EtcdscopeError} as {@link range}; `request.tooLarge` for too many ranges.
   */
  async ranges(requests: readonly RangeRequest[], options: CallOptions = {}): Promise<readonly RangeResult[]> {
    if (requests.length > maxOperations) {
      throw new EtcdscopeError('request.tooLarge', { operations: requests.length, limit: maxOperations });
    }
    for (const { key } of requests) {
      checkKey(key);
    }
    return this.cluster.operationLimit.read(
      requests.map(each => this.withConsistency(each)),
      async some => {
        const response = await this.cluster.call(readTransactionMethod, some, {
          timeoutMilliseconds: this.timeouts.range,
          signal: options.signal,
          facts: { revision: some.find(request => request.revision !== undefined)?.revision },
        });
        return some.map((_, index) => rangeResult(rangeOf(response, index), response.header.revision));
      },
    );
  }

  /**
   * Returns how many of some operations the server accepts in one transaction (--max-txn-ops).
   * @param key Any key that the user can read.
   */
  findOperationLimit(key: Uint8Array, wanted: number, { signal }: CallOptions = {}): Promise<number> {
    const settings = { timeoutMilliseconds: this.timeouts.range, signal };
    return this.cluster.operationLimit.find(wanted, operations =>
      this.cluster.call(readTransactionMethod, Array(operations).fill({ key, countOnly: true }), settings),
    );
  }

  /**
   * Returns false if the server would refuse a write of this size (--max-request-bytes). It refuses any message that is
   * 512 KiB larger (etcd-io/etcd, server/config, MaxRequestBytesWithOverhead), so a read of that size shows it.
   */
  async acceptsRequest(key: Uint8Array, bytes: number, options: CallOptions = {}): Promise<boolean> {
    // A server with a lower limit is rare, and refuses the write itself.
    if (bytes < 1024 * 1024) {
      return true;
    }
    try {
      await this.range({ key, rangeEnd: new Uint8Array(bytes + 512 * 1024), countOnly: true }, options);
      return true;
    } catch (error) {
      throwUnless(error, 'request.tooLarge', 'auth.permissionDenied');
      return error.code === 'auth.permissionDenied';
    }
  }

  /**
   * Makes all further reads serializable: one member answers them, also without a quorum. Never base a write on them.
   */
  permitStaleReads(): void {
    this.mayBeStale = true;
  }

  private withConsistency(request: RangeRequest): WireRangeRequest {
    return this.mayBeStale ? { ...request, isSerializable: true } : request;
  }

  /** See `KeyspaceReader.stream`. */
  stream(request: RangeRequest, { signal }: CallOptions = {}): AsyncIterable<readonly KeyValue[]> {
    return streamRange(this.cluster, this.withConsistency(request), {
      signal,
      timeoutMilliseconds: this.timeouts.call,
    });
  }

  /**
   * Returns one key, at the current or a given revision; undefined if it does not exist.
   * @throws {EtcdscopeError} as {@link range}.
   */
  async get(
    key: Uint8Array,
    { revision, signal }: CallOptions & { readonly revision?: bigint } = {},
  ): Promise<KeyValue | undefined> {
    const { keyValues } = await this.range({ key, revision }, { signal });
    return keyValues[0];
  }

  /**
   * Returns one key as a single member has it, which requires no quorum. The value can be outdated.
   * @throws {EtcdscopeError} as {@link range}.
   */
  async getWithoutQuorum(key: Uint8Array, { signal }: CallOptions = {}): Promise<KeyValue | undefined> {
    checkKey(key);
    const request = { key, isSerializable: true };
    const response = await this.cluster.call(rangeMethod, request, this.settings(undefined, { signal }));
    return rangeResult(response, response.header.revision).keyValues[0];
  }

  /**
   * Writes one key in a transaction, so that the key cannot change between the comparison and the write, and its lease
   * is kept.
   * @throws {EtcdscopeError} `key.conflict` with facts `expected` and `actual` mod revision: nothing was written;
   * `store.readOnly`, `lease.notFound`, `request.tooLarge`, `cluster.noSpace`.
   */
  async put(key: Uint8Array, value: Uint8Array, options: PutOptions = {}): Promise<PutResult> {
    this.checkWritable('put');
    checkKey(key);
    const { expectedModRevision, expectedValue, lease } = options;
    if (expectedModRevision === undefined) {
      return this.putInAnyCase(key, value, options);
    }
    const write = { key, value, expectedModRevision, expectedValue, lease };
    return { revision: await this.writeExpected(write, options), isNew: expectedModRevision === 0n };
  }

  /**
   * Overwrites the key if it exists, otherwise creates it, each in a separate transaction. A single transaction with
   * both branches would contain the value twice and reach etcd's request size limit at half the size.
   */
  private async putInAnyCase(key: Uint8Array, value: Uint8Array, options: PutOptions): Promise<PutResult> {
    for (let attempt = 1; ; attempt++) {
      const isNew = attempt % 2 === 0;
      const { header, succeeded } = await this.transact(
        {
          comparisons: [{ key, target: 'createRevision', relation: isNew ? 'equal' : 'greater', revision: 0n }],
          success: [{ put: putRequest(key, value, options, isNew) }],
        },
        options,
      );
      if (succeeded) {
        return { revision: header.revision, isNew };
      }
      if (attempt === maxPutAttempts) {
        throw new EtcdscopeError('key.conflict', { reason: 'createdAndDeleted', attempts: attempt });
      }
    }
  }

  /**
   * Deletes one key. `deleted` is 0 if it did not exist.
   * @throws {EtcdscopeError} `key.conflict` as {@link put}, with `actual` 0n if the key no longer exists;
   * `store.readOnly`.
   */
  async delete(key: Uint8Array, options: DeleteOptions = {}): Promise<DeleteResult> {
    this.checkWritable('delete');
    checkKey(key);
    const { expectedModRevision, expectedValue } = options;
    if (expectedModRevision === undefined) {
      const settings = { timeoutMilliseconds: this.timeouts.call, signal: options.signal };
      const { header, deleted } = await this.cluster.call(deleteRangeMethod, { key }, settings);
      this.written.set(header.revision, true);
      return { deleted, revision: header.revision };
    }
    const revision = await this.writeExpected({ key, expectedModRevision, expectedValue }, options);
    return { deleted: expectedModRevision === 0n ? 0 : 1, revision };
  }

  /**
   * Deletes all keys of a range at once, after checking that the cluster still has the history that they were read
   * from.
   * @throws {EtcdscopeError} `key.conflict` if keys were created or modified since: nothing was deleted. Facts:
   * `expected` (the given revision), `actual` (the newest mod revision among them), `changed` (their number, counted up
   * to 1000); `store.readOnly`.
   */
  async deleteRange(range: KeyRange, options: DeleteRangeOptions = {}): Promise<DeleteResult> {
    this.checkWritable('deleteRange');
    checkKey(range.key);
    const { unchangedSince, count = 0, signal } = options;
    const allowance = count / minDeletedPerMillisecond;
    if (unchangedSince === undefined) {
      const { header, deleted } = await this.cluster.call(
        deleteRangeMethod,
        range,
        this.settings(range.rangeEnd, { signal, isCritical: true }),
      );
      this.written.set(header.revision, true);
      return { deleted, revision: header.revision };
    }
    const nextRevision = unchangedSince + 1n;
    const isOld: Comparison = { ...range, target: 'modRevision', relation: 'less', revision: nextRevision };
    const request = {
      comparisons: [isOld],
      success: [{ deleteRange: range }],
      failure: [{ range: { ...range, keysOnly: true, minModRevision: nextRevision, limit: maxChangedKeys } }],
    };
    const since = latestOf(unchangedSince, this.history.known?.revision ?? 0n);
    const find = (reading?: CallOptions) => this.findDeletion(range, since, reading);
    const { conflict, ...result } = await sendOnce<DeleteResult & { readonly conflict?: EtcdscopeError }>(
      {
        send: async () => {
          const response = await this.transact(request, { signal, isCritical: true, allowance }, range.rangeEnd);
          const { revision } = response.header;
          if (response.succeeded) {
            return { deleted: response.results[0]?.deleted ?? 0, revision };
          }
          const changed = rangeOf(response, 0).keyValues;
          const actual = latestOf(...changed.map(({ modRevision }) => modRevision));
          const facts = { expected: unchangedSince, actual, changed: changed.length };
          return { deleted: 0, revision, conflict: new EtcdscopeError('key.conflict', facts) };
        },
        find: () => find({ signal }),
        isDone: ({ deleted }) => deleted > 0,
      },
      { signal, patience: this.timeouts.call + allowance },
    ).catch(error => {
      if (isLost(error)) {
        this.lostWrites.fire({ ranges: [range], find });
      }
      throw error;
    });
    if (conflict) {
      throw conflict;
    }
    return result;
  }

  /** Returns what was deleted if no key of a range is left that existed at a revision. */
  private async findDeletion(
    range: KeyRange,
    since: bigint,
    options: CallOptions = {},
  ): Promise<DeleteResult | undefined> {
    const now = await this.range({ ...range, keysOnly: true, limit: maxChangedKeys }, options);
    if (now.keyValues.some(({ createRevision }) => createRevision <= since)) {
      return undefined;
    }
    if (now.more) {
      // There can be older keys behind these.
      throw new EtcdscopeError('key.tooMany');
    }
    const { count } = await this.range({ ...range, countOnly: true, revision: since }, options);
    return count === 0 ? undefined : { deleted: count, revision: since + 1n };
  }

  /** Like {@link deleteRange}, for the keys that begin with `prefix`. An empty prefix deletes ALL keys. */
  deletePrefix(prefix: Uint8Array, options: DeleteRangeOptions = {}): Promise<DeleteResult> {
    return this.deleteRange(prefixRange(prefix), options);
  }

  /**
   * Writes different keys in one transaction: all of them, or none. Checks that the cluster still has the
   * history that the revisions come from.
   * @throws {EtcdscopeError} `request.tooLarge` for more keys than {@link findOperationLimit} has found, 128 by default, or if the server refuses their size (1.5 MiB together by
   * default); `store.readOnly`, `lease.notFound`, `cluster.noSpace`.
   */
  async writeTogether(
    writes: readonly GuardedWrite[],
    { signal, followsWrite }: TogetherOptions = {},
  ): Promise<GuardedResult> {
    this.checkWritable('writeTogether');
    for (const { key } of writes) {
      checkKey(key);
    }
    return writes.length === 0
      ? { conflicts: [] }
      : this.guardedWrites.write(writes, { isReported: true, followsWrite, signal });
  }

  /** Returns the status of a member. */
  status({ endpoint, signal }: StatusOptions = {}): Promise<MemberStatus> {
    const settings = { timeoutMilliseconds: this.timeouts.call, signal };
    return endpoint === undefined
      ? this.cluster.call(statusMethod, undefined, settings)
      : this.cluster.callMember(endpoint, statusMethod, undefined, settings);
  }

  /** Returns all members of the cluster, whether they are running or not. */
  async members(options: CallOptions = {}): Promise<readonly ClusterMember[]> {
    const settings = { timeoutMilliseconds: this.timeouts.call, signal: options.signal };
    return (await this.cluster.call(memberListMethod, undefined, settings)).members;
  }

  /** The user name, or else the common name of the client certificate, which etcd takes for it. */
  get user(): string | undefined {
    return this.username ?? this.memberAccess.clientCertificate?.subject;
  }

  /**
   * Returns the permissions of the user of this connection: the configured user, otherwise the one that etcd derives
   * from the name in the client certificate. Undefined if there is neither.
   */
  async permissions({ signal }: CallOptions = {}): Promise<UserPermissions | undefined> {
    const { user } = this;
    const settings = { timeoutMilliseconds: this.timeouts.call, signal };
    return user ? readUserPermissions(user, (method, name) => this.cluster.call(method, name, settings)) : undefined;
  }

  /**
   * Yields the changes to the keys of a range in batches and in order, without duplicate or missing events, even if
   * connections break, members fail or servers restart. The watch resumes automatically from the last revision, without
   * a limit on attempts, and reports that as `reconnecting` and `live`. It ends when the signal fires or the consumer
   * stops, and leaves nothing running. If the consumer lags, the server waits.
   *
   * @throws {EtcdscopeError} errors that a new attempt cannot solve: `revision.compacted` with facts `revision` (the
   * one to start or resume from) and, if the server reported it, `compactRevision`; `cluster.replaced` if the history
   * is no longer the one that was watched; `revision.tooFarBack` with a `revision` to start from instead;
   * `auth.permissionDenied`, `auth.failed`, `message.tooLarge`, `connection.closed`.
   */
  watch(options: WatchOptions): AsyncIterable<readonly WatchUpdate[]> {
    checkKey(options.key);
    // kine reports the version of an etcd, which says nothing about its progress.
    return this.isKine ? this.watchWhole({ ...options, endRevision: undefined }) : this.replays.watch(options);
  }

  private watchWhole(options: WatchOptions): AsyncIterable<readonly WatchUpdate[]> {
    const { watch, call } = this.timeouts;
    return watchCluster(this.cluster, options, { silent: options.silentMilliseconds ?? watch, answer: watch, call });
  }

  /** Returns true if the endpoint that calls go to is a gRPC proxy of etcd. */
  async isBehindGrpcProxy({ signal }: CallOptions = {}): Promise<boolean> {
    const { url } = this.cluster.preferredChannel.endpoint;
    const options = { timeoutMilliseconds: this.timeouts.call, signal };
    return !this.isKine && (await this.memberAccess.intermediaryAt(url, options))?.kind === 'grpcProxy';
  }

  /**
   * Returns the keys that were deleted below a prefix since the last compaction, at most in the last 50,000 revisions.
   */
  async deletions(prefix: Uint8Array, options: DeletionsOptions = {}): Promise<Deletions> {
    return (await import('./internal/historyReads')).liveDeletions(this, prefix, options);
  }

  /** See `WriteHistory`. Reads at most 50,000 revisions. */
  async readWrites(span: WriteSpan, take: TakeWrite): Promise<ReadWrites> {
    return (await import('./internal/historyReads')).liveWrites(this, span, take);
  }

  /**
   * Counts the values that are still stored, including those that were replaced or deleted since the last compaction.
   */
  async countPastValues(options: PastValuesOptions): Promise<PastValues> {
    return (await import('./internal/historyReads')).livePastValues(this, options);
  }

  /** Closes all connections. Pending calls reject with `connection.closed`. */
  close(): void {
    this.lostWrites.dispose();
    this.replays.dispose();
    this.memberAccess.close();
    this.cluster.close();
  }

  private async writeExpected(write: GuardedWrite, { signal }: CallOptions): Promise<bigint> {
    const { revision, conflicts } = await this.guardedWrites.write([write], { signal });
    if (revision === undefined) {
      throw new EtcdscopeError('key.conflict', {
        key: keyText(write.key),
        expected: write.expectedModRevision,
        actual: conflicts[0]?.modRevision,
      });
    }
    return revision;
  }

  private async transact(
    request: TransactionRequest,
    options: WriteSettings,
    rangeEnd?: Uint8Array,
  ): Promise<TransactionResponse> {
    const { comparisons = [], success, failure = [] } = request;
    const response = await this.cluster.operationLimit.send(
      Math.max(comparisons.length, success.length, failure.length),
      () => this.cluster.call(transactionMethod, request, this.settings(rangeEnd, options)),
    );
    if (response.succeeded) {
      this.written.set(response.header.revision, true);
    }
    return response;
  }

  private settings(rangeEnd: Uint8Array | undefined, { signal, isCritical, allowance = 0 }: WriteSettings) {
    const timeoutMilliseconds = (rangeEnd ? this.timeouts.range : this.timeouts.call) + allowance;
    return { timeoutMilliseconds, signal, isCritical };
  }

  /** Called before anything else, so that a read-only connection cannot write, whatever the UI does. */
  private checkWritable(operation: string): void {
    if (this.isReadOnly) {
      throw new EtcdscopeError('store.readOnly', {
        operation,
        endpoint: this.endpoints[0],
        ...(this.isKine && { reason: 'kine' }),
      });
    }
  }
}

/** etcd accepts no empty key: in a request, it means that the key is missing. */
function checkKey(key: Uint8Array): void {
  if (key.length === 0) {
    throw new EtcdscopeError('key.invalid', { reason: 'empty' });
  }
}

/** If no lease is requested, an existing key keeps its lease. A new key has none, and etcd would refuse to keep it. */
function putRequest(key: Uint8Array, value: Uint8Array, { lease }: PutOptions, isNew: boolean): PutRequest {
  return lease === undefined ? { key, value, ...(!isNew && { keepsLease: true }) } : { key, value, lease };
}
