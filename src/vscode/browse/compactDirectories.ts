import { prefixEnd, prefixRange } from '#core/base/keyRange';
import type { CallOptions, RangeRequest } from '#core/base/keyValue';
import { type Delimiters, delimitersFrom, nextDelimiter } from '#core/keyspace/delimiters';
import { type KeyspaceReader, maxRangesTogether } from '#core/keyspace/keyspaceReader';

/** Maximum number of directories in a level that are compacted. A level with more directories is shown unchanged. */
const maxDirectories = 8;

/**
 * Maximum number of segments that are added to a row. Each requires two ranges, and all ranges of a level share one
 * transaction.
 */
const maxSegments = Math.floor(maxRangesTogether / (2 * maxDirectories));

/**
 * Returns, for each directory, the deepest directory below it that contains all its keys, if nothing else is on the way
 * there: `/` becomes `/registry/` in the etcd of a Kubernetes cluster. Other directories are returned unchanged.
 *
 * Takes two calls, regardless of the depth: the first key determines the candidates, and a transaction of counts shows
 * if there are other keys beside them. These ranges do not overlap, so the server traverses no more of its index than
 * for a single count of the whole level.
 * @throws whatever the reader throws.
 */
export async function compactDirectories(
  reader: KeyspaceReader,
  directories: readonly Uint8Array[],
  delimiter: string,
  options: CallOptions,
): Promise<readonly Uint8Array[]> {
  if (delimiter === '' || directories.length === 0 || directories.length > maxDirectories) {
    return directories;
  }
  const firsts = await reader.ranges(
    directories.map(directory => ({ ...prefixRange(directory), limit: 1, keysOnly: true })),
    options,
  );
  const chains = directories.map((directory, index) =>
    chainOf(directory, firsts[index]?.keyValues[0]?.key, delimitersFrom(delimiter)),
  );
  const questions = chains.map(chain => chain.slice(1).flatMap((inner, index) => beside(chain[index] ?? inner, inner)));
  if (questions.every(ranges => ranges.length === 0)) {
    return directories;
  }
  const answers = await reader.ranges(questions.flat(), options);
  let at = 0;
  return chains.map((chain, index) => {
    const asked = questions[index]?.length ?? 0;
    const firstOccupied = answers.slice(at, at + asked).findIndex(({ count }) => count > 0);
    at += asked;
    const segments = firstOccupied < 0 ? chain.length - 1 : Math.floor(firstOccupied / 2);
    return chain[segments] ?? (directories[index] as Uint8Array);
  });
}

/** Returns the directory and those between it and a key in it, outermost first. */
function chainOf(directory: Uint8Array, key: Uint8Array | undefined, delimiters: Delimiters): Uint8Array[] {
  const chain = [directory];
  while (key && chain.length <= maxSegments) {
    const from = chain.at(-1)?.length ?? 0;
    const cut = nextDelimiter(key, delimiters, from);
    if (!cut) {
      break;
    }
    chain.push(key.slice(0, cut.end));
  }
  return chain;
}

/**
 * Returns the ranges in `outer` before and after its directory `inner`. The first one includes the key that is equal to
 * `outer`.
 */
function beside(outer: Uint8Array, inner: Uint8Array): RangeRequest[] {
  return [
    { key: outer, rangeEnd: inner, countOnly: true },
    { key: prefixEnd(inner), rangeEnd: prefixEnd(outer), countOnly: true },
  ];
}
