import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { copyFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { zipOf } from '#test/support/zipOf';
import { historyRow, showDeleted } from '../support/history';
import { useWorkbench } from '../support/journey';
import { pressNotificationButton, waitForNotification } from '../support/messages';
import { panelPage } from '../support/panel';
import { pick } from '../support/quickInput';
import { applyReview, reviewButton } from '../support/reviewPage';
import { chooseFromContextMenu, openViewContainer, treeRow } from '../support/tree';

const objects = 150;
const zipped = 'etcd-snapshot-node1-1766380000.zip';

describe('a compressed backup from after a deletion and a compaction', () => {
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async function () {
    this.timeout(120_000);
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    const namespace = JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });
    await store.put(bytesFromText('/registry/namespaces/shop'), bytesFromText(namespace));
    for (let index = 0; index < objects; index++) {
      const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: `c${index}`, namespace: 'shop' } };
      await store.put(bytesFromText(`/registry/configmaps/shop/c${index}`), bytesFromText(JSON.stringify(object)));
    }
    await etcd.etcdctl(['del', '--prefix', '/registry/configmaps/']);
    const { revision } = await store.range({ key: bytesFromText('/'), countOnly: true });
    await etcd.etcdctl(['compact', '--physical', String(revision)]);
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    settings: {
      'etcdscope.connections': [{ id: 'cluster', name: 'shop', endpoints: etcd.endpoints, connectOnStart: true }],
      'workbench.tree.enableStickyScroll': false,
    },
  }));
  const row = (label: string) => treeRow(workbench().page, label);
  const panel = () => panelPage(workbench().page);

  it('opens from the Explorer', async () => {
    const { page, folder, screenshot } = workbench();
    const saved = join(folder, '..', 'saved');
    await etcd.etcdctl(['snapshot', 'save', saved]);
    await writeFile(join(folder, zipped), zipOf('etcd-snapshot-node1-1766380000', await readFile(saved)));
    await openViewContainer(page, 'Explorer');
    await chooseFromContextMenu(row(zipped), 'Open Snapshot File…');
    await row(zipped).and(page.locator('.selected')).filter({ hasText: 'revision' }).waitFor();
    await screenshot('zipped snapshot');
  });

  it('still has the deleted objects, which can be restored', async () => {
    const { page, screenshot } = workbench();
    await showDeleted(row('shop'));
    // The server may have needed some of the pages since.
    const sentence = panel()
      .getByRole('paragraph')
      .getByText(/has \d+ keys that|\d+ deleted keys were found/);
    const found = Number(/(\d+) (deleted )?keys/.exec((await sentence.textContent()) ?? '')?.[1]);
    assert.ok(found > objects / 2 && found <= objects, `${found}`);
    await screenshot('recover from free pages');
    await historyRow(page, 'in an unused part of the file').waitFor();
    await panel().getByRole('button', { name: 'Restore All…' }).click();
    await reviewButton(page, `Restore ${found} Keys`).waitFor();
    await screenshot('restore from free pages');
    await applyReview(page, `Restore ${found} Keys`);
    await panel().getByText('Nothing that was deleted').first().waitFor();
  });

  it('has a restore plan for a new machine', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await chooseFromContextMenu(row(zipped), 'Restore Plan…');
    await pick(page, 'k3s');
    await pick(page, /^No Member/);
    await panel().getByText('They were not run on that system').waitFor();
    await screenshot('restore plan of k3s');
  });
});

describe('a full backup with incremental ones after it', () => {
  const workbench = useWorkbench({ settings: { 'workbench.tree.enableStickyScroll': false } });

  it('opens with the changes since', async () => {
    const { page, folder, screenshot } = workbench();
    const full = 'Full-00000000-00001460-1766380000.gz';
    await copyFile(join(repositoryRoot, 'test/fixtures/kubernetes-a/snapshot.db.gz'), join(folder, full));
    const kv = { key: 'L25ldw==', value: 'dmFsdWU=', mod_revision: 1461, create_revision: 1461, version: 1 };
    const list = Buffer.from(JSON.stringify([{ etcdEvent: { kv }, time: '2026-12-21T00:05:00Z' }]));
    const digest = createHash('sha256').update(list).digest();
    await writeFile(join(folder, 'Incr-00001461-00001461-1766380300.gz'), gzipSync(Buffer.concat([list, digest])));
    await openViewContainer(page, 'Explorer');
    await chooseFromContextMenu(treeRow(page, full), 'Open Snapshot File…');
    await treeRow(page, full).filter({ hasText: 'revision 1,460' }).waitFor();
    await waitForNotification(page, /have later changes/);
    const message = page.locator('.notification-list-item').filter({ hasText: 'have later changes' });
    await pressNotificationButton(message, 'Open With Later Changes');
    await treeRow(page, 'Incr-00001461-00001461-1766380300.gz').filter({ hasText: 'revisions' }).waitFor();
    await screenshot('incremental backups');
  });
});
