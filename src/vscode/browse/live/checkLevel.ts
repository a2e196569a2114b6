import { emptyBytes, equalBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { CallOptions, RangeRequest, RangeResult } from '#core/base/keyValue';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { readRangesInBatches } from '#core/keyspace/limitedReader';
import { exists, type KeyNode, type LoadedLevel, type PrefixNode } from '../treeNode';
import { cutAroundDirectories } from './levelPieces';

/**
 * Returns true if a level still has the same rows, and then updates their counts. Listing takes many round trips,
 * because it must search for the directories. This takes one for every 64 of them: it counts each, and reads the keys
 * between them. No key is counted twice, because the member walks its index for every count.
 * @param isCountedBelow Returns true for a directory whose own rows give its count.
 * @throws whatever the reader throws.
 */
export async function checkLevel(
  reader: KeyspaceReader,
  level: LoadedLevel,
  isCountedBelow: (directory: PrefixNode) => boolean,
  options: CallOptions,
): Promise<boolean> {
  const { rows } = level;
  const pieces = cutAroundDirectories(level).map(({ span, rows: keys }) => ({ span, keys: keys.filter(exists) }));
  const directories = rows.filter(
    (row): row is PrefixNode => row.kind === 'prefix' && exists(row) && (row.count === 0 || !isCountedBelow(row)),
  );
  const requests: RangeRequest[] = [
    ...pieces.map(({ span, keys }) => ({ ...span, keysOnly: true, limit: keys.length, countOnly: keys.length === 0 })),
    ...directories.map(({ prefix }) => ({ ...prefixRange(prefix), countOnly: true })),
  ];
  const results = await readRangesInBatches(reader, requests, options);
  const counts = results.slice(pieces.length);
  const isSame =
    pieces.every(({ keys }, index) => hasKeys(results[index], keys)) && counts.every(({ count }) => count > 0);
  if (!isSame || level.rows !== rows) {
    return false;
  }
  for (const [index, { count, revision }] of counts.entries()) {
    const row = directories[index];
    if (row && revision >= (row.countedAt ?? 0n)) {
      row.count = count;
      row.countedAt = revision;
    }
  }
  level.hasChangedBeyond ||= results.some(({ revision }) => revision > level.revision);
  return true;
}

function hasKeys(result: RangeResult | undefined, rows: readonly KeyNode[]): boolean {
  return (
    result?.count === rows.length &&
    rows.every((row, index) => equalBytes(row.key, result.keyValues[index]?.key ?? emptyBytes))
  );
}
