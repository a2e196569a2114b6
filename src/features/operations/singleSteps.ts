import * as l10n from '@vscode/l10n';
import type { EtcdStore } from '../../core/etcd';
import type { ClusterFacts, MemberFacts } from '../../core/health';
import { spaceOf } from '../../core/health/members/memberSpace';
import { loadHealth, loadOperations } from '../../core/lazy';
import type { Plan, PlanStep, StepReport } from '../../core/operations';
import { liveStore } from '../../host/connections/liveStore';
import { chooseConnection } from '../../host/dialogs/chooseConnection';
import { confirmDanger } from '../../host/dialogs/confirmation';
import { showInformationMessage, showQuickPick } from '../../host/dialogs/dialogs';
import { withCancellableProgress } from '../../host/dialogs/progress';
import { confirmChange } from '../../host/keys/confirmChange';
import { isMemberTarget } from '../../host/keys/keyTarget';
import type { Services } from '../../host/services';
import { nameText, shortened } from '../../report/messageText';
import { textLanguage } from '../../report/numberText';
import { quantityText } from '../../report/quantityText';
import { askHistoryToKeep } from './historyQuestion';
import { differentDataWarnings, doneText, memberName, type StepWords, stepView } from './stepTexts';

interface QuestionContext {
  readonly title: string;
  readonly store: EtcdStore;
  /** The member whose menu was used. */
  readonly member?: MemberFacts | undefined;
}

/** Asks what to do. Returns undefined if the user closes the question. */
type Question = (facts: ClusterFacts, context: QuestionContext) => Promise<readonly PlanStep[] | undefined>;

/** The steps of the guided operations as commands of their own, with the same checks before and after each of them. */
export const singleSteps = {
  defragment: (services: Services, target: unknown) =>
    runSteps(services, target, l10n.t('Defragment'), chooseMembersToDefragment),
  compact: (services: Services, target: unknown) => runSteps(services, target, l10n.t('Compact'), chooseRevision),
  moveLeader: (services: Services, target: unknown) => runSteps(services, target, l10n.t('Move Leader'), chooseLeader),
  disarmAlarm: (services: Services, target: unknown) =>
    runSteps(services, target, l10n.t('Disarm Alarm'), raisedAlarms),
} as const;

async function runSteps(services: Services, target: unknown, title: string, ask: Question): Promise<void> {
  const connection = await chooseConnection(services, target, {
    title,
    applies: ({ configuration }) => configuration.snapshot === undefined,
    none: l10n.t('There is no connection to a cluster. Add one first.'),
  });
  if (!connection) {
    return;
  }
  const { configuration } = connection;
  const name = shortened(configuration.name);
  // Fails for a read-only connection before the user is asked anything.
  await services.connections.writer(configuration.id);
  const store = await liveStore(services.connections, configuration.id);
  // Not brief: the quotas of older members are in their metrics.
  const facts = await withCancellableProgress(
    l10n.t("Checking the members of '{0}'", name),
    undefined,
    async (_report, signal): Promise<ClusterFacts> =>
      (await loadHealth()).collectMembers(store, { isCompared: true, signal }),
  );
  const member = facts.members.find(({ id }) => isMemberTarget(target) && id.toString(16) === target.memberId);
  const steps = await ask(facts, { title, store, member });
  if (!steps || steps.length === 0) {
    return;
  }
  const { checkPlan, planOf, runPlan } = await loadOperations();
  const space = facts.members.flatMap(member => {
    const { size, inUse = size } = spaceOf(member);
    return size === undefined || inUse === undefined ? [] : [{ member: member.id, size, inUse, sizeAfter: inUse }];
  });
  const plan = { ...planOf(facts, steps), space };
  // A question that ends in a refusal costs time.
  await withCancellableProgress(l10n.t("Checking the members of '{0}'", name), undefined, (_report, signal) =>
    checkPlan(store, plan, { signal }),
  );
  if (!(await isConfirmed(plan, title, name)) || !(await confirmChange(questionOf(plan, name), configuration))) {
    return;
  }
  const report = await withCancellableProgress(`${title}: ${name}`, undefined, async (progress, signal) =>
    runPlan(store, plan, {
      signal,
      onEvent: ({ index, report: step }) =>
        progress({ share: index / steps.length, step: textOf(step, plan), hasAmount: true }),
    }),
  );
  if (report.reason) {
    throw report.reason;
  }
  const done = report.steps.filter(({ outcome }) => outcome === 'done').map(step => doneText(step, words(plan)));
  if (done.length > 0) {
    void showInformationMessage(done.join(' '));
  }
}

function textOf(report: StepReport, plan: StepWords['plan']): string {
  const { title, detail } = stepView(report.step, report, words(plan));
  return `${title.join('')}: ${detail.join('')}`;
}

