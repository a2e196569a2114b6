import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import {
  changedFields,
  isStatusRow,
  type RevisionRow,
  recordedTime,
  restoreNotes,
  rowWords,
} from '../../capabilities/history';
import { timeSpanText } from '../../capabilities/history/timeSpanTexts';
import { leaseText } from '../../core/base/keyValue';
import type { KeyRevision } from '../../core/keyspace/history/liveHistory';
import type { TimeSpan } from '../../core/keyspace/history/revisionClock';
import type { FieldManager, ValueChange, WriteOrigin } from '../../core/kubernetes/diff';
import { commands } from '../../manifest/commands';
import { unrecordedReason, userWords, withPathEnds } from '../../report/changeWords';
import { bytesText, nameText, numberText, shortened, textLanguage } from '../../report/messageText';

/**
 * Returns the row of a revision: who wrote it, what it changed, and when. Clicking it shows the change. Kubernetes objects record a time.
 * That of other rows is known if the extension was connected.
 * @param statusWrites The number of rows that are folded into it.
 * @param source The name of the file that has the revision; undefined if it is from the connection of the key.
 */
export function revisionItem(row: RevisionRow, source?: string, statusWrites = 0): vscode.TreeItem {
  const { written, previous, details } = row;
  const { modRevision, type } = written;
  const revision = l10n.t('Revision {0}', numberText(modRevision));
  const time = recordedTime(row);
  const seen = time === undefined ? row.time : undefined;
  const when = time === undefined ? seen && estimateText(seen) : timeText(time);
  const what = changeOf(row, details?.change);
  const writer = writerNotes(row);
  const notes = sourceNotes(row.written, source);
  // A description is dimmed, so that the few writes that are more than a status are easy to find.
  const isStatus = isStatusRow(row);
  const brief = changeOf(row, details?.change && withPathEnds(details.change));
  // The side bar cuts off the end of a row, so the writer comes first.
  const item = new vscode.TreeItem(isStatus ? '' : [...writer, brief].join(': '));
  item.id = `${modRevision}`;
  item.collapsibleState =
    statusWrites > 0 ? vscode.TreeItemCollapsibleState.Collapsed : vscode.TreeItemCollapsibleState.None;
  item.description = [...(isStatus ? [what, ...writer] : []), when ?? revision, ...notes].join(' · ');
  item.iconPath = new vscode.ThemeIcon(isStatus ? 'circle-small' : iconOf(row));
  item.tooltip = [
    what,
    ...tooltipOf(row),
    ...(row.user ? [userWords(row.user)] : []),
    ...(statusWrites > 0 ? [l10n.t('Writes of the status after it: {0}', numberText(statusWrites))] : []),
    ...(seen ? [l10n.t('Time: {0}', timeSpanText(seen))] : []),
    ...sourceNotes(row.written, source),
  ].join('\n');
  const isComparable = type === 'put' && previous !== undefined;
  // package.json matches these tokens with `viewItem`.
  item.contextValue = ['revision', type, ...(isComparable ? ['comparable'] : [])].join(' ');
  item.command = isComparable
    ? { command: commands.compareWithPrevious, title: l10n.t('Compare with Previous'), arguments: [row] }
    : { command: commands.openRevision, title: l10n.t('Open This Revision'), arguments: [row] };
  item.accessibilityInformation = { label: [revision, ...(when ? [when] : []), what, ...writer, ...notes].join(', ') };
  return item;
}

/** Says where a revision is from, and what is uncertain about it. */
function sourceNotes({ isLikely, isValueMissing }: KeyRevision, source: string | undefined): string[] {
  return [
    ...(source === undefined ? [] : [l10n.t('from {0}', nameText(source))]),
    ...(isLikely ? [l10n.t('revision is an estimate')] : []),
    ...(isValueMissing ? [l10n.t('value not available')] : []),
  ];
}

function iconOf({ written }: RevisionRow): string {
  if (written.type === 'delete') {
    return 'trash';
  }
  return written.version === 1n ? 'add' : 'edit';
}

function changeOf(row: RevisionRow, change: ValueChange | undefined): string {
  return rowWords(row, change, true) || whatHappened(row.written, row.previous);
}

