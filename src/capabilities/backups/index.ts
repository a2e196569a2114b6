/** The capabilities of this subject, and what `src/vscode/backups` uses of their parts. */

export { type BackupsButton, findNewest } from './check/backupsView';
export { checkBackupsCapability } from './check/checkBackupsCapability';
export { rebuildCapability } from './rebuild/rebuildCapability';
export type { RebuildButton } from './rebuild/rebuildView';
export {
  isDataDirectory,
  restoreGuideCapability,
} from './restoreGuide/restoreGuideCapability';
export { describeSystem } from './restoreGuide/systemTexts';
export { ageText, type SavedResult, savedText } from './save/savedSnapshotText';
export { membersToSaveFrom, saveAndAudit, saveSnapshotCapability } from './save/saveSnapshotCapability';
export { type BackupFile, cronFiles, systemdFiles } from './schedule/backupFiles';
export { backupScheduleCapability, imageOfEtcd } from './schedule/backupScheduleCapability';
export { type BackupPlan, backupFolder, keysFolder, pkiWarning, schedules } from './schedule/backupScript';
export { type ClusterEtcd, cronJobFiles } from './schedule/cronJob';
export { snapshotStatusCapability } from './status/snapshotStatusCapability';
