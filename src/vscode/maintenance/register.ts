import * as vscode from 'vscode';
import type { Disposable } from '../../core/base/disposable';
import { registerCommands } from '../shared/commandRegistry';
import { registerReport, registerTabs } from '../shared/panels/registerTabs';
import type { Services } from '../shared/services';

const load = () => import('.');

/** Registers the reports about space, leftovers and upgrades, and the guided operations on a live cluster. */
export function register(services: Services): Disposable {
  return vscode.Disposable.from(
    registerReport(services, 'analyzeSpace', 'space', async () => (await load()).spacePage(services)),
    registerReport(services, 'checkKubernetesUpgrade', 'kubernetesUpgrade', async () =>
      (await load()).kubernetesUpgradePage(services),
    ),
    registerReport(services, 'findLeftovers', 'leftovers', async () => (await load()).leftoversPage(services)),
    registerReport(services, 'checkEtcdUpgrade', 'etcdUpgrade', async () => (await load()).etcdUpgradePage(services)),
    registerTabs(services, 'freeSpace', async () => new (await load()).FreeSpace(services), {
      freeSpace: (tabs, target) => tabs.show(target),
    }),
    registerCommands(services, ['compact', 'defragment', 'moveLeader', 'disarmAlarm'], async (name, target) =>
      (await load()).singleSteps[name](services, target),
    ),
    registerTabs(services, 'memberChange', async () => new (await load()).MemberChanges(services), {
      addMember: (changes, target) => changes.ask('add', target),
      replaceMember: (changes, target) => changes.ask('replace', target),
      removeMember: (changes, target) => changes.ask('remove', target),
      promoteMember: (changes, target) => changes.ask('promote', target),
      editPeerUrls: (changes, target) => changes.ask('updatePeerUrls', target),
    }),
  );
}
