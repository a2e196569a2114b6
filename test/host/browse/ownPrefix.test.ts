import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { keyText } from '#core/keyspace/keyText';
import { commands } from '#manifest/commands';
import { settings } from '#manifest/ids';
import { startEtcd } from '#test/support/etcd/startEtcd';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { snapshotEntry } from '#vscode/backups/snapshotEntry';
import { answering, scriptDialogs } from '../scriptedDialogs';
import { startTestCluster, type TestCluster } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

const bytes = bytesFromText;
const objects = (prefix: string) => ({
  [`${prefix}/configmaps/shop/a`]: { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', namespace: 'shop' } },
  [`${prefix}/leases/shop/a`]: { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name: 'a' } },
  [`${prefix}/namespaces/shop`]: { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } },
});

describe('Kubernetes under its own prefix', function () {
  this.timeout(60_000);
  let cluster: TestCluster;
  let directory: string;
  let connectionId: string;

  before(async () => {
    cluster = await startTestCluster();
    directory = temporaryFolder();
    const stored = { ...objects('/tenant-a'), ...objects('/tenant-b'), '/app/pods/shop/a': {} };
    for (const [key, object] of Object.entries(stored)) {
      await cluster.put(key, JSON.stringify(object));
    }
    // The search for API servers that follows a connection can have seen only the first keys.
    await vscode.commands.executeCommand(commands.disconnect, { connectionId: 'writable' });
    await untilConnected('writable');
    const path = join(directory, 'tenants.db');
    await cluster.etcd.etcdctl(['snapshot', 'save', path]);
    connectionId = snapshotEntry(path, []).id;
    assert.equal(await vscode.commands.executeCommand(commands.openSnapshot, vscode.Uri.file(path)), true);
  });
  after(async () => {
    await vscode.commands.executeCommand(commands.closeSnapshot, { connectionId });
    await cluster?.stop();
  });

  const namespace = () => ({ connectionId, key: bytes('/tenant-a/namespaces/shop') });

  it('exports a namespace with its objects, but not those of a different tenant', async () => {
    const file = join(directory, 'shop.yaml');
    const endScript = scriptDialogs({ save: file });
    try {
      await vscode.commands.executeCommand(commands.exportManifests, namespace());
    } finally {
      endScript();
    }
    const kinds = [...(await readFile(file, 'utf8')).matchAll(/^kind: (\w+)$/gm)].map(([, kind]) => kind);
    assert.deepEqual(kinds, ['Namespace', 'ConfigMap']);
  });

  it('warns before its keys are deleted, but not for keys that only resemble them', async function () {
    const detailOf = async (key: string) => {
      const deletion = () =>
        vscode.commands.executeCommand(commands.deleteKey, { connectionId: 'writable', key: bytes(key) });
      return (await answering(this, [undefined], async () => deletion())).dialogs[0]?.detail ?? '';
    };
    assert.match(await detailOf('/tenant-a/configmaps/shop/a'), /bypasses the API server/);
    assert.doesNotMatch(await detailOf('/app/pods/shop/a'), /API server/);
  });

  it('changes nothing about the same keys in a cluster that has no such API server', async function () {
    const key = '/tenant-a/configmaps/shop/a';
    const other = await startEtcd();
    const setting = vscode.workspace.getConfiguration(settings.section).get<object[]>(settings.connections) ?? [];
    try {
      await other.etcdctl(['put', key, 'no object']);
      await setConnections([...setting, { id: 'other', name: 'Other', endpoints: other.endpoints }]);
      await untilConnected('other');
      const deletion = async () =>
        vscode.commands.executeCommand(commands.deleteKey, { connectionId: 'other', key: bytes(key) });
      const [dialog] = (await answering(this, [undefined], deletion)).dialogs;
      assert.match(dialog?.detail ?? '', /^Connection: Other/m);
      assert.doesNotMatch(dialog?.detail ?? '', /API server/);
    } finally {
      await setConnections(setting);
      await other.stop();
    }
  });

  it('restores a namespace with everything in it', async function () {
    const { store } = cluster;
    await store.deletePrefix(bytes('/tenant-'));
    const endScript = scriptDialogs({
      pick: async (items: readonly vscode.QuickPickItem[]) => items.find(({ label }) => label === 'Writable'),
    });
    try {
      const { dialogs } = await answering(this, ['Restore 2 Keys'], async () =>
        vscode.commands.executeCommand(commands.restoreFrom, namespace()),
      );
      const detail = dialogs[0]?.detail ?? '';
      assert.match(detail, /^Not restored, because Kubernetes updates them itself: 1 key\.$/m);
      assert.match(detail, /bypassing the API server/);
    } finally {
      endScript();
    }
    const { keyValues } = await store.range(prefixRange(bytes('/tenant-')));
    assert.deepEqual(
      keyValues.map(({ key }) => keyText(key)),
      ['/tenant-a/configmaps/shop/a', '/tenant-a/namespaces/shop'],
    );
  });
});
