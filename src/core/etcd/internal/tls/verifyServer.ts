/**
 * Verifies the certificate of a server by the rules of Go, which etcdctl and the API server follow (golang/go,
 * src/crypto/x509/verify.go).
 *
 * The TLS library still runs the handshake and checks each signature, but it cannot judge the chain. OpenSSL in Node
 * and BoringSSL in the desktop editor each reject chains that Go accepts, and accept some that Go rejects. Node also
 * reports only the last of several errors.
 */

import { X509Certificate } from 'node:crypto';
import { getOrCreate } from '../../../base/collections';
import { EtcdscopeError } from '../../../base/errors';
import { type CertificateDetails, type CertificateFlaw, hasValidSignature } from '../../certificates';
import { certificateBlocks } from '../tlsMaterial';
import { describeCertificate } from './certificateDetails';
import { type CertificateFields, readCertificateFields } from './certificateFields';
import { arePermitted, isValidForHost } from './certificateNames';

export interface ExpectedServer {
  /** For the facts of an error. */
  readonly endpoint: string;
  /** The name or address that the certificate must contain. */
  readonly host: string;
  /**
   * In PEM format. Each of these certificates is trusted, whether it is a root, an intermediate CA or that of the
   * server.
   */
  readonly ca: Buffer | undefined;
  readonly isSystemCa?: boolean | undefined;
}

interface Certificate extends CertificateFields {
  readonly x509: X509Certificate;
  readonly hasUsableKey: boolean;
}

/** From the certificate of the server to a trusted one. Each is signed by the next. */
type Chain = readonly [Certificate, ...Certificate[]];

/** Go's limit. It bounds the work that a hostile server can cause. */
const maxSignatureChecks = 100;
/** Go has no such limit, only one for the size of the message. Further certificates are not used. */
export const maxSentCertificates = 20;
/**
 * Go's limits (src/crypto/tls/handshake_client.go and src/crypto/rsa). Larger numbers make a signature slow to check.
 */
const minRsaBits = 1024;
const maxRsaBits = 8192;
const maxRsaExponent = 2n ** 31n - 1n;
const knownCurves: readonly unknown[] = ['secp224r1', 'prime256v1', 'secp384r1', 'secp521r1'];

/**
 * Returns the reason why a server must not be trusted, or undefined if it can be.
 *
 * @param sent The certificates of the handshake, with that of the server first. To say that there are too many,
 * one more than {@link maxSentCertificates} is enough.
 * @returns `tls.unknownAuthority` (fact `reason`: `selfSigned`, `sameName`, `unknownIssuer`; `field`: `ca` if one was
 * given), `tls.invalidCertificate` (`reason`: a {@link CertificateFlaw}), `tls.wrongHost`, `tls.expired` or
 * `tls.notYetValid`. The last two mean that everything else is in order.
 */
export function verifyServerCertificate(
  sent: readonly X509Certificate[],
  expected: ExpectedServer,
): EtcdscopeError | undefined {
  const { endpoint } = expected;
  const certificates = sent.slice(0, maxSentCertificates).map(readIfWellFormed);
  const [server, ...intermediates] = certificates.filter(certificate => certificate !== undefined);
  if (!server || certificates.includes(undefined)) {
    const malformed = sent[certificates.indexOf(undefined)];
    return new EtcdscopeError('tls.invalidCertificate', {
      endpoint,
      reason: 'malformed',
      ...(malformed && toFacts(malformed)),
    });
  }
  const authorities = new Authorities(expected.ca);
  let firstProblem: EtcdscopeError | undefined;
  for (const chain of findChains(server, intermediates, authorities)) {
    const problem = findChainProblem(chain, endpoint);
    if (!problem) {
      return findServerProblem(server, expected);
    }
    firstProblem ??= problem;
  }
  if (firstProblem) {
    return firstProblem;
  }
  if (sent.length > maxSentCertificates) {
    const facts = { endpoint, reason: 'tooManyCertificates', limit: maxSentCertificates };
    return new EtcdscopeError('tls.invalidCertificate', facts);
  }
  const unusable = findUnusableIssuer(server, intermediates, authorities);
  if (unusable) {
    return new EtcdscopeError('tls.invalidCertificate', { endpoint, reason: 'weakKey', ...toFacts(unusable.x509) });
  }
  const belowMalformed = [server, ...intermediates].find(({ issuer }) => authorities.hasMalformed(issuer));
  if (belowMalformed) {
    const subject = describeCertificate(belowMalformed.x509).issuer;
    return new EtcdscopeError('tls.invalidCertificate', { endpoint, reason: 'malformed', subject });
  }
  return explainUnknownAuthority(server, intermediates, authorities, expected);
}

