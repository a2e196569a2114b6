/** The stored formats whose readers need VS Code. The others are in `test/unit/shared`. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { RevisionClock } from '#core/keyspace/revisionClock';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { skip } from '#test/support/skip';
import { sourceOver } from '#test/support/sources';
import { describeState, fixtureJson, fixtureText, prod } from '#test/support/storedFixtures';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { undoAtEnd } from '#test/support/undoAtEnd';
import { rememberSnapshot } from '#vscode/backups/chooseFile';
import { readSavedTable } from '#vscode/browse/table/savedTable';
import type { Connection, Connections } from '#vscode/shared/connections/connection';
import { ConnectionSettings } from '#vscode/shared/connections/connectionSettings';
import { identifyMachine } from '#vscode/shared/connections/identifyMachine';
import { keepClock } from '#vscode/shared/connections/savedClock';
import { storedSnapshots } from '#vscode/shared/connections/snapshot/snapshotList';
import type { EditorStorage } from '#vscode/shared/editorStorage';
import { FactStore } from '#vscode/shared/facts/factStore';
import { Log } from '#vscode/shared/log';
import { registerTabs, restoreTabs } from '#vscode/shared/panels/registerTabs';
import { targetFromUri } from '#vscode/shared/targets/keyUri';
import { SaveWarning } from '#vscode/values/saving/saveWarning';
import { HiddenEdits } from '#vscode/values/secrets/hiddenEdits';
import { collectIn, replaceInWindow, scriptDialogs } from '../scriptedDialogs';
import { setConnections } from '../testConnections';
import { servicesOver } from '../testServices';

describe('what a release has stored in a window', () => {
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let log: Log;
  let connections: Connections;

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    log = new Log();
    ({ connections } = servicesOver(store, log, prod));
  });
  after(async () => {
    store?.close();
    await setConnections(undefined);
    await etcd?.stop();
  });

  function factsIn(storage: EditorStorage): FactStore {
    const facts = new FactStore(connections, storage);
    undoAtEnd(() => facts.dispose());
    return facts;
  }
  describeState('keptResults', {
    place: 'globalState',
    assertWhole: storage => assert.deepEqual(Object.values(factsIn(storage).kept(prod)), fixtureJson('keptResults')),
    write: storage => factsIn(storage).keep(prod, 'encryption', { level: 'good', sentence: 'All are encrypted.' }),
    assertWritten: storage => {
      const { encryption } = factsIn(storage).kept(prod);
      assert.deepEqual([encryption?.level, encryption?.summary], ['good', undefined]);
    },
  });

  const recent = (storage: EditorStorage) => storedSnapshots(storage, 'recentSnapshots').read();
  const reopened = { id: fixtureJson('recentSnapshots')[0].id, name: 'wal', path: '/backups/member/wal' };
  describeState('recentSnapshots', {
    place: 'globalState',
    assertWhole: storage => assert.deepEqual(recent(storage), fixtureJson('recentSnapshots')),
    write: storage => rememberSnapshot(storage, reopened),
    assertWritten: storage => assert.deepEqual(recent(storage)[0], reopened),
  });

  const target = (connectionId: string) => ({ connectionId, key: bytesFromText('/registry/configmaps/shop/a') });
  const find = (id: string) => (id === prod.id ? ({ configuration: prod } as unknown as Connection) : undefined);
  describeState('savesPastApiServer', {
    place: 'globalState',
    assertWhole: storage => assert.equal(new SaveWarning({ find }, storage).isNeeded(target('prod')), false),
    write: async storage => {
      undoAtEnd(scriptDialogs({ warning: async () => 'Save and Always Allow for This Connection' }));
      await new SaveWarning({ find }, storage).ask(target('lab'));
    },
    assertWritten: storage => assert.equal(new SaveWarning({ find }, storage).isNeeded(target('lab')), false),
  });

  describeState('hiddenEdits', {
    place: 'workspaceState',
    isSingle: true,
    assertWhole: storage => {
      const edits = new HiddenEdits(storage, { baseOf: () => undefined });
      edits.dispose();
      assert.equal(Buffer.from(edits.placeholderKey).toString('hex'), fixtureJson('hiddenEdits').key);
    },
    write: storage => {
      const edits = new HiddenEdits(storage, { baseOf: () => undefined });
      edits.dispose();
      // biome-ignore lint/complexity/useLiteralKeys: the method is private, and an edit would need a cluster of Kubernetes.
      const remember = edits['remember'].bind(edits);
      const [uri] = fixtureJson('hiddenEdits').uris;
      remember(uri, true);
      remember(uri, false);
    },
  });

  /** Connects as a window does, until the clock is first saved. */
  async function connect(storage: EditorStorage, given: EtcdStore): Promise<void> {
    let isRead = false;
    const range: EtcdStore['range'] = (...args) =>
      store.range(...args).finally(() => {
        isRead = true;
      });
    const source = { ...sourceOver(store), store: Object.create(given, { range: { value: range } }) };
    const opened = keepClock(storage, 'prod', { source, close: () => undefined });
    await eventually('the revision to be read', () => isRead);
    opened.close();
  }
  describeState('revisionClocks', {
    place: 'globalState',
    assertWhole: async storage => {
      // The fixture is from a different cluster, and from an earlier start of a different machine.
      const saved = fixtureJson('revisionClocks').prod.clock;
      const now = saved.points.at(-1)[1] + 1000;
      const clock = new RevisionClock({ now: () => now, uptime: () => now - saved.startedAt });
      await connect(storage, { clock, history: {}, continues: async () => true } as unknown as EtcdStore);
      assert.deepEqual((clock.save() as typeof saved).points, saved.points);
    },
    write: storage =>
      connect(storage, {
        clock: store.clock,
        history: store.history,
        continues: store.continues.bind(store),
      } as EtcdStore),
  });

  it('documents: opens whole', () => {
    const targets = fixtureJson('documents').map((parts: vscode.Uri) => targetFromUri(vscode.Uri.from(parts)));
    const connectionId = 'prod';
    assert.deepEqual(targets, [
      { connectionId, key: bytesFromText('/app/mode') },
      { connectionId, key: Uint8Array.of(97, 47, 47, 255), revision: 4n, format: 'hex' },
      { connectionId, key: bytesFromText('/registry/secrets/shop/token'), entry: { name: 'tls.crt', isBinary: false } },
    ]);
  });

  /** Gives a state to the serializer, as VS Code does after a reload. */
  async function restoreTab(state: unknown) {
    const seen = { tables: [] as unknown[], messages: [] as string[], isClosed: false };
    const services = servicesOver(store, log, prod);
    const restore = (_: unknown, kept: unknown) => seen.tables.push(readSavedTable(kept)) > 0;
    const owner = registerTabs(services, 'table', async () => ({ restore, dispose: () => undefined }), {});
    const serializers: vscode.WebviewPanelSerializer[] = [];
    undoAtEnd(scriptDialogs({ information: collectIn(seen.messages) }));
    const endReplacing = replaceInWindow({
      registerWebviewPanelSerializer: (_: string, serializer: vscode.WebviewPanelSerializer) => {
        serializers.push(serializer);
        return new vscode.Disposable(() => undefined);
      },
    });
    restoreTabs(services);
    endReplacing();
    const tab = { title: 'app', dispose: () => Object.assign(seen, { isClosed: true }) };
    await serializers[0]?.deserializeWebviewPanel(tab as unknown as vscode.WebviewPanel, state);
    owner.dispose();
    return seen;
  }

  it('tabs: opens whole', async () => {
    const sort = { column: 'Size', isDescending: true };
    const table = { connectionId: 'prod', prefix: bytesFromText('/app/'), filter: '', sort };
    assert.deepEqual(await restoreTab(fixtureJson('tabs')), { tables: [table], messages: [], isClosed: false });
  });

  it('tabs: one of a later version stays open, with the reason', async () => {
    const messages = ["'app' is from a later version of etcdscope. Update etcdscope."];
    assert.deepEqual(await restoreTab({ ...fixtureJson('tabs'), version: 99 }), {
      tables: [],
      messages,
      isClosed: false,
    });
  });

  it('machine.json: opens whole, and one of a later version stays', async function () {
    if (vscode.env.remoteName === undefined) {
      skip(this, 'only a remote machine has this file');
    }
    const path = join(temporaryFolder(), 'machine.json');
    const extension = { extensionKind: vscode.ExtensionKind.Workspace } as vscode.Extension<unknown>;
    const context = { extension, globalStorageUri: vscode.Uri.file(join(path, '..')) };
    writeFileSync(path, fixtureText('machine.json'));
    assert.equal(await identifyMachine(context), fixtureJson('machine.json'));
    writeFileSync(path, '{"version":99}');
    await identifyMachine(context);
    assert.equal(readFileSync(path, 'utf8'), '{"version":99}');
  });

  it('connections: keeps unknown entries and fields, and a value of a later version @slow', async () => {
    const settings = new ConnectionSettings();
    undoAtEnd(() => settings.dispose());
    const stored = () => JSON.parse(JSON.stringify(vscode.workspace.getConfiguration().get('etcdscope.connections')));
    const entry = { id: 'lab', name: 'Lab', endpoints: etcd.endpoints, invented: true };
    await setConnections([{ invented: true }, entry]);
    await settings.update('lab', { group: 'Tests' });
    assert.deepEqual(stored(), [{ invented: true }, { ...entry, group: 'Tests' }]);
    await setConnections({ version: 99 });
    await assert.rejects(settings.add(prod), { code: 'configuration.invalid' });
    assert.deepEqual(stored(), { version: 99 });
  });
});
