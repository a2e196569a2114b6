import { throwIfAborted } from '../../core/base/errors';
import type { KeyspaceReader } from '../../core/keyspace/keyspaceReader';
import { type RevisionRow, recordedTime } from './revisionRow';
import { timeOfRevision } from './revisionTimes';

/** The maximum number of rows whose times are searched, beginning with the newest. In a Kubernetes cluster, each search can read its Leases. */
const maxRows = 20;

/**
 * Estimates the times of rows whose values do not record one.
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

/** The maximum correction of an estimate, in milliseconds. It is limited because an object can claim any time. */
const maxShift = 60_000;

/**
 * Moves estimated times forward, so that no write appears older than the one before it. An estimate is the last renewal of a Lease, which
 * can precede the time that an earlier write has recorded.
 * @param rows Newest first.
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
