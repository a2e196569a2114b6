import assert from 'node:assert/strict';
import { exec } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { extensionId, settings } from '#manifest/ids';
import { eventually } from '#test/support/eventually';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { findSettingsFile } from '#vscode/agents/findSettingsFile';
import { acceptUntilEnd } from '../connections/quickInput';
import { answering, scriptDialogs, skipIfPackaged } from '../scriptedDialogs';
import { closeEditors, startTestCluster, type TestCluster } from '../testCluster';
import { setAgentAccess, setConnections, untilConnected } from '../testConnections';

describe('agents and the command line', function () {
  this.timeout(60_000);
  let cluster: TestCluster;

  async function invoke(name: string, input: object): Promise<string> {
    const { content } = await vscode.lm.invokeTool(name, { input, toolInvocationToken: undefined });
    return content.map(part => (part as vscode.LanguageModelTextPart).value).join('');
  }

  before(async () => {
    cluster = await startTestCluster();
    await cluster.put('/app/config', '{"port":8080,"password":"correct-horse"}');
    scriptDialogs({
      information: async () => undefined,
      pick: async (items: readonly vscode.QuickPickItem[]) => items[0],
    });
  });
  beforeEach(() => setAgentAccess({ '*': true }));
  after(async () => {
    await setAgentAccess(undefined);
    await closeEditors();
    await cluster?.stop();
  });

  it('never lets an agent cause the Pod that reads certificates', async () => {
    const kubectl = { context: 'lab', namespace: 'kube-system', selector: 'component=etcd' };
    const kind = { id: 'kind', name: 'kind', endpoints: ['https://192.0.2.7:2379'], kubectl, tls: { source: 'pod' } };
    await setConnections([...cluster.connections, kind]);
    try {
      await eventually('the connection', async () => assert.match(await invoke('etcd_connections', {}), /^kind\t/m));
      assert.match(
        await invoke('etcd_read', { connection: 'kind', what: 'get', key: '/a' }),
        /Agents never create the Pod/,
      );
    } finally {
      await setConnections(cluster.connections);
    }
  });

  it('gives the agents of VS Code a value without its secret, until the connection is excluded', async () => {
    const input = { connection: 'writable', what: 'get', key: '/app/config' };
    assert.match(await invoke('etcd_connections', {}), /^writable\tcluster/m);
    assert.match(await invoke('etcd_read', input), /"password": ?"\(hidden \w{12}\)",\s*"port": ?8080/);
    await setAgentAccess({ writable: false });
    assert.match(await invoke('etcd_read', input), /^There is no such connection/);
  });

  const readConfig = () => invoke('etcd_read', { connection: 'writable', what: 'get', key: '/app/config' });

  it('asks the user once for each connection, also for a second one in the same call', async function () {
    await setAgentAccess(undefined);
    const denied = await answering(this, ['Deny'], readConfig);
    assert.match(denied.result, /^The user has not allowed/);
    assert.match(denied.dialogs[0]?.message ?? '', /^Allow AI agents to read .Writable.\?/);
    const allowed = await answering(this, ['Allow Reading'], () => Promise.all([readConfig(), readConfig()]));
    assert.deepEqual([allowed.dialogs.length, allowed.result.filter(text => text.includes('8080')).length], [1, 2]);
    assert.deepEqual((await answering(this, [], readConfig)).dialogs, []);
    const compare = () => invoke('etcd_changes', { connection: 'writable', what: 'diff', from: 'frozen' });
    const second = await answering(this, [undefined], compare);
    assert.match(`${second.dialogs[0]?.message} ${second.result}`, /Frozen.* The user has not allowed/);
  });

  for (const [how, setting, answers] of [
    ['dialog', undefined, ['Allow Reading']],
    ['setting', { writable: true }, []],
  ] as const) {
    it(`asks again after the address is edited, if the ${how} has allowed it`, async function () {
      await setAgentAccess(setting);
      assert.match((await answering(this, answers, readConfig)).result, /8080/);
      try {
        await setConnections([{ id: 'writable', name: 'Writable', endpoints: cluster.frozenEndpoints }]);
        await untilConnected('writable');
        assert.match((await answering(this, ['Deny'], readConfig)).result, /^The user has not allowed/);
      } finally {
        await setConnections(cluster.connections);
      }
    });
  }

  it('reads nothing from an address that is edited while the question is open', async function () {
    skipIfPackaged(this);
    await setAgentAccess(undefined);
    scriptDialogs({
      warning: async () => {
        await setConnections([{ id: 'writable', name: 'Writable', endpoints: cluster.frozenEndpoints }]);
        await untilConnected('writable');
        return 'Allow Reading';
      },
    });
    const answer = await readConfig();
    await setConnections(cluster.connections);
    assert.match(answer, /^The connection was edited/);
  });

  it('asks nothing for an agent, if the certificates must be read through ssh', async function () {
    const entries = vscode.workspace.getConfiguration(settings.section).get<object[]>(settings.connections) ?? [];
    const tls = { source: 'ssh', caFile: '/ca.crt' };
    await setConnections([...entries, { id: 'node', name: 'node', endpoints: ['https://a:2379'], ssh: 'a', tls }]);
    try {
      const read = () => invoke('etcd_read', { connection: 'node', what: 'get', key: '/a' });
      const { result, dialogs } = await answering(this, [], read);
      assert.match(result, /agents never ask/);
      assert.deepEqual(dialogs, []);
    } finally {
      await setConnections(entries);
    }
  });

  it('copies a command that runs as it is @packaged', async () => {
    await cluster.put("/it's $HOME", 'a b');
    const target = { connectionId: 'writable', key: bytesFromText("/it's $HOME") };
    await acceptUntilEnd(vscode.commands.executeCommand(commands.copyAsCommand, target));
    const { stdout } = await promisify(exec)(await vscode.env.clipboard.readText(), { shell: vscode.env.shell });
    assert.equal(stdout, 'a b\n');
  });

  it('names the settings of the profile that has the connections of the window', async () => {
    const user = join(temporaryFolder(), 'User');
    const connections = vscode.workspace.getConfiguration(settings.section).get(settings.connections);
    const storage = join(user, 'globalStorage', extensionId);
    async function writeSettings(folder: string, entries: unknown, access = {}): Promise<string> {
      const path = join(user, folder, 'settings.json');
      await mkdir(dirname(path), { recursive: true });
      await writeFile(
        path,
        JSON.stringify({ 'etcdscope.connections': entries, 'etcdscope.agents.connections': access }),
      );
      return path;
    }
    await writeSettings('.', [{ id: 'writable', name: 'A different one', endpoints: ['http://127.0.0.1:1'] }]);
    assert.equal(await findSettingsFile(storage), undefined);
    await setAgentAccess(undefined);
    await writeSettings('profiles/a', connections, { writable: true });
    const own = await writeSettings('profiles/b', connections);
    assert.equal(await findSettingsFile(storage), own);
  });

  it('prepares the entry of the MCP server as a document that the user saves', async function () {
    await setAgentAccess(undefined);
    const add = async () => vscode.commands.executeCommand(commands.addToAgents);
    const { dialogs } = await answering(this, ['Allow Reading'], add);
    assert.match(dialogs[0]?.detail ?? '', /^Writable: .*\nFrozen: .*\nAgents send/);
    assert.deepEqual((await answering(this, [], readConfig)).dialogs, []);
    const document = vscode.window.activeTextEditor?.document ?? assert.fail('No document is open.');
    const { command, args } = JSON.parse(document.getText()).mcpServers.etcdscope;
    assert.deepEqual([command, args[1], document.isDirty], ['node', 'mcp', true]);
  });
});
