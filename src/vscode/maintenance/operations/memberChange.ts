/** Adds, replaces, promotes and removes members: asks what to change, and shows the plan in a tab. */

import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import {
  changeLabel,
  collectChangeFacts,
  findRemainingChange,
  forgottenMemberChangeView,
  memberCommand,
  type PlanProgress,
} from '#capabilities/maintenance/index';
import type { MemberChange } from '#core/operations/plan';
import { commands } from '#manifest/commands';
import { shortened } from '#report/messageText';
import { connectedCluster, liveStore } from '../../shared/connections/connectedSource';
import { chooseCluster } from '../../shared/dialogs/chooseConnection';
import { showInformationMessage, withCancellableProgress } from '../../shared/dialogs/dialogs';
import { ChangeTabs } from '../../shared/panels/changeTabs';
import { runInWindow } from '../../shared/runInWindow';
import type { Services } from '../../shared/services';
import { isMemberTarget } from '../../shared/targets/keyTarget';
import { askForChange } from './memberQuestions';

export type MemberTabs = ChangeTabs<MemberChange, PlanProgress>;

export function createMemberTabs(services: Services): MemberTabs {
  return new ChangeTabs(services, 'memberChange', {
    icon: 'server',
    forgottenView: forgottenMemberChangeView,
    plan: async (connectionId, request) => {
      const source = await connectedCluster(services.connections, connectionId);
      const { name } = source.configuration;
      const { capability, input } = memberCommand(request);
      const { result } = await runInWindow(services, capability, source, input, { title: checkingText(name) });
      return { name, connectionId, change: result };
    },
    requestAgain: async (connectionId, last) => {
      if (last) {
        return findRemainingChange(last.request, last.run?.progress?.steps ?? []);
      }
      // The plan of an earlier window is forgotten.
      await vscode.commands.executeCommand(commands.showDashboard, { connectionId });
      return undefined;
    },
  });
}

/** Asks what to change, and shows the plan. While one is being carried out, shows its progress instead. */
export async function changeMembers(
  services: Services,
  tabs: MemberTabs,
  kind: MemberChange['kind'],
  target: unknown,
): Promise<void> {
  const connection = await chooseCluster(services, target, changeLabel({ kind }));
  if (!connection) {
    return;
  }
  const { id, name } = connection.configuration;
  if (tabs.showRunning(id)) {
    void showInformationMessage(l10n.t('The members are already being changed. Wait, or stop that first.'));
    return;
  }
  const store = await liveStore(services.connections, id);
  const facts = await withCancellableProgress(checkingText(name), (_report, signal) =>
    collectChangeFacts(store, signal),
  );
  const memberId = isMemberTarget(target) ? target.memberId : undefined;
  const change = await askForChange(kind, facts, { cluster: shortened(name), memberId });
  if (change) {
    await tabs.plan(id, change);
  }
}

function checkingText(name: string): string {
  return l10n.t("Checking the members of '{0}'", shortened(name));
}
