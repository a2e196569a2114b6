/** Writes the text of a new or changed EncryptionConfiguration. */

import { randomBytes } from 'node:crypto';
import { presentItems } from '../base/collections';
import { EtcdscopeError } from '../base/errors';
import type {
  ConfigurationEntry,
  EncryptionConfiguration,
  EncryptionProvider,
  KmsProvider,
  LocalProvider,
} from './encryptionConfiguration';
import { allKeyNames, EncryptionKey, isLocalProvider, kmsDefaults, providerHasKey } from './encryptionConfiguration';
import type { LocalProviderKind } from './localProviders';
import { localProviderKinds, localProviders } from './localProviders';

/** A KMS v2 plugin, which runs on each node of the control plane. Its keys never leave the key management service. */
export interface KmsPlugin {
  readonly name: string;
  /** Its socket, `unix:///…`. */
  readonly endpoint: string;
}

export interface CreateConfigurationOptions {
  /** For a key rotation: the current configuration, all of whose keys are kept. */
  readonly previous?: EncryptionConfiguration;
  /**
   * For a new file: the resources to encrypt, `secrets` by default. For a rotation: rotates only entries that name one
   * of these resources; all entries by default.
   */
  readonly resources?: readonly string[];
  /**
   * The provider that encrypts from now on. By default the recommended one, or for a rotation the one that currently
   * encrypts.
   */
  readonly provider?: LocalProviderKind | KmsPlugin;
  /** The name of the new key, which must not be in use. By default the date and random digits. */
  readonly keyName?: string;
}

export interface CreatedConfiguration {
  /** The complete file, including the new secrets. Write it only to a file with mode 0600. */
  readonly text: string;
  /** For KMS, the name of the plugin. */
  readonly keyName: string;
  /**
   * The same file with the new key after the provider or key that currently encrypts. If there are several API servers,
   * deploy this file to all of them first. Otherwise, a server that already has the new key would write values that the
   * others cannot read.
   */
  readonly firstText: string;
}

const recommended = localProviderKinds[0] as LocalProviderKind;
/** A key name must be safe in YAML, in a shell and in the prefix of a value, where it ends at a colon. */
const soundName = /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/;

/**
 * Creates an EncryptionConfiguration with a new random key in first place, followed by all earlier keys.
 *
 * A new file has `identity` last, so that existing plaintext remains readable until it is rewritten. A rotation changes
 * nothing except for adding the key, but comments and the order of fields are not preserved.
 * @throws EtcdscopeError `encryption.badKeyName` for a name that is in use or invalid, also of a plugin.
 */
export function createEncryptionConfiguration(options: CreateConfigurationOptions = {}): CreatedConfiguration {
  const { previous, provider = recommended, resources } = options;
  const plugin = typeof provider === 'string' ? undefined : provider.name;
  const keyName =
    plugin ?? options.keyName ?? `key-${new Date().toISOString().slice(0, 10)}-${randomBytes(3).toString('hex')}`;
  const used = previous ? allKeyNames(previous) : [];
  if (!soundName.test(keyName) || used.includes(keyName)) {
    throw new EtcdscopeError('encryption.badKeyName', { reason: used.includes(keyName) ? 'inUse' : 'notSound' });
  }
  if (!previous) {
    const encrypting = newProvider(provider, keyName);
    const textWith = (...providers: readonly EncryptionProvider[]) =>
      configurationText({ entries: [{ resources: resources ?? ['secrets'], providers }] });
    const identity: EncryptionProvider = { kind: 'identity' };
    return { text: textWith(encrypting, identity), firstText: textWith(identity, encrypting), keyName };
  }
  const isRotated = (entry: ConfigurationEntry) =>
    resources === undefined || entry.resources.some(resource => resources.includes(resource));
  let plugins = 0;
  // An API server refuses two KMS v2 providers with one name, even for the same plugin
  // (apiserver/validation/validation.go).
  const ownName = (given: CreateConfigurationOptions['provider']) =>
    typeof given === 'object' && ++plugins > 1 ? { ...given, name: `${given.name}-${plugins}` } : given;
  const rotated = previous.entries.map(entry =>
    isRotated(entry) ? rotate(entry, keyName, ownName(options.provider)) : { first: entry, second: entry },
  );
  return {
    text: configurationText({ entries: rotated.map(({ first }) => first) }),
    firstText: configurationText({ entries: rotated.map(({ second }) => second) }),
    keyName,
  };
}

