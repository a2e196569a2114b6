import { compareBytes, equalBytes, startsWithBytes } from '#core/base/bytes';
import { nextKey, prefixRange } from '#core/base/keyRange';
import type { CallOptions } from '#core/base/keyValue';
import {
  type Delimiters,
  delimiterAtEnd,
  delimitersFrom,
  parentByDelimiter,
  withoutDelimiter,
} from '#core/keyspace/delimiters';
import { type KeyspaceReader, maxRangesTogether } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import type { LevelChild, LevelCursor } from '#core/keyspace/levelChild';
import { type LevelPage, listLevel } from '#core/keyspace/listLevel';
import { type Span, sharedPrefixLength } from '#core/keyspace/spans';
import { compactDirectories } from './compactDirectories';

export interface TopLevelOptions extends CallOptions {
  /** Empty for a flat list. */
  readonly delimiter: string;
  readonly limit: number;
  readonly next?: LevelCursor;
  /** The first key of the row to start with; the default is the first row. */
  readonly from?: Uint8Array | undefined;
  /** The parts of the keyspace that the user can read; undefined for the whole keyspace. */
  readonly parts?: readonly Span[] | undefined;
}

/**
 * Returns one page of the rows below a connection. If the user can read only parts of the keyspace, the rows are these
 * parts: the directories above them would not be useful, and a part without keys shows where the user can create some.
 * @throws what the reader throws.
 */
export async function listTopLevel(reader: KeyspaceReader, options: TopLevelOptions): Promise<LevelPage> {
  const { delimiter, parts, limit, next, from, signal } = options;
  const tops = parts ? topsOf(parts, delimitersFrom(delimiter)) : undefined;
  if (tops && tops.length <= Math.min(limit, maxRangesTogether)) {
    return readTops(reader, tops, delimiter, { signal });
  }
  const page = await listLevel(reader, new Uint8Array(0), { delimiter, limit, from, signal, next });
  return next || from || page.next
    ? page
    : { ...page, children: await compact(reader, page.children, delimiter, { signal }) };
}

type Top = Pick<LevelChild, 'key' | 'isLeaf'>;

/** Returns the keys and directories that contain all of the parts; undefined if a part is in no directory. */
function topsOf(parts: readonly Span[], delimiters: Delimiters): readonly Top[] | undefined {
  const tops: Top[] = [];
  for (const { key, rangeEnd } of parts) {
    const isLeaf = equalBytes(rangeEnd, nextKey(key));
    const top = isLeaf ? key : directoryOf(key.subarray(0, sharedPrefixLength({ first: key, rangeEnd })), delimiters);
    if (top.length === 0) {
      return undefined;
    }
    tops.push({ key: top, isLeaf });
  }
  // In this order, everything in a directory follows it, so a single pass is sufficient. A role can have thousands of
  // permissions.
  tops.sort((a, b) => compareBytes(a.key, b.key) || Number(a.isLeaf) - Number(b.isLeaf));
  let directory: Uint8Array | undefined;
  return tops.filter(({ key, isLeaf }) => {
    if (directory && startsWithBytes(key, directory)) {
      return false;
    }
    directory = isLeaf ? directory : key;
    return true;
  });
}

/** Returns a prefix up to and including its last delimiter. */
function directoryOf(prefix: Uint8Array, delimiters: Delimiters): Uint8Array {
  return delimiterAtEnd(prefix, delimiters) ? prefix : parentByDelimiter(prefix, delimiters);
}

async function readTops(
  reader: KeyspaceReader,
  tops: readonly Top[],
  delimiter: string,
  options: CallOptions,
): Promise<LevelPage> {
  const counts = await reader.ranges(
    tops.map(({ key, isLeaf }) => ({ ...(isLeaf ? { key } : prefixRange(key)), countOnly: true })),
    options,
  );
  const children = tops.map(({ key, isLeaf }, index): LevelChild => {
    const name = keyText(isLeaf ? key : withoutDelimiter(key, delimitersFrom(delimiter)));
    return { name, key, isLeaf, count: counts[index]?.count ?? 0 };
  });
  return { children: children.filter(child => !child.isLeaf || child.count > 0), revision: counts[0]?.revision ?? 0n };
}

/**
 * Combines a chain of directories without siblings into one row. Only on the first level: on deeper levels, every
 * directory is meaningful.
 */
async function compact(
  reader: KeyspaceReader,
  children: readonly LevelChild[],
  delimiter: string,
  options: CallOptions,
): Promise<readonly LevelChild[]> {
  const directories = children.filter(child => !child.isLeaf);
  const prefixes = await compactDirectories(
    reader,
    directories.map(({ key }) => key),
    delimiter,
    options,
  );
  const deepest = new Map(directories.map((child, index) => [child, prefixes[index] ?? child.key]));
  return children.map(child => {
    const key = deepest.get(child);
    return key && key.length > child.key.length
      ? { ...child, key, name: keyText(withoutDelimiter(key, delimitersFrom(delimiter))) }
      : child;
  });
}
