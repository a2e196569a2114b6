/** A repair as a report: its cause, what it loses, and its steps. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { Diagnosis } from '#core/diagnosis/diagnose';
import { lossesOfData } from '#core/diagnosis/finding';
import { areHashesCompared } from '#core/diagnosis/membership';
import { distributionOf } from '#core/nodes/distributions';
import { nodeFolder } from '#core/nodes/nodePaths';
import { addressOf } from '#core/nodes/urlParts';
import { followAdvice, type RepairAction } from '#core/repair/nextAction';
import {
  findNamedMembers,
  hasState,
  isOnNode,
  isSamePeer,
  labelPeer,
  listHosts,
  type ObservedCluster,
} from '#core/repair/observedCluster';
import type { RepairPlan } from '#core/repair/repairPlan';
import type { RepairRefusal } from '#core/repair/repairRefusal';
import type { PlannedStep, RepairRun } from '#core/repair/runRepair';
import { buildTable } from '#report/buildTable';
import type { Button, PlainButton } from '#report/buttons';
import { bytesText, keysText, numberText, numberTexts, shortened } from '#report/messageText';
import { describeNodeStep } from '#report/nodeStepTexts';
import {
  type ReportAction,
  type ReportSection,
  type ReportStep,
  type ReportView,
  withoutButtons,
} from '#report/reportView';
import { goodIfSeen } from '#report/verdict';
import type { Lines } from '../../clusterChange';
import type { ChangeButton, ChangeRun, ChangeView } from '../../longChange';
import { utcTimeText } from '../../timeSpanTexts';
import { listSides, writeComparison } from '../competingData';
import { describeCause, describeSymptom } from '../describeCause';
import { diagnosisView } from '../diagnosisView';
import { namesOfMembers } from '../remedies';
import { describeComparison } from '../storedDataTexts';
import type { RepairProposal } from './carryOutRepair';
import { describeRefusal } from './describeRefusal';
import type { PreparedAction } from './prepareAction';
import { describeAction, listNames, type RepairRequest, writeRepairCommand } from './repairCommand';
import type { Survey } from './surveyNodes';

export function asItems(lines: Lines): (readonly string[])[] {
  return lines.flatMap(line => (line ? [[line]] : []));
}

function listSection(title: string, lines: Lines): readonly ReportSection[] {
  const items = asItems(lines);
  return items.length > 0 ? [{ title, items }] : [];
}

/** It repeats the warnings of the diagnosis, such as a disk that is nearly full. */
export function healthyView(
  { machines, diagnosis, cluster }: Survey,
  request: RepairRequest,
): Pick<ReportView, 'verdict' | 'sections'> {
  const isCompared = areHashesCompared(diagnosis.cluster, [...diagnosis.states.keys()]);
  const detail = [
    isCompared
      ? l10n.t('All members serve the same data, without alarms.')
      : l10n.t('All members serve, without alarms. Their data could not be compared.'),
    machines.some(({ kubectl }) => kubectl) && l10n.t('kubectl works.'),
    ...listUnusedWords({ cluster }, request),
    l10n.t('Nothing was changed.'),
  ];
  const warnings = [
    ...diagnosis.causes.map(
      cause => `${describeCause(diagnosis, cause).title}. ${l10n.t('etcdscope diagnose shows what to do.')}`,
    ),
    ...diagnosis.symptoms.map(symptom => {
      const { title, advice } = describeSymptom(diagnosis, symptom);
      return `${title}. ${advice}`;
    }),
  ];
  return {
    verdict: {
      level: warnings.length > 0 ? 'warning' : 'information',
      sentence: warnings.length > 0 ? l10n.t('Nothing to repair, but there are warnings') : l10n.t('Nothing to repair'),
      detail: detail.filter(Boolean).join(' '),
    },
    sections: listSection(l10n.t('Warnings'), warnings),
  };
}

