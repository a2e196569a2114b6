/** The parts of a keyspace that a user is permitted to read or write. */

import { equalBytes } from '../base/bytes';
import { hasCode, throwUnless } from '../base/errors';
import type { KeyRange } from '../base/keyRange';
import { endOfKeyspace, isBeforeRangeEnd, isInRange, nextKey, prefixEnd, reachesRangeEnd } from '../base/keyRange';
import type { CallOptions, KeyValue, RangeRequest, RangeResult } from '../base/keyValue';
import type { KeyspaceReader } from './keyspaceReader';
import { limitedReader } from './limitedReader';
import type { Span } from './spans';
import { clipSpansToRange, unitedSpans } from './spans';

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

/**
 * The part of the keyspace that the user can read. etcd denies a range if the user may not read one of its keys, so for
 * such a user no request that begins at the root of the keyspace would succeed.
 *
 * This costs nothing until a range is denied. Then it reads the roles of the user, and again whenever a range is denied
 * although the roles seemed to permit it.
 */
export class ReadableKeyspace implements KeyspaceReader {
  private limited: { readonly reader: KeyspaceReader; readonly parts: readonly Span[] } | undefined;
  private update: Promise<void> | undefined;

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
    try {
      await this.source.range({ ...everyKey, countOnly: true, revision: unreachableRevision }, options);
    } catch (error) {
      if (hasCode(error, 'auth.permissionDenied')) {
        await this.readPermissions();
        return this.knownParts;
      }
      throwUnless(error, 'revision.future');
    }
    this.limited = undefined;
    return undefined;
  }

  range(request: RangeRequest, options?: CallOptions): Promise<RangeResult> {
    return this.read(reader => reader.range(request, options));
  }

  ranges(requests: readonly RangeRequest[], options?: CallOptions): Promise<readonly RangeResult[]> {
    return this.read(reader => reader.ranges(requests, options));
  }

  async *stream(request: RangeRequest, options?: CallOptions): AsyncGenerator<readonly KeyValue[], void, undefined> {
    // A source refuses the whole range if the user cannot read one of its keys.
    if (!this.limited && this.source.stream) {
      yield* this.source.stream(request, options);
    }
  }

  private async read<Result>(ask: (reader: KeyspaceReader) => Promise<Result>): Promise<Result> {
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
    const parts = await findLimit(this.source, ({ canRead }) => canRead);
    this.limited = parts?.length ? { reader: limitedReader(this.source, parts), parts } : undefined;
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

function isEverything([first]: readonly Span[]): boolean {
  return first !== undefined && equalBytes(first.key, everyKey.key) && equalBytes(first.rangeEnd, everyKey.rangeEnd);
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
