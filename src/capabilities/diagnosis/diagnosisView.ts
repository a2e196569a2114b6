import * as l10n from '@vscode/l10n';
import { hasCode } from '../../core/base/errors';
import { type Cluster, currentRun } from '../../core/diagnosis/clusterPicture';
import type { Diagnosis } from '../../core/diagnosis/diagnose';
import { type Evidence, factIn, second } from '../../core/diagnosis/evidence';
import type { CauseId, Finding, RemarkId, SymptomId } from '../../core/diagnosis/finding';
import { idOf } from '../../core/diagnosis/knownMember';
import type { Run } from '../../core/diagnosis/logs/run';
import { areCompared, areOutvoted } from '../../core/diagnosis/membership';
import type { UnreadReason } from '../../core/diagnosis/readDiagnostics';
import { costsOf } from '../../core/diagnosis/rules/loadRules';
import { countOf } from '../../core/health/metrics/histogram';
import { nameRun } from '../../core/nodes/nodeStep';
import { buildTable } from '../../report/buildTable';
import { about, type ButtonAbout, type PlainButton } from '../../report/buttons';
import { plainSentence } from '../../report/errors/plainSentence';
import { andMore, bytesText, millisecondsText, numberText, shortened, withoutControls } from '../../report/messageText';
import { comment, printSteps, untriedText } from '../../report/printSteps';
import {
  againAction,
  exportAction,
  type Prose,
  type ReportAction,
  type ReportFinding,
  type ReportSection,
  type ReportView,
} from '../../report/reportView';
import { sentencesOf } from '../../report/sentences';
import { goodIfSeen, type Level, type Verdict } from '../../report/verdict';
import { textOfReport } from '../../report/writers/reportText';
import { type CauseText, type Words, wordsOf } from './causeText';
import { directoriesOf, directorySection } from './directorySection';
import { describeDefect, endingTexts } from './endingTexts';
import { hostCauseTexts } from './hostCauseTexts';
import { lanesOf } from './lanesView';
import { memberCauseTexts } from './memberCauseTexts';
import { chooseRequest, isOneSided, type NextRequest } from './nextRequest';
import { nodeCauseTexts } from './nodeCauseTexts';
import { nodeData, nodeSection } from './nodeSection';
import { type OtherText, remarkTexts, symptomTexts, unreadText } from './otherTexts';
import { programText } from './programTexts';
import { refusedRequestText } from './refusalTexts';
import { namesOfMembers, type Remedy } from './remedies';
import { findOfferFor, findRepairOffers, type RepairOffer, type RepairOffers } from './repairOffer';

const slownessIds: ReadonlySet<CauseId | SymptomId> = new Set([
  'slow',
  'slow-disk',
  'expensive-reads',
  'process-paused',
]);

const causeTexts: Readonly<Record<CauseId, (words: Words) => CauseText>> = {
  ...memberCauseTexts,
  ...hostCauseTexts,
  ...nodeCauseTexts,
  ...endingTexts,
  'program-error': programText,
  'request-refused': refusedRequestText,
};

const maxRows = 5;
const maxUnread = 20;

/** `planRepair` and `planRebuild` begin with the nodes and the files that were diagnosed. */
export type DiagnosisButton =
  | PlainButton<'addFiles' | 'addPods' | 'planRebuild'>
  | ButtonAbout<'planRepair', RepairOffer['request']>
  | ButtonAbout<'addNodes', readonly string[]>
  | ButtonAbout<'openLine', Evidence>;

/** A new member gets the data of the leader, so it must wait while that can be the wrong data. */
function chooseText(diagnosis: Diagnosis, cause: Finding): CauseText {
  const text = (cause.message ? programText : causeTexts[cause.id])(wordsOf(diagnosis, cause));
  if (isOneSided(diagnosis.cluster, cause)) {
    return {
      title: text.title,
      meaning: l10n.t(
        'This log shows only one side. Its own member can be the one that was restored or forced into a new cluster.',
      ),
      remedy: l10n.t('Change nothing until the other members have been diagnosed.'),
      danger: l10n.t('Do not empty a member before you know which side has the right data.'),
    };
  }
  const different = diagnosis.causes.find(({ id, members }) => id === 'data-inconsistent' && members.length > 0);
  const isUndecided = different && !areOutvoted(diagnosis.cluster, different.members);
  if (!isUndecided || !text.steps?.some(({ kind }) => kind === 'addMember')) {
    return text;
  }
  return {
    title: text.title,
    remedy: l10n.t('First decide which of the other members has the right data. A restore also repairs this member.'),
    danger: l10n.t('Do not replace it yet: it could get a copy of the wrong data.'),
  };
}

