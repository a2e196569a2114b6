import { isRecord } from '#core/base/collections';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { commands } from '#manifest/commands';
import { handleForCaller, registerCommand } from '../shared/commandRegistry';
import { registerTabs } from '../shared/panels/registerTabs';
import type { Services } from '../shared/services';

/** The commands in the context menu of an event. */
const eventCommands = [
  [commands.compareWithCurrent, 'compareWithNow'],
  [commands.openKey, 'open'],
  [commands.revealInTree, 'reveal'],
  [commands.showHistory, 'showHistory'],
  [commands.copyKey, 'copyKey'],
  [commands.deleteKey, 'delete'],
] as const;

/** Registers the commands that watch a key, a prefix or a whole store. */
export function register(services: Services): Disposable {
  const disposables = new DisposableStore();
  const create = async () => new (await import('.')).Watches(services);
  const { load } = disposables.add(
    registerTabs(services, 'watch', create, { watch: (watches, target, selected) => watches.ask(target, selected) }),
  );
  const isCaller = (context: unknown) => isRecord(context) && context.webviewSection === 'event';
  for (const [id, action] of eventCommands) {
    disposables.add(handleForCaller({ id, isCaller, handler: async context => (await load()).act(context, action) }));
  }
  disposables.addAll(
    registerCommand(services, commands.compareWithPrevious, async context => (await load()).act(context, 'compare')),
    registerCommand(services, commands.pinKey, async context => (await load()).act(context, 'togglePin')),
  );
  return disposables;
}
