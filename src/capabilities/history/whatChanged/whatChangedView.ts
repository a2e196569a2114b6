import * as l10n from '@vscode/l10n';
import { groupBy, presentItems } from '#core/base/collections';
import { keyText } from '#core/keyspace/keyText';
import { isStoppedController } from '#core/why/alarmingChanges';
import type { ChangeTimeline, TimelineLine, TimelineProblem, TimelineWrite } from '#core/why/changeTimeline';
import { canPredateChange } from '#core/why/changeTimeline';
import type { Waiting } from '#core/why/findWaiting';
import type { ButtonAbout, PlainButton, RefineButton } from '#report/buttons';
import { unrecordedReason } from '#report/changeWords';
import { atRevision, firstNames, nameText, numberText, numberTexts } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import type { ReportAction, ReportFinding, ReportSection, ReportView } from '#report/reportView';
import { withoutPeriod } from '#report/sentences';
import type { Level } from '#report/verdict';
import {
  actionText,
  causeText,
  effectTexts,
  isUnrecorded,
  objectProblemText,
  objectText,
  pathToCauseText,
  roleText,
  routineTexts,
  trafficRiskTexts,
} from '#report/whatChangedTexts';
import { type SourceFacts, sourceHeader } from '../../sourceFacts';
import { utcTimeText } from '../../timeSpanTexts';
import { type JournalEntry, journalSection } from '../shared/journal';
import { chooseHeadline, chooseLevel, type Headline, isSame } from './chooseHeadline';

export interface Timeline extends ChangeTimeline, Waiting {
  readonly source: SourceFacts;
  /** The earlier source, if two states are compared. */
  readonly earlier?: SourceFacts | undefined;
  readonly filters: readonly string[];
  readonly writer?: string | undefined;
  /** The object that was asked about. */
  readonly focus?: string | undefined;
  readonly focusKind?: string | undefined;
  /** For a workload. */
  readonly focusReplicas?: { readonly ready: number; readonly wanted: number } | undefined;
  /** True for a Pod that is ready. */
  readonly isFocusReady?: true | undefined;
  /** True if it is encrypted or corrupted. */
  readonly isFocusUnread?: boolean;
  /** Set if the API server probably cannot decode it, which is worse than anything that its status says. */
  readonly isFocusUndecodable?: true | undefined;
  /** Set if the health check finds a restore that has not raised the revision. */
  readonly followsRestore?: true | undefined;
  /** True if no revision is known for the requested time, so that all history was read. */
  readonly isSinceUnknown: boolean;
  /** Set if a prefix has kept the objects from being searched for what is compacted. */
  readonly omitsRecords?: true | undefined;
  /** The requested start, if it is a time; in milliseconds since 1970. */
  readonly sinceTime?: number | undefined;
  /** True if nothing is to be shortened. */
  readonly isUnfolded?: boolean | undefined;
  /** The resource and the namespace of the filter, if nothing was found and they do not exist. */
  readonly unknownResource?: string | undefined;
  readonly unknownNamespace?: string | undefined;
  readonly hasAuditLog?: boolean;
  /** The command that fetches the write-ahead log, if the history is too short and the connection goes through ssh. */
  readonly logCopy?: string | undefined;
  /** See `filesOf`. */
  readonly files: readonly string[];
  /** What etcdscope has seen and done in the span. Only VS Code keeps that. */
  readonly journal?: readonly JournalEntry[];
}

/** `openChanged` opens a key at a revision of the source that was read. */
export type TimelineButton =
  | RefineButton<{ readonly limit: number; readonly all: boolean; readonly effects: boolean }>
  | PlainButton<'filter' | 'chooseSpan' | 'openAuditLog' | 'fetchLog' | 'showAllLines'>
  | ButtonAbout<'showWrites' | 'rebuildBefore', TimelineLine>
  | ButtonAbout<'openChanged', { readonly key: Uint8Array; readonly revision: bigint }>
  | ButtonAbout<'compareWrite' | 'browseWrite' | 'revertWrite' | 'restoreDeleted', TimelineWrite>;

