/** Decrypts and encrypts values as an API server does. */

import { randomBytes } from 'node:crypto';
import { bytesFromText, concatBytes } from '../base/bytes';
import { getOrCreate } from '../base/collections';
import { EtcdscopeError, isEtcdscopeError, throwIfAborted } from '../base/errors';
import { type AtRestNames, hasAt, isEncryptedAtRest, looksStored, readAtRestNames } from '../kubernetes/atRestLabel';
import {
  aesKeyLengths,
  type EnvelopeProblem,
  type LocalProviderKind,
  localProviders,
  minSeedLength,
  type OpenFailure,
  type OpenResult,
  openAesCbc,
  openAesGcm,
  openExtendedNonceGcm,
  sealExtendedNonceGcm,
} from './atRestEnvelope';
import {
  type EncryptionConfiguration,
  type EncryptionKey,
  type GroupResource,
  groupResourceFrom,
  groupResourceText,
  isLocalProvider,
  type KmsProvider,
  providersOf,
  resourceOfKey,
} from './encryptionConfiguration';
import { dekSourceTypes, readEncryptedObject, writeEncryptedObject } from './internal/envelope/encryptedObject';
import { isKnownFormat, parseAtRest } from './parseAtRest';

/** A request to a KMS plugin, with the fields of `DecryptRequest` (k8s.io/kms, apis/v1beta1 and apis/v2). */
export interface KmsDecryptRequest {
  readonly plugin: KmsProvider;
  /** The data key or seed, as encrypted by the plugin. */
  readonly ciphertext: Uint8Array;
  /** Only for v2. */
  readonly keyId?: string;
  readonly annotations?: ReadonlyMap<string, Uint8Array>;
  readonly signal?: AbortSignal;
}

/**
 * Asks the plugin to decrypt a data key or seed. Many objects share one, so an implementation can cache recent results.
 * Throws if the plugin does not respond.
 */
export type KmsDecrypt = (request: KmsDecryptRequest) => Promise<Uint8Array>;

/**
 * Asks a KMS v2 plugin for the ID of its current key (`StatusResponse.key_id`). Throws if the plugin does not respond.
 */
export type KmsKeyId = (plugin: KmsProvider, options?: { readonly signal?: AbortSignal }) => Promise<string>;

/** The body of a value that is encrypted with a plugin's key. */
export interface KmsBody {
  readonly provider: KmsProvider;
  readonly value: Uint8Array;
  /** The position of the body in the value. */
  readonly start: number;
  readonly etcdKey: Uint8Array;
}

/**
 * Decrypts a value through a KMS plugin.
 *
 * @throws EtcdscopeError `encryption.malformed` for a body that the API server would reject; `encryption.kmsFailed` if
 * the plugin does not respond or returns an unsuitable key; `cancelled`.
 */
export function openKms(body: KmsBody, kmsDecrypt: KmsDecrypt, signal?: AbortSignal): Promise<OpenResult> {
  return body.provider.version === 'v1' ? openFirst(body, kmsDecrypt, signal) : openSecond(body, kmsDecrypt, signal);
}

async function openFirst(body: KmsBody, kmsDecrypt: KmsDecrypt, signal?: AbortSignal): Promise<OpenResult> {
  const { provider, value, start, etcdKey } = body;
  const length = (value[start] ?? 0) * 256 + (value[start + 1] ?? 0);
  const dataStart = start + 2 + length;
  if (dataStart > value.length) {
    throw new EtcdscopeError('encryption.malformed', {
      ...factsOfPlugin(provider),
      reason: 'badLength',
      offset: start,
    });
  }
  const ciphertext = value.subarray(start + 2, dataStart);
  const key = await askPlugin(provider, () => kmsDecrypt({ plugin: provider, ciphertext, signal }));
  checkKeyLength(provider, key, aesKeyLengths.includes(key.length));
  const data = value.subarray(dataStart);
  const result = openAesGcm(key, data, etcdKey);
  // Servers up to 1.24 wrote AES-CBC, and newer ones can still read it.
  const older = 'failure' in result ? openAesCbc(key, data) : result;
  return 'failure' in older ? result : older;
}

