import * as l10n from '@vscode/l10n';
import type { AuditLog } from '#core/kubernetes/auditLog';
import { shortened } from '#report/messageText';

/** Returns a sentence for each way in which the given audit logs have added nothing to an answer. */
export function auditLogNotes({ pathsWithoutEvents, hasHelped }: AuditLog): readonly string[] {
  const notes = pathsWithoutEvents.map(path =>
    l10n.t('{0} has no audit events in the format json, so it was not used.', shortened(path)),
  );
  if (hasHelped === false) {
    notes.push(
      l10n.t(
        'The audit log has no request that matches these writes. Check that it covers their time and all API servers, and that the audit policy records these resources.',
      ),
    );
  }
  return notes;
}
