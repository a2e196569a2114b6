import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { waitForEditorText } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { dialogText, pressDialogButton } from '../support/messages';
import { enterText, pick, quickInput, runCommand } from '../support/quickInput';
import { chooseFromContextMenu, openViewContainer, treeRow } from '../support/tree';

describe('connections that travel', () => {
  const endpoints = ['http://127.0.0.1:1'];
  const workbench = useWorkbench({
    settings: {
      'files.simpleDialog.enable': true,
      'etcdscope.connections': [{ name: 'mine', endpoints, production: true }],
    },
  });

  it('are imported after a question, and shown in their group', async () => {
    const { page, folder, screenshot } = workbench();
    const file = join(folder, 'team.json');
    const entries = [{ name: 'theirs', endpoints, group: 'team', kmsPlugins: { a: '/run/kms' }, run: 'x' }];
    await writeFile(file, JSON.stringify({ 'etcdscope.connections': entries }));
    await openViewContainer(page, 'etcd');
    await treeRow(page, 'mine').waitFor();
    await runCommand(page, 'Import Connections…');
    await quickInput(page).getByText('team.json').waitFor();
    await enterText(page, file);
    assert.match(await dialogText(page), /Add 1 connection\?[\s\S]+theirs: .+ production[\s\S]+kmsPlugins/);
    await screenshot('import connections');
    await pressDialogButton(page, 'Add');
    await treeRow(page, 'theirs', { level: 2 }).waitFor();
  });

  it('move to a group, which is exported', async () => {
    const { page, folder } = workbench();
    await chooseFromContextMenu(treeRow(page, 'mine'), 'Move to Group…');
    await pick(page, 'team');
    await treeRow(page, 'mine', { level: 2 }).waitFor();
    await chooseFromContextMenu(treeRow(page, 'team'), 'Export Connections…');
    await quickInput(page).getByText('team.json').waitFor();
    await enterText(page, join(folder, 'exported.json'));
    await waitForEditorText(page, '"name": "mine"');
  });
});
