/** What `register.ts` loads on first use. */

export { backupsPage } from './backupsPage';
export { startLocalMember } from './localMember';
export { rebuildPage } from './rebuildPage';
export { restoreGuidePage } from './restoreGuidePage';
export { openSample } from './sampleCluster';
export { save as saveSnapshot } from './saveSnapshotCommand';
export { scheduleBackups } from './scheduleBackups';
export { close as closeSnapshot, open as openSnapshot, reopen as reopenSnapshot } from './snapshotCommands';
export { statusReportKind } from './snapshotStatus';
