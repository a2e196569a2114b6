/** The parts of a value that is encrypted at rest, and the ciphers of the local providers. */

import { type CipherGCMTypes, createCipheriv, createDecipheriv, createHmac, randomBytes } from 'node:crypto';
import { xsalsa20poly1305 } from '@noble/ciphers/salsa.js';
import { concatBytes } from '../base/bytes';
import type { AtRestNames } from '../kubernetes/atRestLabel';

// The envelope of a value that the API server encrypted before storing it (k8s.io/apiserver,
// pkg/storage/value/encrypt).

export interface EncryptedObject {
  readonly encryptedData: Uint8Array;
  /** The plugin's ID of the key that encrypted the data key. */
  readonly keyId: string;
  readonly encryptedDekSource: Uint8Array;
  /** One of {@link dekSourceTypes}, or a number from a newer API server. */
  readonly dekSourceType: number;
  /** Data that the plugin needs to decrypt, by name. */
  readonly annotations: ReadonlyMap<string, Uint8Array>;
}

/** The layout of an encrypted value. Positions are in bytes from the beginning of the value. */
export interface AtRestEnvelope extends AtRestNames {
  /** The position after the names. */
  readonly bodyStart: number;
  /** Contiguous from the first byte to the last, in order. */
  readonly parts: readonly EnvelopePart[];
  /** Only for kms v2, as far as it was readable. */
  readonly encryptedObject?: EncryptedObject;
  /** Why the API server would reject the value. */
  readonly problem?: EnvelopeProblem;
}

/** The meaning of a range of bytes in an encrypted value. */
export type EnvelopePartName =
  /** `k8s:enc:`, with which only encrypted values begin. */
  | 'prefix'
  | 'provider'
  | 'version'
  | 'keyName'
  /** The colon after each name. */
  | 'separator'
  | 'iv'
  | 'nonce'
  | 'tag'
  | 'ciphertext'
  /** Only for kms v1: the length of the encrypted key, in two bytes. */
  | 'dekLength'
  /** The data key, or the seed for data keys, as encrypted by the plugin. */
  | 'encryptedDek'
  /** Only for kms v1: nonce, ciphertext and tag, or IV and blocks from an older server. The length does not show which. */
  | 'encryptedData'
  /** Only for kms v2: the input from which the value's own key is derived. */
  | 'info'
  /** Only for kms v2: number, wire type and length of a field. */
  | 'fieldHeader'
  | 'keyId'
  | 'annotation'
  | 'dekSourceType'
  | 'unknownField'
  /** Bytes that could not be parsed: of an unknown provider, or after a problem. */
  | 'rest';

/** A half-open range of bytes [start, end) of the value. */
export interface EnvelopePart {
  readonly name: EnvelopePartName;
  readonly start: number;
  readonly end: number;
}

export type EnvelopeProblemCode =
  /** A colon is missing after the provider, the version or the key name. */
  | 'badPrefix'
  | 'badKeyName'
  /** Fewer bytes than the IV or nonce, the tag and one block require. */
  | 'shortBody'
  /** AES-CBC data whose last block has fewer than 16 bytes. */
  | 'partialBlock'
  /** A length that exceeds the end of the value. */
  | 'badLength'
  | 'badProtobuf'
  /** An EncryptedObject without data, key ID or encrypted key. */
  | 'missingField'
  /** A field of an EncryptedObject that exceeds the API server's limit. */
  | 'fieldTooLong'
  | 'unknownDekSourceType';

export interface EnvelopeProblem {
  readonly code: EnvelopeProblemCode;
  /** Bytes from the start of the value. */
  readonly offset: number;
}

/**
 * Lengths in bytes (k8s.io/apiserver, pkg/storage/value/encrypt: aes/aes.go, aes/aes_extended_nonce.go,
 * secretbox/secretbox.go).
 */

export const aesBlockLength = 16;
const gcmNonceLength = 12;
const gcmTagLength = 16;
const secretboxNonceLength = 24;
const secretboxTagLength = 16;
/** The length of the input from which a value's own key is derived. It precedes the nonce in kms v2 with a seed. */
export const infoLength = 32;
/** AES has keys of 128, 192 and 256 bits. */
export const aesKeyLengths: readonly number[] = [16, 24, 32];
export const minSeedLength = 32;

/**
 * Decrypts an IV followed by blocks. AES-CBC as used here has no integrity check, so about one in 256 wrong keys goes
 * undetected.
 */
