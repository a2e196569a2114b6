import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { runCommandLine } from '#test/support/commandLine';
import { type DisturbedCluster, startDisturbedCluster } from '#test/support/disturbedCluster';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { type RunningProxy, startProxy } from '#test/support/etcd/startProxy';
import { eventually } from '#test/support/eventually';
import { pretendOtherCluster } from '#test/support/otherClusterId';
import { temporaryFile } from '#test/support/temporaryFolder';
import { answering, collectIn, scriptDialogs, skipIfPackaged } from '../scriptedDialogs';
import { closeEditors, openEditor, type, uriOf } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

describe('a second connection to a protected cluster', () => {
  let etcd: RunningEtcd;
  let first: string;
  let second: string;

  before(async () => {
    etcd = await startEtcd({ members: 3 });
    [first = '', second = ''] = etcd.endpoints;
  });
  after(async () => {
    await closeEditors();
    await setConnections(undefined);
    await etcd?.stop();
  });

  const other = () => ({ id: 'other', name: 'Other', endpoints: [second] });
  const write = (key: string) => vscode.workspace.fs.writeFile(uriOf(key, 'other'), bytesFromText('written'));
  const stored = async (key: string) => (await etcd.etcdctl(['get', key, '--print-value-only'])).trim();

  it('is read-only through a different member and a broken entry, until the mark is removed', async () => {
    const broken = { name: 'Live', endpoints: [first], readOnly: true, tls: { caFile: 'relative.crt' } };
    await setConnections([broken, other()]);
    await untilConnected('other');
    await assert.rejects(async () => write('/refused'), /'Live' leads to the same cluster, and is read-only|readonly/i);
    assert.equal(await stored('/refused'), '');
    await setConnections([other()]);
    await eventually('a write', async () => assert.doesNotReject(async () => write('/allowed')));
    assert.equal(await stored('/allowed'), 'written');
  });

  it('becomes production while it is connected', async function () {
    await setConnections([{ name: 'Live', endpoints: [first], production: true }, other()]);
    const target = { connectionId: 'other', key: bytesFromText('/allowed') };
    await eventually('the warning', async () => {
      const ask = async () => vscode.commands.executeCommand(commands.deleteKey, target);
      const { dialogs } = await answering(this, [undefined], ask);
      assert.match(dialogs[0]?.detail ?? '', /PRODUCTION: Other/);
      return true;
    });
  });
});

describe('a connection with the cluster ID of a marked one', () => {
  let etcd: RunningEtcd;
  let gateway: RunningProxy;

  before(async () => {
    etcd = await startEtcd();
    gateway = await startProxy(etcd, 'gateway');
  });
  after(async () => {
    await closeEditors();
    await setConnections(undefined);
    await gateway?.stop();
    await etcd?.stop();
  });

  const live = () => ({ id: 'live', name: 'Live', endpoints: [gateway.endpoint], readOnly: true });
  const stored = async (key: string) => (await etcd.etcdctl(['get', key, '--print-value-only'])).trim();

  it('asks for the name before a save and a deletion', async function () {
    skipIfPackaged(this);
    await etcd.etcdctl(['put', '/a', 'old']);
    await setConnections([live(), { id: 'member', name: 'Member', endpoints: etcd.endpoints }]);
    await untilConnected('member');
    const document = await openEditor(uriOf('/a', 'member'));
    await type(document, 'new');
    const answers = [undefined, 'Live', 'Member'];
    const prompts: string[] = [];
    scriptDialogs({
      warning: async (_: string, __: object, button: string) => button,
      input: async ({ prompt = '' }: vscode.InputBoxOptions) => {
        prompts.push(prompt);
        return answers.shift();
      },
    });
    assert.equal(await document.save(), false);
    assert.equal(await stored('/a'), 'old');
    assert.equal(await document.save(), true);
    await vscode.commands.executeCommand(commands.deleteKey, { connectionId: 'member', key: bytesFromText('/a') });
    assert.deepEqual([await stored('/a'), answers], ['new', []]);
    assert.match(prompts[0] ?? '', /same ID as 'Live'/);
  });

  it('is known to the command line, if only the window has opened the marked one', async () => {
    await setConnections([]);
    await setConnections([live()]);
    await untilConnected('live');
    // With a user, the command line does not ask the gateway itself.
    const settings = temporaryFile(
      bytesFromText(JSON.stringify({ 'etcdscope.connections': [{ ...live(), username: 'root' }] })),
    );
    const args = ['put', '/b', '1', '--yes', `--endpoints=${etcd.endpoints}`, `--settings=${settings}`];
    assert.match((await runCommandLine(args)).stderr, /same ID as 'Live'/);
    assert.equal(await stored('/b'), '');
  });
});

