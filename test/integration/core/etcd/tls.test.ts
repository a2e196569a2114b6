import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect as connectTcp, createServer as createTcpServer } from 'node:net';
import { pipeline } from 'node:stream';
import { connect, createServer } from 'node:tls';
import { bytesFromText } from '#core/base/bytes';
import { type EtcdOptions, openEtcd } from '#core/etcd/openEtcd';
import type { TlsOptions } from '#core/etcd/tlsOptions';
import type { Route } from '#core/etcd/transport';
import {
  type RunningEtcd,
  rejectsWith,
  type StartEtcdOptions,
  startEtcd,
  type TestCertificates,
} from '#test/support/etcd/index';

const key = bytesFromText('/tls');

async function writesAndReads(options: EtcdOptions): Promise<void> {
  const store = await openEtcd(options);
  try {
    await store.put(key, key);
    assert.deepEqual((await store.get(key))?.value, key);
  } finally {
    store.close();
  }
}

function withServer(title: string, options: StartEtcdOptions, tests: (running: () => RunningEtcd) => void): void {
  describe(title, function () {
    this.timeout(60_000);
    let etcd: RunningEtcd;
    before(async () => {
      etcd = await startEtcd(options);
    });
    after(() => etcd?.stop());
    tests(() => etcd);
  });
}

function certificatesOf(etcd: RunningEtcd): TestCertificates {
  assert.ok(etcd.certificates);
  return etcd.certificates;
}

withServer('TLS to an address', { tls: 'server' }, running => {
  /**
   * Runs a test against a proxy in front of etcd, whose certificate after the first connection can be a different one.
   */
  const throughProxy = async (
    later: 'server' | 'wrongHostServer',
    test: (options: EtcdOptions, names: unknown[]) => Promise<void>,
  ) => {
    const certificates = certificatesOf(running());
    const { ca } = certificates;
    const pair = (name: typeof later) => ({ cert: certificates[name].certificate, key: certificates[name].key });
    const names = [] as unknown[];
    const ALPNProtocols = ['h2'];
    const proxy = createServer({ ...pair('server'), ALPNProtocols }, socket => {
      names.push(socket.servername);
      const port = Number(new URL(running().endpoints[0] ?? '').port);
      pipeline(socket, connect({ host: '127.0.0.1', port, ca, ALPNProtocols }), socket, () => undefined);
    });
    proxy.once('connection', () => proxy.setSecureContext(pair(later)));
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    const endpoints = [`https://127.0.0.1:${(proxy.address() as AddressInfo).port}`];
    await test({ endpoints, tls: { ca } }, names).finally(() => proxy.close());
  };

  it('does not send the address as the name, which Node.js 25 refuses', () =>
    throughProxy('server', async (options, names) => {
      await writesAndReads(options);
      assert.deepEqual(new Set(names), new Set([false]));
    }));

  it('compares the certificate of every connection with the address', () =>
    throughProxy('wrongHostServer', options => assert.rejects(writesAndReads(options))));
});

withServer('TLS of the server', { tls: 'server' }, running => {
  it('connects with its authority', async () => {
    const etcd = running();
    await writesAndReads({ endpoints: etcd.endpoints, tls: { ca: certificatesOf(etcd).ca } });
  });

  it('takes a name in place of the address', async () => {
    const etcd = running();
    const tls = { ca: certificatesOf(etcd).ca };
    await writesAndReads({ endpoints: etcd.endpoints.map(url => url.replace('127.0.0.1', 'localhost')), tls });
    await writesAndReads({ endpoints: etcd.endpoints, tls: { ...tls, serverName: 'localhost' } });
  });

  it('says what name the certificate lacks', async () => {
    const etcd = running();
    const tls = { ca: certificatesOf(etcd).ca, serverName: 'other.example' };
    await rejectsWith(openEtcd({ endpoints: etcd.endpoints, tls }), 'tls.wrongHost', {
      endpoint: etcd.endpoints[0],
      host: 'other.example',
      names: 'DNS:localhost, IP Address:127.0.0.1, IP Address:127.0.0.2, IP Address:0:0:0:0:0:0:0:1',
    });
  });

  it('trusts no unknown authority', async () => {
    const etcd = running();
    const { otherCa } = certificatesOf(etcd);
    for (const tls of [{ ca: otherCa }, {}]) {
      await rejectsWith(openEtcd({ endpoints: etcd.endpoints, tls }), 'tls.unknownAuthority', {
        endpoint: etcd.endpoints[0],
        subject: 'server',
        issuer: 'etcdscope test CA',
      });
    }
  });

  it('says that a plain endpoint is spoken to in the clear', async () => {
    const [endpoint] = running().endpoints.map(url => url.replace('https', 'http')) as [string];
    await rejectsWith(openEtcd({ endpoints: [endpoint] }), 'connection.plaintextToTls', { endpoint });
  });
});

