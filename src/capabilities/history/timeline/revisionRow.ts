import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { formatLeaseId, type KeyValue } from '#core/base/keyValue';
import type { ConnectionKey } from '#core/connections/connectionConfiguration';
import type { KeyEnd } from '#core/keyspace/deletedKeys';
import type { KeyRevision } from '#core/keyspace/liveHistory';
import type { RevisionTimeSpan } from '#core/keyspace/revisionClock';
import type { HistoryWrite } from '#core/keyspace/writeHistory';
import type { AuditUser } from '#core/kubernetes/auditLog';
import type { FieldChange } from '#core/kubernetes/fieldChange';
import { isCompanion } from '#core/kubernetes/fieldChanges';
import type { WriteOrigin } from '#core/kubernetes/writeOrigin';
import type { ValueChange } from '#core/values/describeChange';
import { changeWords, unreadText, userWords, withoutCompanions, writerWords } from '#report/changeWords';
import { keyEndText } from '#report/keyEndText';
import { nameText } from '#report/messageText';

/** What the value of a revision shows about its write. */
export interface RevisionDetails {
  /** Size of the value in bytes. Absent for a deletion. */
  readonly size?: number;
  /** What the write changed. Absent if the previous value cannot be read. */
  readonly change?: ValueChange;
  /** The kind of a Kubernetes object. */
  readonly kind?: string;
  /** Who wrote a Kubernetes object, as far as the value and the previous one show it. */
  readonly origin?: WriteOrigin;
}

/** What ties the write of a Kubernetes object to other writes. */
export interface WriteLinks {
  readonly uid: string | undefined;
  /** The uid of the object that controls this one, such as the ReplicaSet of a Pod. */
  readonly controllerUid: string | undefined;
  /** True if the deletion of the object had been requested before this write. */
  readonly wasTerminating: boolean;
  readonly isDeletionRequest: boolean;
  /** True if Kubernetes derives the object from others, or is cleaning it up. */
  readonly isHousekeeping: boolean;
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
  /** The lease that the key had before; 0n for none. */
  readonly leaseBefore: bigint;
  /** When a watch has received the write, in milliseconds since 1970. Absent for a write from the history. */
  readonly arrivedAt?: number | undefined;
  /** The values as they are stored. Undefined if there is none, and if it was not read or not kept. */
  before?: Uint8Array | undefined;
  after?: Uint8Array | undefined;
  /** Added by `describeRows`, like the next two. */
  details?: RevisionDetails | undefined;
  links?: WriteLinks | undefined;
  /** The reason and the message of a Kubernetes Event. */
  message?: string | undefined;
  /** When it was written, if that is known and the value does not show it. Added by `annotateRows`, like the next two. */
  time?: RevisionTimeSpan | undefined;
  user?: AuditUser | undefined;
  /** Present for the deletion of a key that had a lease. */
  end?: KeyEnd | undefined;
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
    const leaseBefore = before?.lease ?? 0n;
    const row = { connectionId, subjectId, key, revision, written, previous, leaseBefore };
    return { ...row, ...(lacksCreation && { lacksCreation }) };
  });
  return rows.reverse();
}

/**
 * Returns the row of a write that a watch or a file has returned. Such a write does not say how many came before it,
 * so the version is 0n unless it has created the key.
 */
export function rowOfWrite(connectionId: string, write: HistoryWrite, isLikely = false): RevisionRow {
  const { key, revision, action } = write;
  const before = write.before();
  const after = write.value();
  const isCreation = action === 'created';
  const written: SourcedRevision = {
    connectionId,
    type: action === 'deleted' ? 'delete' : 'put',
    modRevision: revision,
    readRevision: revision,
    createRevision: isCreation ? revision : 0n,
    version: isCreation ? 1n : 0n,
    lease: action === 'deleted' ? 0n : write.lease(),
    ...(action !== 'deleted' && !after && { isValueMissing: true }),
    ...(isLikely && { isLikely }),
  };
  const {
    modRevision = revision - 1n,
    createRevision = 0n,
    version = 0n,
    lease: leaseBefore = 0n,
  } = write.stateBefore?.() ?? {};
  const state = { modRevision, createRevision, version, lease: leaseBefore };
  const previous = before && ({ connectionId, type: 'put', readRevision: revision - 1n, ...state } as const);
  return { connectionId, subjectId: connectionId, key, revision, written, previous, leaseBefore, before, after };
}

/** Returns one side of a write with its value; undefined if the row has none, or has not kept it. */
export function keyValueOfRow(row: RevisionRow, side: 'before' | 'after'): KeyValue | undefined {
  const state = side === 'before' ? row.previous : row.written;
  const value = row[side];
  if (!state || !value) {
    return undefined;
  }
  const { modRevision, createRevision, version, lease } = state;
  return { key: row.key, value, modRevision, createRevision, version, lease };
}

/** Returns what a write has done to its key. */
export function classifyWrite({ written }: RevisionRow): HistoryWrite['action'] {
  if (written.type === 'delete') {
    return 'deleted';
  }
  return written.version === 1n ? 'created' : 'changed';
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

/** Returns the caveat for creations whose recorded time nothing confirms. */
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

/** Returns what a write has done, in one line. */
export function rowSummary(row: RevisionRow): string {
  const { written, details, end, message } = row;
  if (written.type === 'delete') {
    const lastValue = details?.change?.what === 'deleted' && details.change.text !== undefined && rowWords(row);
    return presentItems([end ? keyEndText(end) : l10n.t('deleted'), lastValue]).join(' · ');
  }
  const words = row.links?.isDeletionRequest ? l10n.t('deletion requested') : (message ?? rowWords(row));
  if (words) {
    return words;
  }
  if (written.version === 1n) {
    return l10n.t('created');
  }
  return details ? unreadText() : l10n.t('value not available');
}

/** Returns who has made a write, as far as the object and an audit log show it. Empty for the key of an application. */
export function rowWriter({ user, details }: RevisionRow): string {
  const { origin } = details ?? {};
  if (!user) {
    // The write has recorded no manager. This one had set the field before, and its name must fit into a column.
    return origin?.kind === 'lastManager' ? l10n.t('possibly {0}', nameText(origin.manager.name)) : writerWords(origin);
  }
  return origin?.kind === 'writer' ? `${userWords(user)}, ${writerWords(origin)}` : userWords(user);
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
