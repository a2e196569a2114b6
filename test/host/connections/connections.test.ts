import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { commands } from '#manifest/commands';
import { extensionId } from '#manifest/ids';
import { freePorts, type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { assertIncludes, eventually } from '#test/support/eventually';
import { editorStorage } from '#test/support/memoryStorage';
import { ConnectionSecrets } from '#vscode/shared/connections/connectionSecrets';
import { offerToStore } from '#vscode/shared/connections/secretPrompts';
import { answering, scriptDialogs } from '../scriptedDialogs';
import { connectSoon, setConnections } from '../testConnections';
import { acceptUntilEnd, closeUntilEnd } from './quickInput';

function setting(): unknown {
  return vscode.workspace.getConfiguration('etcdscope').get('connections');
}

/** Answers whether it is connected now; undefined where there is no such connection. */
function connect(connectionId: string): Thenable<boolean | undefined> {
  return vscode.commands.executeCommand(commands.connect, { connectionId });
}

describe('connections', () => {
  let etcd: RunningEtcd;

  before(async function () {
    this.timeout(120_000);
    etcd = await startEtcd();
    await vscode.extensions.getExtension(extensionId)?.activate();
  });
  after(async () => {
    await setConnections(undefined);
    await etcd?.stop();
  });
  afterEach(() => vscode.commands.executeCommand('notifications.clearAll'));

  it('connects what the settings name, disconnects it, and connects it again @packaged', async () => {
    await setConnections([{ id: 'local', name: 'Local', endpoints: etcd.endpoints }]);
    assert.equal(await connectSoon('local'), true);
    assert.equal(await connect('local'), true, 'connecting twice does no harm');
    await vscode.commands.executeCommand(commands.disconnect, { connectionId: 'local' });
    assert.equal(await connect('local'), true);
  });

  it('says no where nothing listens, and yes once the endpoint is corrected', async () => {
    const [port] = await freePorts(1);
    await setConnections([{ id: 'wrong', name: 'Wrong', endpoints: [`http://127.0.0.1:${port}`] }]);
    assert.equal(await connectSoon('wrong'), false);
    assert.equal(await vscode.commands.executeCommand(commands.connect, { connectionId: 'wrong' }), false);
    await setConnections([{ id: 'wrong', name: 'Right', endpoints: etcd.endpoints }]);
    await eventually('the new endpoints to be used', async () => assert.equal(await connect('wrong'), true));
  });

  it('stay closed when something other than the user reads a key, such as a schema that a value names', async () => {
    await setConnections([{ id: 'unused', name: 'Unused', endpoints: etcd.endpoints }]);
    const uri = vscode.Uri.parse('etcd://unused/schema');
    const read = async () => vscode.workspace.fs.readFile(uri);
    const problem = () => read().then(String, (error: Error) => error.message);
    // The setting arrives a moment later. Once connected, the problem would be that there is no such key.
    await eventually('the refusal', async () => assertIncludes(await problem(), "Connect to 'Unused'"));
  });

  it('uses the good entries of a setting with bad ones', async () => {
    await setConnections([
      7,
      { name: 'no endpoints' },
      { name: 'Bad', endpoints: ['ftp://nowhere'] },
      { id: 'good', name: 'Good', endpoints: etcd.endpoints },
    ]);
    assert.equal(await connectSoon('good'), true);
    assert.equal(await connect('bad'), undefined);
  });

  it('survives a setting that is no list', async () => {
    await setConnections({ name: 'not a list' });
    await setConnections([{ id: 'again', name: 'Again', endpoints: etcd.endpoints }]);
    assert.equal(await connectSoon('again'), true);
  });

  it('forgets a connection that is removed from the settings', async () => {
    await setConnections([{ id: 'gone', name: 'Gone', endpoints: etcd.endpoints }]);
    assert.equal(await connectSoon('gone'), true);
    await setConnections([]);
    await eventually('the connection to be removed', async () => assert.equal(await connect('gone'), undefined));
  });

  it('asks before a password is sent without TLS, once for each address', async function () {
    const entry = { id: 'exposed', name: 'Exposed', username: 'root' };
    // Addresses for documentation (RFC 5737): nothing is sent to them, because the password is never entered.
    await setConnections([{ ...entry, endpoints: ['http://192.0.2.1:2379'] }]);
    const refused = await answering(this, [undefined], () => connectSoon('exposed'));
    assert.match(
      refused.dialogs[0]?.message ?? '',
      /password of user root without encryption to http:\/\/192\.0\.2\.1:2379/,
    );
    await answering(this, ['Send Password'], () => closeUntilEnd(connect('exposed')));
    const later = await answering(this, [], () => closeUntilEnd(connect('exposed')));
    assert.deepEqual(later.dialogs, []);

    await setConnections([{ ...entry, id: 'moved', endpoints: ['http://192.0.2.2:2379'] }]);
    const moved = await answering(this, [undefined], () => connectSoon('moved'));
    assert.match(moved.dialogs[0]?.message ?? '', /192\.0\.2\.2/);
  });

  it('offers to save a password until the user saves it or wants it never saved', async () => {
    const secrets = new ConnectionSecrets(editorStorage(), 'here');
    const store: ConnectionSecrets['store'] = (...secret) => secrets.store(...secret);
    const owner = { id: 'a', name: 'A', endpoints: etcd.endpoints, username: 'root' };
    let questions = 0;
    const offer = async (answer: string) => {
      const answering = async (_: string, ...buttons: readonly string[]) => {
        questions++;
        assert.ok(buttons.includes(answer), buttons.join());
        return answer;
      };
      scriptDialogs({ information: answering });
      await offerToStore(secrets, store, owner, 'password', 'typed');
    };
    await offer('Ask Again in the Next Window');
    assert.equal(await secrets.get(owner, 'password'), undefined);
    await offer('Save');
    assert.equal(await secrets.get(owner, 'password'), 'typed');
    await offer('Never Save');
    await offer('Save');
    assert.equal(questions, 3);
  });

  it('adds the cluster of etcdctl by Enter alone, keeping all other entries @packaged', async () => {
    const other = { name: 'Other', endpoints: ['http://10.0.0.1:2379'], somethingNew: { a: 1 } };
    await setConnections([other, 'not a connection']);
    process.env.ETCDCTL_ENDPOINTS = etcd.endpoints.join(',').replaceAll('http://', '');
    try {
      // The button in the title of the view passes the focused row.
      await acceptUntilEnd(vscode.commands.executeCommand(commands.addConnection, { kind: 'key', name: 'web' }));
    } finally {
      delete process.env.ETCDCTL_ENDPOINTS;
    }
    assert.deepEqual(setting(), [
      other,
      'not a connection',
      { id: 'localhost', name: 'localhost', endpoints: etcd.endpoints, askBeforeFirstChange: true },
    ]);
    assert.equal(await connect('localhost'), true);
  });

  it('writes nothing when adding, editing or renaming is closed', async () => {
    const entries = [{ name: 'Local', endpoints: etcd.endpoints }];
    await setConnections(entries);
    assert.equal(await connectSoon('local'), true);
    for (const command of [commands.addConnection, commands.editConnection]) {
      await closeUntilEnd(vscode.commands.executeCommand(command));
      assert.deepEqual(setting(), entries, command);
    }
  });

  it('saves an edited connection under its id, with all that it does not know', async () => {
    const [endpoint] = etcd.endpoints;
    await setConnections([{ name: 'Local One', endpoints: [endpoint], color: 'green', somethingNew: true }]);
    assert.equal(await connectSoon('local-one'), true);
    await acceptUntilEnd(vscode.commands.executeCommand(commands.editConnection, { connectionId: 'local-one' }));
    assert.deepEqual(setting(), [
      { id: 'local-one', name: 'Local One', endpoints: [endpoint], color: 'green', somethingNew: true },
    ]);
    assert.equal(await connect('local-one'), true);
  });
});
