import assert from 'node:assert/strict';
import { isEtcdscopeError } from '#core/base/errors';
import { openEtcd } from '#core/etcd/openEtcd';
import type { TlsOptions } from '#core/etcd/tlsOptions';
import { errorTexts } from '#report/errors/allErrorTexts';
import { errorSubject } from '#report/errors/errorSubject';
import { type StartEtcdOptions, startEtcd, type TestCertificates } from '#test/support/etcd/index';
import type { Connection } from '#vscode/shared/connections/connection';

interface Mistake {
  readonly title: string;
  readonly server: StartEtcdOptions;
  readonly tls?: (certificates: TestCertificates) => TlsOptions;
  /** In place of the scheme that the server speaks. */
  readonly scheme?: 'http' | 'https';
  readonly sentence: RegExp;
  /** Our etcd 3.4 is built with an old Go, which has one alert for all certificates that it rejects. */
  readonly sentenceOf34?: RegExp;
}

const trusted = ({ ca }: TestCertificates): TlsOptions => ({ ca });
const date = String.raw`\w{3} +\d+ [\d:]+ \d{4} GMT`;

const mistakes: readonly Mistake[] = [
  {
    title: 'the CA of a different cluster',
    server: { tls: 'server' },
    tls: ({ otherCa }) => ({ ca: otherCa }),
    sentence:
      /^The certificate chain of 'lab' .* 'etcdscope test CA', which is not in \/pki\/ca\.crt\..* choose the CA/,
  },
  {
    title: 'an expired server certificate',
    server: { tls: 'server', serverCertificate: ({ expiredServer }) => expiredServer },
    sentence: new RegExp(`^The server certificate of 'lab' .* has expired\\. It was valid until ${date}\\. Renew it`),
  },
  {
    title: 'a server certificate for a different host',
    server: { tls: 'server', serverCertificate: ({ wrongHostServer }) => wrongHostServer },
    sentence:
      /is not valid for 127\.0\.0\.1\. It is valid for DNS:elsewhere\.example, IP Address:192\.0\.2\.1\. Use one.* If they belong to a different member/,
  },
  {
    title: 'no client certificate',
    server: { tls: 'mutual' },
    sentence: /^'lab' .* requires a client certificate\. Edit the connection/,
  },
  {
    title: 'a client certificate of a different CA',
    server: { tls: 'mutual' },
    tls: ({ ca, otherClient }) => ({ ca, ...otherClient }),
    sentence: /^'lab' .* rejected the client certificate\. It is signed by 'etcdscope other CA'/,
    sentenceOf34: /^'lab' .* rejected the client certificate\. The member does not say why.* --trusted-ca-file/,
  },
  {
    title: 'an expired client certificate',
    server: { tls: 'mutual' },
    tls: ({ ca, expiredClient }) => ({ ca, ...expiredClient }),
    sentence: new RegExp(`^'lab' .* rejected the client certificate because it expired on ${date}\\. Renew it`),
  },
  {
    title: 'TLS to a server without TLS',
    server: {},
    scheme: 'https',
    sentence: /^'lab' .* does not use TLS\. Check the port\..* change the endpoint to http:\/\/\.$/,
  },
  {
    title: 'no TLS to a server that requires it',
    server: { tls: 'server' },
    tls: () => ({}),
    scheme: 'http',
    sentence: /^'lab' .* requires TLS\. Edit the connection and change the endpoint to https:\/\/\.$/,
  },
];

describe('what is said when a connection cannot be made @oldEtcd', function () {
  this.timeout(60_000);

  for (const { title, server, tls = trusted, scheme, sentence, sentenceOf34 = sentence } of mistakes) {
    it(title, async () => {
      const etcd = await startEtcd(server);
      try {
        const endpoints = etcd.endpoints.map(url => (scheme ? url.replace(/^https?/, scheme) : url));
        const options = etcd.certificates ? tls(etcd.certificates) : {};
        const lab: Connection = {
          configuration: { id: 'lab', name: 'lab', endpoints, tls: { caFile: '/pki/ca.crt' } },
          state: { kind: 'disconnected' },
        };
        const expected = etcd.binaries.version.startsWith('3.4.') ? sentenceOf34 : sentence;
        await assert.rejects(openEtcd({ endpoints, tls: options }), error => {
          assert.ok(isEtcdscopeError(error));
          const subject = errorSubject(error, { all: [lab] });
          assert.match(errorTexts()[error.code].sentence(subject), expected);
          return true;
        });
      } finally {
        await etcd.stop();
      }
    });
  }
});