withServer('TLS through a port forward that ends with its first connection', { tls: 'mutual' }, running => {
  async function openOnce(tls: TlsOptions): Promise<unknown> {
    const { endpoints, members } = running();
    const forward = createTcpServer(socket => {
      forward.close();
      pipeline(socket, connectTcp({ host: '127.0.0.1', port: members[0]?.port ?? 0 }), socket, () => undefined);
    });
    await once(forward.listen(0, '127.0.0.1'), 'listening');
    const address = { host: '127.0.0.1', port: (forward.address() as AddressInfo).port };
    const route: Route = { address, answered: () => undefined, failed: error => error };
    return openEtcd({ endpoints, tls, transport: { routeTo: async () => route, close: () => undefined } });
  }

  it('names the side whose certificate was refused', async () => {
    const { ca, otherCa, client, otherClient } = certificatesOf(running());
    await rejectsWith(openOnce({ ca, ...otherClient }), 'tls.clientCertificateRejected');
    await rejectsWith(openOnce({ ca: otherCa, ...client }), 'tls.unknownAuthority');
  });
});

withServer('TLS of both sides', { tls: 'mutual' }, running => {
  const open = (tls: (certificates: TestCertificates) => TlsOptions): Promise<unknown> => {
    const etcd = running();
    return openEtcd({ endpoints: etcd.endpoints, tls: tls(certificatesOf(etcd)) });
  };

  it('connects with a certificate and its key, as text or bytes', async () => {
    const etcd = running();
    const { ca, client } = certificatesOf(etcd);
    await writesAndReads({ endpoints: etcd.endpoints, tls: { ca, ...client } });
    const encoded = { ca: bytesFromText(ca), certificate: bytesFromText(client.certificate) };
    await writesAndReads({ endpoints: etcd.endpoints, tls: { ...encoded, key: bytesFromText(client.key) } });
  });

  it('decrypts the key with its passphrase', async () => {
    const etcd = running();
    const { ca, client, encryptedClientKey, passphrase } = certificatesOf(etcd);
    const tls = { ca, certificate: client.certificate, key: encryptedClientKey, passphrase };
    await writesAndReads({ endpoints: etcd.endpoints, tls });
  });

  it('asks for the passphrase, and says when it is wrong', async () => {
    const encrypted = (passphrase?: string) =>
      open(({ ca, client, encryptedClientKey }) => ({
        ca,
        certificate: client.certificate,
        key: encryptedClientKey,
        ...(passphrase !== undefined && { passphrase }),
      }));
    await rejectsWith(encrypted(), 'tls.badPassphrase', { missing: true });
    await rejectsWith(encrypted('wrong'), 'tls.badPassphrase', { missing: false });
  });

  it('says that a client certificate is required', async () => {
    await rejectsWith(
      open(({ ca }) => ({ ca })),
      'tls.clientCertificateRequired',
      { endpoint: running().endpoints[0] },
    );
  });

  it('says that the client certificate is rejected', async () => {
    const facts = { endpoint: running().endpoints[0] };
    await rejectsWith(
      open(({ ca, otherClient }) => ({ ca, ...otherClient })),
      'tls.clientCertificateRejected',
      facts,
    );
    await rejectsWith(
      open(({ ca, expiredClient }) => ({ ca, ...expiredClient })),
      'tls.clientCertificateRejected',
      facts,
    );
  });

  it('compares key and certificate before dialing', async () => {
    await rejectsWith(
      open(({ ca, client, otherClient }) => ({ ca, certificate: client.certificate, key: otherClient.key })),
      'tls.keyMismatch',
      { subject: 'CN=client' },
    );
  });
});

const badServers = [
  { title: 'an expired certificate', pick: 'expiredServer', code: 'tls.expired', subject: 'expired' },
  { title: 'a certificate of the future', pick: 'futureServer', code: 'tls.notYetValid', subject: 'future' },
  { title: 'a certificate for another host', pick: 'wrongHostServer', code: 'tls.wrongHost', subject: 'elsewhere' },
] as const;

for (const { title, pick, code, subject } of badServers) {
  // Version 3.4 and 3.5 start with any certificate; the client has to look.
  withServer(
    `a server with ${title}`,
    { tls: 'server', serverCertificate: certificates => certificates[pick] },
    running => {
      it(`is refused with ${code}`, async () => {
        const etcd = running();
        const tls = { ca: certificatesOf(etcd).ca };
        const facts = { endpoint: etcd.endpoints[0], subject };
        const error = await rejectsWith(openEtcd({ endpoints: etcd.endpoints, tls }), code, facts);
        if (code === 'tls.wrongHost') {
          assert.equal(error.facts.names, 'DNS:elsewhere.example, IP Address:192.0.2.1');
          assert.equal(error.facts.host, '127.0.0.1');
          await writesAndReads({ endpoints: etcd.endpoints, tls: { ...tls, serverName: 'elsewhere.example' } });
        } else {
          assert.equal(Number.isNaN(Date.parse(String(error.facts.validTo))), false);
          assert.equal(Number.isNaN(Date.parse(String(error.facts.validFrom))), false);
        }
      });
    },
  );
}