interface TimelineViewOptions {
  /** True to leave the numbers of writes and of lines to the caller, which prints them after the answer. */
  readonly omitsCounts?: boolean;
  readonly timeText?: (time: number) => string;
  /** The button of the line that counts the changes without recorded trouble. */
  readonly unfold?: ReportAction<TimelineButton>;
  /** A line with a button does not name its key. */
  readonly actionsOf?: (line: TimelineLine) => readonly ReportAction<TimelineButton>[];
}

/** The maximum number of lines that can be asked for. */
export const maxLines = 200;

/** The maximum number of problems in one line. */
const maxProblems = 3;
const maxNamedBudgets = 5;
const maxNamedNamespaces = 10;
const maxKeyBytes = 1000;

export function whatChangedView(timeline: Timeline, look: TimelineViewOptions = {}): ReportView<TimelineButton> {
  const { source, earlier, lines, problems, omittedProblems, folded, since, until, filters } = timeline;
  const header = sourceHeader({ ...earlier, ...source });
  const advice = l10n.t(
    'With a prefix, only the history is read. Filter by namespace or resource to also search what objects record.',
  );
  const notice = presentItems([
    ...(header.notice ?? []),
    ...gapTexts(timeline),
    ...uncheckedTexts(timeline),
    timeline.omitsRecords && advice,
  ]).join(' ');
  const times = [...lines, ...problems].flatMap(({ time }) => time ?? []).map(utcTimeText);
  const [day, ...otherDays] = look.timeText ? [] : new Set(times.map(text => text.slice(0, 10)));
  const timeText = (time: number) => {
    const text = look.timeText?.(time) ?? utcTimeText(time);
    return otherDays.length === 0 && text.startsWith(`${day} `) ? text.slice(11, 19) : text;
  };
  const findings = presentItems([
    ...lines.map(line => findingOf(timeline, line, timeText, look.actionsOf?.(line) ?? [])),
    folded.count > 0 && { ...foldedFinding(timeline), ...(look.unfold && { action: look.unfold }) },
  ]);
  const unexplained = problems.filter(({ isExplained }) => !isExplained);
  const sections: readonly (ReportSection<TimelineButton> | false)[] = [
    findings.length > 0 && { title: l10n.t('Most Important First'), findings },
    unexplained.length > 0 && {
      title: l10n.t('Unhealthy, Without a Known Cause'),
      ...(omittedProblems > 0 && { text: [l10n.t('Problems that are not listed: {0}.', numberText(omittedProblems))] }),
      findings: unexplained.map(problem => ({
        level: problem.isOver ? 'information' : 'warning',
        title: presentItems([problem.time !== undefined && timeText(problem.time), objectProblemText(problem)]).join(
          ' · ',
        ),
        items: [],
        paragraphs: [...messageOf([problem]), ...selectorOf(problem)],
        commands: [],
      })),
    },
    (timeline.journal?.length ?? 0) > 0 && journalSection(timeline.journal ?? [], timeText),
    lines.length > 0 && {
      title: l10n.t('How to Read This'),
      contentName: l10n.t('the explanations'),
      isFolded: true,
      text: [readingTexts(timeline).join(' ')],
    },
  ];
  return {
    title: chooseTitle(timeline),
    facts: presentItems([
      ...(earlier
        ? [`${atRevision(earlier.name, since)} → ${atRevision(source.name, until)}`]
        : presentItems([
            source.name,
            timeline.sinceTime ? l10n.t('since {0}', timeText(timeline.sinceTime)) : undefined,
            l10n.t('from revision {0} to {1}', numberText(since), numberText(until)),
          ])),
      ...filters.map(filter => l10n.t('only {0}', nameText(filter))),
      day !== undefined && otherDays.length === 0 && `${day} UTC`,
    ]),
    ...(notice !== '' && { notice: [notice] }),
    verdict: decideVerdict(
      timeline,
      look.omitsCounts ? [] : [...writeCountTexts(timeline), ...lineCountTexts(timeline)],
    ),
    sections: sections.filter(section => section !== false),
    actions: [],
  };
}

