import { throwIfAborted } from '../../core/base/limiter';
import type { KeyspaceReader } from '../../core/keyspace/keyspaceReader';
import { type RevisionRow, recordedTime } from './revisionRow';
import { timeOfRevision } from './revisionTimes';

/** The maximum number of rows whose times are searched, the newest first. In a Kubernetes cluster, each can require a read of its Leases. */
const maxRows = 20;

/**
 * Sets the times of rows whose values do not show one, as far as they are known.
 * @throws `cancelled`.
 */
export async function readTimes(
  reader: KeyspaceReader,
  rows: readonly RevisionRow[],
  signal: AbortSignal,
  isExact = false,
): Promise<void> {
  const isOpen = (row: RevisionRow) => row.connectionId === row.subjectId && recordedTime(row) === undefined;
  for (const row of rows.filter(isOpen).slice(0, maxRows)) {
    throwIfAborted(signal);
    row.time = await timeOfRevision(reader, row.written.modRevision, { signal, isExact });
  }
  orderTimes(rows);
}

/** Milliseconds by which an estimate is moved at most. An object can claim any time. */
const maxShift = 60_000;

/**
 * An estimate is the last renewal of a Lease, which can be before the time that an earlier write has recorded.
 * @param rows the newest first.
 */
export function orderTimes(rows: readonly RevisionRow[]): void {
  let earlier = 0;
  for (const row of rows.toReversed()) {
    if (row.time && earlier - row.time.to <= maxShift) {
      row.time = { from: Math.max(row.time.from, earlier), to: Math.max(row.time.to, earlier) };
    }
    earlier = recordedTime(row) ?? row.time?.from ?? earlier;
  }
}
