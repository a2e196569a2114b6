import { hostname } from 'node:os';
import { presentItems } from '#core/base/collections';
import { throwUnless } from '#core/base/errors';
import { type ConnectionConfiguration, sshHosts } from '#core/connections/connectionConfiguration';
import type { DiagnosticFile } from '#core/diagnosis/diagnosticFile';
import type { Scope } from '../tunnels/kubectl';
import type { ProgramTools } from '../tunnels/tunnelPrograms';
import { askMembers, type Login, type MemberRoute } from './askMembers';
import { type LocalOptions, pathDiagnostics, textFile } from './localDiagnostics';
import { nodeDiagnostics } from './nodeDiagnostics';
import { endpointDiagnostics, podDiagnostics } from './remoteDiagnostics';

/** Where the diagnostic data is. Any combination is possible. */
export interface DiagnosticsSources {
  /** Files, folders and archives. */
  readonly paths?: readonly string[];
  /** A pipe, the clipboard or an editor. */
  readonly texts?: readonly {
    readonly name: string;
    readonly content: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
  }[];
  /** For ssh. */
  readonly hosts?: readonly string[];
  /** True to probe the machine that this process runs on. */
  readonly isOnNode?: boolean;
  readonly login?: Login | undefined;
  readonly pods?: Scope | undefined;
  /** Client URLs that this machine can dial. */
  readonly endpoints?: readonly string[];
  /** True if the caller compares the members itself. For a hash, a member reads its whole database. */
  readonly skipsHashes?: boolean;
}

/** Returns what can be fetched for a connection, without its stored secrets. */
export function sourcesOfConnection({
  ssh,
  kubectl,
  endpoints,
  file,
  tls,
}: ConnectionConfiguration): DiagnosticsSources {
  if (file) {
    return { paths: [file.path] };
  }
  if (ssh !== undefined) {
    return { hosts: sshHosts({ ssh }), login: { tls } };
  }
  return kubectl ? { pods: kubectl } : { endpoints, login: { tls } };
}

/**
 * Yields the files one after the other. Each must be read before the next one. A host that refuses ssh is yielded as
 * not read.
 * @throws EtcdscopeError `file.unreadable` if one of `paths` does not exist; `cancelled`.
 */
export async function* gatherDiagnostics(
  { paths = [], texts = [], hosts = [], isOnNode, login, pods, endpoints = [], skipsHashes }: DiagnosticsSources,
  { programs = {}, ...options }: LocalOptions & { readonly programs?: ProgramTools },
): AsyncGenerator<DiagnosticFile, void> {
  const { signal } = options;
  for (const path of paths) {
    yield* pathDiagnostics(path, options);
  }
  for (const { name, content } of texts) {
    yield* textFile(name, content, options);
  }
  const routes: MemberRoute[] = endpoints.map(endpoint => ({ name: endpoint, endpoint }));
  // Undefined stands for this machine.
  const nodes = new Set<string | undefined>(hosts);
  if (isOnNode) {
    nodes.add(undefined);
  }
  const remote = presentItems([
    ...[...nodes].map(host => ({
      name: host ?? hostname(),
      fetch: () => nodeDiagnostics(host, routes, { programs, signal }),
    })),
    pods && { name: pods.context, fetch: () => podDiagnostics(pods, programs, signal) },
  ]);
  // One at a time, because ssh can ask for a password.
  for (const { name, fetch } of remote) {
    try {
      for await (const file of fetch()) {
        if ('text' in file) {
          yield* textFile(file.name, [Buffer.from(file.text)], options);
        } else {
          yield file;
        }
      }
    } catch (error) {
      throwUnless(error, 'connection.tunnelDown', 'connection.tunnelRefused');
      yield { name, kind: 'unread', reason: 'unreadable', error };
    }
  }
  // The members are asked last, so that no line of a log is newer than their answers.
  const answers = await Promise.all([
    endpointDiagnostics(endpoints, signal),
    askMembers(routes, { programs, signal, login, skipsHashes }),
  ]);
  yield* answers.flat();
}
