import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { freePorts, type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { useWorkbench } from '../support/journey';
import { dialog, dialogText, notificationTexts, pressDialogButton } from '../support/messages';
import { enterText, pick, quickInput, runCommand } from '../support/quickInput';
import { chooseFromContextMenu, openViewContainer, treeRow } from '../support/tree';

const password = 'correct horse';

describe('the form of a connection', function () {
  this.timeout(120_000);
  let folder: string;
  let etcd: RunningEtcd;

  before(async () => {
    folder = temporaryFolder();
    etcd = await startEtcd({ members: 3, tls: 'server', auth: { rootPassword: password } });
    await writeFile(join(folder, 'ca.crt'), etcd.certificates?.ca ?? '');
    await writeFile(join(folder, 'other.crt'), etcd.certificates?.otherCa ?? '');
  });
  after(async () => {
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => {
    const entry = (name: string, caFile: string) => ({
      id: name,
      name,
      endpoints: etcd.endpoints,
      tls: { caFile: join(folder, caFile) },
      username: 'root',
    });
    return { settings: { 'etcdscope.connections': [entry('lab', 'ca.crt'), entry('mistaken', 'other.crt')] } };
  });

  /** Opens the form, which starts at the row that saves it. */
  async function edit(page: Page, name: string): Promise<void> {
    await openViewContainer(page, 'etcd');
    await chooseFromContextMenu(treeRow(page, name), 'Edit Connection…');
    await untilSelected(page, 'Save');
  }

  async function closeDialog(page: Page): Promise<string> {
    const text = await dialogText(page);
    await page.keyboard.press('Escape');
    await dialog(page).waitFor({ state: 'detached' });
    return text;
  }

  it('saves one change with one more Enter, and asks before it discards any', async () => {
    const { page } = workbench();
    await edit(page, 'lab');
    await pick(page, 'Label…');
    await enterText(page, 'staging');
    await untilSelected(page, 'Save');
    await page.keyboard.press('Enter');
    await treeRow(page, 'lab').getByText('staging').waitFor();

    await edit(page, 'lab');
    await pick(page, 'Label…');
    await enterText(page, 'discarded');
    await untilSelected(page, 'Save');
    await page.keyboard.press('Escape');
    assert.match(await closeDialog(page), /^Do you want to save the changes you made to 'lab'\?/);
    await untilSelected(page, 'Save');
    await quickInput(page).getByText('discarded').waitFor();
    await page.keyboard.press('Escape');
    await pressDialogButton(page, "Don't Save");
    await quickInput(page).waitFor({ state: 'hidden' });

    await edit(page, 'lab');
    await quickInput(page).getByText('staging').waitFor();
    await page.keyboard.press('Escape');
    await quickInput(page).waitFor({ state: 'hidden' });
    assert.equal(await dialog(page).count(), 0, 'nothing was changed');
  });

  it('tests the connection, and reports members, version, TLS and user', async () => {
    const { page, screenshot } = workbench();
    await edit(page, 'lab');
    await pick(page, 'Test Connection');
    await quickInput(page).getByText('Password of user root').waitFor();
    await enterText(page, password);
    await dialogText(page);
    await screenshot('test connection');
    assert.deepEqual((await closeDialog(page)).split('\n'), [
      "'lab' accepts the connection.",
      '✓ Network: a member answers',
      `✓ TLS: on, ${join(folder, 'ca.crt')} signed the server certificate`,
      '✓ Names in the certificate: include the endpoint',
      '✓ User: root',
      '✓ First read: answered',
      '',
      'Reachable members: 3 of 3',
      `Version: ${etcd.binaries.version}`,
    ]);

    await etcd.members[2]?.kill();
    await untilSelected(page, 'Save');
    await pick(page, 'Test Connection');
    const [headline, ...lines] = (await closeDialog(page)).split('\n');
    const [members, problem] = lines.slice(lines.indexOf('') + 1);
    assert.equal(headline, "'lab' accepts the connection, but has problems.");
    assert.equal(members, 'Reachable members: 2 of 3');
    assert.equal(problem, '– member3: connection refused');
    await untilSelected(page, 'Save');
    await page.keyboard.press('Escape');
    await quickInput(page).waitFor({ state: 'hidden' });
    // The progress disappears a moment after the dialog, and a message can be shown and listed at the same time.
    const notifications = new Set(await notificationTexts(page));
    notifications.delete("Testing the connection to 'lab'…");
    assert.deepEqual([...notifications], ["Save the password of 'lab' in the secret storage of VS Code?"]);
  });

  it('names the CA file that did not sign the certificate', async () => {
    const { page } = workbench();
    await edit(page, 'mistaken');
    await pick(page, 'Test Connection');
    await quickInput(page).getByText('Password of user root').waitFor();
    await enterText(page, password);
    const [headline, , step, ...lines] = (await closeDialog(page)).split('\n');
    const reason = lines.at(-1) ?? '';
    assert.equal(step, '✗ TLS: unknown certificate authority');
    assert.equal(headline, "Could not connect to 'mistaken'.");
    assert.ok(reason.includes(`signed by 'etcdscope test CA', which is not in ${join(folder, 'other.crt')}.`), reason);
    await untilSelected(page, 'Test Connection');
    await page.keyboard.press('Escape');
  });

  it('takes an address without a scheme, and finds out that the server uses TLS', async () => {
    const { page } = workbench();
    const [url = ''] = etcd.endpoints;
    await runCommand(page, 'Add Connection…');
    await quickInput(page).getByText('Add Connection', { exact: true }).waitFor();
    await enterText(page, url.replace('https://', ''));
    await quickInput(page).getByText('Add Connection (2/4)').waitFor();
    await enterText(page, 'found');
    await quickInput(page).getByText('Server verification').waitFor();
    await pick(page, 'Continue');
    await untilSelected(page, 'Save and Connect');
    await quickInput(page).getByText(url).waitFor();
    await page.keyboard.press('Escape');
    await quickInput(page).waitFor({ state: 'hidden' });
  });

  it('asks for the scheme where nothing answers', async () => {
    const { page } = workbench();
    await runCommand(page, 'Add Connection…');
    await quickInput(page).getByText('Add Connection', { exact: true }).waitFor();
    const [port] = await freePorts(1);
    await enterText(page, `127.0.0.1:${port}`);
    await quickInput(page).getByText(`127.0.0.1:${port} does not answer, so TLS cannot be detected.`).waitFor();
    await page.keyboard.press('Escape');
  });
});

/** Waits for a quick pick whose selected row, which Enter accepts, has a label. */
async function untilSelected(page: Page, label: string): Promise<void> {
  const row = quickInput(page).locator('.monaco-list-row.focused .label-name');
  await row.getByText(label, { exact: true }).waitFor();
}