/** The same command must work again after it has removed a member, so such a word is no error. */
function listUnusedWords({ cluster }: Pick<Survey, 'cluster'>, { gone, replace }: RepairRequest): Lines {
  const unused = [...gone, ...replace].filter(word => findNamedMembers(cluster, [word]).length === 0);
  const sound = replace.filter(word => namesServingMember(cluster, word));
  return [
    unused.length > 0 && cluster.clusterId !== undefined && l10n.t('There is no member {0}.', listNames(unused)),
    sound.length > 0 && l10n.t('Nothing shows that {0} has wrong data, so it is not replaced.', listNames(sound)),
  ];
}

function namesServingMember(cluster: ObservedCluster, word: string): boolean {
  const named = findNamedMembers(cluster, [word]);
  return named.length > 0 && named.every(member => hasState(member, 'serving'));
}

/** The reasons for which the diagnosis has the next step. */
const explainedByDiagnosis: readonly RepairRefusal['reason'][] = [
  'byHand',
  'obstacle',
  'unsharedWrites',
  'notMounted',
  'forceFlag',
  'authority',
  'system',
  'setting',
  'unreached',
  'majorityIntact',
  'noMajority',
];

/** Returns the command that makes progress after a refusal; undefined if only a person can. */
function findNextCommand(
  { machines, cluster }: Survey,
  refusal: RepairRefusal,
  request: RepairRequest,
): string | undefined {
  const replace = request.replace.filter(word => !namesServingMember(cluster, word));
  const decisions = followAdvice(refusal, { ...request, replace });
  if (decisions) {
    return writeRepairCommand(machines, { ...request, ...decisions });
  }
  switch (refusal.reason) {
    case 'journal':
    case 'servedSince':
      return writeRepairCommand(machines, { abandon: true });
    case 'undoing':
      return writeRepairCommand(machines, { undo: true });
    case 'partlySwapped':
    case 'tooLate':
    case 'nothingToUndo':
    case 'nothingToAbandon':
      return writeRepairCommand(machines, {});
    case 'noData':
      return writeRepairCommand(machines, { ...request, from: 'BACKUP.db' });
    default:
      return undefined;
  }
}

function wordRefusal(survey: Survey, refusal: RepairRefusal, request: RepairRequest) {
  const [own, detail] = describeRefusal(refusal, survey, request);
  const { verdict } = diagnosisView(survey.diagnosis, false);
  const sentence = own || (verdict.level === 'good' ? l10n.t('Not all members serve') : verdict.sentence);
  return { sentence, detail, isOwn: own !== '', command: findNextCommand(survey, refusal, request) };
}

/** Returns a refusal in a few sentences, for the end of a plan or of a run. */
export function summarizeRefusal(survey: Survey, refusal: RepairRefusal, request: RepairRequest): string {
  const { sentence, detail, command } = wordRefusal(survey, refusal, request);
  const cause = survey.diagnosis.causes.find(({ members }) => members.some(({ name }) => refusal.names.includes(name)));
  if (refusal.reason === 'byHand' && cause) {
    return `${describeCause(survey.diagnosis, cause).title}. ${l10n.t('etcdscope diagnose shows what to do.')}`;
  }
  if (refusal.reason === 'byHand' && refusal.names.length > 0) {
    return l10n.t('A person has to check {0}. etcdscope diagnose shows how.', listNames(refusal.names));
  }
  const advice = explainedByDiagnosis.includes(refusal.reason)
    ? l10n.t('etcdscope diagnose shows what to do.')
    : detail;
  return [`${sentence}.`, advice, command].filter(Boolean).join(' ');
}

/** Returns the reason, the next step, and what the diagnosis has found. */
export function refusalView(
  survey: Survey,
  refusal: RepairRefusal,
  request: RepairRequest,
): Pick<ReportView, 'verdict' | 'sections'> {
  const { diagnosis } = survey;
  const { sentence, detail, isOwn, command } = wordRefusal(survey, refusal, request);
  const sections: ReportSection[] = [];
  if (command) {
    sections.push({ title: l10n.t('Next'), commands: [command] });
  }
  if (refusal.reason === 'competing') {
    sections.push(competingSection(diagnosis));
  } else if (explainedByDiagnosis.includes(refusal.reason)) {
    sections.push(...withoutActions(diagnosisView(diagnosis, false).sections));
  } else if (isOwn) {
    sections.push(...listSection(l10n.t('Diagnosis'), listCauses(diagnosis)));
  }
  const details = [l10n.t('Nothing was changed.'), detail, ...listUnusedWords(survey, request)];
  return { verdict: { level: 'bad', sentence, detail: details.filter(Boolean).join(' ') }, sections };
}

