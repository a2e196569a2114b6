import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { waitForEditorText } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { dialogText, pressDialogButton } from '../support/messages';
import { panelPage, waitForFit } from '../support/panel';
import { enterText, quickInput, runCommand } from '../support/quickInput';
import { openViewContainer, treeRow } from '../support/tree';

describe('putting keys inside a watch', () => {
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    settings: {
      'etcdscope.connections': [{ id: 'app', name: 'app', endpoints: etcd.endpoints, connectOnStart: true }],
    },
  }));
  const panel = () => panelPage(workbench().page);
  const grid = () => panel().getByRole('grid', { name: 'Events' });
  const row = (hasText: string) => grid().getByRole('row').filter({ hasText });
  const bar = () => panel().getByRole('region', { name: 'Put a key' });
  const field = (name: string) => bar().getByRole('textbox', { name });
  const untilField = (name: string, text: string) =>
    eventually(`${text} in ${name}`, async () => assert.equal(await field(name).inputValue(), text));
  const put = (key: string, value: string) => store.put(bytesFromText(key), bytesFromText(value));

  it('shows the event of a put arrive', async () => {
    const { page } = workbench();
    await openViewContainer(page, 'etcd');
    await treeRow(page, 'app').waitFor();
    await runCommand(page, 'etcd: Watch…');
    await quickInput(page).getByText('Use What Was Typed').waitFor();
    await enterText(page, '/app/');
    await panel().locator('.state-empty').waitFor();
    await untilField('Key', '/app/');
    await field('Key').press('End');
    await page.keyboard.type('mode\ngreen');
    await page.keyboard.press('Control+Enter');
    await row('created: green').waitFor();
    await bar().getByRole('button', { name: 'Undo' }).waitFor();
  });

  it('edits the key of an event with the keyboard', async () => {
    const { page, screenshot } = workbench();
    await put('/app/pool', '{\n  "max": 20\n}');
    await row('/app/pool').waitFor();
    await grid().press('End');
    await untilField('Value', '{\n  "max": 20\n}');
    await screenshot('watch put');
    await grid().press('F2');
    await page.keyboard.press('ControlOrMeta+A');
    await page.keyboard.type('{"max": 50}');
    await page.keyboard.press('Control+Enter');
    await row('max 20 → 50').waitFor();
  });

  it('keeps typed text when a row is selected or the tab is hidden', async () => {
    const { page } = workbench();
    await field('Value').fill('typed');
    await row('created: green').click();
    await bar().getByText('Your text was kept.').waitFor();
    await runCommand(page, 'File: New Untitled Text File');
    await grid().waitFor({ state: 'hidden' });
    await runCommand(page, 'View: Close Editor');
    await untilField('Value', 'typed');
    await row('created: green').click();
    await bar().getByRole('button', { name: 'Replace with Selected Key' }).click();
    await untilField('Value', 'green');
  });

  it('asks about a value that has changed, and continues in the bar', async () => {
    const { page } = workbench();
    await put('/app/mode', 'blue');
    await field('Value').fill('red');
    await page.keyboard.press('Control+Enter');
    assert.match(await dialogText(page), /was changed or deleted since/);
    await pressDialogButton(page, 'Replace');
    await row('blue → red').waitFor();
    await eventually('the focus', () => field('Value').evaluate(value => value.matches(':focus')));
    await bar().getByRole('button', { name: 'Undo' }).click();
    await row('red → blue').waitFor();
  });

  it('does not write text that is typed at once to the key of the row before', async () => {
    const { page } = workbench();
    await put('/app/first', 'one');
    await put('/app/second', 'two');
    await row('created: two').waitFor();
    await grid().press('End');
    await untilField('Value', 'two');
    await page.keyboard.press('ArrowUp');
    await page.keyboard.press('F2');
    await page.keyboard.type('x');
    await untilField('Key', '/app/first');
    for (const name of ['Key', 'Value']) {
      await field(name).press('ControlOrMeta+A');
      await field(name).press('Delete');
    }
    await row('created: two').click();
    await untilField('Key', '/app/second');
    await field('Value').evaluate(value => [1, 2].map(() => value.ownerDocument.execCommand('undo')));
    assert.equal(await field('Key').inputValue(), '/app/second', 'Undo does not bring back a part of an earlier key');
    for (const name of ['Key', 'Value']) {
      await field(name).clear();
    }
  });

  it('opens a secret value beside the watch, which fits half of the window', async () => {
    const { page, screenshot } = workbench();
    await put('/app/password', 'hunter2');
    await row('/app/password').click();
    await untilField('Key', '/app/password');
    await untilField('Value', '');
    await bar().getByRole('button', { name: 'Open to the Side' }).click();
    await waitForEditorText(page, 'hunter2');
    await waitForFit(page, 500);
    await screenshot('watch put narrow');
  });
});
