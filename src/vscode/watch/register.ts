import { type Disposable, DisposableStore } from '../../core/base/disposable';
import { commands } from '../../manifest/commands';
import { registerCommand } from '../shared/commandRegistry';
import { registerTabs } from '../shared/panels/registerTabs';
import type { Services } from '../shared/services';

/** The commands in the context menu of an event. */
const eventCommands = [
  [commands.watchedCompare, 'compare'],
  [commands.watchedCompareWithNow, 'compareWithNow'],
  [commands.watchedOpen, 'open'],
  [commands.watchedReveal, 'reveal'],
  [commands.watchedHistory, 'showHistory'],
  [commands.watchedCopyKey, 'copyKey'],
  [commands.watchedPin, 'togglePin'],
  [commands.watchedDelete, 'delete'],
] as const;

/** Registers the commands that watch a key, a prefix or a whole store. */
export function register(services: Services): Disposable {
  const disposables = new DisposableStore();
  const create = async () => new (await import('.')).Watches(services);
  const { load } = disposables.add(
    registerTabs(services, 'watch', create, { watch: (watches, target, selected) => watches.ask(target, selected) }),
  );
  for (const [id, action] of eventCommands) {
    disposables.add(registerCommand(services, id, async context => (await load()).act(context, action)));
  }
  return disposables;
}
