import type { X509Certificate } from 'node:crypto';

/** The details of a certificate. Those of a server are untrusted text unless it has been verified. */
export interface CertificateDetails {
  /** The common name, or the whole subject if there is none. */
  readonly subject: string;
  readonly issuer: string;
  /** In milliseconds since 1970. */
  readonly validFrom: number;
  readonly validTo: number;
  /** For example `DNS:localhost` and `IP Address:127.0.0.1`. */
  readonly names: readonly string[];
}

const maxNames = 100;
const maxCharacters = 200;

export function describeCertificate(certificate: X509Certificate): CertificateDetails {
  return {
    subject: commonName(certificate.subject),
    issuer: commonName(certificate.issuer),
    validFrom: Date.parse(certificate.validFrom),
    validTo: Date.parse(certificate.validTo),
    names: (certificate.subjectAltName ?? '')
      .split(', ')
      .filter(Boolean)
      .slice(0, maxNames)
      .map(name => name.slice(0, maxCharacters)),
  };
}

/** Node formats a name as lines such as `CN=…`. */
function commonName(name: string | undefined): string {
  const text = name ?? '';
  return (/^CN=(.*)$/m.exec(text)?.[1] ?? text.replaceAll('\n', ', ')).slice(0, maxCharacters);
}
