/** The parts of a keyspace that a user is permitted to read or write. */

import { equalBytes } from '../base/bytes';
import { Emitter } from '../base/emitter';
import { hasCode, throwUnless } from '../base/errors';
import type { KeyRange } from '../base/keyRange';
import { endOfKeyspace, isBeforeRangeEnd, isInRange, nextKey, prefixEnd, reachesRangeEnd } from '../base/keyRange';
import type { CallOptions, KeyValue, RangeRequest, RangeResult } from '../base/keyValue';
import type { KeyspaceReader } from './keyspaceReader';
import { limitedReader } from './limitedReader';
import type { Span } from './spans';
import { clipSpansToRange, subtractSpans, unitedSpans } from './spans';

/** A source that can report the permissions of its user. */
export interface PermittingReader extends KeyspaceReader {
  /** Returns undefined if the user is unknown. */
  permissions(options?: CallOptions): Promise<Permissions | undefined>;
}

/** The access that a role grants to a key or a range (etcd-io/etcd, api/authpb/auth.proto). */
export interface KeyPermission extends KeyRange {
  readonly canRead: boolean;
  readonly canWrite: boolean;
}

interface Permissions {
  readonly isRoot: boolean;
  readonly permissions: readonly KeyPermission[];
}

const everyKey: Span = { key: new Uint8Array([0]), rangeEnd: endOfKeyspace };

/**
 * A revision that no cluster reaches. etcd checks permissions before it checks the revision, so a request for all keys
 * at this revision shows whether the user can read them, and etcd does not have to count them.
 */
const unreachableRevision = 2n ** 63n - 1n;

/** Milliseconds between two attempts to read the parts that are awaited, and how many such parts are tried. */
const grantCheckPause = 3000;
const maxAwaitedParts = 4;

/**
 * The part of the keyspace that the user can read. etcd denies a range if the user may not read one of its keys, so for
 * such a user no request that begins at the root of the keyspace would succeed.
 *
 * This costs nothing until a range is denied. Then it reads the roles of the user, and again whenever a range is denied
 * although the roles seemed to permit it, or a part that the user has lost is permitted again.
 */
export class ReadableKeyspace implements KeyspaceReader {
  private limited: { readonly reader: KeyspaceReader; readonly parts: readonly Span[] } | undefined;
  private update: Promise<void> | undefined;
  /** What the user could read when that was last found out, which can be everything or nothing. */
  private granted: readonly Span[] | undefined;
  /** Parts that the user cannot read, but could read earlier, or that a view waits for. */
  private awaited: readonly Span[] = [];
  private grantsCheckedAt = Number.NEGATIVE_INFINITY;
  private readonly changes = new Emitter<void>();

  /** Fires when the user turns out to have different permissions than before, and before a read returns by them. */
  readonly onDidChangeParts = this.changes.event;

  constructor(private readonly source: PermittingReader) {}

  get clock(): KeyspaceReader['clock'] {
    return this.source.clock;
  }

  get etcdPrefixes(): KeyspaceReader['etcdPrefixes'] {
    return this.source.etcdPrefixes;
  }

  /** The readable parts, as far as they are known; undefined if everything is readable. */
  get knownParts(): readonly Span[] | undefined {
    return this.limited?.parts;
  }

  /**
   * Returns the parts that are currently readable, in key order. Returns undefined if everything is readable, and for a
   * user who can read nothing.
   * @throws whatever the source throws.
   */
  async parts(options?: CallOptions): Promise<readonly Span[] | undefined> {
    if (await this.isPermitted(everyKey, options)) {
      this.setGranted([everyKey]);
    } else {
      await this.readPermissions();
    }
    return this.knownParts;
  }

  awaitGrant(spans: readonly Span[]): void {
    const wanted = unitedSpans([...spans, ...this.awaited]);
    this.awaited = subtractSpans(wanted, this.granted ?? []).slice(0, maxAwaitedParts);
  }

