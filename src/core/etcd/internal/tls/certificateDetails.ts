import type { X509Certificate } from 'node:crypto';
import type { CertificateDetails } from '../../certificates';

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
