/** Finds the keys of a configuration that can have encrypted a value. */

import { bytesFromText } from '../base/bytes';
import { getOrCreate } from '../base/collections';
import { hasPrefixAt } from '../values/atRestLabel';
import type { EncryptionConfiguration, EncryptionKey, GroupResource, KmsProvider } from './encryptionConfiguration';
import { groupResourceText, isLocalProvider, providersOf } from './encryptionConfiguration';
import type { LocalProviderKind } from './localProviders';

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
  return candidates.filter(({ prefix }) => hasPrefixAt(value, 0, value.length, prefix));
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
