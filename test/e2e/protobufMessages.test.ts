import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { appendFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText, hexFromBytes } from '../../src/core/base/bytes';
import { type EtcdStore, openEtcd } from '../../src/core/etcd';
import { readKey } from '../../src/core/keyspace/readKey';
import { type RunningEtcd, startEtcd } from '../support/etcd';
import { repositoryRoot } from '../support/repositoryRoot';
import { replaceLine, save, waitForActiveTab, waitForDirty, waitForEditorText } from './support/editor';
import { notificationTexts } from './support/messages';
import { acceptInput, enterText, pick, pickLabels, quickInput, runCommand } from './support/quickInput';
import { openViewContainer, revealRow } from './support/tree';
import { useWorkbench } from './support/workbench';

const fixture = (name: string) => readFileSync(join(repositoryRoot, 'test/fixtures/protobuf', name), 'utf8');
/** `id: 7`, `callback_url: staging`. */
const order = '0807120773746167696e67';

describe('editing protobuf messages', function () {
  this.timeout(180_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  const stored = async (key: string) =>
    hexFromBytes((await readKey(store, bytesFromText(key)))?.value ?? Uint8Array.of());

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    await store.put(bytesFromText('/orders/first'), Buffer.from(order, 'hex'));
    await store.put(bytesFromText('/orders/newer'), Buffer.from(`${order}a00601`, 'hex'));
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });
  const workbench = useWorkbench(() => ({
    settings: { 'etcdscope.connections': [{ id: 'lab', name: 'lab', endpoints: etcd.endpoints }] },
    workspaceFiles: {
      'api/shop/v1/order.proto': fixture('shop/v1/order.proto'),
      'api/common/money.proto': fixture('common/money.proto'),
    },
  }));
  const open = async (key: string) => {
    const { page } = workbench();
    await runCommand(page, 'etcd: Go to Key…');
    await enterText(page, key);
    await waitForActiveTab(page, key.slice(key.lastIndexOf('/') + 1));
  };

  it('leads from the hex dump to the names of a .proto file in the workspace', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await revealRow(page, ['lab']);
    await open('/orders/first');
    await waitForEditorText(page, /Open.As/);
    await screenshot('protobuf without a type');
    await runCommand(page, 'etcd: Open As…');
    await pick(page, 'Protobuf Message…');
    await pick(page, 'order.proto');
    await quickInput(page).getByText('has all fields').waitFor();
    await screenshot('protobuf types');
    assert.equal((await pickLabels(page))[0], 'shop.v1.Order');
    await pick(page, 'shop.v1.Order');
    await quickInput(page).getByText('The prefix of the keys').waitFor();
    await screenshot('protobuf prefix');
    await acceptInput(page);
    await waitForEditorText(page, /callback_url:.staging/);
    await page.locator('.part.statusbar').getByText('shop.v1.Order').waitFor();
  });

  it('marks a wrong value as it is typed, and saves a right one', async () => {
    const { page, screenshot } = workbench();
    await replaceLine(page, 'state:', 'state: PAYED');
    await page.locator('.squiggly-error').first().waitFor();
    await runCommand(page, 'Go to Next Problem (Error, Warning, Info)');
    await page.getByText("'state' must be one of NEW, PAID, ON.").first().waitFor();
    await screenshot('protobuf problem');
    await replaceLine(page, 'state:', 'state: PAID');
    await save(page);
    await waitForDirty(page, false);
    assert.equal(await stored('/orders/first'), `${order}1801`);
  });

  it('names the changed field in the history', async () => {
    const { page, screenshot } = workbench();
    await runCommand(page, 'etcd: Show History…');
    await page.locator('.part.sidebar').getByText('state NEW → PAID').waitFor();
    await screenshot('protobuf history');
  });

  it('keeps a value of a newer program read-only', async () => {
    const { page, screenshot } = workbench();
    await open('/orders/newer');
    await waitForEditorText(page, /would.lose.the.field.100/);
    await waitForEditorText(page, /#.100.varint:.1/);
    await page.locator('.part.statusbar').getByText('Read-Only').waitFor();
    await screenshot('protobuf with an unknown field');
  });

  it('shows the field of the newer program as soon as the file has it', async () => {
    const { page, folder } = workbench();
    const newer = fixture('shop/v1/order.proto').replace('uint64 id = 1;', '$& bool added = 100;');
    await writeFile(join(folder, 'api/shop/v1/order.proto'), newer);
    await waitForEditorText(page, /added:.true/);
  });

  it('begins a new key with an empty message', async () => {
    const { page } = workbench();
    await runCommand(page, 'etcd: New Key…');
    await enterText(page, '/orders/second');
    await waitForActiveTab(page, 'second');
    await replaceLine(page, 'id:', 'id: 8');
    await save(page);
    await waitForDirty(page, false);
    assert.equal(await stored('/orders/second'), '0808');
    assert.deepEqual(await notificationTexts(page), []);
  });

  it('says why the names are gone if the file is broken', async () => {
    const { page, folder, screenshot } = workbench();
    await appendFile(join(folder, 'api/common/money.proto'), 'broken\n');
    await store.put(bytesFromText('/orders/third'), Buffer.from(order, 'hex'));
    await open('/orders/third');
    await waitForEditorText(page, /Probably.a.protobuf/);
    await screenshot('protobuf with a broken file');
    assert.match(
      (await notificationTexts(page)).join(),
      /without their type\. .*money\.proto has an error in line 15\./,
    );
  });
});
