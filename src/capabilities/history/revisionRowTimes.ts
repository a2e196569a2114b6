import { throwIfAborted } from '#core/base/errors';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import type { RevisionTimeSpan } from '#core/keyspace/revisionClock';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { maxCreationDelay } from '#core/kubernetes/writeOrigin';
import { timeOfRevision } from '../revisionTimes';
import { type AuditContext, usersOf } from './auditUsers';
import { changedFields, followsGap, isStatusRow, type RevisionRow, recordedTime } from './revisionRow';

/**
 * The maximum number of rows whose times are searched, beginning with the newest. In a Kubernetes cluster, each search
 * can read its Leases.
 */
const maxRows = 20;

/**
 * Estimates the times of rows whose values do not record one.
 * @returns false if the cluster has not answered for some of them.
 * @throws `cancelled`.
 */
export async function readTimes(
  reader: KeyspaceReader,
  rows: readonly RevisionRow[],
  signal: AbortSignal,
  isExact = false,
): Promise<boolean> {
  await dropRestoredWriters(reader, rows, signal);
  let isComplete = true;
  const onUnanswered = () => {
    isComplete = false;
  };
  const isOpen = (row: RevisionRow) => row.connectionId === row.subjectId && recordedTime(row) === undefined;
  const open = rows.filter(isOpen).sort((a, b) => Number(isStatusRow(a)) - Number(isStatusRow(b)));
  for (const row of open.slice(0, maxRows)) {
    throwIfAborted(signal);
    row.time = await timeOfRevision(reader, row.written.modRevision, { signal, isExact, onUnanswered });
  }
  orderTimes(rows);
  // A write is between its neighbors, whose times can be known.
  const times = rows.map(row => spanOf(row));
  for (const [index, row] of rows.entries()) {
    const from = times.slice(index + 1, index + maxRows).find(Boolean)?.from;
    const to = times.slice(Math.max(0, index - maxRows), index).findLast(time => time && !time.isOpenEnded)?.to;
    row.time ??= !times[index] && from !== undefined && to !== undefined && from <= to ? { from, to } : undefined;
  }
  return isComplete;
}

/** A restored object has the manager and the time of its first creation, which are not those of the restore. */
async function dropRestoredWriters(
  reader: KeyspaceReader,
  rows: readonly RevisionRow[],
  signal: AbortSignal,
): Promise<void> {
  const creations = rows.filter(row => row.written.version === 1n && row.connectionId === row.subjectId);
  for (const row of creations.slice(0, maxRows)) {
    const recorded = recordedTime(row);
    const seen = recorded && (await timeOfRevision(reader, row.written.modRevision, { signal }));
    row.canBeRestore = recorded !== undefined && !seen;
    if (row.details && seen && recorded < seen.from - maxCreationDelay) {
      row.details = { ...row.details, origin: { kind: 'unknown' } };
    }
  }
}

/** Returns the time of a row: the recorded one, or else the estimate. */
export function spanOf(row: RevisionRow): RevisionTimeSpan | undefined {
  const exact = recordedTime(row);
  return exact === undefined ? row.time : { from: exact, to: exact };
}

/**
 * Sets the users of rows whose details and times are read.
 * @throws EtcdscopeError as `usersOf`.
 */
export async function readUsers(
  rows: readonly RevisionRow[],
  etcdPrefixes: EtcdPrefixes,
  context: AuditContext,
): Promise<void> {
  const writes = rows.map(row => {
    const { modRevision: revision } = row.written;
    const { origin } = row.details ?? {};
    const action = classifyWrite(row.written);
    const writer = origin?.kind === 'writer' ? origin.manager.name : undefined;
    const isRequest = changedFields(row).some(
      ({ path, what }) => path === 'metadata.deletionTimestamp' && what === 'added',
    );
    return {
      key: row.key,
      action: isRequest ? 'deleted' : action,
      revision,
      writer,
      ...spanOf(row),
      isStatus: isStatusRow(row) && !isRequest,
    };
  });
  for (const [index, user] of (await usersOf(writes, etcdPrefixes, context)).entries()) {
    const row = rows[index] as RevisionRow;
    row.user = row.details?.origin?.kind === 'thisWindow' || followsGap(row) ? undefined : user;
  }
}

function classifyWrite({ type, version }: RevisionRow['written']): 'deleted' | 'created' | 'changed' {
  if (type === 'delete') {
    return 'deleted';
  }
  return version === 1n ? 'created' : 'changed';
}

/** The maximum correction of an estimate, in milliseconds. It is limited because an object can claim any time. */
const maxShift = 60_000;

/**
 * Moves estimated times forward, so that no write appears older than the one before it. An estimate is the last renewal
 * of a Lease, which can precede the time that an earlier write has recorded.
 * @param rows Newest first.
 */
export function orderTimes(rows: readonly RevisionRow[]): void {
  let earlier = 0;
  for (const row of rows.toReversed()) {
    if (row.time && earlier - row.time.to <= maxShift) {
      row.time = { ...row.time, from: Math.max(row.time.from, earlier), to: Math.max(row.time.to, earlier) };
    }
    earlier = recordedTime(row) ?? row.time?.from ?? earlier;
  }
}
