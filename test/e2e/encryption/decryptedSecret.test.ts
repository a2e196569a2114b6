import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { startDemoEtcd } from '#test/support/demo/demoEtcd';
import type { RunningEtcd } from '#test/support/etcd/index';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { waitForEditorText } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { acceptInput, quickInput } from '../support/quickInput';
import { expandRow, goToDirectory, openRow, openViewContainer, treeRow } from '../support/tree';

const compressed = join(repositoryRoot, 'test/fixtures/kubernetes-a/encryption.yaml.gz');

describe('reading an encrypted Secret', () => {
  let directory: string;
  let etcd: RunningEtcd;

  before(async function () {
    this.timeout(120_000);
    directory = temporaryFolder();
    etcd = await startDemoEtcd(directory);
    await writeFile(join(directory, 'encryption.yaml'), gunzipSync(readFileSync(compressed)), { mode: 0o600 });
  });
  after(async () => {
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    settings: {
      'etcdscope.connections': [
        { id: 'cluster', name: 'kubernetes-a', endpoints: etcd.endpoints, connectOnStart: true },
      ],
      'files.simpleDialog.enable': true,
      'workbench.tree.enableStickyScroll': false,
    },
  }));
  const lens = (text: string) => workbench().page.locator('.codelens-decoration a').filter({ hasText: text });
  const status = (text: string) =>
    workbench().page.locator('.part.statusbar .statusbar-item').filter({ hasText: text });

  it('is closed at first, and says what it needs', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await treeRow(page, 'kubernetes-a').waitFor();
    await goToDirectory(page, '/registry/secrets/');
    await expandRow(treeRow(page, 'shop'));
    await openRow(treeRow(page, 'cbc2-opaque'));
    await waitForEditorText(page, 'A value encrypted at rest by aescbc v1');
    await lens('Choose EncryptionConfiguration…').waitFor();
    await status('Encrypted: cbc.key-b').waitFor();
    await screenshot('encrypted secret');
  });

  it('opens once the file is chosen, marked as decrypted', async () => {
    const { page, screenshot, pictures } = workbench();
    await lens('Choose EncryptionConfiguration…').click();
    // The dialog writes its own path into the input before it lists what is there.
    await quickInput(page).locator('.monaco-list-row').first().waitFor();
    const input = quickInput(page).locator('input.input, .monaco-inputbox input').first();
    await input.fill(join(directory, 'encryption.yaml'));
    await quickInput(page).getByText('snapshot.db').waitFor();
    await quickInput(page).getByRole('button', { name: 'Choose' }).click();
    await quickInput(page).getByText('Use /run/kms/lab.sock').waitFor();
    await screenshot('kms plugin question');
    await acceptInput(page);
    await waitForEditorText(page, 'kind: Secret');
    await lens('Decrypted · cbc.key-b').waitFor();
    await status('Decrypted: cbc.key-b').waitFor();
    await page.mouse.move(600, 500);
    await pictures('decrypted secret');
  });
});
