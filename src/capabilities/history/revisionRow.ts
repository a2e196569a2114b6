import * as l10n from '@vscode/l10n';
import { formatLeaseId } from '#core/base/keyValue';
import type { KeyRevision } from '#core/keyspace/liveHistory';
import type { RevisionTimeSpan } from '#core/keyspace/revisionClock';
import type { AuditUser } from '#core/kubernetes/auditLog';
import type { ValueChange } from '#core/kubernetes/describeChange';
import type { FieldChange } from '#core/kubernetes/fieldChange';
import { isCompanion } from '#core/kubernetes/fieldChanges';
import type { WriteOrigin } from '#core/kubernetes/writeOrigin';
import { changeWords, withoutCompanions } from '#report/changeWords';
import type { ConnectionKey } from '#report/connectionConfiguration';

/** What the value of a revision shows about its write. */
export interface RevisionDetails {
  /** Size of the value in bytes. */
  readonly size: number;
  /** What the write changed. Absent if the previous value cannot be read. */
  readonly change?: ValueChange;
  /** The kind of a Kubernetes object. */
  readonly kind?: string;
  /** Who wrote a Kubernetes object, as far as the value and the previous one show it. */
  readonly origin?: WriteOrigin;
}

/**
 * A revision, and the connection from which its value can be read: that of the key, or an open file with older
 * revisions.
 */
export interface SourcedRevision extends KeyRevision {
  readonly connectionId: string;
}

/** A revision of a key, with what is known about its write. */
export interface RevisionRow extends ConnectionKey {
  readonly revision: bigint;
  /** The connection whose history it belongs to. */
  readonly subjectId: string;
  readonly written: SourcedRevision;
  /** The value that this write replaced or deleted, if it can still be read. */
  readonly previous: SourcedRevision | undefined;
  /** True if the revision before it is a deletion, although this write has not created the key. */
  readonly lacksCreation?: true;
  /** True for a creation whose recorded time nothing confirms. Added with the times. */
  canBeRestore?: boolean;
  /** Added by `readRevisionDetails`. */
  details?: RevisionDetails | undefined;
  /** When it was written, if that is known and the value does not show it. Added with the details. */
  time?: RevisionTimeSpan | undefined;
  /** Added with the details, if there is an audit log. */
  user?: AuditUser | undefined;
}

/** Returns the rows of a history, newest first. */
export function revisionRows(
  { connectionId: subjectId, key }: ConnectionKey,
  revisions: readonly SourcedRevision[],
): RevisionRow[] {
  const rows = revisions.map((written, index): RevisionRow => {
    const before = revisions[index - 1];
    const previous = before?.type === 'put' && !before.isValueMissing ? before : undefined;
    const { connectionId, readRevision: revision } = written;
    const lacksCreation = before?.type === 'delete' && written.version > 1n;
    return { connectionId, subjectId, key, revision, written, previous, ...(lacksCreation && { lacksCreation }) };
  });
  return rows.reverse();
}

/**
 * Returns true if writes are missing before a row, as after a backup. Its change is then the sum of several, and has no
 * single writer.
 */
export function followsGap({ written, previous }: RevisionRow): boolean {
  // The version is 0 if a write-ahead log begins after the key was created.
  return (
    previous !== undefined &&
    previous.version > 0n &&
    written.version > 1n &&
    (written.version > previous.version + 1n || written.createRevision !== previous.createRevision)
  );
}

/** Returns the time of a write if its value has recorded it. */
export function recordedTime({ details }: RevisionRow): number | undefined {
  return details?.origin?.kind === 'writer' ? details.origin.time : undefined;
}

export function restoreNotes(rows: readonly RevisionRow[]): readonly string[] {
  return rows.some(({ canBeRestore }) => canBeRestore)
    ? [l10n.t('If the object was restored, its creation shows the time and the writer of the original.')]
    : [];
}

/** Returns the first fields that a write has changed, the most informative first. */
export function changedFields({ details }: RevisionRow): readonly FieldChange[] {
  return details?.change?.what === 'fields' ? details.change.fields : [];
}

/**
 * Returns true if a write has changed only the status of a Kubernetes object, which controllers write after each real
 * change.
 */
export function isStatusRow(row: RevisionRow): boolean {
  const { kind, change } = row.details ?? {};
  return (
    kind !== undefined &&
    !followsGap(row) &&
    !isRecreated(row) &&
    change?.what === 'fields' &&
    !change.isPlain &&
    change.fields.every(({ path }) => isCompanion(path))
  );
}

/** The deletion itself can be missing between a backup and the history of the cluster. */
function isRecreated({ written, previous }: RevisionRow): boolean {
  return (
    previous !== undefined &&
    previous.version > 0n &&
    written.version > 0n &&
    written.createRevision > previous.modRevision
  );
}

/**
 * Returns the rows that are more than a status, each with the writes of a status that followed it. All are newest
 * first.
 */
export function foldStatus(rows: readonly RevisionRow[]): ReadonlyMap<RevisionRow, readonly RevisionRow[]> {
  const folded = new Map<RevisionRow, readonly RevisionRow[]>();
  let later: RevisionRow[] = [];
  for (const row of rows) {
    if (isStatusRow(row) && row !== rows.at(-1)) {
      later.push(row);
    } else {
      folded.set(row, later);
      later = [];
    }
  }
  return folded;
}

/** Returns what a write has changed, in one line: its value, and its lease. Empty if its value is unknown. */
export function rowWords(row: RevisionRow): string {
  const { details } = row;
  if (row.lacksCreation) {
    return l10n.t('created again and changed; these writes are missing');
  }
  const lease = describeLeaseChange(row);
  const shown = details?.change && withoutCompanions(details.change);
  const value = shown && !(lease && shown.what === 'same') ? changeWords({ change: shown, kind: details?.kind }) : '';
  const words = [isRecreated(row) && l10n.t('deleted and created again'), lease, value].filter(Boolean).join(' · ');
  return words && followsGap(row) ? l10n.t('in several writes: {0}', words) : words;
}

function describeLeaseChange({ written, previous }: RevisionRow): string | undefined {
  const had = previous?.lease ?? written.lease;
  const has = written.lease;
  if (had === has || written.type === 'delete') {
    return undefined;
  }
  if (has === 0n) {
    return l10n.t('lease {0} removed: no longer expires', formatLeaseId(had));
  }
  return had === 0n
    ? l10n.t('lease {0} added: can expire', formatLeaseId(has))
    : l10n.t('lease {0} → {1}', formatLeaseId(had), formatLeaseId(has));
}
