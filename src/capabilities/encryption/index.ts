/** The capabilities of this subject, and what `src/vscode/encryption` uses of their parts. */
export { auditCapability, auditFormats } from './audit/auditCapability';
export { type AuditedCluster, auditDocument, figuresOf } from './audit/auditDocument';
export { type AuditInputs, type AuditRequest, AuditRun, type AuditState } from './audit/auditRun';
export { type AuditAction, finishedView, runningView, unfinishedView } from './audit/auditTabView';
export type { AuditFigure, SavedVerdict } from './audit/auditView';
export { viewOfReport } from './audit/viewOfReport';
export {
  checkSecretName,
  isWrittenByAll,
  type RolloutButton,
  type RolloutFacts,
  type RolloutFile,
} from './keyRollout/rolloutSteps';
export { canCreateNextFile, isComplete, rolloutView } from './keyRollout/rolloutView';
export { maxServers, runningServers } from './keyRollout/runningServers';
