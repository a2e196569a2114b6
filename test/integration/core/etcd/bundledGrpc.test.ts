import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { promisify } from 'node:util';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { skip } from '#test/support/skip';

/** Writes a key with `core` as it is built, in its own process. */
async function putThroughBundle(endpoint: string): Promise<void> {
  const script = `
    require(process.argv[1]).openEtcd({ endpoints: [process.argv[2]] }).then(async store => {
      await store.put(Buffer.from('key'), Buffer.from('written'));
      store.close();
    });`;
  const args = ['-e', script, join(repositoryRoot, 'dist/core.cjs'), endpoint];
  await promisify(execFile)(process.execPath, args);
}

describe('gRPC as it is bundled', () => {
  let etcd: RunningEtcd;

  before(async () => {
    etcd = await startEtcd();
  });
  after(() => etcd?.stop());

  it('connects to an IPv6 address', async function () {
    const port = Number(new URL(etcd.endpoints[0] as string).port);
    const proxy = createServer(socket => pipeline(socket, connect(port, '127.0.0.1'), socket, () => {}));
    await once(proxy.listen(0, '::1'), 'listening').catch(() => skip(this, 'This machine has no IPv6.'));
    try {
      await putThroughBundle(`http://[::1]:${(proxy.address() as AddressInfo).port}`);
      assert.match(await etcd.etcdctl(['get', 'key']), /written/);
    } finally {
      proxy.close();
    }
  });
});
