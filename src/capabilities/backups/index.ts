/** The capabilities of this subject, and what `src/vscode/backups` uses of their parts. */

export { findNewest, judgeBackups, openBackupAction } from './check/backupsView';
export { checkBackupsCapability } from './check/checkBackupsCapability';
export type { BackupSurvey } from './check/surveyBackups';
export { type Rebuilt, rebuildCapability } from './rebuild/rebuildCapability';
export { rebuildActions } from './rebuild/rebuildView';
export type { ClusterRestoreGuide, DamagedCluster } from './restoreGuide/clusterRestoreGuide';
export {
  examineCluster,
  isDataDirectory,
  prepareRestoreGuide,
  restoreGuideCapability,
} from './restoreGuide/restoreGuideCapability';
export {
  restoreActions,
  restoreGuideView,
} from './restoreGuide/restoreGuideView';
export { ageText, type SavedResult, savedText } from './save/savedSnapshotText';
export { membersToSaveFrom, saveAndAudit, saveSnapshotCapability } from './save/saveSnapshotCapability';
export { type BackupFile, cronFiles, systemdFiles } from './schedule/backupFiles';
export { backupScheduleCapability, imageOfEtcd } from './schedule/backupScheduleCapability';
export { type BackupPlan, backupFolder, keysFolder, pkiWarning, schedules } from './schedule/backupScript';
export { type ClusterEtcd, cronJobFiles } from './schedule/cronJob';
export { type Status, snapshotStatusCapability } from './status/snapshotStatusCapability';
export { statusActions } from './status/statusReport';
