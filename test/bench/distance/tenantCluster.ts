/**
 * Makes the state of a cluster with about 7,000 keys and a busy history, on a real control plane. That takes several
 * minutes, so its snapshot stays in the cache.
 */

import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { cachedDirectory } from '#test/support/cache';
import type { ApiClient } from '#test/support/controlPlane/apiClient';
import { startControlPlane } from '#test/support/controlPlane/startControlPlane';

const tenants = Array.from({ length: 42 }, (_, index) => `tenant-${index}`);
const applications = ['web', 'api', 'worker', 'cache', 'search', 'mailer', 'billing', 'reports'];
const replicas = 4;
const maxSettlingSeconds = 600;

/** Returns the path of the snapshot. In each tenant, `web` has a new image. In `tenant-0`, its Pods crash. */
export async function findTenantSnapshot(): Promise<string> {
  const folder = await cachedDirectory('bench/tenants-1', async directory => {
    const plane = await startControlPlane({ givesAddresses: true });
    try {
      const { api, etcd } = plane;
      const capacity = { cpu: '4000', memory: '8000Gi', pods: '4000' };
      await api.patch('/api/v1/nodes/worker/status', { status: { capacity, allocatable: capacity } });
      await createTenants(api, tenants.slice(0, tenants.length / 2));
      await etcd.etcdctl(['compact', String(JSON.parse(await etcd.etcdctl(['get', '/', '-w=json'])).header.revision)]);
      await createTenants(api, tenants.slice(tenants.length / 2));
      await changeTenants(api);
      await crashPods(api, 'tenant-0', 'web');
      await etcd.etcdctl(['snapshot', 'save', join(directory, 'snapshot.db')]);
    } finally {
      await plane.stop();
    }
  });
  return join(folder, 'snapshot.db');
}

async function createTenants(api: ApiClient, names: readonly string[]): Promise<void> {
  for (const namespace of names) {
    await api.create('/api/v1/namespaces', { metadata: { name: namespace } });
    await Promise.all(applications.map(name => createApplication(api, namespace, name)));
  }
  await untilSettled(api);
}

async function createApplication(api: ApiClient, namespace: string, name: string): Promise<void> {
  const metadata = { name, labels: { app: name, team: namespace } };
  const core = `/api/v1/namespaces/${namespace}`;
  const settings = Array.from({ length: 30 }, (_, index) => `setting-${index}: ${namespace}-${name}-${index}`);
  await api.create(`${core}/configmaps?fieldManager=helm`, { metadata, data: { 'app.yaml': settings.join('\n') } });
  await api.create(`${core}/secrets?fieldManager=helm`, { metadata, stringData: { token: 'only-for-tests' } });
  await api.create(`${core}/services?fieldManager=helm`, {
    metadata,
    spec: { selector: { app: name }, ports: [{ port: 80, targetPort: 8080 }] },
  });
  await api.create(`/apis/apps/v1/namespaces/${namespace}/deployments?fieldManager=helm`, {
    metadata,
    spec: { replicas, selector: { matchLabels: { app: name } }, template: podTemplate(name, '1.27') },
  });
}

function podTemplate(name: string, version: string) {
  const container = {
    name,
    image: name === 'web' ? `nginx:${version}` : `example.com/${name}:${version}`,
    ports: [{ containerPort: 8080 }],
    envFrom: [{ configMapRef: { name } }, { secretRef: { name } }],
    resources: { requests: { cpu: '100m', memory: '128Mi' }, limits: { memory: '256Mi' } },
    readinessProbe: { httpGet: { path: '/ready', port: 8080 } },
  };
  return { metadata: { labels: { app: name } }, spec: { containers: [container] } };
}

async function changeTenants(api: ApiClient): Promise<void> {
  for (const namespace of tenants) {
    const deployments = `/apis/apps/v1/namespaces/${namespace}/deployments`;
    await api.patch(`${deployments}/web?fieldManager=kubectl-set`, { spec: { template: podTemplate('web', '1.28') } });
    await api.patch(`${deployments}/api?fieldManager=kubectl-scale`, { spec: { replicas: replicas + 1 } });
    await api.patch(`/api/v1/namespaces/${namespace}/configmaps/cache?fieldManager=kubectl-edit`, {
      data: { size: '2Gi' },
    });
    await api.delete(`${deployments}/reports`);
    await api.delete(`/api/v1/namespaces/${namespace}/configmaps/reports`);
  }
  for (const namespace of tenants.slice(-2)) {
    await api.delete(`/api/v1/namespaces/${namespace}`);
  }
  await untilSettled(api);
}

async function crashPods(api: ApiClient, namespace: string, name: string): Promise<void> {
  const pods = `/api/v1/namespaces/${namespace}/pods`;
  const container = { name, image: 'nginx:1.28', imageID: '', ready: false, restartCount: 5 };
  const state = { waiting: { reason: 'CrashLoopBackOff' } };
  const conditions = [{ type: 'Ready', status: 'False', lastTransitionTime: new Date() }];
  for (const pod of await api.list(`${pods}?labelSelector=app=${name}`)) {
    const status = { conditions, containerStatuses: [{ ...container, state }] };
    await api.patch(`${pods}/${pod.metadata.name}/status`, { status });
  }
  await untilSettled(api);
}

/** Waits until the controllers have not changed a Pod for ten seconds. */
async function untilSettled(api: ApiClient): Promise<void> {
  let previous = '';
  for (let seconds = 0; seconds < maxSettlingSeconds; seconds += 10) {
    const state = JSON.stringify(await api.list('/api/v1/pods'));
    if (state === previous) {
      return;
    }
    previous = state;
    await sleep(10_000);
  }
  throw new Error(`The Pods still change after ${maxSettlingSeconds} seconds.`);
}