function chooseTitle({ focus, problems }: Timeline): string {
  if (focus === undefined) {
    return l10n.t('What Changed');
  }
  return problems.some(({ isOver }) => !isOver) ? l10n.t('Why Is This Unhealthy?') : l10n.t('Why');
}

/** Returns true if the revision before a line is known. A flood is noticed only some time after it has begun. */
export function hasMomentBefore({ isDifference, source }: Timeline, { cause }: TimelineLine): boolean {
  return !isDifference && !source.isKine && !cause.isRecorded && cause.action !== 'flood';
}

/** Returns the report for a terminal or an agent. A tab has a button in each line instead of the commands. */
export function wholeTimeline(timeline: Timeline): ReportView<TimelineButton> {
  const view = whatChangedView(timeline, { omitsCounts: true });
  const fetching = {
    title: l10n.t('For the Whole History'),
    text: [l10n.t('This copies the write-ahead log of a member, which contains every Secret, and reads it.')],
    commands: [`${timeline.logCopy}; etcdscope changes --wal member.tgz`],
  };
  const offers = presentItems([timeline.logCopy ? fetching : undefined]);
  const limit = Math.min(maxLines, timeline.lines.length + timeline.omittedLines);
  const more = limit > timeline.lines.length && l10n.t('To list more, add {0}.', `--limit ${limit}`);
  const page = presentItems([...lineCountTexts(timeline), more]).join(' ');
  const { cause, alarming } = chooseHeadline(timeline);
  const isOfHeadline = (at: number) => [cause, alarming].some(line => line && line === timeline.lines[at]);
  const sections = view.sections.map((section, at): ReportSection<TimelineButton> => {
    if (at > 0 || timeline.lines.length === 0) {
      return { ...section, isBrief: true, isBackground: at > 0 };
    }
    const findings = section.findings?.map((each, index) => ({ ...each, isUrgent: isOfHeadline(index) })) ?? [];
    return { ...section, isBrief: true, findings, ...(page !== '' && { text: [page] }) };
  });
  const facts = [...view.facts, ...writeCountTexts(timeline).map(withoutPeriod)];
  const effects = timeline.mayHaveAffectedOthers && {
    title: l10n.t('Next Step'),
    text: [
      l10n.t('To search the other namespaces for effects of a change, run this command again with {0}.', '--effects'),
    ],
  };
  return { ...view, facts, sections: presentItems([effects, ...sections.toSpliced(1, 0, ...offers)]) };
}

/** The headline is the worst problem. */
function decideVerdict(timeline: Timeline, counts: readonly string[]): ReportView['verdict'] {
  const { focus } = timeline;
  const headline = chooseHeadline(timeline);
  const { alarming, worst, isDrain } = headline;
  const detail = [
    ...explainHeadline(timeline, headline),
    ...adviseOnSpan(timeline, headline),
    ...explainMissingChanges(timeline, headline),
    ...describeOtherFindings(timeline, headline),
    ...describeReadNamespaces(timeline),
    ...presentItems([timeline.omitsEarlierProblem && l10n.t('Trouble that began before this span can be missing.')]),
    ...counts,
  ].join(' ');
  const level = rateTimeline(timeline, headline);
  if (timeline.unknownNamespace !== undefined) {
    const sentence = l10n.t('There is no namespace {0}', nameText(timeline.unknownNamespace));
    return { level: 'bad', sentence, detail };
  }
  if (timeline.unknownResource !== undefined) {
    return { level: 'bad', sentence: l10n.t('There is no resource {0}', nameText(timeline.unknownResource)), detail };
  }
  if (timeline.isFocusUndecodable) {
    const sentence = l10n.t('The API server probably cannot decode {0}', focus ?? '');
    return { level: 'bad', sentence, detail: `${l10n.t('Check that with kubectl get.')} ${detail}`.trim() };
  }
  // Every other headline without a problem would call the object healthy.
  if (timeline.isFocusUnread && !worst) {
    return {
      level: 'warning',
      sentence: l10n.t('{0} cannot be checked: its value is encrypted or corrupted', focus ?? ''),
      detail,
    };
  }
  if (focus !== undefined && timeline.hasUnchecked && !timeline.focusState && !headline.isUnhealthy) {
    return { level: 'warning', sentence: l10n.t('{0} could not be checked completely', focus), detail };
  }
  if (alarming) {
    return { level: 'warning', sentence: describeAlarmingLine(timeline, alarming), detail };
  }
  return { level, sentence: worst && !isDrain ? describeWorstProblem(timeline, worst) : sentenceOf(timeline), detail };
}

