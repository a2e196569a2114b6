import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import {
  changeLabel,
  collectChangeFacts,
  memberActions,
  memberChangeTexts,
  type OperationState,
} from '../../../capabilities/maintenance';
import type { Disposable } from '../../../core/base/disposable';
import type { MemberChange, MemberPlan } from '../../../core/operations';
import { planMemberChange } from '../../../core/operations/planMembers';
import { commands } from '../../../manifest/commands';
import { shortened } from '../../../report/messageText';
import { liveStore } from '../../shared/connections/connectedSource';
import { chooseCluster } from '../../shared/dialogs/chooseConnection';
import { showInformationMessage, withCancellableProgress } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { isMemberTarget } from '../../shared/targets/keyTarget';
import { askForChange } from './memberQuestions';
import { OperationTabs } from './operationTabs';

/** Adds, replaces, promotes and removes members: asks what to change, shows the plan in a tab, and carries it out there. */
export class MemberChanges implements Disposable {
  readonly tabs: OperationTabs<MemberPlan>;

  constructor(private readonly services: Services) {
    this.tabs = new OperationTabs(services, {
      panel: 'memberChange',
      icon: 'server',
      title: name => l10n.t('Change Members: {0}', name),
      ...memberChangeTexts,
      act: async (action, { connectionId, name }) => {
        const change = continuedChange(this.tabs.stateOf(connectionId));
        // The plan of an earlier window is forgotten.
        if (action === memberActions.editConnection) {
          await vscode.commands.executeCommand(commands.editConnection, { connectionId });
        } else if (action === memberActions.showMembers || !change) {
          await vscode.commands.executeCommand(commands.showDashboard, { connectionId });
        } else {
          await this.plan(connectionId, name, change);
        }
      },
    });
  }

  /** Asks what to change, and shows the plan. While one is being carried out, shows its progress instead. */
  async ask(kind: MemberChange['kind'], target: unknown): Promise<void> {
    const connection = await chooseCluster(this.services, target, changeLabel({ kind }));
    if (!connection) {
      return;
    }
    const { id, name } = connection.configuration;
    if (this.tabs.isRunning(id)) {
      this.tabs.show({ id, name });
      void showInformationMessage(l10n.t('The members are already being changed. Wait, or stop that first.'));
      return;
    }
    const store = await liveStore(this.services.connections, id);
    const checking = l10n.t("Checking the members of '{0}'", shortened(name));
    const facts = await withCancellableProgress(checking, (_report, signal) => collectChangeFacts(store, signal));
    const memberId = isMemberTarget(target) ? target.memberId : undefined;
    const change = await askForChange(kind, facts, { cluster: shortened(name), memberId });
    if (change) {
      await this.plan(id, name, change);
    }
  }

  dispose(): void {
    this.tabs.dispose();
  }

  private plan(id: string, name: string, change: MemberChange): Promise<void> {
    const progress = l10n.t("Checking the members of '{0}'", shortened(name));
    return this.tabs.plan({ id, name }, progress, async (store, signal) => {
      const facts = await collectChangeFacts(store, signal);
      return { plan: planMemberChange(facts, change), takenAt: facts.takenAt };
    });
  }
}

/** Returns what remains of the change of a plan: its new member may have been added, and the old one removed. */
function continuedChange(state: OperationState<MemberPlan> | undefined): MemberChange | undefined {
  const { steps = [], plan } = state ?? {};
  const change = plan?.change;
  if (change?.kind !== 'add' && change?.kind !== 'replace') {
    return change;
  }
  const joined = steps.find(({ added }) => added !== undefined)?.added;
  const isRemoved = steps.some(({ step, outcome }) => step.kind === 'removeMember' && outcome === 'done');
  const { name, peerUrls } = change;
  const remaining: MemberChange = isRemoved ? { kind: 'add', name, peerUrls, isLearner: true } : change;
  return joined === undefined ? remaining : { ...remaining, joined };
}
