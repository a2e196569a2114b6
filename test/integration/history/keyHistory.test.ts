import assert from 'node:assert/strict';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { openWriteAheadLog } from '#core/wal/openWriteAheadLog';
import { runCommandLine } from '#test/support/commandLine';
import { withEtcd } from '#test/support/etcd/index';
import { sourceOver } from '#test/support/sources';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { readWholeTimeline } from './readWholeTimeline';

const key = bytesFromText('/app/flag');
const kubeSystem = bytesFromText('/registry/namespaces/kube-system');
const namespace = (uid: string) =>
  bytesFromText(JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'kube-system', uid } }));

describe('the history of a key in several sources', function () {
  this.timeout(60_000);

  it('does not date a deletion by the creation time of the object that was restored after it', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      const name = '/registry/configmaps/shop/web';
      const metadata = {
        name: 'web',
        namespace: 'shop',
        managedFields: [{ manager: 'helm', time: '2020-01-02T03:04:05Z' }],
      };
      const value = bytesFromText(JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata }));
      await store.put(bytesFromText(name), value);
      await store.delete(bytesFromText(name));
      await store.put(bytesFromText(name), value);
      const { stdout } = await runCommandLine(['history', name, `--endpoints=${etcd.endpoints}`]);
      assert.match(stdout, /2020-01-02.*new ConfigMap/);
      assert.doesNotMatch(/^.*deleted$/m.exec(stdout)?.[0] ?? assert.fail(stdout), /2020/);
    }));

  it('says what a compaction has hidden, and names no writer for the sum of the writes since a backup', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      const name = '/registry/configmaps/shop/web';
      const write = (manager: string, color: string) => {
        const metadata = {
          name: 'web',
          namespace: 'shop',
          managedFields: [{ manager, time: new Date().toISOString() }],
        };
        return store.put(
          bytesFromText(name),
          bytesFromText(JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { color } })),
        );
      };
      const folder = temporaryFolder();
      const backup = join(folder, 'backup.db');
      await store.put(kubeSystem, namespace('one'));
      await write('helm', 'red');
      await etcd.etcdctl(['snapshot', 'save', backup]);
      await write('kubectl', 'blue');
      await write('bystander', 'blue');
      await etcd.etcdctl(['compact', '5']);
      await write('argocd', 'green');
      const history = async (...options: string[]) =>
        (await runCommandLine(['history', name, ...options, `--endpoints=${etcd.endpoints}`])).stdout;
      const stdout = await history('--from', backup);
      await etcd.etcdctl(['del', name]);
      await store.put(kubeSystem, namespace('one'));
      await etcd.etcdctl(['compact', '8']);
      const deleted = await history();
      assert.match(await history('--from', backup), /does not have the key/);
      await write('helm', 'red');
      const recreated = await history('--from', backup);
      assert.match(deleted, /If the key was deleted, a backup/);
      assert.match(recreated, /If the key existed before this creation/);
      assert.match(recreated, /deleted and created again/);
      assert.match(stdout, /argocd +data.color.*green\n.*in several writes: data.color.*red.*blue/);
      assert.doesNotMatch(stdout, /bystander/);
    }));

  it('does not name the first creator of an object for its restore', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      const put = (name: string, object: object) =>
        store.put(bytesFromText(name), bytesFromText(JSON.stringify(object)));
      const renew = () =>
        put('/registry/leases/kube-node-lease/a', {
          apiVersion: 'coordination.k8s.io/v1',
          kind: 'Lease',
          spec: { renewTime: new Date().toISOString() },
        });
      for (const [name, seconds, writer] of [
        ['new', 0, /helm/],
        ['restored', 120, /not recorded/],
      ] as const) {
        const time = new Date(Date.now() - seconds * 1000).toISOString();
        const metadata = { name, creationTimestamp: time, managedFields: [{ manager: 'helm', time }] };
        await renew();
        await put(`/registry/configmaps/shop/${name}`, { apiVersion: 'v1', kind: 'ConfigMap', metadata });
        await renew();
        assert.match((await runCommandLine(['history', `cm/${name}`, `--endpoints=${etcd.endpoints}`])).stdout, writer);
      }
    }));

  it('continues in the log of a member where the cluster was compacted, but not in that of a different cluster', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      await store.put(kubeSystem, namespace('one'));
      for (const value of ['1', '2', '3']) {
        await store.put(key, bytesFromText(value));
      }
      await etcd.etcdctl(['compact', '5']);
      const folder = temporaryFolder();
      await cp(etcd.members[0]?.dataDirectory ?? '', folder, { recursive: true });
      const log = await openWriteAheadLog(folder);
      const named = (id: string) => ({ id, name: id, endpoints: [] });
      const files = [sourceOver(log, named('log'))];
      const sources = async () => {
        const { rows } = await readWholeTimeline(sourceOver(store, named('cluster')), { key }, files);
        return rows.map(({ written, connectionId }) => `${written.modRevision} ${connectionId}`).reverse();
      };
      assert.deepEqual(await sources(), ['3 log', '4 log', '5 cluster']);
      await store.put(kubeSystem, namespace('two'));
      assert.deepEqual(await sources(), ['5 cluster']);
      await log.close();
    }));
});
