import { bytesFromText } from '../base/bytes';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { registryPrefixes } from '../kubernetes/registryPath';
import type { MemberFacts } from './healthFacts';

/** etcd recommends at most seven. Each takes two of the 128 operations that a transaction can have. */
const maxMembers = 50;

/**
 * Returns the ids of the members whose machines have no Node object. `kubectl delete node` removes the object, but not
 * the member, and the next `kubeadm join` fails because of that (kubernetes/kubernetes#81071).
 *
 * @param registry The prefix of the API server, with a trailing slash.
 * @returns undefined if few members have the name of a node: then etcd does not run on the nodes of this Kubernetes
 * cluster.
 * @throws any error of the reader.
 */
export async function membersWithoutNode(
  reader: KeyspaceReader,
  members: readonly Pick<MemberFacts, 'id' | 'name'>[],
  { registry = `${registryPrefixes[0]}/`, signal }: { readonly registry?: string; readonly signal?: AbortSignal } = {},
): Promise<readonly bigint[] | undefined> {
  const named = members.filter(({ name }) => name !== '').slice(0, maxMembers);
  if (named.length === 0) {
    return undefined;
  }
  // Kubernetes keeps nodes under `minions`, their first name. k3s and RKE2 append eight digits to the name of the node.
  const keysOf = (name: string) =>
    [name, name.replace(/-[\da-f]{8}$/, '')].map(node => bytesFromText(`${registry}minions/${node}`));
  const found = await reader.ranges(
    named.flatMap(({ name }) => keysOf(name).map(key => ({ key, countOnly: true }))),
    { signal },
  );
  const missing = named.filter((_member, index) => !found[2 * index]?.count && !found[2 * index + 1]?.count);
  // One of several members can have the name of a node by chance.
  return missing.length > named.length / 2 ? undefined : missing.map(({ id }) => id);
}
