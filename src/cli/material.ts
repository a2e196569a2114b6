/** Turns the arguments and options of a command into the material of a diagnosis. */

import { addAbortSignal } from 'node:stream';
import type { RunContext, Sources } from '../capabilities/capability';
import type { Session } from './session';
import { contextOf, flagConnection, settingsConnection } from './sourceOptions';
import { UsageError } from './terminal';

const load = () => import('../sources/material');

export async function areDataDirectories(paths: readonly string[]): Promise<boolean> {
  return (await Promise.all(paths.map((await load()).isDataDirectory))).every(Boolean);
}

export async function auditLogOf(paths: readonly string[], signal: AbortSignal): Promise<RunContext['auditLog']> {
  return (await load()).openAuditLog(paths, signal);
}

/**
 * Returns what the command line names. Without any, the pipe, or else the endpoints of etcdctl's variable.
 * @throws UsageError if there is nothing.
 */
export async function materialOf(paths: readonly string[], { options, signal }: Session): Promise<Sources['material']> {
  const { connection = [], snapshot = [], wal = [], ssh: hosts = [], kubeNamespace: namespace } = options;
  const { gatherMaterial, sourcesOfConnection } = await load();
  const hasNoFiles = [paths, connection, snapshot, wal, hosts].every(list => list.length === 0);
  const context = hasNoFiles ? await contextOf(options, signal) : options.kubeContext;
  const isEmpty = hasNoFiles && (context ?? options.endpoints) === undefined;
  const readsPipe = paths.includes('-') || (isEmpty && !process.stdin.isTTY && !process.env.ETCDCTL_ENDPOINTS);
  if (isEmpty && !readsPipe && !process.env.ETCDCTL_ENDPOINTS) {
    throw new UsageError('Name the logs and files of the members, or a node with --ssh. For examples, add --help.');
  }
  // With a tunnel, the endpoints are those of a different network.
  const isDirect =
    (isEmpty && !readsPipe) || (options.endpoints !== undefined && hosts.length === 0 && context === undefined);
  const connections = await Promise.all([
    ...connection.map(name => settingsConnection(name, options)),
    ...(isDirect ? [flagConnection(options, signal)] : []),
  ]);
  const reached = connections.map(sourcesOfConnection);
  const sources = {
    paths: [...paths.filter(path => path !== '-'), ...snapshot, ...wal],
    texts: readsPipe ? [{ name: 'stdin', content: addAbortSignal(signal, process.stdin) }] : [],
    hosts: [...hosts, ...reached.flatMap(each => each.hosts ?? [])],
    pods: context === undefined ? reached.find(each => each.pods)?.pods : { context, namespace },
    endpoints: reached.flatMap(each => each.endpoints ?? []),
  };
  return gatherMaterial(sources, { signal });
}