function withoutActions(sections: readonly ReportSection<Button>[]): readonly ReportSection[] {
  return sections
    .filter(({ lanes }) => !lanes)
    .map(section => ({ ...section, findings: section.findings?.map(withoutButtons) }) as ReportSection);
}

function listCauses(diagnosis: Diagnosis): Lines {
  return diagnosis.causes.map(cause => describeCause(diagnosis, cause).title);
}

function competingSection({ cluster }: Diagnosis): ReportSection {
  const rows = listSides(cluster).map(members => ({ members, answer: members[0]?.answer }));
  const table = buildTable(rows, [
    { title: l10n.t('Members'), cell: ({ members }) => namesOfMembers(members) },
    { title: l10n.t('Cluster ID'), cell: ({ answer }) => answer?.clusterId ?? '' },
    { title: l10n.t('Revision'), cell: ({ answer }) => numberText(answer?.revision ?? 0n) },
    { title: l10n.t('Size'), cell: ({ answer }) => bytesText(answer?.databaseBytes ?? 0) },
    { title: l10n.t('Accepts writes'), cell: ({ answer }) => (answer?.hasLeader ? l10n.t('yes') : l10n.t('no')) },
  ]);
  return { title: l10n.t('The Sets of Data'), table, commands: [writeComparison(cluster).join('\n')] };
}

export interface PlanText {
  readonly question: string;
  /** Without the steps. */
  readonly sections: readonly ReportSection[];
  /** For a dialog. */
  readonly summary: readonly string[];
}

export function describeProposal(proposal: RepairProposal, request: RepairRequest): PlanText {
  const { survey, actions, end } = proposal;
  const titles = actions.map(({ action }) => describeAction(action));
  const parts = titles.length > 1 ? titles.map((title, index) => `${index + 1}. ${title}`) : [];
  const losses = listLosses(proposal);
  const remaining = [
    end !== 'healthy' && summarizeRefusal(survey, end, request),
    ...actions.map(({ action }) => quotaWarning(action)),
    // An interrupted repair can have removed the member already.
    ...(actions[0]?.action.continues ? [] : listUnusedWords(survey, request)),
  ];
  const freeing = actions.flatMap(each => each.freeing?.consequences ?? []);
  return {
    question:
      parts.length > 0
        ? l10n.t('Repair the cluster in {0} parts?', numberText(parts.length))
        : l10n.t('{0}?', titles.join()),
    sections: [
      ...listSection(l10n.t('Plan'), parts),
      ...listSection(l10n.t('Diagnosis'), listFaults(proposal)),
      {
        title: l10n.t('What You Lose'),
        items: asItems(losses),
        findings: actions.flatMap(({ data }) => data?.findings ?? []),
      },
      ...listSection(l10n.t('What Remains to Do'), remaining),
      ...listSection(l10n.t('The Way Back'), listWaysBack(actions)),
      ...freeing.map(section => ({ ...section, text: undefined, isFolded: true, isOptional: true })),
    ],
    summary: [...parts, `${l10n.t('What You Lose')}:`, ...losses],
  };
}

/** The files of a member can show what its log does not. */
function listFaults({ survey: { diagnosis }, actions }: RepairProposal): Lines {
  if (actions[0]?.action.continues) {
    return [];
  }
  const explained = diagnosis.causes
    .filter(({ id }) => lossesOfData.includes(id) || id === 'started-empty')
    .flatMap(({ members }) => members.map(({ name }) => name));
  const unexplained = actions
    .flatMap(({ action }) => action.targets)
    .filter(member => hasState(member, 'withoutData') && !explained.includes(member.name));
  const silent = actions.flatMap(({ run: { plan }, notAsked = [] }) =>
    listSilenced(plan).filter(peer => !notAsked.includes(peer)),
  );
  // That a gone machine is unreachable is no news. One that the repair changes must be reached by the others.
  const hosts = actions.flatMap(({ action }) => action.targets).map(({ peerUrl }) => addressOf(peerUrl));
  const causes = diagnosis.causes.filter(
    ({ id, subject = '' }) =>
      id !== 'peer-unreachable' || silent.length === 0 || subject.split(', ').some(address => hosts.includes(address)),
  );
  return [
    unexplained.length > 0 &&
      l10n.t('The data directory of {0} is empty or corrupted', listNames([...new Set(listHosts(unexplained))])),
    silent.length > 0 && l10n.t('Declared gone, and silent: {0}', listNames(silent.map(labelPeer))),
    ...listCauses({ ...diagnosis, causes }),
  ];
}

