/**
 * An EncryptionConfiguration as data, and which providers it gives to a resource.
 *
 * The contents of an EncryptionConfiguration (k8s.io/apiserver, pkg/apis/apiserver/v1/types_encryption.go).
 */
import { createHash } from 'node:crypto';
import { textFromBytes } from '../base/bytes';
import { describeGroupedKey, internalRecords } from '../kubernetes/registryObjects';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import type { LocalProviderKind } from './localProviders';

/**
 * A key of a provider that encrypts locally. The secret is private, so that it appears neither in JSON nor when the
 * object is logged.
 */
export class EncryptionKey {
  readonly #secret: Uint8Array;

  constructor(
    readonly name: string,
    secret: Uint8Array,
  ) {
    this.#secret = secret;
  }

  /** In bits. */
  get strength(): number {
    return this.#secret.length * 8;
  }

  secret(): Uint8Array {
    return this.#secret;
  }
}

export interface IdentityProvider {
  readonly kind: 'identity';
}

export interface LocalProvider {
  readonly kind: LocalProviderKind;
  /** At least one. The first key encrypts, all decrypt. */
  readonly keys: readonly EncryptionKey[];
}

export interface KmsProvider {
  readonly kind: 'kms';
  readonly version: 'v1' | 'v2';
  readonly name: string;
  /** The plugin's socket, `unix:///…`. */
  readonly endpoint: string;
  readonly timeoutMilliseconds: number;
  /** The number of decrypted keys that the API server caches; only for v1. */
  readonly cacheSize?: number;
}

export type EncryptionProvider = IdentityProvider | LocalProvider | KmsProvider;

export interface ConfigurationEntry {
  /** As in the file: `secrets`, `widgets.lab.example.com`, `*.apps`, `*.` (the core group), `*.*`. */
  readonly resources: readonly string[];
  /** At least one. The first provider encrypts, all decrypt, in this order. */
  readonly providers: readonly EncryptionProvider[];
}

export interface EncryptionConfiguration {
  readonly entries: readonly ConfigurationEntry[];
}

/**
 * Returns a SHA-256 digest in hexadecimal of everything in a configuration except the secrets of its keys, to recognize
 * the same configuration in two reports.
 */
export function configurationDigest({ entries }: EncryptionConfiguration): string {
  // The secrets are private, so JSON omits them.
  return createHash('sha256').update(JSON.stringify(entries)).digest('hex');
}

/** The defaults of the API server (pkg/apis/apiserver/v1/defaults.go). */
export const kmsDefaults = { version: 'v1', timeoutMilliseconds: 3000, cacheSize: 1000 } as const;

export function isLocalProvider(provider: EncryptionProvider): provider is LocalProvider {
  return provider.kind !== 'identity' && provider.kind !== 'kms';
}

/** A resource with its API group, such as `secrets` in the core group, whose name is empty. */
export interface GroupResource {
  readonly resource: string;
  readonly group: string;
}

/** The description of an object that its key contains. */
export interface ResourceKey extends GroupResource {
  readonly namespace?: string;
  readonly name?: string;
}

/**
 * Returns the resource of a key; undefined for a key that belongs to no API server.
 *
 * @param registries prefixes below which API servers store their objects, without a trailing slash; by default the
 * usual ones.
 */
export function resourceOfKey(key: Uint8Array, registries?: EtcdPrefixes): ResourceKey | undefined {
  const described = describeGroupedKey(key, registries);
  if (described === undefined) {
    return undefined;
  }
  // Field by field, because an audit calls this for every object: copying all of them at once takes four times as long.
  const { resource, group = '', namespace, name } = described;
  return { resource, group, ...(namespace !== undefined && { namespace }), ...(name !== undefined && { name }) };
}

/**
 * Describes a key, including one with a name that is not valid UTF-8: an API server lists everything below the
 * directory of a resource. Bytes beyond ASCII are replaced by question marks, which preserves the length.
 */
export function describeAnyKey(key: Uint8Array, registries?: EtcdPrefixes): ResourceKey | undefined {
  const described = resourceOfKey(key, registries);
  return described || textFromBytes(key) !== undefined
    ? described
    : resourceOfKey(
        key.map(byte => (byte < 0x80 ? byte : 0x3f)),
        registries,
      );
}

