/** Readers that see only a part of a keyspace. */

import { compareBytes, equalBytes } from '../base/bytes';
import { EtcdscopeError, hasCode, throwUnless } from '../base/errors';
import {
  type CallOptions,
  endOfKeyspace,
  type KeyRange,
  type KeyValue,
  nextKey,
  prefixEnd,
  type RangeRequest,
  type RangeResult,
} from '../base/keyValue';
import { isBelow, isInRange, type KeyspaceReader, maxRangesTogether, reaches, type Span } from './keyspaceReader';

/**
 * Returns a reader that sees only some parts of a keyspace, for a source that refuses a whole range because of one key.
 * Single keys are passed on to the source unchanged, so it can refuse them.
 * @param parts At least one part; disjoint and in key order, see {@link unitedSpans}.
 */
export function limitedReader(source: KeyspaceReader, parts: readonly Span[]): KeyspaceReader {
  const ranges: KeyspaceReader['ranges'] = async (requests, options) => {
    const pieces = requests.map(request => piecesOf(request, parts));
    // The counts of several pieces determine which of them to read.
    const asked = pieces.flatMap(own => (own.length > 1 ? own.map(piece => ({ ...piece, countOnly: true })) : own));
    // The result must have a revision even if there is nothing to read.
    const first: RangeRequest = { ...(parts[0] as Span), countOnly: true, revision: requests[0]?.revision };
    const results = await readTogether(source, asked.length > 0 ? asked : [first], options);
    const revision = results[0]?.revision ?? 0n;
    const answers: RangeResult[] = [];
    let at = 0;
    for (const [index, own] of pieces.entries()) {
      const found = results.slice(at, at + own.length);
      at += own.length;
      const [only] = found;
      answers.push(
        own.length === 1 && only
          ? only
          : await join(source, { request: requests[index] as RangeRequest, pieces: own, found, revision }, options),
      );
    }
    return answers;
  };
  return {
    etcdPrefixes: source.etcdPrefixes,
    ranges,
    range: async (request, options) => (await ranges([request], options))[0] as RangeResult,
  };
}

/** Merges ranges into disjoint spans, in key order. */
export function unitedSpans(ranges: readonly KeyRange[]): readonly Span[] {
  const spans = ranges.map(({ key, rangeEnd = nextKey(key) }): Span => ({ key, rangeEnd }));
  const united: Span[] = [];
  for (const span of spans.sort((a, b) => compareBytes(a.key, b.key))) {
    const last = united.at(-1);
    if (last === undefined || !(isBelow(span.key, last.rangeEnd) || equalBytes(span.key, last.rangeEnd))) {
      united.push(span);
    } else if (!reaches(last.rangeEnd, span.rangeEnd)) {
      united[united.length - 1] = { key: last.key, rangeEnd: span.rangeEnd };
    }
  }
  return united;
}

/** Returns the intersections of the parts with a range. */
export function clippedTo(parts: readonly Span[], { key, rangeEnd }: Span): readonly Span[] {
  return parts
    .filter(part => isBelow(part.key, rangeEnd) && isBelow(key, part.rangeEnd))
    .map(part => ({
      key: compareBytes(part.key, key) > 0 ? part.key : key,
      rangeEnd: reaches(part.rangeEnd, rangeEnd) ? rangeEnd : part.rangeEnd,
    }));
}

/** Splits a request into one for each part that it overlaps. */
function piecesOf(request: RangeRequest, parts: readonly Span[]): readonly RangeRequest[] {
  const { key, rangeEnd } = request;
  if (rangeEnd === undefined) {
    return [request];
  }
  return clippedTo(parts, { key, rangeEnd }).map(part => ({ ...request, ...part }));
}

interface CutRequest {
  readonly request: RangeRequest;
  readonly pieces: readonly RangeRequest[];
  /** The counts of the pieces. */
  readonly found: readonly RangeResult[];
  readonly revision: bigint;
}

/** Combines the results of the pieces into the result of the request. */
async function join(
  source: KeyspaceReader,
  { request, pieces, found, revision }: CutRequest,
  options?: CallOptions,
): Promise<RangeResult> {
  const count = found.reduce((sum, result) => sum + result.count, 0);
  let left = request.countOnly ? 0 : request.limit || count;
  const reads: RangeRequest[] = [];
  for (const [index, piece] of pieces.entries()) {
    const limit = Math.min(left, found[index]?.count ?? 0);
    if (limit > 0) {
      reads.push({ ...piece, limit, revision: request.revision ?? revision });
      left -= limit;
    }
  }
  const keyValues = (await readTogether(source, reads, options)).flatMap(result => result.keyValues);
  return { keyValues, count, revision, more: !request.countOnly && keyValues.length < count };
}

/** Reads any number of ranges in as few calls as possible, all at the revision of the first. */
export async function readTogether(
  source: KeyspaceReader,
  requests: readonly RangeRequest[],
  options?: CallOptions,
): Promise<readonly RangeResult[]> {
  const results: RangeResult[] = [];
  while (results.length < requests.length) {
    const revision = results[0]?.revision;
    const together = requests
      .slice(results.length, results.length + maxRangesTogether)
      .map(request => ({ ...request, revision: request.revision ?? revision }));
    const [only] = together;
    const read =
      together.length === 1 && only ? [await source.range(only, options)] : await source.ranges(together, options);
    if (read.length !== together.length) {
      throw new EtcdscopeError('call.failed', { reason: 'wrong number of answers', asked: together.length });
    }
    results.push(...read);
  }
  return results;
}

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
export function commonParts(
  range: KeyRange,
  lists: readonly (readonly Span[] | undefined)[],
): readonly Span[] | undefined {
  const common = lists.reduce<readonly Span[]>(
    (spans, parts) => (parts ? spans.flatMap(span => clippedTo(parts, span)) : spans),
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
  const [only] = clippedTo(parts, span);
  return only !== undefined && equalBytes(only.key, span.key) && equalBytes(only.rangeEnd, span.rangeEnd);
}

/**
 * Returns the readable keys of a range as single keys and prefixes, in key order. A part that is neither, such as the
 * union of the prefixes `a1` and `a2`, is returned as several. Omits the keys after the last whole prefix of a part,
 * and everything beyond the limit.
 */
export function readablePrefixes(range: KeyRange, parts: readonly Span[], limit: number): readonly KeyRange[] {
  const prefixes: KeyRange[] = [];
  for (const { key, rangeEnd } of clippedTo(parts, spanOf(range))) {
    if (equalBytes(rangeEnd, nextKey(key))) {
      prefixes.push({ key });
      continue;
    }
    let start = key;
    for (let end = prefixEnd(start); prefixes.length < limit && reaches(rangeEnd, end); end = prefixEnd(start)) {
      prefixes.push({ key: start, rangeEnd: end });
      if (equalBytes(end, endOfKeyspace) || !isBelow(end, rangeEnd)) {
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
    return !this.limit || clippedTo(this.limit, spanOf(range)).length > 0;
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
