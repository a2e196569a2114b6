import * as l10n from '@vscode/l10n';
import {
  type ChosenSteps,
  changeOfSteps,
  type DescribedPlan,
  defragmentSteps,
  disarmSteps,
  factsForSteps,
  leaderSteps,
  planWarnings,
  possibleLeaders,
  stepView,
} from '../../../capabilities/maintenance';
import type { EtcdReader } from '../../../core/etcd';
import type { ClusterFacts, MemberFacts } from '../../../core/health/healthFacts';
import { spaceOf } from '../../../core/health/members/memberSpace';
import type { StepReport } from '../../../core/operations';
import { bytesText, nameText, shortened } from '../../../report/messageText';
import type { ReportSection } from '../../../report/reportView';
import { connectedCluster } from '../../shared/connections/connectedSource';
import { chooseCluster } from '../../shared/dialogs/chooseConnection';
import {
  showInformationMessage,
  showQuickPick,
  showWarningMessage,
  withCancellableProgress,
} from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { isMemberTarget } from '../../shared/targets/keyTarget';
import { askToApply } from '../../shared/writes/clusterChanges';
import { askHistoryToKeep } from './historyQuestion';

interface QuestionContext {
  readonly title: string;
  readonly store: EtcdReader;
  /** The member whose menu was used. */
  readonly member?: MemberFacts | undefined;
}

/** Asks what to do. Returns undefined if the user closes the question. */
type Question = (facts: ClusterFacts, context: QuestionContext) => Promise<ChosenSteps | undefined>;

/** The steps of the guided operations as commands of their own, with the same checks before and after each of them. */
export const singleSteps = {
  defragment: (services: Services, target: unknown) =>
    runSteps(services, target, l10n.t('Defragment'), chooseMembersToDefragment),
  compact: (services: Services, target: unknown) => runSteps(services, target, l10n.t('Compact'), chooseRevision),
  moveLeader: (services: Services, target: unknown) => runSteps(services, target, l10n.t('Move Leader'), chooseLeader),
  disarmAlarm: (services: Services, target: unknown) =>
    runSteps(services, target, l10n.t('Disarm Alarm'), async facts => disarmSteps(facts)),
} as const;

async function runSteps(services: Services, target: unknown, title: string, ask: Question): Promise<void> {
  const connection = await chooseCluster(services, target, title);
  if (!connection) {
    return;
  }
  const { configuration } = connection;
  const name = shortened(configuration.name);
  // Fails for a read-only connection before the user is asked anything.
  await services.connections.requireChangeable(configuration.id);
  const source = await connectedCluster(services.connections, configuration.id);
  const { store } = source;
  const checking = l10n.t("Checking the members of '{0}'", name);
  const facts = await withCancellableProgress(checking, (_report, signal) => factsForSteps(store, signal));
  const member = facts.members.find(({ id }) => isMemberTarget(target) && id.toString(16) === target.memberId);
  const chosen = await ask(facts, { title, store, member });
  if (chosen === undefined) {
    return;
  }
  const { plan, apply, ...question } = await withCancellableProgress(checking, (_report, signal) =>
    changeOfSteps(source, { title, facts, chosen }, signal),
  );
  const start = await askToApply(services, { ...question, apply, consequences: [dialogSection(plan)] });
  if (!apply) {
    void showInformationMessage(question.question);
  } else if (start) {
    const { level, sentence } = await withCancellableProgress(`${title}: ${name}`, (progress, signal) =>
      start({
        signal,
        onStep: event => {
          void services.journal().then(journal => journal.ranStep(configuration.id, plan, event));
          progress({ share: event.index / plan.steps.length, step: textOf(event.report, plan), hasAmount: true });
        },
      }),
    );
    void (level === 'good' ? showInformationMessage : showWarningMessage)(sentence);
  }
}

function textOf(report: StepReport, plan: DescribedPlan): string {
  const { title, detail } = stepView(report.step, report, plan);
  return `${title.join('')}: ${detail.join('')}`;
}

/** Returns the steps as lines, because a dialog cannot show the sections of a report. */
function dialogSection(plan: DescribedPlan): ReportSection {
  const lines = plan.steps.map(step => {
    const { title: what, detail } = stepView(step, undefined, plan);
    // The question already names the member.
    const isAsked = plan.steps.length === 1 && step.kind === 'defragment';
    return isAsked ? detail.join('') : `${what.join('')}. ${detail.join('')}`;
  });
  return { title: '', items: [...planWarnings(plan), ...lines].map(line => [line]) };
}

async function chooseMembersToDefragment(
  facts: ClusterFacts,
  { title, member: chosenBefore }: QuestionContext,
): Promise<ChosenSteps | undefined> {
  if (chosenBefore) {
    return defragmentSteps(facts, [chosenBefore]);
  }
  const all = {
    label: l10n.t('All Members'),
    description: l10n.t('one after the other, the leader last'),
    members: facts.members,
  };
  const items = facts.members.map(member => ({ ...memberItem(member, facts), members: [member] }));
  const chosen = await showQuickPick(items.length > 1 ? [all, ...items] : items, {
    title,
    placeHolder: l10n.t('Choose the member to defragment'),
  });
  return chosen && defragmentSteps(facts, chosen.members);
}

function memberItem(member: MemberFacts, { leader }: ClusterFacts) {
  const { size, inUse } = spaceOf(member);
  return {
    label: nameText(member.name || member.id.toString(16)),
    description: [
      ...(member.id === leader ? [l10n.t('leader')] : []),
      ...(size === undefined || inUse === undefined
        ? []
        : [l10n.t('{0}, {1} in use', bytesText(size), bytesText(inUse))]),
    ].join(' · '),
  };
}

async function chooseRevision(
  _facts: ClusterFacts,
  { title, store }: QuestionContext,
): Promise<ChosenSteps | undefined> {
  const kept = await askHistoryToKeep(store, title);
  return kept && [{ kind: 'compact', revision: kept.revision }];
}

async function chooseLeader(
  facts: ClusterFacts,
  { title, member: chosenBefore }: QuestionContext,
): Promise<ChosenSteps | undefined> {
  if (chosenBefore && chosenBefore.id !== facts.leader && !chosenBefore.isLearner) {
    return leaderSteps(facts, chosenBefore);
  }
  const items = possibleLeaders(facts).map(member => ({ ...memberItem(member, facts), member }));
  if (facts.leader === undefined || items.length === 0) {
    return leaderSteps(facts, undefined);
  }
  const chosen = await showQuickPick(items, { title, placeHolder: l10n.t('Choose the new leader') });
  return chosen && leaderSteps(facts, chosen.member);
}