/** `commands` and `alternative` are blocks, each for one machine. */
export function describeCause(diagnosis: Diagnosis, cause: Finding) {
  const text = chooseText(diagnosis, cause);
  const { steps = [], commands = [], alternative } = text;
  const run = nameRun(diagnosis.cluster.now);
  const change = steps.find(({ kind }) => kind === 'stop' || kind === 'renewCertificates');
  return {
    ...text,
    meaning: [describeDefect(wordsOf(diagnosis, cause)), text.meaning].filter(Boolean).join(' '),
    remedy: [text.remedy, change && untriedText(change.node.system)].filter(Boolean).join(' '),
    commands: [...printSteps(steps, run), ...(commands.length > 0 ? [commands.join('\n')] : [])],
    alternative:
      alternative && printSteps(alternative.steps, run).map(block => `${comment(alternative.condition)}\n${block}`),
    title: cause.certainty === 'likely' ? l10n.t('Probably: {0}', text.title) : text.title,
    danger:
      text.danger ??
      l10n.t(
        'Do not empty a data directory, restore a backup or use --force-new-cluster: nothing shows that the data is the problem.',
      ),
  };
}

export function describeSymptom(diagnosis: Diagnosis, symptom: Finding<SymptomId>): OtherText {
  return symptomTexts[symptom.id](wordsOf(diagnosis, symptom));
}

/** Longer steps would bury the answer. */
const maxCommandLines = 12;

function offerSection({ offers }: RepairOffers): ReportSection<DiagnosisButton> | false {
  const findings = offers.map(
    ({ title, condition, command, request }): ReportFinding<DiagnosisButton> => ({
      level: 'information',
      title,
      items: [],
      paragraphs: condition ? [{ text: [condition] }] : [],
      commands: [command],
      action: { id: 'planRepair', label: l10n.t('Plan a Repair…'), [about]: request },
    }),
  );
  return findings.length > 0 && { title: l10n.t('Repair, After a Plan That You Confirm'), findings };
}

function requestSection(request: NextRequest | undefined): ReportSection<DiagnosisButton> | undefined {
  if (!request) {
    return undefined;
  }
  const { id, sentence, command, hosts = [] } = request;
  const actions: Readonly<Record<NextRequest['id'], ReportAction<DiagnosisButton>>> = {
    nodes: { id: 'addNodes', label: l10n.t('Diagnose the Nodes…'), [about]: hosts },
    pods: { id: 'addPods', label: l10n.t('Diagnose the Pods…') },
    log: { id: 'addFiles', label: l10n.t('Add That Log…') },
    dataDirectory: { id: 'addFiles', label: l10n.t('Add the Data Directory…') },
    health: { id: 'runHealthCheck', label: l10n.t('Run Health Check') },
  };
  const finding = { title: sentence, items: [], paragraphs: [], commands: [command], action: actions[id] };
  return { title: l10n.t('Next Step'), findings: [{ level: 'information', ...finding }] };
}

function quoteLines(lines: readonly Evidence[]): Pick<ReportFinding<DiagnosisButton>, 'items' | 'itemActions'> {
  return {
    items: lines.map((line): Prose => [{ strong: placeText(line) }, line.text && ` ${line.text}`]),
    itemActions: lines.map(line =>
      line.line > 0 ? { id: 'openLine', label: shortPlaceText(line), [about]: line } : undefined,
    ),
  };
}

/** The errors that an answer shows without `--all`. */
const maxShownErrors = 5;

