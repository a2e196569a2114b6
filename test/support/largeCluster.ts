/** Makes a large cluster from kubernetes-a, by copying its namespaces under other names of the same length. */

import { createHash } from 'node:crypto';
import { bytesFromText, latin1FromBytes } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { hasEnvelope } from '#core/kubernetes/objectEnvelope';
import { renderYaml } from '#core/kubernetes/renderValue';
import { decodeValue } from '#core/values/decodeValue';
import { type StoredKey, storedKeys } from './kubernetesA';

const namespaces = ['observability', 'payments', 'shop', 'tenant-a'];
/** Real clusters have more Pods for each workload. With these, an object has about 2.6 kB. */
const podEndings = ['a', 'e', 'i', 'o'];
const keysOfTransaction = 100;
const uid = /[0-9a-f]{8}(?=-[0-9a-f]{4}-4)/g;

/** Yields objects without end. References within a namespace stay valid. */
function* objects(): Generator<StoredKey> {
  const stored = storedKeys();
  yield* stored;
  const texts = stored.map(({ key, value }) => [latin1FromBytes(key), latin1FromBytes(value)] as const);
  const contents = namespaces.map(name =>
    texts.filter(([key]) => `${key}/`.includes(`/${name}/`)).flatMap(withMorePods),
  );
  for (let copy = 0; ; copy++) {
    const namespace = namespaces[copy % namespaces.length] as string;
    const name = namespace.slice(0, -3) + copy.toString(36).padStart(3, '0');
    const renamed = (text: string) =>
      Buffer.from(
        text.replaceAll(namespace, name).replace(uid, old => hashOf(old + name)),
        'latin1',
      );
    for (const [key, value] of contents[copy % namespaces.length] ?? []) {
      yield { key: renamed(key), value: renamed(value) };
    }
  }
}

function withMorePods([key, value]: readonly [string, string]): (readonly [string, string])[] {
  const name = key.slice(key.lastIndexOf('/') + 1);
  // The first uid is that of the Pod itself.
  const [own = ''] = value.match(uid) ?? [];
  return key.startsWith('/registry/pods/')
    ? podEndings.map(ending => [
        key.slice(0, -1) + ending,
        value.replaceAll(name, name.slice(0, -1) + ending).replace(own, hashOf(own + ending)),
      ])
    : [[key, value]];
}

function hashOf(text: string): string {
  return createHash('sha1').update(text).digest('hex').slice(0, 8);
}

/** @param hasYaml True to store 4 % of the objects as YAML. */
export async function fillLargeCluster(endpoint: string, count: number, hasYaml: boolean): Promise<void> {
  const store = await openEtcd({ endpoints: [endpoint] });
  const all = objects();
  const next = (_: unknown, index: number) => {
    const { key, value } = all.next().value as StoredKey;
    const isYaml = hasYaml && index % 25 === 0 && hasEnvelope(value);
    return {
      key,
      lease: 0n,
      expectedModRevision: 0n,
      value: isYaml ? bytesFromText(renderYaml(decodeValue(key, value))) : value,
    };
  };
  try {
    for (let written = 0; written < count; written += keysOfTransaction) {
      await store.writeTogether(Array.from({ length: keysOfTransaction }, next));
    }
  } finally {
    store.close();
  }
}