async function openSecond(body: KmsBody, kmsDecrypt: KmsDecrypt, signal?: AbortSignal): Promise<OpenResult> {
  const { provider, value, start, etcdKey } = body;
  const { object, problem } = readEncryptedObject(value, start);
  if (problem) {
    const { code: reason, offset } = problem;
    throw new EtcdscopeError('encryption.malformed', { ...factsOfPlugin(provider), reason, offset });
  }
  const { encryptedDekSource: ciphertext, keyId, annotations, encryptedData, dekSourceType } = object;
  const key = await askPlugin(provider, () => kmsDecrypt({ plugin: provider, ciphertext, keyId, annotations, signal }));
  if (dekSourceType === dekSourceTypes.hkdfSha256ExtendedNonceSeed) {
    checkKeyLength(provider, key, key.length >= minSeedLength);
    return openExtendedNonceGcm(key, encryptedData, etcdKey);
  }
  checkKeyLength(provider, key, aesKeyLengths.includes(key.length));
  return openAesGcm(key, encryptedData, etcdKey);
}

/** Runs a call of a plugin. @throws EtcdscopeError those of the call; `encryption.kmsFailed` for any other error. */
async function askPlugin<Answer>(plugin: KmsProvider, call: () => Promise<Answer>): Promise<Answer> {
  try {
    return await call();
  } catch (error) {
    if (isEtcdscopeError(error)) {
      throw error;
    }
    throw new EtcdscopeError('encryption.kmsFailed', { ...factsOfPlugin(plugin), reason: 'call' }, { cause: error });
  }
}

function checkKeyLength(provider: KmsProvider, key: Uint8Array, isRight: boolean): void {
  if (!isRight) {
    throw new EtcdscopeError('encryption.kmsFailed', {
      ...factsOfPlugin(provider),
      reason: 'badKeyLength',
      bytes: key.length,
    });
  }
}

function factsOfPlugin({ version, name, endpoint }: KmsProvider) {
  return { provider: 'kms', version, keyName: name, socket: endpoint };
}

/** A key or plugin of a configuration, with the prefix of the values that it encrypted. */
export type Candidate = LocalCandidate | KmsCandidate;

export interface LocalCandidate {
  readonly kind: LocalProviderKind;
  readonly key: EncryptionKey;
  readonly version: 'v1';
  readonly name: string;
  readonly prefix: Uint8Array;
  /** Whether the API server encrypts new writes of the resource with it. */
  readonly isFirst: boolean;
}

export interface KmsCandidate {
  readonly kind: 'kms';
  readonly provider: KmsProvider;
  readonly version: 'v1' | 'v2';
  readonly name: string;
  readonly prefix: Uint8Array;
  readonly isFirst: boolean;
}

/** The keys for the values of one resource. */
export interface ResourceKeys {
  /** Whether the configuration covers the resource. */
  readonly isCovered: boolean;
  /** In the order in which the API server tries them. */
  readonly candidates: readonly Candidate[];
  readonly hasIdentity: boolean;
  readonly writesPlain: boolean;
}

/**
 * The maximum number of resources per configuration whose keys are cached, because values are usually decrypted in
 * bulk.
 */
const maxKept = 256;
const kept = new WeakMap<EncryptionConfiguration, Map<string, ResourceKeys>>();

/** For a key that belongs to no API server. */
const noResource: GroupResource = { resource: '', group: '' };

/**
 * Returns the keys of a resource. A resource that the configuration does not cover is read and written as plaintext.
 */
export function keysOfResource(configuration: EncryptionConfiguration, resource = noResource): ResourceKeys {
  const name = groupResourceText(resource);
  const known = getOrCreate(kept, configuration, () => new Map());
  const keys = known.get(name) ?? findKeys(configuration, resource);
  if (known.size < maxKept) {
    known.set(name, keys);
  }
  return keys;
}

function findKeys(configuration: EncryptionConfiguration, resource: GroupResource): ResourceKeys {
  const found = providersOf(configuration, resource);
  const providers = found?.providers ?? [];
  const candidates = providers.flatMap((provider, place): Candidate[] => {
    if (provider.kind === 'kms') {
      const { version, name } = provider;
      return [{ kind: 'kms', provider, version, name, prefix: prefixOf('kms', version, name), isFirst: place === 0 }];
    }
    return isLocalProvider(provider)
      ? provider.keys.map((key, index) => ({
          kind: provider.kind,
          key,
          version: 'v1',
          name: key.name,
          prefix: prefixOf(provider.kind, 'v1', key.name),
          isFirst: place === 0 && index === 0,
        }))
      : [];
  });
  return {
    isCovered: found !== undefined,
    candidates,
    hasIdentity: found === undefined || providers.some(({ kind }) => kind === 'identity'),
    writesPlain: found === undefined || providers[0]?.kind === 'identity',
  };
}

