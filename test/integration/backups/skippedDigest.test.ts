import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { runCommandLine } from '#test/support/commandLine';
import { withEtcd } from '#test/support/etcd/withEtcd';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('the digest of a large snapshot', () => {
  it('is not checked for one key, which the answer says, but for an export and for JSON @slow', async () => {
    const folder = temporaryFolder();
    const file = join(folder, 'large.db');
    await withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      await store.put(bytesFromText('/app/mode'), bytesFromText('on'));
      for (let count = 0; count < 33; count++) {
        await store.put(bytesFromText('/filler'), new Uint8Array(1024 * 1024));
      }
      await etcd.etcdctl(['snapshot', 'save', file]);
      const bytes = await readFile(file);
      await writeFile(file, bytes.fill(0, bytes.length - 32));
      const read = await runCommandLine(['get', '/app/mode', '--snapshot', file]);
      assert.match(`${read.code} ${read.stdout} ${read.stderr}`, /^0 on\s+The digest of the snapshot was not checked/);
      const listed = await runCommandLine(['list', '/app/', '--snapshot', file, '-o', 'json']);
      assert.equal(JSON.parse(listed.stdout).source.isDigestSkipped, true);
      const space = await runCommandLine(['space', '--snapshot', file, '-o', 'json']);
      assert.equal(JSON.parse(space.stdout).isDigestSkipped, true);
      for (const command of ['export /app/', 'get /app/mode -o json']) {
        const { code, stderr } = await runCommandLine([...command.split(' '), '--snapshot', file]);
        assert.match(`${code} ${stderr}`, /^1 The snapshot is corrupted/);
      }
    });
  });
});