/** Returns the sections for the first errors, and for the others. Beside members that answer and have no fault, all are history. */
function listErrorSections({ cluster, causes, symptoms, errors }: Diagnosis) {
  const count = cluster.main && causes.length + symptoms.length === 0 ? 0 : maxShownErrors;
  const lines = errors.map(line =>
    line.count > 1 ? { ...line, text: `${line.text} (${numberText(line.count)}×)` } : line,
  );
  const build = (title: string, own: readonly Evidence[]): ReportSection<DiagnosisButton> | undefined => {
    const finding = { title: l10n.t('The newest first'), ...quoteLines(own), paragraphs: [], commands: [] };
    return own.length > 0 ? { title, findings: [{ level: 'information', ...finding }] } : undefined;
  };
  const older = build(l10n.t('Older Errors'), lines.slice(count));
  return {
    newest: build(l10n.t('Also in the Logs'), lines.slice(0, count)),
    older: older && { ...older, isFolded: true, isOptional: true },
  };
}

function pointAtOffer({ offers }: RepairOffers, { title }: RepairOffer): string {
  return offers.length > 1 ? l10n.t('Run the repair "{0}" above.', title) : l10n.t('Run the repair above.');
}

/** @param offersRepair False for the diagnosis within a repair. */
export function diagnosisView(diagnosis: Diagnosis, offersRepair = true): ReportView<DiagnosisButton> {
  const { cluster, causes, symptoms, remarks } = diagnosis;
  const repair = offersRepair ? findRepairOffers(diagnosis) : { offers: [] };
  const verdict = decideVerdict(diagnosis, repair);
  const others = <Id extends string>(
    findings: readonly Finding<Id>[],
    texts: Readonly<Record<Id, (words: Words) => OtherText>>,
    level: (id: Id) => Level,
  ) =>
    findings.map((finding): ReportFinding<DiagnosisButton> => {
      const { title, advice } = texts[finding.id](wordsOf(diagnosis, finding));
      const isVerdict = causes.length === 0 && finding === (worstSymptom(diagnosis) as Finding<string>);
      return {
        level: level(finding.id),
        title: isVerdict ? l10n.t('What shows it') : title,
        ...quoteLines(finding.evidence),
        paragraphs: [{ text: [advice] }],
        commands: [],
      };
    });
  const byHand = { items: [] as Prose[], commands: [] as string[] };
  const findings = causes.map((cause): ReportFinding<DiagnosisButton> => {
    const { title, meaning, remedy, danger, commands, alternative = [], plan } = describeCause(diagnosis, cause);
    const blocks = [...commands, ...alternative];
    const offer = findOfferFor(repair, cause);
    const isRepaired = offer?.condition === '';
    const isFolded = isRepaired || blocks.join('\n').split('\n').length > maxCommandLines;
    if (isFolded) {
      byHand.commands.push(...blocks);
    }
    if (isRepaired) {
      byHand.items.push([remedy]);
    }
    const paragraphs = [
      ...(meaning ? [{ text: [meaning] }] : []),
      { label: l10n.t('What loses data'), text: [danger] },
      { label: l10n.t('What to do'), text: [isRepaired ? pointAtOffer(repair, offer) : remedy] },
    ];
    // The verdict has the title of a single cause.
    const heading = causes.length === 1 && title === verdict.sentence ? l10n.t('What shows it') : title;
    return {
      level: 'bad',
      title: heading,
      ...quoteLines(cause.evidence),
      paragraphs,
      commands: isFolded ? [] : blocks,
      action: plan && !offer ? planAction(plan) : undefined,
    };
  });
  const lanes = lanesOf(cluster, findOnlyStall(diagnosis)?.periods?.find(({ from }) => from > 0)?.from);
  const isSlow = [...causes, ...symptoms].some(({ id }) => slownessIds.has(id));
  const background: readonly (ReportSection<DiagnosisButton> | false | undefined)[] = [
    lanes && { title: l10n.t('Timeline'), lanes },
    isSlow && costSection(cluster, l10n.t('Slowest Ranges'), run => run.ranges),
    isSlow && costSection(cluster, l10n.t('Slowest Clients'), run => run.callers),
    remarks.length > 0 && {
      title: l10n.t('Worth Knowing'),
      findings: others(remarks, remarkTexts, () => 'information'),
    },
  ];
  const members = nodeSection(diagnosis);
  const errors = listErrorSections(diagnosis);
  const request = offersRepair ? chooseRequest(diagnosis) : undefined;
  const sections: readonly (ReportSection<DiagnosisButton> | false | undefined)[] = [
    offerSection(repair),
    findings.length > 0 && { title: causes.length === 1 ? l10n.t('Cause') : l10n.t('Causes'), findings },
    byHand.items.length + byHand.commands.length > 0 && {
      title: l10n.t('The Steps by Hand'),
      isFolded: true,
      isOptional: true,
      ...byHand,
    },
    symptoms.length > 0 && {
      title: l10n.t('Problems'),
      findings: others(symptoms, symptomTexts, id => symptomLevel(cluster, id)),
    },
    requestSection(request),
    errors.newest,
    ...directorySection(cluster),
    members,
    ...background,
    errors.older,
    unreadSection(diagnosis),
  ];
  const { size: length } = new Set(cluster.files.map(({ name }) => name));
  const shown = repair.interruption ? [offerSection(repair), members, unreadSection(diagnosis)] : sections;
  // Logs also name the members of earlier times.
  const present = cluster.main ? [...diagnosis.states.keys()] : cluster.members;
  const view: ReportView<DiagnosisButton> = {
    title: l10n.t('Diagnosis'),
    facts: [namesOfMembers(present), length === 1 ? l10n.t('1 file') : l10n.t('{0} files', numberText(length))],
    verdict,
    hasFailed: hasMemberDown(diagnosis),
    sections: shown.filter(section => section !== false && section !== undefined),
    actions: [
      { id: againAction, label: l10n.t('Diagnose Again'), isRefresh: true },
      { id: exportAction, label: l10n.t('Export…') },
      { id: 'addFiles', label: l10n.t('Add Logs or Files…') },
    ],
  };
  const [timeline, ...details] = background;
  return fitToScreen(view, [timeline, ...details.toReversed(), members, errors.newest]);
}

