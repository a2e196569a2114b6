/** What etcdscope has observed and done, which What Changed lists with the writes of others. */
import * as l10n from '@vscode/l10n';
import { count, list, oneOf, record, type ShapeType, text } from '../../../core/base/shape';
import type { ClusterCondition } from '../../../core/health/members/quorum';
import type { Plan, StepReport } from '../../../core/operations';
import { errorSummary } from '../../../report/errors/errorSentences';
import { firstNames, nameText } from '../../../report/messageText';
import type { ReportSection } from '../../../report/reportView';
import { doneText, stepView } from '../../maintenance/operations/stepTexts';

/** The maximum number of entries, for all connections together. */
export const maxEntries = 1000;
/** The maximum length of an entry, in characters. */
export const maxSentence = 600;

const entry = record({
  connectionId: text(500),
  /** Milliseconds since 1970. */
  time: count,
  origin: oneOf('seen', 'done'),
  sentence: text(maxSentence),
});

export type JournalEntry = ShapeType<typeof entry>;
export const journalEntries = list(entry, maxEntries);

/** Returns sentences about how the condition of a cluster has changed. Returns none for the first check of a healthy cluster. */
export function conditionSentences(before: ClusterCondition | undefined, now: ClusterCondition): readonly string[] {
  const names = ({ unreachable }: Pick<ClusterCondition, 'unreachable'> = { unreachable: [] }) =>
    firstNames(unreachable, 10, nameText);
  const { outage, alarm } = now;
  const sentences: (string | false)[] = [];
  if (names(before) !== names(now)) {
    sentences.push(
      names(now) === '' ? !outage && l10n.t('All members are reachable.') : l10n.t('Not reachable: {0}.', names(now)),
    );
  }
  if (before?.outage?.code !== outage?.code) {
    const lost =
      outage?.code === 'cluster.noLeader'
        ? l10n.t('Quorum is lost.')
        : l10n.t('The cluster cannot be used: {0}.', errorSummary(outage));
    sentences.push(outage ? lost : l10n.t('The cluster is reachable and has a quorum again.'));
  }
  // During an outage, alarms cannot be read, so a missing alarm does not mean that it was disarmed.
  if (before?.alarm?.code !== alarm?.code && (alarm || !outage)) {
    const name = alarm?.code === 'cluster.noSpace' ? 'NOSPACE' : 'CORRUPT';
    sentences.push(alarm ? l10n.t('The alarm {0} is active.', name) : l10n.t('No alarm is active.'));
  }
  return sentences.filter(sentence => sentence !== false);
}

/** Returns how a step of an operation has ended, with its member. */
export function stepSentence(report: StepReport, plan: Plan): string {
  const { title, detail } = stepView(report.step, report, plan);
  const isPlain = report.outcome === 'done' && !report.unconfirmed?.length;
  return isPlain ? doneText(report, plan) : `${title.join('')}: ${detail.join('')}`;
}

export function journalSection(entries: readonly JournalEntry[], timeText: (time: number) => string): ReportSection {
  const origins = { seen: l10n.t('observed'), done: l10n.t('action') };
  return {
    title: l10n.t('What etcdscope Saw and Did'),
    table: {
      head: [[l10n.t('Time')], [l10n.t('What happened')]],
      rows: entries.map(({ time, origin, sentence }) => [
        [timeText(time)],
        [{ strong: `${origins[origin]}: ` }, sentence],
      ]),
    },
  };
}
