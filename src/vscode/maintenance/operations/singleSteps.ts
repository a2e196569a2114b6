import * as l10n from '@vscode/l10n';
import {
  compactCapability,
  defragmentCapability,
  disarmCapability,
  factsForSteps,
  moveLeaderCapability,
  type PlanCapability,
  type PlanChange,
  type PlanProgress,
  possibleLeaders,
} from '#capabilities/maintenance/index';
import { presentItems } from '#core/base/collections';
import type { EtcdReader } from '#core/etcd/etcdReader';
import type { ClusterFacts, MemberFacts } from '#core/health/healthFacts';
import { memberSpaceOf } from '#core/health/memberSpace';
import { bytesText, nameText, shortened } from '#report/messageText';
import { chooseCluster } from '../../shared/dialogs/chooseConnection';
import {
  showInformationMessage,
  showQuickPick,
  showWarningMessage,
  withCancellableProgress,
} from '../../shared/dialogs/dialogs';
import { runInWindow } from '../../shared/runInWindow';
import type { Services } from '../../shared/services';
import { isMemberTarget } from '../../shared/targets/keyTarget';
import { type ConfirmedRun, clusterToMaintain, confirmLongChange } from '../../shared/writes/confirmLongChange';
import { askHistoryToKeep } from './historyQuestion';

interface QuestionContext {
  readonly title: string;
  readonly store: EtcdReader;
  readonly facts: ClusterFacts;
  /** The member whose menu was used. */
  readonly member?: MemberFacts | undefined;
}

/** Without a member, the capability chooses. */
interface MemberInput {
  readonly member?: string;
}

/** The steps of the guided operations as separate commands, with the same checks before and after each of them. */
export const singleSteps = {
  defragment: stepCommand(defragmentCapability, chooseMembersToDefragment),
  compact: stepCommand(compactCapability, ({ store, title }) => askHistoryToKeep(store, title)),
  moveLeader: stepCommand(moveLeaderCapability, chooseLeader),
  disarmAlarm: stepCommand(disarmCapability, async () => ({})),
} as const;

/** @param ask Asks for the input. Returns undefined if the user closes the question. */
function stepCommand<Input>(
  capability: PlanCapability<Input>,
  ask: (context: QuestionContext) => Promise<NoInfer<Input> | undefined>,
): (services: Services, target: unknown) => Promise<void> {
  const { title } = capability;
  return async (services, target) => {
    const connection = await chooseCluster(services, target, title);
    if (!connection) {
      return;
    }
    const { id, name } = connection.configuration;
    // Fails for a read-only connection before the user is asked anything.
    const source = await clusterToMaintain(services, id);
    const { store } = source;
    const checking = l10n.t("Checking the members of '{0}'", shortened(name));
    const facts = await withCancellableProgress(checking, (_report, signal) => factsForSteps(store, signal));
    const member = facts.members.find(each => isMemberTarget(target) && each.id.toString(16) === target.memberId);
    const named = `${title}: ${shortened(name)}`;
    const input = await ask({ title: named, store, facts, member });
    if (input === undefined) {
      return;
    }
    const { result: change } = await runInWindow(services, capability, source, input, { title: checking });
    if (!change.apply) {
      void showInformationMessage(`${shortened(name)}: ${change.question}`);
      return;
    }
    const apply = await confirmLongChange(services, { change, connectionId: id });
    if (apply) {
      await applyWithNotification(named, change, apply);
    }
  };
}

async function applyWithNotification(
  title: string,
  change: PlanChange,
  apply: ConfirmedRun<PlanProgress>,
): Promise<void> {
  const { level, sentence } = await withCancellableProgress(title, (show, signal) =>
    apply({
      signal,
      onProgress: progress => {
        const { verdict } = change.view({ progress, isStopping: signal.aborted });
        show({ share: progress.share, step: `${verdict.sentence}. ${verdict.detail}`, hasAmount: true });
      },
    }),
  );
  const showMessage = level === 'good' ? showInformationMessage : showWarningMessage;
  void showMessage(sentence);
}

function asInput({ id }: MemberFacts): MemberInput {
  return { member: id.toString(16) };
}

async function chooseMembersToDefragment({
  title,
  facts,
  member: chosenBefore,
}: QuestionContext): Promise<MemberInput | undefined> {
  if (chosenBefore) {
    return asInput(chosenBefore);
  }
  const all = { label: l10n.t('All Members'), description: l10n.t('one after the other, the leader last'), input: {} };
  const items = facts.members.map(member => memberItem(member, facts));
  const chosen = await showQuickPick(items.length > 1 ? [all, ...items] : items, {
    title,
    placeHolder: l10n.t('Choose the member to defragment'),
  });
  return chosen?.input;
}

function memberItem(member: MemberFacts, { leader }: ClusterFacts) {
  const { size, inUse } = memberSpaceOf(member);
  return {
    label: nameText(member.name || member.id.toString(16)),
    description: presentItems([
      member.id === leader && l10n.t('leader'),
      size === undefined || inUse === undefined
        ? undefined
        : l10n.t('{0}, {1} in use', bytesText(size), bytesText(inUse)),
    ]).join(' · '),
    input: asInput(member),
  };
}

async function chooseLeader({ title, facts, member: chosenBefore }: QuestionContext): Promise<MemberInput | undefined> {
  if (chosenBefore && chosenBefore.id !== facts.leader && !chosenBefore.isLearner) {
    return asInput(chosenBefore);
  }
  const items = possibleLeaders(facts).map(member => memberItem(member, facts));
  if (facts.leader === undefined || items.length === 0) {
    // The capability says why the leadership cannot move.
    return {};
  }
  return (await showQuickPick(items, { title, placeHolder: l10n.t('Choose the new leader') }))?.input;
}
