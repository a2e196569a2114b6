import assert from 'node:assert/strict';
import type { AuditRequest } from '#capabilities/encryption/index';
import { type AuditAnswer, TabAudit } from '#vscode/encryption/audit/tabAudit';
import type { Services } from '#vscode/shared/services';

/** Runs an audit as its tab does, and returns the answer. */
export async function runAudit(services: Services, request: AuditRequest): Promise<AuditAnswer> {
  const audit = new TabAudit(request);
  await audit.run(services, () => undefined);
  return audit.answer ?? assert.fail(audit.view('').verdict.sentence);
}
