import { collectMembers } from '../../../core/health/members/collectMembers';
import type { Connections } from '../../shared/connections/connection';

/**
 * Returns an address of each member of a live cluster that can be defragmented, the leader last. A learner refuses it. Empty if no
 * member answers, and for files.
 */
export async function memberAddresses(
  connections: Connections,
  connectionId: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const store = connections.find(connectionId)?.source?.store;
  if (!store || store.isKine) {
    return [];
  }
  const { members, leader } = await collectMembers(store, { isBrief: true, signal });
  return members
    .filter(({ isLearner }) => !isLearner)
    .toSorted((a, b) => Number(a.id === leader) - Number(b.id === leader))
    .flatMap(({ endpoint, clientUrls }) => endpoint ?? clientUrls[0] ?? []);
}
