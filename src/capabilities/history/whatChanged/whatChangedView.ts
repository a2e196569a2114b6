import * as l10n from '@vscode/l10n';
import type { ChangeStory, StoryLine } from '../../../core/inspection/whatChanged/changeStory';
import { atRevision, nameText, numberText } from '../../../report/messageText';
import type { ReportAction, ReportFinding, ReportView } from '../../../report/reportView';
import type { Level } from '../../../report/verdict';
import { causeText, effectTexts, isHarm, routineTexts } from '../../../report/whatChangedTexts';
import { beforeThisSections } from '../../backups/rebuild/earlierMoment';
import { type SourceFacts, sourceHeader } from '../../sourceFacts';
import { utcSpanText } from '../timeSpanTexts';

export interface Story extends ChangeStory {
  readonly source: SourceFacts;
  /** The earlier source, if two states are compared. */
  readonly earlier?: SourceFacts | undefined;
  readonly filters: readonly string[];
  /** True if no revision is known for the requested time, so that all history was read. */
  readonly isSinceUnknown: boolean;
  /** See `filesOf`. */
  readonly files: readonly string[];
}

interface StoryViewOptions {
  readonly timeText?: (time: number) => string;
  readonly actionOf?: (line: StoryLine, index: number) => ReportAction;
}

export function whatChangedView(story: Story, look: StoryViewOptions = {}): ReportView {
  const { source, earlier, lines, since, until, filters, writes, omittedLines } = story;
  const header = sourceHeader({ ...earlier, ...source });
  const notice = [...(header.notice ?? []), ...gapTexts(story)].join(' ');
  const detail = [
    earlier
      ? l10n.t('Keys that differ: {0}.', numberText(writes))
      : l10n.t('Writes in this span: {0}.', numberText(writes)),
    ...routineTexts(story),
    ...(omittedLines > 0 ? [l10n.t('Less important lines that are not shown: {0}.', numberText(omittedLines))] : []),
  ];
  const findings = lines.map((line, index) => findingOf(line, look, look.actionOf?.(line, index)));
  return {
    title: l10n.t('What Changed'),
    facts: [
      ...(earlier
        ? [`${atRevision(earlier.name, since)} → ${atRevision(source.name, until)}`]
        : [source.name, l10n.t('from revision {0} to {1}', numberText(since), numberText(until))]),
      ...filters.map(filter => l10n.t('only {0}', nameText(filter))),
    ],
    ...(notice !== '' && { notice: [notice] }),
    verdict: { level: 'information', sentence: sentenceOf(story), detail: detail.join(' ') },
    sections:
      lines.length === 0
        ? []
        : [
            { title: l10n.t('Most Important First'), findings },
            { title: l10n.t('How to Read This'), isFolded: true, items: readingTexts(story).map(text => [text]) },
          ],
    actions: [],
  };
}

/** The maximum number of lines before which a report offers to rebuild the cluster. */
const maxMoments = 3;

/** Returns true if the revision before a line is known. A flood is noticed only some time after it has begun. */
export function hasMomentBefore({ isDifference, source }: Story, { cause }: StoryLine): boolean {
  return !isDifference && !source.isKine && cause.action !== 'flood';
}

/** Returns the report for a terminal or an agent. A tab has a button in each line instead of the commands. */
export function wholeStory(story: Story): ReportView {
  const view = whatChangedView(story);
  const harmful = story.lines.filter(line => levelOf(line) === 'warning' && hasMomentBefore(story, line));
  const moments = harmful.slice(0, maxMoments).map(line => ({ name: causeText(line), revision: line.revision - 1n }));
  return {
    ...view,
    sections: view.sections.toSpliced(1, 0, ...beforeThisSections(story.source, story.files, moments)),
  };
}

function sentenceOf({ lines, omittedLines, filters, gap, isSinceUnknown, routineKinds }: Story): string {
  const count = lines.length + omittedLines;
  if (count > 0) {
    return count === 1 ? l10n.t('1 change was found') : l10n.t('{0} changes were found', numberText(count));
  }
  if (gap || isSinceUnknown || routineKinds.unread > 0) {
    return l10n.t('No change is listed, but not every write could be checked');
  }
  return filters.length > 0 ? l10n.t('No change matches the filter') : l10n.t('Only routine writes were found');
}

function whenText(
  line: StoryLine,
  { timeText = time => utcSpanText({ from: time, to: time }) }: StoryViewOptions,
): string {
  const { time, isTimeExact, notBefore, notAfter, revision } = line;
  if (time !== undefined) {
    return `${isTimeExact ? '' : '~'}${timeText(time)}`;
  }
  if (notBefore === undefined) {
    return l10n.t('Revision {0}', numberText(revision));
  }
  return notAfter === undefined
    ? l10n.t('After {0}', timeText(notBefore))
    : l10n.t('Between {0} and {1}', timeText(notBefore), timeText(notAfter));
}

function findingOf(line: StoryLine, look: StoryViewOptions, action: ReportAction | undefined): ReportFinding {
  return {
    level: levelOf(line),
    title: `${whenText(line, look)} · ${causeText(line)}`,
    items: [],
    paragraphs: effectTexts(line).map(({ label, text }) => ({ label, text: [text] })),
    commands: [],
    ...(action && { action }),
  };
}

function levelOf({ cause, effects }: StoryLine): Level {
  return effects.some(isHarm) || !/^(created|changed|takenOver)$/.test(cause.action) ? 'warning' : 'information';
}

/** Returns why a story does not cover the span that was asked for. */
export function gapTexts({
  gap,
  since,
  isSinceUnknown,
  source,
}: Pick<Story, 'gap' | 'since' | 'isSinceUnknown' | 'source'>): readonly string[] {
  const revision = numberText(since);
  if (source.isKine && (isSinceUnknown || gap === 'compacted')) {
    return [l10n.t('This begins at revision {0}: kine has no earlier history.', revision)];
  }
  const texts = {
    compacted: l10n.t(
      'The history before revision {0} is compacted. The write-ahead log of a member goes back further.',
      revision,
    ),
    limit: l10n.t('There were too many writes to read all of them. Choose a shorter span, or open a write-ahead log.'),
    unconfirmed: l10n.t('The server did not confirm that it has sent all writes.'),
  };
  const unknown = l10n.t(
    'No revision is known for that time, so this begins at revision {0}. The write-ahead log of a member can go back further.',
    revision,
  );
  return [...(isSinceUnknown ? [unknown] : []), ...(gap ? [texts[gap]] : [])];
}

function readingTexts({ isDifference }: Story): readonly string[] {
  return [
    l10n.t(
      '"Then" came later, and is linked to the cause by an owner, a node, a namespace or a definition. It is inferred, not recorded.',
    ),
    l10n.t(
      '"Possibly related" only uses or names the object. "At the same time" is the same kind of write, and may be a coincidence.',
    ),
    l10n.t(
      'Writers are field managers. Only the audit log of the API server records users, and who deleted an object.',
    ),
    isDifference
      ? l10n.t('Two states show neither the order of their differences nor what was undone between them.')
      : l10n.t('A time with ~ is estimated: etcd stores none.'),
  ];
}
