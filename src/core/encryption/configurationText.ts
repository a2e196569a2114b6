/** Reads and writes the text of an EncryptionConfiguration. */

import { createDecipheriv, createHash, pbkdf2Sync, randomBytes } from 'node:crypto';
import { bytesFromText } from '../base/bytes';
import { isRecord, presentItems } from '../base/collections';
import { EtcdscopeError } from '../base/errors';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { type LocalProviderKind, localProviderKinds, localProviders } from './atRestEnvelope';
import {
  allKeyNames,
  type ConfigurationEntry,
  type ConfigurationProblemCode,
  type EncryptionConfiguration,
  EncryptionKey,
  type EncryptionProvider,
  groupResourceFrom,
  groupResourceText,
  hasKey,
  isLocalProvider,
  type KmsProvider,
  kmsDefaults,
  type LocalProvider,
} from './encryptionConfiguration';
import {
  type ConfigurationNode,
  ConfigurationProblems,
  readConfigurationNode,
} from './internal/configuration/configurationNode';
import { ConfigurationReader } from './internal/configuration/configurationReader';
import { readProvider } from './internal/configuration/readProviders';

const apiVersion = 'apiserver.config.k8s.io/v1';
const kind = 'EncryptionConfiguration';

/**
 * Parses an EncryptionConfiguration in YAML or JSON.
 *
 * Stricter than an API server in one respect: unknown fields are problems, because they have no effect.
 * @throws {ConfigurationError} with the position of each problem that prevents an API server from starting with the
 * file. Only {@link EncryptionKey} contains secrets, the error does not.
 */
export function parseEncryptionConfiguration(text: string): EncryptionConfiguration {
  const problems = new ConfigurationProblems();
  const root = readConfigurationNode(text, problems);
  const reader = new ConfigurationReader(problems);
  const fields = reader.object(root, ['apiVersion', 'kind', 'resources']);
  problems.throwIfAny();
  const checkType = (name: string, expected: string, code: ConfigurationProblemCode) => {
    const node = fields?.get(name);
    const text = reader.requiredText(root, node, name);
    if (text !== undefined && text !== expected && node) {
      problems.add(code, node, { expected });
    }
  };
  checkType('kind', kind, 'wrongKind');
  checkType('apiVersion', apiVersion, 'wrongApiVersion');
  const kmsNames = new Set<string>();
  const entries = reader
    .items(root, fields?.get('resources'), 'resources')
    .map(node => readEntry(reader, node, kmsNames));
  checkResources(
    problems,
    entries.map(({ named }) => named),
  );
  problems.throwIfAny();
  return { entries: entries.map(({ entry }) => entry) };
}

interface ReadEntry {
  readonly entry: ConfigurationEntry;
  readonly named: readonly NamedResource[];
}

function readEntry(reader: ConfigurationReader, node: ConfigurationNode, kmsNames: Set<string>): ReadEntry {
  const fields = reader.object(node, ['resources', 'providers']);
  if (!fields) {
    return { entry: { resources: [], providers: [] }, named: [] };
  }
  const named = reader.items(node, fields.get('resources'), 'resources').flatMap((item): NamedResource[] => {
    const text = reader.requiredText(item, item, '');
    return text === undefined ? [] : [{ node: item, text }];
  });
  const providers = reader
    .items(node, fields.get('providers'), 'providers')
    .map(item => readProvider(reader, item, kmsNames))
    .filter((provider): provider is EncryptionProvider => provider !== undefined);
  return { entry: { resources: named.map(({ text }) => text), providers }, named };
}

/**
 * A resource name in the file. The checks below follow the API server (validation_encryption.go;
 * encryptionconfig/config.go for resources that a wildcard masks).
 */
interface NamedResource {
  readonly node: ConfigurationNode;
  readonly text: string;
}

/** Stored, but not served by an API. */
const notServed: readonly string[] = ['apiserveripinfo', 'serviceipallocations', 'servicenodeportallocations'];
const goneGroups: readonly string[] = ['events.k8s.io', 'extensions'];

/** @param lists the resources of each entry, in the order of the file. */
function checkResources(problems: ConfigurationProblems, lists: readonly (readonly NamedResource[])[]): void {
  /**
   * The wildcards so far, by the group that they cover. Later entries must not name a resource that one of them covers.
   */
  const wildcards = new Map<string, NamedResource>();
  for (const list of lists) {
    const counts = countNames(list);
    for (const resource of list) {
      const code = wrongName(resource.text) ?? wrongBeside(resource, counts);
      if (code) {
        problems.add(code, resource.node);
        continue;
      }
      const named = groupResourceFrom(resource.text);
      const mask = wildcards.get(named.group) ?? wildcards.get('*');
      if (mask) {
        problems.add('maskedResource', resource.node, { other: mask.node.path });
      } else if (named.resource === '*') {
        wildcards.set(named.group, resource);
      }
    }
  }
}

