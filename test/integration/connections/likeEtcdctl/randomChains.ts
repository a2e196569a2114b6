import {
  authorityShape,
  type CertificateShape,
  type Issued,
  issueCertificate,
  nameConstraints,
  serverShape,
  validDays,
} from '#test/support/etcd/issueCertificate';
import type { SeededRandom } from '#test/support/seededRandom';
import type { ServerChain } from './serverCertificates';

/** Each can be harmless or fatal, depending on the place of its certificate in the chain. */
const variations: readonly Partial<CertificateShape>[] = [
  { key: 'P-384' },
  { key: 'Ed25519' },
  { signature: 'sha1' },
  { signature: 'sha512' },
  { version: 1 },
  validDays(-20, -10),
  validDays(10, 20),
  { basicConstraints: undefined },
  { basicConstraints: { isAuthority: false } },
  { basicConstraints: { isAuthority: true } },
  { basicConstraints: { isAuthority: true, pathLength: 0 } },
  { basicConstraints: { isAuthority: true, pathLength: 1 } },
  { keyUsage: undefined },
  { keyUsage: ['digitalSignature'] },
  { keyUsage: ['digitalSignature', 'keyCertSign'] },
  { purposes: undefined },
  { purposes: ['any'] },
  { purposes: ['clientAuth'] },
  { purposes: ['serverAuth'] },
  { hosts: ['127.0.0.1', 'etcd.corp.test'] },
  { hosts: ['127.0.0.1', '*.corp.test'] },
  { hosts: ['other.test'] },
  { keyIdentifier: Buffer.alloc(20, 1) },
  { commonName: 'same name' },
  { extensions: [nameConstraints('permitted', 'corp.test', 'localhost')] },
  { extensions: [nameConstraints('permitted', '.etcd.corp.test')] },
  { extensions: [nameConstraints('excluded', 'corp.test')] },
];

/**
 * Returns a chain of up to four levels with a few variations. Some CAs have a twin with the same name, and with the
 * same key or a different one, as after a renewal or in a forgery.
 */
export function makeRandomChain(random: SeededRandom): ServerChain {
  const isOneIn = (count: number) => random.below(count) === 0;
  const vary = (shape: CertificateShape): CertificateShape =>
    isOneIn(4) ? shape : { ...shape, ...random.pick(variations) };
  const authorities: Issued[] = [];
  let issuer: Issued | undefined;
  for (let level = random.below(4); level > 0; level--) {
    const authority = issueCertificate(vary({ ...authorityShape, commonName: `level ${level}` }), issuer);
    authorities.push(authority);
    if (isOneIn(3)) {
      const twin = {
        ...authorityShape,
        commonName: authority.commonName,
        key: isOneIn(2) ? authority.keys : undefined,
      };
      authorities.push(issueCertificate(vary(twin), isOneIn(2) ? issuer : undefined));
    }
    issuer = authority;
  }
  const server = issueCertificate(vary(serverShape), issuer);
  const candidates = isOneIn(5) || !issuer ? [server, ...authorities] : authorities;
  return {
    sent: [server, ...authorities.filter(() => !isOneIn(5)).reverse()],
    trusted: [random.pick(candidates), ...candidates.filter(() => isOneIn(4))],
  };
}
