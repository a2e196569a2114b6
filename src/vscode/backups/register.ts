import { type Disposable, DisposableStore } from '../../core/base/disposable';
import type { CommandId } from '../../manifest/commands';
import { commands } from '../../manifest/commands';
import { registerCommand } from '../shared/commandRegistry';
import { registerReport } from '../shared/panels/registerTabs';
import type { SnapshotServices } from './snapshotEntry';

/** Registers the commands for snapshot files: opening, closing, and showing their status. */
export function register(services: SnapshotServices): Disposable {
  const disposables = new DisposableStore();
  const add = (id: CommandId, handler: (...args: readonly unknown[]) => unknown) =>
    disposables.add(registerCommand(services, id, handler));

  add(commands.openSnapshot, async (file, files) => (await import('./snapshotCommands')).open(services, file, files));
  add(commands.openSample, async kind => (await import('./sampleCluster')).openSample(services, kind));
  add(commands.closeSnapshot, async target => (await import('./snapshotCommands')).close(services, target));
  add(commands.reopenSnapshot, async target => (await import('./snapshotCommands')).reopen(services, target));
  add(commands.saveSnapshot, async target => (await import('./saveSnapshotCommand')).save(services, target));
  add(commands.startLocalMember, async target => (await import('./localMember')).startLocalMember(services, target));
  disposables.add(
    registerReport(services, 'showSnapshotStatus', 'snapshotStatus', async () =>
      (await import('./snapshotStatus')).statusReportKind(services),
    ),
  );
  disposables.add(
    registerReport(services, 'planRestore', 'restorePlan', async () =>
      (await import('./restoreGuidePage')).restoreGuidePage(services),
    ),
  );
  return disposables;
}
