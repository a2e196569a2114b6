/** Compares two sources. `diff` and `restore` both list what these functions find. */

import { equalBytes } from '#core/base/bytes';
import { EtcdscopeError, isEtcdscopeError, throwIfUnexpected } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { CallOptions } from '#core/base/keyValue';
import { type CompareProgress, compareKeyspaces, type KeyDifference } from '#core/keyspace/compareKeyspaces';
import { isIncompleteAt, type KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { limitedReader } from '#core/keyspace/limitedReader';
import {
  mappedKey,
  mappedReader,
  mappedSpans,
  type PrefixMapping,
  reversedMapping,
} from '#core/keyspace/prefixMapping';
import { commonReadableParts } from '#core/keyspace/readableKeyspace';
import type { Span } from '#core/keyspace/spans';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { sameExceptUids } from '#core/restoration/sameExceptUids';
import { haveSameContent } from '#core/values/compressedStorage';
import type { ValueCodec } from '#core/writes/valueCodec';
import type { RunContext } from '../../capability';
import { prefixesOfSources } from '../../knownRegistries';
import { areSameClusters } from '../../sameCluster';
import { type Source, sourceAt } from '../../source';
import { type ComparisonRequest, isSelected, type Side } from './comparisonRequest';
import { type DifferenceList, type ListedDifference, listDifferences } from './differenceList';

/** A side of a comparison. It is read at the revision of its source. */
export interface ComparedSource {
  readonly source: Source;
  /** Decrypts values, because a restored object is encrypted anew. */
  readonly codec: Pick<ValueCodec, 'plaintextOf'>;
}

export interface CompareSourcesOptions extends CallOptions {
  /** Empty for the whole keyspace. */
  readonly prefix: Uint8Array;
  /** The prefix on the left side, if it is a different one. */
  readonly leftPrefix?: Uint8Array | undefined;
  /** Selects keys, by their names on the right side. */
  readonly includes?: (key: Uint8Array) => boolean;
  readonly onProgress?: (progress: CompareProgress) => void;
}

export interface FoundDifference extends ListedDifference {
  /**
   * True for a restored Kubernetes object that is the same except for its new uids. Reports count it, but not as a
   * change.
   */
  readonly isRestored?: boolean;
}

export interface SourceDifferences {
  /** True if not all keys are compared, because the user cannot read them on both sides. */
  readonly isLimited: boolean;
  /** Reads while it is iterated. If that fails, it yields what it has found before it throws. */
  readonly differences: AsyncIterable<FoundDifference>;
}

/**
 * The numbers of changed keys whose values are read together, and of all differences that wait for them to keep their
 * order.
 */
const maxChanged = 64;
const maxWaiting = 1024;

/**
 * Finds the changes from the left side to the right side.
 * @throws EtcdscopeError what the sources throw, with the connection that it is about; `cancelled`.
 */
export async function compareSources(
  left: ComparedSource,
  right: ComparedSource,
  options: CompareSourcesOptions,
): Promise<SourceDifferences> {
  const mapping = mappingOf(options);
  const parts = await readableOnBoth(left.source, right.source, options.prefix, mapping);
  const limited = (reader: KeyspaceReader) => (parts ? limitedReader(reader, parts) : reader);
  const leftReader = mapping ? mappedReader(left.source.wholeReader, mapping) : left.source.wholeReader;
  const sides = {
    left: { ...left, reader: limited(leftReader) },
    right: { ...right, reader: limited(right.source.wholeReader) },
  };
  return { isLimited: parts !== undefined, differences: findDifferences(sides, options) };
}

/**
 * Returns the parts of a prefix that the users of both sources can read; undefined if that is all of it. What one of
 * them cannot read would look deleted.
 * @throws EtcdscopeError `auth.permissionDenied` if there are none.
 */
export async function readableOnBoth(
  left: Source,
  right: Source,
  prefix: Uint8Array,
  mapping?: PrefixMapping,
): Promise<readonly Span[] | undefined> {
  const [leftParts, rightParts] = await Promise.all([left.readable?.parts(), right.readable?.parts()]);
  const parts = commonReadableParts(prefixRange(prefix), [
    leftParts && mapping ? mappedSpans(leftParts, mapping) : leftParts,
    rightParts,
  ]);
  if (parts?.length === 0) {
    throw new EtcdscopeError('auth.permissionDenied', { connectionId: (leftParts ? left : right).configuration.id });
  }
  return parts;
}

/** The readers use the names of the right side. */
type ReadSides = Readonly<Record<Side, ComparedSource & { readonly reader: KeyspaceReader }>>;

async function* findDifferences(sides: ReadSides, options: CompareSourcesOptions): AsyncGenerator<FoundDifference> {
  const { left, right } = sides;
  const { prefix, includes = () => true, onProgress, signal } = options;
  const mapping = mappingOf(options);
  // Equal revisions prove equal values only for the same key in one source. Two clusters that were filled in the same
  // order have equal revisions too, and so do a backup and a cluster that was restored from an earlier one.
  const isOneHistory = left.source.configuration.id === right.source.configuration.id && !left.source.dump;
  let revisions = { leftRevision: 0n, rightRevision: 0n };
  const all = compareKeyspaces(left.reader, right.reader, {
    prefix,
    everyValue: mapping !== undefined || !isOneHistory,
    areSameValues: haveSameContent,
    comparesLeases: [left, right].every(({ source }) => source.dump?.hasLeases ?? true),
    leftRevision: left.source.revision,
    rightRevision: right.source.revision,
    signal,
    onProgress: progress => {
      revisions = { leftRevision: progress.leftRevision, rightRevision: progress.rightRevision };
      onProgress?.(progress);
    },
  });
  const batch: ListedDifference[] = [];
  let changed = 0;
  let isOmittedByFile: ((difference: KeyDifference) => boolean) | undefined;
  try {
    for await (const difference of all) {
      isOmittedByFile ??= mapping ? () => false : await omissionTest(left.source, right.source, revisions);
      if (includes(difference.key) && !isOmittedByFile(difference)) {
        batch.push(withLeftKey({ ...difference, ...revisions }, mapping));
        changed += difference.kind === 'changed' ? 1 : 0;
      }
      if (changed === 0 || changed >= maxChanged || batch.length >= maxWaiting) {
        yield* await markRestored(sides, batch, signal);
        batch.length = 0;
        changed = 0;
      }
    }
    yield* await markRestored(sides, batch, signal);
  } catch (error) {
    yield* batch;
    throw withConnectionOfSide(error, sides);
  }
}

/**
 * Returns a test for the differences that only exist because the older side is an incomplete file. A key that is older
 * than that file existed at its time, although the file lacks it.
 */
async function omissionTest(
  left: Source,
  right: Source,
  { leftRevision, rightRevision }: Pick<ListedDifference, 'leftRevision' | 'rightRevision'>,
): Promise<(difference: KeyDifference) => boolean> {
  const isLeftOlder = leftRevision <= rightRevision;
  const older = isLeftOlder ? left : right;
  const revision = isLeftOlder ? leftRevision : rightRevision;
  if (!isIncompleteAt(older.wholeReader, revision) || !(await areSameClusters(left, right))) {
    return () => false;
  }
  return difference => {
    const inOlder = isLeftOlder ? difference.left : difference.right;
    const inNewer = isLeftOlder ? difference.right : difference.left;
    return inOlder === undefined && inNewer !== undefined && BigInt(inNewer.createRevision) <= revision;
  };
}

/** An object whose values cannot be read stays a change. */
async function markRestored(
  { left, right }: ReadSides,
  differences: readonly ListedDifference[],
  signal: AbortSignal | undefined,
): Promise<readonly FoundDifference[]> {
  const first = differences.find(({ kind }) => kind === 'changed');
  if (!first) {
    return differences;
  }
  const states = [
    { ...left, revision: first.leftRevision },
    { ...right, revision: first.rightRevision },
  ] as const;
  const restored = await sameExceptUids(...states, differences, { signal }).catch((error: unknown) => {
    throwIfUnexpected(error, 'cancelled');
    return undefined;
  });
  return differences.map(each => (restored?.has(each) && !each.isLeaseOnly ? { ...each, isRestored: true } : each));
}

export interface ListedComparison extends DifferenceList, Pick<SourceDifferences, 'isLimited'> {
  /** The revisions, and the number of keys that were compared. */
  readonly progress: CompareProgress | undefined;
  readonly etcdPrefixes: EtcdPrefixes;
}

export interface ListOptions extends Pick<CompareSourcesOptions, 'includes'> {
  /** Passes on the differences that count. */
  readonly select?: ((found: AsyncIterable<FoundDifference>) => AsyncIterable<FoundDifference>) | undefined;
  /** Receives every difference, also those that are beyond the maximum length of the list. */
  readonly onDifference?: (difference: ListedDifference) => void;
}

/** Like {@link compareSources}, at the revisions and for the keys of a request. It reads to the end. */
export async function listComparison(
  sides: Readonly<Record<Side, ComparedSource>>,
  request: ComparisonRequest,
  context: RunContext,
  { includes = () => true, select = found => found, onDifference }: ListOptions = {},
): Promise<ListedComparison> {
  const at = (side: Side) => ({ ...sides[side], source: sourceAt(sides[side].source, request[side].revision) });
  const etcdPrefixes = await prefixesOfSources(sides.left.source, sides.right.source);
  let progress: CompareProgress | undefined;
  const { isLimited, differences } = await compareSources(at('left'), at('right'), {
    prefix: request.prefix,
    leftPrefix: request.leftPrefix,
    includes: key => isSelected(key, request, etcdPrefixes) && includes(key),
    signal: context.signal,
    onProgress: next => {
      progress = next;
      context.progress?.(next.compared / Math.max(1, next.total));
    },
  });
  return { ...(await listDifferences(select(differences), onDifference)), isLimited, progress, etcdPrefixes };
}

/** Returns how the keys of the left side are named on the right side; undefined if they have the same names. */
function mappingOf({ prefix, leftPrefix = prefix }: CompareSourcesOptions): PrefixMapping | undefined {
  return equalBytes(leftPrefix, prefix) ? undefined : { from: leftPrefix, to: prefix };
}

function withLeftKey(difference: ListedDifference, mapping: PrefixMapping | undefined): ListedDifference {
  const leftKey = mapping && mappedKey(difference.key, reversedMapping(mapping));
  return leftKey ? { ...difference, leftKey } : difference;
}

function withConnectionOfSide(error: unknown, { left, right }: ReadSides): unknown {
  if (!isEtcdscopeError(error) || error.facts.side === undefined) {
    return error;
  }
  const connectionId = (error.facts.side === 'left' ? left : right).source.configuration.id;
  return new EtcdscopeError(error.code, { connectionId, ...error.facts }, { cause: error });
}