/** Lines of a terminal. */
const maxAnswerLines = 40;

/** Puts sections behind `--all`, in the given order, until an answer fits. */
function fitToScreen(
  view: ReportView<DiagnosisButton>,
  dispensable: readonly (ReportSection<DiagnosisButton> | false | undefined)[],
): ReportView<DiagnosisButton> {
  let fitted = view;
  for (const omitted of dispensable) {
    if (textOfReport(fitted).split('\n').length <= maxAnswerLines) {
      break;
    }
    const sections = fitted.sections.map(each => (each === omitted ? { ...each, isOptional: true } : each));
    fitted = { ...fitted, sections };
  }
  return fitted;
}

function placeText({ file, line }: Evidence): string {
  const name = withoutControls(file);
  return `${name.length > 200 ? `…${name.slice(-200)}` : name}${line > 0 ? `:${line}` : ''}`;
}

/** Keeps the host of a file that was fetched. A link needs no more to be told apart. */
function shortPlaceText(line: Evidence): string {
  const [first = '', ...rest] = placeText(line).split('/');
  const isLocal = /^(?:|[A-Za-z]:)$/.test(first);
  return (isLocal ? rest.slice(-3) : [first, ...(rest.length > 2 ? ['…'] : []), ...rest.slice(-2)]).join('/');
}

/** Returns why a machine or a member could not be asked. */
export function reasonText(error: unknown): string {
  const sentences = sentencesOf(plainSentence(error, { all: [] }));
  // The first sentence of an error of ssh or kubectl is about a connection to a cluster.
  return sentences
    .slice(Number(hasCode(error, 'connection.tunnelDown', 'connection.tunnelRefused') && sentences.length > 1))
    .join(' ');
}

function planAction(plan: NonNullable<Remedy['plan']>): ReportAction<DiagnosisButton> {
  const actions: Readonly<Record<typeof plan, ReportAction<DiagnosisButton>>> = {
    members: { id: 'showDashboard', label: l10n.t('Show Members') },
    restore: { id: 'planRestore', label: l10n.t('Plan a Restore…') },
    rebuild: { id: 'planRebuild', label: l10n.t('Rebuild Snapshot…') },
    freeSpace: { id: 'freeSpace', label: l10n.t('Free Space…') },
  };
  return actions[plan];
}

