import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { keyText } from '#core/keyspace/keyText';
import { encodeEdit } from '#core/kubernetes/encodeEdit';
import { isInNamespace } from '#core/kubernetes/registryObjects';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { renderYaml } from '#core/kubernetes/renderValue';
import { decodeValue } from '#core/values/decodeValue';
import { startDemoEtcd } from '#test/support/demo/demoEtcd';
import type { RunningEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { assertAccessible } from '../support/accessibility';
import { useWorkbench } from '../support/journey';
import { panelPage } from '../support/panel';
import { clickRow } from '../support/pointer';
import { enterText, pick, quickInput, runCommand } from '../support/quickInput';
import { isRestored, linesWithoutUids } from '../support/restoredObjects';
import { applyReview, reviewBox, reviewHeading, toggleBox, waitForReviewText } from '../support/reviewPage';
import { chooseFromContextMenu, openViewContainer, treeRow } from '../support/tree';

const packed = join(repositoryRoot, 'test/fixtures/kubernetes-a/snapshot.db.gz');
const secretKey = bytesFromText('/registry/secrets/shop/plain-opaque');

/** What happens to a cluster after its snapshot was taken. */
async function confirmAndApply(store: EtcdStore): Promise<void> {
  const edit = async (name: string, from: string, to: string) => {
    const key = bytesFromText(name);
    const value = (await store.get(key))?.value ?? new Uint8Array(0);
    const decoded = decodeValue(key, value);
    const text = renderYaml(decoded);
    assert.ok(text.includes(from), `${name} has no '${from}'`);
    await store.put(key, encodeEdit(decoded, text.replace(from, to), 'yaml'));
  };
  await edit('/registry/deployments/shop/web', '  replicas: ', '  replicas: 1');
  await edit('/registry/deployments/payments/api', '  replicas: ', '  replicas: 1');
  await store.delete(secretKey);
  await store.delete(bytesFromText('/registry/secrets/shop/regcred'));
  await store.put(bytesFromText('/registry/events/shop/noise'), bytesFromText('{}'));
  const flags = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'flags', namespace: 'shop' }, data: {} };
  await store.put(bytesFromText('/registry/configmaps/shop/flags'), bytesFromText(JSON.stringify(flags)));
}

