import { X509Certificate } from 'node:crypto';
import type { ErrorFacts } from '../../../base/errors';
import { listIssuers } from '../../certificates';
import { certificateBlocks } from '../tlsMaterial';
import { describeCertificate } from './certificateDetails';
import { readCertificateFields } from './certificateFields';

/**
 * Returns what a client certificate shows about the reason for its rejection: the facts `issuer` and, if they apply,
 * `expiredAt`, `validFrom` (if that is in the future) and `reason` (`notForClients`, `weakSignature`, `malformed`).
 * If only a CA in the same file has a flaw, `issuer` is that CA, and `reason` is `issuerNotForClients`, `issuerExpired`
 * or `issuerCannotSign`.
 *
 * @param pem A file that `checkTlsMaterial` has accepted.
 */
export function findClientFlaws(pem: Buffer): ErrorFacts {
  const certificate = new X509Certificate(pem);
  const { issuer, validFrom, validTo } = describeCertificate(certificate);
  const flaws = {
    expiredAt: validTo < Date.now() ? certificate.validTo : undefined,
    validFrom: validFrom > Date.now() ? certificate.validFrom : undefined,
    reason: findFlaw(certificate),
  };
  const others = certificateBlocks(pem.toString('latin1')).map(block => new X509Certificate(block));
  const flawed = listIssuers(certificate, others).find(findIssuerFlaw);
  if (flawed && !Object.values(flaws).some(Boolean)) {
    return { issuer: describeCertificate(flawed).subject, reason: findIssuerFlaw(flawed) };
  }
  return { issuer, ...flaws };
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

/** Go requires the usage of every certificate in the chain (crypto/x509, `checkChainForKeyUsage`). */
function findIssuerFlaw(issuer: X509Certificate): string | undefined {
  if (findFlaw(issuer) === 'notForClients') {
    return 'issuerNotForClients';
  }
  if (describeCertificate(issuer).validTo < Date.now()) {
    return 'issuerExpired';
  }
  // A root of version 1 has no extensions, and can still sign.
  return issuer.ca || issuer.subject === issuer.issuer ? undefined : 'issuerCannotSign';
}