/** The answer about one object begins with that object, here and in {@link describeWorstProblem}. */
function describeAlarmingLine({ focus, focusState }: Timeline, line: TimelineLine): string {
  const change = briefText(line);
  if (focus === undefined) {
    return change;
  }
  if (focusState) {
    return line.cause.neededBy
      ? l10n.t('{focus} depends on something that is gone: {change}', { focus, change })
      : l10n.t('{focus} can have an outdated status: {change}', { focus, change });
  }
  return line.cause.neededBy
    ? l10n.t('{focus} is healthy now, but depends on something that is gone: {change}', { focus, change })
    : l10n.t('{focus} appears healthy, but its status can be outdated', { focus });
}

function describeWorstProblem(timeline: Timeline, worst: TimelineProblem): string {
  const { focus, focusKind, focusState, isFocusReady } = timeline;
  const problem = objectProblemText(worst);
  if (focus !== undefined && worst.isOver && !focusState && !timeline.isFocusUnread) {
    return l10n.t('{focus} is healthy now. Earlier: {problem}', { focus, problem });
  }
  if (focus === undefined || focus === objectText(worst.object)) {
    return problem;
  }
  if (isFocusReady && worst.object.kind !== 'Service') {
    return l10n.t('{focus} is ready now, but belongs to {problem}', { focus, problem });
  }
  if (focusKind === 'Namespace') {
    return l10n.t('{focus} contains {problem}', { focus, problem });
  }
  if (focusKind === 'Node' || focusKind === 'PodDisruptionBudget') {
    return l10n.t('{focus} affects {problem}', { focus, problem });
  }
  return worst.object.kind === 'Service' && focusKind !== 'EndpointSlice'
    ? l10n.t('{focus} is behind {problem}', { focus, problem })
    : l10n.t('{focus} belongs to {problem}', { focus, problem });
}

function rateTimeline({ lines, focus }: Timeline, { isUnhealthy, stopped }: Headline): Exclude<Level, 'good'> {
  if (isUnhealthy) {
    return focus === undefined ? 'warning' : 'bad';
  }
  const isCausingProblem = lines.some(line => line.problems.some(({ isOver }) => !isOver));
  return isCausingProblem || stopped ? 'warning' : 'information';
}

function explainHeadline(timeline: Timeline, { alarming, worst, cause, isDrain }: Headline): readonly string[] {
  const user = alarming?.cause.neededBy;
  const { focus, focusState, focusReplicas } = timeline;
  return presentItems([
    !worst && focusReplicas && l10n.t('{ready} of {wanted} replicas are ready.', numberTexts(focusReplicas)),
    // The headline of such an object does not name the line.
    focus !== undefined && !focusState && alarming && !user && `${briefText(alarming)}.`,
    timeline.followsRestore &&
      l10n.t(
        'This cluster was restored, probably without raising its revision, so controllers can miss changes. Run the health check.',
      ),
    user && l10n.t('{0} still refers to it, and can fail without it.', objectText(user)),
    cause?.role === 'likely' && l10n.t('Likely cause: {0}.', briefText(cause)),
    cause?.role === 'possible' && l10n.t('Possible cause: {0}.', briefText(cause)),
    worst && !worst.isExplained && l10n.t('No change that was found explains it.'),
    timeline.focusState &&
      !isDrain &&
      (alarming || worst?.isOver || (worst && timeline.focusState !== 'rollingOut')) &&
      `${sentenceOf(timeline)}.`,
    timeline.blockingBudgets?.length
      ? l10n.t(
          'At least these budgets of the cluster allow no eviction now: {0}.',
          firstNames(timeline.blockingBudgets, maxNamedBudgets, nameText),
        )
      : undefined,
  ]);
}

