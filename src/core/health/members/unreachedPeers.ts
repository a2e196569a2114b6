import type { MemberFacts } from '../healthFacts';

/**
 * Returns the members that work although no other member can connect to them, as after their IP address has changed. They get the writes
 * over the connections that they open themselves, but a snapshot is sent to their peer URL (etcd-io/etcd, server/etcdserver/api/rafthttp).
 */
export function unreachedPeers(members: readonly MemberFacts[]): readonly MemberFacts[] {
  const working = members.filter(({ linearizableRead }) => linearizableRead.value !== undefined);
  return working.filter(({ id, status }) => {
    const others = working.filter(other => other.id !== id && other.status.value?.leader === status.value?.leader);
    return others.length > 0 && others.every(({ metrics }) => metrics.value?.activePeers?.includes(id) === false);
  });
}
