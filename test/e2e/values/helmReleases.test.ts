import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import { bytesFromText } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { encodeNew } from '#core/kubernetes/encodeEdit';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { closeAllEditors, waitForActiveTab } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { panelPage } from '../support/panel';
import { enterText, runCommand } from '../support/quickInput';
import { openViewContainer, revealRow } from '../support/tree';

const releaseName = 'sh.helm.release.v1.web.v3';

describe('reading Helm releases', function () {
  this.timeout(180_000);
  let etcd: RunningEtcd;

  before(async () => {
    etcd = await startEtcd();
    const store = await openEtcd({ endpoints: etcd.endpoints });
    const release = {
      name: 'web',
      info: { status: 'pending-upgrade', description: 'Preparing upgrade' },
      chart: { metadata: { name: 'web', version: '1.2.3' } },
      config: { replicas: 3 },
      manifest: '---\napiVersion: v1\nkind: Service\nmetadata:\n  name: web\n',
    };
    const secretKey = bytesFromText(`/registry/secrets/shop/${releaseName}`);
    const secret = {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: releaseName, namespace: 'shop' },
      type: 'helm.sh/release.v1',
      data: { release: Buffer.from(gzipSync(JSON.stringify(release)).toString('base64')).toString('base64') },
    };
    await store.put(secretKey, encodeNew(secretKey, JSON.stringify(secret), 'json', registryPrefixes));
    const configMapKey = bytesFromText('/registry/configmaps/shop/sh.helm.release.v1.api.v1');
    const configMap = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'sh.helm.release.v1.api.v1', namespace: 'shop' },
      data: { release: gzipSync(JSON.stringify({ name: 'api', info: { status: 'failed' } })).toString('base64') },
    };
    await store.put(configMapKey, encodeNew(configMapKey, JSON.stringify(configMap), 'json', registryPrefixes));
    store.close();
  });
  after(() => etcd?.stop());
  const workbench = useWorkbench(() => ({
    settings: { 'etcdscope.connections': [{ id: 'lab', name: 'lab', endpoints: etcd.endpoints }] },
  }));
  const open = async (key: string) => {
    const { page } = workbench();
    await runCommand(page, 'etcd: Search Keys…');
    await enterText(page, key);
    await waitForActiveTab(page, key.slice(key.lastIndexOf('/') + 1));
  };

  it('shows the parts of a Helm release as decoded data', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await revealRow(page, ['lab']);
    await open(`/registry/secrets/shop/${releaseName}`);
    await page.locator('.part.statusbar').getByText('etcd Secret (YAML)').waitFor();
    await runCommand(page, 'etcd: Show Decoded Data');
    const panel = panelPage(page);
    await panel.getByRole('button', { name: 'Reveal release › status' }).click();
    await panel.getByText('status: pending-upgrade').waitFor();
    await panel.getByRole('button', { name: 'Reveal release › manifest' }).click();
    await panel.getByText('kind: Service').waitFor();
    await screenshot('Helm release');
    assert.equal(await panel.getByText('replicas: 3').count(), 0);
  });

  it('treats a Helm release in a ConfigMap as a Secret', async () => {
    const { page } = workbench();
    await closeAllEditors(page);
    await open('/registry/configmaps/shop/sh.helm.release.v1.api.v1');
    await page.locator('.part.statusbar').getByText('etcd Secret (YAML)').waitFor();
    await runCommand(page, 'etcd: Show Decoded Data');
    const panel = panelPage(page);
    await panel.getByRole('button', { name: 'Reveal release › status' }).click();
    await panel.getByText('status: failed').waitFor();
  });
});