function adviseOnSpan(timeline: Timeline, { worst, cause }: Headline): readonly string[] {
  const isCut = timeline.since > 1n && (timeline.sinceTime !== undefined || timeline.recordedSince === undefined);
  if (worst?.time && worst.time < (timeline.sinceTime ?? 0)) {
    return [l10n.t('The trouble began before this span: choose a longer one.')];
  }
  return isCut && worst && (!cause || canBeTrigger(cause))
    ? [
        l10n.t(
          'The cause can be older than this span, and a restart or a rollout only its trigger: choose a longer span.',
        ),
      ]
    : [];
}

function explainMissingChanges(timeline: Timeline, { worst }: Headline): readonly string[] {
  const { lines } = timeline;
  return presentItems([
    worst &&
      !worst.isExplained &&
      timeline.recordedSince !== undefined &&
      timeline.files.length > 0 &&
      !timeline.hasAuditLog &&
      l10n.t('The list of deleted keys can still have some from unused parts of the file.'),
    worst &&
      timeline.filters.length > 0 &&
      lines.length + timeline.folded.count === 0 &&
      `${l10n.t('No change matches the filter')}.`,
    timeline.writer !== undefined &&
      lines.length === 0 &&
      !timeline.hasAuditLog &&
      l10n.t('Writers are field managers. An audit log adds the users.'),
  ]);
}

function describeOtherFindings(timeline: Timeline, { stopped, alarming, worst, cause }: Headline): readonly string[] {
  const { problems, omittedProblems, lines, focus } = timeline;
  const others = problems.length + omittedProblems - (worst ? 1 : 0);
  const risky = worst && !worst.isOver ? undefined : lines.find(({ cause }) => cause.trafficRisk);
  return presentItems([
    others === 1 && l10n.t('There is 1 other problem.'),
    others > 1 && l10n.t('There are {0} other problems.', numberText(others)),
    focus !== undefined && !worst && l10n.t('etcd does not record failed requests or slow responses.'),
    ...(risky ? [`${briefText(risky)}.`, ...trafficRiskTexts(risky.cause)] : []),
    stopped && stopped !== cause && stopped !== alarming && l10n.t('Also found: {0}.', briefText(stopped)),
    stopped && l10n.t('A controller may have stopped, so a status can be outdated.'),
  ]);
}

/**
 * Returns true for a weak cause that is a change of the unhealthy workload itself, or only the trace of an earlier one.
 */
function canBeTrigger({ evidence, path, cause }: TimelineLine): boolean {
  return evidence === 'related' && (path?.at(-1)?.edge === 'belongsTo' || cause.action === 'rewritten');
}

function writeCountTexts(timeline: Timeline): readonly string[] {
  // These numbers are from before the filters.
  const isWhole = timeline.focus === undefined && timeline.filters.length === 0;
  return isWhole ? [describeWriteCount(timeline), ...routineTexts(timeline)] : [];
}

function lineCountTexts({ lines, omittedLines }: Timeline): readonly string[] {
  const counts = [lines.length, lines.length + omittedLines].map(count => numberText(count));
  return omittedLines > 0 ? [l10n.t('{0} of {1} lines are shown.', ...counts)] : [];
}

