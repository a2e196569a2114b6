/** A repair as a report: its cause, what it loses, and its steps. */

import * as l10n from '@vscode/l10n';
import { shellWord } from '../../../core/base/shellWord';
import type { Diagnosis } from '../../../core/diagnosis/diagnose';
import { distributionOf } from '../../../core/nodes/distributions';
import { nodeFolder } from '../../../core/nodes/drivers/driver';
import type { Peer } from '../../../core/nodes/nodeSetup';
import type { RepairPlan } from '../../../core/repair/repairPlan';
import type { PlannedStep, RepairFailure, RepairRun } from '../../../core/repair/runRepair';
import {
  findRealAnswer,
  groupByData,
  labelPeer,
  listHosts,
  lossesOfData,
  type RepairRefusal,
  readQuota,
  withMembers,
} from '../../../core/repair/situation';
import type { Machine } from '../../../core/repair/surveyMachine';
import { buildTable } from '../../../report/buildTable';
import type { Button, PlainButton } from '../../../report/buttons';
import { plainSentence } from '../../../report/errors/plainSentence';
import { bytesText, keysText, numberText, numberTexts, shortened } from '../../../report/messageText';
import { describeNodeStep } from '../../../report/nodeStepTexts';
import {
  type ReportAction,
  type ReportSection,
  type ReportStep,
  type ReportView,
  withoutButtons,
} from '../../../report/reportView';
import { goodIfSeen, type Verdict } from '../../../report/verdict';
import type { ChangeOutcome, Lines } from '../../clusterChange';
import { utcTimeText } from '../../history/timeSpanTexts';
import type { ChangeButton, ChangeRun, ChangeView } from '../../longChange';
import { describeCause, diagnosisView } from '../diagnosisView';
import { namesOfMembers } from '../remedies';
import type { ChosenRun } from './decideRepair';
import { describeRefusal } from './repairRefusals';
import type { Survey } from './surveyNodes';

/** The lines of a failed step that are shown. */
const maxLines = 4;

const listed = (names: readonly string[]) => names.map(shortened).sort().join(', ');
const asItems = (lines: Lines) => lines.flatMap(line => (line ? [[line]] : []));

export function healthyVerdict({ machines }: Survey): Verdict {
  const detail = [
    l10n.t('All members answer for one cluster, with a leader and without alarms.'),
    machines.some(({ kubectl }) => kubectl) && l10n.t('kubectl works.'),
    l10n.t('Nothing was changed.'),
  ];
  return { level: 'information', sentence: l10n.t('Nothing to repair'), detail: detail.filter(Boolean).join(' ') };
}

/** Returns the reason, and what the diagnosis has found. */
export function refusalView(
  { diagnosis, machines }: Survey,
  refusal: RepairRefusal,
): Pick<ReportView, 'verdict' | 'sections'> {
  const [sentence, detail] = describeRefusal(refusal);
  const { verdict, sections } = diagnosisView(diagnosis, false);
  const { node, kubectl } = machines.find(each => each.kubectl?.isSuccess === false) ?? {};
  if (refusal.reason === 'byHand' && diagnosis.causes.length === 0) {
    const isOnlyKubectl = node && kubectl && verdict.level !== 'bad';
    const unknown = l10n.t('No cause was found that etcdscope repairs. Nothing was changed.');
    return {
      verdict: {
        level: 'bad',
        sentence: isOnlyKubectl
          ? l10n.t('kubectl does not work on {0}', shortened(node.host))
          : describeSymptom(verdict),
        detail: `${unknown} ${isOnlyKubectl ? (lastLines(kubectl.output).at(-1) ?? '') : verdict.detail}`,
      },
      sections: withoutActions(sections),
    };
  }
  const hasSteps = [
    'byHand',
    'obstacle',
    'system',
    'setting',
    'stranger',
    'unreached',
    'majorityIntact',
    'noMajority',
  ].includes(refusal.reason);
  return {
    verdict: {
      level: 'bad',
      sentence: sentence || verdict.sentence,
      detail: `${l10n.t('Nothing was changed.')} ${detail}`.trim(),
    },
    sections: [...explainRefusal(refusal, diagnosis, sentence), ...(hasSteps ? withoutActions(sections) : [])],
  };
}

