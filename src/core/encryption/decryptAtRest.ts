/** Decrypts values as an API server does. */

import { EtcdscopeError, throwIfAborted } from '../base/errors';
import type { AtRestNames } from '../kubernetes/decodedValue';
import { isEncryptedAtRest, looksLikeStoredObject, readAtRestNames } from '../values/atRestLabel';
import { decompressObject, isCompressedObject } from '../values/compressedStorage';
import type { EnvelopeProblem } from './atRestEnvelope';
import type { EncryptionConfiguration, GroupResource } from './encryptionConfiguration';
import { groupResourceFrom, resourceOfKey } from './encryptionConfiguration';
import type { OpenFailure, OpenResult } from './internal/envelope/ciphers';
import { factsOfPlugin, openKms } from './internal/envelope/openKms';
import type { Candidate, LocalCandidate, ResourceKeys } from './keyCandidates';
import { candidateId, candidatesFor, keysOfResource } from './keyCandidates';
import type { KmsDecrypt } from './kmsDecrypt';
import { localProviders } from './localProviders';
import { isKnownFormat, parseAtRest } from './parseAtRest';

export interface DecryptOptions {
  /** The resource of the value, if the caller knows it better than the key shows. */
  readonly resource?: GroupResource;
  /** Without it, values that are encrypted with a plugin's key cannot be decrypted. */
  readonly kmsDecrypt?: KmsDecrypt;
  readonly signal?: AbortSignal;
}

export interface DecryptedValue {
  /** Unpacked, if the API server has compressed it before it encrypted it. */
  readonly plaintext: Uint8Array;
  readonly isCompressed: boolean;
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
 *   `encryption.decryptionFailed` with `reason` (`badTag`, `badPadding`) and `tried`, the number of keys with that
 * name; `encryption.kmsRequired`, `encryption.kmsFailed`; `cancelled`.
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
    plaintext: decompressObject(plaintext),
    isCompressed: isCompressedObject(plaintext),
    provider,
    version,
    keyName,
    authenticated,
    looksStored: looksLikeStoredObject(plaintext),
    isStale,
    writesPlain,
  };
}

/** Returns the plaintext of a value if a key from the configuration is proven to decrypt it. */
export function provenPlaintext(candidate: LocalCandidate, key: Uint8Array, value: Uint8Array): Uint8Array | undefined {
  const result = openLocally(candidate, key, value);
  // About one in 256 wrong keys for AES-CBC yields valid padding, but the result is not a valid object.
  const isProven = 'plaintext' in result && (result.authenticated || looksLikeStoredObject(result.plaintext));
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
    plaintext: decompressObject(value),
    isCompressed: isCompressedObject(value),
    provider: 'identity',
    version: '',
    keyName: '',
    authenticated: false,
    looksStored: looksLikeStoredObject(value),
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
    } else if (result.authenticated || looksLikeStoredObject(result.plaintext) || candidates.length === 1) {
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
