/** What a tab shows of a timeline: buttons instead of commands, local times, and the writes of one line. */
import * as l10n from '@vscode/l10n';
import type { TimelineLine } from '../../../core/inspection/whatChanged/changeTimeline';
import { keyText } from '../../../core/keyspace/keyText';
import { buildTable } from '../../../report/buildTable';
import { about } from '../../../report/buttons';
import { numberText } from '../../../report/messageText';
import {
  againAction,
  exportAction,
  offeredActions,
  type ReportAction,
  type ReportView,
} from '../../../report/reportView';
import { causeText, effectTexts } from '../../../report/whatChangedTexts';
import type { Medium } from '../../capability';
import { localTime } from '../timeSpanTexts';
import { type JournalEntry, journalSection } from './journal';
import { hasMomentBefore, type Timeline, type TimelineButton, whatChangedView, wholeTimeline } from './whatChangedView';

/** The number of lines after Show More Lines. */
const moreLines = 100;

export function timelineReport(timeline: Timeline, medium?: Medium): ReportView<TimelineButton> {
  if (medium !== 'tab') {
    return wholeTimeline(timeline);
  }
  const view = whatChangedView(timeline, { timeText: localTime, actionOf: lineAction });
  return {
    ...view,
    facts: [...view.facts, zoneText()],
    verdictActions: offeredActions([timeline.logCopy, 'fetchLog', l10n.t('Fetch Write-Ahead Log…')]),
    actions: listActions(timeline),
  };
}

function listActions(timeline: Timeline): readonly ReportAction<TimelineButton>[] {
  const { lines, omittedLines, folded, isUnfolded, hasAuditLog, focus, files } = timeline;
  const actions: ReportAction<TimelineButton>[] = [];
  if (omittedLines + folded.count > 0 && !isUnfolded) {
    actions.push({ id: 'refine', label: l10n.t('Show More Lines'), [about]: { limit: moreLines, all: true } });
  }
  if (lines.some(({ cause }) => cause.object) && !hasAuditLog) {
    actions.push({ id: 'openAuditLog', label: l10n.t('Open Audit Log…') });
  }
  if (focus === undefined) {
    actions.push({ id: 'filter', label: l10n.t('Filter…') });
  }
  actions.push({ id: exportAction, label: l10n.t('Export…') });
  if (focus === undefined) {
    actions.push({ id: againAction, label: l10n.t('Choose Span…'), isPrimary: true });
  }
  if (files.length === 0) {
    actions.push({ id: 'refine', label: l10n.t('Refresh'), isRefresh: true, [about]: {} });
  }
  return actions;
}

function lineAction(line: TimelineLine): ReportAction<TimelineButton> | undefined {
  const { writes, cause, revision } = line;
  if (writes > 0) {
    const label = writes === 1 ? l10n.t('Show Write') : l10n.t('Show {0} Writes', numberText(writes));
    return { id: 'showWrites', label, [about]: line };
  }
  if (cause.action === 'deleted' || cause.action === 'missing') {
    return undefined;
  }
  return { id: 'openChanged', label: l10n.t('Open Key'), [about]: { key: cause.key, revision } };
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
  const rowActions = firstWrites.map(
    (write): ReportAction<TimelineButton> => ({
      id: 'compareWrite',
      label: l10n.t('Compare before and after revision {0}', numberText(write.revision)),
      [about]: write,
    }),
  );
  const first = l10n.t('The First {0} of {1} Writes', numberText(firstWrites.length), numberText(writes));
  return {
    verdict: { level: 'information', sentence: causeText(line), detail: detail.join(' ') },
    verdictActions: hasMomentBefore(timeline, line)
      ? [{ id: 'rebuildBefore', label: l10n.t('Rebuild as It Was Before This…'), [about]: line }]
      : [],
    sections: [{ title: writes > firstWrites.length ? first : l10n.t('Writes'), table: { ...table, rowActions } }],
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
    title: l10n.t('What Changed'),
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
