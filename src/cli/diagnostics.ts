/** Turns the arguments and options of a command into the diagnostic data of a diagnosis. */

import { once } from 'node:events';
import { resolve } from 'node:path';
import { addAbortSignal } from 'node:stream';
import type { NodeFindings, RunContext, Sources } from '#capabilities/capability';
import { presentItems } from '#core/base/collections';
import { throwIfAborted } from '#core/base/errors';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { readLogin } from '#sources/etcdctl/givenCluster';
import type { ProbeOptions } from '#sources/nodes/runProbe';
import { passwordFor, readGivenForTunnel } from './etcdctlOptions';
import type { Session } from './session';
import { chooseContext, flagConnection, hasEndpoints, readEntries, settingsConnection } from './sourceOptions';
import { UsageError } from './terminal';

const load = () => import('#sources/diagnostics/index');

export async function areDataDirectories(paths: readonly string[]): Promise<boolean> {
  return (await Promise.all(paths.map((await load()).isDataDirectory))).every(Boolean);
}

export async function examineNodes(
  configuration: ConnectionConfiguration,
  options: ProbeOptions,
): Promise<NodeFindings> {
  return (await load()).examineNodes(configuration, options);
}

export async function findAuditLog(paths: readonly string[], signal: AbortSignal): Promise<RunContext['auditLog']> {
  return (await load()).openAuditLog(paths, signal);
}

/**
 * Returns what the command line names. Without any: the pipe, this machine if it has a member, or the endpoints of
 * etcdctl's variable.
 * @throws UsageError if there is nothing.
 */
export async function collectDiagnostics(paths: readonly string[], session: Session): Promise<Sources['diagnostics']> {
  const { options, signal, programs } = session;
  const typed = options.endpoints ?? options.discoverySrv;
  const { connection = [], snapshot = [], wal = [], ssh: hosts = [], kubeNamespace: namespace } = options;
  const { gatherDiagnostics, probeThisMachine, sourcesOfConnection } = await load();
  const hasNoFiles = [paths, connection, snapshot, wal, hosts].every(list => list.length === 0);
  const context = hasNoFiles ? await chooseContext(options, signal) : options.kubeContext;
  const isEmpty = hasNoFiles && (context ?? typed) === undefined;
  const isOnNode = isEmpty && (await probeThisMachine(signal)) !== undefined && !(await hasPipedInput(signal));
  const isUnnamed = isEmpty && !isOnNode;
  const readsPipe = paths.includes('-') || (isUnnamed && !process.stdin.isTTY && !hasEndpoints(options));
  if (isUnnamed && !readsPipe && !hasEndpoints(options)) {
    throw new UsageError('Name the logs and files of the members, or a node with --ssh. For examples, add --help.');
  }
  // With a tunnel, the endpoints are those of a different network.
  const isDirect = (isUnnamed && !readsPipe) || (typed !== undefined && hosts.length === 0 && context === undefined);
  if (isDirect || connection.length + hosts.length > 0) {
    session.reviewSettings();
  }
  const connections = await Promise.all(
    presentItems([
      ...connection.map(name => settingsConnection(name, options)),
      isDirect && flagConnection(options, signal),
    ]),
  );
  const reached = connections.map(sourcesOfConnection);
  const { tls, username } =
    (connections.length === 1 && connections[0]) || readLogin(readGivenForTunnel(options), resolve);
  const password = passwordFor({ username }, options);
  if (username && password) {
    // The members of a node get the password only over TLS.
    for (const direct of connections.filter(each => sourcesOfConnection(each).endpoints)) {
      await session.guardPassword(direct, username);
    }
  }
  const sources = {
    isOnNode,
    login: { tls, username, password },
    paths: [...paths.filter(path => path !== '-'), ...snapshot, ...wal],
    texts: readsPipe ? [{ name: 'stdin', content: addAbortSignal(signal, process.stdin) }] : [],
    hosts: [...hosts, ...reached.flatMap(each => each.hosts ?? [])],
    pods: context === undefined ? reached.find(each => each.pods)?.pods : { context, namespace },
    endpoints: reached.flatMap(each => each.endpoints ?? []),
  };
  return gatherDiagnostics(sources, { signal, programs });
}

/**
 * Returns the machines of `--ssh`, or else this one. The caller closes them.
 * @throws UsageError if the options name a cluster in any other way, or if this machine has no member.
 */
export async function openNamedNodes(session: Session): Promise<Sources['nodes'] & { close(): Promise<void> }> {
  const { options, signal, programs } = session;
  const { ssh: hosts = [], connection, snapshot, wal, endpoints, discoverySrv, kubeContext } = options;
  const { openNodes, probeThisMachine } = await load();
  if ((connection ?? snapshot ?? wal ?? endpoints ?? discoverySrv ?? kubeContext) !== undefined) {
    throw new UsageError('A repair takes its nodes from --ssh, and a backup from --from. Give no other source.');
  }
  if (hosts.length === 0 && !(await probeThisMachine(signal))) {
    throw new UsageError('Name each control plane node with --ssh, or run this as root on one of them.');
  }
  session.reviewSettings();
  const login = readLogin(readGivenForTunnel(options), resolve);
  const entries = await readEntries(options);
  return openNodes({
    hosts,
    programs,
    login: { ...login, password: passwordFor(login, options) },
    connections: () => entries,
  });
}

/** Milliseconds. Under `ssh HOST etcdscope diagnose`, the input is a pipe that neither delivers nor ends. */
const maxInputWait = 2000;

async function hasPipedInput(signal: AbortSignal): Promise<boolean> {
  const { stdin } = process;
  if (stdin.isTTY) {
    return false;
  }
  await once(stdin, 'readable', { signal: AbortSignal.timeout(maxInputWait) }).catch(() => undefined);
  throwIfAborted(signal);
  if (stdin.readableLength === 0) {
    stdin.destroy();
  }
  return !stdin.destroyed;
}