/** Returns the members that are removed although their machines can have data. */
function listSilenced({ gone, guards }: RepairPlan): RepairPlan['gone'] {
  const urls = guards.flatMap(step => (step.kind === 'requireGone' ? step.peerUrls : []));
  return gone.filter(peer => urls.some(peerUrl => isSamePeer(peer, { ...peer, peerUrl })));
}

/** Returns what the user must know before a run, the gravest first. */
function listLosses({ survey, actions }: RepairProposal): readonly string[] {
  const lines = actions.flatMap(each => listLossesOf(survey, each));
  const warnings = actions.map(({ run }) => goneWarning(run.plan));
  const losesNothing = !actions.some(
    ({ run: { plan } }) => plan.kind === 'space' || plan.kept || plan.discards?.length,
  );
  const unread = actions.flatMap(({ run }) => listSilenced(run.plan)).map(labelPeer);
  const assurance =
    unread.length > 0
      ? l10n.t(
          'The members that serve lose no write. Whether {0} has writes that they lack could not be checked.',
          listNames(unread),
        )
      : l10n.t('No write is lost.');
  return [losesNothing && assurance, ...lines, ...warnings].flatMap(line => line || []);
}

function listLossesOf({ cluster }: Survey, { action, run, data, repeats, notAsked = [] }: PreparedAction): Lines {
  const { kind, kept, discards = [] } = run.plan;
  if (kind === 'space') {
    return [l10n.t('The history. A compaction is irreversible: it removes earlier revisions, but no key.')];
  }
  if (!run.steps.some(({ part }) => part === 'reversible' || part === 'final')) {
    return [];
  }
  const moment = kept && {
    revision: numberText(kept.revision),
    time: kept.isTimeOfFile
      ? l10n.t('{0} or earlier', utcTimeText(kept.time))
      : l10n.t('about {0}', utcTimeText(kept.time)),
    keys: keysText(kept.keys),
  };
  const isServing = !action.continues && cluster.members.some(member => hasState(member, 'serving'));
  return [
    notAsked.length > 0 &&
      l10n.t(
        'This machine could not ask {0}. The survivors get no answer, but they can be the ones that are cut off. Check yourself that each such machine is off.',
        listNames(notAsked.map(labelPeer)),
      ),
    repeats &&
      l10n.t(
        'This backup was already restored here, in the run {0}. Restoring it again discards all that was written since.',
        repeats,
      ),
    data?.isOfOtherCluster &&
      l10n.t(
        'The data is of a DIFFERENT Kubernetes cluster, or the nodes have a new CA. Its certificates and tokens are not valid without the former /etc/kubernetes/pki.',
      ),
    moment &&
      kind === 'restore' &&
      l10n.t('All writes after revision {revision}, of {time}. The backup has {keys}.', moment),
    moment &&
      kind === 'survivors' &&
      l10n.t(
        'Writes after revision {revision}, of {time}, if there were any. The databases and write-ahead logs have {keys} up to then.',
        moment,
      ),
    kind === 'restore' &&
      isServing &&
      l10n.t(
        'The cluster still works, and is at revision {0}. It is down during the restore.',
        numberText(cluster.revision),
      ),
    kept &&
      l10n.t(
        'The history: it is compacted, which is irreversible. The cluster gets a new ID, and a revision that is higher by billions, so that clients drop their caches.',
      ),
    ...discards.map(host => describeDiscarded(host, cluster)),
  ];
}

