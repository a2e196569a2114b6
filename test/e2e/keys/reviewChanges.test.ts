import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { eventually } from '#test/support/eventually';
import { putTogether } from '#test/support/putTogether';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';
import { assertAccessible } from '../support/accessibility';
import { closeAllEditors } from '../support/editor';
import { historyRow, pressLineButton } from '../support/history';
import { useWorkbench } from '../support/journey';
import { dialog, pressDialogButton } from '../support/messages';
import { panelPage, waitForFit } from '../support/panel';
import { clickRow } from '../support/pointer';
import { acceptInput, enterPath, enterText, pick, runCommand } from '../support/quickInput';
import { reviewBox, reviewButton, reviewHeading, toggleBox, waitForReviewText } from '../support/reviewPage';
import { chooseFromContextMenu, expandRow, openViewContainer, treeRow } from '../support/tree';

const settingsOf = (environment: string) => ({
  checkout: JSON.stringify({
    url: `https://pay.${environment}.shop.internal`,
    replicas: environment === 'staging' ? 1 : 6,
    retry: { max: environment === 'staging' ? 5 : 3, delay: '2s' },
  }),
  'db/password': `${environment}-password`,
  'log/level': environment === 'staging' ? 'debug' : 'warn',
  ...Object.fromEntries(
    ['api', 'cache', 'cdn', 'db', 'mail', 'queue', 'search', 'sso'].map(name => [
      `hosts/${name}`,
      `${name}.${environment}.shop.internal`,
    ]),
  ),
  'features/wishlist': environment === 'staging' ? 'on' : 'off',
  'limits.yaml': `cart: ${environment === 'staging' ? 200 : 100}\nitems: 50\n`,
  timeout: environment === 'staging' ? '2500' : '2000',
  [`only-${environment}`]: 'on',
  ...(environment === 'staging' && { 'features/reviews': 'on' }),
});