/** Keeps every line that is a warning or that the headline can be about. */
export function keepFirstLines(timeline: Timeline, count: number): Timeline {
  const lines = timeline.lines.filter(
    (line, at) => at < count || chooseLevel(line) !== 'information' || line.role || line.cause.trafficRisk,
  );
  return { ...timeline, lines, omittedLines: timeline.omittedLines + timeline.lines.length - lines.length };
}

function describeReadNamespaces({ readNamespaces, problems, mayHaveAffectedOthers }: Timeline): readonly string[] {
  if (readNamespaces === undefined) {
    return [];
  }
  if (readNamespaces === 'all') {
    return [l10n.t('All namespaces were read.')];
  }
  const names = firstNames(readNamespaces, maxNamedNamespaces, nameText);
  const read = l10n.t('Namespaces that were read: {0}.', names);
  if (mayHaveAffectedOthers) {
    return [read, l10n.t('A change to this object can affect other namespaces, which were not checked.')];
  }
  const skipped =
    problems.length > 0
      ? l10n.t('The others were skipped: {0} reads them.', nameCommand('changes'))
      : l10n.t('Effects on the others were not checked: {0} reads them.', nameCommand('changes'));
  return [read, skipped];
}

function describeWriteCount({ earlier, writes, recordedSince }: Timeline): string {
  if (earlier) {
    return l10n.t('Keys that differ: {0}.', numberText(writes));
  }
  return recordedSince === undefined
    ? l10n.t('Writes in this span: {0}.', numberText(writes))
    : l10n.t('Writes since the history begins: {0}.', numberText(writes));
}

/** Returns what was done to which object and by whom, without the fields. */
function briefText(line: Pick<TimelineLine, 'cause'>): string {
  return causeText({ ...line, cause: { ...line.cause, fields: [], omittedFields: 0 } });
}

function sentenceOf(timeline: Timeline): string {
  const { lines, omittedLines, folded, filters, focus, gap, isSinceUnknown, routineKinds, writes } = timeline;
  const count = lines.length + omittedLines + folded.count;
  if (focus !== undefined && timeline.focusState) {
    return {
      blocking: l10n.t('{0} allows no eviction now, so a drain would wait for it', focus),
      cordoned: l10n.t('{0} is cordoned. If a drain waits, check the PodDisruptionBudgets', focus),
      blocksDrain: l10n.t(
        '{0} has a Pod on a cordoned node, and its PodDisruptionBudget allows no eviction now',
        focus,
      ),
      rollingOut: l10n.t('{0} has not finished its rollout', focus),
    }[timeline.focusState];
  }
  if (focus !== undefined && timeline.problems.length === 0 && lines.some(({ role }) => role === 'likely')) {
    return l10n.t('{0} is healthy, but one of its changes has probably affected other objects', focus);
  }
  if (focus !== undefined && lines.some(({ cause }) => cause.trafficRisk)) {
    return l10n.t('{0} is healthy, but a change can block requests', focus);
  }
  if (focus !== undefined && lines.some(({ cause }) => isStoppedController(cause))) {
    return l10n.t('{0} is healthy, but the control plane has a problem', focus);
  }
  if (focus !== undefined) {
    return timeline.recordedSince === undefined
      ? l10n.t('{0} is healthy: Kubernetes has recorded no trouble with it', focus)
      : l10n.t('{0} is healthy: Kubernetes reports no trouble with it now', focus);
  }
  if (count > 0) {
    return count === 1 ? l10n.t('1 change was found') : l10n.t('{0} changes were found', numberText(count));
  }
  if (gap || isSinceUnknown || routineKinds.unread > 0) {
    return l10n.t('No change is listed, but not every write could be checked');
  }
  if (filters.length > 0) {
    return l10n.t('No change matches the filter');
  }
  return writes > 0 ? l10n.t('Only routine writes were found') : l10n.t('No writes were found in this span');
}

