import { latin1FromBytes } from '../base/bytes';
import { type EtcdPrefixes, knownResources, registryPrefixes } from './registryPath';

/**
 * Returns the directories that Kubernetes usually has directly below a prefix, each with its slash: hints for
 * `listLevel`.
 */
export function usualDirectories(prefix: Uint8Array, etcdPrefixes: EtcdPrefixes): readonly string[] {
  const path = latin1FromBytes(prefix);
  if (path === '/') {
    return registryPrefixes.map(registry => `${registry.slice(1)}/`);
  }
  const isRegistry = [...(etcdPrefixes ?? registryPrefixes)].some(registry => path === `${registry}/`);
  return isRegistry ? [...new Set(Array.from(knownResources.keys(), resource => `${resource.split('/')[0]}/`))] : [];
}