describe('a connection whose cluster cannot be identified', () => {
  const lateMembers = { method: 'Cluster/MemberList', failure: 'timeout' } as const;
  let cluster: DisturbedCluster;

  before(async () => {
    cluster = await startDisturbedCluster();
    pretendOtherCluster(far.endpoints);
  });
  afterEach(() => cluster.disturb(undefined));
  after(async () => {
    await closeEditors();
    await setConnections(undefined);
    await cluster?.stop();
  });

  const app = () => ({ id: 'app', name: 'App', endpoints: cluster.endpoints.slice(0, 1) });
  const far = { name: 'Far', endpoints: ['http://192.0.2.1:2379'] };
  const write = async (key: string) => vscode.workspace.fs.writeFile(uriOf(key, 'app'), bytesFromText('written'));
  const stored = async (key: string) => (await cluster.etcd.etcdctl(['get', key, '--print-value-only'])).trim();

  it('is not written to while it can be read-only', async () => {
    await setConnections([{ ...far, readOnly: true }, app()]);
    await untilConnected('app');
    cluster.disturb(lateMembers);
    await assert.rejects(write('/a'), /member list is not available.*read-only in 'Far'/);
    assert.equal(await stored('/a'), '');
    cluster.disturb(undefined);
    await write('/a');
    assert.equal(await stored('/a'), 'written');
  });

  it('keeps the mark that it had, when a connection is added during an outage', async function () {
    skipIfPackaged(this);
    const live = { name: 'Live', endpoints: cluster.endpoints.slice(1, 2), production: true };
    const prompts: string[] = [];
    scriptDialogs({ input: async ({ prompt }: vscode.InputBoxOptions) => void prompts.push(prompt ?? '') });
    await setConnections([live, app()]);
    await untilConnected('app');
    await eventually('the mark', async () => assert.rejects(write('/b'), /Canceled/));
    await cluster.etcd.etcdctl(['del', '/b']);
    cluster.disturb(lateMembers);
    await setConnections([live, app(), far]);
    await assert.rejects(write('/b'), /Canceled/);
    assert.match(prompts.at(-1) ?? '', /^This is a production connection/);
    assert.equal(await stored('/b'), '');
  });

  it('asks for the name before a save, while it can be production', async function () {
    skipIfPackaged(this);
    await cluster.etcd.etcdctl(['put', '/c', 'old']);
    await setConnections([{ ...far, production: true }, app()]);
    await untilConnected('app');
    const document = await openEditor(uriOf('/c', 'app'));
    await type(document, 'new');
    cluster.disturb(lateMembers);
    const answers = [undefined, 'Far'];
    scriptDialogs({
      warning: async (_: string, __: object, button: string) => button,
      input: async () => answers.shift(),
    });
    assert.equal(await document.save(), false);
    assert.equal(await stored('/c'), 'old');
    assert.equal(await document.save(), true);
    assert.deepEqual([await stored('/c'), answers], ['new', []]);
  });

  // Both members have the same cluster ID and the same revisions, as two clusters from the same flags can.
  describe('because its address was edited', () => {
    const moveTo = async (index: number) => {
      await setConnections([{ ...app(), name: `App ${index}`, endpoints: cluster.endpoints.slice(index, index + 1) }]);
      await untilConnected('app');
    };

    it('asks before a text is saved that was opened before', async function () {
      await moveTo(0);
      await cluster.etcd.etcdctl(['put', '/d', 'old']);
      const document = await openEditor(uriOf('/d', 'app'));
      await type(document, 'new');
      await moveTo(1);
      const { dialogs } = await answering(this, [undefined], async () => document.save());
      assert.match(dialogs[0]?.message ?? '', /address of the connection was edited since you opened '\/d'/);
      assert.equal(await stored('/d'), 'old');
      await answering(this, ['Overwrite'], async () => document.save());
      assert.equal(await stored('/d'), 'new');
    });

    it('does not undo what was written before', async function () {
      await moveTo(0);
      await write('/e');
      await moveTo(2);
      const errors: string[] = [];
      scriptDialogs({ error: collectIn(errors) });
      await answering(this, ['Undo'], async () => vscode.commands.executeCommand(commands.undoLastChange));
      await eventually('the refusal', () => assert.match(errors.join(), /address of .* was edited/));
      assert.equal(await stored('/e'), 'written');
    });
  });
});
