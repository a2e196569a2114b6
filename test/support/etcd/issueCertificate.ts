/**
 * Signs certificates of any shape with node:crypto: a machine with nothing but Node has no `openssl` command, and a
 * fresh elliptic-curve certificate takes a millisecond this way. Format: RFC 5280.
 */

import { constants, createHash, generateKeyPairSync, type KeyObject, randomBytes, sign } from 'node:crypto';
import { isIP } from 'node:net';
import { presentItems } from '#core/base/collections';
import { contextTag, der, derObjectIdentifier, derSequence, derTag, derTime, derTrue } from './derWriter';

export type KeyType = 'P-256' | 'P-384' | 'P-521' | 'Ed25519' | 'RSA-1024' | 'RSA-2048';

/** The numbers of the bits (RFC 5280, 4.2.1.3). */
const keyUsageBits = { digitalSignature: 0, keyEncipherment: 2, dataEncipherment: 3, keyCertSign: 5, cRLSign: 6 };
const purposeIdentifiers = {
  serverAuth: '1.3.6.1.5.5.7.3.1',
  clientAuth: '1.3.6.1.5.5.7.3.2',
  codeSigning: '1.3.6.1.5.5.7.3.3',
  any: '2.5.29.37.0',
};

export type KeyUsage = keyof typeof keyUsageBits;
export type Purpose = keyof typeof purposeIdentifiers;

/** A certificate has an extension only if its field is given. */
export interface CertificateShape {
  readonly commonName: string;
  /** A type for a new key, or an existing key. Defaults to P-256. */
  readonly key?: KeyType | KeyPair;
  /** Version 1 has no extensions. */
  readonly version?: 1 | 3;
  readonly serial?: Buffer;
  readonly notBefore?: Date;
  readonly notAfter?: Date;
  /** With which the issuer signs. `pss` requires an issuer with an RSA key. */
  readonly signature?: 'sha1' | 'sha256' | 'sha512' | 'pss';
  readonly basicConstraints?: { readonly isAuthority: boolean; readonly pathLength?: number } | undefined;
  readonly keyUsage?: readonly KeyUsage[] | undefined;
  readonly purposes?: readonly Purpose[] | undefined;
  /** DNS names and IP addresses. */
  readonly hosts?: readonly string[] | undefined;
  /** Defaults to the hash of the key. */
  readonly keyIdentifier?: Buffer;
  readonly extensions?: readonly Buffer[];
}

interface KeyPair {
  readonly publicKey: KeyObject;
  readonly privateKey: KeyObject;
}

export interface Issued {
  readonly commonName: string;
  readonly keys: KeyPair;
  readonly keyIdentifier: Buffer;
  /** In PEM. */
  readonly certificate: string;
  /** In PEM. */
  readonly key: string;
}

const day = 24 * 60 * 60 * 1000;

/** Returns the dates of a certificate, in days from now. */
export function validDays(from: number, to: number): Pick<CertificateShape, 'notBefore' | 'notAfter'> {
  return { notBefore: new Date(Date.now() + from * day), notAfter: new Date(Date.now() + to * day) };
}

export const authorityShape = {
  basicConstraints: { isAuthority: true },
  keyUsage: ['keyCertSign', 'cRLSign'],
} as const;

/** etcd's own gateway dials its server with the server's certificate, so that has both purposes. */
export const serverShape = {
  commonName: 'server',
  basicConstraints: { isAuthority: false },
  keyUsage: ['digitalSignature'],
  purposes: ['serverAuth', 'clientAuth'],
  hosts: ['localhost', '127.0.0.1', '127.0.0.2', '::1'],
} as const;

export const clientShape = {
  ...serverShape,
  commonName: 'client',
  purposes: ['clientAuth'],
  hosts: undefined,
} as const;

