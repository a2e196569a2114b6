import assert from 'node:assert/strict';
import { bytesFromText } from '../../../src/core/base/bytes';
import { type EtcdStore, openEtcd } from '../../../src/core/etcd';
import { decodeValue, type JsonObject } from '../../../src/core/kubernetes';
import { type RunningEtcd, startEtcd } from '../../support/etcd';
import { eventually } from '../../support/eventually';
import { storedKeys } from '../../support/kubernetesA';
import { activeEditor, replaceLine, save, waitForActiveTab, waitForDirty, waitForEditorText } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { dialogText, pressDialogButton, waitForNotification } from '../support/messages';
import { enterText, pick, quickInput, runCommand } from '../support/quickInput';
import { openViewContainer, revealRow } from '../support/tree';

const deployment = '/registry/deployments/shop/web';
const secret = '/registry/secrets/shop/plain-opaque';

describe('editing objects of Kubernetes by hand', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;

  const deadline = async () => {
    const found = await store.get(bytesFromText(deployment));
    const object = found && (decodeValue(found.key, found.value).object as JsonObject);
    return (object?.spec as JsonObject | undefined)?.progressDeadlineSeconds;
  };
  const openKey = async (key: string) => {
    const { page } = workbench();
    await runCommand(page, 'etcd: Search Keys…');
    await enterText(page, key);
  };
  const pressTitleAction = (name: string) =>
    workbench().page.locator('.editor-group-container.active .editor-actions').getByRole('button', { name }).click();

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    for (const { key, value } of storedKeys()) {
      await store.put(key, value);
    }
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });
  // Hooks run in this order: the window is told of the cluster above.
  const workbench = useWorkbench(() => ({
    settings: {
      'etcdscope.connections': [{ id: 'lab', name: 'lab', endpoints: etcd.endpoints }],
      'workbench.tree.enableStickyScroll': false,
    },
  }));

  it('opens a Deployment without managedFields, with an outline', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await revealRow(page, ['lab']);
    await openKey(deployment);
    await waitForEditorText(page, 'kind: Deployment');
    await waitForActiveTab(page, 'web');
    await page.locator('.breadcrumbs-control').getByText('web').first().waitFor();
    await runCommand(page, 'Go to Symbol in Editor...');
    await quickInput(page).getByText('annotations', { exact: true }).first().waitFor();
    await screenshot('outline');
    await page.keyboard.press('Escape');
    await screenshot('deployment');
  });

  it('shows what is wrong while it is typed', async () => {
    const { page, pictures } = workbench();
    await replaceLine(page, 'progressDeadlineSeconds: 300', 'replica: 4');
    await activeEditor(page).locator('.squiggly-error').first().waitFor();
    await runCommand(page, 'View: Toggle Problems');
    await page.locator('.markers-panel').getByText("Unknown field 'spec.replica'").waitFor();
    await pictures('problems');
    await runCommand(page, 'View: Toggle Problems');
    await runCommand(page, 'File: Revert File');
    await waitForDirty(page, false);
  });

  it('saves an edit once the user has read what that means', async () => {
    const { page, screenshot } = workbench();
    const before = await deadline();
    // The only line with this text: which of several a search finds depends on where the cursor is.
    await replaceLine(page, 'progressDeadlineSeconds: 300', 'progressDeadlineSeconds: 777');
    await waitForDirty(page, true);
    await save(page);
    assert.match(
      await dialogText(page),
      /bypassing the Kubernetes API server[\s\S]*Admission and validation are skipped/,
    );
    await screenshot('save warning');
    assert.equal(await deadline(), before);
    await pressDialogButton(page, 'Save and Allow in This Window');
    // A tab that is drawn again during a save, such as for a new problem, has no mark for unsaved changes either.
    await eventually('the new value', async () => assert.equal(await deadline(), 777));
    await waitForDirty(page, false);
    await waitForEditorText(page, '  progressDeadlineSeconds: 777');
  });

  it('shows managedFields by the eye in the title', async () => {
    const { page, screenshot } = workbench();
    await pressTitleAction('Toggle managedFields');
    await waitForEditorText(page, 'managedFields:');
    await screenshot('managed fields');
    await pressTitleAction('Toggle managedFields');
    await activeEditor(page)
      .locator('.view-line')
      .filter({ hasText: 'managedFields' })
      .first()
      .waitFor({ state: 'detached' });
  });

  it('opens the same key in another form', async () => {
    const { page, screenshot } = workbench();
    await runCommand(page, 'etcd: Open As…');
    await quickInput(page).getByText('Wire Structure').waitFor();
    await screenshot('open as');
    await pick(page, 'Wire Structure');
    await waitForEditorText(page, /length-delimited/);
    await screenshot('wire structure');
  });

  it('explains that VS Code backs up unsaved changes of a Secret', async () => {
    const { page } = workbench();
    await openKey(secret);
    await waitForEditorText(page, 'password: UzNjcjN0LXBsYWluIQ==');
    await replaceLine(page, 'password:', 'password: dHlwZWQ=');
    await waitForDirty(page, true);
    await waitForNotification(page, /unsaved changes of this Secret in plaintext/);
    await runCommand(page, 'Notifications: Clear All Notifications');
    await runCommand(page, 'File: Revert File');
    await waitForDirty(page, false);
  });

  it('decodes a Secret when it is asked to', async () => {
    const { page, screenshot } = workbench();
    await openKey(secret);
    await waitForEditorText(page, 'password: UzNjcjN0LXBsYWluIQ==');
    await screenshot('secret lens');
    await page.locator('.codelens-decoration').getByText('Show Decoded Data').click();
    await waitForActiveTab(page, 'plain-opaque (decoded)');
  });
});
