/** The ciphers of the providers that encrypt without a KMS plugin. */

import type { CipherGCMTypes } from 'node:crypto';
import { createCipheriv, createDecipheriv, createHmac, randomBytes } from 'node:crypto';
import { xsalsa20poly1305 } from '@noble/ciphers/salsa.js';
import { concatBytes } from '../../../base/bytes';
import { aesBlockLength, gcmNonceLength, gcmTagLength, infoLength, secretboxNonceLength } from '../../atRestEnvelope';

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
export function viewOf(bytes: Uint8Array, length = bytes.length): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset, length);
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
