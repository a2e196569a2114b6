/** Encrypts values as an API server does. */

import { randomBytes } from 'node:crypto';
import { bytesFromText, concatBytes } from '../base/bytes';
import { EtcdscopeError } from '../base/errors';
import { minSeedLength } from './atRestEnvelope';
import type { EncryptionConfiguration, GroupResource, KmsProvider } from './encryptionConfiguration';
import { resourceOfKey } from './encryptionConfiguration';
import { sealExtendedNonceGcm } from './internal/envelope/ciphers';
import { dekSourceTypes, readEncryptedObject, writeEncryptedObject } from './internal/envelope/encryptedObject';
import { askPlugin, factsOfPlugin } from './internal/envelope/openKms';
import { keysOfResource } from './keyCandidates';
import { localProviders } from './localProviders';

/** A seed that a KMS plugin has encrypted, with the fields of `EncryptResponse` (k8s.io/kms, apis/v2). */
export interface KmsEncrypted {
  readonly ciphertext: Uint8Array;
  readonly keyId: string;
  readonly annotations: ReadonlyMap<string, Uint8Array>;
}

/** Asks a plugin to encrypt a seed. Throws if the plugin does not respond. */
export type KmsEncrypt = (
  plugin: KmsProvider,
  seed: Uint8Array,
  options: { readonly signal?: AbortSignal },
) => Promise<KmsEncrypted>;

export interface SealOptions {
  /** Derived from the key by default. */
  readonly resource?: GroupResource;
  /** Without it, values cannot be encrypted with a plugin's key. */
  readonly kmsEncrypt?: KmsEncrypt;
  readonly signal?: AbortSignal;
}

/**
 * Encrypts a value like the API server would, as {@link encryptAtRest} does, but also with the key of a KMS v2 plugin.
 * In that case, the plugin encrypts a new random seed, and the value is encrypted with a key derived from that seed,
 * like API servers do since 1.29 (k8s.io/apiserver, encrypt/envelope/kmsv2/envelope.go).
 *
 * @throws EtcdscopeError `encryption.kmsRequired` if the first provider is a plugin that cannot be called;
 * `encryption.kmsFailed` if it does not respond, or its response is one that an API server would reject; `cancelled`.
 */
export async function sealAtRest(
  key: Uint8Array,
  plaintext: Uint8Array,
  configuration: EncryptionConfiguration,
  { resource = resourceOfKey(key), kmsEncrypt, signal }: SealOptions = {},
): Promise<EncryptedValue> {
  const first = keysOfResource(configuration, resource).candidates.find(({ isFirst }) => isFirst);
  if (first?.kind !== 'kms' || first.version === 'v1' || !kmsEncrypt) {
    return encryptAtRest(key, plaintext, configuration, resource);
  }
  const { provider, prefix, name: keyName } = first;
  const seed = new Uint8Array(randomBytes(minSeedLength));
  const { ciphertext, keyId, annotations } = await askPlugin(provider, () => kmsEncrypt(provider, seed, { signal }));
  const body = writeEncryptedObject({
    encryptedData: sealExtendedNonceGcm(seed, plaintext, key),
    keyId,
    encryptedDekSource: ciphertext,
    dekSourceType: dekSourceTypes.hkdfSha256ExtendedNonceSeed,
    annotations,
  });
  const { problem } = readEncryptedObject(body, 0);
  if (problem || ![...annotations.keys()].every(isDomainName)) {
    throw new EtcdscopeError('encryption.kmsFailed', { ...factsOfPlugin(provider), reason: 'badAnswer' });
  }
  return { value: concatBytes(prefix, body), provider: 'kms', version: 'v2', keyName };
}

/** The maximum length of a domain name in characters, and the format of its labels (RFC 1123). */
const maxName = 253;
const domainName = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(\.[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)+$/;

/** Returns true if the API server accepts the name of an annotation. */
function isDomainName(name: string): boolean {
  return bytesFromText(name).length <= maxName && domainName.test(name);
}

export interface EncryptedValue {
  readonly value: Uint8Array;
  /** `identity` if the API server stores the resource as plaintext. */
  readonly provider: string;
  readonly version: string;
  readonly keyName: string;
}

/**
 * Encrypts a value like the API server would: with the first key of the resource's first provider.
 *
 * @param key the full etcd key to which the value is written. AES-GCM authenticates it.
 * @param resource derived from the key by default.
 * @throws EtcdscopeError `encryption.kmsRequired` if the first provider is a plugin, because only the plugin can
 * provide a key.
 */
export function encryptAtRest(
  key: Uint8Array,
  plaintext: Uint8Array,
  configuration: EncryptionConfiguration,
  resource: GroupResource | undefined = resourceOfKey(key),
): EncryptedValue {
  const { candidates, writesPlain } = keysOfResource(configuration, resource);
  const first = candidates.find(({ isFirst }) => isFirst);
  if (writesPlain || first === undefined) {
    return { value: plaintext, provider: 'identity', version: '', keyName: '' };
  }
  const { kind: provider, version, name: keyName } = first;
  if (first.kind === 'kms') {
    throw new EtcdscopeError('encryption.kmsRequired', factsOfPlugin(first.provider));
  }
  const body = localProviders[first.kind].seal(first.key.secret(), plaintext, key);
  return { value: concatBytes(first.prefix, body), provider, version, keyName };
}
