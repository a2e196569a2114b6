import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { freePorts, type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import {
  authorityShape,
  type CertificateShape,
  clientShape,
  issueCertificate,
  revocationList,
  validDays,
} from '#test/support/etcd/issueCertificate';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { compareWithEtcdctl, connects, type Expectation, fails, lenient, probe } from './comparison';
import { joinCertificates, serverCases } from './serverCertificates';

describe('Certificates, compared with etcdctl', () => {
  let folder: string;
  before(() => {
    folder = temporaryFolder();
  });

  async function save(name: string, content: string | Buffer): Promise<string> {
    await writeFile(join(folder, name), content);
    return join(folder, name);
  }

  describe('of a server @slow', () => {
    let etcd: RunningEtcd;
    before(async () => {
      etcd = await startEtcd({ tls: 'server' });
      await etcd.etcdctl(['put', probe.key, probe.value]);
    });
    after(() => etcd.stop());

    for (const [title, makeChain, expected] of serverCases) {
      it(title, async () => {
        const { sent, trusted, host = '127.0.0.1' } = makeChain();
        await etcd.useServerCertificate({ certificate: joinCertificates(sent), key: sent[0].key });
        const args = [
          `--endpoints=https://${host}:${etcd.members[0]?.port}`,
          `--cacert=${await save('ca.crt', joinCertificates(trusted))}`,
        ];
        await compareWithEtcdctl(etcd.binaries, { args }, expected);
      });
    }
  });

  describe('of the system @slow', () => {
    let etcd: RunningEtcd;
    let ca: string;
    before(async () => {
      etcd = await startEtcd({ tls: 'server' });
      await etcd.etcdctl(['put', probe.key, probe.value]);
      await mkdir(join(folder, 'authorities'));
      ca = await save('authorities/company.pem', etcd.certificates?.ca ?? '');
    });
    after(() => etcd.stop());

    const compare = (variables: Record<string, string>, expected: Expectation, ...args: readonly string[]) =>
      compareWithEtcdctl(etcd.binaries, { args: [`--endpoints=${etcd.endpoints[0]}`, ...args], variables }, expected);

    it('without the CA', () => compare({}, fails(/signed by 'etcdscope test CA', which this machine does not trust/)));
    it('with SSL_CERT_FILE', () => compare({ SSL_CERT_FILE: ca }, connects));
    it('with SSL_CERT_DIR', () => compare({ SSL_CERT_DIR: `/nowhere:${join(folder, 'authorities')}` }, connects));
    it("with Node's switch for skipping verification", () =>
      compare({ NODE_TLS_REJECT_UNAUTHORIZED: '0' }, fails(/does not trust/)));
    it('beside a CA file, which replaces them', async () => {
      const other = await save('ca.crt', etcd.certificates?.otherCa ?? '');
      await compare({ SSL_CERT_FILE: ca, NODE_EXTRA_CA_CERTS: ca }, fails(/not in \S*ca\.crt/), `--cacert=${other}`);
    });
  });

  describe('of --auto-tls', () => {
    let etcd: RunningEtcd;
    let endpoint: string;
    before(async () => {
      const [port, securePort] = await freePorts(2);
      endpoint = `https://127.0.0.1:${securePort}`;
      etcd = await startEtcd({
        port,
        arguments: ['--auto-tls', `--listen-client-urls=http://127.0.0.1:${port},${endpoint}`],
      });
      await etcd.etcdctl(['put', probe.key, probe.value]);
    });
    after(() => etcd.stop());

    it('with its certificate', async () => {
      const certificate = join(etcd.members[0]?.dataDirectory ?? '', 'fixtures/client/cert.pem');
      await compareWithEtcdctl(
        etcd.binaries,
        { args: [`--endpoints=${endpoint}`, `--cacert=${certificate}`] },
        connects,
      );
    });

    it('without it', () =>
      compareWithEtcdctl(
        etcd.binaries,
        { args: [`--endpoints=${endpoint}`] },
        fails(/self-signed.*--auto-tls.*fixtures\/client\/cert\.pem/),
      ));
  });

  for (const version of ['TLS1.3', 'TLS1.2']) {
    describe(`of a client, with ${version} @slow`, () => {
      const root = issueCertificate({ ...authorityShape, commonName: 'clients' });
      const middle = issueCertificate({ ...authorityShape, commonName: 'middle' }, root);
      const client = (changes: Partial<CertificateShape> = {}, issuer = root) =>
        issueCertificate({ ...clientShape, ...changes }, issuer);
      const revokedSerial = Buffer.from([0x42]);
      let etcd: RunningEtcd;

      before(async () => {
        etcd = await startEtcd({
          tls: 'mutual',
          arguments: [
            `--trusted-ca-file=${await save('clients.crt', root.certificate)}`,
            `--client-crl-file=${await save('clients.crl', revocationList(root, revokedSerial))}`,
            `--tls-max-version=${version}`,
          ],
        });
        const { certificate, key } = client();
        await etcd.etcdctl(['put', probe.key, probe.value, ...(await clientOptions(certificate, key))]);
      });
      after(() => etcd.stop());

      async function clientOptions(certificate: string | Buffer, key: string | Buffer): Promise<string[]> {
        return [`--cert=${await save('client.crt', certificate)}`, `--key=${await save('client.key', key)}`];
      }

      async function compareOptions(options: readonly string[], expected: Expectation): Promise<void> {
        const ca = await save('ca.crt', etcd.certificates?.ca ?? '');
        const args = [`--endpoints=${etcd.endpoints[0]}`, `--cacert=${ca}`, ...options];
        await compareWithEtcdctl(etcd.binaries, { args }, expected);
      }

      async function compare(files: { certificate: string | Buffer; key: string | Buffer }, expected: Expectation) {
        await compareOptions(await clientOptions(files.certificate, files.key), expected);
      }

      for (const key of ['P-384', 'P-521', 'Ed25519', 'RSA-2048'] as const) {
        it(`a key of the type ${key}`, () => compare(client({ key }), connects));
      }
      it('none', () => compareOptions([], fails(/requires a client certificate/)));
      it('a revoked one', () =>
        compare(client({ serial: revokedSerial }), fails(/does not say why.*--client-crl-file/)));
      it('one of an unknown CA', () =>
        compare(
          client({}, issueCertificate({ ...authorityShape, commonName: 'stranger' })),
          fails(/rejected the client certificate.*'stranger'/),
        ));
      if (version === 'TLS1.2') {
        return;
      }
      it('one with its intermediate CA', () => {
        const own = client({}, middle);
        return compare({ certificate: joinCertificates([own, middle]), key: own.key }, connects);
      });
      for (const [title, shape, expected] of [
        ['is only for servers', { purposes: ['serverAuth'] }, /CA 'limited' in its chain does not include.*clientAuth/],
        ['has expired', validDays(-20, -10), /CA 'limited' in its chain has expired/],
        ['is no CA', { basicConstraints: { isAuthority: false } }, /'limited' in its chain may not sign/],
      ] as const) {
        it(`one whose intermediate CA ${title}`, () => {
          const limited = issueCertificate({ ...authorityShape, commonName: 'limited', ...shape }, root);
          const own = client({}, limited);
          return compare({ certificate: joinCertificates([own, limited]), key: own.key }, fails(expected));
        });
      }
      it('one without its intermediate CA', () => compare(client({}, middle), fails(/'middle'.*intermediate/)));
      it('one whose intermediate CA is only in the CA file', async () => {
        const own = client({}, middle);
        const ca = await save('both.crt', `${etcd.certificates?.ca}${middle.certificate}`);
        await compareOptions([...(await clientOptions(own.certificate, own.key)), `--cacert=${ca}`], fails(/'middle'/));
      });
      it('one from the pipes of a shell', async () => {
        const { certificate, key } = client();
        const variables = { CA: etcd.certificates?.ca ?? '', CERTIFICATE: certificate, KEY: key };
        const script = 'exec "$@" --cacert <(echo "$CA") --cert <(echo "$CERTIFICATE") --key <(echo "$KEY")';
        const setup = {
          args: [`--endpoints=${etcd.endpoints[0]}`],
          variables,
          launcher: ['bash', '-c', script, 'bash'],
        };
        // etcdctl reads the certificate and the key again for each handshake.
        await compareWithEtcdctl(etcd.binaries, setup, lenient);
      });
      it('one after its intermediate CA', () => {
        const own = client({}, middle);
        return compare({ certificate: joinCertificates([middle, own]), key: own.key }, fails(/must come first/));
      });
      it('one without usages', () => compare(client({ keyUsage: undefined, purposes: undefined }), connects));
      it('one that must not sign', () => compare(client({ keyUsage: ['dataEncipherment'] }), connects));
      it('one of version 1', () => compare(client({ version: 1 }), connects));
      it('one for servers', () => compare(client({ purposes: ['serverAuth'] }), fails(/clientAuth/)));
      it('an expired one', () => compare(client(validDays(-20, -10)), fails(/expired on/)));
      it('one of the future', () => compare(client(validDays(10, 20)), fails(/is valid only from/)));
      it('one signed with SHA-1', () => compare(client({ signature: 'sha1' }), fails(/SHA-1/)));
      it('one with a different key', () => compare({ ...client(), key: client().key }, fails(/does not belong/)));
      it('one file for both, with text around them', () => {
        const { certificate, key } = client();
        const both = `Bag Attributes\r\n${key}\nsubject=client\n${certificate.replaceAll('\n', '\r\n')}`;
        return compare({ certificate: both, key: both }, connects);
      });
      it('a key in the format of OpenSSL, after its parameters', () => {
        const { certificate, keys } = client();
        const parameters = '-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n';
        return compare(
          { certificate, key: parameters + keys.privateKey.export({ type: 'sec1', format: 'pem' }) },
          connects,
        );
      });
      it('a key in DER', () => {
        const { certificate, keys } = client();
        return compare({ certificate, key: keys.privateKey.export({ type: 'pkcs8', format: 'der' }) }, lenient);
      });
    });
  }
});
