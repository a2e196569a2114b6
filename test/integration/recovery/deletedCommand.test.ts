import assert from 'node:assert/strict';
import { join } from 'node:path';
import { runCommandLine } from '#test/support/commandLine';
import { withEtcd } from '#test/support/etcd/withEtcd';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('etcdscope deleted', function () {
  this.timeout(60_000);
  const snapshot = join(repositoryRoot, 'test/fixtures/kubernetes-a/snapshot.db.gz');
  const print = async (...words: readonly string[]) =>
    (await runCommandLine(['deleted', ...words, '--snapshot', snapshot])).stdout;

  it('has one row for each cause, the newest first, and says what it omits', async () => {
    const text = await print();
    assert.match(text, /ConfigMap shop\/many-keys .*Namespace to-be-deleted, 6 objects .*ConfigMap ci\/dead /s);
    assert.doesNotMatch(text, /Pod shop/);
    assert.match(text, /gone with their leases: 8 keys.*add --all.*etcdscope restore KEY.*--at 839/s);
  });

  it('lists each key with the revision of its last value, in pages', async () => {
    assert.match(await print('--all'), /1,406 {2}\/registry\/pods\/payments\/api-/);
    const page = await print('ns/to-be-deleted', '--all', '--limit', '2', '--skip', '1');
    assert.match(
      page,
      /2 of 6 are listed\. For the next ones, add --skip 3\..*1,039 {2}\/registry\/secrets\/to-be-deleted\/gone/s,
    );
  });

  it('has the single keys in JSON, the oldest first, and their groups', async () => {
    const { keys, page, since, before, groups, groupPage } = JSON.parse(await print('-o', 'json', '--limit', '3'));
    assert.deepEqual(
      keys.map(({ revision }: { revision: string }) => revision),
      ['841', '842', '843'],
    );
    assert.deepEqual([page, since, before.revision], [{ skip: 0, total: 19 }, '627', '839']);
    const { cause, count, keys: inside } = groups.at(-1);
    assert.deepEqual([cause, count, inside.length], ['/registry/namespaces/to-be-deleted', 6, 6]);
    assert.deepEqual(groupPage, { skip: 0, total: 5 });
  });

  it('finds in a file what the cluster has compacted', () =>
    withEtcd({}, async ({ etcd }) => {
      const folder = temporaryFolder();
      const backup = join(folder, 'backup.db');
      const run = (...words: readonly string[]) =>
        runCommandLine(['deleted', ...words, `--endpoints=${etcd.endpoints}`]);
      await etcd.etcdctl(['put', '/kept', '1']);
      await etcd.etcdctl(['put', '/lost', '1']);
      await etcd.etcdctl(['snapshot', 'save', backup]);
      await etcd.etcdctl(['del', '/lost']);
      await etcd.etcdctl(['compact', '4']);
      assert.match((await run()).stdout, /Nothing that was deleted.*--from member\.tgz/s);
      assert.match((await run('--from', backup)).stdout, /\/lost +after the file was saved +From: \S*backup\.db/);
      const { keys } = JSON.parse((await run('--from', backup, '-o', 'json')).stdout);
      assert.deepEqual([keys.length, keys[0].key, keys[0].revision], [1, '/lost', '3']);
      assert.match(keys[0].from, /backup\.db$/);
    }));
});
