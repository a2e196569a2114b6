import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual, promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { type JsonObject, objectAt, textAt, withValueAt } from '#core/formats/json';
import { readKey } from '#core/keyspace/readKey';
import { runCommandLine } from '#test/support/commandLine';
import { asStored, compressedRecording, isFrame, replayWrites } from '#test/support/compressedCluster';
import { findKubectl } from '#test/support/controlPlane/findKubernetes';
import { type ControlPlane, startControlPlane } from '#test/support/controlPlane/startControlPlane';
import { startEtcd } from '#test/support/etcd/index';
import { startKmsPlugin, type TestKmsPlugin } from '#test/support/kmsPlugin';
import { readCells } from '#test/support/kubectlTables';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { customResources, encryptionText, startCompressedShop } from './compressedShop';
import { runningShop } from './shop';

/** The resources of the namespace whose objects people edit, with their directories in etcd. */
const editedResources: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    ['pods', 'deployments', 'replicasets', 'statefulsets', 'daemonsets', 'jobs', 'cronjobs'].map(name => [name, name]),
  ),
  ...Object.fromEntries(
    ['configmaps', 'secrets', 'serviceaccounts', 'persistentvolumeclaims', 'networkpolicies', 'roles'].map(name => [
      name,
      name,
    ]),
  ),
  services: 'services/specs',
  ingresses: 'ingress',
  ...Object.fromEntries(customResources.map(name => [`${name}.example.com`, `example.com/${name}`])),
};
const resources: Readonly<Record<string, string>> = {
  ...editedResources,
  nodes: 'minions',
  namespaces: 'namespaces',
  persistentvolumes: 'persistentvolumes',
  endpointslices: 'endpointslices',
  controllerrevisions: 'controllerrevisions',
  priorityclasses: 'priorityclasses',
  events: 'events',
};

/** Fails with the score, and with the first cases that are wrong. */
function assertAllRight(wrong: readonly string[], total: number): void {
  assert.ok(total > 0);
  assert.equal(wrong.length, 0, `${total - wrong.length} of ${total} are right.\n${wrong.slice(0, 8).join('\n')}`);
}

