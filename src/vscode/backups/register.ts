import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';
import { registerCommands } from '../shared/commandRegistry';
import { registerReport } from '../shared/panels/registerTabs';
import type { SnapshotServices } from './snapshotEntry';

const load = () => import('.');

/** Each runs the function of its name. */
const backupCommands = [
  'openSnapshot',
  'openSample',
  'closeSnapshot',
  'reopenSnapshot',
  'saveSnapshot',
  'startLocalMember',
  'scheduleBackups',
] as const;

/** Registers the commands that save, open, check and schedule snapshots, and the plan for restoring a cluster. */
export function register(services: SnapshotServices): Disposable {
  return vscode.Disposable.from(
    registerCommands(services, backupCommands, async (name, target, selected) =>
      (await load())[name](services, target, selected),
    ),
    registerReport(services, 'showSnapshotStatus', 'snapshotStatus', async () =>
      (await load()).statusReportKind(services),
    ),
    registerReport(services, 'rebuildSnapshot', 'snapshot rebuild', async () => (await load()).rebuildPage(services)),
    registerReport(services, 'checkBackups', 'backups', async () => (await load()).backupsPage(services)),
    registerReport(services, 'planRestore', 'restorePlan', async () => (await load()).restoreGuidePage(services)),
  );
}
