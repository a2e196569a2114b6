import { AuditLog } from '#core/kubernetes/auditLog';
import { pathDiagnostics } from './localDiagnostics';

/**
 * Returns the audit logs in files, folders and archives, which can be compressed. Nothing is read before the first
 * question.
 */
export function openAuditLog(paths: readonly string[], signal: AbortSignal): AuditLog {
  return new AuditLog(async function* (path, omit) {
    for await (const file of pathDiagnostics(path, { signal, omitsMembers: true })) {
      if (file.kind === 'text') {
        yield file;
      } else if (file.kind === 'unread' && canHaveEvents(file)) {
        omit();
      }
    }
  }, paths);
}

/** A rotated log can be compressed in a format that is not read, such as xz. */
function canHaveEvents({ name, reason }: { readonly name: string; readonly reason: string }): boolean {
  return ['unreadable', 'tooMany', 'link'].includes(reason) || (reason === 'binary' && /audit[^/]*$/.test(name));
}
