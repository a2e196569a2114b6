import assert from 'node:assert/strict';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { openEtcd } from '#core/etcd/openEtcd';
import { runCommandLine } from '#test/support/commandLine';
import { startEtcd } from '#test/support/etcd/startEtcd';

describe('a member whose write-ahead log has lost entries @slow', () => {
  it('is not healthy, although it serves reads', async () => {
    const etcd = await startEtcd();
    try {
      const [member = assert.fail()] = etcd.members;
      const log = join(member.dataDirectory, 'member/wal');
      const earlier = join(member.dataDirectory, 'earlier');
      await cp(log, earlier, { recursive: true, filter: path => !path.endsWith('.tmp') });
      const store = await openEtcd({ endpoints: etcd.endpoints });
      await Promise.all(Array.from({ length: 100 }, () => store.put(Buffer.from('a'), Buffer.from('b')))).finally(() =>
        store.close(),
      );
      await member.terminate();
      await cp(earlier, log, { recursive: true });
      await member.restart();
      const { code, stdout } = await runCommandLine(['health', '--endpoints', member.endpoint]);
      assert.match(stdout, /^✕ Writes are probably blocked/m);
      assert.equal(code, 1);
    } finally {
      await etcd.stop();
    }
  });
});
