import { throwUnless } from '../../core/base/errors';
import type { MaterialFile } from '../../core/diagnosis/readMaterial';
import type { ConnectionConfiguration } from '../../report/connectionConfiguration';
import type { Scope } from '../tunnels/kubectl';
import type { ProgramTools } from '../tunnels/programs';
import { type LocalOptions, pathMaterial, textFile } from './localMaterial';
import { endpointMaterial, hostMaterial, podMaterial } from './remoteMaterial';

/** Where the material is. Any combination is possible. */
export interface MaterialSources {
  /** Files, folders and archives. */
  readonly paths?: readonly string[];
  /** A pipe, the clipboard or an editor. */
  readonly texts?: readonly {
    readonly name: string;
    readonly content: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
  }[];
  /** For ssh. */
  readonly hosts?: readonly string[];
  readonly pods?: Scope | undefined;
  /** Client URLs that this machine can dial. */
  readonly endpoints?: readonly string[];
}

/** Returns what can be fetched for a connection, without its credentials. */
export function sourcesOfConnection({ ssh, kubectl, endpoints, file }: ConnectionConfiguration): MaterialSources {
  if (file) {
    return { paths: [file.path] };
  }
  return ssh === undefined ? (kubectl ? { pods: kubectl } : { endpoints }) : { hosts: [ssh] };
}

/**
 * Yields the files one after the other. Each must be read before the next one. A host that cannot be reached is yielded as not read.
 * @throws EtcdscopeError `file.unreadable` if one of `paths` does not exist; `cancelled`.
 */
export async function* gatherMaterial(
  { paths = [], texts = [], hosts = [], pods, endpoints = [] }: MaterialSources,
  { programs = {}, ...options }: LocalOptions & { readonly programs?: ProgramTools },
): AsyncGenerator<MaterialFile, void> {
  const { signal } = options;
  for (const path of paths) {
    yield* pathMaterial(path, options);
  }
  for (const { name, content } of texts) {
    yield* textFile(name, content, options);
  }
  const remote = [
    ...hosts.map(host => ({ name: host, fetch: () => hostMaterial(host, programs, signal) })),
    ...(pods ? [{ name: pods.context, fetch: () => podMaterial(pods, programs, signal) }] : []),
  ];
  // One at a time, because ssh can ask for a password.
  for (const { name, fetch } of remote) {
    try {
      for await (const file of fetch()) {
        yield* 'text' in file ? textFile(file.name, [Buffer.from(file.text)], options) : [file];
      }
    } catch (error) {
      throwUnless(error, 'connection.tunnelDown', 'connection.tunnelRefused');
      yield { name, kind: 'unread', reason: 'unreadable', error };
    }
  }
  yield* await endpointMaterial(endpoints, signal);
}
