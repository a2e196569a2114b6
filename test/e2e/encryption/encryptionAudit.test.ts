import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { bytesFromText } from '#core/base/bytes';
import { startDemoEtcd } from '#test/support/demo/demoEtcd';
import type { RunningEtcd } from '#test/support/etcd/index';
import { storedKeys } from '#test/support/kubernetesA';
import { putTogether } from '#test/support/putTogether';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { assertAccessible } from '../support/accessibility';
import { closeAllEditors, waitForEditorText } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { panelPage, waitForFit } from '../support/panel';
import { enterText, pick, quickInput, runCommand } from '../support/quickInput';
import { openViewContainer, treeRow, treeRows } from '../support/tree';

const configurationFile = join(repositoryRoot, 'test/fixtures/kubernetes-a/encryption.yaml.gz');
const narrow = { width: 700, height: 800 };

describe('proving encryption at rest', () => {
  let directory: string;
  let etcd: RunningEtcd;
  let proxy: TcpProxy;

  before(async function () {
    this.timeout(120_000);
    directory = temporaryFolder();
    etcd = await startDemoEtcd(directory);
    proxy = await startTcpProxy(etcd.members[0]?.port ?? 0);
  });
  after(async () => {
    await proxy?.close();
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    settings: {
      'etcdscope.connections': [
        { id: 'cluster', name: 'kubernetes-a', endpoints: [`http://127.0.0.1:${proxy.port}`], connectOnStart: true },
      ],
      'etcdscope.callTimeoutSeconds': 300,
      // The default of VS Code, with which Search Keys… must stay open.
      'workbench.quickOpen.closeOnFocusLost': true,
      'files.simpleDialog.enable': true,
    },
    workspaceFiles: { 'encryption.yaml': gunzipSync(readFileSync(configurationFile)).toString() },
  }));
  const panel = () => panelPage(workbench().page);
  const verdict = () => panel().locator('.verdict-sentence');
  const grid = () => panel().getByRole('grid', { name: 'Objects' });
  const filter = () => panel().getByRole('textbox', { name: 'Filter by name, namespace, key or type' });
  /** The grid once it has this number of rows below its header. */
  const rowCount = (count: number) => grid().and(panel().locator(`[aria-rowcount="${count + 1}"]`));
  const cells = (column: number) =>
    grid()
      .getByRole('gridcell')
      .and(panel().locator(`[aria-colindex="${column}"]`))
      .allTextContents();

  it('goes from the palette to a verdict', async () => {
    const { page, pictures } = workbench();
    await openViewContainer(page, 'etcd');
    await treeRow(page, 'kubernetes-a').waitFor();
    await runCommand(page, 'etcd: Audit Encryption at Rest…');
    await verdict().waitFor();
    assert.equal(await verdict().textContent(), 'Not encrypted: 9 of 25 Secrets');
    assert.equal(await panel().locator('.verdict').getAttribute('data-level'), 'bad');
    await pictures('encryption audit');
  });

  it('shows progress, and can be stopped', async () => {
    const again = panel().getByRole('button', { name: 'Audit Again' });
    proxy.stall();
    await again.click();
    await panel().getByRole('progressbar').waitFor({ state: 'attached' });
    await workbench().screenshot('encryption audit running');
    await panel().getByRole('button', { name: 'Stop' }).click();
    await verdict().filter({ hasText: 'The audit was stopped' }).waitFor();
    proxy.resume();
    await again.click();
    await verdict().filter({ hasText: '9 of 25 Secrets' }).waitFor();
  });

  it('marks the directory of Secrets in the tree', async () => {
    const { page, screenshot } = workbench();
    await runCommand(page, 'etcd: Search Keys…');
    await quickInput(page).getByPlaceholder('A key, parts of it').waitFor();
    // The question stays while the user looks something up.
    await panel().getByRole('heading', { name: 'Findings' }).click();
    await enterText(page, '/registry/secrets/');
    await treeRows(page)
      .getByText(/\d in plaintext/)
      .first()
      .waitFor();
    await screenshot('tree with plaintext secrets');
  });

  it('lists every Secret, filters and sorts', async () => {
    const { checkPage } = workbench();
    await grid().scrollIntoViewIfNeeded();
    await grid().getByRole('gridcell').first().waitFor();
    await checkPage('encryption audit objects');
    assert.equal(await grid().getAttribute('aria-rowcount'), '26');
    assert.ok((await cells(1)).slice(0, 9).every(state => state === 'Plaintext'));
    await panel().getByRole('button', { name: 'Name', exact: true }).click();
    await panel().locator('[aria-sort="ascending"]').getByText('Name').waitFor();
    await filter().fill('gcm');
    await rowCount(3).waitFor();
    const names = await cells(3);
    assert.deepEqual(names, [...names].sort());
  });

  it('shows the objects of a finding in the list', async () => {
    await filter().fill('');
    await rowCount(25).waitFor();
    await panel().locator('.finding.bad').getByRole('button', { name: 'Show in Table' }).first().click();
    await rowCount(9).waitFor();
    assert.deepEqual([...new Set(await cells(1))], ['Plaintext']);
  });

  it('fits a narrow window', async () => {
    const { page, screenshot } = workbench();
    const size = page.viewportSize();
    await page.setViewportSize(narrow);
    await page.keyboard.press('ControlOrMeta+B');
    await panel().getByRole('heading', { level: 1 }).scrollIntoViewIfNeeded();
    await waitForFit(page, narrow.width);
    await screenshot('encryption audit narrow');
    await page.keyboard.press('ControlOrMeta+B');
    await page.setViewportSize(size ?? narrow);
  });

  describe('against its configuration', () => {
    it('takes a file, and decrypts with its keys', async () => {
      const { page, screenshot } = workbench();
      await closeAllEditors(page);
      await runCommand(page, 'etcd: Audit Encryption at Rest…');
      await verdict().waitFor();
      await panel().getByRole('button', { name: 'Resources…' }).click();
      await quickInput(page).getByText('configmaps').click();
      await quickInput(page).getByText('widgets.lab.example.com').click();
      await quickInput(page).getByRole('button', { name: 'OK' }).click();
      await panel().locator('.share').getByRole('heading', { name: 'configmaps' }).waitFor();
      await panel().getByRole('button', { name: 'Set Configuration…' }).click();
      await pick(page, 'Choose a File…');
      await pick(page, 'encryption.yaml');
      await panel().getByText('18 of 21 encrypted objects were decrypted').first().waitFor();
      await screenshot('encryption audit configuration');
      const resources = await panel().locator('.share').getByRole('heading').allTextContents();
      assert.deepEqual(resources, ['configmaps', 'widgets.lab.example.com', 'secrets']);
    });

    it('reads the free pages of a member too, from a snapshot that it deletes', async () => {
      const { page, screenshot } = workbench();
      await panel().locator('summary').filter({ hasText: 'note' }).click();
      await panel().getByRole('button', { name: 'Audit a Snapshot' }).click();
      await panel().getByText('Older revisions and free pages of one member were checked').waitFor();
      await screenshot('encryption audit of files');
      assert.deepEqual(await readdir(join(tmpdir(), `etcdscope-${process.getuid?.()}`)), []);
      await assertAccessible(page);
    });

    it('shows the bytes of a Secret at rest, and the Overview by the status bar', async () => {
      const { page, screenshot } = workbench();
      await filter().fill('gcm-regcred');
      await rowCount(1).waitFor();
      const row = grid().getByRole('row').filter({ hasText: 'gcm-regcred' });
      await row.hover();
      await row.getByRole('button', { name: 'Show Raw Bytes at Rest' }).click();
      await waitForEditorText(page, 'Nonce: 12 bytes');
      await screenshot('raw bytes encrypted');
      await page
        .locator('.part.statusbar .statusbar-item')
        .filter({ hasText: /kubernetes-a: .+ plaintext/ })
        .click();
      await panel().getByRole('button', { name: 'Find an object' }).waitFor();
      await panel().getByRole('link', { name: 'Encryption', exact: true }).click();
      await rowCount(1).waitFor();
    });

    it('shows where the data of a plaintext Secret can be read', async () => {
      const { page, screenshot } = workbench();
      await filter().fill('plain-opaque');
      await rowCount(1).waitFor();
      const row = grid().getByRole('row').filter({ hasText: 'plain-opaque' });
      await row.waitFor();
      await grid().focus();
      await page.keyboard.press('Home');
      await page.keyboard.press('Enter');
      await waitForEditorText(page, 'kind: Secret');
      await runCommand(page, 'etcd: Show Raw Bytes at Rest');
      await waitForEditorText(page, 'Readable, password: 13 bytes');
      await screenshot('raw bytes plaintext');
    });

    it('goes through more objects than it loads at once, by keyboard', async () => {
      const { page } = workbench();
      const value = bytesFromText('{"kind":"ConfigMap","apiVersion":"v1"}');
      for (let hundred = 0; hundred < 10; hundred++) {
        const keys = Array.from(
          { length: 100 },
          (_, index) => `/registry/configmaps/many/map-${hundred * 100 + index + 1000}`,
        );
        await putTogether(
          etcd.endpoints[0] as string,
          keys.map(key => ({ key, value })),
        );
      }
      const selected = (hasText: string) => grid().getByRole('row', { selected: true }).filter({ hasText });
      await closeAllEditors(page);
      await runCommand(page, 'etcd: Audit Encryption at Rest…');
      await verdict().waitFor();
      await panel().getByRole('button', { name: 'Resources…' }).click();
      await quickInput(page).getByText('configmaps').click();
      await quickInput(page).getByRole('button', { name: 'OK' }).click();
      await panel().locator('.share').getByRole('heading', { name: 'configmaps' }).waitFor();
      await filter().fill('map-');
      await rowCount(1000).waitFor();
      await grid().focus();
      await selected('map-1000').waitFor();
      await page.keyboard.press('End');
      await selected('map-1999').waitFor();
      await page.keyboard.press('ArrowUp');
      await selected('map-1998').waitFor();
      await page.keyboard.press('ArrowRight');
      await selected('map-1998')
        .getByRole('button', { name: 'Show Raw Bytes at Rest' })
        .and(panel().locator(':focus'))
        .waitFor();
      await page.keyboard.press('Home');
      await selected('map-1000').waitFor();
    });

    it('no longer marks the directory of Secrets when all of them are encrypted', async () => {
      const { page } = workbench();
      const stored = storedKeys().map(({ key, value }) => ({ key: Buffer.from(key).toString(), value }));
      const secrets = stored.filter(({ key }) => key.startsWith('/registry/secrets/'));
      const encrypted = secrets.find(({ value }) => Buffer.from(value).toString('latin1').startsWith('k8s:enc:'));
      assert.ok(encrypted);
      const { value } = encrypted;
      await putTogether(
        etcd.endpoints[0] as string,
        secrets.map(({ key }) => ({ key, value })),
      );
      await closeAllEditors(page);
      await runCommand(page, 'etcd: Audit Encryption at Rest…');
      await treeRow(page, 'secrets').and(page.locator(':not([aria-label*="plaintext"])')).waitFor();
    });
  });
});
