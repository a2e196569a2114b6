import { equalBytes, startsWithBytes } from '../../core/base/bytes';
import { RecentMap } from '../../core/base/collections';
import type { Disposable } from '../../core/base/disposable';
import { Emitter } from '../../core/base/emitter';
import { EtcdscopeError, hasCode, isEtcdscopeError } from '../../core/base/errors';
import { type KeyRange, type KeyValue, prefixRange } from '../../core/base/keyValue';
import { Limiter } from '../../core/base/limiter';
import type { ValueCodec } from '../../core/changes';
import {
  type CompareProgress,
  compareKeyspaces,
  differenceOf,
  type KeyDifference,
} from '../../core/keyspace/compare/compareKeyspaces';
import { mappedKey, mappedReader, mappedSpans } from '../../core/keyspace/compare/prefixMapping';
import { deletedKeys, hasDeletions, hasRemnants, keysDeletedLater } from '../../core/keyspace/history/deletedKeys';
import type { TimeSpan } from '../../core/keyspace/history/revisionClock';
import type { KeyspaceReader } from '../../core/keyspace/keyspaceReader';
import { keyText } from '../../core/keyspace/keyText';
import { limitedReader } from '../../core/keyspace/limitedReader';
import type { Span } from '../../core/keyspace/partition';
import { commonParts } from '../../core/keyspace/readableKeyspace';
import { isInNamespace, isShortLived, type StoredNamespace } from '../../core/kubernetes/registryObjects';
import { loadChanges } from '../../core/lazy';
import { timeOfRevision } from '../history/revisionTimes';
import { hasTwoPrefixes, isOfOtherSide, mappingFrom } from './comparedPrefixes';
import { DifferenceList, type ListedDifference, maxListed } from './differenceList';
import { findsLackedKeys } from './lackedKeys';

export type ComparisonState =
  | { readonly kind: 'running' }
  | { readonly kind: 'done' }
  | { readonly kind: 'cancelled' }
  | { readonly kind: 'failed'; readonly error: EtcdscopeError };

type KeyChange = KeyRange & { readonly connectionId: string };

/** Minimum time between two progress updates, in milliseconds. */
const updateInterval = 400;
/** The number of changed keys whose values are read together. */
const maxWaiting = 64;

/** A single comparison. After it has run, it can compare keys again that this window writes to. */
export class Comparison implements Disposable {
  private readonly changes = new Emitter<void>();
  private readonly controller = new AbortController();
  /** Orders the reads, so that an older result of a key never replaces a newer one. */
  private readonly inOrder = new Limiter(1);
  /** Deleted keys that exist again, in case that is undone. */
  private readonly restored = new RecentMap<string, ListedDifference>(maxListed);
  private lastReportAt = 0;
  private searched: SearchedHistory | undefined;
  private parts: readonly Span[] | undefined;
  private currentState: ComparisonState = { kind: 'running' };
  private currentProgress: CompareProgress | undefined;

  readonly list = new DifferenceList();
  /** Fires when the state, the progress or the differences change. */
  readonly onDidChange = this.changes.event;

  constructor(
    readonly request: ComparisonRequest,
    private readonly reader: (connectionId: string) => Promise<KeyspaceReader>,
    private readonly codecs: Readonly<Record<Side, Pick<ValueCodec, 'plaintextOf'>>>,
    /** Returns what the user of a connection can read; undefined if that is everything. */
    private readonly partsOf: (connectionId: string) => Promise<readonly Span[] | undefined> = async () => undefined,
  ) {}

  /** True if not all keys could be compared, because the user cannot read them on both sides. */
  get isLimited(): boolean {
    return this.parts !== undefined;
  }

  get state(): ComparisonState {
    return this.currentState;
  }

  /** Absent until both sides have responded. */
  get progress(): CompareProgress | undefined {
    return this.currentProgress;
  }

  /** How far the search for deleted keys went back, once it is known. */
  get searchedHistory(): SearchedHistory | undefined {
    return this.searched;
  }

  /** Returns the revision at which a side is compared, if it is known yet. */
  revisionOf(side: Side): bigint | undefined {
    const { progress, request } = this;
    return side === 'left'
      ? (progress?.leftRevision ?? request.left.revision)
      : (progress?.rightRevision ?? request.right.revision);
  }

