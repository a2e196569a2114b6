import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { collectFacts } from '#core/health/collectFacts';
import { evaluateHealth } from '#core/health/evaluateHealth';
import type { CheckId } from '#core/health/healthReport';
import { type CertificateAndKey, makeCertificates } from '#test/support/etcd/certificates';
import { etcdVersionUnderTest, findEtcd } from '#test/support/etcd/findEtcd';
import { freePorts } from '#test/support/etcd/freePorts';
import { startGuarded } from '#test/support/etcd/guardedProcess';
import type { StartEtcdOptions } from '#test/support/etcd/startEtcd';
import { openSoon, withEtcd } from '#test/support/etcd/withEtcd';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('what peers and other clients depend on @slow', () => {
  const checkOf = async (store: EtcdStore, wanted: CheckId) => {
    const { status, measured } = evaluateHealth(await collectFacts(store)).checks.find(({ id }) => id === wanted) ?? {};
    return `${status} ${JSON.stringify(measured)}`;
  };

  it('includes the HTTP gateway', async () => {
    const cases: readonly (readonly [StartEtcdOptions, RegExp])[] = [
      [{}, /^ok .*works/],
      [{ arguments: ['--enable-grpc-gateway=false'] }, /^ok .*off/],
      [{ tls: 'mutual', serverCertificate: ({ serverOnly }) => serverOnly }, /^warning .*fails/],
    ];
    for (const [options, expected] of cases) {
      await withEtcd(options, async ({ open }) => assert.match(await checkOf(await open(), 'gateway'), expected));
    }
  });

  it('warns of a gateway that is off where Patroni has keys', () =>
    withEtcd({ arguments: ['--enable-grpc-gateway=false'] }, async ({ etcd, open }) => {
      await etcd.etcdctl(['put', '/service/pg/leader', 'pg1']);
      assert.match(await checkOf(await open(), 'gateway'), /^warning .*off/);
    }));

  it('includes the peer certificate, also of a different authority', async () => {
    const { ca, server, expiredServer, wrongHostServer } = makeCertificates();
    const folder = temporaryFolder();
    const use = ({ certificate, key }: CertificateAndKey) => writeFile(join(folder, 'peer.pem'), certificate + key);
    await Promise.all([use(server), writeFile(join(folder, 'ca.pem'), ca)]);
    const [clientPort, peerPort] = await freePorts(2);
    const client = `http://127.0.0.1:${clientPort}`;
    const peer = `https://127.0.0.1:${peerPort}`;
    const member = await startGuarded((await findEtcd(etcdVersionUnderTest())).etcd, [
      `--data-dir=${join(folder, 'data')}`,
      ...['listen-client-urls', 'advertise-client-urls'].map(flag => `--${flag}=${client}`),
      ...['listen-peer-urls', 'initial-advertise-peer-urls', 'initial-cluster=default'].map(
        flag => `--${flag}=${peer}`,
      ),
      ...['peer-cert-file', 'peer-key-file'].map(flag => `--${flag}=${join(folder, 'peer.pem')}`),
      `--peer-trusted-ca-file=${join(folder, 'ca.pem')}`,
      '--peer-client-cert-auth',
    ]);
    let store: EtcdStore | undefined;
    try {
      store = await openSoon(client);
      await use(expiredServer);
      assert.match(await checkOf(store, 'peerCertificates'), /^critical \{"worst":-10.*"wrongHosts":0/);
      await use(wrongHostServer);
      assert.match(await checkOf(store, 'peerCertificates'), /^warning .*"wrongHosts":1/);
    } finally {
      store?.close();
      await member.kill();
    }
  });
});
