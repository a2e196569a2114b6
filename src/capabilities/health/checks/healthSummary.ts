import { presentItems } from '#core/base/collections';
import { visibleText } from '#core/base/visibleText';
import { countStatuses } from '#core/health/evaluateHealth';
import { problemText } from '#report/errors/problemText';
import { firstTexts } from '#report/messageText';
import type { HealthOutcome, HealthResult, Unreached } from './healthOutcome';
import { clusterText, countsText, statusSymbols, verdictReason, verdictWord } from './healthVerdict';
import { checkViews, type Wording } from './healthView';

/** The maximum number of findings in a summary, so that it is short enough for a chat channel. */
const maxFindings = 8;

/** Returns a summary of the check in a few lines of plain text, for people who do not have access to the report. */
export function healthSummary(outcome: HealthOutcome, wording: Wording): string {
  const lines = outcome.kind === 'examined' ? examinedLines(outcome, wording) : unreachedLines(outcome, wording);
  return `${lines.map(visibleText).join('\n')}\n`;
}

function unreachedLines({ configuration, error, takenAt }: Unreached, wording: Wording): readonly string[] {
  const head = `${verdictWord('critical')}: ${configuration.name} (${timeText(takenAt)})`;
  return [`${statusSymbols.critical} ${head}`, problemText(error, wording).sentence];
}

/** Returns the time in UTC, because the readers can be in different time zones. */
function timeText(milliseconds: number): string {
  return `${new Date(milliseconds).toISOString().slice(0, 19)}Z`;
}

function examinedLines(result: HealthResult, wording: Wording): readonly string[] {
  const { configuration, facts, report } = result;
  const views = checkViews(result, wording);
  const grave = views.filter(({ status }) => status === 'critical' || status === 'warning');
  const head = `${verdictWord(report.verdict)}: ${configuration.name}`;
  return presentItems([
    `${statusSymbols[report.verdict]} ${head} (${[...clusterText(facts), timeText(report.takenAt)].join(', ')})`,
    ...firstTexts(grave, maxFindings, ({ status, found, members: named }) => {
      const concerned = named.filter(member => member.status === status).map(({ name, endpoint }) => name || endpoint);
      const isNamed = concerned.every(name => found.includes(name));
      return `${statusSymbols[status]} ${found}${isNamed ? '' : ` (${concerned.slice(0, 5).join(', ')})`}`;
    }),
    grave.length === 0 && verdictReason(views),
    countsText({ counts: countStatuses(views) }),
  ]);
}