  /**
   * Finds out whether the user can read an awaited part now. No other request would show that, because none is sent for
   * such a part. It tries the parts instead of reading the roles, which etcd stores in its log like a write. Sends
   * nothing if no part is awaited, or if it has just tried. Never rejects.
   */
  async checkGrants(options?: CallOptions): Promise<void> {
    if (this.awaited.length === 0 || performance.now() - this.grantsCheckedAt < grantCheckPause) {
      return;
    }
    this.grantsCheckedAt = performance.now();
    try {
      const answers = await Promise.all(this.awaited.map(part => this.isPermitted(part, options)));
      if (answers.includes(true)) {
        await this.readPermissions();
      }
    } catch {
      // The known parts stay as they are, and the next read reports an error that lasts.
    }
  }

  range(request: RangeRequest, options?: CallOptions): Promise<RangeResult> {
    return this.read(reader => reader.range(request, options), options);
  }

  ranges(requests: readonly RangeRequest[], options?: CallOptions): Promise<readonly RangeResult[]> {
    return this.read(reader => reader.ranges(requests, options), options);
  }

  async *stream(request: RangeRequest, options?: CallOptions): AsyncGenerator<readonly KeyValue[], void, undefined> {
    // A source refuses the whole range if the user cannot read one of its keys.
    if (!this.limited && this.source.stream) {
      yield* this.source.stream(request, options);
    }
  }

  private async isPermitted(span: Span, options: CallOptions | undefined): Promise<boolean> {
    try {
      await this.source.range({ ...span, countOnly: true, revision: unreachableRevision }, options);
      return true;
    } catch (error) {
      throwUnless(error, 'revision.future', 'auth.permissionDenied');
      return hasCode(error, 'revision.future');
    }
  }

  private async read<Result>(
    ask: (reader: KeyspaceReader) => Promise<Result>,
    options: CallOptions | undefined,
  ): Promise<Result> {
    if (this.awaited.length > 0) {
      await this.checkGrants(options);
    }
    const { limited } = this;
    try {
      return await ask(limited?.reader ?? this.source);
    } catch (error) {
      throwUnless(error, 'auth.permissionDenied');
      if (this.limited === limited) {
        await this.readPermissions();
      }
      if (this.limited === undefined) {
        throw error;
      }
      return ask(this.limited.reader);
    }
  }

  /** Concurrent callers share one request. */
  private readPermissions(): Promise<void> {
    this.update ??= this.limitToPermissions().finally(() => {
      this.update = undefined;
    });
    return this.update;
  }

  private async limitToPermissions(): Promise<void> {
    this.setGranted((await findLimit(this.source, ({ canRead }) => canRead)) ?? [everyKey]);
  }

  private setGranted(parts: readonly Span[]): void {
    const before = this.granted ?? parts;
    const isLimited = parts.length > 0 && !isEverything(parts);
    this.granted = parts;
    this.limited = isLimited ? { reader: limitedReader(this.source, parts), parts } : undefined;
    if (!areSameSpans(before, parts)) {
      this.awaitGrant(before);
      this.changes.fire();
    }
  }
}

/**
 * Returns the parts of the keyspace for which the user has a permission. Returns undefined if that is the whole
 * keyspace, or if the user is unknown.
 * @throws whatever the source throws.
 */
async function findLimit(
  source: Pick<PermittingReader, 'permissions'>,
  isMeant: (permission: KeyPermission) => boolean,
): Promise<readonly Span[] | undefined> {
  const found = await source.permissions().catch(error => {
    // etcd does not know the user name, for example that of a certificate that it does not use for authentication.
    throwUnless(error, 'call.failed', 'auth.unknownUser', 'auth.permissionDenied', 'auth.notEnabled');
    return undefined;
  });
  const parts = found && !found.isRoot ? unitedSpans(found.permissions.filter(isMeant)) : undefined;
  return parts && isEverything(parts) ? undefined : parts;
}

function isEverything(parts: readonly Span[]): boolean {
  return areSameSpans(parts, [everyKey]);
}

function areSameSpans(spans: readonly Span[], others: readonly Span[]): boolean {
  const isSame = ({ key, rangeEnd }: Span, other: Span | undefined) =>
    other !== undefined && equalBytes(key, other.key) && equalBytes(rangeEnd, other.rangeEnd);
  return spans.length === others.length && spans.every((span, index) => isSame(span, others[index]));
}