function describeDiscarded(host: string, { members }: ObservedCluster): string {
  const member = members.find(({ node }) => node?.setup.host === host);
  const own = member?.revision ?? 0n;
  const serving = members.filter(other => other !== member && other.answersFor !== undefined);
  const theirs = Math.max(...serving.map(({ revision = 0n }) => Number(revision)));
  const name = shortened(host);
  return presentItems([
    l10n.t(
      'Whatever only {0} has, such as what clients have written to it alone. The other members keep their data.',
      name,
    ),
    describeComparison(name, member?.position),
    !member?.position?.comparison &&
      serving.length > 0 &&
      own > theirs &&
      l10n.t('{name} is at revision {own}, and the others only at {theirs}, so it can have the latest writes.', {
        name,
        own: numberText(own),
        theirs: numberText(theirs),
      }),
    member &&
      hasState(member, 'stopped', 'silent', 'cutOff') &&
      l10n.t(
        'Nothing shows that its data is the problem. If its network or its settings are, the new member fails too.',
      ),
  ]).join(' ');
}

export function goneWarning(plan: RepairPlan): string | undefined {
  const names = listSilenced(plan).map(labelPeer);
  if (names.length === 0) {
    return undefined;
  }
  return l10n.t(
    '{0} must stay off: such machines can serve the old data. Wipe them before they join again.',
    listNames(names),
  );
}

export function quotaWarning({ kind, targets }: RepairAction): string | undefined {
  const members = kind === 'space' ? targets.filter(isOnNode) : [];
  const smaller = members.filter(({ node }) => members.some(other => other.node.quotaBytes > node.quotaBytes));
  if (smaller.length === 0) {
    return undefined;
  }
  return l10n.t(
    '--quota-backend-bytes is lower on {0} than on the other members. Correct that first: otherwise the alarm can return, and the history is compacted in vain.',
    listNames(listHosts(smaller)),
  );
}

function listWaysBack(actions: readonly PreparedAction[]): Lines {
  const runs = actions.map(({ run }) => run);
  const reversible = runs.find(({ steps }) => steps.some(({ part }) => part === 'reversible'));
  const point = reversible?.plan.final[0];
  const hasOtherClients = runs.some(
    ({ plan, isNew }) => isNew && plan.kept && plan.reversible.some(({ node }) => distributionOf(node).isPlainEtcd),
  );
  return [
    point
      ? l10n.t(
          '--undo goes back until the step "{0}" begins. From then on, the repair can only be finished.',
          describeNodeStep(point),
        )
      : l10n.t('--undo cannot take this back.'),
    l10n.t('After an interruption, the same command continues.'),
    keptFilesText(runs.map(({ plan }) => plan)),
    hasOtherClients &&
      l10n.t(
        'Clients on other machines keep running. Name the machines of API servers with --ssh too, or restart them afterwards.',
      ),
  ];
}

export function keptFilesText(plans: readonly RepairPlan[]): string | undefined {
  if (plans.every(({ preparation }) => preparation.length === 0)) {
    return undefined;
  }
  const stopped = plans.flatMap(({ reversible }) => reversible.filter(({ kind }) => kind === 'stop'));
  const folders = new Set(stopped.map(({ node }) => `${node.dataDirectory}/member.before-*`));
  const copies = l10n.t('No file is deleted. Each node keeps copies of its logs and settings in {0}.', nodeFolder);
  return folders.size > 0 ? `${copies} ${l10n.t('The old data stays as {0}.', listNames([...folders]))}` : copies;
}

/** Each of them changes the request. */
export type RepairButton = PlainButton<'hosts' | 'gone' | 'replace' | 'from' | 'undo' | 'abandon'>;

/** Returns the buttons of a plan. The texts of a plan name the options of the command line, so these do too. */
export function planActions(): readonly ReportAction<RepairButton>[] {
  return [
    { id: 'again', label: l10n.t('Check Again'), isRefresh: true },
    { id: 'hosts', label: l10n.t('Nodes (--ssh)…') },
    { id: 'gone', label: l10n.t('Remove (--gone)…') },
    { id: 'replace', label: l10n.t('Replace (--replace)…') },
    { id: 'from', label: l10n.t('Backup (--from)…') },
    { id: 'abandon', label: l10n.t('Give Up (--abandon)…') },
  ];
}