function describeSymptom(verdict: Verdict): string {
  return verdict.level === 'good' ? l10n.t('Not all members serve') : verdict.sentence;
}

function explainRefusal(refusal: RepairRefusal, diagnosis: Diagnosis, sentence: string): readonly ReportSection[] {
  if (refusal.reason === 'competing') {
    return [competingSection(diagnosis)];
  }
  return sentence ? causeSection(diagnosis) : [];
}

function withoutActions(sections: readonly ReportSection<Button>[]): readonly ReportSection[] {
  return sections
    .filter(({ lanes }) => !lanes)
    .map(section => ({ ...section, findings: section.findings?.map(withoutButtons) }) as ReportSection);
}

/** @param broken Their files can show what their logs do not. */
function causeSection(
  diagnosis: Diagnosis,
  broken: readonly Machine[] = [],
  gone: readonly Peer[] = [],
  notAsked: readonly Peer[] = [],
): readonly ReportSection[] {
  const { verdict } = diagnosisView(diagnosis);
  const explained = diagnosis.causes
    .filter(({ id }) => lossesOfData.includes(id) || id === 'started-empty')
    .flatMap(({ members }) => members);
  const silent = gone.filter(peer => !notAsked.includes(peer));
  const titles = [
    ...broken
      .filter(({ member }) => member && !explained.includes(member))
      .map(({ node }) => l10n.t('The data directory of {0} is empty or corrupted', shortened(node.host))),
    ...(silent.length > 0 ? [l10n.t('Declared gone, and silent: {0}', listed(silent.map(labelPeer)))] : []),
    ...diagnosis.causes
      .filter(({ id }) => id !== 'peer-unreachable' || gone.length === 0)
      .map(cause => describeCause(diagnosis, cause).title),
  ];
  const items = asItems(titles.length > 0 ? titles : [verdict.level === 'bad' && verdict.sentence]);
  return items.length > 0 ? [{ title: l10n.t('Diagnosis'), items }] : [];
}

function competingSection(diagnosis: Diagnosis): ReportSection {
  const groups = groupByData(diagnosis);
  const rows = groups.map(members => ({ members, answer: members[0]?.answer }));
  const table = buildTable(rows, [
    { title: l10n.t('Members'), cell: ({ members }) => namesOfMembers(members) },
    { title: l10n.t('Cluster ID'), cell: ({ answer }) => answer?.clusterId ?? '' },
    { title: l10n.t('Revision'), cell: ({ answer }) => numberText(answer?.revision ?? 0n) },
    { title: l10n.t('Size'), cell: ({ answer }) => bytesText(answer?.databaseBytes ?? 0) },
    { title: l10n.t('Accepts writes'), cell: ({ answer }) => (answer?.hasLeader ? l10n.t('yes') : l10n.t('no')) },
  ]);
  const commands = groups.map(
    (members, index) =>
      `etcdscope snapshot save side-${index + 1}.db --ssh ${shellWord(members.find(({ node }) => node)?.node?.sshHost ?? 'NODE')}`,
  );
  return { title: l10n.t('The Sets of Data'), table, commands };
}

export function isUndo({ steps }: RepairRun): boolean {
  return steps.length > 0 && steps.every(({ part }) => part === 'undo');
}

export function repairQuestion({ run }: ChosenRun): string {
  const { kind, targets, gone } = run.plan;
  const names = listed(targets);
  if (!run.isNew) {
    return isUndo(run)
      ? l10n.t('Undo the interrupted repair of {0}?', names)
      : l10n.t('Finish the interrupted repair of {0}?', names);
  }
  return {
    replace:
      targets.length > 0
        ? l10n.t('Replace the data of {0} with a copy from the other members?', names)
        : l10n.t('Remove {0} from the cluster?', listed(gone.map(labelPeer))),
    survivors: l10n.t('Start {0} as a new cluster, from the newest data that is left?', names),
    restore: l10n.t('Restore the backup on {0}?', names),
    certificates: l10n.t('Renew the certificates of {0}?', names),
    space: l10n.t('Free space on {0}?', names),
  }[kind];
}