/** These say that a member does not run, even if the others keep their quorum. */
const endedMessages: readonly Finding['message'][] = [
  'crashLoop',
  'podFails',
  'dockerExited',
  'memberUnhealthy',
  'talosUnhealthy',
  'talosMemberDown',
  'unitFailed',
  'unitTimedOut',
];

/** A log that ends during a start shows no member that serves, so it must not end a script with 0 either. */
function hasMemberDown({ symptoms }: Diagnosis): boolean {
  return symptoms.some(
    ({ id, message }) => id === 'start-unfinished' || id === 'host-silent' || endedMessages.includes(message),
  );
}

const outages: readonly SymptomId[] = ['no-leader', 'host-silent', 'client-failed', 'program-waits'];

/** An outage is a failure, even if its cause is unknown. */
function symptomLevel({ quorum, main }: Cluster, id: SymptomId): 'bad' | 'warning' {
  return [
    'program-ended',
    'other-cluster',
    'member-down',
    'not-running',
    'no-answer',
    'join-failed',
    'endpoint-failed',
  ].includes(id) ||
    (main && id === 'no-leader') ||
    (quorum !== 'kept' && outages.includes(id))
    ? 'bad'
    : 'warning';
}

function worstSymptom({ cluster, symptoms }: Diagnosis): Finding<SymptomId> | undefined {
  const bad = symptoms.filter(({ id }) => symptomLevel(cluster, id) === 'bad');
  // The last words of the program that runs etcd say more than that it is down.
  const end = bad.find(
    ({ id, evidence }) => id.startsWith('program') && evidence[0]?.file === bad[0]?.evidence[0]?.file,
  );
  return (bad[0]?.id === 'member-down' ? end : undefined) ?? bad[0] ?? symptoms[0];
}

/** Returns the stalls that have ended, if nothing else is wrong. They are then probably why somebody has collected the logs. */
function findOnlyStall({ cluster, causes, symptoms, remarks }: Diagnosis): Finding<RemarkId> | undefined {
  const stall = causes.length + symptoms.length === 0 ? remarks.find(({ id }) => id === 'past-stall') : undefined;
  // Any outage leaves slow requests behind. Beside members that answer, only a disk that stalls is worth the headline.
  return !cluster.main || stall?.periods?.some(({ longestSync }) => longestSync) ? stall : undefined;
}

function decideVerdict(diagnosis: Diagnosis, { interruption }: RepairOffers): Verdict {
  const { cluster, causes, consequences } = diagnosis;
  const [cause] = causes;
  const symptom = worstSymptom(diagnosis);
  const state = quorumText(diagnosis);
  if (interruption) {
    return { level: 'bad', sentence: interruption, detail: state };
  }
  // A learner that has never started costs no vote, so a member that is down is worse.
  const isOutranked = cause?.id === 'learner-not-started' && symptom && symptomLevel(cluster, symptom.id) === 'bad';
  if (cause && !isOutranked) {
    const more = causes.length > 1 && l10n.t('Further causes: {0}.', numberText(causes.length - 1));
    const echoes =
      consequences >= 10 &&
      l10n.t(
        '{0} further lines, about connections and elections, are probably consequences.',
        numberText(consequences),
      );
    return {
      level: 'bad',
      sentence: describeCause(diagnosis, cause).title,
      detail: [state, more, echoes].filter(Boolean).join(' '),
    };
  }
  if (symptom) {
    return {
      level: symptomLevel(cluster, symptom.id),
      sentence: symptomTexts[symptom.id](wordsOf(diagnosis, symptom)).title,
      detail: state,
    };
  }
  const stall = findOnlyStall(diagnosis);
  return stall
    ? {
        level: 'warning',
        sentence: l10n.t('No fault now, but {0}', remarkTexts[stall.id](wordsOf(diagnosis, stall)).title),
        detail: state,
      }
    : faultlessVerdict(diagnosis, state);
}