/** Returns the names of the keys of a provider, for KMS that of the plugin. */
export function keyNamesOf(provider: EncryptionProvider): readonly string[] {
  if (isLocalProvider(provider)) {
    return provider.keys.map(({ name }) => name);
  }
  return provider.kind === 'kms' ? [provider.name] : [];
}

/** Returns true if a provider has a key of this name, or is the plugin of this name. */
export function providerHasKey(provider: EncryptionProvider, keyName: string): boolean {
  return keyNamesOf(provider).includes(keyName);
}

/** Returns the names of all keys and plugins, each once. They prove where the name in a value ends. */
export function allKeyNames({ entries }: EncryptionConfiguration): readonly string[] {
  return [...new Set(entries.flatMap(({ providers }) => providers.flatMap(keyNamesOf)))];
}

/** The providers of one resource. */
export interface ResourceProviders {
  /** In the order in which they are tried. The first one encrypts. */
  readonly providers: readonly EncryptionProvider[];
  /** The name in the entries that matches the resource: `secrets`, `*.apps`, `*.*`. */
  readonly matchedBy: string;
}

/** Splits a name at the first dot, after which the group begins (k8s.io/apimachinery, schema.ParseGroupResource). */
export function groupResourceFrom(text: string): GroupResource {
  const dot = text.indexOf('.');
  return dot < 0 ? { resource: text, group: '' } : { resource: text.slice(0, dot), group: text.slice(dot + 1) };
}

/** Returns a name such as `secrets` or `widgets.lab.example.com`, which {@link groupResourceFrom} parses. */
export function groupResourceText({ resource, group }: GroupResource): string {
  return group === '' ? resource : `${resource}.${group}`;
}

/**
 * Returns the providers with which the API server reads and writes a resource. Undefined for a resource that the
 * configuration does not cover: it is stored as plaintext, and encrypted objects are unreadable.
 *
 * The resource itself has precedence over `*.group`, which has precedence over `*.*`. The providers of entries that
 * name exactly the same resource are concatenated (k8s.io/apiserver, encryptionconfig/config.go:
 * transformerFromOverrides and the code that fills the map).
 */
export function providersOf(
  configuration: EncryptionConfiguration,
  { resource, group }: GroupResource,
): ResourceProviders | undefined {
  const wanted: readonly GroupResource[] = [
    { resource, group },
    ...(group === '' && isNeverEncrypted(resource)
      ? []
      : [
          { resource: '*', group },
          { resource: '*', group: '*' },
        ]),
  ];
  for (const candidate of wanted) {
    const entries = configuration.entries.filter(entry => entry.resources.some(text => names(text, candidate)));
    if (entries.length > 0) {
      const matchedBy = candidate.resource === '*' ? `*.${candidate.group}` : groupResourceText(candidate);
      return { providers: entries.flatMap(entry => entry.providers), matchedBy };
    }
  }
  return undefined;
}

/**
 * Returns true for what is stored like a resource, but is not covered by any wildcard: the internal records of API
 * servers, and the key `/registry/health` that kine writes.
 */
export function isNeverEncrypted(resource: string): boolean {
  return internalRecords.has(resource) || resource === 'health';
}

/**
 * Returns true if the API server encrypts new objects of a resource: its first provider is not `identity`.
 * @param name As in the file: `secrets`, `*.apps`.
 */
export function encryptsResource(configuration: EncryptionConfiguration | undefined, name: string): boolean {
  const [first] = (configuration && providersOf(configuration, groupResourceFrom(name))?.providers) ?? [];
  return first !== undefined && first.kind !== 'identity';
}

/** Returns the names and wildcards in a configuration whose objects are encrypted, each once. */
export function listEncryptedNames(configuration: EncryptionConfiguration | undefined): readonly string[] {
  const named = new Set(configuration?.entries.flatMap(({ resources }) => resources.map(canonicalName)));
  return [...named].filter(name => encryptsResource(configuration, name));
}

/** Returns a name without the dot of an empty group: the API server reads `configmaps.` as `configmaps`. */
export function canonicalName(name: string): string {
  return name.startsWith('*') ? name : groupResourceText(groupResourceFrom(name));
}

function names(text: string, { resource, group }: GroupResource): boolean {
  const named = groupResourceFrom(text);
  return named.resource === resource && named.group === group;
}