/** Returns what the user must know before a run, the gravest first. */
export function listLosses(
  { diagnosis }: Pick<Survey, 'diagnosis'>,
  { run, data, repeats, notAsked = [] }: ChosenRun,
): readonly string[] {
  const { kind, kept, gone, discardsFounder, targets } = run.plan;
  if (!run.steps.some(({ part }) => part === 'reversible' || part === 'final')) {
    return [
      kind === 'space'
        ? l10n.t('No key. A compaction is irreversible: it removes earlier revisions.')
        : l10n.t('Nothing.'),
    ];
  }
  const moment = kept && {
    revision: numberText(kept.revision),
    time: utcTimeText(kept.time),
    keys: keysText(kept.keys),
  };
  const current = run.isNew ? findRealAnswer(diagnosis) : undefined;
  const lines: Lines = [
    notAsked.length > 0 &&
      l10n.t(
        'This machine could not ask {0}. The survivors get no answer, but they can be the ones that are cut off. Check yourself that each such machine is off.',
        listed(notAsked.map(labelPeer)),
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
      l10n.t('All writes after revision {revision}, of about {time}. The backup has {keys}.', moment),
    moment &&
      kind === 'survivors' &&
      l10n.t(
        'Writes after revision {revision}, of about {time}, if there were any. The databases and write-ahead logs have {keys} up to then.',
        moment,
      ),
    kind === 'restore' &&
      current?.hasLeader &&
      l10n.t(
        'The cluster still works, and is at revision {0}. It is down during the restore.',
        numberText(current.revision),
      ),
    kept &&
      l10n.t(
        'The history. The revision is raised by billions, so that clients drop their caches, and compacted, which is irreversible, and the cluster gets a new ID.',
      ),
    discardsFounder && l10n.t('What clients have written to the empty cluster of {0}.', listed(targets)),
    !kept && !discardsFounder && l10n.t('No write is lost.'),
    gone.length > 0 && goneWarning(run.plan),
  ];
  return lines.flatMap(line => line || []);
}

function goneWarning({ gone }: RepairPlan): string {
  return l10n.t(
    '{0} must stay off: such machines can serve the old data. Wipe them before they join again.',
    listed(gone.map(labelPeer)),
  );
}

/** Returns the sections before the steps. */
export function planSections(survey: Survey, chosen: ChosenRun): readonly ReportSection[] {
  const { run, data, freeing } = chosen;
  const { plan, isNew, steps } = run;
  const [point] = plan.final;
  const remaining = listRemainingWork(run);
  const isReversible = steps.some(({ part }) => part === 'reversible');
  const notes: Lines = [
    isReversible &&
      point &&
      l10n.t(
        '--undo goes back until the step "{0}" begins. From then on, the repair can only be finished.',
        describeNodeStep(point),
      ),
    !isReversible && !isUndo(run) && l10n.t('--undo cannot take this back.'),
    l10n.t('After an interruption, the same command continues.'),
    !isUndo(run) && steps.length > 0 && keptFilesText(plan),
    plan.kept &&
      isNew &&
      withMembers(survey.machines).some(({ node }) => distributionOf(node).isPlainEtcd) &&
      l10n.t(
        'Clients on other machines keep running. Name the machines of API servers with --ssh too, or restart them afterwards.',
      ),
  ];
  return [
    ...(isNew ? causeSection(survey.diagnosis, chosen.broken, plan.gone, chosen.notAsked) : []),
    { title: l10n.t('What You Lose'), items: asItems(listLosses(survey, chosen)), findings: data?.findings },
    ...(freeing?.consequences ?? []),
    ...(remaining.length > 0 ? [{ title: l10n.t('What Remains to Do'), items: asItems(remaining) }] : []),
    { title: l10n.t('The Way Back'), items: asItems(notes) },
  ];
}

function listRemainingWork({ plan: { kind, postponed }, machines }: RepairRun): readonly string[] {
  if (postponed) {
    return [l10n.t('The data of {0} requires a second repair: run the same command again.', listed(postponed))];
  }
  const members = withMembers([...machines.values()]);
  const smaller = members.filter(machine => members.some(other => readQuota(other) > readQuota(machine)));
  return kind === 'space' && smaller.length > 0
    ? [
        l10n.t(
          'The alarm can return: --quota-backend-bytes is lower on {0} than on the other members.',
          listed(listHosts(smaller)),
        ),
      ]
    : [];
}

function keptFilesText({ run, reversible }: RepairPlan): string {
  const folders = new Set(
    reversible.filter(({ kind }) => kind === 'stop').map(({ node }) => `${node.dataDirectory}/member.before-${run}`),
  );
  const copies = l10n.t(
    'No file is deleted. Each node keeps copies of its logs and settings in {0}.',
    `${nodeFolder}/${run}-*`,
  );
  return folders.size > 0 ? `${copies} ${l10n.t('The old data stays as {0}.', listed([...folders]))}` : copies;
}

/** Each of them changes the request. */
export type RepairButton = PlainButton<'hosts' | 'gone' | 'from' | 'undo'>;

/** Returns the buttons of a plan. The texts of a plan name the options of the command line, so these do too. */
export function planActions(): readonly ReportAction<RepairButton>[] {
  return [
    { id: 'again', label: l10n.t('Check Again'), isRefresh: true },
    { id: 'hosts', label: l10n.t('Nodes (--ssh)…') },
    { id: 'gone', label: l10n.t('Lost Machines (--gone)…') },
    { id: 'from', label: l10n.t('Backup (--from)…') },
  ];
}

/** Returns a plan that has not begun. @param plan Its question and its sections, without the steps. */
export function planView(plan: ReportView, run: RepairRun, confirmLabel: string): ChangeView<RepairButton> {
  const verdictActions: ReportAction<ChangeButton | RepairButton>[] = [
    { id: 'run', label: `${confirmLabel}…`, isPrimary: true },
  ];
  if (!run.isNew && run.steps.some(({ part }) => part === 'reversible')) {
    verdictActions.push({ id: 'undo', label: `${l10n.t('Undo Repair')}…` });
  }
  return { ...plan, verdictActions, sections: [...plan.sections, ...stepsSections(run)], actions: planActions() };
}

/** Returns the progress or the outcome of a run. @param plan As for {@link planView}. */
export function runView(
  plan: ReportView,
  run: RepairRun,
  { progress, isStopping, outcome }: ChangeRun<RepairProgress>,
): ChangeView {
  const sections = [...stepsSections(run, progress), ...plan.sections];
  if (outcome) {
    const { level, sentence, note: detail = '' } = outcome;
    const verdict = goodIfSeen(level === 'good', { sentence, detail }, { level: 'bad', sentence, detail });
    const again: ReportAction = { id: 'again', label: l10n.t('Check Again'), isPrimary: level !== 'good' };
    return { ...plan, verdict, sections, actions: [{ id: 'export', label: l10n.t('Export…') }, again] };
  }
  const sentence = progress && !progress.hasEnded ? progressText(run, progress.index) : plan.verdict.sentence;
  return {
    ...plan,
    verdict: { ...plan.verdict, sentence, detail: isStopping ? l10n.t('Stops after this step.') : '' },
    sections,
    actions: isStopping ? [] : [{ id: 'stop', label: l10n.t('Stop After This Step') }],
  };
}

/** How far a run has come. */
export interface RepairProgress {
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
  return rows;
}

/** Returns no section for a repair that only calls etcd. */
export function stepsSections({ steps, plan }: RepairRun, progress?: RepairProgress): readonly ReportSection[] {
  const section = {
    title: plan.kind === 'space' ? l10n.t('Steps on the Nodes') : l10n.t('Steps'),
    steps: joinSteps(steps).map(({ title, hosts, first }) => ({
      state: decideStepState(first, hosts.length, progress),
      title: [l10n.t('{0} (on {1})', title, listed([...new Set(hosts)]))],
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
  const { step } = steps[index] as PlannedStep;
  const rows = joinSteps(steps);
  return l10n.t('Step {step} of {steps}: {title}', {
    ...numberTexts({ step: rows.filter(({ first }) => first <= index).length, steps: rows.length }),
    title: `${describeNodeStep(step)} (${shortened(step.node.host)})`,
  });
}

export function successOutcome(run: RepairRun): ChangeOutcome {
  const { plan } = run;
  if (isUndo(run)) {
    return {
      level: 'good',
      sentence: l10n.t('The repair is undone: the members have their former data and settings.'),
      note: l10n.t('Any fault from before is still there.'),
    };
  }
  if (plan.postponed) {
    return {
      level: 'bad',
      sentence: l10n.t('The certificates are renewed, but the cluster is not repaired yet.'),
      note: listRemainingWork(run).join(' '),
    };
  }
  const hasKubectl = plan.verification.some(({ kind }) => kind === 'awaitKubectl');
  const notes: Lines = [
    ...listRemainingWork(run),
    run.steps.length > 0 && keptFilesText(plan),
    plan.gone.length > 0 && goneWarning(plan),
    plan.gone.length > 0 &&
      hasKubectl &&
      l10n.t('Delete their Nodes with kubectl, and add new ones with kubeadm join.'),
  ];
  return {
    level: 'good',
    sentence: describeProof(plan, hasKubectl),
    note: ['', ...notes.filter(Boolean)].join('\n  '),
  };
}

function describeProof({ verification }: RepairPlan, hasKubectl: boolean): string {
  if (!verification.some(({ kind }) => kind === 'requireAgreement')) {
    return l10n.t('Repaired: a write succeeds. The data of the members was not compared.');
  }
  return hasKubectl
    ? l10n.t('Repaired: the members agree, a write succeeds, and kubectl works.')
    : l10n.t('Repaired: the members agree, and a write succeeds.');
}

export function failureOutcome(run: RepairRun, { index, output = '', error }: RepairFailure): ChangeOutcome {
  const { part, step } = run.steps[index] ?? {};
  if (!part || !step) {
    return {
      level: 'bad',
      sentence: l10n.t('Nothing was changed: a different repair has run since this plan was made.'),
    };
  }
  const untouched = l10n.t('No member was stopped, and no data was changed.');
  const halfway = l10n.t('Members can be stopped. Run the same command again to continue, or add --undo.');
  const state = {
    preparation: untouched,
    guards: run.isNew ? untouched : halfway,
    reversible: halfway,
    final: l10n.t(
      'The repair is not finished. Run the same command again to continue. If it fails again, run etcdscope diagnose.',
    ),
    verification: l10n.t(
      'All changes were made, but the cluster is not proven to work. Run etcdscope repair again, with only --ssh, to find a further cause.',
    ),
    undo: step.kind === 'requireUnused' ? l10n.t('Nothing was undone.') : l10n.t('Finish it with --undo.'),
  }[part];
  const reasons = error ? [plainSentence(error, { all: [] })] : lastLines(output);
  return {
    level: 'bad',
    sentence: l10n.t('Stopped at "{0}" on {1}.', describeNodeStep(step), shortened(step.node.host)),
    note: [state, ...reasons].join('\n  '),
  };
}

function lastLines(output: string): readonly string[] {
  // etcdctl logs each failed call in JSON, and then prints its error.
  const lines = output.split('\n').filter(line => line.trim() !== '' && line !== 'Waiting' && !line.startsWith('{'));
  return [...new Set(lines.slice(-maxLines))].map(shortened);
}
