import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { createEncryptionConfiguration } from '#core/encryption/createEncryptionConfiguration';
import { encryptAtRest } from '#core/encryption/encryptAtRest';
import { allKeyNames } from '#core/encryption/encryptionConfiguration';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import { rolloutStage } from '#core/encryption/rolloutStage';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { useWorkbench } from '../support/journey';
import { dialogText, pressDialogButton } from '../support/messages';
import { panelPage } from '../support/panel';
import { pick, quickInput, runCommand } from '../support/quickInput';
import { openViewContainer, treeRow } from '../support/tree';

const secrets = 200;
const plaintext = bytesFromText('{"kind":"Secret","apiVersion":"v1"}');

describe('rotating an encryption key', () => {
  let directory: string;
  let etcd: RunningEtcd;
  let store: EtcdStore;
  const file = (name: string) => join(directory, name);

  /** Writes Secrets as an API server that has loaded a file. */
  const writeWith = async (path: string, names: readonly string[]) => {
    const configuration = parseEncryptionConfiguration(await readFile(path, 'utf8'));
    for (const name of names) {
      const key = bytesFromText(`/registry/secrets/default/${name}`);
      await store.put(key, encryptAtRest(key, plaintext, configuration).value);
    }
  };
  const all = Array.from({ length: secrets }, (_, index) => `secret-${index}`);

  before(async function () {
    this.timeout(120_000);
    directory = temporaryFolder();
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    await writeFile(file('old.yaml'), createEncryptionConfiguration({ provider: 'aescbc', keyName: 'old' }).text);
    await writeWith(file('old.yaml'), all);
    for (const server of ['10.0.0.1', '10.0.0.2']) {
      await store.put(bytesFromText(`/registry/masterleases/${server}`), bytesFromText('{}'));
    }
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    settings: {
      'etcdscope.connections': [
        {
          id: 'cluster',
          name: 'production',
          endpoints: etcd.endpoints,
          connectOnStart: true,
          encryptionConfigurationFile: file('old.yaml'),
        },
      ],
      'files.simpleDialog.enable': true,
    },
  }));
  const panel = () => panelPage(workbench().page);
  const verdict = (hasText: string | RegExp) => panel().locator('.verdict-sentence').filter({ hasText });
  const saveAs = async (name: string) => {
    const { page } = workbench();
    // The dialog replaces what was typed before it has listed the folder.
    await quickInput(page).getByText('..', { exact: true }).waitFor();
    const input = quickInput(page).locator('input').first();
    await input.fill(file(name));
    // It takes the name only after it has listed the folder.
    await quickInput(page).getByText('old.yaml', { exact: true }).waitFor();
    await input.press('Enter');
  };
  const step = (name: string) => panel().getByRole('heading', { name });

  it('leads from the cluster to the first file, in which the new key only decrypts', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await treeRow(page, 'production').waitFor();
    await runCommand(page, 'etcd: Rotate Encryption Key…');
    await quickInput(page).getByText('New Key…').waitFor();
    await screenshot('rotate key question');
    await pick(page, 'New Key…');
    await pick(page, 'old.yaml');
    await pick(page, 'aescbc');
    await saveAs('new.yaml');
    await verdict('The new key is not in use yet').waitFor();
    await screenshot('key rollout read');
    assert.equal(await stageOf(file('new.yaml')), 'read');
  });

  it('reads the file again when it changes on disk, also if it did not have the key in between', async () => {
    const path = file('new.yaml');
    const text = await readFile(path, 'utf8');
    const withoutOld = createEncryptionConfiguration({ provider: 'aescbc', keyName: await newKeyOf(path) });
    await writeFile(path, withoutOld.text);
    await verdict(`With this file, API servers cannot read ${secrets} of ${secrets} objects`).waitFor();
    await writeFile(path, await readFile(file('old.yaml')));
    await panel().getByRole('button', { name: 'Try Again' }).waitFor();
    await writeFile(path, text);
    await verdict('The new key is not in use yet').waitFor();
  });

  it('creates the file in which it encrypts, and counts the objects while they are written again', async () => {
    const { page, screenshot, checkPage } = workbench();
    await panel().getByRole('button', { name: 'Create the Next File…' }).click();
    await pressDialogButton(page, 'Create Next File');
    await saveAs('new.step-2.yaml');
    await verdict(`With the new key: 0 of ${secrets} objects`).waitFor();
    await screenshot('key rollout write');
    assert.equal(await stageOf(file('new.step-2.yaml')), 'write');
    await writeWith(file('new.step-2.yaml'), ['encryption-check-10.0.0.1']);
    await writeWith(file('old.yaml'), ['encryption-check-10.0.0.2']);
    await verdict('The API server 10.0.0.2 does not encrypt with the new key').waitFor();
    await writeWith(file('new.step-2.yaml'), [
      'encryption-check-10.0.0.2',
      'encryption-check-10.0.0.1',
      ...all.slice(50),
    ]);
    await verdict(`With the new key: ${secrets - 48} of ${secrets + 2} objects`).waitFor();
    await checkPage('key rollout');
    await writeWith(file('new.step-2.yaml'), all.slice(0, 50));
    await verdict(`With the new key: ${secrets + 2} of ${secrets + 2} objects`).waitFor();
    await step('Remove the older revisions').waitFor();
  });

  it('offers the last file when no revision needs an earlier key', async () => {
    const { page, screenshot } = workbench();
    const { revision } = await store.range({ key: bytesFromText('/'), countOnly: true });
    await etcd.etcdctl(['compact', String(revision)]);
    await panel().getByRole('button', { name: 'Create the Last File…' }).click();
    await screenshot('key rollout last question');
    await pressDialogButton(page, 'Create Last File');
    await saveAs('new.step-3.yaml');
    await step('Load the last file on every API server').waitFor();
    await screenshot('key rollout done');
    const { entries } = parseEncryptionConfiguration(await readFile(file('new.step-3.yaml'), 'utf8'));
    assert.deepEqual(
      entries.map(({ providers }) => providers.length),
      [1],
    );
  });

  it('continues after a reload of the window, and ends when all API servers have loaded the last file', async () => {
    const { page } = workbench();
    await runCommand(page, 'Developer: Reload Window');
    await step('Load the last file on every API server').waitFor();
    await panel().getByText('encrypts with the new key').first().waitFor();
    await step('Remove the older revisions').waitFor({ state: 'detached' });
    await panel().getByRole('button', { name: 'Stop Following…' }).click();
    assert.match(await dialogText(page), /^Has every API server loaded new\.step-3\.yaml\?/);
    await pressDialogButton(page, 'Stop Following');
    await page.getByRole('tab', { name: 'Key Rollout: production' }).waitFor({ state: 'detached' });
  });

  /** The name of the key that a file has in addition to the old one. */
  const newKeyOf = async (path: string) => {
    const names = allKeyNames(parseEncryptionConfiguration(await readFile(path, 'utf8')));
    return names.find(name => name !== 'old') ?? '';
  };
  const stageOf = async (path: string) =>
    rolloutStage(parseEncryptionConfiguration(await readFile(path, 'utf8')), await newKeyOf(path));
});
