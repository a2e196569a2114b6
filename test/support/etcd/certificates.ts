/** Certificates for test servers and their clients. */
import { randomBytes } from 'node:crypto';
import {
  authorityShape,
  type CertificateShape,
  clientShape,
  issueCertificate,
  serverShape,
  validDays,
} from './issueCertificate';

/** Both in PEM. */
export interface CertificateAndKey {
  readonly certificate: string;
  readonly key: string;
}

export interface TestCertificates {
  /** The authority's certificate in PEM. */
  readonly ca: string;
  readonly server: CertificateAndKey;
  /** Common name `client`. */
  readonly client: CertificateAndKey;
  /** The client's key again, encrypted with {@link passphrase}. */
  readonly encryptedClientKey: string;
  readonly passphrase: string;
  /** Valid for five more days; {@link server} is for thirty. */
  readonly expiringServer: CertificateAndKey;
  readonly expiredServer: CertificateAndKey;
  readonly futureServer: CertificateAndKey;
  /** Valid, but for `elsewhere.example` and 192.0.2.1 only. */
  readonly wrongHostServer: CertificateAndKey;
  readonly expiredClient: CertificateAndKey;
  /** Valid, but not for client authentication. */
  readonly serverOnly: CertificateAndKey;
  /** An authority that signed none of the above, and a client of its own. */
  readonly otherCa: string;
  readonly otherClient: CertificateAndKey;
}

/**
 * A fresh authority and everything it signed; keys are on the P-256 curve. Server certificates name localhost,
 * 127.0.0.1, 127.0.0.2 and ::1.
 */
export function makeCertificates(): TestCertificates {
  const authority = issueCertificate({ ...authorityShape, commonName: 'etcdscope test CA' });
  const other = issueCertificate({ ...authorityShape, commonName: 'etcdscope other CA' });
  const issue = (shape: CertificateShape, issuer = authority) => pemPair(issueCertificate(shape, issuer));
  const passphrase = `passphrase-${randomBytes(4).toString('hex')}`;
  const client = issueCertificate(clientShape, authority);
  return {
    ca: authority.certificate,
    server: issue(serverShape),
    client: pemPair(client),
    encryptedClientKey: client.keys.privateKey.export({
      type: 'pkcs8',
      format: 'pem',
      cipher: 'aes-256-cbc',
      passphrase,
    }) as string,
    passphrase,
    expiringServer: issue({ ...serverShape, commonName: 'expiring', ...validDays(-1, 5) }),
    expiredServer: issue({ ...serverShape, commonName: 'expired', ...validDays(-20, -10) }),
    futureServer: issue({ ...serverShape, commonName: 'future', ...validDays(10, 20) }),
    wrongHostServer: issue({ ...serverShape, commonName: 'elsewhere', hosts: ['elsewhere.example', '192.0.2.1'] }),
    expiredClient: issue({ ...clientShape, ...validDays(-20, -10) }),
    serverOnly: issue({ ...serverShape, purposes: ['serverAuth'] }),
    otherCa: other.certificate,
    otherClient: issue(clientShape, other),
  };
}

function pemPair({ certificate, key }: CertificateAndKey): CertificateAndKey {
  return { certificate, key };
}
