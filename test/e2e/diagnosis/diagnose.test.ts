import assert from 'node:assert/strict';
import { cp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { freePorts } from '#test/support/etcd/index';
import { startServiceNodes } from '#test/support/etcd/serviceNodes';
import { orSkip } from '#test/support/reach/debianPrograms';
import { placeSudoLookalike, type SshServer, startSshServer } from '#test/support/reach/sshServer';
import { placeTroubledNode } from '#test/support/reach/troubledNode';
import { useWorkbench } from '../support/journey';
import { panelPage } from '../support/panel';
import { clickRow } from '../support/pointer';
import { enterText, pick, quickInput, runCommand } from '../support/quickInput';
import { openViewContainer, treeRow } from '../support/tree';

describe('a diagnosis of a cluster that does not answer', () => {
  let ssh: SshServer;
  let endpoint: string;
  const { PATH } = process.env;

  before(async function () {
    this.timeout(120_000);
    ssh = await orSkip(this, startSshServer());
    await placeTroubledNode(ssh);
    // Without VSCODE_CLI, VS Code takes the PATH of a login shell.
    Object.assign(process.env, { PATH: ssh.environment.PATH, VSCODE_CLI: '1' });
    endpoint = `http://127.0.0.1:${(await freePorts(3))[1]}`;
  });
  after(async () => {
    process.env.PATH = PATH;
    delete process.env.VSCODE_CLI;
    await ssh?.stop();
  });

  const workbench = useWorkbench(() => ({
    settings: { 'etcdscope.connections': [{ id: 'shop', name: 'shop', endpoints: [endpoint], connectOnStart: true }] },
  }));
  const panel = () => panelPage(workbench().page);

  it('begins at the first row below the connection, and says what is missing', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await clickRow(treeRow(page, 'Diagnose'));
    await panel().getByText('is down, and etcdscope does not recognize why').first().waitFor();
    await screenshot('diagnosis without logs');
  });

  it('fetches the logs through ssh, and opens the line that shows the cause', async () => {
    const { page, screenshot } = workbench();
    const readAttempts = await placeSudoLookalike(ssh, 'right');
    await panel().getByRole('button', { name: 'Diagnose the Nodes…' }).click();
    await enterText(page, 'node');
    await quickInput(page).getByText('Password for sudo on node').waitFor();
    await screenshot('diagnosis with the question of sudo');
    await enterText(page, 'wrong');
    await quickInput(page).getByText('sudo did not accept the password').first().waitFor();
    await enterText(page, 'right');
    await panel()
      .getByRole('button', { name: /2\.log:57$/ })
      .click();
    await page.locator('.monaco-editor .view-line', { hasText: 'permanently' }).first().waitFor();
    assert.match((await page.locator('.statusbar').textContent()) ?? '', /Ln 5[78]/);
    await screenshot('diagnosis with its line');
    assert.deepEqual((await readAttempts()).slice(0, 2), ['wrong', 'right']);
  });

  it('shows commands that bring a real member back', async () => {
    const { page } = workbench();
    const cluster = await startServiceNodes(1);
    try {
      const [node] = cluster.nodes;
      await node.configure({ 'no-such-flag': 'true' });
      await node.shell('systemctl restart etcd');
      await node.untilLogged(/flag provided but not defined/);
      await rm(ssh.root, { recursive: true });
      await cp(join(node.folder, 'etcd.log'), join(ssh.root, 'var/log/etcd/etcd.log'));
      await cp(join(node.folder, 'etcd.service'), join(ssh.root, 'unit'));
      await writeFile(join(ssh.home, 'bin/systemctl'), `#!/bin/sh\ncat "$ETCDSCOPE_ROOT/unit"\n`, { mode: 0o755 });
      await runCommand(page, 'View: Close All Editor Groups');
      await runCommand(page, 'etcd: Diagnose…');
      await pick(page, 'Through ssh…');
      await enterText(page, 'node');
      await panel().getByText('The Steps by Hand').click();
      await node.shell(await panel().locator('code', { hasText: 'systemctl' }).innerText());
      await cluster.untilHealthy(1);
    } finally {
      await cluster.stop();
    }
  });

  it('has a sample, with a lane for each member', async () => {
    const { page, screenshot, checkPage } = workbench();
    await runCommand(page, 'View: Close All Editor Groups');
    await runCommand(page, 'etcd: Diagnose…');
    await pick(page, 'Sample');
    await panel().getByText('cp-2 was removed from the cluster at').first().waitFor();
    assert.equal(await panel().locator('.lane').count(), 3);
    await checkPage('diagnosis');
    await panel().locator('.lanes').scrollIntoViewIfNeeded();
    await screenshot('diagnosis lanes');
  });
});
