import { join } from 'node:path';
import type { GuardedProcess } from '#test/support/etcd/guardedProcess';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { startWithCommand } from '#test/support/etcd/startWithCommand';
import { assertAccessible } from '../support/accessibility';
import { useWorkbench } from '../support/journey';
import { pressDialogButton } from '../support/messages';
import { panelPage } from '../support/panel';
import { acceptInput, quickInput, runCommand } from '../support/quickInput';
import { chooseFromMenu, openViewContainer, treeRow } from '../support/tree';

describe('replacing a dead member', () => {
  let etcd: RunningEtcd;
  let replacement: GuardedProcess | undefined;

  before(async () => {
    etcd = await startEtcd({ members: 3 });
    await etcd.members[2]?.kill();
  });
  after(async () => {
    await replacement?.kill();
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    settings: {
      'etcdscope.connections': [{ id: 'cluster', name: 'production', endpoints: etcd.endpoints, connectOnStart: true }],
    },
  }));
  const panel = () => panelPage(workbench().page);
  const verdict = (hasText: string | RegExp) => panel().locator('.verdict-sentence').filter({ hasText });

  it('begins in the menu of the member', async () => {
    const { page, screenshot, checkPage } = workbench();
    await openViewContainer(page, 'etcd');
    await treeRow(page, 'production').waitFor();
    await runCommand(page, 'etcd: Show Members');
    await panel().getByRole('button', { name: 'Actions for member3' }).click();
    await page.locator('.monaco-menu').getByText('Replace Member…').waitFor();
    await screenshot('member menu');
    await chooseFromMenu(page, 'Replace Member…');
    // On the same machine, with the same name.
    for (const prompt of ['Enter the peer URL', 'Enter the name']) {
      await quickInput(page).getByText(prompt).waitFor();
      await acceptInput(page);
    }
    await verdict('A new member will replace member3').waitFor();
    await checkPage('replace member');
  });

  it('removes it, and waits for the new one, which the shown command starts', async () => {
    const { page, screenshot } = workbench();
    await panel().getByRole('button', { name: 'Replace Member…' }).click();
    await pressDialogButton(page, 'Replace Member');
    await verdict('Step 3 of 4').waitFor();
    await screenshot('replace member waiting');
    const command = await panel().locator('code', { hasText: '--initial-cluster-state' }).innerText();
    const dataDirectory = join(etcd.members[2]?.dataDirectory ?? '', '..', 'replacement');
    replacement = await startWithCommand(command, { etcd: etcd.binaries.etcd, dataDirectory });
    await verdict('Done. All 3 voting members reachable; one can fail').waitFor();
    await screenshot('replace member done');
    await assertAccessible(page);
  });
});
