/**
 * Mostly what the comparison with etcdctl cannot show: names that require DNS, and rules that depend on the release of
 * Go that has built it.
 */

import assert from 'node:assert/strict';
import { createPublicKey, generateKeyPairSync, X509Certificate } from 'node:crypto';
import { rootCertificates } from 'node:tls';
import { readCertificateFields } from '#core/etcd/internal/tls/certificateFields';
import { verifyServerCertificate } from '#core/etcd/internal/tls/verifyServer';
import { joinCertificates, serverCases } from '#test/integration/connections/likeEtcdctl/serverCertificates';
import {
  authorityShape,
  type CertificateShape,
  type Issued,
  issueCertificate,
  nameConstraints,
  serverShape,
} from '#test/support/etcd/issueCertificate';
import { seededRandom } from '#test/support/seededRandom';

describe('verifyServerCertificate', () => {
  const root = issueCertificate({ ...authorityShape, commonName: 'root' });
  const parse = ({ certificate }: Issued) => new X509Certificate(certificate);
  const expecting = (host: string, ca = root) => ({ endpoint: host, host, ca: Buffer.from(ca.certificate) });
  const judge = (changes: Partial<CertificateShape>, host = '127.0.0.1', ca = root) =>
    verifyServerCertificate([parse(issueCertificate({ ...serverShape, ...changes }, ca))], expecting(host, ca));

  it('gives the verdicts that the comparison with etcdctl has confirmed', function () {
    // It creates about 170 keys, some of them RSA.
    this.timeout(60_000);
    for (const [title, makeChain, { result }] of serverCases) {
      const { sent, trusted, host = '127.0.0.1' } = makeChain();
      const distrust = verifyServerCertificate(sent.map(parse), {
        endpoint: host,
        host,
        ca: Buffer.from(joinCertificates(trusted)),
      });
      assert.equal(distrust === undefined, result === 'connects', title);
    }
  });

  const names: readonly (readonly [name: string, host: string, isValid: boolean])[] = [
    ['*.corp.test', 'etcd.corp.test', true],
    ['*.etcd', 'member1.etcd', true],
    ['etcd.corp.test', 'etcd.corp.test.', true],
    ['etcd_1', 'ETCD_1', true],
    ['::1', '0:0:0:0:0:0:0:1', true],
    ['*.corp.test', 'corp.test', false],
    ['*.corp.test', 'a.etcd.corp.test', false],
    ['etcd*.corp.test', 'etcd1.corp.test', false],
    ['a.*.test', 'a.corp.test', false],
    ['etcd.corp.test.', 'etcd.corp.test', false],
    ['*.0.0.1', '127.0.0.1', false],
    ['::1', '127.0.0.1', false],
  ];
  for (const [name, host, isValid] of names) {
    it(`${isValid ? 'accepts' : 'rejects'} ${name} for ${host}`, () => {
      assert.equal(judge({ hosts: [name] }, host)?.code, isValid ? undefined : 'tls.wrongHost');
    });
  }

  it('rejects a wildcard that covers an excluded host', () => {
    const extensions = [nameConstraints('excluded', 'etcd.corp.test')];
    const ca = issueCertificate({ ...authorityShape, commonName: 'constrained', extensions });
    assert.equal(judge({ hosts: ['*.corp.test'] }, 'etcd.corp.test', ca)?.facts.reason, 'nameConstraints');
  });

  it('refuses to compare thousands of names with thousands of constraints', () => {
    const numbered = (prefix: string) => Array.from({ length: 3000 }, (_, number) => `${prefix}${number}.test`);
    const extensions = [nameConstraints('excluded', ...numbered('excluded'))];
    const ca = issueCertificate({ ...authorityShape, commonName: 'constrained', extensions });
    assert.equal(judge({ hosts: numbered('host') }, 'host1.test', ca)?.facts.reason, 'nameConstraints');
  });

  it('can read each authority that comes with Node', () => {
    for (const pem of rootCertificates) {
      readCertificateFields(new X509Certificate(pem).raw);
    }
  });

  it('rejects a negative serial number', () => {
    assert.equal(judge({ serial: Buffer.from([0x91, 1]) })?.facts.reason, 'negativeSerial');
  });

  it('trusts nobody without a certificate, or without authorities', () => {
    assert.equal(verifyServerCertificate([], expecting('127.0.0.1'))?.facts.reason, 'malformed');
    const sent = [parse(issueCertificate(serverShape, root)), parse(root)];
    assert.equal(
      verifyServerCertificate(sent, { ...expecting('127.0.0.1'), ca: undefined })?.code,
      'tls.unknownAuthority',
    );
  });

  it("checks no signature with a key that is outside of Go's limits", () => {
    const rsa = (bits: number, e: string) =>
      createPublicKey({ format: 'jwk', key: { kty: 'RSA', n: Buffer.alloc(bits / 8, 0xff).toString('base64url'), e } });
    const publicKeys = {
      'too short': rsa(512, 'AQAB'),
      'too long': rsa(8200, 'AQAB'),
      'large exponent': rsa(2048, 'AQAAAAE'),
      'even exponent': rsa(2048, 'AQAA'),
      'other curve': generateKeyPairSync('ec', { namedCurve: 'secp256k1' }).publicKey,
    };
    for (const [title, publicKey] of Object.entries(publicKeys)) {
      const key = { publicKey, privateKey: root.keys.privateKey };
      const middle = issueCertificate({ ...authorityShape, commonName: 'middle', key }, root);
      const chains = [[issueCertificate(serverShape, middle), middle], [issueCertificate({ ...serverShape, key })]];
      for (const sent of chains.map(chain => chain.map(parse))) {
        let checks = 0;
        Object.assign(sent[0] ?? {}, { verify: () => ++checks < 0 });
        assert.deepEqual(
          [verifyServerCertificate(sent, expecting('127.0.0.1'))?.facts.reason, checks],
          ['weakKey', 0],
          title,
        );
      }
    }
  });

  it('ends for certificates that all sign each other', () => {
    const twins = Array.from({ length: 19 }, () =>
      issueCertificate({ ...authorityShape, commonName: 'root', key: root.keys }),
    );
    const sent = [issueCertificate(serverShape, root), ...twins].map(parse);
    const stranger = issueCertificate({ ...authorityShape, commonName: 'stranger' });
    assert.equal(verifyServerCertificate(sent, expecting('127.0.0.1', stranger))?.code, 'tls.unknownAuthority');
  });

  it('trusts no certificate in which a bit has changed, and never throws', () => {
    const { raw } = parse(issueCertificate(serverShape, root));
    const random = seededRandom(1);
    for (let at = 0; at < raw.length; at++) {
      const changed = Buffer.from(raw);
      changed.writeUInt8(raw.readUInt8(at) ^ (1 << random.below(8)), at);
      let certificate: X509Certificate;
      try {
        certificate = new X509Certificate(changed);
      } catch {
        // The handshake would have failed.
        continue;
      }
      // The library writes some malformed bytes back in their proper form.
      if (!certificate.raw.equals(raw)) {
        assert.ok(verifyServerCertificate([certificate], expecting('127.0.0.1')), `Byte ${at}`);
      }
    }
  });
});
