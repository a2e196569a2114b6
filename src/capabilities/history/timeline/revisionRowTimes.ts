/** Adds to rows what takes further reads: their times, their users, and how keys with a lease have ended. */
import * as l10n from '@vscode/l10n';
import type { RevisionTimeSpan } from '#core/keyspace/revisionClock';
import { isShortLived } from '#core/kubernetes/registryObjects';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { maxCreationDelay } from '#core/kubernetes/writeOrigin';
import { findKeyEnds } from '../../keyEnds';
import { timesOfRevisions } from '../../revisionTimes';
import type { Source } from '../../source';
import { type AuditContext, usersOf } from '../auditUsers';
import { classifyWrite, followsGap, isStatusRow, type RevisionRow, recordedTime } from './revisionRow';

/** The maximum number of times that are read for one list of rows. In a Kubernetes cluster, each reads its Leases. */
const maxReads = 48;

/**
 * Sets the times, the users and the ends of rows.
 * @param files Files of the same cluster. A write-ahead log shows what has deleted a key.
 * @param rows Newest first.
 * @returns a note if the cluster has not answered for some of the times.
 * @throws EtcdscopeError as `usersOf` and `findKeyEnds`; `cancelled`.
 */
export async function annotateRows(
  source: Source,
  files: readonly Source[],
  rows: readonly RevisionRow[],
  context: AuditContext,
): Promise<string | undefined> {
  const [areTimesRead] = await Promise.all([
    readTimes(source, rows, context),
    readEnds([source, ...files], rows, context),
  ]);
  await readUsers(rows, source.etcdPrefixes, context);
  return areTimesRead ? undefined : l10n.t('Some times could not be read, because the cluster did not answer.');
}

/** Returns false if the cluster has not answered for some of the times. */
async function readTimes({ reader }: Source, rows: readonly RevisionRow[], { signal }: AuditContext): Promise<boolean> {
  let isComplete = true;
  const onUnanswered = () => {
    isComplete = false;
  };
  const open = rows.filter(
    row => row.connectionId === row.subjectId && (recordedTime(row) === undefined || row.written.version === 1n),
  );
  const revisions = open.flatMap(({ arrivedAt, written }) => (arrivedAt === undefined ? written.modRevision : []));
  const times = await timesOfRevisions(reader, revisions, { signal, isExact: true, onUnanswered, maxReads });
  for (const row of open) {
    row.time = times.get(row.written.modRevision);
    dropRestoredWriter(row);
  }
  orderTimes(rows);
  fillBetweenNeighbors(rows);
  return isComplete;
}

/** A restored object has the manager and the time of its first creation, which are not those of the restore. */
function dropRestoredWriter(row: RevisionRow): void {
  const recorded = recordedTime(row);
  const seen = row.arrivedAt ?? row.time?.from;
  row.canBeRestore = recorded !== undefined && seen === undefined;
  if (row.details && recorded !== undefined && seen !== undefined && recorded < seen - maxCreationDelay) {
    row.details = { ...row.details, origin: { kind: 'unknown' } };
  }
}

/** The number of rows on each side among which a known time is searched. */
const maxDistance = 20;

/** A write is between its neighbors, whose times can be known. */
function fillBetweenNeighbors(rows: readonly RevisionRow[]): void {
  const times = rows.map(row => spanOf(row));
  // A restored object has the time of its first creation, which can be long before the writes that precede the restore.
  const ends = times.map((time, index) => (time?.isOpenEnded || rows[index]?.canBeRestore ? undefined : time?.to));
  for (const [index, row] of rows.entries()) {
    const from = times.slice(index + 1, index + maxDistance).find(Boolean)?.from;
    const to = ends.slice(Math.max(0, index - maxDistance), index).findLast(end => end !== undefined);
    row.time ??= !times[index] && from !== undefined && to !== undefined && from <= to ? { from, to } : undefined;
  }
}

async function readEnds(sources: readonly Source[], rows: readonly RevisionRow[], { signal }: AuditContext) {
  const leased = rows.filter(
    ({ key, written, leaseBefore }) =>
      written.type === 'delete' && leaseBefore !== 0n && !isShortLived(key, sources[0]?.etcdPrefixes),
  );
  const deletions = leased.map(({ key, written, leaseBefore: lease }) => ({
    key,
    revision: written.modRevision,
    lease,
  }));
  const ends = deletions.length > 0 ? await findKeyEnds(sources, deletions, { signal }) : [];
  for (const [index, row] of leased.entries()) {
    row.end = ends[index];
  }
}

/** Returns the time of a row: the recorded one, that of its arrival, or else the estimate. */
export function spanOf(row: RevisionRow): RevisionTimeSpan | undefined {
  const exact = recordedTime(row) ?? row.arrivedAt;
  return exact === undefined ? row.time : { from: exact, to: exact };
}

async function readUsers(
  rows: readonly RevisionRow[],
  etcdPrefixes: EtcdPrefixes,
  context: AuditContext,
): Promise<void> {
  if (!context.auditLog) {
    return;
  }
  const writes = rows.map(row => {
    const { modRevision: revision } = row.written;
    const { origin } = row.details ?? {};
    const action = classifyWrite(row);
    const writer = origin?.kind === 'writer' ? origin.manager.name : undefined;
    const isRequest = row.links?.isDeletionRequest === true;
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
