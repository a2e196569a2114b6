/** Finds the one cluster behind a host or a context, for front ends that ask no questions. */

import {
  type ConnectionConfiguration,
  sshHosts,
  toSshField,
  withoutPasswordSecret,
} from '#core/connections/connectionConfiguration';
import { listEtcdPods, type Scope } from './kubectl';
import { type FoundEtcd, findOnHost } from './nodeFinder';
import { findInNamespace } from './podFinder';
import { onFirstHost } from './severalHosts';
import { sshHostGrammar } from './ssh';
import { checkedName, onlyOf, type ProgramTools, programError } from './tunnelPrograms';

export interface FindOptions {
  readonly signal?: AbortSignal;
  readonly programs?: ProgramTools;
  /** Fields that replace those that are found. If `tls` has no `source`, the certificates are files of this machine. */
  readonly given?: Partial<Pick<ConnectionConfiguration, 'endpoints' | 'tls' | 'username'>>;
}

/**
 * Returns a connection to the etcd that control plane nodes use. The first one that answers is searched, unless
 * endpoints are given.
 * @throws EtcdscopeError `connection.tunnelDown`; `connection.tunnelRefused`, also unless exactly one cluster is found.
 */
export async function connectionThroughSsh(
  ssh: string | readonly string[],
  options: FindOptions & { readonly root?: string } = {},
) {
  const { given, root, programs = {}, signal = new AbortController().signal } = options;
  const hosts = sshHosts({ ssh }).map(host => checkedName('ssh', host, sshHostGrammar));
  const { reach, ...found } = await onFirstHost(hosts, async host => {
    const all: readonly FoundEtcd[] = given?.endpoints
      ? [{ system: 'etcd', reach: { endpoints: given.endpoints, ssh: host } }]
      : await findOnHost(host, programs, signal, root);
    const names = all.map(({ system, reach }) => `${system} (${reach.endpoints.join(',')})`);
    return onlyOf(all, names, { program: 'ssh', target: host });
  });
  // The host that has answered comes first, so that nothing waits for those before it again.
  const ordered = toSshField([...sshHosts(reach), ...hosts]);
  return connectionOf({ ...found, reach: { ...reach, ssh: ordered } }, hosts[0] ?? '', options);
}

/**
 * Returns a connection to the etcd that runs in a Kubernetes cluster, or in one of its namespaces. Throws as
 * {@link connectionThroughSsh} does.
 * @param scope `name` selects a StatefulSet, for a namespace with several clusters.
 */
export async function connectionThroughKubectl(
  { name, ...scope }: Scope & { readonly name?: string },
  options: FindOptions = {},
) {
  const { given, programs = {}, signal = new AbortController().signal } = options;
  const destination = { program: 'kubectl', target: scope.context } as const;
  const namespaces = await listEtcdPods(scope, programs, signal);
  const [namespace, pods] = onlyOf([...namespaces], [...namespaces.keys()], destination);
  const all = await findInNamespace({ context: scope.context, namespace }, pods, programs, signal);
  const found = all.filter(each => name === undefined || each.name === name);
  const names = found.map(each => each.name);
  const only = onlyOf(found, names, destination);
  if (only.nodes && !only.reach.tls && !given?.tls) {
    throw programError(destination, 'onlyOnNode');
  }
  const connection = connectionOf(only, `${namespace}/${only.name}`, options);
  // The Secret has only the password of the user that was found.
  return connection.username === only.reach.username ? connection : withoutPasswordSecret(connection);
}

function connectionOf({ reach }: FoundEtcd, name: string, { given }: FindOptions): ConnectionConfiguration {
  const fields = Object.fromEntries(Object.entries(given ?? {}).filter(([, value]) => value !== undefined));
  return { id: 'cluster', name, ...reach, ...fields };
}
