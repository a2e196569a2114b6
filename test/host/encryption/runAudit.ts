import assert from 'node:assert/strict';
import type { AuditRequest } from '../../../src/capabilities/encryption';
import { type AuditAnswer, TabAudit } from '../../../src/vscode/encryption/audit/tabAudit';
import type { Services } from '../../../src/vscode/shared/services';

/** Runs an audit as its tab does, and returns the answer. */
export async function runAudit(services: Services, request: AuditRequest): Promise<AuditAnswer> {
  const audit = new TabAudit(request);
  await audit.run(services, () => undefined);
  return audit.answer ?? assert.fail(audit.view('').verdict.sentence);
}
