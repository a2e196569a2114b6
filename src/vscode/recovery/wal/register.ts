import { type Disposable, DisposableStore } from '../../../core/base/disposable';
import { commands } from '../../../manifest/commands';
import { registerCommand } from '../../shared/commandRegistry';
import { registerReport } from '../../shared/panels/registerTabs';
import type { Services } from '../../shared/services';

/** Registers the commands that find what was deleted or changed hours ago, in the write-ahead log of a member. */
export function register(services: Services): Disposable {
  const disposables = new DisposableStore();
  disposables.add(
    registerCommand(services, commands.openLog, async file => (await import('./openLog')).openLog(services, file)),
  );
  disposables.add(
    registerReport(services, 'showTimeline', 'timeline', async () =>
      (await import('./logActivityPage')).logActivityPage(services),
    ),
  );
  disposables.add(
    registerReport(services, 'recoverDeletedKeys', 'recovery', async () =>
      (await import('./recoveries')).recoveryKind(services),
    ),
  );
  return disposables;
}
