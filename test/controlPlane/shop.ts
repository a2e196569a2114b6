/** A small application: a Deployment with a Service, and a StatefulSet that owns its volume claims and a Secret. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import type { ApiClient } from '#test/support/controlPlane/apiClient';
import { eventually } from '#test/support/eventually';

const replicas = 2;
const password = Buffer.from('correct horse').toString('base64');

export type ShopState = Awaited<ReturnType<typeof shopState>>;

export async function createShop(api: ApiClient, namespace: string): Promise<void> {
  const core = `/api/v1/namespaces/${namespace}`;
  const apps = `/apis/apps/v1/namespaces/${namespace}`;
  const storage = { storageClassName: namespace, accessModes: ['ReadWriteOnce'] };
  await api.create('/api/v1/namespaces', { metadata: { name: namespace } });
  for (let index = 0; index < replicas; index++) {
    const name = `${namespace}-${index}`;
    await api.create('/api/v1/persistentvolumes', {
      metadata: { name },
      spec: {
        ...storage,
        capacity: { storage: '1Gi' },
        persistentVolumeReclaimPolicy: 'Retain',
        hostPath: { path: `/data/${name}` },
      },
    });
  }
  await api.create(`${apps}/deployments`, { metadata: { name: 'web' }, spec: workload('web') });
  await api.create(`${core}/services`, {
    metadata: { name: 'web' },
    spec: { selector: { app: 'web' }, ports: [{ port: 80 }] },
  });
  const { metadata } = await api.create(`${apps}/statefulsets`, {
    metadata: { name: 'database' },
    spec: {
      ...workload('database'),
      podManagementPolicy: 'Parallel',
      persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' },
      volumeClaimTemplates: [
        { metadata: { name: 'data' }, spec: { ...storage, resources: { requests: { storage: '1Gi' } } } },
      ],
    },
  });
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'database', uid: metadata.uid }];
  await api.create(`${core}/secrets`, { metadata: { name: 'password', ownerReferences }, data: { password } });
}

function workload(app: string): object {
  const template = { metadata: { labels: { app } }, spec: { containers: [{ name: app, image: `${app}:1` }] } };
  return { replicas, selector: { matchLabels: { app } }, template };
}

/**
 * Returns what the users of the application depend on, without what is different after a restore: uids and the names of
 * Pods.
 */
export async function shopState(api: ApiClient, namespace: string) {
  const core = `/api/v1/namespaces/${namespace}`;
  const live = async (path: string) => (await api.list(path)).filter(({ metadata }) => !metadata.deletionTimestamp);
  const claims = await live(`${core}/persistentvolumeclaims`);
  const volumes = (await live('/api/v1/persistentvolumes')).filter(({ spec }) => spec?.storageClassName === namespace);
  return {
    phase: (await api.get(core))?.status?.phase,
    pods: (await live(`${core}/pods`)).map(
      ({ metadata, status }) => `${metadata.name.replace(/^web-.*/, 'web')} ${status?.phase}`,
    ),
    readyDatabases: (await api.get(`/apis/apps/v1/namespaces/${namespace}/statefulsets/database`))?.status
      ?.readyReplicas,
    claims: claims.map(({ metadata, spec, status }) => ({
      name: metadata.name,
      volume: spec?.volumeName,
      phase: status?.phase,
    })),
    volumes: volumes.map(({ status }) => status?.phase),
    address: (await api.get(`${core}/services/web`))?.spec?.clusterIP,
    password: (await api.get(`${core}/secrets/password`))?.data?.password,
  };
}

/** Returns the uids of the claims and Secrets that are not being deleted. */
export async function ownedUids(api: ApiClient, namespace: string): Promise<readonly string[]> {
  const core = `/api/v1/namespaces/${namespace}`;
  const objects = [...(await api.list(`${core}/persistentvolumeclaims`)), ...(await api.list(`${core}/secrets`))];
  return objects.filter(({ metadata }) => !metadata.deletionTimestamp).map(({ metadata }) => metadata.uid);
}

/** Returns the state as soon as all Pods run and all volumes are bound. */
export function runningShop(api: ApiClient, namespace: string): Promise<ShopState> {
  return eventually(`the application in ${namespace} to run`, async () => {
    const state = await shopState(api, namespace);
    assert.deepEqual(
      { ...state, claims: state.claims.map(({ phase }) => phase), address: typeof state.address },
      {
        phase: 'Active',
        pods: ['database-0 Running', 'database-1 Running', 'web Running', 'web Running'],
        readyDatabases: replicas,
        claims: ['Bound', 'Bound'],
        volumes: ['Bound', 'Bound'],
        address: 'string',
        password,
      },
    );
    return state;
  });
}

/**
 * Waits until the garbage collector has deleted a new object whose owner does not exist. It has seen all earlier ones
 * by then.
 */
export async function waitForGarbageCollector(api: ApiClient): Promise<void> {
  const configMaps = '/api/v1/namespaces/default/configmaps';
  const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'missing', uid: randomUUID() }];
  await api.create(configMaps, { metadata: { name: 'orphan', ownerReferences } });
  await eventually('the garbage collector', async () => assert.equal(await api.get(`${configMaps}/orphan`), undefined));
}