  /** Never rejects: a failure is reported in {@link state}. */
  run(): Promise<void> {
    return this.inOrder.run(() => this.compareAll());
  }

  private async compareAll(): Promise<void> {
    const { left, right, prefix, findsDeletedKeys } = this.request;
    const waiting: ListedDifference[] = [];
    try {
      const readers = await this.commonReaders();
      if (findsDeletedKeys) {
        await this.findDeleted(...readers);
        this.end({ kind: 'done' });
        return;
      }
      const isMapped = hasTwoPrefixes(this.request);
      const [leftReader, rightReader] = readers;
      const differences = compareKeyspaces(leftReader, rightReader, {
        prefix,
        // Keys of different names can have equal revisions and different values.
        everyValue: isMapped,
        ...(left.revision !== undefined && { leftRevision: left.revision }),
        ...(right.revision !== undefined && { rightRevision: right.revision }),
        signal: this.controller.signal,
        onProgress: progress => this.follow(progress),
      });
      let isLacked: ((difference: KeyDifference) => boolean) | undefined;
      const add = async () => this.addChanged(readers, waiting.splice(0));
      for await (const difference of differences) {
        const [leftRevision, rightRevision] = [this.revisionOf('left') ?? 0n, this.revisionOf('right') ?? 0n];
        isLacked ??= isMapped
          ? () => false
          : await findsLackedKeys(
              { reader: leftReader, revision: leftRevision },
              { reader: rightReader, revision: rightRevision },
            );
        if (this.includes(difference.key) && !isLacked(difference)) {
          const listed = this.listed(difference, { leftRevision, rightRevision });
          if (difference.kind === 'changed') {
            waiting.push(listed);
          } else {
            this.list.add(listed);
          }
        }
        if (waiting.length >= maxWaiting) {
          await add();
        }
      }
      await add();
      this.end({ kind: 'done' });
    } catch (error) {
      for (const difference of waiting) {
        this.list.add(difference);
      }
      this.end(hasCode(error, 'cancelled') ? { kind: 'cancelled' } : { kind: 'failed', error: this.named(error) });
    }
  }

  /** Lists changed keys, except for restored objects that only have new uids. */
  private async addChanged(
    [left, right]: readonly [KeyspaceReader, KeyspaceReader],
    changed: readonly ListedDifference[],
  ): Promise<void> {
    const [first] = changed;
    if (!first) {
      return;
    }
    const same = await this.sameExceptUids([left, right], first, changed).catch((error: unknown) => {
      if (hasCode(error, 'cancelled') || !isEtcdscopeError(error)) {
        throw error;
      }
      return new Set<KeyDifference>();
    });
    for (const difference of changed) {
      if (same.has(difference) && this.list.restored.size < maxListed) {
        this.list.restored.add(keyText(difference.key));
      } else {
        this.list.add(difference);
      }
    }
  }

  private async sameExceptUids(
    [left, right]: readonly [KeyspaceReader, KeyspaceReader],
    { leftRevision, rightRevision }: ListedDifference,
    changed: readonly ListedDifference[],
  ): Promise<ReadonlySet<KeyDifference>> {
    const { sameExceptUids } = await loadChanges();
    const sides = [
      { reader: left, revision: leftRevision, codec: this.codecs.left },
      { reader: right, revision: rightRevision, codec: this.codecs.right },
    ] as const;
    return sameExceptUids(...sides, changed, { signal: this.controller.signal });
  }

  /**
   * Returns readers that see the same part of the keyspace, by the names of the right side: otherwise, what one user cannot read would look
   * deleted.
   */
  private async commonReaders(): Promise<readonly [KeyspaceReader, KeyspaceReader]> {
    const { left, right, prefix } = this.request;
    const mapping = hasTwoPrefixes(this.request) ? mappingFrom('left', this.request) : undefined;
    const leftReader = await this.reader(left.connectionId);
    const [one, other] = [
      mapping ? mappedReader(leftReader, mapping) : leftReader,
      await this.reader(right.connectionId),
    ];
    const leftParts = await this.partsOf(left.connectionId);
    const lists = [
      mapping ? leftParts && mappedSpans(leftParts, mapping) : leftParts,
      await this.partsOf(right.connectionId),
    ];
    const parts = commonParts(prefixRange(prefix), lists);
    this.parts = parts;
    if (parts?.length === 0) {
      throw new EtcdscopeError('auth.permissionDenied', { side: lists[0] ? 'left' : 'right' });
    }
    return parts && !this.request.findsDeletedKeys
      ? [limitedReader(one, parts), limitedReader(other, parts)]
      : [one, other];
  }

