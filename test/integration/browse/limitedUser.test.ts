import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { keyText } from '#core/keyspace/keyText';
import { ReadableKeyspace } from '#core/keyspace/readableKeyspace';
import { searchKeys } from '#core/keyspace/searchKeys';
import { type RunningEtcd, rejectsWith, type StartedEtcd, withEtcd } from '#test/support/etcd/index';
import { rowText } from '#test/unit/browse/treeText';
import { ConnectionTree } from '#vscode/browse/connectionTree';
import { locateRow } from '#vscode/browse/locateRow';
import type { ConnectionNode, LevelNode, ParentNode } from '#vscode/browse/treeNode';

const rootPassword = 'root-password';
const root: ConnectionNode = { kind: 'connection', connectionId: 'a', disconnects: 0 };
const keys = [
  ...['/config/other/1', '/config/team/db/host', '/config/team/db/port', '/config/team/web', '/motd', '/secret'],
  ...['/jobs/1', '/jobs/2', '/logs/a/1', '/logs/b/1', '/logs/c/1', '/inbox/1', 'top'],
];

/** Type, key and end of the range, or {@link wholePrefix}. */
type Grant = readonly string[];

const wholePrefix = '--prefix=true';

/** Adds a user with one role for each list of permissions. */
async function addUser(etcd: RunningEtcd, name: string, roles: readonly (readonly Grant[])[]): Promise<void> {
  await etcd.etcdctl(['user', 'add', `${name}:password`]);
  for (const [index, grants] of roles.entries()) {
    const role = `${name}-${index}`;
    await etcd.etcdctl(['role', 'add', role]);
    for (const grant of grants) {
      await etcd.etcdctl(['role', 'grant-permission', role, ...grant]);
    }
    await etcd.etcdctl(['user', 'grant-role', name, role]);
  }
}

function treeOver(store: EtcdStore): ConnectionTree {
  const readable = new ReadableKeyspace(store);
  return new ConnectionTree(root, readable, {
    delimiter: '/',
    pageSize: () => 100,
    isLimited: () => readable.knownParts !== undefined,
    readableParts: options => readable.parts(options),
  });
}

async function rows(tree: ConnectionTree, parent: ParentNode = root): Promise<readonly LevelNode[]> {
  return (await tree.level(parent)).rows;
}

async function rowTexts(tree: ConnectionTree, parent?: ParentNode): Promise<readonly string[]> {
  return (await rows(tree, parent)).map(rowText);
}

async function found(store: EtcdStore, query: string): Promise<readonly string[]> {
  const texts: string[] = [];
  for await (const { key } of searchKeys(new ReadableKeyspace(store), query)) {
    texts.push(keyText(key));
  }
  return texts;
}