/** Says what was not seen, and is green only if that is nothing. */
function faultlessVerdict(diagnosis: Diagnosis, state: string): Verdict {
  const { cluster, unread, remarks } = diagnosis;
  const { main, runStates, files } = cluster;
  const members = cluster.members.filter(
    ({ listed, node }) => !main || node || (listed && main.members.includes(listed)),
  );
  const unseen = members.filter(member => runStates.get(member) !== 'serving');
  const isAnySeen = members.some(member => runStates.get(member) !== 'unknown');
  const isAllRead = unread.every(({ reason }) => ['unknown', 'privateKey', 'snapshot'].includes(reason));
  const hasAllAnswers = files.every(({ inquiry }) => !inquiry?.error);
  // Since 3.6, etcd raises the alarm NOSPACE without a line in its log. No release repeats an alarm at its start.
  const knowsAlarms =
    main !== undefined || members.every(member => /^3\.[45]\./.test(currentRun(member)?.version ?? ''));
  const isCompared = !main || main.members.length === 1 || areCompared(cluster, members);
  const isAllSeen = isCompared && isAnySeen && unseen.length === 0 && isAllRead && knowsAlarms && hasAllAnswers;
  const detail = [
    state,
    syncText(cluster),
    !isAnySeen && l10n.t('There is no log of etcd in it, so it is unknown whether etcd is running.'),
    isAnySeen && unseen.length > 0 && l10n.t('Nothing shows the state of {0}.', namesOfMembers(unseen)),
    !isCompared && l10n.t('The data of the members was not compared.'),
    !hasAllAnswers && l10n.t('Not all members could be asked.'),
    !isAllRead && l10n.t('Some files were not read.'),
    remarks.some(({ periods }) => periods?.length) && l10n.t('Earlier trouble is listed below.'),
    isAllSeen &&
      !main &&
      l10n.t('This holds up to the end of the logs. A killed process logs nothing: check that etcd is still running.'),
    isAnySeen && !main && l10n.t('A log need not show an alarm: check with etcdctl alarm list.'),
  ]
    .filter(Boolean)
    .join(' ');
  if (!isAnySeen && !hasAllAnswers) {
    return {
      level: 'bad',
      sentence: l10n.t('No member could be asked, so it is unknown whether etcd works'),
      detail: unreadLines(diagnosis)[0] ?? '',
    };
  }
  return goodIfSeen(
    isAllSeen,
    { sentence: l10n.t('No fault found'), detail },
    {
      level: 'information',
      sentence:
        members.length > 0
          ? l10n.t('No fault found in what was read')
          : l10n.t('etcdscope recognizes no current fault of etcd in this'),
      detail,
    },
  );
}

/** Returns the figure of the slowest disk in dumps of the metrics. */
function syncText({ files }: Cluster): string | false {
  const averages = files
    .flatMap(({ metrics }) => metrics?.walFsync ?? [])
    .map(syncs => (syncs.sum * second) / countOf(syncs))
    .filter(Number.isFinite);
  return averages.length > 0 && l10n.t('A sync takes {0} on average.', millisecondsText(Math.max(...averages)));
}

function quorumText({ cluster, states }: Diagnosis): string {
  const { quorum, members, runStates, voters } = cluster;
  if (quorum === 'lost') {
    return voters?.length === 1 ? l10n.t('The only member is down.') : l10n.t('There is no quorum.');
  }
  const serving = members.filter(
    member => runStates.get(member) === 'serving' && (!cluster.main || states.get(member)?.kind === 'serving'),
  );
  return quorum === 'kept' && serving.length > 0 ? l10n.t('Running, with a leader: {0}.', namesOfMembers(serving)) : '';
}

function costSection(cluster: Cluster, title: string, costs: (run: Run) => Run['ranges']): ReportSection | false {
  const table = buildTable(costsOf(cluster, costs).slice(0, maxRows), [
    { title: '', cell: ({ name }) => [{ code: shortened(name) || '…' }] },
    { title: l10n.t('Slow requests'), cell: ({ count }) => numberText(count), isNumber: true },
    { title: l10n.t('Total time'), cell: ({ total }) => millisecondsText(total), isNumber: true },
    { title: l10n.t('Largest response'), cell: ({ maxBytes }) => bytesText(maxBytes), isNumber: true },
  ]);
  return table.rows.length > 0 && { title, table };
}

