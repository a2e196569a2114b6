import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { isInNamespace } from '#core/kubernetes/registryObjects';
import { describeRegistryKey, registryPrefixes } from '#core/kubernetes/registryPath';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { storedEvents, storedKeys } from '#test/support/kubernetesA';
import { historyRow, pressLineButton, showDeleted } from '../support/history';
import { useWorkbench } from '../support/journey';
import { panelPage } from '../support/panel';
import { renewWalkthrough } from '../support/pictures';
import { pick, runCommand } from '../support/quickInput';
import { isRestored, linesWithoutUids } from '../support/restoredObjects';
import { applyReview, waitForReviewText } from '../support/reviewPage';
import { openViewContainer, treeRow } from '../support/tree';

const namespace = 'data-platform';

describe('a namespace that was deleted, after its history was compacted', () => {
  let etcd: RunningEtcd;
  let store: EtcdStore;
  /** Events expire, and are not restored. */
  const objects = storedKeys().filter(
    ({ key }) =>
      isInNamespace(key, { namespace }, registryPrefixes) &&
      describeRegistryKey(key, registryPrefixes)?.what !== 'event',
  );

  const compact = async () => {
    const { revision } = await store.range({ key: bytesFromText('/'), countOnly: true });
    await etcd.etcdctl(['compact', String(revision)]);
  };

  before(async function () {
    this.timeout(120_000);
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    const volumes = storedKeys().filter(
      ({ key }) => describeRegistryKey(key, registryPrefixes)?.resource === 'persistentvolumes',
    );
    for (const { key, value } of [...volumes, ...objects]) {
      await store.put(key, value);
    }
    const events = storedEvents().filter(({ key }) => !isInNamespace(key, { namespace }, registryPrefixes));
    for (const [index, { key, value }] of events.entries()) {
      if (value) {
        await store.put(key, value);
      } else {
        await store.delete(key);
      }
      if (index === events.length - 100) {
        for (const object of objects) {
          await store.delete(object.key);
        }
      }
    }
    await compact();
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    settings: {
      'etcdscope.connections': [
        { id: 'cluster', name: 'kubernetes-a', endpoints: etcd.endpoints, connectOnStart: true },
      ],
      'workbench.tree.enableStickyScroll': false,
    },
  }));
  const panel = () => panelPage(workbench().page);
  const deletion = () => historyRow(workbench().page, new RegExp(`namespaces${namespace}deleted with`));
  const row = (label: string) => treeRow(workbench().page, label);

  it('is no longer in the cluster, which leads to the log of a member', async () => {
    const { page } = workbench();
    await openViewContainer(page, 'etcd');
    await row('leases').waitFor();
    await showDeleted(row('kubernetes-a'));
    await panel().getByRole('paragraph').getByText('can be in the write-ahead log of a member').waitFor();
    await panel().locator('summary', { hasText: 'Copy the Write-Ahead Log' }).click();
    await panel()
      .getByText(/tar -C .* member\/snap member\/wal/)
      .waitFor();
  });

  it('is in the log', async () => {
    const { page, folder, checkPage, screenshot } = workbench();
    const directory = etcd.members[0]?.dataDirectory ?? '';
    assert.deepEqual(await readdir(directory), ['member']);
    // As the guide says, while the server runs.
    const files = ['member/snap', 'member/wal'];
    const pack = ['-C', directory, '-czf', join(folder, 'member.tgz'), '--exclude=*.tmp', ...files];
    await promisify(execFile)('tar', pack).catch(({ code }) => assert.equal(code, 1));
    await panel().getByRole('button', { name: 'Open Write-Ahead Log…' }).click();
    await pick(page, 'Choose an Archive…');
    await pick(page, 'member.tgz');
    await deletion().click();
    await row('kubernetes-a').and(page.locator('.selected')).waitFor();
    await screenshot('tour deleted');
    await renewWalkthrough(['deleted']);
    await checkPage('recover deleted keys');
  });

  it('offers the whole cluster as it was before, to browse and to rebuild', async () => {
    await pressLineButton(deletion(), 'Browse Before');
    await row('member.tgz').filter({ hasText: 'at revision' }).waitFor();
    await panel().getByRole('button', { name: 'Rebuild as It Was Before This…' }).click();
    await panel()
      .getByText(/ at revision [\d,]+, all certain/)
      .first()
      .waitFor();
    await runCommand(workbench().page, 'View: Close Editor');
  });

  it('comes back with everything in it', async () => {
    const { page, screenshot } = workbench();
    await page.getByRole('tab', { name: 'History: kubernetes-a' }).click();
    await pressLineButton(deletion(), 'Restore…');
    const returning = objects.filter(isRestored);
    await waitForReviewText(page, `Restore ${returning.length} keys?`);
    await screenshot('restore from a log');
    await applyReview(page, `Restore ${returning.length} Keys`);
    await deletion().waitFor({ state: 'detached' });
    await panel().getByRole('region', { name: 'Details of the write' }).waitFor({ state: 'hidden' });
    const { keyValues } = await store.range(prefixRange(bytesFromText('/registry/')));
    const restored = keyValues.filter(({ key }) => isInNamespace(key, { namespace }, registryPrefixes));
    assert.deepEqual(linesWithoutUids(restored), linesWithoutUids(returning));
  });

  it('leaves the log open, whose answers cannot be taken for those of the cluster', async () => {
    const { page, screenshot } = workbench();
    await runCommand(page, 'View: Close All Editors');
    await runCommand(page, 'Search Keys…');
    const input = page.locator('.quick-input-box input');
    await page.locator('.quick-input-title', { hasText: 'member.tgz' }).waitFor();
    await input.fill('deploy/web -n gone');
    await page.locator('.quick-input-list').getByText('does not exist in the file member.tgz').waitFor();
    await input.fill(`ns/${namespace}`);
    await page.locator('.quick-input-list .monaco-list-row', { hasText: namespace }).first().click();
    await page.locator('.codelens-decoration', { hasText: /From.a.file/ }).waitFor();
    await screenshot('object of a log');
  });
});