describe('the keyspace of a user with limited permissions @oldEtcd', function () {
  this.timeout(120_000);

  const withKeys = (test: (started: StartedEtcd, as: (name: string) => Promise<EtcdStore>) => Promise<void>) =>
    withEtcd({ auth: { rootPassword } }, async started => {
      const admin = await started.open({ auth: { username: 'root', password: rootPassword } });
      for (const key of keys) {
        await admin.put(bytesFromText(key), bytesFromText('value'));
      }
      await test(started, name => started.open({ auth: { username: name, password: 'password' } }));
    });

  it('has the permitted prefixes and keys of all roles as its first rows, and is searched within them', () =>
    withKeys(async ({ etcd }, as) => {
      await addUser(etcd, 'dev', [
        [
          ['readwrite', '/config/team/', wholePrefix],
          ['read', '/empty/', wholePrefix],
          ['write', '/inbox/', wholePrefix],
        ],
        [
          ['read', '/jobs/', wholePrefix],
          ['read', '/logs/a', '/logs/c'],
          ['read', '/motd'],
          ['read', '/none'],
        ],
      ]);
      const store = await as('dev');
      const tree = treeOver(store);
      assert.deepEqual(await rowTexts(tree), ['/config/team ▸ 3', '/empty ▸ 0', '/jobs ▸ 2', '/logs ▸ 2', '/motd']);
      const [team, , , logs] = await rows(tree);
      assert.ok(team?.kind === 'prefix' && logs?.kind === 'prefix');
      assert.deepEqual(await rowTexts(tree, team), ['db ▸ 2', 'web']);
      assert.deepEqual(await rowTexts(tree, logs), ['a ▸ 1', 'b ▸ 1']);
      assert.deepEqual(await found(store, '1'), ['/jobs/1', '/logs/a/1', '/logs/b/1']);
      const target = { kind: 'key', bytes: bytesFromText('/config/team/db/port') } as const;
      assert.equal((await locateRow(tree, target)).outcome, 'found');
      await rejectsWith(new ReadableKeyspace(store).range({ key: bytesFromText('/secret') }), 'auth.permissionDenied');
    }));

  it('is the whole keyspace for root, and for a role that permits every key', () =>
    withKeys(async ({ etcd, open }, as) => {
      await addUser(etcd, 'all', [[['readwrite', '', wholePrefix]]]);
      const expected = ['/ ▸ 12', 'top'];
      assert.deepEqual(await rowTexts(treeOver(await as('all'))), expected);
      const admin = await open({ auth: { username: 'root', password: rootPassword } });
      assert.deepEqual(await rowTexts(treeOver(admin)), expected);
    }));

  it('is limited for a user who can read the first possible key, but not all keys', () =>
    withKeys(async ({ etcd }, as) => {
      // etcdctl grants the key \0 in place of an empty one.
      await addUser(etcd, 'first', [
        [
          ['read', ''],
          ['read', '/jobs/', wholePrefix],
        ],
      ]);
      const store = await as('first');
      assert.equal((await store.range({ key: new Uint8Array(1) })).count, 0);
      const parts = await new ReadableKeyspace(store).parts();
      assert.deepEqual(
        parts?.map(({ key }) => keyText(key)),
        ['\\x00', '/jobs/'],
      );
      assert.deepEqual(await rowTexts(treeOver(store)), ['/jobs ▸ 2']);
    }));

  it('follows permissions that are granted and revoked while connected', () =>
    withKeys(async ({ etcd }, as) => {
      await addUser(etcd, 'dev', [[['read', '/jobs/', wholePrefix]]]);
      const store = await as('dev');
      const tree = treeOver(store);
      assert.deepEqual(await rowTexts(tree), ['/jobs ▸ 2']);
      await etcd.etcdctl(['role', 'grant-permission', 'dev-0', 'read', '/logs/', wholePrefix]);
      tree.invalidate(root);
      assert.deepEqual(await rowTexts(tree), ['/jobs ▸ 2', '/logs ▸ 3']);
      await etcd.etcdctl(['role', 'revoke-permission', 'dev-0', '/jobs/', wholePrefix]);
      assert.deepEqual(await found(store, '1'), ['/logs/a/1', '/logs/b/1', '/logs/c/1']);
      tree.invalidate(root);
      assert.deepEqual(await rowTexts(tree), ['/logs ▸ 3']);
      await etcd.etcdctl(['user', 'grant-role', 'dev', 'root']);
      tree.invalidate(root);
      assert.deepEqual(await rowTexts(tree), ['/ ▸ 12', 'top']);
    }));

  it('is refused to a user who can read nothing', () =>
    withKeys(async ({ etcd }, as) => {
      await addUser(etcd, 'postman', [[['write', '/inbox/', wholePrefix]]]);
      await rejectsWith(treeOver(await as('postman')).level(root), 'auth.permissionDenied');
    }));

  it('belongs to the name in the client certificate if no user is given', () =>
    withEtcd({ auth: { rootPassword }, tls: 'mutual' }, async ({ etcd, open }) => {
      await addUser(etcd, 'client', [[['readwrite', '/own/', wholePrefix]]]);
      const store = await open();
      await store.put(bytesFromText('/own/1'), bytesFromText('value'));
      assert.deepEqual(await rowTexts(treeOver(store)), ['/own ▸ 1']);
    }));
});