describe('comparing a snapshot with its cluster', () => {
  let directory: string;
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let original: Uint8Array | undefined;

  before(async function () {
    this.timeout(120_000);
    directory = temporaryFolder();
    etcd = await startDemoEtcd(directory);
    store = await openEtcd({ endpoints: etcd.endpoints });
    original = (await store.get(secretKey))?.value;
    await confirmAndApply(store);
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });
  const workbench = useWorkbench(() => ({
    settings: {
      'etcdscope.connections': [
        { id: 'cluster', name: 'kubernetes-a', endpoints: etcd.endpoints, production: true, connectOnStart: true },
      ],
      'workbench.tree.enableStickyScroll': false,
    },
  }));
  const row = (label: string) => treeRow(workbench().page, label);
  const button = (name: string) => panelPage(workbench().page).getByRole('button', { name, exact: true });

  it('goes from a row to the differences', async () => {
    const { page, folder, screenshot } = workbench();
    writeFileSync(join(folder, 'snapshot.db'), gunzipSync(readFileSync(packed)));
    await openViewContainer(page, 'etcd');
    await row('configmaps').waitFor();
    await openViewContainer(page, 'Explorer');
    await chooseFromContextMenu(row('snapshot.db'), 'Open Snapshot File…');
    // Until its row is selected, the view may take the focus from a menu or an input.
    await row('snapshot.db')
      .and(page.locator('[aria-selected="true"]'))
      .filter({ hasText: 'revision 1,460' })
      .waitFor();
    await chooseFromContextMenu(row('snapshot.db'), 'Compare With…');
    await quickInput(page).getByText('snapshot.db at a Revision…').waitFor();
    await screenshot('compare sides');
    await pick(page, /^kubernetes-a(?! at)/);
    await enterText(page, '');
    await reviewBox(page, '/registry/configmaps/shop/flags').waitFor();
    await screenshot('compare differences');
    await panelPage(page).getByText('1 created, 2 changed, 2 deleted').first().waitFor();
    await panelPage(page).getByText('Not listed, because they change all the time').first().waitFor();
    await assertAccessible(page);
  });

  it('opens the diff of the decoded values', async () => {
    const { page, screenshot } = workbench();
    await panelPage(page).getByText('/registry/deployments/shop/web').first().dblclick();
    await page.locator('.monaco-diff-editor .line-insert').first().waitFor();
    await page.getByRole('tab', { name: /^web: kubernetes-a @ .* ↔ snapshot\.db @ 1,460/ }).waitFor();
    await screenshot('compare diff');
  });

  it('restores one key, after asking as production wants it', async () => {
    const { page, screenshot } = workbench();
    await runCommand(page, 'View: Close Editors in Other Groups');
    await toggleBox(reviewBox(page, keyText(secretKey)));
    await waitForReviewText(page, /bypassing the API server/);
    assert.match(await reviewHeading(page), /^PRODUCTION: kubernetes-a/);
    await screenshot('compare restore');
    await button('Restore 1 Key').click();
    await enterText(page, 'kubernetes-a');
    await reviewBox(page, keyText(secretKey)).waitFor({ state: 'hidden' });
    const restored = await store.get(secretKey);
    assert.ok(restored && original);
    assert.deepEqual(linesWithoutUids([restored]), linesWithoutUids([{ key: secretKey, value: original }]));
    await screenshot('compare restored');
  });

  it('brings back a deleted namespace with everything in it, from a snapshot', async () => {
    const { page, screenshot } = workbench();
    const stored = async () => {
      const { keyValues } = await store.range({ ...prefixRange(bytesFromText('/registry/')) });
      return keyValues.filter(({ key }) => isInNamespace(key, { namespace: 'data-platform' }, registryPrefixes));
    };
    const former = await stored();
    await Promise.all(former.map(({ key }) => store.delete(key)));
    await clickRow(row('storageversions'));
    await page.keyboard.press('Home');
    // Its rows are above those of the snapshot.
    await page.keyboard.press('ArrowLeft');
    await chooseFromContextMenu(row('snapshot.db'), 'Search Keys…');
    await enterText(page, '/registry/namespaces/');
    await chooseFromContextMenu(row('data-platform'), 'Restore…');
    const lasting = former.filter(each => each.lease === 0n && isRestored(each));
    await waitForReviewText(page, `Restore ${lasting.length} keys?`);
    await screenshot('restore namespace');
    assert.match(await reviewHeading(page), /^PRODUCTION: kubernetes-a.*\n.*\n(NOT WRITTEN.*\n){2}/);
    await applyReview(page, `Restore ${lasting.length} Keys`, 'kubernetes-a');
    // What had a lease has expired, and no controller runs here that creates Pods.
    const names = (keyValues: typeof former) => keyValues.map(({ key }) => keyText(key));
    await eventually('the objects', async () => assert.deepEqual(names(await stored()), names(lasting)));
    await screenshot('restored namespace');
  });

  it('brings back a deleted definition with its objects', async () => {
    const { page, screenshot } = workbench();
    const definition = '/registry/apiextensions.k8s.io/customresourcedefinitions/clusterthings.lab.example.com';
    const objects = () => store.range(prefixRange(bytesFromText('/registry/lab.example.com/clusterthings/')));
    const { keyValues, count } = await objects();
    await Promise.all([...keyValues, { key: bytesFromText(definition) }].map(({ key }) => store.delete(key)));
    // A click could miss its row, because the tree is still catching up with the restore of the previous test.
    await runCommand(page, 'Focus on Keyspace View');
    await page.keyboard.press('Home');
    await page.keyboard.press('ArrowLeft');
    await chooseFromContextMenu(row('snapshot.db').first(), 'Search Keys…');
    await enterText(page, '/registry/apiextensions.k8s.io/customresourcedefinitions/');
    await chooseFromContextMenu(row('clusterthings.lab.example.com'), 'Restore…');
    await waitForReviewText(page, `Restore ${count + 1} keys?`);
    await screenshot('restore definition');
    await applyReview(page, `Restore ${count + 1} Keys`, 'kubernetes-a');
    await eventually('the objects', async () => (await objects()).count === count);
  });
});