  private async findDeleted(reader: KeyspaceReader, current: KeyspaceReader): Promise<void> {
    if (!hasDeletions(reader)) {
      throw new EtcdscopeError('store.notLive');
    }
    const { prefix, deleted, omitsExpired } = this.request;
    const { parts } = this;
    const options = { signal: this.controller.signal };
    const { deletions, isComplete, limit, since, revision } = await reader.deletions(prefix, { ...options, parts });
    this.searched = { isComplete, limit, since, time: await timeOfRevision(reader, since, options) };
    const isWanted = (key: Uint8Array, hadLease: boolean | undefined) =>
      this.includes(key) &&
      (!deleted || deleted.has(keyText(key))) &&
      !(omitsExpired && (hadLease || isShortLived(key)));
    const wanted = deletions.filter(({ key, hadLease }) => isWanted(key, hadLease));
    for await (const difference of deletedKeys(reader, wanted, { ...options, current })) {
      this.list.add({ ...difference, rightRevision: revision });
    }
    if (hasRemnants(reader)) {
      const remnants = await reader.remnants(prefix, options);
      const left = remnants.deletions.filter(({ key, hadLease }) => isWanted(key, hadLease));
      for await (const difference of deletedKeys(reader, left, { ...options, current })) {
        this.list.add({ ...difference, rightRevision: revision, isRemnant: true });
      }
    }
    if (current !== reader) {
      const [file, cluster] = parts ? [limitedReader(reader, parts), limitedReader(current, parts)] : [reader, current];
      for await (const difference of keysDeletedLater(file, cluster, { ...options, prefix })) {
        if (isWanted(difference.key, difference.left?.lease !== 0n)) {
          this.list.add({ ...difference, rightRevision: revision });
        }
      }
    }
  }

  private includes(key: Uint8Array): boolean {
    const { prefix, parts } = this.request;
    return (
      startsWithBytes(key, prefix) &&
      !isOfOtherSide(key, this.request) &&
      (parts === undefined || parts.some(part => isInPart(key, part)))
    );
  }

  private listed(
    difference: KeyDifference,
    revisions: Pick<ListedDifference, 'leftRevision' | 'rightRevision'>,
  ): ListedDifference {
    const leftKey = hasTwoPrefixes(this.request)
      ? mappedKey(difference.key, mappingFrom('right', this.request))
      : undefined;
    return { ...difference, ...revisions, ...(leftKey && { leftKey }) };
  }

  cancel(): void {
    this.controller.abort();
  }

  dispose(): void {
    this.cancel();
    this.changes.dispose();
  }

  setFilter(filter: DifferenceList['filter']): void {
    this.list.setFilter(filter);
    this.changes.fire();
  }

  /** Returns true if a write from this window can have changed the result. */
  isTouchedBy(change: KeyChange): boolean {
    const { left, right } = this.request;
    const isRead = [left, right].some(side => side.connectionId === change.connectionId && side.revision === undefined);
    return isRead && (change.rangeEnd !== undefined || this.keysTouchedBy(change).length > 0);
  }

  /** Returns the keys to compare again after a write to a single key, by their names on the right side. */
  keysTouchedBy({ connectionId, key }: KeyChange): readonly Uint8Array[] {
    const { left, right } = this.request;
    const names = [
      right.connectionId === connectionId ? key : undefined,
      left.connectionId === connectionId ? mappedKey(key, mappingFrom('left', this.request)) : undefined,
    ].filter(name => name !== undefined && this.includes(name));
    return [...new Map(names.flatMap(name => (name ? [[keyText(name), name]] : []))).values()];
  }

  /**
   * Compares a single key again. A side without a requested revision is read at the current revision.
   * @param key its name on the right side.
   * @throws whatever the readers throw.
   */
  compareAgain(key: Uint8Array): Promise<void> {
    return this.inOrder.run(() => this.compareKey(key), this.controller.signal);
  }