/** Returns false if the user is known to have no permission to read any key of a range. */
export function canReadAny({ knownParts }: Pick<KeyspaceReader, 'knownParts'>, range: KeyRange): boolean {
  return !knownParts || clipSpansToRange(knownParts, spanOf(range)).length > 0;
}

/**
 * Returns the parts of a range that are in both lists; undefined if they contain all of it.
 * @param lists Each is absent if everything is readable.
 */
export function commonReadableParts(
  range: KeyRange,
  lists: readonly (readonly Span[] | undefined)[],
): readonly Span[] | undefined {
  const common = lists.reduce<readonly Span[]>(
    (spans, parts) => (parts ? spans.flatMap(span => clipSpansToRange(parts, span)) : spans),
    [spanOf(range)],
  );
  return isReadable(range, common) ? undefined : common;
}

/**
 * Returns true if one of the parts contains the whole range. etcd denies a range if the user may not read one of its
 * keys.
 */
export function isReadable(range: KeyRange, parts: readonly Span[]): boolean {
  const span = spanOf(range);
  const [only] = clipSpansToRange(parts, span);
  return only !== undefined && equalBytes(only.key, span.key) && equalBytes(only.rangeEnd, span.rangeEnd);
}

/**
 * Returns the readable keys of a range as single keys and prefixes, in key order. A part that is neither, such as the
 * union of the prefixes `a1` and `a2`, is returned as several. Omits the keys after the last whole prefix of a part,
 * and everything beyond the limit.
 */
export function readablePrefixes(range: KeyRange, parts: readonly Span[], limit: number): readonly KeyRange[] {
  const prefixes: KeyRange[] = [];
  for (const { key, rangeEnd } of clipSpansToRange(parts, spanOf(range))) {
    if (equalBytes(rangeEnd, nextKey(key))) {
      prefixes.push({ key });
      continue;
    }
    let start = key;
    for (
      let end = prefixEnd(start);
      prefixes.length < limit && reachesRangeEnd(rangeEnd, end);
      end = prefixEnd(start)
    ) {
      prefixes.push({ key: start, rangeEnd: end });
      if (equalBytes(end, endOfKeyspace) || !isBeforeRangeEnd(end, rangeEnd)) {
        break;
      }
      start = end;
    }
  }
  return prefixes.slice(0, limit);
}

function spanOf({ key, rangeEnd = nextKey(key) }: KeyRange): Span {
  return { key, rangeEnd };
}

/** The keys that the user of a live cluster can write. Reads the permissions only on request. */
export class WritableKeys {
  private limit: readonly Span[] | undefined;
  private update: Promise<void> | undefined;

  constructor(private readonly source: Pick<PermittingReader, 'permissions'>) {}

  /**
   * The writable parts, empty for a user who can only read. Undefined if everything is writable, or if this is unknown.
   */
  get knownParts(): readonly Span[] | undefined {
    return this.limit;
  }

  /** Returns true if the user can write the key, or if this is unknown: then etcd decides. */
  canWrite(key: Uint8Array): boolean {
    return this.limit?.some(part => isInRange(key, part)) ?? true;
  }

  /** Like {@link canWrite}, for all keys of a range. etcd denies a range if the user may not write one of its keys. */
  canWriteAll(range: KeyRange): boolean {
    return !this.limit || isReadable(range, this.limit);
  }

  /** Like {@link canWrite}, for at least one key of a range. */
  canWriteAny(range: KeyRange): boolean {
    return !this.limit || clipSpansToRange(this.limit, spanOf(range)).length > 0;
  }

  /**
   * Reads the permissions once. etcd stores this request in its log like a write, so later calls return the first
   * result. Call this only if authentication is enabled: etcd keeps the roles of users even if it is disabled.
   * @throws whatever the source throws.
   */
  read(): Promise<void> {
    this.update ??= this.readAgain();
    return this.update;
  }

  /** Reads the permissions again. Call this after a write was denied, because they may have changed. */
  readAgain(): Promise<void> {
    const update = findLimit(this.source, ({ canWrite }) => canWrite).then(parts => {
      this.limit = parts;
    });
    this.update = update;
    update.catch(() => {
      this.update = undefined;
    });
    return update;
  }
}
