import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';
import type { MemberChange } from '#core/operations/plan';
import { registerCommands } from '../shared/commandRegistry';
import { registerReport, registerTabs } from '../shared/panels/registerTabs';
import type { Services } from '../shared/services';
import type { MemberTabs } from './operations/memberChange';

const load = () => import('.');

/** Registers the reports about space, leftovers and upgrades, and the guided operations on a live cluster. */
export function register(services: Services): Disposable {
  const changeMembers = (kind: MemberChange['kind']) => async (tabs: MemberTabs, target: unknown) =>
    (await load()).changeMembers(services, tabs, kind, target);
  return vscode.Disposable.from(
    registerReport(services, 'analyzeSpace', 'space', async () => (await load()).spacePage(services)),
    registerReport(services, 'checkKubernetesUpgrade', 'kubernetesUpgrade', async () =>
      (await load()).kubernetesUpgradePage(services),
    ),
    registerReport(services, 'findLeftovers', 'leftovers', async () => (await load()).leftoversPage(services)),
    registerReport(services, 'checkEtcdUpgrade', 'etcdUpgrade', async () => (await load()).etcdUpgradePage(services)),
    registerTabs(services, 'freeSpace', async () => (await load()).createFreeSpaceTabs(services), {
      freeSpace: async (tabs, target) => (await load()).showFreeSpace(services, tabs, target),
    }),
    registerCommands(services, ['compact', 'defragment', 'moveLeader', 'disarmAlarm'], async (name, target) =>
      (await load()).singleSteps[name](services, target),
    ),
    registerTabs(services, 'memberChange', async () => (await load()).createMemberTabs(services), {
      addMember: changeMembers('add'),
      replaceMember: changeMembers('replace'),
      removeMember: changeMembers('remove'),
      promoteMember: changeMembers('promote'),
      editPeerUrls: changeMembers('updatePeerUrls'),
    }),
  );
}