function whenText({ isDifference, since }: Timeline, line: TimelineLine, timeText: (time: number) => string): string {
  const { time, isTimeExact, notBefore, notAfter, revision, cause } = line;
  if (time !== undefined) {
    const text = `${isTimeExact ? '' : '~'}${timeText(time)}`;
    return canPredateChange(cause) && cause.user?.time === undefined ? l10n.t('{0} or earlier', text) : text;
  }
  if (cause.isRecorded) {
    return l10n.t('Time unknown');
  }
  if (notBefore === undefined) {
    // Two states show only the last write of a key, which can be a later one than the change.
    return isDifference
      ? l10n.t('After revision {0}', numberText(since))
      : l10n.t('Revision {0}', numberText(revision));
  }
  return notAfter === undefined
    ? l10n.t('After {0}', timeText(notBefore))
    : l10n.t('Between {0} and {1}', timeText(notBefore), timeText(notAfter));
}

function messageOf(problems: readonly TimelineProblem[]): ReportFinding['paragraphs'] {
  const { message, symptom } = problems.find(each => each.message) ?? {};
  // A container writes its own termination message.
  const label = symptom === 'crash' || symptom === 'memory' ? l10n.t('The Pod reports') : l10n.t('Kubernetes reports');
  return message === undefined ? [] : [{ label, text: [message] }];
}

function selectorOf(problem: TimelineProblem | undefined): ReportFinding['paragraphs'] {
  return problem?.selector
    ? [{ label: l10n.t('It needs ready Pods with these labels'), text: [problem.selector] }]
    : [];
}

function findingOf(
  timeline: Timeline,
  line: TimelineLine,
  timeText: (time: number) => string,
  [action, ...nextActions]: readonly ReportAction<TimelineButton>[],
): ReportFinding<TimelineButton> {
  const { role, through, problems, trigger, cause, revision } = line;
  const isCause = role === 'likely' || role === 'possible';
  const when = trigger?.time === undefined ? [] : [`${trigger.isTimeExact ? '' : '~'}${timeText(trigger.time)}`];
  const labeled = (label: string, text: string) => ({ label, text: [text] });
  const maxFoldedProblems = isCause ? maxProblems : 1;
  const namedProblems = timeline.isUnfolded ? problems.length : maxFoldedProblems;
  const isTooEarly = line.time !== undefined && line.isTimeExact && line.time + 1000 <= (timeline.sinceTime ?? 0);
  const tooEarly = l10n.t('etcd stores no times, so the span begins at an earlier revision.');
  const at = cause.isRecorded || timeline.isDifference ? [] : [` ${l10n.t('at revision {0}', String(revision))}`];
  const key = { label: l10n.t('Key'), text: [{ code: keyText(cause.key.subarray(0, maxKeyBytes)) }, ...at] };
  // The same message would be repeated for each possible cause.
  const isFirst = (problem: TimelineProblem) =>
    timeline.lines.find(
      other => other.path && [...other.problems, other.through].some(each => isSame(problem, each)),
    ) === line;
  const reasons = [...groupBy(presentItems([...problems, through]).filter(isFirst), ({ symptom }) => symptom).values()];
  return {
    level: chooseLevel(line),
    title: `${whenText(timeline, line, timeText)} · ${causeText(line)}`,
    items: [],
    paragraphs: presentItems([
      role && { ...labeled(roleText(role), firstNames(problems, namedProblems, objectProblemText)), isEssential: true },
      isCause && through && labeled(l10n.t('Through'), objectProblemText(through)),
      isCause && labeled(l10n.t('Why'), pathToCauseText(line)),
      ...(isCause ? reasons.flatMap(messageOf) : []),
      ...(isCause && cause.object?.kind === 'Service' && !through ? selectorOf(problems[0]) : []),
      isCause && trigger && labeled(l10n.t('Trigger'), [...when, causeText(trigger)].join(' · ')),
      cause.neededBy && { ...labeled(l10n.t('Still used by'), objectText(cause.neededBy)), isEssential: true },
      ...trafficRiskTexts(cause).map(text => ({ ...labeled(l10n.t('Note'), text), isEssential: true })),
      ...effectTexts(line, timeline).map(({ label, text }) => labeled(label, text)),
      isTooEarly && labeled(l10n.t('Before the requested time'), tooEarly),
      isCause && isUnrecorded(cause) && !cause.isRecorded && labeled(l10n.t('Writer'), unrecordedReason(cause.fields)),
      !action && key,
    ]),
    commands: [],
    ...(action && { action, nextActions }),
  };
}

