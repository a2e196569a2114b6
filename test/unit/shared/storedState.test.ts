import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { Emitter } from '#core/base/emitter';
import { flag } from '#core/base/shape';
import { editorStorage, memoryStorage } from '#test/support/memoryStorage';
import { describeState, fixtureJson, prod } from '#test/support/storedFixtures';
import { ExpandedRows } from '#vscode/browse/expandedRows';
import { Favorites } from '#vscode/browse/favorites/favorites';
import { KeyViews } from '#vscode/browse/table/keyViews';
import type { TreeNode } from '#vscode/browse/treeNode';
import { RolloutMemory } from '#vscode/encryption/keyRollout/rolloutMemory';
import type { Connection } from '#vscode/shared/connections/connection';
import { storedIntents, storeIntents } from '#vscode/shared/connections/connectionIntents';
import { ConnectionSecrets } from '#vscode/shared/connections/connectionSecrets';
import { OpenSnapshots } from '#vscode/shared/connections/snapshot/snapshotList';
import type { EditorStorage } from '#vscode/shared/editorStorage';
import { Journal } from '#vscode/shared/storedJournal';
import { SavedBases } from '#vscode/values/saving/savedBases';

const app = { connectionId: 'prod', prefix: bytesFromText('/app/') };

describe('what a release has stored in VS Code', () => {
  describeState('keyspace.favorites', {
    place: 'workspaceState',
    assertWhole: storage =>
      assert.deepEqual(new Favorites(storage).list('prod'), [
        { target: app, seen: { revision: 4n, count: 2 } },
        { target: { connectionId: 'prod', key: Uint8Array.of(47, 255) }, seen: undefined },
      ]),
    write: storage => new Favorites(storage).add({ ...app, connectionId: 'lab' }),
    assertWritten: storage => assert.equal(new Favorites(storage).list('lab').length, 1),
  });

  describeState('table.keyViews', {
    place: 'workspaceState',
    assertWhole: storage =>
      assert.deepEqual(new KeyViews(storage).find(app), {
        fields: [['spec', 'mode']],
        sort: { column: 'Size', isDescending: true },
        isFlat: true,
      }),
    write: storage => new KeyViews(storage).update(app, { isFlat: false }),
    assertWritten: storage => assert.equal(new KeyViews(storage).find(app).isFlat, false),
  });

  const row = (connectionId: string) => ({ kind: 'prefix', ...app, connectionId }) as TreeNode;
  describeState('keyspace.expandedRows', {
    place: 'workspaceState',
    assertWhole: storage => assert.ok(new ExpandedRows(storage).has(row('prod'))),
    write: storage => new ExpandedRows(storage).set(row('lab'), true),
    assertWritten: storage => assert.ok(new ExpandedRows(storage).has(row('lab'))),
  });

  describeState('connectionIntents', {
    place: 'workspaceState',
    assertWhole: storage => assert.deepEqual(['prod', 'lab'].map(storedIntents(storage)), ['open', 'closed']),
    write: storage => storeIntents(storage, [{ configuration: prod, intent: 'closed' } as unknown as Connection]),
    assertWritten: storage => assert.equal(storedIntents(storage)('prod'), 'closed'),
  });

  describeState('openSnapshots', {
    place: 'workspaceState',
    assertWhole: storage =>
      assert.deepEqual(
        new OpenSnapshots(storage).configurations.map(each => [
          each.file,
          each.encryptionConfigurationFile,
          each.kmsPlugins,
        ]),
        [
          [{ kind: 'snapshot', path: '/backups/monday.db' }, '/pki/encryption.yaml', { vault: 'unix:///run/kms.sock' }],
          [
            { kind: 'log', path: '/backups/member/wal', databases: ['/backups/monday.db'], logs: [] },
            undefined,
            undefined,
          ],
        ],
      ),
    write: storage => new OpenSnapshots(storage).add({ id: 'new', name: 'new', path: '/new' }),
    assertWritten: storage => assert.equal(new OpenSnapshots(storage).configurations.at(-1)?.id, 'new'),
  });

  const edited = 'etcd://prod/app/mode';
  const base = {
    revision: 9n,
    mark: { clusterId: 1n, revision: 9n, raftTerm: 2n, otherEntries: undefined },
    address: '',
    form: '',
  };
  describeState('unsavedEdits', {
    place: 'workspaceState',
    assertWhole: storage => {
      const [{ mark, address, form }] = fixtureJson('unsavedEdits');
      const numbers = Object.fromEntries(Object.entries<string>(mark).map(([name, text]) => [name, BigInt(text)]));
      const bases = new SavedBases(storage);
      assert.deepEqual(bases.get(edited), { revision: 4n, mark: numbers, address, form, valueDigest: '0123abcd' });
      assert.deepEqual(bases.listNewKeys(), ['etcd://prod/app/new']);
    },
    write: storage => new SavedBases(storage).set(edited, { ...base, valueDigest: undefined }),
    assertWritten: storage => {
      const saved = new SavedBases(storage).get(edited);
      assert.deepEqual([saved?.revision, saved?.valueDigest], [9n, undefined]);
    },
  });

  const nextStage = { path: '/pki/stage-2.yaml', keyName: 'key3' };
  describeState('keyRollouts', {
    place: 'globalState',
    assertWhole: storage => assert.deepEqual([new RolloutMemory(storage).get(prod)], fixtureJson('keyRollouts')),
    write: storage => new RolloutMemory(storage).set(prod, nextStage),
    assertWritten: storage => {
      const rollout = new RolloutMemory(storage).get(prod);
      assert.deepEqual([rollout?.keyName, rollout?.checked], ['key3', undefined]);
    },
  });

  describeState('keyRolloutFiles', {
    place: 'globalState',
    assertWhole: storage => assert.equal(new RolloutMemory(storage).keyOfFile(nextStage.path), 'key2'),
    write: storage => new RolloutMemory(storage).noteFile(nextStage),
    assertWritten: storage => assert.equal(new RolloutMemory(storage).keyOfFile(nextStage.path), 'key3'),
  });

  const { event } = new Emitter<Connection>();
  const journalIn = (storage: EditorStorage) =>
    new Journal({ all: [], onDidChangeCondition: event, onDidChangeState: event }, storage);
  describeState('journal', {
    place: 'globalState',
    assertWhole: storage => assert.deepEqual(journalIn(storage).entriesOf('prod'), fixtureJson('journal')),
    write: storage => {
      // The entries of the fixture expire after 30 days.
      const { now } = Date;
      Date.now = () => fixtureJson('journal')[0].time;
      try {
        journalIn(storage).did('lab', 'Moved 1 key.');
      } finally {
        Date.now = now;
      }
    },
    assertWritten: storage => assert.equal(journalIn(storage).entriesOf('lab').length, 1),
  });

  for (const name of ['knowsBackups', 'knowsEntries', 'hasAddedConnection'] as const) {
    describeState(name, {
      place: 'globalState',
      isSingle: true,
      assertWhole: storage => assert.equal(storage.value(name, flag).read(), true),
      write: storage => storage.value(name, flag).write(true),
      assertWritten: storage => assert.equal(storage.value(name, flag).read(), true),
    });
  }

  describeState('knowsWorkspaceConnections', {
    place: 'workspaceState',
    isSingle: true,
    assertWhole: storage => assert.equal(storage.value('knowsWorkspaceConnections', flag).read(), true),
    write: storage => storage.value('knowsWorkspaceConnections', flag).write(true),
  });

  describeState('storedSecrets', {
    place: 'globalState',
    key: 'storedSecrets local',
    assertWhole: async storage => {
      const keys = Object.keys(fixtureJson('secrets'));
      await Promise.all(keys.map(key => storage.writeSecret(key, 'unused')));
      await new ConnectionSecrets(storage, 'local').removeUnused([]);
      const left = await Promise.all(keys.map(key => storage.readSecret(key)));
      assert.deepEqual(left.filter(Boolean), []);
    },
    write: storage => new ConnectionSecrets(storage, 'local').store(prod, 'password', 'new'),
    assertWritten: async storage => {
      const secrets = new ConnectionSecrets(storage, 'local');
      await secrets.removeUnused([]);
      assert.equal(await secrets.get(prod, 'password'), undefined);
    },
  });

  describe('secrets', () => {
    it('open whole', async () => {
      const storage = editorStorage();
      for (const [key, secret] of Object.entries<string>(fixtureJson('secrets'))) {
        await storage.writeSecret(key, secret);
      }
      for (const kind of ['password', 'passphrase', 'consent', 'neverSave', 'credentials'] as const) {
        assert.equal(await new ConnectionSecrets(storage, 'local').get(prod, kind), `example ${kind}`);
      }
    });

    it('of an unknown kind are not removed as unused', async () => {
      const state = memoryStorage();
      const storage = editorStorage(state);
      const name = 'etcdscope.invented ["prod"]';
      await state.update('storedSecrets local', [name]);
      await storage.writeSecret(`${name} local`, 'a token');
      await new ConnectionSecrets(storage, 'local').removeUnused([prod]);
      assert.deepEqual(
        [state.get('storedSecrets local'), await storage.readSecret(`${name} local`)],
        [[name], 'a token'],
      );
    });
  });

  it('does not grow by entries that this release could not read again', async () => {
    const state = memoryStorage();
    const list = editorStorage(state).list<unknown>('journal', flag);
    await list.write([true, 'invalid']);
    assert.deepEqual(state.get('journal'), [true]);
  });
});
