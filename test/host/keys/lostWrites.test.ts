import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { settings } from '#manifest/ids';
import { assertSome, eventually } from '#test/support/eventually';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';
import { answering, collectIn, scriptDialogs } from '../scriptedDialogs';
import { startTestCluster, type TestCluster, valueText } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

const bytes = bytesFromText;
const connectionId = 'lossy';

describe('a write that the cluster did not confirm', function () {
  this.timeout(180_000);
  let cluster: TestCluster;
  let proxy: TcpProxy;

  const setTimeoutSeconds = (seconds: number | undefined) =>
    vscode.workspace
      .getConfiguration(settings.section)
      .update(settings.callTimeoutSeconds, seconds, vscode.ConfigurationTarget.Global);

  before(async () => {
    cluster = await startTestCluster();
    proxy = await startTcpProxy(cluster.etcd.members[0]?.port ?? 0);
    await setTimeoutSeconds(1);
    await setConnections([
      { id: connectionId, name: 'Lossy', endpoints: [`http://127.0.0.1:${proxy.port}`] },
      { id: 'writable', name: 'Writable', endpoints: cluster.etcd.endpoints },
    ]);
    await untilConnected(connectionId);
    await untilConnected('writable');
  });
  after(async () => {
    await setTimeoutSeconds(undefined);
    await cluster?.stop();
    await proxy?.close();
  });
  afterEach(async () => {
    await cluster.store.deletePrefix(bytes(''));
  });

  /**
   * Runs a command whose write arrives, and then loses the connection for longer than the command waits.
   * @param isWritten returns true once the cluster has carried out the write.
   * @returns the messages, the last of which is about the outcome. Its button is pressed.
   */
  async function lose(
    context: Mocha.Context,
    text: string,
    answers: readonly string[],
    command: () => Thenable<unknown>,
    isWritten: () => Promise<boolean>,
  ): Promise<readonly string[]> {
    const messages: string[] = [];
    const answer = async (message: string, ...buttons: readonly unknown[]) => {
      messages.push(message);
      return buttons.includes('Undo') ? 'Undo' : undefined;
    };
    const endScript = scriptDialogs({ information: answer, error: answer });
    try {
      // The transaction names each key three to five times. The search for an API server below a prefix does so once
      // for each place.
      proxy.loseResponseTo(request => {
        const sent = request.toString('latin1');
        const names = sent.split(text).length - 1;
        return names >= 3 && names <= 5 && !sent.includes('/namespaces/');
      });
      const running = answering(context, answers, async () => command());
      await eventually('the write to reach the cluster', isWritten);
      proxy.stall();
      await running;
      // What the test before has undone can still be reported, too.
      await eventually('the message about the unknown outcome', () =>
        assertSome(messages, message => message.includes('may or may not have gone through')),
      );
      await vscode.commands.executeCommand(commands.undoLastChange);
      await eventually('the message about the unknown outcome', () =>
        assertSome(messages, message => /^It is not known yet whether the last change went through/.test(message)),
      );
      proxy.cut();
      proxy.resume();
      await eventually('the write to be undone', async () => !(await isWritten()));
      return messages;
    } finally {
      endScript();
    }
  }

  it('does not make Undo in the tree offer a change of a different connection', async function () {
    await cluster.put('/theirs', '1');
    await answering(this, ['Delete Key'], async () =>
      vscode.commands.executeCommand(commands.deleteKey, { connectionId: 'writable', key: bytes('/theirs') }),
    );
    await cluster.put('/row', '1');
    await vscode.commands.executeCommand('etcdscope.keyspace.focus');
    await vscode.commands.executeCommand(commands.revealInTree, { connectionId, key: bytes('/row') });
    const messages: string[] = [];
    scriptDialogs({ information: collectIn(messages) });
    // As the key binding of the etcd view does.
    const { dialogs } = await answering(this, [], async () =>
      vscode.commands.executeCommand(commands.undoLastChange, 'focused'),
    );
    assert.deepEqual(dialogs, []);
    assert.deepEqual(messages, ["There is no change to undo on 'Lossy'. Only those of this window can be undone."]);
    assert.equal(await cluster.get('/theirs'), undefined);
  });

  it('can be undone as soon as the cluster responds: a deleted prefix', async function () {
    // A name that could be a lease ID, such as 'a', is read before the question, and the proxy would lose that response
    // instead.
    for (const name of ['/lost/x', '/lost/y', '/lost/z']) {
      await cluster.put(name, name);
    }
    const messages = await lose(
      this,
      '/lost/',
      ['Delete 3 Keys'],
      () => vscode.commands.executeCommand(commands.deletePrefix, { connectionId, prefix: bytes('/lost/') }),
      async () => (await cluster.get('/lost/z')) === undefined,
    );
    assert.ok(
      messages.includes("This went through after all: the deletion of 3 keys with the prefix '/lost/'."),
      messages.join('\n'),
    );
    await eventually('the key to be restored', async () =>
      assert.equal(valueText(await cluster.get('/lost/z')), '/lost/z'),
    );
  });

  it('can be undone as soon as the cluster responds: a deleted key', async function () {
    await cluster.put('/single/key', 'value');
    const messages = await lose(
      this,
      '/single/key',
      ['Delete Key'],
      () => vscode.commands.executeCommand(commands.deleteKey, { connectionId, key: bytes('/single/key') }),
      async () => (await cluster.get('/single/key')) === undefined,
    );
    assert.ok(messages.includes("This went through after all: the deletion of '/single/key'."), messages.join('\n'));
    assert.equal(valueText(await cluster.get('/single/key')), 'value');
  });
});