describe('reviewing changes', () => {
  let staging: RunningEtcd;
  let production: RunningEtcd;
  let proxy: TcpProxy;

  before(async function () {
    this.timeout(60_000);
    staging = await startEtcd();
    production = await startEtcd();
    proxy = await startTcpProxy(production.members[0]?.port ?? 0);
    proxy.delay(40);
    await putAll(staging, '/shop/', settingsOf('staging'));
    await putAll(production, '/shop/', settingsOf('production'));
    for (const name of ['copy', 'delete', 'move', 'replace', 'restore', 'revert']) {
      await putAll(staging, `/${name}/`, {
        a: '{"host":"old"}',
        b: '{"host":"old"}',
        c: '{"host":"old"}',
        d: '{"host":"old"}',
      });
    }
  });

  after(async () => {
    await proxy?.close();
    await Promise.all([staging?.stop(), production?.stop()]);
  });

  const workbench = useWorkbench(() => ({
    settings: {
      'etcdscope.connections': [
        { id: 'staging', name: 'staging', endpoints: staging.endpoints, connectOnStart: true },
        { id: 'production', name: 'production', endpoints: [`http://127.0.0.1:${proxy.port}`], production: true },
      ],
      'workbench.tree.enableStickyScroll': false,
    },
    workspaceFiles: { 'keys.json': JSON.stringify({ '/import/a': '1', '/import/b': '2', '/import/c': '3' }) },
  }));

  async function putAll(etcd: RunningEtcd, prefix: string, values: Record<string, string>): Promise<void> {
    const entries = Object.entries(values).map(([name, value]) => ({
      key: prefix + name,
      value: bytesFromText(value),
    }));
    await putTogether(etcd.endpoints[0] ?? '', entries);
  }

  /** Returns the keys below a prefix as etcdctl reads them. */
  async function stored(prefix: string, etcd = staging): Promise<Record<string, string>> {
    const { kvs = [] } = JSON.parse(await etcd.etcdctl(['get', prefix, '--prefix', '-w', 'json']));
    return Object.fromEntries(
      kvs.map(({ key, value }: Record<string, string>) => [atob(key ?? ''), atob(value ?? '')]),
    );
  }

  const row = (label: string) => treeRow(workbench().page, label);

  /** Unticks a key, applies the rest, and takes that back. */
  async function untickAndApply(
    key: string,
    label: string,
    expected: (before: Record<string, string>) => Record<string, string>,
  ) {
    const { page } = workbench();
    const before = await stored('/');
    await toggleBox(reviewBox(page, key));
    await reviewButton(page, label).click();
    await reviewButton(page, 'Undo').waitFor();
    assert.deepEqual(await stored('/'), expected(before));
    await reviewButton(page, 'Undo').click();
    const undone = panelPage(page).getByText(/^(Undid the change|Restored \d+ keys\.)/);
    await eventually('Undo or its question', async () => (await dialog(page).count()) + (await undone.count()) > 0);
    if (await dialog(page).count()) {
      await pressDialogButton(page, 'Undo');
    }
    await undone.waitFor();
    assert.deepEqual(await stored('/'), before);
    await closeAllEditors(page);
  }

  const withValue = (prefix: string, names: string, value = '{"host":"old"}') =>
    Object.fromEntries([...names].map(name => [prefix + name, value]));
  const without = (keys: Record<string, string>, prefix: string, names: string) =>
    Object.fromEntries(Object.entries(keys).filter(([key]) => !(key in withValue(prefix, names))));

  it('promotes four of 17 differences to production, one of them a single field, and takes that back', async () => {
    const { page, checkPage } = workbench();
    const before = await stored('/', production);
    await openViewContainer(page, 'etcd');
    await chooseFromContextMenu(row('shop'), 'Compare With…');
    await pick(page, /^production(?! at)/);
    await acceptInput(page);
    await waitForReviewText(page, '1 only in production, 14 different, 2 only in staging');
    await toggleBox(reviewBox(page, '/shop/checkout', 'retry.max 3 → 5'));
    await toggleBox(reviewBox(page, '/shop/features/reviews'));
    await toggleBox(reviewBox(page, '/shop/features/wishlist'));
    await panelPage(page).getByRole('textbox').fill('timeout');
    await reviewBox(page, '/shop/checkout').waitFor({ state: 'hidden' });
    await toggleBox(reviewBox(page, '/shop/timeout'));
    await panelPage(page).getByRole('textbox').fill('');
    await waitForReviewText(page, /You can undo this/);
    await reviewBox(page, '/shop/checkout').waitFor();
    await checkPage('compare');
    await reviewButton(page, 'Copy 4 Keys to production').click();
    await enterText(page, 'production');
    await waitForReviewText(page, 'Copied 4 of 4 keys to production.');
    assert.deepEqual(await stored('/', production), {
      ...before,
      '/shop/checkout': before['/shop/checkout']?.replace('"max":3', '"max":5'),
      '/shop/features/reviews': 'on',
      '/shop/features/wishlist': 'on',
      '/shop/timeout': '2500',
    });
    await waitForReviewText(page, '1 only in production, 12 different, 1 only in staging');
    await reviewButton(page, 'Undo').click();
    await pressDialogButton(page, 'Undo');
    await enterText(page, 'production');
    await waitForReviewText(page, 'Undid the change to 4 keys.');
    assert.deepEqual(await stored('/', production), before);
    await closeAllEditors(page);
  });

  it('shows the hazards of a copy to production, and works by keyboard', async () => {
    const { page, checkPage } = workbench();
    await chooseFromContextMenu(row('shop').first(), 'Copy to Connection…');
    await pick(page, /^production/);
    await acceptInput(page);
    await reviewBox(page, '/shop/checkout', 'retry.max').waitFor();
    await waitForReviewText(page, /HOST NAMES CHANGE/);
    assert.equal(await reviewBox(page, '/shop/db/password').isChecked(), false);
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('Space');
    await eventually(
      'the first field to be unticked',
      async () => !(await reviewBox(page, '/shop/checkout', 'url').isChecked()),
    );
    await eventually('its host to leave the hazards', async () => !(await reviewHeading(page)).includes('pay.staging'));
    await checkPage('review changes');
    await page.keyboard.press('Enter');
    await page.locator('.monaco-diff-editor .line-insert').first().waitFor();
    await waitForFit(page, 700);
    await assertAccessible(page);
    await workbench().screenshot('review with diff');
    await closeAllEditors(page);
  });

  it('copies', async () => {
    const { page } = workbench();
    await chooseFromContextMenu(row('copy'), 'Copy to Connection…');
    await pick(page, /^staging/);
    await enterText(page, '/copied/');
    await untickAndApply('/copied/b', 'Copy 3 Keys', keys => ({ ...keys, ...withValue('/copied/', 'acd') }));
  });

  it('moves', async () => {
    const { page } = workbench();
    await chooseFromContextMenu(row('move'), 'Rename or Move…');
    await enterText(page, '/zone/');
    await untickAndApply('/zone/b', 'Move 3 Keys', keys => ({
      ...without(keys, '/move/', 'acd'),
      ...withValue('/zone/', 'acd'),
    }));
  });

  it('imports', async () => {
    const { page, folder } = workbench();
    await chooseFromContextMenu(row('staging').first(), 'Import Keys…');
    await enterPath(page, folder, 'keys.json');
    await untickAndApply('/import/b', 'Import 2 Keys', keys => ({ ...keys, '/import/a': '1', '/import/c': '3' }));
  });

  it('deletes selected keys', async () => {
    const { page } = workbench();
    await expandRow(row('delete'));
    await clickRow(row('a').first());
    await page.keyboard.press('Shift+ArrowDown');
    await page.keyboard.press('Shift+ArrowDown');
    await page.keyboard.press('Delete');
    await untickAndApply('/delete/b', 'Delete 2 Keys', keys => without(keys, '/delete/', 'ac'));
  });

  it('restores', async () => {
    const { page } = workbench();
    await staging.etcdctl(['put', '/restore/kept', '1']);
    await staging.etcdctl(['del', '/restore/a', '/restore/e']);
    // VS Code still counts the deleted rows as selected.
    await clickRow(row('restore'));
    await chooseFromContextMenu(row('restore'), 'History…');
    await pressLineButton(historyRow(page, 'deleted together'), 'Restore…');
    await untickAndApply('/restore/b', 'Restore 3 Keys', keys => ({ ...keys, ...withValue('/restore/', 'acd') }));
  });

  it('reverts the folded writes of a script together with another line, and keeps a later edit', async () => {
    const { page, screenshot } = workbench();
    await staging.etcdctl(['put', '/revert/e', '{"host":"old"}']);
    await staging.etcdctl(['put', '/revert/wrong', '1']);
    for (const name of 'abcde') {
      await staging.etcdctl(['put', `/revert/${name}`, '{"host":"bad"}']);
    }
    await staging.etcdctl(['put', '/revert/a', '{"host":"bad","port":1}']);
    await chooseFromContextMenu(row('revert'), 'History…');
    await historyRow(page, /host changed in 5 writes/)
      .getByText(/host changed/)
      .click();
    await historyRow(page, 'wrong')
      .getByText('created: 1')
      .click({ modifiers: ['ControlOrMeta'] });
    await screenshot('history of a script');
    await reviewButton(page, 'Revert 2 Lines…').click();
    await untickAndApply('/revert/b', 'Revert 5 Keys', ({ '/revert/wrong': _, ...keys }) => ({
      ...keys,
      ...withValue('/revert/', 'cde'),
      '/revert/a': '{"host":"old","port":1}',
    }));
  });

  it('replaces', async () => {
    const { page } = workbench();
    await chooseFromContextMenu(row('replace'), 'Search Values…');
    await enterText(page, 'old');
    await page.locator('.pane').getByText('4 keys found.').waitFor();
    await runCommand(page, 'etcd: Replace in Values…');
    await enterText(page, 'new');
    await untickAndApply('/replace/b', 'Replace in 3 Keys', keys => ({
      ...keys,
      ...withValue('/replace/', 'acd', '{"host":"new"}'),
    }));
  });

  it('draws only the rows on the screen of 50,000', async () => {
    const { page, folder } = workbench();
    const keys = Array.from({ length: 50_000 }, (_, index) => [`/many/${10_000 + index}`, `{"n":${index}}`]);
    await writeFile(join(folder, 'many.json'), JSON.stringify(Object.fromEntries(keys)));
    await runCommand(page, 'etcd: Import Keys…');
    await pick(page, /^staging/);
    await enterPath(page, folder, 'many.json');
    await reviewBox(page, '/many/10000').uncheck({ timeout: 100_000 });
    await page.keyboard.press('End');
    await toggleBox(reviewBox(page, '/many/59999'));
    await reviewButton(page, 'Import 49,998 Keys').waitFor();
    assert.ok((await panelPage(page).locator('.table-body > *').count()) < 100);
    await reviewButton(page, 'Discard').click();
    assert.deepEqual(await stored('/many/'), {});
  });
});
