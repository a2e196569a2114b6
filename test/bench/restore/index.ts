/**
 * How long deleted Kubernetes objects take to return so that controllers keep them, beside plain guarded transactions
 * with the same values: with a revision for each object, as an API server writes them, and with many objects in one
 * revision. The latter is faster, but a controller whose watch is interrupted misses some of them.
 *
 *   npm run bench -- restore [objects]
 *
 * 1,000 objects unless told otherwise: ConfigMaps and Secrets, and Deployments with two ReplicaSets each. The later
 * check is not included.
 */
import { randomUUID } from 'node:crypto';
import { bytesFromText } from '#core/base/bytes';
import { batchesOf } from '#core/base/collections';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { readPastKeys } from '#core/keyspace/readKey';
import { carryOutRestoration, type FormerKey, planRestoration } from '#core/restoration/restoration';
import { findRestoreObstacles } from '#core/restoration/restoreObstacles';
import { applyChanges } from '#core/writes/applyChanges';
import { planChanges } from '#core/writes/changePlan';
import { plainCodec } from '#core/writes/valueCodec';
import { startEtcd } from '#test/support/etcd/index';

const repetitions = 9;
const registry = prefixRange(bytesFromText('/registry/'));

export async function run(args: readonly string[]): Promise<void> {
  const count = Number(args[0] ?? 1000);
  const etcd = await startEtcd();
  const store = await openEtcd({ endpoints: etcd.endpoints });
  try {
    const times = { plain: [] as number[], shared: [] as number[], restoration: [] as number[] };
    const kinds = ['plain', 'shared', 'restoration'] as const;
    for (let repetition = 0; repetition < repetitions; repetition++) {
      for (const kind of repetition % 2 === 0 ? kinds : kinds.toReversed()) {
        const keys = await deletedObjects(store, count);
        const start = performance.now();
        const written = await { plain: writePlainly, shared: writeTogether, restoration: restore }[kind](store, keys);
        times[kind].push(performance.now() - start);
        if (written !== count) {
          throw new Error(`${kind}: ${written} of ${count} objects`);
        }
      }
    }
    const [plain, shared, restoration] = kinds.map(kind => median(times[kind])) as [number, number, number];
    console.log(
      JSON.stringify({
        objects: count,
        etcd: etcd.binaries.version,
        plainMilliseconds: Math.round(plain),
        sharedRevisionsMilliseconds: Math.round(shared),
        restorationMilliseconds: Math.round(restoration),
        ratio: Number((restoration / plain).toFixed(2)),
      }),
    );
  } finally {
    store.close();
    await etcd.stop();
  }
}

async function restore(store: EtcdStore, keys: readonly FormerKey[]): Promise<number> {
  const source = { reader: store, codec: plainCodec };
  const plan = await planRestoration(source, store, keys);
  const { bindings } = await findRestoreObstacles(source, source, plan);
  const { applied } = await carryOutRestoration(source, store, { ...plan, bindings });
  return applied.filter(({ outcome }) => outcome === 'done').length;
}

/** Writes as many objects in one revision as a transaction can have. */
async function writeTogether(store: EtcdStore, keys: readonly FormerKey[]): Promise<number> {
  for (const part of batchesOf(keys, { maxItems: 128, maxSize: 1024 * 1024, sizeOf: ({ key }) => key.length })) {
    const states = (await readPastKeys(store, part)).flatMap(state => (state && state !== 'compacted' ? [state] : []));
    await store.writeTogether(states.map(({ key, value, lease }) => ({ key, value, lease, expectedModRevision: 0n })));
  }
  return keys.length;
}

/** Reads the former values, compares them with the cluster, and writes them. */
async function writePlainly(store: EtcdStore, keys: readonly FormerKey[]): Promise<number> {
  let written = 0;
  for (const part of batchesOf(keys, { maxItems: 64, maxSize: 1024 * 1024, sizeOf: ({ key }) => key.length })) {
    const states = (await readPastKeys(store, part)).flatMap(state => (state && state !== 'compacted' ? [state] : []));
    const plan = await planChanges(store, states);
    const { changes } = await applyChanges(store, plan);
    written += changes.filter(({ outcome }) => outcome === 'done').length;
  }
  return written;
}

/** Writes objects with new uids, and deletes them. */
async function deletedObjects(store: EtcdStore, count: number): Promise<readonly FormerKey[]> {
  await store.deleteRange(registry);
  const objects = Array.from({ length: count }, (_, index) => objectAt(index));
  // The owner of a ReplicaSet is one of the two objects before it.
  for (const [index, { key, object, owner }] of objects.entries()) {
    const { metadata: { name = '', uid = '' } = {} } =
      owner === undefined ? {} : (objects[index - owner]?.object ?? {});
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'Deployment', name, uid, controller: true }];
    const metadata = { ...object.metadata, ...(owner !== undefined && { ownerReferences }) };
    await store.put(bytesFromText(key), bytesFromText(JSON.stringify({ ...object, metadata })));
  }
  const { revision } = await store.range({ ...registry, countOnly: true });
  await store.deleteRange(registry);
  return objects.map(({ key }) => ({ key: bytesFromText(key), revision, expectedModRevision: 0n, lease: 0n }));
}

function objectAt(index: number) {
  const place = index % 10;
  const [directory, kind, owner] = chooseKind(place);
  const apiVersion = place > 6 ? 'apps/v1' : 'v1';
  const metadata = { name: `object-${index}`, namespace: 'shop', uid: randomUUID() };
  const data = { text: 'x'.repeat(2000) };
  return { key: `/registry/${directory}/shop/object-${index}`, object: { apiVersion, kind, metadata, data }, owner };
}

function chooseKind(place: number): readonly [directory: string, kind: string, owner?: number] {
  if (place === 7) {
    return ['deployments', 'Deployment'];
  }
  if (place > 7) {
    return ['replicasets', 'ReplicaSet', place - 7];
  }
  return place > 4 ? ['secrets', 'Secret'] : ['configmaps', 'ConfigMap'];
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0;
}