function wrongName(text: string): ConfigurationProblemCode | undefined {
  const { resource, group } = groupResourceFrom(text);
  if (text.toLowerCase() !== text) {
    return 'capitalLetters';
  }
  if (text === '*') {
    return 'bareStar';
  }
  if (notServed.includes(text)) {
    return 'notServed';
  }
  if (goneGroups.includes(group)) {
    return 'goneGroup';
  }
  return group === '*' && resource !== '*' ? 'acrossGroups' : undefined;
}

interface NameCounts {
  readonly all: number;
  readonly byGroup: ReadonlyMap<string, number>;
  readonly byName: ReadonlyMap<string, number>;
}

function countNames(list: readonly NamedResource[]): NameCounts {
  const byGroup = new Map<string, number>();
  const byName = new Map<string, number>();
  for (const named of list.map(({ text }) => groupResourceFrom(text))) {
    const name = groupResourceText(named);
    byGroup.set(named.group, (byGroup.get(named.group) ?? 0) + 1);
    byName.set(name, (byName.get(name) ?? 0) + 1);
  }
  return { all: list.length, byGroup, byName };
}

/**
 * Checks a name against its own list, where the order does not matter: of two overlapping names, either can come first.
 */
function wrongBeside(
  { text }: NamedResource,
  { all, byGroup, byName }: NameCounts,
): ConfigurationProblemCode | undefined {
  const { resource, group } = groupResourceFrom(text);
  if ((byName.get(groupResourceText({ resource, group })) ?? 0) > 1) {
    return 'duplicateResource';
  }
  const covered = group === '*' ? all : (byGroup.get(group) ?? 0);
  return resource === '*' && covered > 1 ? 'overlappingResources' : undefined;
}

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
    (kind === undefined || provider.kind === kind) && hasKey(provider, keyName);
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

// k3s and RKE2 keep their CAs and their EncryptionConfiguration in etcd, encrypted with the token of the servers.
// Source: k3s-io/k3s at c5b15879 (February 2026), pkg/cluster/encrypt.go, pkg/clientaccess/token.go and
// pkg/bootstrap/bootstrap.go.

export const bootstrapPrefix = '/bootstrap/';

const hashDigits = 12;
const rounds = 4096;
const keyBytes = 32;
const nonceBytes = 12;
const tagBytes = 16;

/**
 * Returns the password in `K10CA-HASH::USER:PASSWORD`, or a short token itself; undefined for a text that looks like
 * neither.
 */
export function parseToken(text: string): string | undefined {
  const [, ofLong, short] = /^(?:K10(?:[\da-f]{64})?::[^:\s]*:(.+)|([^\s{[:]{8,256}))$/.exec(text.trim()) ?? [];
  return ofLong ?? short;
}

/**
 * Returns the text of the EncryptionConfiguration; undefined if the cluster has none. The keys of the CAs are dropped.
 * @throws EtcdscopeError `encryption.noConfiguration` with the reason `wrongToken`; any error of the reader.
 */
export async function readBootstrapConfiguration(
  reader: KeyspaceReader,
  password: string,
): Promise<string | undefined> {
  const hash = createHash('sha256').update(password).digest('hex').slice(0, hashDigits);
  const { keyValues } = await reader.range({ key: bytesFromText(bootstrapPrefix + hash) });
  const files = keyValues[0] && decryptFiles(keyValues[0].value, password);
  if (!isRecord(files)) {
    throw new EtcdscopeError('encryption.noConfiguration', { reason: 'wrongToken' });
  }
  const content = isRecord(files.EncryptionConfig) && files.EncryptionConfig.Content;
  return typeof content === 'string' ? Buffer.from(content, 'base64').toString() : undefined;
}

/** @param value `SALT:BASE64`. */
function decryptFiles(value: Uint8Array, password: string): unknown {
  const [salt = '', base64 = ''] = Buffer.from(value).toString().split(':', 2);
  const sealed = Buffer.from(base64, 'base64');
  const key = pbkdf2Sync(password, salt, rounds, keyBytes, 'sha1');
  try {
    const decipher = createDecipheriv('aes-256-gcm', key, sealed.subarray(0, nonceBytes), { authTagLength: tagBytes });
    decipher.setAuthTag(sealed.subarray(-tagBytes));
    return JSON.parse(
      Buffer.concat([decipher.update(sealed.subarray(nonceBytes, -tagBytes)), decipher.final()]).toString(),
    );
  } catch {
    // The error of JSON would quote keys.
    return undefined;
  }
}
