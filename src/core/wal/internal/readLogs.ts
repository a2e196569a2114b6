import { equalBytes } from '../../base/bytes';
import { scaled } from '../../snapshot/internal/jobs/withProgress';
import { type JobFile, readExactly } from '../../snapshot/internal/pages/fileReads';
import { type LoggedEntries, readEntries } from './logEntries';
import type { SegmentMemory } from './segmentMemory';

/**
 * Reads the entries of the log. Adds what only the logs of other members have or know: earlier entries, and that the
 * last ones were committed.
 * @param logs For the log, then for each other one, the number of its files.
 */
export function* readLogs(
  segments: readonly JobFile[],
  logs: readonly number[],
  memory: SegmentMemory,
): Generator<number, { readonly entries: LoggedEntries; readonly isCompleted: boolean }> {
  const [own = segments.length, ...others] = logs;
  const entries = yield* readEntries(segments.slice(0, own), memory);
  let isCompleted = false;
  let from = own;
  for (const files of others) {
    const other = yield* scaled(readEntries(segments.slice(from, from + files), memory), 1, 1);
    if (hasSameRequest(entries, other, segments, from)) {
      entries.confirmBy(other);
      isCompleted = entries.prepend(other, from) || isCompleted;
    }
    from += files;
  }
  return { entries, isCompleted };
}

/**
 * Compares the newest request that two logs have in common. Clusters that were created with the same flags have the
 * same IDs, but each request has its own.
 * @param firstOther The number of the other log's first file.
 * @returns undefined if they have none in common.
 */
export function hasSameRequest(
  entries: LoggedEntries,
  other: LoggedEntries,
  segments: readonly JobFile[],
  firstOther: number,
): boolean | undefined {
  const read = ({ segment, start, end }: ReturnType<LoggedEntries['requestAt']>, first: number) =>
    readExactly(segments[first + segment]?.file ?? -1, start, end - start);
  for (
    let index = Math.min(entries.committed, other.committed);
    index >= Math.max(entries.first, other.first);
    index--
  ) {
    const one = entries.requestAt(index);
    const two = other.requestAt(index);
    if (one.end > one.start && two.end > two.start) {
      const left = read(one, 0);
      const right = read(two, firstOther);
      return left !== undefined && right !== undefined && equalBytes(left, right);
    }
  }
  return undefined;
}
