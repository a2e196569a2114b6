import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { startDemoEtcd } from '#test/support/demo/demoEtcd';
import type { RunningEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { backupsBeside } from '#test/support/vscode/backups';
import { activeEditor, editorText, replaceLine, save, waitForDirty, waitForEditorText } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { dialogText, pressDialogButton } from '../support/messages';
import { enterText, runCommand } from '../support/quickInput';
import { openViewContainer, revealRow } from '../support/tree';

const realConfiguration = gunzipSync(
  readFileSync(join(repositoryRoot, 'test/fixtures/kubernetes-a/encryption.yaml.gz')),
).toString();
/** Saves are encrypted with this key, instead of becoming plaintext. */
const firstProvider = `aescbc: {keys: [{name: fresh, secret: "${Buffer.alloc(32, 1).toString('base64')}"}]}`;

describe('unsaved changes of Secrets', function () {
  this.timeout(120_000);
  let directory: string;
  let etcd: RunningEtcd;

  before(async () => {
    directory = temporaryFolder();
    etcd = await startDemoEtcd(directory);
    const configuration = realConfiguration.replace('    - identity: {}\n', `    - ${firstProvider}\n`);
    await writeFile(join(directory, 'encryption.yaml'), configuration);
  });
  after(async () => {
    await etcd?.stop();
  });
  const workbench = useWorkbench(() => ({
    settings: {
      'etcdscope.connections': [
        {
          id: 'lab',
          name: 'lab',
          endpoints: etcd.endpoints,
          encryptionConfigurationFile: join(directory, 'encryption.yaml'),
        },
      ],
    },
  }));
  const lens = (text: string) => workbench().page.locator('.codelens-decoration a').filter({ hasText: text });
  const openKey = async (key: string) => {
    await runCommand(workbench().page, 'etcd: Search Keys…');
    await enterText(workbench().page, key);
    await waitForEditorText(workbench().page, 'kind: Secret');
  };
  const hasBackup = async (text: string) =>
    (await backupsBeside(workbench().folder)).some(backup => backup.includes(text));
  const untilBackup = async (text: string, isExpected: boolean) => {
    await eventually(
      `${isExpected ? 'a' : 'no'} backup with ${text}`,
      async () => (await hasBackup(text)) === isExpected,
    );
  };

  it('are impossible while a decrypted value is read-only', async () => {
    const { page } = workbench();
    await openViewContainer(page, 'etcd');
    await revealRow(page, ['lab']);
    await openKey('/registry/secrets/shop/cbc2-opaque');
    const before = await editorText(page);
    await lens('Edit Decrypted Value…').waitFor();
    await activeEditor(page).locator('.view-lines').click();
    await page.keyboard.type('typed');
    await page.getByRole('paragraph').filter({ hasText: 'Editor is read-only' }).waitFor();
    assert.equal(await editorText(page), before);
    assert.equal(await hasBackup('etcd:'), false);
  });

  it('are explained before the first one, and then possible', async () => {
    const { page, screenshot } = workbench();
    await lens('Edit Decrypted Value…').click();
    assert.match(await dialogText(page), /back up your unsaved changes in plaintext/);
    await screenshot('backup explanation');
    await pressDialogButton(page, 'Edit Value');
    await lens('Edit Decrypted Value…').waitFor({ state: 'detached' });
  });

  it('are in a backup until they are saved', async () => {
    const { page } = workbench();
    await replaceLine(page, 'password:', 'password: c2F2ZWQ=');
    await waitForDirty(page, true);
    await untilBackup('password: c2F2ZWQ=', true);
    await save(page);
    await pressDialogButton(page, 'Save and Allow in This Window');
    await pressDialogButton(page, 'All API Servers Have Loaded It');
    await waitForDirty(page, false);
    await untilBackup('etcd:', false);
  });

  it('are in a backup until they are reverted', async () => {
    const { page } = workbench();
    await replaceLine(page, 'password:', 'password: cmV2ZXJ0ZWQ=');
    await untilBackup('password: cmV2ZXJ0ZWQ=', true);
    await runCommand(page, 'File: Revert File');
    await waitForDirty(page, false);
    await untilBackup('etcd:', false);
  });

  it('stay in the backup when the window is closed, and can be reverted in the next one', async () => {
    const { page } = workbench();
    await replaceLine(page, 'password:', 'password: Y2xvc2Vk');
    await untilBackup('password: Y2xvc2Vk', true);
    page.once('dialog', dialog => dialog.accept());
    await page.reload();
    await waitForEditorText(page, 'password: Y2xvc2Vk');
    await waitForDirty(page, true);
    assert.equal(await hasBackup('password: Y2xvc2Vk'), true);
    await runCommand(page, 'File: Revert File');
    await waitForDirty(page, false);
    await untilBackup('etcd:', false);
    await lens('Edit Decrypted Value…').waitFor();
  });
});
