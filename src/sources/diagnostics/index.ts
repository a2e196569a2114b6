/** Gathers what a diagnosis reads, and audit logs. Loaded on first use. */

export { findLocalConnection, probeThisMachine } from '../nodes/localNode';
export { openNodes } from '../nodes/openNodes';
export { openAuditLog } from './auditLogFiles';
export { examineNodes } from './examineNodes';
export { type DiagnosticsSources, gatherDiagnostics, sourcesOfConnection } from './gatherDiagnostics';
export { isDataDirectory } from './localDiagnostics';
