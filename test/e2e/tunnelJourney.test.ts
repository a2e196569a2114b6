import assert from 'node:assert/strict';
import { delimiter, join } from 'node:path';
import type { Page } from 'playwright-core';
import { bytesFromText } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { orSkip } from '#test/support/reach/debianPrograms';
import { type KubeApi, pod, secret, startKubeApi, staticEtcdPod } from '#test/support/reach/kubeApi';
import {
  behindSsh,
  hiddenHost,
  placeCertificates,
  placeDataDirectory,
  type SshServer,
  sshPassphrase,
  startApiServerLookalike,
  startSshServer,
} from '#test/support/reach/sshServer';
import { closeAllEditors } from './support/editor';
import { historyRow } from './support/history';
import { useWorkbench } from './support/journey';
import { dialog, pressDialogButton } from './support/messages';
import { panelPage } from './support/panel';
import { enterPath, enterText, pick, quickInput, runCommand } from './support/quickInput';
import { openViewContainer, treeRow } from './support/tree';

describe('a cluster that only ssh and kubectl reach', function () {
  this.timeout(180_000);
  const environment = { ...process.env };
  let api: KubeApi;
  let sshd: SshServer;
  let etcd: RunningEtcd;
  let endpoint: string;
  let apiServer: ReturnType<typeof startApiServerLookalike> | undefined;

  before(async function () {
    sshd = await orSkip(this, startSshServer());
    api = await orSkip(this, startKubeApi());
    etcd = await startEtcd(behindSsh);
    endpoint = behindSsh.advertise({ url: etcd.endpoints[0] ?? '' });
    const tls = { ca: etcd.certificates?.ca, ...etcd.certificates?.client, serverName: hiddenHost };
    const store = await openEtcd({ endpoints: etcd.endpoints, tls });
    for (const text of ['hi', 'hello', 'hello']) {
      await store.put(bytesFromText('/greeting'), bytesFromText(text));
    }
    await store.maintenance
      .compact(etcd.endpoints[0] ?? '', 4n, { timeoutMilliseconds: 20_000 })
      .finally(() => store.close());
    apiServer = startApiServerLookalike(endpoint, await placeCertificates(join(sshd.home, 'pki'), etcd));
    const folders = [sshd, api].map(server => server.environment.PATH?.split(delimiter)[0]);
    Object.assign(process.env, api.environment, { PATH: [...folders, environment.PATH].join(delimiter) });
    // Otherwise, VS Code takes the PATH of a login shell.
    process.env.VSCODE_CLI = '1';
  });
  after(async () => {
    for (const name of ['VSCODE_CLI', 'KUBECONFIG', 'KUBECACHEDIR']) {
      delete process.env[name];
    }
    Object.assign(process.env, environment);
    await api?.stop();
    apiServer?.stdin.end();
    await etcd?.stop();
    await sshd?.stop();
  });
  const workbench = useWorkbench();

  const untilDialog = (page: Page, text: string) => dialog(page).getByText(text).waitFor();
  const untilInput = (page: Page, text: string) => quickInput(page).getByText(text).first().waitFor();

  it('is found on its node, after the questions of ssh', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await page.getByRole('button', { name: 'Add Connection', exact: true }).click();
    await untilInput(page, 'Through ssh');
    await screenshot('ssh 1 where');
    await pick(page, 'Through ssh');
    await quickInput(page).getByPlaceholder('admin@10.0.0.1').waitFor();
    await enterText(page, 'asking');
    await untilDialog(page, 'SHA256:');
    await screenshot('ssh 2 host key');
    await pressDialogButton(page, 'Continue');
    await untilInput(page, 'Enter passphrase for key');
    await enterText(page, sshPassphrase);
    await untilInput(page, endpoint);
    await screenshot('ssh 3 found');
    await pick(page, endpoint);
    await untilInput(page, 'Add Connection (2/3)');
    await enterText(page, 'lab');
  });

  it('is tested step by step, after a question about its key', async () => {
    const { page, screenshot } = workbench();
    await untilInput(page, 'ssh asking');
    await screenshot('ssh 4 form');
    await pick(page, 'Test Connection');
    await untilDialog(page, join(sshd.home, 'pki/client.key'));
    await screenshot('ssh 5 key');
    await pressDialogButton(page, 'Read and Save');
    await untilDialog(page, '✓ Sign-in: accepted by asking');
    await screenshot('ssh 6 steps');
    await pressDialogButton(page, 'OK');
  });

  it('opens without another question, and shows its way and its log', async () => {
    const { page, screenshot } = workbench();
    await pick(page, 'Save and Connect');
    await treeRow(page, 'greeting').waitFor();
    const row = treeRow(page, 'lab').filter({ hasText: 'through ssh asking' });
    await row.hover();
    await row.getByRole('button', { name: 'Show Log' }).click();
    await page.locator('.part.panel').getByText('tunnel').first().waitFor();
    await screenshot('ssh 7 tree');
  });

  it('fetches the write-ahead log for a change that is compacted', async () => {
    const { page, screenshot } = workbench();
    await placeDataDirectory(sshd, etcd);
    await closeAllEditors(page);
    await runCommand(page, 'etcd: History…');
    await panelPage(page).getByRole('button', { name: 'Fetch Write-Ahead Log…' }).click();
    await screenshot('ssh 8 compacted');
    await enterPath(page, sshd.home, 'member.tgz', 'pki');
    await historyRow(page, /greeting.*hi → hello/).waitFor();
    await screenshot('ssh 9 fetched');
  });

  it('is also found and opened through kubectl', async () => {
    const { page, screenshot } = workbench();
    const { ca, client } = etcd.certificates ?? {};
    const container = { args: [`--advertise-client-urls=${endpoint}`] };
    api.objects.push(
      pod('db/store-0', { container, secrets: ['store-server-tls'], localPort: etcd.members[0]?.port }),
      secret('db/store-client-tls', { 'ca.crt': ca, 'tls.crt': client?.certificate, 'tls.key': client?.key }),
    );
    await runCommand(page, 'Add Connection…');
    await pick(page, 'Through kubectl');
    await quickInput(page).getByPlaceholder('Choose a context').waitFor();
    await enterText(page, 'lab');
    await untilInput(page, 'store (etcd-operator)');
    await screenshot('kubectl 1 found');
    await pick(page, 'store (etcd-operator)');
    await untilInput(page, 'Add Connection (2/3)');
    await enterText(page, 'pods');
    await pick(page, 'Save and Connect');
    await untilDialog(page, 'secret/store-client-tls/tls.key');
    await pressDialogButton(page, 'Read and Save');
    await treeRow(page, 'pods').getByText(`etcd ${etcd.binaries.version} · through kubectl lab`).waitFor();
    await screenshot('kubectl 2 tree');
  });

  it('names the Pod that would read the certificates of a node, and creates none without consent', async () => {
    const { page, screenshot } = workbench();
    api.objects.splice(0, 1, staticEtcdPod('cp1'));
    await runCommand(page, 'Add Connection…');
    await pick(page, 'Through kubectl');
    await quickInput(page).getByPlaceholder('Choose a context').waitFor();
    await enterText(page, 'lab');
    await pick(page, 'etcd (Kubernetes)');
    await untilInput(page, 'Through a Short-Lived Pod');
    await screenshot('pod 1 ways');
    await pick(page, 'Through a Short-Lived Pod');
    await untilInput(page, 'Add Connection (2/3)');
    await enterText(page, 'kind');
    await pick(page, 'Save and Connect');
    await untilDialog(page, 'Create a Pod on the node cp1');
    assert.match(await dialog(page).innerText(), /Namespace: kube-system\s+Node: cp1\s+Image: busybox:1\.37\.0/);
    await screenshot('pod 2 question');
    api.requestedPaths.splice(0);
    await pressDialogButton(page, 'Cancel');
    await treeRow(page, 'kind')
      .filter({ hasNotText: /connecting/i })
      .waitFor();
    assert.deepEqual(
      api.requestedPaths.filter(path => path.includes('kube-system')),
      [],
    );
  });

  it('loses its tunnel with an extension host that is killed', async () => {
    const [tunnel] = sshd.clients();
    assert.ok(tunnel);
    process.kill(tunnel.parent, 'SIGKILL');
    await eventually('the tunnel to end', () => assert.ok(sshd.clients().every(({ pid }) => pid !== tunnel.pid)));
  });
});