/** Returns a certificate that is named as an issuer, but whose key was not allowed to check a signature. */
function findUnusableIssuer(
  server: Certificate,
  intermediates: readonly Certificate[],
  authorities: Authorities,
): Certificate | undefined {
  const sent = [server, ...intermediates];
  return sent
    .flatMap(({ issuer }) => [...authorities.withSubject(issuer), ...sent.filter(each => each.subject.equals(issuer))])
    .find(({ hasUsableKey }) => !hasUsableKey);
}

/** The key is judged before its first use, because a hostile one can take a long time to check a signature. */
function isSignedBy(certificate: Certificate, issuer: Certificate): boolean {
  return issuer.hasUsableKey && hasValidSignature(certificate.x509, issuer.x509);
}

function readIfWellFormed(x509: X509Certificate): Certificate | undefined {
  try {
    return { ...readCertificateFields(x509.raw), x509, hasUsableKey: isKeyUsable(x509) };
  } catch {
    return undefined;
  }
}

/**
 * The trusted certificates. Parsing all those of a system would block the process for about 100 ms, so they are
 * searched as bytes.
 */
class Authorities {
  private readonly all: readonly Buffer[];
  private readonly bySubject = new Map<string, readonly Certificate[]>();

  constructor(ca: Buffer | undefined) {
    this.all = certificateBlocks(ca?.toString('latin1') ?? '').map(decodeBlock);
  }

  contains({ x509: { raw } }: Certificate): boolean {
    return this.all.some(der => der.equals(raw));
  }

  /** Returns true if a certificate with this name is among them, but cannot be used. */
  hasMalformed(name: Buffer): boolean {
    return name.length > 0 && this.all.some(der => der.includes(name) && parseAuthority(der).length === 0);
  }

  withSubject(subject: Buffer): readonly Certificate[] {
    return getOrCreate(this.bySubject, subject.toString('latin1'), () =>
      this.all
        .filter(der => der.includes(subject))
        .flatMap(parseAuthority)
        .filter(authority => authority.subject.equals(subject)),
    );
  }
}

function decodeBlock(block: string): Buffer {
  return Buffer.from(block.replace(/-----[A-Z ]+-----/g, ''), 'base64');
}

function parseAuthority(der: Buffer): readonly Certificate[] {
  try {
    const x509 = new X509Certificate(der);
    return [{ ...readCertificateFields(der), x509, hasUsableKey: isKeyUsable(x509) }];
  } catch {
    // A malformed certificate vouches for nothing.
    return [];
  }
}

/** Yields each chain of signatures that ends in a trusted certificate. It checks nothing else. */
function* findChains(server: Certificate, sent: readonly Certificate[], authorities: Authorities): Generator<Chain> {
  if (authorities.contains(server)) {
    yield [server];
    return;
  }
  let signatureChecks = 0;
  const hasSigned = (issuer: Certificate, certificate: Certificate) =>
    ++signatureChecks <= maxSignatureChecks && isSignedBy(certificate, issuer);

  function* extend(chain: Chain, last: Certificate): Generator<Chain> {
    for (const authority of authorities.withSubject(last.issuer)) {
      if (hasSigned(authority, last)) {
        yield [...chain, authority];
      }
    }
    for (const candidate of sent) {
      if (candidate.subject.equals(last.issuer) && !chain.includes(candidate) && hasSigned(candidate, last)) {
        yield* extend([...chain, candidate], candidate);
      }
    }
  }
  yield* extend([server], server);
}

function findChainProblem(chain: Chain, endpoint: string): EtcdscopeError | undefined {
  // The trusted end comes first, so that only a real CA can make us compare its constraints with thousands of names.
  for (const [position, certificate] of [...chain.entries()].reverse()) {
    const isTrusted = position === chain.length - 1;
    const below = chain.slice(0, position);
    const reason = findOwnFlaw(certificate, isTrusted) ?? findIssuerFlaw(certificate, isTrusted, below);
    if (reason) {
      const facts = toFacts(certificate.x509);
      return new EtcdscopeError('tls.invalidCertificate', { endpoint, reason, ...facts });
    }
  }
  return undefined;
}

