import { emptyBytes, equalBytes } from '../../core/base/bytes';
import { runsOf, sumOf } from '../../core/base/collections';
import { type CallOptions, nextKey, prefixRange, type RangeRequest, type RangeResult } from '../../core/base/keyValue';
import type { KeyspaceReader } from '../../core/keyspace/keyspaceReader';
import { readTogether } from '../../core/keyspace/limitedReader';
import { bytesOfNode, exists, type LevelNode, type LoadedLevel } from './treeNode';

/**
 * Returns true if a level still has the same rows, and then updates their counts. Listing takes many round trips, because it must search for
 * the directories. This takes one: it counts each known directory and the whole level, and reads the keys between the directories.
 * @throws whatever the reader throws.
 */
export async function checkLevel(reader: KeyspaceReader, level: LoadedLevel, options: CallOptions): Promise<boolean> {
  const { parent, start, next, rows } = level;
  const all = prefixRange(parent.kind === 'prefix' ? parent.prefix : emptyBytes);
  const loaded = { key: start ?? all.key, rangeEnd: next?.from ?? all.rangeEnd, countOnly: true };
  const runs = runsOf(rows.filter(exists), row => (row.kind === 'key' ? 'keys' : row));
  const [whole, ...results] = await readTogether(reader, [loaded, ...runs.map(requestFor)], options);
  const isSame =
    whole?.count === sumOf(results, ({ count }) => count) &&
    results.every((result, index) => matches(runs[index] ?? [], result));
  if (!isSame || level.rows !== rows) {
    return false;
  }
  for (const [index, { count, revision }] of results.entries()) {
    const row = runs[index]?.[0];
    if (row?.kind === 'prefix' && revision >= (row.countedAt ?? 0n)) {
      row.count = count;
      row.countedAt = revision;
    }
  }
  level.hasChangedBeyond ||= whole.revision > level.revision;
  return true;
}

/** @param run One directory, or adjacent keys. */
function requestFor(run: readonly LevelNode[]): RangeRequest {
  const [first, last] = [run[0], run.at(-1)] as [LevelNode, LevelNode];
  return first.kind === 'prefix'
    ? { ...prefixRange(first.prefix), countOnly: true }
    : { key: first.key, rangeEnd: nextKey(bytesOfNode(last)), keysOnly: true, limit: run.length };
}

function matches(run: readonly LevelNode[], { count, keyValues }: RangeResult): boolean {
  if (run[0]?.kind === 'prefix') {
    return count > 0;
  }
  return (
    count === run.length && run.every((row, index) => equalBytes(bytesOfNode(row), keyValues[index]?.key ?? emptyBytes))
  );
}