/** Returns who wrote it, if that is certain. The tooltip has the other details. */
function writerNotes({ details, user }: RevisionRow): string[] {
  const { origin } = details ?? {};
  if (user) {
    return [userWords(user)];
  }
  if (origin?.kind === 'writer') {
    return [nameText(origin.manager.name)];
  }
  return origin?.kind === 'thisWindow' ? ['etcdscope'] : [];
}

/** etcd does not record whether a key with a lease was deleted or has expired. */
function whatHappened({ type, version }: KeyRevision, previous: KeyRevision | undefined): string {
  if (type === 'delete') {
    return (previous?.lease ?? 0n) === 0n ? l10n.t('deleted') : l10n.t('expired or deleted');
  }
  return version === 1n ? l10n.t('created') : l10n.t('changed');
}

/** Returns plain text, because names of managers come from the cluster. */
function tooltipOf(row: RevisionRow): string[] {
  const { written, previous, details } = row;
  const { modRevision, createRevision, version, lease, type } = written;
  if (type === 'delete') {
    return [
      l10n.t('Deleted at revision {0}', numberText(modRevision)),
      ...((previous?.lease ?? 0n) === 0n
        ? []
        : [l10n.t('It had a lease. If its client did not renew that in time, the key has expired.')]),
    ];
  }
  return [
    l10n.t('Written at revision {0}', numberText(modRevision)),
    ...(details?.origin ? writerLines(details.origin) : []),
    ...restoreNotes([row]),
    ...((details?.origin?.kind === 'lastManager' || details?.origin?.kind === 'unknown') && details.change
      ? [unrecordedReason(changedFields(row))]
      : []),
    // The write-ahead log can begin after the key was created.
    version === 0n
      ? l10n.t('It is unknown when the key was created')
      : l10n.t('Version {0} since it was created at revision {1}', numberText(version), numberText(createRevision)),
    ...(lease === 0n ? [] : [l10n.t('Lease {0}', leaseText(lease))]),
    ...(details ? [bytesText(details.size)] : []),
  ];
}

function writerLines(origin: WriteOrigin): string[] {
  if (origin.kind === 'writer') {
    const { manager, time } = origin;
    return [
      l10n.t('Written by {0}', managerText(manager)),
      ...(time === undefined ? [] : [l10n.t('Written at {0}', isoText(time))]),
    ];
  }
  if (origin.kind === 'thisWindow') {
    return [l10n.t('Written by etcdscope in this window, bypassing the API server')];
  }
  const { notBefore } = origin;
  return [
    l10n.t('The object does not record who wrote it'),
    ...(origin.kind === 'unknown' ? [] : [lastManagerText(origin)]),
    ...(notBefore === undefined ? [] : [l10n.t('Not before {0}', isoText(notBefore))]),
  ];
}

function lastManagerText({ manager, field }: Extract<WriteOrigin, { kind: 'lastManager' }>): string {
  return field === undefined
    ? l10n.t('Last manager of the object at that time: {0}', managerText(manager))
    : l10n.t('Last manager of {0}: {1}', shortened(field), managerText(manager));
}

function managerText({ name, subresource }: FieldManager): string {
  return subresource === undefined ? nameText(name) : `${nameText(name)} (${nameText(subresource)})`;
}

/** Omits the milliseconds, because the API server stores whole seconds. */
function isoText(time: number): string {
  return new Date(time).toISOString().replace('.000Z', 'Z');
}

/** Milliseconds. A shorter span is shown as its beginning. */
const moment = 10_000;

function estimateText({ from, to }: TimeSpan): string {
  return to - from <= moment ? `~${timeText(from)}` : `${timeText(from)}–${timeText(to)}`;
}

function timeText(time: number): string {
  const date = new Date(time);
  const isToday = date.toDateString() === new Date().toDateString();
  return date.toLocaleString(textLanguage, {
    ...(!isToday && { month: 'short', day: 'numeric' }),
    hour: '2-digit',
    minute: '2-digit',
    second: '2-digit',
    hourCycle: 'h23',
  });
}