/** @param isTrusted True for the certificate from the CA file, whose own signature does not matter. */
function findOwnFlaw(certificate: Certificate, isTrusted: boolean): CertificateFlaw | undefined {
  if (certificate.hasNegativeSerial) {
    return 'negativeSerial';
  }
  if (certificate.hasUnknownCriticalExtension) {
    return 'criticalExtension';
  }
  if (!certificate.hasUsableKey) {
    return 'weakKey';
  }
  if (!certificate.isForServers) {
    return 'notForServers';
  }
  if (!isTrusted && !certificate.hasStrongSignature) {
    return 'weakSignature';
  }
  // Policies are not evaluated, so a chain that depends on them is refused.
  if (!isTrusted && certificate.constrainsPolicies) {
    return 'policyConstraints';
  }
  return undefined;
}

function isKeyUsable(x509: X509Certificate): boolean {
  try {
    const { asymmetricKeyType: type, asymmetricKeyDetails: details } = x509.publicKey;
    if (type === 'rsa') {
      const { modulusLength: bits = 0, publicExponent: exponent = 0n } = details ?? {};
      const isValidExponent = exponent > 1n && exponent <= maxRsaExponent && exponent % 2n === 1n;
      return bits >= minRsaBits && bits <= maxRsaBits && isValidExponent;
    }
    return type === 'ec' ? knownCurves.includes(details?.namedCurve) : type === 'ed25519';
  } catch {
    // The library does not know the type of the key.
    return false;
  }
}

/** @param below The certificates that it vouches for. Empty for that of the server. */
function findIssuerFlaw(
  issuer: Certificate,
  isTrusted: boolean,
  below: readonly Certificate[],
): CertificateFlaw | undefined {
  if (below.length === 0) {
    return undefined;
  }
  // Before version 3, a certificate could not say that it is a CA.
  const isOldRoot = isTrusted && !issuer.isVersion3;
  if (!issuer.isAuthority && !isOldRoot) {
    return 'notAuthority';
  }
  if (!issuer.canSignCertificates) {
    return 'cannotSign';
  }
  if (below.length - 1 > issuer.maxPathLength) {
    return 'pathLength';
  }
  if (!below.every(({ names }) => arePermitted(names, issuer))) {
    return 'nameConstraints';
  }
  const details = describeCertificate(issuer.x509);
  if (hasExpired(details)) {
    return 'authorityExpired';
  }
  return isNotYetValid(details) ? 'authorityNotYetValid' : undefined;
}

function findServerProblem(server: Certificate, { endpoint, host }: ExpectedServer): EtcdscopeError | undefined {
  const details = describeCertificate(server.x509);
  const facts = { endpoint, ...toFacts(server.x509) };
  if (!isValidForHost(server.names, host)) {
    return new EtcdscopeError('tls.wrongHost', { ...facts, host, names: details.names.join(', ').slice(0, 1000) });
  }
  if (hasExpired(details)) {
    return new EtcdscopeError('tls.expired', facts);
  }
  return isNotYetValid(details) ? new EtcdscopeError('tls.notYetValid', facts) : undefined;
}

function explainUnknownAuthority(
  server: Certificate,
  intermediates: readonly Certificate[],
  authorities: Authorities,
  { endpoint, ca, isSystemCa }: ExpectedServer,
): EtcdscopeError {
  const top = findTop(server, intermediates);
  const { subject } = describeCertificate(server.x509);
  const { issuer } = describeCertificate(top.x509);
  let reason = 'unknownIssuer';
  if (server.issuer.equals(server.subject) && isSignedBy(server, server)) {
    reason = 'selfSigned';
  } else if (authorities.withSubject(top.issuer).length > 0) {
    reason = 'sameName';
  }
  const field = ca && !isSystemCa ? 'ca' : undefined;
  return new EtcdscopeError('tls.unknownAuthority', { endpoint, reason, subject, issuer, field });
}

/** Follows the names up the chain that the server has sent. What is missing is the issuer of its last certificate. */
function findTop(certificate: Certificate, sent: readonly Certificate[]): Certificate {
  const issuer = sent.find(({ subject }) => subject.equals(certificate.issuer));
  return issuer
    ? findTop(
        issuer,
        sent.filter(other => other !== issuer),
      )
    : certificate;
}

/** A date that cannot be read fails both of these checks. */
function hasExpired({ validTo }: CertificateDetails): boolean {
  return !(Date.now() <= validTo);
}

function isNotYetValid({ validFrom }: CertificateDetails): boolean {
  return !(Date.now() >= validFrom);
}

function toFacts(x509: X509Certificate) {
  const { subject, issuer } = describeCertificate(x509);
  return { subject, issuer, validFrom: x509.validFrom, validTo: x509.validTo };
}