  private async compareKey(key: Uint8Array): Promise<void> {
    const right = await this.readNow(this.request.right, key);
    if (this.request.findsDeletedKeys) {
      const id = keyText(key);
      const listed = this.list.find(key) ?? this.restored.get(id);
      if (listed) {
        this.restored.set(id, listed);
        this.list.replace(key, right.keyValue ? undefined : listed);
        this.changes.fire();
      }
      return;
    }
    const left = await this.readNow(this.request.left, mappedKey(key, mappingFrom('right', this.request)) ?? key);
    const [a, b] = [left.keyValue, right.keyValue];
    const plaintextOf = (side: Side, state: KeyValue) => this.codecs[side].plaintextOf(state.key, state.value);
    const { areSameExceptUids } = await loadChanges();
    const isRestored = a && b && areSameExceptUids(key, await plaintextOf('left', a), await plaintextOf('right', b));
    this.list.restored[isRestored ? 'add' : 'delete'](keyText(key));
    const isEqual = a && b ? isRestored || equalBytes(a.value, b.value) : !a && !b;
    const difference = isEqual ? undefined : differenceOf(a, b);
    const revisions = { leftRevision: left.revision, rightRevision: right.revision };
    this.list.replace(key, difference && this.listed({ ...difference, key }, revisions));
    this.changes.fire();
  }

  private async readNow(
    { connectionId, revision }: ComparedConnection,
    key: Uint8Array,
  ): Promise<{ readonly keyValue: KeyValue | undefined; readonly revision: bigint }> {
    const reader = await this.reader(connectionId);
    const result = await reader.range({ key, revision }, { signal: this.controller.signal });
    return { keyValue: result.keyValues[0], revision: revision ?? result.revision };
  }

  private follow(progress: CompareProgress): void {
    this.currentProgress = progress;
    const now = Date.now();
    if (now - this.lastReportAt >= updateInterval) {
      this.lastReportAt = now;
      this.changes.fire();
    }
  }

  private end(state: ComparisonState): void {
    this.currentState = state;
    this.changes.fire();
  }

  /** Returns the error together with the connection that it is about. */
  private named(error: unknown): EtcdscopeError {
    if (!isEtcdscopeError(error)) {
      return new EtcdscopeError('call.failed', { reason: 'comparison' }, { cause: error });
    }
    const { side } = error.facts;
    const { connectionId } = side === 'left' ? this.request.left : this.request.right;
    return side === undefined
      ? error
      : new EtcdscopeError(error.code, { connectionId, ...error.facts }, { cause: error });
  }
}

export interface SearchedHistory {
  /** False if deleted keys can be missing. */
  readonly isComplete: boolean;
  /** The number of deleted keys at which the search ended. */
  readonly limit: number | undefined;
  /** The first revision that was searched. */
  readonly since: bigint;
  /** When it was written. */
  readonly time: TimeSpan | undefined;
}

/** One side of a comparison. */
export interface ComparedConnection {
  readonly connectionId: string;
  /** The revision to read; absent for the current revision. */
  readonly revision?: bigint;
}

/** A key, a directory, or a Kubernetes namespace: its own key, and the objects in it. */
export type ComparedPart = { readonly key: Uint8Array } | { readonly prefix: Uint8Array } | StoredNamespace;

function isInPart(key: Uint8Array, part: ComparedPart): boolean {
  return 'key' in part
    ? equalBytes(key, part.key)
    : 'prefix' in part
      ? startsWithBytes(key, part.prefix)
      : isInNamespace(key, part);
}

/** What to compare. Differences are reported as changes from the left side to the right side. */
export interface ComparisonRequest {
  readonly left: ComparedConnection;
  readonly right: ComparedConnection;
  /** Empty for the whole keyspace. */
  readonly prefix: Uint8Array;
  /** The prefix on the left side, if it is a different one. Its keys are compared with those of the same name after the prefix. */
  readonly leftPrefix?: Uint8Array;
  /** Compares only these parts of the prefix. */
  readonly parts?: readonly ComparedPart[];
  /**
   * Finds the keys that were deleted in the readable history of the left side, also those that were created in it, and do not exist on
   * the right side. That is the same one, or the cluster to which a file belongs.
   */
  readonly findsDeletedKeys?: boolean;
  /** Leaves out what nobody deleted: Events, Leases, and keys that had a lease of etcd. */
  readonly omitsExpired?: boolean;
  /** Only these deleted keys, as `keyText` writes them. */
  readonly deleted?: ReadonlySet<string>;
}

export type Side = 'left' | 'right';