/** Returns the entry with a new key in first place, and in second place. Each entry gets a separate secret. */
function rotate(
  { resources, providers }: ConfigurationEntry,
  keyName: string,
  kind: CreateConfigurationOptions['provider'],
): { readonly first: ConfigurationEntry; readonly second: ConfigurationEntry } {
  const [current, ...rest] = providers;
  const added = newProvider(kind ?? (current && isLocalProvider(current) ? current.kind : recommended), keyName);
  if (current && isLocalProvider(current) && isLocalProvider(added) && added.kind === current.kind) {
    const [writing, ...older] = current.keys;
    const withKeys = (...keys: readonly (EncryptionKey | undefined)[]): ConfigurationEntry => ({
      resources,
      providers: [{ kind: current.kind, keys: keys.filter(each => each !== undefined) }, ...rest],
    });
    return { first: withKeys(...added.keys, writing, ...older), second: withKeys(writing, ...added.keys, ...older) };
  }
  return {
    first: { resources, providers: [added, ...providers] },
    second: { resources, providers: providers.toSpliced(1, 0, added) },
  };
}

function newProvider(kind: LocalProviderKind | KmsPlugin, keyName: string): LocalProvider | KmsProvider {
  if (typeof kind !== 'string') {
    return { kind: 'kms', version: 'v2', timeoutMilliseconds: kmsDefaults.timeoutMilliseconds, ...kind };
  }
  const length = localProviders[kind].keyLengths.at(-1) as number;
  return { kind, keys: [new EncryptionKey(keyName, randomBytes(length))] };
}

/**
 * Returns the file of a configuration, including its secrets. Comments of the original file are not preserved. Formats
 * YAML with all strings quoted as in JSON, which YAML parses identically.
 */
export function configurationText({ entries }: EncryptionConfiguration): string {
  const hasKeys = entries.some(({ providers }) => providers.some(isLocalProvider));
  const lines = [
    ...(hasKeys
      ? [
          '# Contains the keys for everything that it encrypts. Only the API server should be able to read it (mode 0600). Do not',
          '# commit it to a repository. Back it up separately from etcd: without the keys, the encrypted data cannot be read.',
        ]
      : ['# The keys are in the key management service. Without them, the encrypted data cannot be read.']),
    'apiVersion: apiserver.config.k8s.io/v1',
    'kind: EncryptionConfiguration',
    'resources:',
  ];
  for (const { resources, providers } of entries) {
    lines.push('  - resources:', ...resources.map(resource => `      - ${quoted(resource)}`), '    providers:');
    lines.push(...providers.flatMap(linesOfProvider).map(line => `      ${line}`));
  }
  return `${lines.join('\n')}\n`;
}

function linesOfProvider(provider: EncryptionProvider): readonly string[] {
  if (provider.kind === 'identity') {
    return ['- identity: {}'];
  }
  if (provider.kind === 'kms') {
    const { version, name, endpoint, timeoutMilliseconds, cacheSize } = provider;
    return presentItems([
      '- kms:',
      `    apiVersion: ${version}`,
      `    name: ${quoted(name)}`,
      `    endpoint: ${quoted(endpoint)}`,
      `    timeout: ${timeoutMilliseconds}ms`,
      cacheSize !== undefined && `    cachesize: ${cacheSize}`,
    ]);
  }
  const keys = provider.keys.flatMap(key => [
    `      - name: ${quoted(key.name)}`,
    `        secret: ${quoted(Buffer.from(key.secret()).toString('base64'))}`,
  ]);
  return [`- ${provider.kind}:`, '    keys:', ...keys];
}

function quoted(text: string): string {
  return JSON.stringify(text);
}

/**
 * Returns the configuration with the given key in first place in every entry that has it, so that values are encrypted
 * with it.
 * @param provider By default any.
 * @param keyName for KMS, the name of the plugin.
 */
export function withFirstKey(
  { entries }: EncryptionConfiguration,
  { provider: kind, keyName }: { readonly provider?: string; readonly keyName: string },
): EncryptionConfiguration {
  const has = (provider: EncryptionProvider) =>
    (kind === undefined || provider.kind === kind) && providerHasKey(provider, keyName);
  return {
    entries: entries.map(entry => {
      const chosen = entry.providers.find(has);
      return chosen === undefined
        ? entry
        : { ...entry, providers: [keyFirst(chosen, keyName), ...entry.providers.filter(each => each !== chosen)] };
    }),
  };
}

function keyFirst(provider: EncryptionProvider, keyName: string): EncryptionProvider {
  return isLocalProvider(provider)
    ? { ...provider, keys: provider.keys.toSorted((a, b) => Number(b.name === keyName) - Number(a.name === keyName)) }
    : provider;
}
