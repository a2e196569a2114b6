import { AuditLog } from '#core/kubernetes/auditLog';
import { pathDiagnostics } from './localDiagnostics';

/**
 * Returns the audit logs in files, folders and archives, which can be compressed. Nothing is read before the first
 * question.
 */
export function openAuditLog(paths: readonly string[], signal: AbortSignal): AuditLog {
  return new AuditLog(async function* (omit) {
    for (const path of paths) {
      for await (const file of pathDiagnostics(path, { signal, omitsMembers: true })) {
        if (file.kind === 'text') {
          yield file;
        } else if (file.kind === 'unread' && ['unreadable', 'tooMany', 'link'].includes(file.reason)) {
          omit();
        }
      }
    }
  }, paths);
}
