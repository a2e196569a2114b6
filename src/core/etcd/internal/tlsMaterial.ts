/** Checks the configured certificates and keys before any connection is opened. */

import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { EtcdscopeError } from '../../base/errors';
import { decodeTextFile } from '../../base/textFile';
import type { TlsOptions } from '../tlsOptions';

/** TLS material for gRPC and node:tls, with a decrypted key. */
export interface TlsMaterial {
  readonly ca?: Buffer;
  /** True if `ca` has the authorities of the system, which also certify servers outside the cluster. */
  readonly isSystemCa?: boolean;
  readonly certificate?: Buffer;
  readonly key?: Buffer;
  readonly serverName?: string;
}

/** In bytes. A bundle of all public authorities has about 250 KB. */
export const maxPemBytes = 4 * 1024 * 1024;

/**
 * Checks TLS options and decrypts the key.
 * @throws {EtcdscopeError} `tls.badCertificateFile` with facts `field` (`ca`, `certificate`, `key`) and `reason`
 * (`noCertificate`, `noKey`, `unreadable`, `missing`, `tooLarge`, `weak`); `tls.badPassphrase` with fact `missing`,
 * true if no passphrase was given; `tls.keyMismatch` with fact `subject`, and `reason` `order` if a later certificate
 * of the file matches.
 */
export function checkTlsMaterial(options: TlsOptions): TlsMaterial {
  const ca = options.ca === undefined ? undefined : pem(options.ca, 'ca');
  if (ca) {
    readCertificates(ca, 'ca');
  }
  const serverName = options.serverName || undefined;
  const base = { ...(ca && { ca }), ...(serverName && { serverName }) };
  if (options.certificate === undefined && options.key === undefined) {
    return base;
  }
  if (options.certificate === undefined || options.key === undefined) {
    const field = options.key === undefined ? 'key' : 'certificate';
    throw new EtcdscopeError('tls.badCertificateFile', { field, reason: 'missing' });
  }
  const certificate = pem(options.certificate, 'certificate');
  const [own, ...others] = readCertificates(certificate, 'certificate');
  const key = readKey(pem(options.key, 'key'), options.passphrase);
  if (!own.checkPrivateKey(key)) {
    const reason = others.some(other => other.checkPrivateKey(key)) ? 'order' : undefined;
    throw new EtcdscopeError('tls.keyMismatch', { subject: oneLine(own.subject), reason });
  }
  const decrypted = Buffer.from(key.export({ type: 'pkcs8', format: 'pem' }) as string);
  checkUsable(certificate, decrypted);
  return { ...base, certificate, key: decrypted };
}

/** OpenSSL refuses short keys and old signatures, with limits that depend on the release of Node. */
function checkUsable(cert: Buffer, key: Buffer): void {
  try {
    createSecureContext({ cert, key, ca: [] });
  } catch (cause) {
    const isWeak = /TOO_(WEAK|SMALL)/.test((cause as NodeJS.ErrnoException).code ?? '');
    const facts = { field: 'certificate', reason: isWeak ? 'weak' : 'unreadable' };
    throw new EtcdscopeError('tls.badCertificateFile', facts, { cause });
  }
}

function pem(given: Uint8Array | string, field: string): Buffer {
  const bytes = Buffer.from(given);
  if (bytes.length > maxPemBytes) {
    throw new EtcdscopeError('tls.badCertificateFile', { field, reason: 'tooLarge' });
  }
  // The comments around the blocks can be in any encoding.
  return pemFromDer(bytes) ?? Buffer.from(decodeTextFile(bytes, { isLossy: true }));
}

/** The first byte of each certificate and key in DER (ITU-T X.690). */
const derSequence = 0x30;

/** Returns undefined if the bytes are neither a certificate nor an unencrypted key in DER. */
function pemFromDer(der: Buffer): Buffer | undefined {
  // A file in PEM can begin with the digit 0, which is the same byte.
  if (der[0] !== derSequence || der.includes('-----BEGIN')) {
    return undefined;
  }
  const asKeys = (['pkcs8', 'pkcs1', 'sec1'] as const).map(
    type => () => createPrivateKey({ key: der, format: 'der', type }).export({ type: 'pkcs8', format: 'pem' }),
  );
  for (const convert of [() => new X509Certificate(der).toString(), ...asKeys]) {
    try {
      return Buffer.from(convert());
    } catch {
      // The next form may fit.
    }
  }
  return undefined;
}

/** Returns each certificate of a PEM text. */
export function certificateBlocks(text: string): readonly string[] {
  return text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
}

/** Checks all certificates of a PEM file and returns them. */
function readCertificates(bytes: Buffer, field: string): readonly [X509Certificate, ...X509Certificate[]] {
  const [first, ...others] = certificateBlocks(bytes.toString('latin1'));
  if (first === undefined) {
    throw new EtcdscopeError('tls.badCertificateFile', { field, reason: 'noCertificate' });
  }
  try {
    return [new X509Certificate(first), ...others.map(block => new X509Certificate(block))];
  } catch (cause) {
    throw new EtcdscopeError('tls.badCertificateFile', { field, reason: 'unreadable' }, { cause });
  }
}

/** Decrypts the key, because gRPC accepts no passphrase. */
function readKey(bytes: Buffer, passphrase: string | undefined): KeyObject {
  const text = bytes.toString('latin1');
  if (!/-----BEGIN [A-Z ]*PRIVATE KEY-----/.test(text)) {
    throw new EtcdscopeError('tls.badCertificateFile', { field: 'key', reason: 'noKey' });
  }
  // PKCS#8 names the encryption in the label, OpenSSL's older format in a header (RFC 1421, Proc-Type).
  const isEncrypted = /BEGIN ENCRYPTED PRIVATE KEY|Proc-Type: 4,ENCRYPTED/.test(text);
  if (isEncrypted && !passphrase) {
    throw new EtcdscopeError('tls.badPassphrase', { field: 'key', missing: true });
  }
  try {
    return createPrivateKey({ key: bytes, format: 'pem', ...(isEncrypted && { passphrase }) });
  } catch (cause) {
    if (isEncrypted) {
      throw new EtcdscopeError('tls.badPassphrase', { field: 'key', missing: false }, { cause });
    }
    throw new EtcdscopeError('tls.badCertificateFile', { field: 'key', reason: 'unreadable' }, { cause });
  }
}

function oneLine(text: string): string {
  return text.replace(/\s+/g, ' ').slice(0, 200);
}
