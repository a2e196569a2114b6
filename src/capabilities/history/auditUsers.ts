/** Adds the users of an audit log to writes, for histories, blame and deletions. */
import * as l10n from '@vscode/l10n';
import { groupBy } from '#core/base/collections';
import {
  type AuditUser,
  auditIdsOfKey,
  findAuditUser,
  idOfAuditEntry,
  type SoughtWrite,
} from '#core/kubernetes/auditLog';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import type { RunContext } from '../capability';

export type AuditContext = Pick<RunContext, 'auditLog' | 'signal' | 'completeness'>;

/**
 * Returns the user of each write, in their order; none without an audit log.
 * @throws EtcdscopeError as `AuditLog.read`.
 */
export async function usersOf(
  writes: readonly SoughtWrite[],
  etcdPrefixes: EtcdPrefixes,
  context: AuditContext,
): Promise<readonly (AuditUser | undefined)[]> {
  const ids = new Set(writes.flatMap(({ key }) => auditIdsOfKey(key, etcdPrefixes)));
  const entries = await context.auditLog?.read(entry => ids.has(idOfAuditEntry(entry)), context);
  context.completeness?.omit(...auditGaps(context));
  const byId = groupBy(entries ?? [], idOfAuditEntry);
  const users = entries ? writes.map(write => findAuditUser(byId, write, etcdPrefixes)) : [];
  if (ids.size > 0) {
    context.auditLog?.recordSearch(users.some(user => user !== undefined));
  }
  // A request makes one change. If that has recorded its writer, a direct write just after it is not from the same
  // request.
  const taken = new Set(users.flatMap((user, at) => (writes[at]?.writer && user?.time) || []));
  return users.map((user, at) =>
    writes[at]?.action === 'changed' && !writes[at].writer && taken.has(user?.time ?? 0) ? undefined : user,
  );
}

export function auditGaps({ auditLog }: AuditContext): readonly string[] {
  return auditLog?.isCut
    ? [l10n.t('Users can be missing: an audit log is cut off or corrupted, or has too many requests for this span.')]
    : [];
}
