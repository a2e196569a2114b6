import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { runCommandLine } from '#test/support/commandLine';
import { withEtcd } from '#test/support/etcd/withEtcd';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('the digest of a large snapshot', () => {
  it('is checked by every command @slow', async () => {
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
      for (const command of ['get /app/mode', 'get /app/mode -o json', 'list /app/', 'export /app/', 'space -o json']) {
        const { code, stderr } = await runCommandLine([...command.split(' '), '--snapshot', file]);
        assert.match(`${code} ${stderr}`, /^1 The snapshot is corrupted/, command);
      }
    });
  });
});
