import { X509Certificate } from 'node:crypto';
import type { ErrorFacts } from '../../../base/errors';
import { describeCertificate } from './certificateDetails';
import { readCertificateFields } from './certificateFields';

/**
 * Returns what a client certificate shows about the reason for its rejection: the facts `issuer` and, if they apply,
 * `expiredAt`, `validFrom` (if that is in the future) and `reason` (`notForClients`, `weakSignature`, `malformed`).
 *
 * @param pem A file that `checkTlsMaterial` has accepted.
 */
export function findClientFlaws(pem: Buffer): ErrorFacts {
  const certificate = new X509Certificate(pem);
  const { issuer, validFrom, validTo } = describeCertificate(certificate);
  return {
    issuer,
    expiredAt: validTo < Date.now() ? certificate.validTo : undefined,
    validFrom: validFrom > Date.now() ? certificate.validFrom : undefined,
    reason: findFlaw(certificate),
  };
}

function findFlaw(certificate: X509Certificate): string | undefined {
  try {
    const { isForClients, hasStrongSignature } = readCertificateFields(certificate.raw);
    if (!isForClients) {
      return 'notForClients';
    }
    return hasStrongSignature ? undefined : 'weakSignature';
  } catch {
    return 'malformed';
  }
}
