import assert from 'node:assert/strict';
import { createServer as createHttpServer } from 'node:http';
import { createSecureServer } from 'node:http2';
import { createServer as createHttpsServer } from 'node:https';
import { createServer, type Server, type Socket } from 'node:net';
import { detectTls } from '#core/etcd/detectTls';
import { openEtcd } from '#core/etcd/openEtcd';
import { freePorts, makeCertificates, rejectsWith, type StartEtcdOptions, withEtcd } from '#test/support/etcd/index';

/** As a server with TLS does that rejects the client before its certificate is sent, such as one behind a firewall. */
function refuseBoth(socket: Socket): void {
  socket.once('data', bytes => {
    // The type of a TLS record with a handshake (RFC 8446, 5.1).
    if (bytes[0] === 22) {
      socket.resetAndDestroy();
    } else {
      socket.end('HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n');
    }
  });
}

const options = { timeoutMilliseconds: 3000 };

describe('finding out whether a server speaks TLS', function () {
  this.timeout(60_000);

  const clusters: readonly (readonly [title: string, options: StartEtcdOptions, expected: boolean])[] = [
    ['an etcd without TLS', {}, false],
    ['an etcd whose authority is unknown', { tls: 'server' }, true],
    ['an etcd that requires a client certificate', { tls: 'mutual' }, true],
    [
      'an etcd with an expired certificate',
      { tls: 'server', serverCertificate: ({ expiredServer }) => expiredServer },
      true,
    ],
  ];
  for (const [title, start, expected] of clusters) {
    it(title, () =>
      withEtcd(start, async ({ etcd }) => {
        const address = (etcd.endpoints[0] ?? '').replace(/^https?:\/\//, '');
        assert.equal(await detectTls(address, options), expected);
      }),
    );
  }

  const { server } = makeCertificates();
  const others: readonly (readonly [title: string, server: () => Server, expected: boolean | undefined])[] = [
    ['a proxy with TLS', () => createHttpsServer({ cert: server.certificate, key: server.key }), true],
    ['a proxy without TLS', () => createHttpServer(), false],
    ['a port that resets TLS handshakes and requires TLS', () => createServer(refuseBoth), true],
    ['a port that hangs up', () => createServer(socket => socket.destroy()), undefined],
  ];
  for (const [title, create, expected] of others) {
    it(title, async () => {
      const listening = create();
      await new Promise<void>(resolve => listening.listen(0, '127.0.0.1', resolve));
      try {
        const address = listening.address();
        assert.ok(address !== null && typeof address === 'object');
        assert.equal(await detectTls(`127.0.0.1:${address.port}`, options), expected);
      } finally {
        await new Promise(resolve => listening.close(resolve));
      }
    });
  }

  it('an API server of Kubernetes, which is none of both', async () => {
    const status = JSON.stringify({ kind: 'Status', apiVersion: 'v1', status: 'Failure', code: 401 });
    const settings = { cert: server.certificate, key: server.key, allowHTTP1: true };
    const api = createSecureServer(settings, (_request, response) => {
      response.writeHead(401, { 'Content-Type': 'application/json' }).end(status);
    });
    await new Promise<void>(resolve => api.listen(0, '127.0.0.1', resolve));
    try {
      const address = api.address();
      assert.ok(address !== null && typeof address === 'object');
      await rejectsWith(detectTls(`127.0.0.1:${address.port}`, options), 'connection.apiServer');
      await rejectsWith(openEtcd({ endpoints: [`https://127.0.0.1:${address.port}`] }), 'connection.apiServer');
    } finally {
      await new Promise(resolve => api.close(resolve));
    }
  });

  it('a port that nobody listens on', async () => {
    const [port] = await freePorts(1);
    assert.equal(await detectTls(`127.0.0.1:${port}`, options), undefined);
  });
});
