/** The audit logs that the user has opened for each connection. They are forgotten with the window. */
import { LRUCache } from 'lru-cache';
import type { RunContext } from '#capabilities/capability';

const maxConnections = 100;
const opened = new LRUCache<string, readonly string[]>({ max: maxConnections });

export function setAuditLogs(connectionId: string, paths: readonly string[]): void {
  opened.set(connectionId, paths);
}

/** Returns undefined if the connection has none. */
export async function findAuditLog(
  connectionId: string,
  signal = new AbortController().signal,
): Promise<RunContext['auditLog']> {
  const paths = opened.get(connectionId);
  return paths && (await import('#sources/diagnostics/index')).openAuditLog(paths, signal);
}
