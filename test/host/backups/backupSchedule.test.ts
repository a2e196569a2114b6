import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { encodeNew } from '#core/kubernetes/encodeEdit';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { commands } from '#manifest/commands';
import { extensionId } from '#manifest/ids';
import { skip } from '#test/support/skip';
import { acceptUntilEnd } from '../connections/quickInput';
import { scriptDialogs } from '../scriptedDialogs';
import { closeEditors, startTestCluster } from '../testCluster';
import { setConnections } from '../testConnections';

describe('scheduling backups', function () {
  this.timeout(60_000);
  before(async () => {
    await vscode.extensions.getExtension(extensionId)?.activate();
    // Nothing listens there: a cluster that is down can be scheduled as well.
    await setConnections([{ id: 'scheduled', name: 'Scheduled', endpoints: ['http://127.0.0.1:1'] }]);
  });
  after(async () => {
    await closeEditors();
    await setConnections(undefined);
  });

  it('opens the files as unsaved documents, with the instructions in front @packaged', async () => {
    await closeEditors();
    await acceptUntilEnd(vscode.commands.executeCommand(commands.scheduleBackups, { connectionId: 'scheduled' }));
    const untitled = vscode.workspace.textDocuments.filter(({ isUntitled }) => isUntitled);
    assert.deepEqual(untitled.map(({ languageId }) => languageId).sort(), ['ini', 'ini', 'shellscript']);
    const shown = vscode.window.activeTextEditor?.document;
    assert.equal(shown?.languageId, 'shellscript');
    assert.match(shown.getText(), /^set -- http:\/\/127\.0\.0\.1:1$/m);
  });

  it("names the image of the cluster's own etcd pods in a CronJob", async function () {
    if (process.env.ETCDSCOPE_HOST_EXTENSION === 'packaged') {
      skip(this, 'questions can only be answered for an extension under development');
    }
    const image = 'registry.example/etcd:3.5.21-0';
    const cluster = await startTestCluster();
    try {
      // An API server with --etcd-prefix=/custom.
      await cluster.put('/custom/namespaces/kube-system', '{"apiVersion":"v1","kind":"Namespace"}');
      const putPod = async (name: string, containerImage: string, isMirrorPod: boolean) => {
        const annotations = isMirrorPod ? { 'kubernetes.io/config.mirror': 'a' } : {};
        const metadata = { name, namespace: 'kube-system', labels: { component: 'etcd' }, annotations };
        const spec = { containers: [{ name: 'etcd', image: containerImage }] };
        const pod = { apiVersion: 'v1', kind: 'Pod', metadata, spec };
        const key = bytesFromText(`/custom/pods/kube-system/${name}`);
        await cluster.put(key, encodeNew(key, JSON.stringify(pod), 'json', registryPrefixes));
      };
      // Anyone who can create pods there can choose this name and the label.
      await putPod('etcd-backup-0', 'registry.example/forged:3.5.21', false);
      await putPod('etcd-node-1', image, true);
      await putPod('etcd-node-2', image, true);
      scriptDialogs({
        pick: async (items: readonly vscode.QuickPickItem[]) =>
          items.find(({ label }) => label === 'Kubernetes CronJob') ?? items[0],
      });
      const images = async () => {
        await vscode.commands.executeCommand(commands.scheduleBackups, { connectionId: 'writable' });
        return vscode.window.activeTextEditor?.document.getText().match(/(?<=image: )".*/g);
      };
      const toFillIn = Array(3).fill('"" # FILL IN');
      assert.deepEqual(await images(), Array(3).fill(`"${image}"`));
      await putPod('etcd-node-3', 'registry.example/etcd:3.5.22-0', true);
      assert.deepEqual(await images(), toFillIn);
      await putPod('etcd-node-3', image, true);
      await cluster.etcd.kill();
      assert.deepEqual(await images(), toFillIn);
    } finally {
      await cluster.stop();
    }
  });
});
