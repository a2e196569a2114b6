/** The providers that encrypt with a key from the EncryptionConfiguration. */

import { xsalsa20poly1305 } from '@noble/ciphers/salsa.js';
import type { EnvelopePartName } from './atRestEnvelope';
import { aesBlockLength, aesKeyLengths, gcmNonceLength, gcmTagLength, secretboxNonceLength } from './atRestEnvelope';
import type { OpenResult } from './internal/envelope/ciphers';
import { openAesCbc, openAesGcm, sealAesCbc, sealAesGcm, sealSecretbox, viewOf } from './internal/envelope/ciphers';

const secretboxTagLength = 16;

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