/** @param issuer Omitted for a self-signed certificate. */
export function issueCertificate(shape: CertificateShape, issuer?: Issued): Issued {
  const keys = typeof shape.key === 'object' ? shape.key : generateKeys(shape.key ?? 'P-256');
  const publicKey = keys.publicKey.export({ type: 'spki', format: 'der' });
  const keyIdentifier = shape.keyIdentifier ?? createHash('sha1').update(publicKey).digest();
  const self = { commonName: shape.commonName, keys, keyIdentifier };
  const signer = issuer ?? self;
  const algorithm = chooseAlgorithm(signer.keys.privateKey, shape.signature ?? 'sha256');
  const hasExtensions = shape.version !== 1;
  const extensions = derSequence(...listExtensions(shape, keyIdentifier, signer.keyIdentifier));
  const toBeSigned = derSequence(
    ...presentItems([
      hasExtensions && der(contextTag(0, true), derInteger(2)),
      // A leading byte below 0x80 keeps the number positive, one above 0 keeps it minimal.
      der(derTag.integer, shape.serial ?? Buffer.concat([Buffer.from([0x41]), randomBytes(15)])),
      algorithm.identifier,
      derName(signer.commonName),
      derSequence(
        derTime(shape.notBefore ?? new Date(Date.now() - day)),
        derTime(shape.notAfter ?? new Date(Date.now() + 30 * day)),
      ),
      derName(shape.commonName),
      publicKey,
      hasExtensions && der(contextTag(3, true), extensions),
    ]),
  );
  const signature = der(derTag.bitString, Buffer.from([0]), algorithm.sign(toBeSigned));
  const base64 = derSequence(toBeSigned, algorithm.identifier, signature).toString('base64');
  return {
    ...self,
    certificate: `-----BEGIN CERTIFICATE-----\n${base64.replace(/.{1,64}/g, '$&\n')}-----END CERTIFICATE-----\n`,
    key: keys.privateKey.export({ type: 'pkcs8', format: 'pem' }) as string,
  };
}

/** Returns a certificate revocation list in DER (RFC 5280, 5.1). */
export function revocationList(issuer: Issued, serial: Buffer): Buffer {
  const algorithm = chooseAlgorithm(issuer.keys.privateKey, 'sha256');
  const toBeSigned = derSequence(
    derInteger(1),
    algorithm.identifier,
    derName(issuer.commonName),
    derTime(new Date(Date.now() - day)),
    derTime(new Date(Date.now() + 30 * day)),
    derSequence(derSequence(der(derTag.integer, serial), derTime(new Date(Date.now() - day)))),
  );
  const signature = der(derTag.bitString, Buffer.from([0]), algorithm.sign(toBeSigned));
  return derSequence(toBeSigned, algorithm.identifier, signature);
}

export function generateKeys(type: KeyType): KeyPair {
  if (type === 'Ed25519') {
    return generateKeyPairSync('ed25519');
  }
  if (type.startsWith('RSA-')) {
    return generateKeyPairSync('rsa', { modulusLength: Number(type.slice('RSA-'.length)) });
  }
  return generateKeyPairSync('ec', { namedCurve: type });
}

const ecdsaIdentifiers = { sha1: '1.2.840.10045.4.1', sha256: '1.2.840.10045.4.3.2', sha512: '1.2.840.10045.4.3.4' };
const rsaIdentifiers = {
  sha1: '1.2.840.113549.1.1.5',
  sha256: '1.2.840.113549.1.1.11',
  sha512: '1.2.840.113549.1.1.13',
};
const derNull = Buffer.from([0x05, 0x00]);