export function openAesCbc(secret: Uint8Array, body: Uint8Array): OpenResult {
  if (body.length < 2 * aesBlockLength || body.length % aesBlockLength !== 0) {
    return { failure: 'badLength' };
  }
  const cipher = createDecipheriv(cbcName(secret), secret, body.subarray(0, aesBlockLength));
  // The padding is checked below, which avoids concatenating the last block.
  cipher.setAutoPadding(false);
  const blocks = cipher.update(body.subarray(aesBlockLength));
  cipher.final();
  const padding = paddingOf(blocks);
  return padding === 0
    ? { failure: 'badPadding' }
    : { plaintext: viewOf(blocks, blocks.length - padding), authenticated: false };
}

/**
 * Returns the length of a valid PKCS#7 padding (RFC 5652, 6.3): 1 to 16 bytes, each containing their number. 0 if it is
 * invalid.
 */
function paddingOf(blocks: Uint8Array): number {
  const length = blocks.at(-1) ?? 0;
  if (length === 0 || length > aesBlockLength) {
    return 0;
  }
  return blocks.subarray(-length).every(byte => byte === length) ? length : 0;
}

export function sealAesCbc(secret: Uint8Array, plaintext: Uint8Array): Uint8Array {
  const iv = randomBytes(aesBlockLength);
  const cipher = createCipheriv(cbcName(secret), secret, iv);
  return concatBytes(iv, cipher.update(plaintext), cipher.final());
}

/** Decrypts a nonce, the ciphertext and a tag. The tag also authenticates the object's etcd key. */
export function openAesGcm(secret: Uint8Array, body: Uint8Array, etcdKey: Uint8Array): OpenResult {
  const tagStart = body.length - gcmTagLength;
  if (tagStart < gcmNonceLength) {
    return { failure: 'badLength' };
  }
  const cipher = createDecipheriv(gcmName(secret), secret, body.subarray(0, gcmNonceLength));
  cipher.setAAD(etcdKey);
  cipher.setAuthTag(body.subarray(tagStart));
  const plaintext = cipher.update(body.subarray(gcmNonceLength, tagStart));
  try {
    cipher.final();
    return { plaintext: viewOf(plaintext), authenticated: true };
  } catch {
    return { failure: 'badTag' };
  }
}

export function sealAesGcm(secret: Uint8Array, plaintext: Uint8Array, etcdKey: Uint8Array): Uint8Array {
  const nonce = randomBytes(gcmNonceLength);
  const cipher = createCipheriv(gcmName(secret), secret, nonce);
  cipher.setAAD(etcdKey);
  return concatBytes(nonce, cipher.update(plaintext), cipher.final(), cipher.getAuthTag());
}

/**
 * Decrypts AES-GCM with a separate key for each value, derived from a seed and the first bytes of the value: kms v2
 * with a seed (k8s.io/apiserver, encrypt/aes/aes_extended_nonce.go).
 */
export function openExtendedNonceGcm(seed: Uint8Array, body: Uint8Array, etcdKey: Uint8Array): OpenResult {
  return body.length < infoLength
    ? { failure: 'badLength' }
    : openAesGcm(expand(seed, body.subarray(0, infoLength)), body.subarray(infoLength), etcdKey);
}

export function sealExtendedNonceGcm(seed: Uint8Array, plaintext: Uint8Array, etcdKey: Uint8Array): Uint8Array {
  const info = randomBytes(infoLength);
  return concatBytes(info, sealAesGcm(expand(seed, info), plaintext, etcdKey));
}

/**
 * HKDF-Expand with SHA-256 (RFC 5869, 2.3). The first block has the required 32 bytes. Node's hkdf cannot be used
 * because it also runs the extract step.
 */
function expand(seed: Uint8Array, info: Uint8Array): Uint8Array {
  return createHmac('sha256', seed).update(info).update(Uint8Array.of(1)).digest();
}

const gcmNames = { 16: 'aes-128-gcm', 24: 'aes-192-gcm', 32: 'aes-256-gcm' } as const;
const cbcNames = { 16: 'aes-128-cbc', 24: 'aes-192-cbc', 32: 'aes-256-cbc' } as const;

/** Key lengths are validated when keys are read. The cipher itself rejects any other length. */
function gcmName(secret: Uint8Array): CipherGCMTypes {
  return gcmNames[secret.length as keyof typeof gcmNames];
}

function cbcName(secret: Uint8Array): string {
  return cbcNames[secret.length as keyof typeof cbcNames];
}

/**
 * Returns a Uint8Array of the same memory instead of a Buffer, whose `slice` does not copy, and which @noble/ciphers
 * does not accept.
 */
function viewOf(bytes: Uint8Array, length = bytes.length): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset, length);
}

/**
 * Decrypts a nonce and a box: XSalsa20-Poly1305 with the tag first, as in NaCl (golang.org/x/crypto/nacl/secretbox).
 */
