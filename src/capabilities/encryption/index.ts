/** The capabilities of this subject, and what `src/vscode/encryption` uses of their parts. */
export { type AuditInput, auditCapability, type CheckedAudit } from './audit/auditCapability';
export { auditDocument } from './audit/auditDocument';
export { AuditRows } from './audit/auditRows';
export { type AuditRequest, auditedReader, planAudit } from './audit/auditScope';
export { type AuditButton, type UnfinishedAudit, unfinishedView } from './audit/auditTabView';
export type { SavedVerdict } from './audit/auditView';
export { readingOfAudit, summarizeAudit, withCurrentSecrets } from './audit/currentAudit';
export {
  checkSecretName,
  isWrittenByAll,
  type RolloutButton,
  type RolloutFacts,
  type RolloutFile,
} from './keyRollout/rolloutSteps';
export { canCreateNextFile, isComplete, rolloutView } from './keyRollout/rolloutView';
export { maxServers, runningServers } from './keyRollout/runningServers';
