/** What a tab shows of a timeline: buttons instead of commands, local times, and the writes of one line. */

import * as l10n from '@vscode/l10n';
import { equalBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { keyText } from '#core/keyspace/keyText';
import type { TimelineLine, TimelineWrite } from '#core/why/changeTimeline';
import { buildTable } from '#report/buildTable';
import { about } from '#report/buttons';
import { numberText } from '#report/messageText';
import { againAction, exportAction, offeredActions, type ReportAction, type ReportView } from '#report/reportView';
import { causeText, effectTexts } from '#report/whatChangedTexts';
import type { Medium } from '../../capability';
import { localTime } from '../../timeSpanTexts';
import { type JournalEntry, journalSection } from '../shared/journal';
import { hasMomentBefore, type Timeline, type TimelineButton, whatChangedView, wholeTimeline } from './whatChangedView';

/** The number of lines after Show More Lines. */
const moreLines = 100;

export function timelineReport(timeline: Timeline, medium?: Medium): ReportView<TimelineButton> {
  if (medium !== 'tab') {
    return wholeTimeline(timeline);
  }
  const view = whatChangedView(timeline, {
    timeText: localTime,
    actionsOf: line => lineActions(timeline, line),
    unfold: { ...showMoreLines(), isLink: true },
  });
  const tasks = listTasks(timeline);
  return {
    ...view,
    title: timeline.focus === undefined ? l10n.t('Why') : view.title,
    facts: [...view.facts, zoneText()],
    verdictActions: presentItems([
      timeline.mayHaveAffectedOthers && checkEffects(),
      ...offeredActions([timeline.logCopy, 'fetchLog', l10n.t('Fetch Write-Ahead Log…')]),
    ]),
    sections: tasks.length > 0 ? [...view.sections, { title: l10n.t('More'), tasks }] : view.sections,
    actions: listActions(timeline),
  };
}

function listActions({ focus, files }: Timeline): readonly ReportAction<TimelineButton>[] {
  const actions: ReportAction<TimelineButton>[] = [];
  if (focus === undefined) {
    actions.push({ id: 'chooseSpan', label: l10n.t('Choose Span…') }, { id: 'filter', label: l10n.t('Filter…') });
  }
  actions.push({ id: exportAction, label: l10n.t('Export…') });
  if (files.length === 0) {
    actions.push({ id: 'refine', label: l10n.t('Refresh'), isRefresh: true, [about]: {} });
  }
  return actions;
}

function checkEffects(): ReportAction<TimelineButton> {
  return { id: 'refine', label: l10n.t('Check Effects on Other Namespaces'), [about]: { effects: true } };
}

function showMoreLines(): ReportAction<TimelineButton> {
  return { id: 'refine', label: l10n.t('Show More Lines'), [about]: { limit: moreLines, all: true } };
}

function listTasks(timeline: Timeline): readonly ReportAction<TimelineButton>[] {
  const { lines, omittedLines, folded, hasAuditLog, focus, filters } = timeline;
  const tasks: ReportAction<TimelineButton>[] = [];
  if (omittedLines > 0 && folded.count === 0 && lines.length < moreLines) {
    tasks.push(showMoreLines());
  }
  if (filters.length > 0) {
    tasks.push({ id: 'whatChanged', label: l10n.t('Check All Keys') });
  }
  if (lines.some(({ cause }) => cause.object) && !hasAuditLog) {
    tasks.push({ id: 'openAuditLog', label: l10n.t('Open Audit Log…') });
  }
  if (focus === undefined) {
    tasks.push(
      { id: 'browseAtRevision', label: l10n.t('Browse at Revision…') },
      { id: 'compareWith', label: l10n.t('Compare With…') },
    );
  }
  return tasks;
}

function lineActions(timeline: Timeline, line: TimelineLine): readonly ReportAction<TimelineButton>[] {
  const { writes, firstWrites, cause, revision } = line;
  if (writes === 0) {
    const isGone = cause.action === 'deleted' || cause.action === 'missing';
    const key = { key: cause.key, revision };
    return isGone ? [] : [{ id: 'openChanged', label: l10n.t('Open Key'), isLink: true, [about]: key }];
  }
  const own = firstWrites.find(write => write.revision === revision && equalBytes(write.key, cause.key));
  const actions: ReportAction<TimelineButton>[] = [];
  if (own?.action === 'deleted' && (writes > 1 || !cause.object || cause.existsAgain) && !timeline.isDifference) {
    // The filter Deleted knows what was deleted with the key, and whether it exists again.
    actions.push(...offerForWrite(timeline, own).filter(({ id }) => id !== 'restoreDeleted'));
    actions.push({ id: 'showDeletedKeys', label: l10n.t('Restore…'), isLink: true });
  } else if (own) {
    actions.push(...offerForWrite(timeline, own));
  }
  if (writes > 1 || !own || hasMomentBefore(timeline, line)) {
    const label = writes === 1 ? l10n.t('Show Write') : l10n.t('Show {0} Writes', numberText(writes));
    actions.push({ id: 'showWrites', label, isLink: true, [about]: line });
  }
  return actions;
}

function offerForWrite(
  { isDifference, files }: Timeline,
  write: TimelineWrite,
): readonly ReportAction<TimelineButton>[] {
  const link = { isLink: true, [about]: write };
  const isDeletion = write.action === 'deleted';
  const compare = {
    ...link,
    id: 'compareWrite',
    label: write.action === 'created' ? l10n.t('Open') : l10n.t('Compare'),
  } as const;
  // Two states have no revisions between them.
  if (isDifference) {
    return [compare];
  }
  return presentItems<ReportAction<TimelineButton>>([
    compare,
    { ...link, id: 'browseWrite', label: isDeletion ? l10n.t('Browse Before') : l10n.t('Browse Here') },
    isDeletion && { ...link, id: 'restoreDeleted', label: l10n.t('Restore…') },
    !isDeletion && files.length === 0 && { ...link, id: 'revertWrite', label: l10n.t('Revert This Change…') },
  ]);
}

/** Returns the parts of a report that show the writes of one line instead of all lines. */
export function writesView(
  timeline: Timeline,
  line: TimelineLine,
): Pick<ReportView<TimelineButton>, 'verdict' | 'verdictActions' | 'sections' | 'actions'> {
  const { writes, firstWrites } = line;
  const verbs = { created: l10n.t('created'), changed: l10n.t('changed'), deleted: l10n.t('deleted') };
  const detail = effectTexts(line, timeline).map(({ label, text }) => `${label}: ${text}.`);
  const table = buildTable(firstWrites, [
    { title: l10n.t('Revision'), cell: ({ revision }) => numberText(revision) },
    { title: l10n.t('Write'), cell: ({ action, key }) => [`${verbs[action]} `, { code: keyText(key) }] },
  ]);
  const rowButtons = firstWrites.map(write => offerForWrite(timeline, write));
  const first = l10n.t('The First {0} of {1} Writes', numberText(firstWrites.length), numberText(writes));
  return {
    verdict: { level: 'information', sentence: causeText(line), detail: detail.join(' ') },
    verdictActions: hasMomentBefore(timeline, line)
      ? [{ id: 'rebuildBefore', label: l10n.t('Rebuild as It Was Before This…'), [about]: line }]
      : [],
    sections: [{ title: writes > firstWrites.length ? first : l10n.t('Writes'), table: { ...table, rowButtons } }],
    actions: [{ id: 'showAllLines', label: l10n.t('Show All Lines'), isPrimary: true }],
  };
}

/** What is shown if the cluster does not answer: why, and what etcdscope has seen and done before. */
export interface Outage {
  readonly sentence: string;
  readonly journal: readonly JournalEntry[];
}

export function outageView({ sentence, journal }: Outage, name: string): ReportView {
  return {
    title: l10n.t('Why'),
    facts: [name, zoneText()],
    verdict: { level: 'bad', sentence: l10n.t('The writes of the cluster cannot be read'), detail: sentence },
    sections: [journalSection(journal, localTime)],
    actions: [
      { id: exportAction, label: l10n.t('Export…') },
      { id: againAction, label: l10n.t('Try Again'), isPrimary: true },
    ],
  };
}

function zoneText(): string {
  return l10n.t('time zone {0}', Intl.DateTimeFormat().resolvedOptions().timeZone);
}
