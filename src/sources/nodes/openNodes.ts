/** The machines of a cluster, for a repair: through ssh, or the one that this process runs on. */

import { hostname } from 'node:os';
import { join } from 'node:path';
import type { NodeAccess } from '#capabilities/nodeAccess';
import { getOrCreate } from '#core/base/collections';
import { type ConnectionConfiguration, toSshField } from '#core/connections/connectionConfiguration';
import { diagnose, listProfiles } from '#core/diagnosis/diagnose';
import type { NodeProfile } from '#core/nodes/nodeProfile';
import type { Login } from '../diagnostics/askMembers';
import { gatherDiagnostics } from '../diagnostics/gatherDiagnostics';
import { withSurvivingFiles } from '../files/openSurvivingFiles';
import { temporaryFolder } from '../files/temporaryFolder';
import { openClusterSource } from '../openCluster';
import { openFileSource } from '../openFileSource';
import { repairConnectionId } from '../protection/admitChange';
import { decideProtection } from '../protection/decideProtection';
import { fetchLog } from '../tunnels/fetchLog';
import type { ProgramTools } from '../tunnels/tunnelPrograms';
import { askPort, askSsh } from './askMachine';
import { openShell } from './openShell';

export interface NodeSources {
  /** For ssh. Without any, this machine. */
  readonly hosts: readonly string[];
  readonly login?: Login | undefined;
  readonly programs?: ProgramTools;
  /** Returns all connections of the settings, also the invalid ones. Their marks protect their clusters. */
  connections(): readonly ConnectionConfiguration[];
}

/** The copies of data that it makes are deleted by `close`. */
export async function openNodes({
  hosts,
  login,
  programs = {},
  connections,
}: NodeSources): Promise<NodeAccess & { close(): Promise<void> }> {
  const isOnNode = hosts.length === 0;
  const folder = await temporaryFolder();
  const clusters: { close(): unknown }[] = [];
  const copies = new Map<string, Promise<string>>();
  let copyCount = 0;
  const profiles = new Map<string, NodeProfile>();
  const sshHost = (host: string) => (isOnNode ? undefined : host);
  /** As in a diagnosis, a password goes only to members that a CA verifies. */
  const mayUsePassword = (host: string) =>
    Boolean(login?.password && profiles.get(host)?.endpoint.startsWith('https:'));
  const ownName = hostname().split('.')[0] ?? '';
  return {
    hosts: isOnNode ? [ownName] : [...new Set(hosts)],
    folder: folder.path,
    withSurvivingFiles,
    openSnapshot: (path, signal) => openFileSource(path, { signal }),
    diagnose: async signal => {
      const files = gatherDiagnostics(
        { hosts, isOnNode, login: { ...login, usesMemberKey: true } },
        { programs, signal },
      );
      const diagnosis = await diagnose(files, { signal });
      for (const profile of listProfiles(diagnosis)) {
        profiles.set(profile.sshHost ?? ownName, profile);
      }
      // The members can have written since.
      copies.clear();
      return diagnosis;
    },
    diagnoseCopy: (path, signal) => diagnose(gatherDiagnostics({ paths: [path] }, { signal }), { signal }),
    openShell: (host, locks, signal) =>
      openShell(sshHost(host), {
        programs,
        signal,
        locks,
        variables: mayUsePassword(host) ? { ETCDCTL_USER: `${login?.username}:${login?.password}` } : {},
      }),
    copyData: ({ host, dataDirectory }, signal) =>
      getOrCreate(copies, host, async () => {
        const path = join(folder.path, `member-${copyCount++}.tar.gz`);
        return isOnNode ? dataDirectory : fetchLog(host, path, programs, signal, dataDirectory).then(() => path);
      }),
    askSsh: (host, signal) => askSsh(host, programs, signal),
    askPort,
    openCluster: async (nodes, signal) => {
      const [{ host, endpoint, client }] = nodes;
      const alike = nodes.filter(node => node.endpoint === endpoint);
      const configuration: ConnectionConfiguration = {
        id: repairConnectionId,
        name: host,
        endpoints: [endpoint],
        ssh: isOnNode ? undefined : toSshField(alike.map(node => node.host)),
        ...(client?.caFile && { tls: { ...client, ...(!isOnNode && { source: 'ssh' }) } }),
        ...(mayUsePassword(host) && { username: login?.username }),
      };
      const cluster = await openClusterSource(configuration, { password: login?.password }, { signal, programs });
      clusters.push(cluster);
      return cluster;
    },
    decideProtection: (endpoints, members, clusterId = '0') => {
      const given = { id: repairConnectionId, name: hosts[0] ?? ownName, endpoints, ssh: toSshField(hosts) };
      const listed = members.map(({ name, clientUrl, peerUrl }) => ({
        name,
        clientUrls: clientUrl ? [clientUrl] : [],
        peerUrls: [peerUrl],
      }));
      return decideProtection(given, connections(), {
        clusterId: BigInt(`0x${clusterId}`),
        listMembers: async () => listed,
      });
    },
    close: async () => {
      await Promise.all(clusters.map(cluster => cluster.close()));
      await folder.remove();
    },
  };
}
