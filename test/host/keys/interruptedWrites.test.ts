import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { applyChanges } from '#core/writes/applyChanges';
import { planChanges } from '#core/writes/changePlan';
import { readObjectLinks } from '#core/writes/objectLinks';
import { commands } from '#manifest/commands';
import { eventually } from '#test/support/eventually';
import { ownedObjects } from '#test/support/ownedObjects';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';
import { replaceInWindow, scriptDialogs, skipIfPackaged } from '../scriptedDialogs';
import { actOnLine } from '../shownHistory';
import { startTestCluster, type TestCluster, valueText } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

const bytes = bytesFromText;
const connectionId = 'interrupted';

describe('a change of many keys that loses its cluster', function () {
  this.timeout(180_000);
  const { withProgress } = vscode.window;
  let cluster: TestCluster;
  let proxy: TcpProxy;
  /** Messages, questions and titles of progress. They stay open until a test answers them. */
  let shown: { readonly text: string; answer(button: string): void }[];

  before(async function () {
    skipIfPackaged(this);
    cluster = await startTestCluster();
    proxy = await startTcpProxy(cluster.etcd.members[0]?.port ?? 0);
    await setConnections([{ id: connectionId, name: 'Interrupted', endpoints: [`http://127.0.0.1:${proxy.port}`] }]);
    await untilConnected(connectionId);
  });
  beforeEach(() => {
    shown = [];
    const show = (text: string) => new Promise(answer => shown.push({ text, answer }));
    const showProgress: typeof withProgress = (options, task) => {
      void show(options.title ?? '');
      return withProgress(options, task);
    };
    scriptDialogs({ information: show, warning: show, error: show });
    replaceInWindow({ withProgress: showProgress });
  });
  after(async () => {
    await cluster?.stop();
    await proxy?.close();
  });

  /** Waits for a message, and returns each only once. */
  async function next(pattern: RegExp) {
    const index = () => shown.findIndex(({ text }) => pattern.test(text));
    await eventually('the message', () => index() >= 0);
    return shown.splice(index(), 1)[0] ?? assert.fail();
  }

  /** The next request with a text does not arrive, and nothing after it. */
  const loseAt = (text: string) =>
    proxy.loseResponseTo(
      request => {
        if (request.includes(text)) {
          proxy.redirect(1);
        }
        return request.includes(text);
      },
      { isLost: true },
    );

  async function comeBack(): Promise<void> {
    proxy.redirect(cluster.etcd.members[0]?.port ?? 0);
    const isRead = async () =>
      vscode.workspace.fs.readDirectory(vscode.Uri.parse(`etcd://${connectionId}/none`)).then(
        () => true,
        () => false,
      );
    await eventually('the value to be read', isRead);
  }

  it('is undone also if the cluster carries it out after Undo was chosen', async () => {
    const rows = ['/late/1', '/late/2'].map(name => ({ connectionId, key: bytes(name) }));
    for (const { key } of rows) {
      await cluster.put(key, 'deleted late');
    }
    const sent = await planChanges(cluster.store, rows);
    void vscode.commands.executeCommand(commands.deleteKeys, rows[0], rows);
    const question = await next(/^Delete 2 keys/);
    loseAt('deleted late');
    question.answer('Delete 2 Keys');
    const message = await next(/^It is unknown whether 2 keys were deleted/);
    await comeBack();
    message.answer('Undo');
    const first = await next(/^Waiting for writes|nothing left to undo/);
    // The same transaction, with the same conditions.
    await applyChanges(cluster.store, sent);
    assert.match(first.text, /^Waiting/);
    await next(/^Restored 2 keys/);
    assert.equal(valueText(await cluster.get('/late/2')), 'deleted late');
  });

  it('says which restored objects lack their owner, and finishes restoring them', async () => {
    const { store } = cluster;
    const prefix = bytes('/registry/configmaps/many/');
    await applyChanges(store, await planChanges(store, ownedObjects('many', 135)));
    await store.deletePrefix(prefix);
    await vscode.commands.executeCommand(commands.showDeletedKeys, { connectionId, prefix });
    await actOnLine(/135 in all/, 'restore');
    const question = await next(/^Restore 135 keys/);
    loseAt('"name":"000","namespace"');
    question.answer('Restore 135 Keys');
    const warning = await next(/WITHOUT THEIR OWNERS: '.*\/128', .* and 4 more\. Choose Finish Restoring/);
    await comeBack();
    warning.answer('Finish Restoring');
    (await next(/^Restore 135 keys/)).answer('Restore 135 Keys');
    await next(/^Wrote 135 of 135 keys/);
    const [owner, ...owned] = (await store.range(prefixRange(prefix))).keyValues.map(({ value }) =>
      readObjectLinks(value),
    );
    assert.equal(owned.filter(({ owners }) => owners[0]?.uid === owner?.uid).length, 134);
    assert.ok(!shown.some(({ text }) => text.includes('Nothing was changed')));
  });
});