function foldedFinding({ folded: { count, first } }: Timeline): ReportFinding {
  // What is gone matters more than what was restarted.
  const names = [...first.filter(({ action }) => action === 'deleted'), ...first].map(cause => actionText({ cause }));
  const examples = [...new Set(names)].slice(0, maxProblems).join('; ');
  return {
    level: 'information',
    title: l10n.t('{0} changes left no recorded trouble', numberText(count)),
    items: [],
    paragraphs: examples ? [{ label: l10n.t('Such as'), text: [examples] }] : [],
    commands: [],
  };
}

/** Returns why a problem in the span can be missing. */
export function uncheckedTexts({ hasUnchecked, hasUnreadable }: Timeline): readonly string[] {
  return presentItems([
    hasUnchecked && l10n.t('Problems can be missing: there are too many objects or warnings to check each of them.'),
    hasUnreadable && l10n.t('Problems can be missing: the values of some objects cannot be read.'),
  ]);
}

/** Returns why a timeline does not cover the span that was asked for. */
export function gapTexts(timeline: Timeline): readonly string[] {
  const { gap, since, isSinceUnknown, recordedSince, hasAuditLog, source, isDifference } = timeline;
  const revision = numberText(since);
  const others = {
    limit:
      isDifference || source.isKine
        ? l10n.t('There were too many changes to read all of them. Choose a prefix.')
        : l10n.t(
            'There were too many writes to read all of them. Choose a more recent span, or open a snapshot or a write-ahead log.',
          ),
    overtaken: l10n.t('The history was compacted while it was being read, so causes can be missing. Try again.'),
    unconfirmed: l10n.t('The server did not confirm that it has sent all writes.'),
  };
  const other = gap && gap !== 'compacted' ? [others[gap]] : [];
  if (recordedSince !== undefined) {
    const begin = l10n.t(
      'The history begins at revision {0}. Earlier changes since {1} are known only from the times that objects record, and most former values are unknown.',
      revision,
      utcTimeText(recordedSince),
    );
    const missing = source.isKine
      ? l10n.t('Earlier deletions and removed fields are missing: an audit log has them.')
      : l10n.t('Earlier deletions and removed fields are missing: a write-ahead log or an audit log has them.');
    return presentItems([begin, l10n.t('Trouble that has ended can be missing.'), !hasAuditLog && missing, ...other]);
  }
  if (source.isKine && (isSinceUnknown || gap === 'compacted')) {
    return [l10n.t('This begins at revision {0}: kine has no earlier history.', revision)];
  }
  const compacted = l10n.t(
    'The history before revision {0} is compacted. The write-ahead log of a member goes back further.',
    revision,
  );
  const unknown = l10n.t(
    'The known history begins later than that, at revision {0}. The write-ahead log of a member can go back further.',
    revision,
  );
  return presentItems([isSinceUnknown && unknown, ...(gap === 'compacted' ? [compacted] : other)]);
}

function readingTexts({ isDifference, hasAuditLog, lines }: Timeline): readonly string[] {
  return presentItems([
    l10n.t('Causes are inferred: etcd records none.'),
    !hasAuditLog &&
      lines.some(({ cause }) => cause.object) &&
      l10n.t('Writers are field managers. An audit log adds the users.'),
    isDifference && l10n.t('Two states show neither the order of their differences nor what was undone between them.'),
    lines.some(({ time, isTimeExact }) => time !== undefined && !isTimeExact) &&
      l10n.t('A time with ~ is estimated: etcd stores none.'),
  ]);
}
