import { type Disposable, DisposableStore } from '../../core/base/disposable';
import { registerCommand } from '../../host/commandRegistry';
import { commands } from '../../host/ids';
import { restorePanels } from '../../host/panels/restorePanels';
import type { Services } from '../../host/services';
import type { Recoveries } from './recoveries';
import type { Timelines } from './timelines';

/** Registers the commands that find what was deleted or changed hours ago, in the write-ahead log of a member. */
export function register(services: Services): Disposable {
  const disposables = new DisposableStore();
  disposables.add(
    registerCommand(services, commands.openLog, async file => (await import('./openLog')).openLog(services, file)),
  );
  let timelines: Promise<Timelines> | undefined;
  const load = () => {
    timelines ??= import('./timelines').then(part => disposables.add(new part.Timelines(services)));
    return timelines;
  };
  disposables.add(registerCommand(services, commands.showTimeline, async target => (await load()).show(target)));
  disposables.add(restorePanels(services, 'timeline', async (tab, kept) => (await load()).restore(tab, kept)));
  let recoveries: Promise<Recoveries> | undefined;
  const loadRecoveries = () => {
    recoveries ??= import('./recoveries').then(part => disposables.add(new part.Recoveries(services)));
    return recoveries;
  };
  disposables.add(
    registerCommand(services, commands.recoverDeletedKeys, async target => (await loadRecoveries()).recover(target)),
  );
  disposables.add(
    restorePanels(services, 'recovery', async (tab, kept) => (await loadRecoveries()).restore(tab, kept)),
  );
  return disposables;
}