describe('the objects that an API server of Kubernetes 1.38 has compressed @newKubernetes', function () {
  this.timeout(900_000);
  let folder: string;
  let encryption: string;
  let plugin: TestKmsPlugin;
  let plane: ControlPlane;
  let store: EtcdStore;
  let backup: string;
  /** What kubectl has printed, by the key. */
  let objects: ReadonlyMap<string, JsonObject>;

  async function kubectl({ kubeconfig }: ControlPlane, ...words: string[]): Promise<string> {
    const options = { env: { KUBECONFIG: kubeconfig, HOME: folder }, maxBuffer: 2 ** 26 };
    return (await promisify(execFile)(await findKubectl('1.38'), words, options)).stdout;
  }

  async function listObjects(from: ControlPlane, directories = resources): Promise<ReadonlyMap<string, JsonObject>> {
    const found = new Map<string, JsonObject>();
    for (const [resource, directory] of Object.entries(directories)) {
      const { items } = JSON.parse(await kubectl(from, 'get', resource, '-A', '-ojson', '--show-managed-fields'));
      for (const item of items) {
        const { namespace, name } = item.metadata;
        found.set(['/registry', directory, namespace, name].filter(Boolean).join('/'), item);
      }
    }
    return found;
  }

  async function run({ etcd }: ControlPlane, ...words: string[]) {
    const settings = join(folder, 'settings.json');
    const keys = { encryptionConfigurationFile: encryption, kmsPlugins: { vault: plugin.socket } };
    const connection = { id: 'shop', name: 'shop', endpoints: etcd.endpoints, ...keys };
    await writeFile(settings, JSON.stringify({ 'etcdscope.connections': [connection] }));
    return runCommandLine([...words, '--settings', settings, '--connection', 'shop']);
  }

  async function record(): Promise<void> {
    const includes = (key: string) =>
      /\/shop\b|^\/registry\/(minions|namespaces|apiextensions\.k8s\.io)\//.test(key) && !/vaults|ingress/.test(key);
    const etcd = await startEtcd({});
    const copy = await openEtcd({ endpoints: etcd.endpoints });
    try {
      await replayWrites(store, copy, { includes });
      await etcd.etcdctl(['defrag']);
      await etcd.etcdctl(['snapshot', 'save', compressedRecording.snapshot]);
    } finally {
      copy.close();
      await etcd.stop();
    }
    await writeFile(compressedRecording.snapshot, gzipSync(await readFile(compressedRecording.snapshot)));
    const recorded = Object.fromEntries([...objects].filter(([key]) => includes(key)));
    await writeFile(compressedRecording.truth, gzipSync(JSON.stringify(recorded)));
    await writeFile(compressedRecording.encryption, encryptionText());
  }

  before(async () => {
    folder = temporaryFolder();
    encryption = join(folder, 'encryption.json');
    plugin = await startKmsPlugin(join(folder, 'kms.sock'));
    plane = await startCompressedShop(encryption, plugin.socket);
    store = await openEtcd({ endpoints: plane.etcd.endpoints });
    objects = await listObjects(plane);
    backup = join(folder, 'backup.db');
    await plane.etcd.etcdctl(['snapshot', 'save', backup]);
    if (process.env.ETCDSCOPE_UPDATE) {
      await record();
    }
  });
  after(async () => {
    store?.close();
    await plane?.stop();
    await plugin?.stop();
  });

  it('are stored in frames, or with each kind of encryption', async () => {
    const beginnings = new Set<string>();
    for (const key of objects.keys()) {
      const { value = Uint8Array.of() } = (await readKey(store, bytesFromText(key))) ?? {};
      beginnings.add(isFrame(value) ? 'frame' : (Buffer.from(value).toString().split(':')[2] ?? key));
    }
    assert.deepEqual([...beginnings].sort(), ['aescbc', 'aesgcm', 'frame', 'kms', 'secretbox']);
  });

  it('are printed as kubectl prints them', async () => {
    const wrong: string[] = [];
    for (const [key, object] of objects) {
      const { code, stdout } = await run(plane, 'get', key, '-o', 'json', '--show-managed-fields');
      if (code !== 0 || !isDeepStrictEqual(asStored(JSON.parse(stdout)), asStored(object))) {
        wrong.push(key);
      }
    }
    assertAllRight(wrong, objects.size);
  });

  it('are listed in the tables of kubectl', async () => {
    const tables = ['pods', 'deployments', 'replicasets', 'statefulsets', 'daemonsets', 'jobs', 'cronjobs', 'services'];
    tables.push('nodes', 'configmaps', 'secrets', 'ingresses', 'persistentvolumeclaims', ...customResources);
    const wrong: string[] = [];
    for (const table of tables) {
      const { stdout } = await run(plane, 'get', table, '-n', 'shop');
      if (!isDeepStrictEqual(readCells(stdout), readCells(await kubectl(plane, 'get', table, '-n', 'shop')))) {
        wrong.push(stdout);
      }
    }
    assertAllRight(wrong, tables.length);
  });

  it('are read by the API server after an edit and a restart', async () => {
    const edited = [...(await listObjects(plane, editedResources))].filter(([key]) => key.includes('/shop/'));
    const path = ['metadata', 'annotations', 'example.com/note'];
    const file = join(folder, 'edited.json');
    const refusals = new Map<string, string>();
    await plane.whileStopped(async () => {
      for (const [key] of edited) {
        const { code, stdout } = await run(plane, 'get', key, '-o', 'json');
        await writeFile(file, code === 0 ? JSON.stringify(withValueAt(JSON.parse(stdout), path, 'edited')) : '{}');
        const put = await run(plane, 'put', key, '--file', file, '--yes');
        refusals.set(key, put.stdout + put.stderr);
      }
    });
    const read = await listObjects(plane, editedResources);
    const content = ({ metadata, status: _, ...rest }: JsonObject) => ({ ...rest, uid: textAt(metadata, 'uid') });
    const wrong = edited.filter(([key, before]) => {
      const after = objectAt(read.get(key));
      return textAt(after, ...path) !== 'edited' || !isDeepStrictEqual(content(after), content(before));
    });
    assertAllRight(
      wrong.map(([key]) => `${key}: ${refusals.get(key)}`),
      edited.length,
    );
  });

  it('are compressed again by the next write of the API server', async () => {
    const key = bytesFromText('/registry/roles/shop/main');
    assert.equal(isFrame((await readKey(store, key))?.value), false);
    await plane.api.patch('/apis/rbac.authorization.k8s.io/v1/namespaces/shop/roles/main', {});
    assert.equal(isFrame((await readKey(store, key))?.value), true);
  });

  it('return from a backup after their namespace was deleted', async () => {
    const before = await runningShop(plane.api, 'shop');
    await kubectl(plane, 'delete', 'namespace', 'shop');
    const words = ['restore', 'namespace/shop', '--from', backup, '--wait', '0', '--yes', '--confirm', 'shop'];
    const { stdout, stderr } = await run(plane, ...words);
    assert.match(stdout, /Wrote (\d+) of \1 keys/, stdout + stderr);
    assert.deepEqual(await runningShop(plane.api, 'shop'), before);
    const names = (found: ReadonlyMap<string, JsonObject>) =>
      [...found.keys()].filter(key => /example\.com|\/main$|secrets\/shop/.test(key));
    assert.deepEqual(names(await listObjects(plane)), names(objects));
  });

  describe('in a cluster of Kubernetes 1.34', () => {
    const copied = { cronjobs: 'cronjobs', configmaps: 'configmaps', ingresses: 'ingress', roles: 'roles' };
    const keys = Object.values(copied).map(directory => `/registry/${directory}/shop/main`);
    let old: ControlPlane;
    let oldStore: EtcdStore;

    before(async () => {
      await plane.freeze();
      old = await startControlPlane({ release: '1.34', encryptionConfiguration: encryption });
      await old.freeze();
      await old.api.create('/api/v1/namespaces', { metadata: { name: 'shop' } });
      oldStore = await openEtcd({ endpoints: old.etcd.endpoints });
    });
    after(async () => {
      oldStore?.close();
      await old?.stop();
    });

    for (const command of ['restore', 'import']) {
      it(`can be read after ${command}`, async () => {
        const file = join(folder, 'keys.jsonl');
        const wrong: string[] = [];
        for (const [index, resource] of Object.keys(copied).entries()) {
          const key = keys[index] as string;
          await runCommandLine(['export', key, '--snapshot', backup, '--out', file]);
          const from = ['--from', backup, '--encryption-configuration', encryption, '--wait', '0'];
          const words = command === 'import' ? [file] : [key, ...from];
          const { stdout, stderr } = await run(old, command, ...words, '--yes', '--confirm', 'shop');
          const read = await kubectl(old, 'get', resource, 'main', '-n', 'shop', '-oname').catch(String);
          if (!read.endsWith('/main\n')) {
            wrong.push(`${key}: ${read} ${stdout} ${stderr}`);
          }
          await oldStore.delete(bytesFromText(key));
        }
        assertAllRight(wrong, keys.length);
      });
    }
  });
});
