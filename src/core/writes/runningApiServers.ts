/** Finds out whether a running API server reads some keys. */

import { bytesFromText } from '../base/bytes';
import { throwUnless } from '../base/errors';
import { prefixRange } from '../base/keyRange';
import type { CallOptions, KeyValue } from '../base/keyValue';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { registryOfKey } from '../kubernetes/registryPath';

/** Maximum number of prefixes to check. One etcd rarely serves more than two API servers. */
const maxPrefixes = 16;

/**
 * Returns true if an API server runs that reads one of these keys. Each one renews a key below `masterleases`, whose
 * lease ends after 15 seconds (k8s.io/kubernetes, pkg/controlplane/reconcilers/lease.go, and
 * pkg/controlplane/instance.go, DefaultEndpointReconcilerTTL).
 * @param mark The Lease objects also exist with `--endpoint-reconciler-type=none`, but remain after the last API server
 * has stopped.
 * @returns false also if the user may not read those keys.
 * @throws {EtcdscopeError} whatever else the reader throws.
 */
export async function hasApiServer(
  target: KeyspaceReader,
  keys: readonly Pick<KeyValue, 'key'>[],
  options: CallOptions = {},
  mark: 'masterleases/' | 'leases/kube-system/apiserver-' = 'masterleases/',
): Promise<boolean> {
  const prefixes = new Set<string>();
  for (const { key } of keys) {
    const prefix = prefixes.size < maxPrefixes ? registryOfKey(key, target.etcdPrefixes) : undefined;
    if (prefix !== undefined) {
      prefixes.add(prefix);
    }
  }
  if (prefixes.size === 0) {
    return false;
  }
  const ranges = [...prefixes].map(prefix => ({ ...prefixRange(bytesFromText(`${prefix}/${mark}`)), countOnly: true }));
  try {
    return (await target.ranges(ranges, options)).some(({ count }) => count > 0);
  } catch (error) {
    throwUnless(error, 'auth.permissionDenied');
    return false;
  }
}

/**
 * Returns true if an API server reads one of these keys, or has done so and can start again.
 * @throws as {@link hasApiServer}.
 */
export async function isReadByApiServer(
  target: KeyspaceReader,
  keys: readonly Pick<KeyValue, 'key'>[],
  options: CallOptions,
): Promise<boolean> {
  return (
    (await hasApiServer(target, keys, options)) || hasApiServer(target, keys, options, 'leases/kube-system/apiserver-')
  );
}
