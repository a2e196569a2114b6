import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { Etcd3, type Watcher } from 'etcd3';
import { runCommandLine } from '#test/support/commandLine';
import { withRestored } from '#test/support/etcd/deadMember';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';

/** An API server watches each of its resources. */
const watchesOfApiServer = 50;

describe('why, after a restore that has not raised the revision', function () {
  this.timeout(120_000);
  let folder: string;

  before(() => {
    folder = temporaryFolder();
  });

  it('names the restore only while clients watch the cluster', async () => {
    const snapshot = join(folder, 'snapshot.db');
    await writeFile(
      snapshot,
      gunzipSync(await readFile(join(repositoryRoot, 'test/fixtures/incidents/restored-unraised.db.gz'))),
    );
    await withRestored(snapshot, async ({ endpoints }) => {
      const explain = async () => {
        const { code, stdout, stderr } = await runCommandLine(['why', '/registry/pods/default/after'], {
          ETCDCTL_ENDPOINTS: endpoints.join(),
        });
        assert.equal(code, 1, stdout + stderr);
        return stdout;
      };
      assert.doesNotMatch(await explain(), /This cluster was restored/);

      const client = new Etcd3({ hosts: [...endpoints] });
      const watchers: Watcher[] = [];
      try {
        for (let resource = 0; resource < watchesOfApiServer; resource++) {
          watchers.push(await client.watch().prefix(`/registry/resource-${resource}/`).create());
        }
        assert.match(await explain(), /This cluster was restored/);
      } finally {
        for (const watcher of watchers) {
          await watcher.cancel();
        }
        client.close();
      }
    });
  });
});
