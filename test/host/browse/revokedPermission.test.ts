import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { extensionId, views } from '#manifest/ids';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { scriptDialogs, skipIfPackaged } from '../scriptedDialogs';
import { describeRow, statusBarTexts, waitForStatus } from '../shownParts';
import { closeEditors, openEditor, untilLens, uriOf } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

const connectionId = 'revoked';

describe('favorites and documents of a user who loses a permission @slow', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let document: vscode.TextDocument;
  const favorites = [
    { kind: 'key', connectionId, key: bytesFromText('/app/a') },
    { kind: 'prefix', connectionId, prefix: bytesFromText('/app/db/') },
  ];

  const grant = (prefix: string) => etcd.etcdctl(['role', 'grant-permission', 'dev', 'read', prefix, '--prefix']);
  const untilRow = (label: string, description: string) =>
    eventually(`the row ${label}`, async () =>
      assert.equal(await describeRow(views.keyspace, 'Revoked', label), description),
    );

  before(async function () {
    skipIfPackaged(this);
    const permissions = ['/app/', '/jobs/'].map(prefix => ({ prefix, type: 'read' }) as const);
    const users = [{ name: 'dev', password: 'password', permissions }];
    etcd = await startEtcd({ auth: { rootPassword: 'root-password', users } });
    await etcd.etcdctl(['put', '/app/a', 'old']);
    await etcd.etcdctl(['put', '/app/db/host', 'db']);
    scriptDialogs({ input: 'password' });
    await vscode.extensions.getExtension(extensionId)?.activate();
    await setConnections([{ id: connectionId, name: 'Revoked', endpoints: etcd.endpoints, username: 'dev' }]);
    await untilConnected(connectionId);
    await vscode.commands.executeCommand(commands.revealInTree, { connectionId, key: bytesFromText('/app/a') });
    for (const favorite of favorites) {
      await vscode.commands.executeCommand(commands.addFavorite, favorite);
    }
    await untilRow('app/a', 'old');
    await untilRow('app/db/', '1');
    document = await openEditor(uriOf('/app/a', connectionId));
  });
  after(async () => {
    for (const favorite of favorites) {
      await vscode.commands.executeCommand(commands.removeFavorite, favorite);
    }
    await closeEditors();
    await setConnections(undefined);
    await etcd?.stop();
  });

  describe('after the permission is revoked', () => {
    before(() => etcd.etcdctl(['role', 'revoke-permission', 'dev', '/app/', '--prefix']));

    it('a favorite key is not called deleted', () => untilRow('app/a', 'permission denied'));

    it('a favorite directory has no count, and is not listed as empty', async () => {
      await untilRow('app/db/', 'permission denied');
      assert.equal(await describeRow(views.keyspace, 'Revoked', 'app/db/', 'permission denied'), 'click to retry');
    });

    it('a document keeps its text, and says that it can be outdated', async () => {
      await untilLens(document.uri, /Permission denied · may be outdated/);
      await waitForStatus('Permission Denied');
      assert.equal(document.getText(), 'old');
    });
  });

  describe('after the permission is granted again', () => {
    before(async () => {
      await etcd.etcdctl(['put', '/app/a', 'new']);
      await grant('/app/');
    });

    it('the favorites are current', async () => {
      await untilRow('app/db/', '1');
      await eventually('the value', async () =>
        assert.match(await describeRow(views.keyspace, 'Revoked', 'app/a'), /new$/),
      );
    });

    it('the document is current', async () => {
      await eventually('the new text', () => assert.equal(document.getText(), 'new'));
      await eventually('the status', () => assert.doesNotMatch(statusBarTexts().join(), /Denied/));
    });
  });
});