function words(plan: StepWords['plan']): StepWords {
  return { plan };
}

function questionOf(plan: Plan, cluster: string): string {
  // The leadership is moved before the leader is defragmented.
  const [member, ...others] = plan.steps.flatMap(step => (step.kind === 'defragment' ? [step.member] : []));
  if (member !== undefined) {
    return others.length === 0
      ? l10n.t("Defragment {0} of '{1}'?", memberName(member, plan), cluster)
      : l10n.t("Defragment all members of '{0}'?", cluster);
  }
  const [step] = plan.steps;
  switch (step?.kind) {
    case 'moveLeader':
      return l10n.t("Move the leadership of '{0}' to {1}?", cluster, memberName(step.to, plan));
    case 'disarmAlarm':
      return l10n.t("Disarm the alarm {0} of '{1}'?", step.alarm, cluster);
    default:
      return l10n.t("Compact '{0}'?", cluster);
  }
}

function isConfirmed(plan: StepWords['plan'], title: string, name: string): Promise<boolean> {
  const lines = plan.steps.map(step => {
    const { title: what, detail } = stepView(step, undefined, words(plan));
    // The question already names the member.
    const isAsked = plan.steps.length === 1 && step.kind === 'defragment';
    return isAsked ? detail.join('') : `${what.join('')}. ${detail.join('')}`;
  });
  return confirmDanger({
    message: questionOf(plan, name),
    detail: [...differentDataWarnings(plan), ...lines].join('\n'),
    confirmLabel: title,
  });
}

async function chooseMembersToDefragment(
  facts: ClusterFacts,
  { title, member: chosenBefore }: QuestionContext,
): Promise<readonly PlanStep[] | undefined> {
  const { defragmentations } = await loadOperations();
  if (chosenBefore) {
    return defragmentations(facts, [chosenBefore.id]);
  }
  const all = {
    label: l10n.t('All Members'),
    description: l10n.t('one after the other, the leader last'),
    members: facts.members.map(({ id }) => id),
  };
  const items = facts.members.map(member => ({ ...memberItem(member, facts), members: [member.id] }));
  const chosen = await showQuickPick(items.length > 1 ? [all, ...items] : items, {
    title,
    placeHolder: l10n.t('Choose the member to defragment'),
  });
  return chosen && defragmentations(facts, chosen.members);
}

function memberItem(member: MemberFacts, { leader }: ClusterFacts) {
  const { size, inUse } = spaceOf(member);
  const bytes = (value: number) => quantityText(value, 'bytes', textLanguage);
  return {
    label: nameText(member.name || member.id.toString(16)),
    description: [
      ...(member.id === leader ? [l10n.t('leader')] : []),
      ...(size === undefined || inUse === undefined ? [] : [l10n.t('{0}, {1} in use', bytes(size), bytes(inUse))]),
    ].join(' · '),
  };
}

async function chooseRevision(
  _facts: ClusterFacts,
  { title, store }: QuestionContext,
): Promise<readonly PlanStep[] | undefined> {
  const kept = await askHistoryToKeep(store, title);
  return kept && [{ kind: 'compact', revision: kept.revision }];
}

async function chooseLeader(
  facts: ClusterFacts,
  { title, member: chosenBefore }: QuestionContext,
): Promise<readonly PlanStep[] | undefined> {
  const { leader, members } = facts;
  if (chosenBefore && leader !== undefined && chosenBefore.id !== leader && !chosenBefore.isLearner) {
    return [{ kind: 'moveLeader', member: leader, to: chosenBefore.id }];
  }
  const voters = members.filter(({ id, isLearner, status }) => id !== leader && !isLearner && status.value);
  if (leader === undefined || voters.length === 0) {
    void showInformationMessage(l10n.t('There is no other member that could take over.'));
    return undefined;
  }
  const items = voters.map(member => ({ ...memberItem(member, facts), id: member.id }));
  const chosen = await showQuickPick(items, { title, placeHolder: l10n.t('Choose the new leader') });
  return chosen && [{ kind: 'moveLeader', member: leader, to: chosen.id }];
}

async function raisedAlarms({ members }: ClusterFacts): Promise<readonly PlanStep[] | undefined> {
  const full = members.flatMap(({ alarms }) => alarms).filter(({ type }) => type === 'NOSPACE');
  const steps = [...new Set(full.map(({ memberId }) => memberId))].map(
    (member): PlanStep => ({ kind: 'disarmAlarm', member, alarm: 'NOSPACE' }),
  );
  if (steps.length === 0) {
    void showInformationMessage(l10n.t('No NOSPACE alarm is active.'));
    return undefined;
  }
  return [...steps, { kind: 'proveWrites' }];
}
