import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { waitForEditorText } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { enterText, pick, pickLabels, quickInput, runCommand } from '../support/quickInput';
import { openViewContainer, revealRow, treeRow } from '../support/tree';

const objects = {
  'namespaces/shop': 'Namespace',
  'namespaces/bank': 'Namespace',
  'minions/worker-1': 'Node',
  'configmaps/shop/svc-settings': 'ConfigMap',
  'pods/shop/web-1': 'Pod',
  'services/specs/bank/ledger': 'Service',
};

describe('a user of kubectl', () => {
  let etcd: RunningEtcd;

  before(async () => {
    etcd = await startEtcd();
    const store = await openEtcd({ endpoints: etcd.endpoints });
    for (const [path, kind] of Object.entries(objects)) {
      const object = { kind, apiVersion: 'v1', metadata: { name: path.split('/').at(-1) } };
      await store.put(bytesFromText(`/registry/${path}`), bytesFromText(JSON.stringify(object)));
    }
    store.close();
  });
  after(() => etcd?.stop());

  const workbench = useWorkbench(() => ({
    settings: {
      'etcdscope.connections': [{ id: 'cluster', name: 'production', endpoints: etcd.endpoints, connectOnStart: true }],
    },
  }));

  it('groups the tree by namespace', async () => {
    const { page } = workbench();
    await openViewContainer(page, 'etcd');
    await treeRow(page, 'configmaps').waitFor();
    await runCommand(page, 'etcd: Group by Namespace');
    await treeRow(page, 'shop', { level: 2 }).waitFor();
    await revealRow(page, ['production', 'shop', 'pods', 'web-1']);
  });

  it('finds a Service by its short name, and reveals it in its namespace', async () => {
    const { page, screenshot } = workbench();
    await runCommand(page, 'etcd: Search Keys…');
    await quickInput(page).getByText('Search Keys · production').waitFor();
    await enterText(page, 'svc');
    await quickInput(page).getByText('svc-settings').waitFor();
    assert.deepEqual(await pickLabels(page), ['ledger', 'svc-settings']);
    await pick(page, 'ledger');
    await waitForEditorText(page, 'kind: Service');
    await runCommand(page, 'etcd: Reveal in etcd View');
    await treeRow(page, 'ledger', { level: 4 }).and(page.locator('.selected')).waitFor();
    await screenshot('tree by namespace');
  });

  it('shows the keys as they are stored again', async () => {
    const { page } = workbench();
    await runCommand(page, 'etcd: Show Keys as Stored');
    await treeRow(page, '/registry').waitFor();
  });
});
