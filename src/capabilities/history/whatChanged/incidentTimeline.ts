/** The incident timeline: what etcdscope observed and did, together with the lines of What Changed. */
import * as l10n from '@vscode/l10n';
import { count, flag, list, oneOf, optional, record, type ShapeType, text } from '../../../core/base/shape';
import type { ClusterCondition } from '../../../core/health/members/quorum';
import type { StoryLine } from '../../../core/inspection/whatChanged/changeStory';
import type { Plan, StepReport } from '../../../core/operations';
import { errorSummary } from '../../../report/errors/errorSentences';
import { firstNames, nameText, numberText } from '../../../report/messageText';
import type { ReportView } from '../../../report/reportView';
import { lineText } from '../../../report/whatChangedTexts';
import { visible } from '../../../report/writers/markdownText';
import { doneText, stepView } from '../../maintenance/operations/stepTexts';
import { utcSpanText } from '../timeSpanTexts';

/** The maximum number of entries, for all connections together. */
export const maxEntries = 1000;
/** The maximum length of an entry, in characters. */
export const maxSentence = 600;

const entry = record({
  connectionId: text(500),
  /** Milliseconds since 1970. */
  time: count,
  isEstimate: optional(flag),
  origin: oneOf('seen', 'done', 'story'),
  sentence: text(maxSentence),
  /** A later entry with the same id replaces this one. */
  id: optional(text(100)),
});

export type IncidentEntry = ShapeType<typeof entry>;
export const incidentEntries = list(entry, maxEntries);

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
  const { title, detail } = stepView(report.step, report, { plan });
  const isPlain = report.outcome === 'done' && !report.unconfirmed?.length;
  return isPlain ? doneText(report, { plan }) : `${title.join('')}: ${detail.join('')}`;
}

/** Returns a line of What Changed for the storage of VS Code, which must not contain values. */
export function lineWithoutValues(line: StoryLine): string {
  const fields = line.cause.fields.map(({ path, what }) => ({ path, what }));
  return lineText({ ...line, cause: { ...line.cause, fields } });
}

function timeOf({ time, isEstimate }: IncidentEntry): string {
  return `${isEstimate ? '~' : ''}${utcSpanText({ from: time, to: time })}`;
}

function originOf({ origin }: IncidentEntry): string {
  return { seen: l10n.t('observed'), done: l10n.t('action'), story: l10n.t('change') }[origin];
}

/** Returns the timeline for a chat, one line for each entry. */
export function incidentText(name: string, entries: readonly IncidentEntry[]): string {
  const lines = entries.map(each => `${timeOf(each)}  ${originOf(each)}: ${each.sentence}`);
  return `${[l10n.t('Incident timeline of {0}', name), ...lines].map(visible).join('\n')}\n`;
}

export function incidentView(name: string, entries: readonly IncidentEntry[]): ReportView {
  const table = {
    head: [[l10n.t('Time')], [l10n.t('What happened')]],
    rows: entries.map(each => [[timeOf(each)], [{ strong: `${originOf(each)}: ` }, each.sentence]]),
  };
  return {
    title: l10n.t('Incident Timeline'),
    facts: [name],
    verdict: {
      level: 'information',
      sentence:
        entries.length === 0
          ? l10n.t('Nothing has been recorded yet')
          : l10n.t('Entries: {0}', numberText(entries.length)),
      detail: l10n.t(
        'It contains what etcdscope did in VS Code, what it observed while it followed the cluster, and the lines of What Changed that have a time.',
      ),
    },
    sections: entries.length === 0 ? [] : [{ title: l10n.t('Oldest First'), table }],
    actions: [],
  };
}
