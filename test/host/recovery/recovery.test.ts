import assert from 'node:assert/strict';
import { access, mkdtemp, readdir, readFile, stat, symlink, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { commands } from '#manifest/commands';
import { temporaryParent } from '#sources/files/temporaryFolder';
import { eventually } from '#test/support/eventually';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { snapshotEntry } from '#vscode/backups/snapshotEntry';
import { answering, scriptDialogs } from '../scriptedDialogs';
import {
  actOnLine,
  filterHistory,
  pressHistoryButton,
  showDeleted,
  untilHistory,
  writeFromLine,
} from '../shownHistory';
import { closeEditors, startTestCluster, type TestCluster, valueText } from '../testCluster';

const bytes = bytesFromText;
const packed = join(repositoryRoot, 'test/fixtures/kubernetes-a/snapshot.db.gz');

describe('bringing back what was deleted', function () {
  this.timeout(60_000);
  let cluster: TestCluster;
  let directory: string;
  let connectionId: string;

  before(async () => {
    cluster = await startTestCluster();
    directory = temporaryFolder();
    const path = join(directory, 'kubernetes.db');
    await writeFile(path, gunzipSync(await readFile(packed)));
    connectionId = snapshotEntry(path, []).id;
    assert.equal(await vscode.commands.executeCommand(commands.openSnapshot, vscode.Uri.file(path)), true);
  });
  after(async () => {
    await vscode.commands.executeCommand(commands.closeSnapshot, { connectionId });
    await cluster?.stop();
  });
  afterEach(closeEditors);

  /** Exports a target, or the listed differences, to a file, and returns its text. */
  const exported = async (context: Mocha.Context, answer?: string, target?: object) => {
    const file = join(directory, `${answer}.yaml`);
    const endScript = scriptDialogs({ save: file });
    try {
      await answering(context, answer ? [answer] : [], async () =>
        target
          ? vscode.commands.executeCommand(commands.exportManifests, target)
          : pressHistoryButton(/^Export All as YAML/),
      );
      await eventually(
        'the file to open',
        () => vscode.window.activeTextEditor?.document.uri.path === vscode.Uri.file(file).path,
      );
    } finally {
      endScript();
    }
    assert.equal((await stat(file)).mode & 0o777, 0o600);
    return readFile(file, 'utf8');
  };

  it('exports a namespace with everything in it, for its owner only', async function () {
    const target = { connectionId, key: bytes('/registry/namespaces/shop') };
    const text = await exported(this, 'Include Secrets', target);
    assert.match(text, /^# \d+ objects from kubernetes\.db/);
    const kinds = [...text.matchAll(/^kind: (\w+)$/gm)].map(([, kind]) => kind);
    assert.equal(kinds[0], 'Namespace');
    assert.ok(kinds.indexOf('Secret') < kinds.indexOf('Deployment'));
    assert.deepEqual(
      [...text.matchAll(/^ {2}namespace: (.+)$/gm)].filter(([, name]) => name !== 'shop'),
      [],
    );
    const without = await exported(this, 'Leave Out Secrets', target);
    assert.doesNotMatch(without, /^kind: Secret$/m);
    assert.match(without, /^# Not included: Secrets \(\d+\)\.$/m);
  });

  it('restores deleted keys with the leases that still exist, and none whose lease is gone', async function () {
    const { store } = cluster;
    const lasting = await store.leases.grant(3600);
    const revoked = await store.leases.grant(3600);
    await store.put(bytes('/gone/a'), bytes('1'));
    await store.put(bytes('/gone/address'), bytes('2'), { lease: revoked });
    await store.put(bytes('/gone/session'), bytes('3'), { lease: lasting });
    await store.deletePrefix(bytes('/gone/'));
    await store.leases.revoke(revoked);
    const target = { connectionId: 'writable', prefix: bytes('/gone/') };
    assert.equal((await showDeleted(target)).routine, 1);
    await filterHistory({ hasRoutine: true });
    await untilHistory(/^3 deleted keys were found/m);
    const { dialogs } = await answering(this, ['Restore 2 Keys'], async () => {
      await pressHistoryButton(/^Restore All/);
      await eventually('the keys', async () => (await store.get(bytes('/gone/a'))) !== undefined);
    });
    const detail = dialogs[0]?.detail ?? '';
    assert.match(detail, /^Created again with their leases, and DELETED when these expire: 1 key\.$/m);
    assert.match(detail, /^Not restored, because they had a lease [^\n]*: '[^']+'\.$/m);
    const { keyValues } = await store.range({ key: bytes('/gone/'), rangeEnd: bytes('/gone0') });
    assert.deepEqual(
      keyValues.map(({ value, lease }) => [Buffer.from(value).toString(), lease]),
      [
        ['1', 0n],
        ['3', lasting],
      ],
    );
    const { revision } = await store.delete(bytes('/gone/session'));
    const before = { connectionId: 'writable', key: bytes('/gone/session'), revision: revision - 1n };
    const one = await answering(this, ['Restore Key'], async () =>
      vscode.commands.executeCommand(commands.restoreRevision, before),
    );
    assert.match(one.dialogs[0]?.detail ?? '', /^The key keeps its lease and is deleted when it expires\.$/m);
    assert.equal((await store.get(bytes('/gone/session')))?.lease, lasting);
    await store.leases.revoke(lasting);
  });

  it('restores no lease of a snapshot that is not known to be from the same cluster', async function () {
    const { store, etcd } = cluster;
    const lease = await store.leases.grant(3600);
    await store.put(bytes('/foreign/session'), bytes('1'), { lease });
    const path = join(directory, 'foreign.db');
    await etcd.etcdctl(['snapshot', 'save', path]);
    await store.delete(bytes('/foreign/session'));
    const { id } = snapshotEntry(path, []);
    assert.equal(await vscode.commands.executeCommand(commands.openSnapshot, vscode.Uri.file(path)), true);
    const said: string[] = [];
    const endScript = scriptDialogs({
      pick: async (items: readonly vscode.QuickPickItem[]) => items.find(({ label }) => label === 'Writable'),
      information: async (message: string) => void said.push(message),
    });
    try {
      await answering(this, [], async () =>
        vscode.commands.executeCommand(commands.restoreFrom, { connectionId: id, prefix: bytes('/foreign/') }),
      );
    } finally {
      endScript();
      await vscode.commands.executeCommand(commands.closeSnapshot, { connectionId: id });
    }
    assert.match(said.join(), /nothing to restore\. Not restored, because they had a lease/);
    assert.equal(await store.get(bytes('/foreign/session')), undefined);
    await store.leases.revoke(lease);
  });

  it('shows and restores what it has found, also after a compaction and a new search', async function () {
    const { store, etcd } = cluster;
    for (const name of ['a', 'b']) {
      await store.put(bytes(`/late/${name}`), bytes(`value of ${name}`));
      await store.delete(bytes(`/late/${name}`));
    }
    const target = { connectionId: 'writable', prefix: bytes('/late/') };
    await showDeleted(target, /2 deleted keys were found/);
    await etcd.etcdctl(['compact', String((await store.put(bytes('/other'), bytes(''))).revision)]);
    await showDeleted(target, /2 deleted keys were found/);
    await answering(this, ['Restore Key'], () => writeFromLine(/^\/late\/a/, 'restore'));
    await untilHistory(/^1 deleted key was found/m);
    assert.equal(valueText(await store.get(bytes('/late/a'))), 'value of a');
    await store.put(bytes('/late/b'), bytes('by an operator'));
    await actOnLine(/^\/late\/b \| exists again$/, 'openValue');
    await eventually('the deleted value', () =>
      vscode.window.visibleTextEditors.some(({ document }) => document.getText() === 'value of b'),
    );
    await closeEditors();
    await showDeleted(target, /^Nothing that matches/m);
  });

  it('writes volume claims no later than the StatefulSet, which would create new ones', async function () {
    const { store } = cluster;
    const names = ['statefulsets/a/db', 'persistentvolumeclaims/a/data-db-0'];
    for (const name of names) {
      await store.put(bytes(`/registry/${name}`), bytes('{}'));
    }
    await store.deletePrefix(bytes('/registry/'));
    const target = { connectionId: 'writable', prefix: bytes('/registry/') };
    await showDeleted(target);
    await answering(this, ['Restore 2 Keys'], () => writeFromLine(/^2 keys with the prefix \/registry\//, 'restore'));
    const [workload = 0n, claim = 0n] = await Promise.all(
      names.map(async name => (await store.get(bytes(`/registry/${name}`)))?.modRevision),
    );
    assert.ok(claim > 0n && claim <= workload);
    await store.deletePrefix(bytes('/registry/'));
  });

  it('restores everything in a namespace with its key', async function () {
    const { store, etcd } = cluster;
    const [namespace, inside] = ['/registry/namespaces/whole', '/registry/configmaps/whole/a'].map(bytes);
    assert.ok(namespace && inside);
    await store.put(
      inside,
      bytes('{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","namespace":"whole"}}'),
    );
    await store.put(namespace, bytes('{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"whole"}}'));
    await store.deletePrefix(bytes('/registry/'));
    const target = { connectionId: 'writable', prefix: bytes('/registry/') };
    await showDeleted(target);
    await answering(this, ['Restore 2 Keys'], () => writeFromLine(/^whole .*2 in all/, 'restore'));
    assert.ok(await store.get(inside));
    const { revision: end } = await store.deletePrefix(bytes('/registry/'));
    // Other tests count what was deleted.
    await etcd.etcdctl(['compact', String(end)]);
  });

  it('restores an object as it was before anybody asked for its deletion', async function () {
    const { store } = cluster;
    const key = bytes('/registry/namespaces/gone');
    const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'gone' } };
    const terminating = {
      ...namespace,
      metadata: { ...namespace.metadata, deletionTimestamp: '2026-01-01T00:00:00Z' },
    };
    for (const state of [namespace, terminating, { ...terminating, spec: {} }]) {
      await store.put(key, bytes(JSON.stringify(state)));
    }
    await store.delete(key);
    const target = { connectionId: 'writable', prefix: key };
    await showDeleted(target);
    await cluster.etcd.etcdctl(['compact', String((await store.put(bytes('/other'), bytes(''))).revision)]);
    assert.match(await exported(this), /\n---\napiVersion: v1\nkind: Namespace\nmetadata:\n {2}name: gone\n$/);
    await vscode.commands.executeCommand('workbench.action.closeActiveEditor');
    await answering(this, ['Restore Key'], () => writeFromLine(/^gone /, 'restore'));
    assert.equal(valueText(await store.get(key)), JSON.stringify(namespace));
    await store.delete(key);
  });

  it('finds deleted keys in a backup from before the cluster was set up anew, and shows the doubt', async () => {
    const { store } = cluster;
    const key = bytes('/registry/namespaces/kube-system');
    const metadata = { name: 'kube-system', uid: 'new' };
    await store.put(key, bytes(JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata })));
    try {
      const target = { connectionId: 'writable', prefix: bytes('/registry/configmaps/') };
      const { headline = '', detail = '', text } = await showDeleted(target);
      assert.match(headline, /^'kubernetes\.db' has \d+ keys that this cluster does not have$/);
      assert.match(detail, /before this cluster was set up anew, or it is from a different cluster/);
      assert.match(text, /^.*may never have been in this cluster/);
    } finally {
      await store.delete(key);
    }
  });

  it('starts a member with the data of a snapshot, and deletes them with its terminal', async function () {
    const { etcd, etcdutl = '' } = cluster.etcd.binaries;
    const programs = await mkdtemp(join(directory, 'programs-'));
    await symlink(etcd, join(programs, 'etcd'));
    await symlink(etcdutl, join(programs, 'etcdutl'));
    const path = process.env.PATH;
    let said = '';
    scriptDialogs({
      information: async (message: string) => {
        said = message;
      },
    });
    const parent = await temporaryParent();
    const folders = () => readdir(parent);
    const before = await folders();
    process.env.PATH = `${programs}${delimiter}${path}`;
    try {
      await answering(this, ['Start Member'], async () =>
        vscode.commands.executeCommand(commands.startLocalMember, { connectionId }),
      );
      const [url = ''] = /unix:\S+\.sock/.exec(said) ?? [];
      const store = await openEtcd({ endpoints: [url] });
      await eventually('the local member to answer', async () =>
        assert.notEqual(await store.get(bytes('/registry/namespaces/shop')).catch(() => undefined), undefined),
      );
      store.close();
      const [folder = ''] = (await folders()).filter(name => !before.includes(name));
      await access(join(parent, folder, 'data', 'member'));
      vscode.window.terminals.find(({ name }) => name.includes('kubernetes.db'))?.dispose();
      await eventually('its folder to be removed', async () => !(await folders()).includes(folder));
    } finally {
      process.env.PATH = path;
    }
  });
});
