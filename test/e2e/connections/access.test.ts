import assert from 'node:assert/strict';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { assertAccessible } from '../support/accessibility';
import { useWorkbench } from '../support/journey';
import { dialogText, pressDialogButton } from '../support/messages';
import { panelPage } from '../support/panel';
import { enterText, pick, quickInput } from '../support/quickInput';
import { chooseFromContextMenu, openViewContainer, treeRow } from '../support/tree';

describe('who may do what', () => {
  let etcd: RunningEtcd;

  before(async () => {
    etcd = await startEtcd();
    await etcd.etcdctl(['put', '/apple', '1']);
    await etcd.etcdctl(['role', 'add', 'web']);
    await etcd.etcdctl(['user', 'add', 'ann:secret']);
    await etcd.etcdctl(['user', 'grant-role', 'ann', 'web']);
  });
  after(() => etcd?.stop());

  const workbench = useWorkbench(() => ({
    settings: { 'etcdscope.connections': [{ name: 'lab', endpoints: etcd.endpoints, connectOnStart: true }] },
  }));
  const press = (name: string) => panelPage(workbench().page).getByRole('button', { name }).first().click();
  const answer = async (prompt: string, text: string) => {
    await quickInput(workbench().page).getByText(prompt).first().waitFor();
    await enterText(workbench().page, text);
  };

  it('grants a prefix after a warning that it is too wide, and revokes it', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await treeRow(page, 'apple').waitFor();
    await chooseFromContextMenu(treeRow(page, 'lab'), 'Show Access…');
    await press('Grant Permission…');
    await pick(page, 'web');
    await pick(page, 'A prefix');
    await answer('The prefix, such as', '/app');
    await pick(page, 'Read and write');
    assert.match(await dialogText(page), /Users with this role: ann[\s\S]+also covers '\/apple'/);
    await pressDialogButton(page, 'Grant Permission');
    const finding = panelPage(page).getByText("also covers '/apple'");
    await finding.waitFor();
    await screenshot('access');
    await assertAccessible(page);
    await press('Revoke…');
    await pressDialogButton(page, 'Revoke Permission');
    await finding.waitFor({ state: 'detached' });
  });

  it('enables authentication with a password that was typed twice', async () => {
    const { page } = workbench();
    await press('Enable Authentication…');
    await pressDialogButton(page, 'Enable Authentication');
    await answer('This can lock out clients', 'lab');
    await answer('The new password', 'correct-horse');
    await answer('Repeat the password', 'correct-horse');
    await panelPage(page).getByText('Authentication is enabled', { exact: true }).first().waitFor();
    assert.match(await etcd.etcdctl(['--user', 'root:correct-horse', 'user', 'get', 'root']), /Roles: root/);
  });
});
