/** Writes what a busy Kubernetes writes, into an etcd with the state of `test/fixtures/kubernetes-a`. */

import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { type FieldPath, fieldAt, type JsonValue, objectAt, textAt, withValueAt } from '#core/formats/json';
import { keyText } from '#core/keyspace/keyText';
import { encodeEdit, encodeNew } from '#core/kubernetes/encodeEdit';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { renderJson } from '#core/kubernetes/renderValue';
import { kubernetesTime } from '#core/kubernetes/withManager';
import { decodeValue } from '#core/values/decodeValue';
import { type StoredKey, storedKeys } from '../kubernetesA';

export interface Workload {
  /** Ends the writes. Rejects if one of them has failed. */
  stop(): Promise<void>;
}

/** Its `status.collisionCount` increases every second. */
export const busyDeployment = '/registry/deployments/shop/web';
/** Pods are created and deleted in this directory. Their names begin with `job-`. */
export const busyPods = '/registry/pods/shop/';

const leases = ['kube-node-lease/worker-1', 'kube-node-lease/worker-2', 'kube-system/kube-controller-manager'];
/** Each job has a copy of these objects. */
const templates = [
  `${busyPods}web-df8796845-585nt`,
  '/registry/events/shop/web.17f0000000000001',
  '/registry/leases/kube-addons/lab-leader',
];
const secondsBetweenJobs = 5;
const secondsOfJob = 40;
const maxAttempts = 10;

/** Starts about six writes a second, as measured on a small control plane that runs Jobs. */
export function startWorkload(store: EtcdStore): Workload {
  const originals = storedKeys().filter(({ key }) => templates.includes(keyText(key)));
  const stopping = new AbortController();
  const run = async () => {
    for (let second = 0; !stopping.signal.aborted; second++) {
      await Promise.all([writeJobs(store, originals, second), writeHeartbeats(store), sleep(1000)]);
    }
  };
  const running = run();
  // `stop` reports the error.
  running.catch(() => undefined);
  return {
    stop: () => {
      stopping.abort();
      return running;
    },
  };
}

async function writeHeartbeats(store: EtcdStore): Promise<void> {
  await updateField(store, busyDeployment, ['status', 'collisionCount'], count => Number(count ?? 0) + 1);
  const microTime = () => new Date().toISOString().replace('Z', '000Z');
  for (const name of leases) {
    await updateField(store, `/registry/leases/${name}`, ['spec', 'renewTime'], microTime);
  }
}

async function writeJobs(store: EtcdStore, originals: readonly StoredKey[], second: number): Promise<void> {
  const age = second % secondsBetweenJobs;
  const name = jobName(second - age);
  if (age > 0) {
    await updateField(store, busyPods + name, ['status', 'message'], () => `Step ${age}`);
    await updateField(store, `/registry/events/shop/${name}`, ['count'], () => age + 1);
    return;
  }
  for (const original of originals) {
    const directory = keyText(original.key).replace(/[^/]+$/, '');
    const key = bytesFromText(directory + name);
    await store.put(key, copyObject(original, key, name));
    await store.delete(bytesFromText(directory + jobName(second - secondsOfJob)));
  }
}

function jobName(second: number): string {
  return `job-${String(second).padStart(5, '0')}`;
}

function copyObject(original: StoredKey, key: Uint8Array, name: string): Uint8Array {
  const decoded = decodeValue(original.key, original.value);
  const metadata = {
    name,
    namespace: textAt(decoded.object, 'metadata', 'namespace') ?? '',
    uid: randomUUID(),
    creationTimestamp: kubernetesTime(),
  };
  const object = { ...objectAt(decoded.object), metadata };
  return encodeNew(key, renderJson({ ...decoded, object }), 'json', registryPrefixes);
}

/** Changes one field of an object under a guard, as a controller does. A deleted object stays deleted. */
export async function updateField(
  store: EtcdStore,
  name: string,
  path: FieldPath,
  change: (value: JsonValue | undefined) => JsonValue | undefined,
): Promise<void> {
  const key = bytesFromText(name);
  for (let attempt = 0; attempt < maxAttempts; attempt++) {
    const current = await store.get(key);
    const decoded = current && decodeValue(key, current.value);
    if (!current || !decoded?.kind) {
      return;
    }
    const object = objectAt(withValueAt(decoded.object, path, change(fieldAt(decoded.object, path))));
    const value = encodeEdit(decoded, renderJson({ ...decoded, object }), 'json');
    const { conflicts } = await store.writeTogether([{ key, value, expectedModRevision: current.modRevision }]);
    if (conflicts.length === 0) {
      return;
    }
  }
  throw new Error(`${name} changed during each of ${maxAttempts} attempts.`);
}

/** Returns one field of a stored object. */
export async function readField(store: EtcdStore, name: string, ...path: FieldPath): Promise<JsonValue | undefined> {
  const found = await store.get(bytesFromText(name));
  return found && fieldAt(decodeValue(found.key, found.value).object, path);
}
