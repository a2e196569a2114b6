import { bytesFromText } from '../../../core/base/bytes';
import { prefixRange } from '../../../core/base/keyValue';
import type { KeyspaceReader } from '../../../core/keyspace/keyspaceReader';
import { readTogether } from '../../../core/keyspace/limitedReader';
import { decodeValue } from '../../../core/kubernetes/decodeValue';
import type { JsonValue } from '../../../core/kubernetes/json';
import { isJsonObject } from '../../../core/kubernetes/json';
import type { MemberConfiguration } from '../../../core/operations';

/** Where kubeadm and OpenShift run etcd. */
const places = ['pods/kube-system/etcd-', 'pods/openshift-etcd/etcd-'];
const maxPods = 20;

/**
 * Returns how the members are started, from the static Pods in which they run: the kubelet copies their manifests to the API server, and
 * so into etcd itself. Empty if etcd does not run in Pods of the cluster that it serves.
 * @param registries The prefixes of the API servers, without a trailing slash.
 * @throws any error of the reader.
 */
export async function memberPods(
  reader: KeyspaceReader,
  registries: readonly string[],
): Promise<readonly MemberConfiguration[]> {
  const requests = registries.flatMap(registry =>
    places.map(place => ({ ...prefixRange(bytesFromText(`${registry}/${place}`)), limit: maxPods })),
  );
  const pods = (await readTogether(reader, requests)).flatMap(({ keyValues }) => keyValues);
  const member = (value: JsonValue | undefined) => (isJsonObject(value) ? value : {});
  return pods.flatMap(({ key, value }) => {
    const { metadata, spec } = member(decodeValue(key, value).object);
    const { name, annotations } = member(metadata);
    const { containers } = member(spec);
    const isStatic = 'kubernetes.io/config.mirror' in member(annotations);
    const own = Array.isArray(containers)
      ? containers.map(member).find(container => container.name === 'etcd')
      : undefined;
    return isStatic && own ? [{ source: String(name), text: JSON.stringify([own.command, own.args, own.env]) }] : [];
  });
}