/** RFC 4055, RFC 5758 and RFC 8410. */
function chooseAlgorithm(key: KeyObject, signature: NonNullable<CertificateShape['signature']>) {
  if (key.asymmetricKeyType === 'ed25519') {
    return {
      identifier: derSequence(derObjectIdentifier('1.3.101.112')),
      sign: (data: Buffer) => sign(null, data, key),
    };
  }
  if (signature === 'pss') {
    const sha256 = derSequence(derObjectIdentifier('2.16.840.1.101.3.4.2.1'), derNull);
    const parameters = derSequence(
      der(contextTag(0, true), sha256),
      der(contextTag(1, true), derSequence(derObjectIdentifier('1.2.840.113549.1.1.8'), sha256)),
      der(contextTag(2, true), derInteger(32)),
    );
    return {
      identifier: derSequence(derObjectIdentifier('1.2.840.113549.1.1.10'), parameters),
      sign: (data: Buffer) => sign('sha256', data, { key, padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: 32 }),
    };
  }
  const identifier =
    key.asymmetricKeyType === 'rsa'
      ? derSequence(derObjectIdentifier(rsaIdentifiers[signature]), derNull)
      : derSequence(derObjectIdentifier(ecdsaIdentifiers[signature]));
  return { identifier, sign: (data: Buffer) => sign(signature, data, key) };
}

function listExtensions(shape: CertificateShape, keyIdentifier: Buffer, issuerKeyIdentifier: Buffer): Buffer[] {
  const { basicConstraints, keyUsage, purposes, hosts } = shape;
  const extensions = [
    extension('2.5.29.14', der(derTag.octetString, keyIdentifier)),
    extension('2.5.29.35', derSequence(der(contextTag(0), issuerKeyIdentifier))),
    ...(shape.extensions ?? []),
  ];
  if (basicConstraints) {
    const { isAuthority, pathLength } = basicConstraints;
    const fields = presentItems([isAuthority && derTrue(), pathLength !== undefined && derInteger(pathLength)]);
    extensions.push(extension('2.5.29.19', derSequence(...fields), true));
  }
  if (keyUsage) {
    const numbers = keyUsage.map(usage => keyUsageBits[usage]);
    const bits = numbers.reduce((byte, number) => byte | (0x80 >> number), 0);
    // The first byte counts the unused bits.
    extensions.push(extension('2.5.29.15', der(derTag.bitString, Buffer.from([7 - Math.max(...numbers), bits])), true));
  }
  if (purposes) {
    const identifiers = purposes.map(purpose => derObjectIdentifier(purposeIdentifiers[purpose]));
    extensions.push(extension('2.5.29.37', derSequence(...identifiers)));
  }
  if (hosts) {
    extensions.push(extension('2.5.29.17', derSequence(...hosts.map(generalName))));
  }
  return extensions;
}

export function extension(identifier: string, value: Buffer, critical = false): Buffer {
  const flag = critical ? [derTrue()] : [];
  return derSequence(derObjectIdentifier(identifier), ...flag, der(derTag.octetString, value));
}

/** Returns the extension that restricts the DNS names that an authority can certify. */
export function nameConstraints(kind: 'permitted' | 'excluded', ...domains: readonly string[]): Buffer {
  const subtrees = domains.map(domain => derSequence(generalName(domain)));
  return extension('2.5.29.30', derSequence(der(contextTag(kind === 'permitted' ? 0 : 1, true), ...subtrees)), true);
}

/** @param number Below 128. */
function derInteger(number: number): Buffer {
  return der(derTag.integer, Buffer.from([number]));
}

function derName(commonName: string): Buffer {
  const attribute = derSequence(derObjectIdentifier('2.5.4.3'), der(derTag.utf8String, Buffer.from(commonName)));
  return derSequence(der(derTag.set, attribute));
}

function generalName(host: string): Buffer {
  return isIP(host) === 0 ? der(contextTag(2), Buffer.from(host)) : der(contextTag(7), addressBytes(host));
}

/** Only the loopback is written short here; other IPv6 addresses have all their groups. */
function addressBytes(address: string): Buffer {
  if (address === '::1') {
    return Buffer.from([...new Array<number>(15).fill(0), 1]);
  }
  return isIP(address) === 4
    ? Buffer.from(address.split('.').map(Number))
    : Buffer.from(address.replaceAll(':', ''), 'hex');
}