function openSecretbox(secret: Uint8Array, body: Uint8Array): OpenResult {
  if (body.length < secretboxNonceLength + secretboxTagLength) {
    return { failure: 'badLength' };
  }
  const cipher = xsalsa20poly1305(secret, viewOf(body.subarray(0, secretboxNonceLength)));
  try {
    return { plaintext: cipher.decrypt(viewOf(body.subarray(secretboxNonceLength))), authenticated: true };
  } catch {
    // The lengths of key, nonce and box are valid, so only the tag can be wrong.
    return { failure: 'badTag' };
  }
}

export function sealSecretbox(secret: Uint8Array, plaintext: Uint8Array): Uint8Array {
  const nonce = new Uint8Array(randomBytes(secretboxNonceLength));
  return concatBytes(nonce, xsalsa20poly1305(secret, nonce).encrypt(viewOf(plaintext)));
}

/** The result of an attempt to decrypt. A failure contains no bytes: unauthenticated data is never returned. */
export type OpenResult =
  | { readonly plaintext: Uint8Array; readonly authenticated: boolean }
  | { readonly failure: OpenFailure };

export type OpenFailure =
  /** Fewer bytes than the layout requires, or incomplete blocks. */
  | 'badLength'
  /** The bytes were changed, belong to a different etcd key, or were encrypted with a different key. */
  | 'badTag'
  /** For AES-CBC: the same causes, detected by invalid padding. */
  | 'badPadding'
  /** The plugin responded that it does not have the key, or returned an unsuitable one. */
  | 'refused';

/** The providers that encrypt with keys from the EncryptionConfiguration. */
export type LocalProviderKind = 'secretbox' | 'aesgcm' | 'aescbc';

export interface LocalProviderFacts {
  /** The name of the cipher, for users. */
  readonly cipher: string;
  /** Bytes. A new key has the last of these lengths. */
  readonly keyLengths: readonly number[];
  /** Whether modified values are detected. */
  readonly isAuthenticated: boolean;
  /** The number of writes after which a key must be replaced. */
  readonly maxWrites?: number;
  /** What the audit reports of objects that are encrypted with it. */
  readonly weakness?: 'aescbcUnauthenticated' | 'aesgcmRotation';
  /**
   * The parts of a value after its names, in order, with their lengths in bytes. The ciphertext has no fixed length.
   */
  readonly layout: readonly (readonly [name: EnvelopePartName, length?: number])[];
  /** Bytes. The ciphertext has at least one block, and only whole ones. Absent for a stream cipher. */
  readonly blockLength?: number;
  /** Decrypts the bytes after the names. */
  readonly open: (secret: Uint8Array, body: Uint8Array, etcdKey: Uint8Array) => OpenResult;
  readonly seal: (secret: Uint8Array, plaintext: Uint8Array, etcdKey: Uint8Array) => Uint8Array;
}

/**
 * All that differs between these providers, the recommended one first. To support another one, add it here; the
 * providers `identity` and `kms` have no keys in the configuration.
 *
 * Layouts: k8s.io/apiserver, pkg/storage/value/encrypt. Advice: the table of providers on Kubernetes' page "Encrypting
 * Confidential Data at Rest".
 */
export const localProviders: Readonly<Record<LocalProviderKind, LocalProviderFacts>> = {
  secretbox: {
    cipher: 'XSalsa20-Poly1305',
    keyLengths: [32],
    isAuthenticated: true,
    // NaCl puts the tag first.
    layout: [['nonce', secretboxNonceLength], ['tag', secretboxTagLength], ['ciphertext']],
    open: openSecretbox,
    seal: sealSecretbox,
  },
  aesgcm: {
    cipher: 'AES-GCM',
    keyLengths: aesKeyLengths,
    isAuthenticated: true,
    // Its nonces are random, so they can repeat.
    maxWrites: 200_000,
    weakness: 'aesgcmRotation',
    layout: [['nonce', gcmNonceLength], ['ciphertext'], ['tag', gcmTagLength]],
    open: openAesGcm,
    seal: sealAesGcm,
  },
  aescbc: {
    cipher: 'AES-CBC',
    keyLengths: aesKeyLengths,
    isAuthenticated: false,
    weakness: 'aescbcUnauthenticated',
    layout: [['iv', aesBlockLength], ['ciphertext']],
    blockLength: aesBlockLength,
    open: openAesCbc,
    seal: sealAesCbc,
  },
};

export const localProviderKinds = Object.keys(localProviders) as readonly LocalProviderKind[];

/** The names of all providers in an EncryptionConfiguration. */
export const providerKinds = ['identity', 'kms', ...localProviderKinds] as const;

/** @param name of a provider in a value, which can be any text. */
export function findLocalProvider(name: string): LocalProviderFacts | undefined {
  return Object.hasOwn(localProviders, name) ? localProviders[name as LocalProviderKind] : undefined;
}