/** Returns the candidates whose prefix the value has: several if two providers, or two keys, have the same name. */
export function candidatesFor(candidates: readonly Candidate[], value: Uint8Array): readonly Candidate[] {
  return candidates.filter(({ prefix }) => hasAt(value, 0, value.length, prefix));
}

/**
 * Returns true if a provider of a key's own resource takes its stored value: one with its label, or `identity` for
 * plaintext.
 */
export type ProviderCheck = (key: Uint8Array, value: Uint8Array) => boolean;

/** Returns the key or plugin of a candidate, which is the same object for all resources of its entry. */
export function candidateId(candidate: Candidate): unknown {
  return candidate.kind === 'kms' ? candidate.provider : candidate.key;
}

function prefixOf(kind: string, version: string, name: string): Uint8Array {
  return bytesFromText(`k8s:enc:${kind}:${version}:${name}:`);
}

export interface DecryptOptions {
  /** The resource of the value, if the caller knows it better than the key shows. */
  readonly resource?: GroupResource;
  /** Without it, values that are encrypted with a plugin's key cannot be decrypted. */
  readonly kmsDecrypt?: KmsDecrypt;
  readonly signal?: AbortSignal;
}

export interface DecryptedValue {
  readonly plaintext: Uint8Array;
  /** `identity` for a value that is not encrypted. */
  readonly provider: string;
  readonly version: string;
  readonly keyName: string;
  /** Whether a tag authenticated the key and the bytes. AES-CBC has none, so a wrong key can go undetected. */
  readonly authenticated: boolean;
  /**
   * Whether the plaintext begins like an object that an API server stores. Without authentication, this is the only
   * indication of a correct key.
   */
  readonly looksStored: boolean;
  /** Whether the API server would now write the value with a different provider or key. */
  readonly isStale: boolean;
  /** Whether the API server would now store the value as plaintext. */
  readonly writesPlain: boolean;
}

/**
 * Decrypts a value with the keys of a configuration. Tries the keys for the value's own resource first, in the API
 * server's order. If none of them has the name in the value, tries those of all other entries, which the API server
 * would not.
 *
 * @param key the full etcd key. AES-GCM and kms authenticate it, so a value that was copied to a different key cannot
 * be decrypted.
 * @throws EtcdscopeError, with facts `provider`, `version` and `keyName`:
 *   `encryption.malformed` with `reason` (the code of an envelope's problem) and `offset`;
 *   `encryption.unknownProvider`;
 *   `encryption.keyMissing` if the configuration has no key with that name;
 *   `encryption.decryptionFailed` with `reason` (`badTag`, `badPadding`) and `tried`, the number of keys with that name;
 *   `encryption.kmsRequired`, `encryption.kmsFailed`; `cancelled`.
 */
export async function decryptAtRest(
  key: Uint8Array,
  value: Uint8Array,
  configuration: EncryptionConfiguration,
  options: DecryptOptions = {},
): Promise<DecryptedValue> {
  throwIfAborted(options.signal);
  const own = keysOfResource(configuration, options.resource ?? resourceOfKey(key));
  if (!isEncryptedAtRest(value)) {
    return plainValue(value, own);
  }
  const candidates = candidatesFor(own.candidates, value);
  const opened =
    (await openWith(candidates, key, value, options)) ??
    (await openWith(candidatesFor(otherCandidates(configuration, own), value), key, value, options));
  if (opened === undefined) {
    throw notOpened(value);
  }
  const { candidate, result, tried } = opened;
  const { kind: provider, version, name: keyName } = candidate;
  if ('failure' in result) {
    throw notDecrypted(value, { provider, version, keyName }, result.failure, tried);
  }
  const { plaintext, authenticated } = result;
  const isStale = !candidates.includes(candidate) || !candidate.isFirst;
  const { writesPlain } = own;
  return {
    plaintext,
    provider,
    version,
    keyName,
    authenticated,
    looksStored: looksStored(plaintext),
    isStale,
    writesPlain,
  };
}

