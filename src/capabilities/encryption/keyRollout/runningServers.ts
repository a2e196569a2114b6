import { textFromBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';

export const maxServers = 100;

/**
 * Returns the addresses of the API servers. Each renews the lease of its key every few seconds (k8s.io/kubernetes,
 * pkg/controlplane/reconcilers/lease.go).
 */
export async function runningServers(
  reader: KeyspaceReader,
  registries: readonly string[],
  signal?: AbortSignal,
): Promise<readonly string[]> {
  const servers = new Set<string>();
  for (const registry of registries) {
    const prefix = Buffer.from(`${registry}/masterleases/`);
    const request = { ...prefixRange(prefix), keysOnly: true, limit: maxServers };
    const { keyValues } = await reader.range(request, { signal });
    for (const { key } of keyValues) {
      const address = textFromBytes(key.subarray(prefix.length)) ?? '';
      // Anything else comes from somebody who writes to etcd directly, and would be part of a command.
      if (/^[0-9a-f.:]{2,45}$/.test(address)) {
        servers.add(address);
      }
    }
  }
  return [...servers];
}
