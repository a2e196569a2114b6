import { orSkip } from '#test/support/reach/debianPrograms';
import { type LoopbackNodes, startLoopbackNodes } from '#test/support/reach/loopbackNodes';
import { useWorkbench } from './support/journey';
import { dialog, pressDialogButton } from './support/messages';
import { panelPage } from './support/panel';
import { enterText, pick, quickInput, runCommand } from './support/quickInput';
import { openViewContainer, treeRow } from './support/tree';

describe('a cluster whose members listen only on their nodes', function () {
  this.timeout(180_000);
  const { PATH } = process.env;
  let nodes: LoopbackNodes | undefined;

  before(async function () {
    nodes = await orSkip(this, startLoopbackNodes());
    await nodes.shell('cp1', 'etcdctl put /greeting hello');
    // Without VSCODE_CLI, VS Code takes the PATH of a login shell.
    Object.assign(process.env, { PATH: nodes.path, VSCODE_CLI: '1' });
  });
  after(async () => {
    delete process.env.VSCODE_CLI;
    Object.assign(process.env, { PATH });
    await nodes?.stop();
  });
  const workbench = useWorkbench();

  it('is added with all its hosts', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await page.getByRole('button', { name: 'Add Connection', exact: true }).click();
    await pick(page, 'Through ssh');
    await quickInput(page).getByPlaceholder('admin@10.0.0.1').waitFor();
    await screenshot('hosts 1 question');
    await enterText(page, 'cp1 cp2 cp3');
    await pick(page, 'https://127.0.0.1:2379');
    await quickInput(page).getByText('Add Connection (2/3)').waitFor();
    await enterText(page, 'k0s');
    await quickInput(page).getByText('ssh cp1, cp2, cp3').waitFor();
    await screenshot('hosts 2 form');
    await pick(page, 'Save and Connect');
    await dialog(page).getByText('apiserver-etcd-client.key').waitFor();
    await pressDialogButton(page, 'Read and Save');
    await treeRow(page, 'greeting').waitFor();
    await treeRow(page, 'k0s').filter({ hasText: 'through ssh cp1, cp2, cp3' }).waitFor();
  });

  it('shows each member', async () => {
    const { page, screenshot } = workbench();
    await runCommand(page, 'etcd: Show Members');
    await panelPage(page).getByText('All 3 voting members reachable').first().waitFor();
    await screenshot('hosts 3 members');
  });
});
