import assert from 'node:assert/strict';
import { parseEndpoints } from '#core/etcd/endpoint';
import { Cluster } from '#core/etcd/internal/cluster';
import { MemberChannel } from '#core/etcd/internal/memberChannel';
import type { TlsMaterial } from '#core/etcd/internal/tlsMaterial';
import { MemberAccess } from '#core/etcd/memberAccess';

const credentials = { username: 'root', password: 'secret' };

/** Access through one endpoint; nothing is dialed before the first call. */
function accessThrough(endpoint: string, tls: TlsMaterial = {}, hasCredentials = true): MemberAccess {
  const own = parseEndpoints([endpoint], false);
  const options = { tls, connectMilliseconds: 100, maxReceivedBytes: 1000 };
  const channels = own.map(each => new MemberChannel(each, options));
  return new MemberAccess(new Cluster(channels, credentials, 100), own, options, hasCredentials);
}

describe('the addresses that members advertise', () => {
  const unverified = { reason: 'unverifiedAddress' };

  it('get a token over HTTP only if the connection names them', () => {
    const access = accessThrough('http://10.0.0.1:2379');
    assert.deepEqual(access.resolve('http://10.0.0.1:2379/'), { endpoint: 'http://10.0.0.1:2379' });
    assert.deepEqual(access.resolve('http://10.0.0.2:2379'), unverified);
    assert.deepEqual(access.resolve('https://10.0.0.2:2379'), unverified);
    const anonymous = accessThrough('http://10.0.0.1:2379', {}, false);
    assert.deepEqual(anonymous.resolve('http://10.0.0.2:2379'), { endpoint: 'http://10.0.0.2:2379' });
  });

  it('get a token over TLS only if a certificate proves that they belong to the cluster', () => {
    const address = 'https://member2.example:2379';
    // Everybody has a certificate that a public authority signed.
    assert.deepEqual(accessThrough('https://member1.example:2379').resolve(address), unverified);
    for (const tls of [{ ca: Buffer.from('the authority of the cluster') }, { serverName: 'etcd.example' }]) {
      assert.deepEqual(accessThrough('https://member1.example:2379', tls).resolve(address), { endpoint: address });
    }
  });

  it('are dialed up to a number, whatever the member list names next', () => {
    const access = accessThrough('http://10.0.0.1:2379', {}, false);
    const resolve = (port: number) => access.resolve(`http://10.0.0.2:${port}`);
    const accepted = Array.from({ length: 1000 }, (_, index) => resolve(index + 1)).filter(
      address => 'endpoint' in address,
    );
    assert.equal(accepted.length, 16);
    assert.deepEqual(resolve(1), accepted[0]);
    assert.deepEqual(resolve(1000), { reason: 'tooManyAddresses' });
    assert.deepEqual(access.resolve('http://10.0.0.1:2379'), { endpoint: 'http://10.0.0.1:2379' });
  });
});