/** Returns the plaintext of a value if a key from the configuration is proven to decrypt it. */
export function provenPlaintext(candidate: LocalCandidate, key: Uint8Array, value: Uint8Array): Uint8Array | undefined {
  const result = openLocally(candidate, key, value);
  // About one in 256 wrong keys for AES-CBC yields valid padding, but the result is not a valid object.
  const isProven = 'plaintext' in result && (result.authenticated || looksStored(result.plaintext));
  return isProven ? result.plaintext : undefined;
}

/** Decrypts with a key from the configuration, never through a plugin. */
function openLocally(
  { kind, key: encryptionKey, prefix }: LocalCandidate,
  key: Uint8Array,
  value: Uint8Array,
): OpenResult {
  return localProviders[kind].open(encryptionKey.secret(), value.subarray(prefix.length), key);
}

function plainValue(value: Uint8Array, { writesPlain }: ResourceKeys): DecryptedValue {
  return {
    plaintext: value,
    provider: 'identity',
    version: '',
    keyName: '',
    authenticated: false,
    looksStored: looksStored(value),
    isStale: !writesPlain,
    writesPlain,
  };
}

function otherCandidates(configuration: EncryptionConfiguration, own: ResourceKeys): readonly Candidate[] {
  const all = configuration.entries.flatMap(({ resources: [first] }) =>
    first === undefined ? [] : keysOfResource(configuration, groupResourceFrom(first)).candidates,
  );
  const secrets = new Set(own.candidates.map(candidateId));
  return all.filter(candidate => !secrets.has(candidateId(candidate)));
}

interface Opened {
  readonly candidate: Candidate;
  readonly result: OpenResult;
  readonly tried: number;
}

/**
 * Returns the result of the first candidate that decrypts the value, or else the first failure. Undefined without
 * candidates.
 */
async function openWith(
  candidates: readonly Candidate[],
  key: Uint8Array,
  value: Uint8Array,
  options: DecryptOptions,
): Promise<Opened | undefined> {
  let failed: Opened | undefined;
  /** Decrypted by a cipher that does not detect a wrong key, and the result does not look like an object. */
  let doubtful: Opened | undefined;
  for (const candidate of candidates) {
    const result = await open(candidate, key, value, options);
    const opened = { candidate, result, tried: candidates.length };
    if ('failure' in result) {
      failed ??= opened;
    } else if (result.authenticated || looksStored(result.plaintext) || candidates.length === 1) {
      return opened;
    } else {
      doubtful ??= opened;
    }
  }
  return doubtful ?? failed;
}

function open(
  candidate: Candidate,
  etcdKey: Uint8Array,
  value: Uint8Array,
  { kmsDecrypt, signal }: DecryptOptions,
): OpenResult | Promise<OpenResult> {
  if (candidate.kind !== 'kms') {
    return openLocally(candidate, etcdKey, value);
  }
  const { provider, prefix } = candidate;
  if (!kmsDecrypt) {
    throw new EtcdscopeError('encryption.kmsRequired', factsOfPlugin(provider));
  }
  return openKms({ provider, value, start: prefix.length, etcdKey }, kmsDecrypt, signal);
}

function notDecrypted(value: Uint8Array, names: AtRestNames, failure: OpenFailure, tried: number): EtcdscopeError {
  const envelope = parseAtRest(value, { keyNames: [names.keyName] });
  const problem = envelope?.problem;
  const { provider, version, keyName } = names;
  if (envelope && envelope.keyName !== keyName) {
    // The label of `team:a` also begins like that of `team`.
    return new EtcdscopeError('encryption.keyMissing', { provider, version, keyName: envelope.keyName });
  }
  return failure === 'badLength' && problem
    ? malformed(names, problem)
    : new EtcdscopeError('encryption.decryptionFailed', { provider, version, keyName, reason: failure, tried });
}

/** Returns the reason why there was no key to try. */
function notOpened(value: Uint8Array): EtcdscopeError {
  const names = readAtRestNames(value);
  const { provider = '', version = '', keyName = '', problem } = names ?? {};
  const facts = { provider, version, keyName };
  if (problem) {
    return malformed(facts, problem);
  }
  return new EtcdscopeError(isKnownFormat(facts) ? 'encryption.keyMissing' : 'encryption.unknownProvider', facts);
}

function malformed(
  { provider, version, keyName }: AtRestNames,
  { code: reason, offset }: EnvelopeProblem,
): EtcdscopeError {
  return new EtcdscopeError('encryption.malformed', { provider, version, keyName, reason, offset });
}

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
