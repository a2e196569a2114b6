/** The words of a history that the page and the terminal share. */

import * as l10n from '@vscode/l10n';
import { latin1FromBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import type { RevisionTimeSpan } from '#core/keyspace/revisionClock';
import { formatRevisions } from '#core/writes/revisionList';
import { counted } from '#report/foundObjects';
import { shownKey } from '#report/keyInput';
import { keyGroupText } from '#report/keyRangeText';
import { numberText, shortened } from '#report/messageText';
import type { HistoryLine } from './historyLine';
import { classifyWrite, rowSummary } from './revisionRow';
import type { WriteTimeline } from './writeTimeline';

/** Returns the name of the keys of a group, such as "9 keys with the prefix /config/qa/". */
export function groupText({ folded }: HistoryLine): string {
  const keys = [...new Map(folded.map(({ key }) => [latin1FromBytes(key), key])).values()];
  return keys.length === 1 ? keys.map(shownKey).join() : keyGroupText(keys);
}

/** Returns what the write of a line has done. */
export function lineSummary({ row, folded, isGroup, fields }: HistoryLine): string {
  if (!isGroup) {
    return rowSummary(row);
  }
  if (fields !== undefined) {
    const revisions = formatRevisions(folded.map(({ written }) => written.modRevision));
    return l10n.t('{0} changed in {1} writes, revisions {2}', fields, numberText(folded.length), shortened(revisions));
  }
  const actions = new Set(folded.map(classifyWrite));
  const texts = {
    created: l10n.t('created together'),
    changed: l10n.t('changed together'),
    deleted: l10n.t('deleted together'),
  };
  return actions.size === 1 ? texts[classifyWrite(row)] : l10n.t('written together');
}

/** Returns how many writes have followed from the write of a line, such as "12 related writes". */
export function foldedText({ folded }: HistoryLine): string {
  return counted(folded.length, l10n.t('1 related write'), count => l10n.t('{0} related writes', count));
}

/** Returns where a history begins, and then what to open to go further back. Empty while older writes can be read. */
export function beginningTexts(
  { beginning, scope, rows, source }: WriteTimeline,
  spanText: (span: RevisionTimeSpan) => string,
): readonly string[] {
  if (!beginning) {
    return [];
  }
  const { reason, revision, time } = beginning;
  if (reason === 'beginning') {
    return [l10n.t('The history begins here: there are no earlier writes.')];
  }
  const number = revision === undefined ? undefined : numberText(revision);
  const start = number && time ? `${number} (${spanText(time)})` : number;
  const advice =
    source.store && !source.store.isKine
      ? l10n.t('For earlier writes, open the write-ahead log of a member or an older snapshot.')
      : l10n.t('For earlier writes, open an older backup.');
  if (reason === 'limit') {
    return presentItems([
      start === undefined
        ? l10n.t('There can be earlier revisions, which were not searched.')
        : l10n.t('The list ends at revision {0}, because it has reached its limit.', start),
      'key' in scope && rows.length === 0
        ? l10n.t('If the key was deleted, a backup or a write-ahead log can still have it.')
        : l10n.t('To read further back without load on the cluster, save a snapshot and open it.'),
    ]);
  }
  if (source.kind === 'wal') {
    return [l10n.t('The log begins at revision {0}.', start ?? numberText(1)), advice];
  }
  const isCreated = 'key' in scope && rows.at(-1)?.written.version === 1n;
  return presentItems([
    start === undefined
      ? l10n.t('Earlier revisions were compacted.')
      : l10n.t('The history begins after revision {0}: earlier revisions were compacted.', start),
    isCreated ? l10n.t('If the key existed before this creation, a backup or a write-ahead log can have it.') : advice,
  ]);
}

/** Returns the sentence above the changes that objects record. */
export function recordedText(): string {
  return l10n.t('Objects still record these earlier changes. Most former values, and deletions, are unknown.');
}