/** Returns a plan that has not begun. @param plan Its question and its sections, without the steps. */
export function planView(plan: ReportView, runs: readonly RepairRun[], confirmLabel: string): ChangeView<RepairButton> {
  const verdictActions: ReportAction<ChangeButton | RepairButton>[] = [
    { id: 'run', label: `${confirmLabel}…`, isPrimary: true },
  ];
  if (runs.some(({ isNew, steps }) => !isNew && steps.some(({ part }) => part === 'reversible'))) {
    verdictActions.push({ id: 'undo', label: `${l10n.t('Undo Repair')}…` });
  }
  const steps = stepsSections({ steps: runs.flatMap(run => run.steps) }).map(section => ({
    ...section,
    isOptional: true,
  }));
  return { ...plan, verdictActions, sections: [...plan.sections, ...steps], actions: planActions() };
}

/** Returns the progress or the outcome of a run. @param plan As for {@link planView}. */
export function runView(plan: ReportView, { progress, isStopping, outcome }: ChangeRun<RepairProgress>): ChangeView {
  const sections = [...(progress ? stepsSections(progress.run, progress) : []), ...plan.sections];
  if (outcome) {
    const { level, sentence, note: detail = '' } = outcome;
    const verdict = goodIfSeen(
      level === 'good',
      { sentence, detail },
      { level: level === 'good' ? 'bad' : level, sentence, detail },
    );
    const again: ReportAction = { id: 'again', label: l10n.t('Check Again'), isPrimary: level !== 'good' };
    return { ...plan, verdict, sections, actions: [{ id: 'export', label: l10n.t('Export…') }, again] };
  }
  let { sentence } = plan.verdict;
  if (progress) {
    sentence = progress.hasEnded ? l10n.t('Checking the cluster again') : progressText(progress.run, progress.index);
  }
  return {
    ...plan,
    verdict: { ...plan.verdict, sentence, detail: isStopping ? l10n.t('Stops after this step.') : '' },
    sections,
    actions: isStopping ? [] : [{ id: 'stop', label: l10n.t('Stop After This Step') }],
  };
}

/** How far the current run of a repair has come. */
export interface RepairProgress {
  readonly run: RepairRun;
  /** Of the current step, or the number of steps if all are done. */
  readonly index: number;
  readonly hasEnded: boolean;
}

/** The same step on several nodes is one row. */
function joinSteps(steps: readonly PlannedStep[]) {
  const rows: { title: string; hosts: string[]; first: number }[] = [];
  for (const [index, { step }] of steps.entries()) {
    const title = describeNodeStep(step);
    if (rows.at(-1)?.title !== title) {
      rows.push({ title, hosts: [], first: index });
    }
    rows.at(-1)?.hosts.push(step.node.host);
  }
  return rows.map(row => ({ ...row, title: l10n.t('{0} (on {1})', row.title, listNames([...new Set(row.hosts)])) }));
}

/** Returns no section for a repair that only calls etcd. */
export function stepsSections(
  { steps }: Pick<RepairRun, 'steps'>,
  progress?: RepairProgress,
): readonly ReportSection[] {
  const section = {
    title: l10n.t('Steps on the Nodes'),
    steps: joinSteps(steps).map(({ title, hosts, first }) => ({
      state: decideStepState(first, hosts.length, progress),
      title: [title],
      detail: [],
    })),
  } satisfies ReportSection;
  return steps.length > 0 ? [section] : [];
}

function decideStepState(first: number, hostCount: number, progress: RepairProgress | undefined): ReportStep['state'] {
  const { index = -1, hasEnded } = progress ?? {};
  if (index < first) {
    return 'planned';
  }
  if (index >= first + hostCount) {
    return 'done';
  }
  return hasEnded ? 'failed' : 'running';
}

export function progressText({ steps }: RepairRun, index: number): string {
  const rows = joinSteps(steps);
  const begun = rows.filter(({ first }) => first <= index);
  return l10n.t('Step {step} of {steps}: {title}', {
    ...numberTexts({ step: begun.length, steps: rows.length }),
    title: begun.at(-1)?.title ?? '',
  });
}
