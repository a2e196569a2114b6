import assert from 'node:assert/strict';
import { type AuditRequest, AuditRun } from '../../../src/capabilities/encryption/audit/auditRun';
import { auditInputs } from '../../../src/vscode/encryption/audit/chooseConfiguration';
import { auditedCluster } from '../../../src/vscode/encryption/audit/tabAudit';
import type { Services } from '../../../src/vscode/shared/services';

/** Runs an audit as its tab does, and returns the result. */
export async function runAudit(services: Services, request: AuditRequest) {
  const run = new AuditRun(signal => auditInputs(services, request, signal));
  await run.run(request);
  return auditedCluster(services, { request, run }) ?? assert.fail('the audit came to no verdict');
}
