/** An API server of Kubernetes 1.38 that compresses protobuf, JSON and CBOR, without and inside each kind of encryption. */
import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { presentItems } from '#core/base/collections';
import { recordedPassword } from '#test/support/compressedCluster';
import type { ApiClient } from '#test/support/controlPlane/apiClient';
import { type ControlPlane, startControlPlane } from '#test/support/controlPlane/startControlPlane';
import { eventually, retryWhile } from '#test/support/eventually';
import { createShop, runningShop } from './shop';

const core = '/api/v1/namespaces/shop';
const apps = '/apis/apps/v1/namespaces/shop';

/** A custom resource for each provider. `plains` are not encrypted. */
export const customResources = ['plains', 'cbcs', 'gcms', 'boxes', 'vaults'];

/** @param socket That of the KMS plugin. Without it, its resources are omitted. */
export function encryptionText({ encryptsSecrets = true, socket = '' } = {}): string {
  const local = (provider: string) => {
    const secret = createHash('sha256').update(provider).digest('base64');
    return { [provider]: { keys: [{ name: `${provider}-key`, secret }] } };
  };
  const kms = { kms: { apiVersion: 'v2', name: 'vault', endpoint: `unix://${socket}` } };
  const entry = (provider: object, resources: readonly string[]) => ({
    resources,
    providers: [provider, { identity: {} }],
  });
  const resources = presentItems([
    entry(local('aescbc'), presentItems(['cbcs.example.com', encryptsSecrets && 'secrets'])),
    entry(local('aesgcm'), ['gcms.example.com', 'configmaps']),
    entry(local('secretbox'), ['boxes.example.com', 'cronjobs.batch']),
    socket !== '' && entry(kms, ['vaults.example.com', 'ingresses.networking.k8s.io']),
  ]);
  const configuration = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources };
  return `${JSON.stringify(configuration, undefined, 2)}\n`;
}

/** The smallest size makes the API server also frame objects that DEFLATE cannot shrink. */
const compression = {
  apiVersion: 'apiserver.config.k8s.io/v1alpha1',
  kind: 'StorageCompressionConfiguration',
  compressionResources: [{ resources: ['secrets', '*.*'], algorithm: 'Deflate', minSize: '64' }],
};

/** Resolves when the objects exist and the controllers have stopped. @throws {UnavailableError} */
export async function startCompressedShop(encryptionConfiguration: string, socket: string): Promise<ControlPlane> {
  const compressionFile = join(encryptionConfiguration, '../compression.json');
  await writeFile(compressionFile, JSON.stringify(compression));
  await writeFile(encryptionConfiguration, encryptionText({ encryptsSecrets: false, socket }));
  const apiServerFlags: Record<string, string> = {
    'min-compatibility-version': '1.38',
    'storage-compression-config': compressionFile,
  };
  const plane = await startControlPlane({ release: '1.38', encryptionConfiguration, apiServerFlags });
  try {
    const { api } = plane;
    await createShop(api, 'shop');
    await createSecret(api, 'legacy');
    await defineCustomResources(api);
    await createCustomResources(api, 'json');
    await plane.whileStopped(async () => {
      apiServerFlags['feature-gates'] = 'CBORServingAndStorage=true';
      await writeFile(encryptionConfiguration, encryptionText({ socket }));
    });
    await createSecret(api, 'current');
    await createCustomResources(api, 'cbor');
    await createOtherObjects(api);
    await runningShop(api, 'shop');
    await rollOut(api);
    await plane.freeze();
    return plane;
  } catch (error) {
    await plane.stop();
    throw error;
  }
}

async function createSecret(api: ApiClient, name: string): Promise<void> {
  const stringData = { password: recordedPassword, notes: 'rotate every quarter\n'.repeat(60) };
  await api.create(`${core}/secrets`, { metadata: { name }, stringData });
}

async function defineCustomResources(api: ApiClient): Promise<void> {
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const additionalPrinterColumns = [{ name: 'Size', type: 'integer', jsonPath: '.spec.size' }];
  const versions = [{ name: 'v1', served: true, storage: true, schema, additionalPrinterColumns }];
  for (const plural of customResources) {
    await api.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
      metadata: { name: `${plural}.example.com` },
      spec: { group: 'example.com', scope: 'Namespaced', names: { plural, kind: kindOf(plural) }, versions },
    });
  }
}

function kindOf(plural: string): string {
  return `${plural.charAt(0).toUpperCase()}${plural.slice(1).replace(/e?s$/, '')}`;
}

async function createCustomResources(api: ApiClient, name: string): Promise<void> {
  const routes = Array.from({ length: 30 }, (_, index) => ({ path: `/route/${index}`, backend: 'marmalade' }));
  for (const plural of customResources) {
    const path = `/apis/example.com/v1/namespaces/shop/${plural}`;
    await retryWhile(
      `the definition of ${plural}`,
      () => true,
      () => api.list(path),
    );
    const type = { apiVersion: 'example.com/v1', kind: kindOf(plural) };
    await api.create(path, { ...type, metadata: { name }, spec: { size: 3, routes } });
  }
}

async function createOtherObjects(api: ApiClient): Promise<void> {
  const podTemplate = (app: string, restartPolicy: string) => ({
    metadata: { labels: { app } },
    spec: { restartPolicy, containers: [{ name: app, image: `${app}:1` }] },
  });
  const job = { suspend: true, template: podTemplate('report', 'Never') };
  const backend = { service: { name: 'web', port: { number: 80 } } };
  const objects = {
    [`${core}/configmaps`]: { data: { 'nginx.conf': 'proxy_pass http://marmalade;\n'.repeat(60) } },
    [`${apps}/daemonsets`]: {
      spec: {
        selector: { matchLabels: { app: 'agent' } },
        template: {
          metadata: { labels: { app: 'agent' } },
          spec: { ...podTemplate('agent', 'Always').spec, nodeSelector: { pool: 'none' } },
        },
      },
    },
    '/apis/batch/v1/namespaces/shop/jobs': { spec: job },
    '/apis/batch/v1/namespaces/shop/cronjobs': {
      spec: { schedule: '0 3 * * *', suspend: true, jobTemplate: { spec: job } },
    },
    '/apis/networking.k8s.io/v1/namespaces/shop/ingresses': { spec: { defaultBackend: backend } },
    '/apis/networking.k8s.io/v1/namespaces/shop/networkpolicies': { spec: { podSelector: {} } },
    '/apis/rbac.authorization.k8s.io/v1/namespaces/shop/roles': {
      rules: [{ apiGroups: [''], resources: ['pods'], verbs: ['get'] }],
    },
  };
  for (const [path, object] of Object.entries(objects)) {
    await api.create(path, { metadata: { name: 'main' }, ...object });
  }
}

async function rollOut(api: ApiClient): Promise<void> {
  const spec = { template: { spec: { containers: [{ name: 'web', image: 'web:2' }] } } };
  await api.patch(`${apps}/deployments/web?fieldManager=kubectl-set`, { spec });
  await eventually('the rollout', async () => {
    const pods = await api.list(`${core}/pods?labelSelector=app=web`);
    const { status } = (await api.get(`${apps}/deployments/web`)) ?? {};
    const isNew = pods.every(({ spec }) => JSON.stringify(spec).includes('web:2'));
    return isNew && status?.replicas === 2 && status.availableReplicas === 2 && status.updatedReplicas === 2;
  });
}
