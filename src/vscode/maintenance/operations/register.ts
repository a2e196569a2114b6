import { type Disposable, DisposableStore } from '../../../core/base/disposable';
import { registerCommands } from '../../shared/commandRegistry';
import { registerTabs } from '../../shared/panels/registerTabs';
import type { Services } from '../../shared/services';

/** Registers the guided operations on a live cluster. */
export function register(services: Services): Disposable {
  const disposables = new DisposableStore();
  const createFreeSpace = async () => new (await import('./freeSpace')).FreeSpace(services);
  disposables.add(
    registerTabs(services, 'freeSpace', createFreeSpace, { freeSpace: (tabs, target) => tabs.show(target) }),
  );
  disposables.add(
    registerCommands(services, ['compact', 'defragment', 'moveLeader', 'disarmAlarm'], async (name, target) =>
      (await import('./singleSteps')).singleSteps[name](services, target),
    ),
  );
  const createChanges = async () => new (await import('./memberChange')).MemberChanges(services);
  disposables.add(
    registerTabs(services, 'memberChange', createChanges, {
      addMember: (changes, target) => changes.ask('add', target),
      replaceMember: (changes, target) => changes.ask('replace', target),
      removeMember: (changes, target) => changes.ask('remove', target),
      promoteMember: (changes, target) => changes.ask('promote', target),
      editPeerUrls: (changes, target) => changes.ask('updatePeerUrls', target),
    }),
  );
  return disposables;
}