/** Returns a sentence for each member that could not be asked and each file that could not be read, and one for all unrelated files. */
export function unreadLines({ unread: all, cluster }: Diagnosis): readonly string[] {
  // A machine that was reset is a cause.
  const unread = all.filter(
    ({ name }) => !cluster.members.some(({ emptyNode }) => emptyNode?.isComplete && emptyNode.sshHost === name),
  );
  const unrelated = unread.filter(({ reason }) => isUnrelated(reason));
  const listed = unrelated.length > 1 ? unread.filter(({ reason }) => !isUnrelated(reason)) : unread;
  const lines = listed
    .slice(0, maxUnread)
    .map(({ name, reason, error }) =>
      `${placeText(factIn(name))} ${unreadText(reason)}. ${error ? reasonText(error) : ''}`.trim(),
    );
  const unasked = cluster.files.flatMap(({ name, inquiry }) =>
    inquiry?.error ? `${placeText(factIn(name))}: ${reasonText(inquiry.error)}` : [],
  );
  return [
    ...unasked,
    ...lines,
    ...andMore(listed.length - lines.length),
    ...(unrelated.length > 1
      ? [l10n.t('{0} files have nothing about etcd that etcdscope knows.', numberText(unrelated.length))]
      : []),
  ];
}

function isUnrelated(reason: UnreadReason): boolean {
  return reason === 'unknown' || reason === 'privateKey';
}

function unreadSection(diagnosis: Diagnosis): ReportSection | false {
  const items = unreadLines(diagnosis).map(line => [line]);
  const isFolded = items.length === 1 && diagnosis.unread.some(({ reason }) => isUnrelated(reason));
  return items.length > 0 && { title: l10n.t('Not Used'), isFolded, items };
}

/** Returns a diagnosis as data. docs/diagnosis.md describes it. */
export function diagnosisData(diagnosis: Diagnosis): object {
  const { cluster, causes, symptoms, remarks, unread } = diagnosis;
  const repair = findRepairOffers(diagnosis);
  const request = chooseRequest(diagnosis);
  const dataOf = ({ id, members, certainty, evidence }: Finding<string>) => ({
    id,
    members: members.map(({ name }) => name),
    certainty,
    evidence: evidence.map(({ file, line, text }) => ({ file, line, text })),
  });
  return {
    verdict: decideVerdict(diagnosis, repair),
    request: request && { id: request.id, title: request.sentence, command: request.command },
    repairs: repair.offers.map(({ title, condition, command }) => ({ title, condition, command })),
    causes: causes.map(cause => {
      const { title, meaning, remedy, commands, alternative, danger } = describeCause(diagnosis, cause);
      return {
        ...dataOf(cause),
        title,
        meaning: meaning || undefined,
        remedy,
        repair: findOfferFor(repair, cause)?.command,
        commands,
        alternative,
        danger,
      };
    }),
    symptoms: symptoms.map(each => ({ ...dataOf(each), ...symptomTexts[each.id](wordsOf(diagnosis, each)) })),
    remarks: remarks.map(each => ({ ...dataOf(each), ...remarkTexts[each.id](wordsOf(diagnosis, each)) })),
    errors: diagnosis.errors.map(({ file, line, text, count }) => ({ file, line, text, count })),
    quorum: cluster.quorum,
    members: cluster.members.map(member => ({
      name: member.name,
      id: idOf(member),
      state: diagnosis.states.get(member)?.kind ?? 'removed',
      version: member.answer?.version ?? member.runs.at(-1)?.version,
      ...nodeData(member),
    })),
    dataDirectories: directoriesOf(cluster).map(({ name, member, problem = null, release, log }) => ({
      name,
      member,
      problem,
      release,
      lastIndex: log?.lastIndex,
      lastTerm: log?.lastTerm,
    })),
    notUsed: unread.map(({ name, reason }) => ({ file: name, reason })),
  };
}
