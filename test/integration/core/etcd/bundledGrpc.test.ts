import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { promisify } from 'node:util';
import { type RunningEtcd, startEtcd } from '../../../support/etcd';
import { repositoryRoot } from '../../../support/repositoryRoot';
import { skip } from '../../../support/skip';

/** Connects with `core` as it is built, and returns the texts that Node was asked to recognize as IPv6. */
async function ipv6ChecksOf(endpoint: string): Promise<readonly string[]> {
  const script = `
    const net = require('node:net');
    const { isIPv6 } = net;
    const checked = new Set();
    net.isIPv6 = text => checked.add(text) && isIPv6(text);
    require(process.argv[1]).openEtcd({ endpoints: [process.argv[2]] }).then(store => {
      store.close();
      console.log(JSON.stringify([...checked]));
    });`;
  const args = ['-e', script, join(repositoryRoot, 'dist/core.cjs'), endpoint];
  return JSON.parse((await promisify(execFile)(process.execPath, args)).stdout);
}

describe('gRPC as it is bundled @anyEtcd', () => {
  let etcd: RunningEtcd;

  before(async () => {
    etcd = await startEtcd();
  });
  after(() => etcd?.stop());

  it('connects to an IPv4 address without the regular expression for IPv6', async () => {
    assert.deepEqual(await ipv6ChecksOf(etcd.endpoints[0] as string), []);
  });

  it('connects to an IPv6 address', async function () {
    const port = Number(new URL(etcd.endpoints[0] as string).port);
    const proxy = createServer(socket => pipeline(socket, connect(port, '127.0.0.1'), socket, () => {}));
    await once(proxy.listen(0, '::1'), 'listening').catch(() => skip(this, 'This machine has no IPv6.'));
    try {
      assert.deepEqual(await ipv6ChecksOf(`http://[::1]:${(proxy.address() as AddressInfo).port}`), ['::1']);
    } finally {
      proxy.close();
    }
  });
});
