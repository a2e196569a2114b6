/** A small production cluster of a made-up shop: three members with mutual TLS, and encryption that was turned on late. */
import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openEtcd } from '#core/etcd/openEtcd';
import { writeApplicationKeys } from '../demo/applicationKeys';
import { eventually } from '../eventually';
import { temporaryFolder } from '../temporaryFolder';
import type { ApiClient } from './apiClient';
import { type ControlPlane, startControlPlane } from './startControlPlane';

export interface Shop {
  readonly plane: ControlPlane;
  /** An entry of the setting `etcdscope.connections`. */
  readonly connection: object;
  /** Changes the image of a Deployment in `shop`, as kubectl does, and waits for the rollout. */
  rollOut(name: string, version: string): Promise<void>;
}

const workloads = {
  shop: { cart: 2, catalog: 2, checkout: 3, web: 3 },
  payments: { gateway: 2, ledger: 1 },
  monitoring: { grafana: 1, prometheus: 1 },
};
const plaintextSecrets = ['shop/registry-login', 'payments/stripe-api-key', 'monitoring/grafana-admin'];
const encryptedSecrets = Object.entries(workloads).flatMap(([namespace, replicas]) =>
  Object.keys(replicas).flatMap(name => [`${namespace}/${name}-tls`, `${namespace}/${name}-database`]),
);

/** @throws {UnavailableError} */
export async function startShop(): Promise<Shop> {
  const folder = temporaryFolder();
  const encryptionConfiguration = join(folder, 'encryption.json');
  const identity = { identity: {} };
  const writeProviders = (...providers: readonly object[]) => {
    const header = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration' };
    const resources = [{ resources: ['secrets'], providers }];
    return writeFile(encryptionConfiguration, JSON.stringify({ ...header, resources }));
  };
  await writeProviders(identity);
  const plane = await startControlPlane({
    givesAddresses: true,
    encryptionConfiguration,
    etcdOptions: { members: 3, names: ['cp-1', 'cp-2', 'cp-3'], tls: 'mutual', arguments: ['--unsafe-no-fsync=false'] },
  });
  try {
    const { api } = plane;
    await createWorkloads(api);
    await createSecrets(api, plaintextSecrets);
    const keys = [{ name: 'key-2027', secret: randomBytes(32).toString('base64') }];
    await plane.whileStopped(() => writeProviders({ secretbox: { keys } }, identity));
    await createSecrets(api, encryptedSecrets);
    const tls = await fillApplicationKeys(plane, folder);
    const connection = { id: 'shop', name: 'shop-prod', endpoints: plane.etcd.endpoints, tls, connectOnStart: true };
    return { plane, connection, rollOut: (name, version) => rollOut(api, name, version) };
  } catch (error) {
    await plane.stop();
    throw error;
  }
}

function describeContainer(name: string, version: string): object {
  return {
    name,
    image: `ghcr.io/acme/${name}:${version}`,
    ports: [{ containerPort: 8080 }],
    envFrom: [{ configMapRef: { name: `${name}-config` } }],
    resources: { requests: { cpu: '250m', memory: '256Mi' } },
  };
}

async function createWorkloads(api: ApiClient): Promise<void> {
  const manager = '?fieldManager=argocd-controller';
  for (const [namespace, replicasByName] of Object.entries(workloads)) {
    await api.create('/api/v1/namespaces', { metadata: { name: namespace } });
    for (const [name, replicas] of Object.entries(replicasByName)) {
      const labels = { app: name };
      await api.create(`/api/v1/namespaces/${namespace}/configmaps${manager}`, {
        metadata: { name: `${name}-config` },
        data: { LOG_LEVEL: 'info' },
      });
      await api.create(`/api/v1/namespaces/${namespace}/services${manager}`, {
        metadata: { name },
        spec: { selector: labels, ports: [{ port: 80, targetPort: 8080 }] },
      });
      const template = { metadata: { labels }, spec: { containers: [describeContainer(name, '2.4.0')] } };
      await api.create(`/apis/apps/v1/namespaces/${namespace}/deployments${manager}`, {
        metadata: { name, labels },
        spec: { replicas, selector: { matchLabels: labels }, template },
      });
    }
  }
}

async function createSecrets(api: ApiClient, names: readonly string[]): Promise<void> {
  for (const [namespace, name] of names.map(each => each.split('/'))) {
    const data = { token: randomBytes(24).toString('base64') };
    await api.create(`/api/v1/namespaces/${namespace}/secrets`, { metadata: { name }, data });
  }
}

/** Returns the field `tls` of a connection. */
async function fillApplicationKeys({ etcd }: ControlPlane, folder: string): Promise<object> {
  const { ca = '', client = { certificate: '', key: '' } } = etcd.certificates ?? {};
  const store = await openEtcd({ endpoints: etcd.endpoints, tls: { ca, ...client } });
  await writeApplicationKeys(store).finally(() => store.close());
  const files = { caFile: ca, certificateFile: client.certificate, keyFile: client.key };
  for (const [name, content] of Object.entries(files)) {
    await writeFile(join(folder, name), content, { mode: 0o600 });
  }
  return Object.fromEntries(Object.keys(files).map(name => [name, join(folder, name)]));
}

async function rollOut(api: ApiClient, name: string, version: string): Promise<void> {
  const spec = { template: { spec: { containers: [describeContainer(name, version)] } } };
  await api.patch(`/apis/apps/v1/namespaces/shop/deployments/${name}?fieldManager=kubectl-set`, { spec });
  await eventually(`the rollout of ${name}`, async () => {
    const pods = await api.list(`/api/v1/namespaces/shop/pods?labelSelector=app=${name}`);
    const isNew = ({ spec, status }: (typeof pods)[number]) =>
      JSON.stringify(spec).includes(`:${version}"`) && status?.phase === 'Running';
    return pods.length > 0 && pods.every(isNew);
  });
}
