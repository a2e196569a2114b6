/** What is known about an X.509 certificate, and whether its signature is valid. */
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

/** The certificate at a peer URL. It is not verified, because peers often have a separate authority. */
export interface PeerCertificate extends CertificateDetails {
  /** False if it lacks the host of that URL. */
  readonly hasHost: boolean;
}

/** The fact `reason` of `tls.invalidCertificate`. */
export type CertificateFlaw =
  | 'malformed'
  | 'negativeSerial'
  | 'criticalExtension'
  | 'weakSignature'
  | 'weakKey'
  | 'tooManyCertificates'
  | 'notForServers'
  | 'notAuthority'
  | 'cannotSign'
  | 'pathLength'
  | 'nameConstraints'
  | 'policyConstraints'
  | 'authorityExpired'
  | 'authorityNotYetValid';

/** Returns true if the key of the issuer has signed the certificate. */
export function hasValidSignature(certificate: X509Certificate, issuer: X509Certificate): boolean {
  try {
    return certificate.verify(issuer.publicKey);
  } catch {
    // The library does not know the type of the key.
    return false;
  }
}

/** Real chains have up to three. Each step verifies signatures. */
const maxIssuers = 5;

/** Returns the candidates that have signed a certificate, directly or through each other, the nearest first. */
export function listIssuers(
  certificate: X509Certificate,
  candidates: readonly X509Certificate[],
): readonly X509Certificate[] {
  const issuers: X509Certificate[] = [];
  let signed = certificate;
  while (issuers.length < maxIssuers && signed.subject !== signed.issuer) {
    const issuer = candidates.find(each => each.subject === signed.issuer && hasValidSignature(signed, each));
    if (!issuer) {
      break;
    }
    issuers.push(issuer);
    signed = issuer;
  }
  return issuers;
}
