/**
 * Reads the providers of an entry, with the same checks as the API server (k8s.io/apiserver,
 * apis/apiserver/validation/validation_encryption.go).
 */

import { parseDuration } from '../../../kubernetes/parseDuration';
import { EncryptionKey, type EncryptionProvider, type KmsProvider, kmsDefaults } from '../../encryptionConfiguration';
import { type LocalProviderKind, localProviders, providerKinds } from '../../localProviders';
import type { ConfigurationNode } from './configurationNode';
import type { ConfigurationReader } from './configurationReader';

/** The maximum of a signed 32-bit integer (types_encryption.go). */
const maxCacheSize = 2 ** 31 - 1;

/**
 * @param kmsNames the plugin names found so far in the whole file. The function adds those that it finds.
 * @returns the provider, or undefined if the reader has recorded a problem.
 */
export function readProvider(
  reader: ConfigurationReader,
  node: ConfigurationNode,
  kmsNames: Set<string>,
): EncryptionProvider | undefined {
  const fields = reader.object(node, providerKinds);
  const named = providerKinds.filter(kind => (fields?.get(kind)?.value.kind ?? 'null') !== 'null');
  const [kind] = named;
  const provider = kind && fields?.get(kind);
  if (fields === undefined || kind === undefined || provider === undefined) {
    // If there is an unknown field, probably a misspelled provider, it has already been recorded.
    if (fields && [...fields.keys()].every(name => (providerKinds as readonly string[]).includes(name))) {
      reader.problems.add('noProvider', { start: node.start, end: node.end, path: node.path });
    }
    return undefined;
  }
  if (named.length > 1) {
    reader.problems.add('severalProviders', node);
    return undefined;
  }
  if (kind === 'identity') {
    return reader.object(provider, []) && { kind };
  }
  return kind === 'kms' ? readKms(reader, provider, kmsNames) : readLocal(reader, provider, kind);
}

function readLocal(
  reader: ConfigurationReader,
  node: ConfigurationNode,
  kind: LocalProviderKind,
): EncryptionProvider | undefined {
  const fields = reader.object(node, ['keys']);
  if (!fields) {
    return undefined;
  }
  const keys = reader.items(node, fields.get('keys'), 'keys').flatMap(item => {
    const key = reader.object(item, ['name', 'secret']);
    const name = key && reader.requiredText(item, key.get('name'), 'name');
    const secret = key && readSecret(reader, item, key.get('secret'), localProviders[kind].keyLengths);
    return name === undefined || secret === undefined ? [] : [new EncryptionKey(name, secret)];
  });
  return { kind, keys };
}

/** Returns the bytes of a key, or undefined if the reader has recorded a problem. */
export function readSecret(
  reader: ConfigurationReader,
  outer: ConfigurationNode,
  node: ConfigurationNode | undefined,
  lengths: readonly number[],
): Uint8Array | undefined {
  const text = reader.requiredText(outer, node, 'secret');
  if (text === undefined || node === undefined) {
    return undefined;
  }
  const secret = bytesFromBase64(text);
  // Talos writes these instead of a secret, for example in a support bundle.
  if (text === 'REDACTED' || /^\*+$/.test(text)) {
    reader.problems.add('redactedSecret', node);
    return undefined;
  }
  if (secret === undefined) {
    reader.problems.add('badBase64', node);
    return undefined;
  }
  if (!lengths.includes(secret.length)) {
    reader.problems.add('badKeyLength', node, { bytes: secret.length, expected: lengths.join(', ') });
    return undefined;
  }
  return secret;
}

/** Decodes standard base64 with padding. Line breaks are ignored (Go's base64.StdEncoding). */
function bytesFromBase64(text: string): Uint8Array | undefined {
  const plain = text.replace(/[\r\n]/g, '');
  return plain.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(plain)
    ? new Uint8Array(Buffer.from(plain, 'base64'))
    : undefined;
}

function readKms(reader: ConfigurationReader, node: ConfigurationNode, kmsNames: Set<string>): KmsProvider | undefined {
  const fields = reader.object(node, ['apiVersion', 'name', 'cachesize', 'endpoint', 'timeout']);
  if (!fields) {
    return undefined;
  }
  const version = readVersion(reader, fields.get('apiVersion'));
  const name = readName(reader, node, fields.get('name'), { version, kmsNames });
  const endpoint = readEndpoint(reader, node, fields.get('endpoint'));
  const timeoutMilliseconds = readTimeout(reader, fields.get('timeout'));
  const cacheSize = readCacheSize(reader, fields.get('cachesize'), version);
  if (!version || name === undefined || endpoint === undefined || timeoutMilliseconds === undefined) {
    return undefined;
  }
  return { kind: 'kms', version, name, endpoint, timeoutMilliseconds, ...(version === 'v1' && { cacheSize }) };
}

function readVersion(reader: ConfigurationReader, node: ConfigurationNode | undefined): 'v1' | 'v2' | undefined {
  const text = reader.text(node) || kmsDefaults.version;
  if (text === 'v1' || text === 'v2') {
    return text;
  }
  if (node) {
    reader.problems.add('badKmsVersion', node, { expected: 'v1, v2' });
  }
  return undefined;
}

function readName(
  reader: ConfigurationReader,
  outer: ConfigurationNode,
  node: ConfigurationNode | undefined,
  { version, kmsNames }: { readonly version: string | undefined; readonly kmsNames: Set<string> },
): string | undefined {
  const name = reader.requiredText(outer, node, 'name');
  if (name === undefined || node === undefined) {
    return undefined;
  }
  if (version !== 'v1' && name.includes(':')) {
    reader.problems.add('badKmsName', node);
  }
  if (version !== 'v1' && kmsNames.has(name)) {
    reader.problems.add('duplicateKmsName', node);
  }
  kmsNames.add(name);
  return name;
}

function readEndpoint(
  reader: ConfigurationReader,
  outer: ConfigurationNode,
  node: ConfigurationNode | undefined,
): string | undefined {
  const endpoint = reader.requiredText(outer, node, 'endpoint');
  if (endpoint !== undefined && node && !isUnixUrl(endpoint)) {
    reader.problems.add('badEndpoint', node, { expected: 'unix:///path' });
  }
  return endpoint;
}

/** Returns true if Go's `url.Parse` accepts a text, and its scheme is `unix`. It checks no escapes in the query. */
function isUnixUrl(text: string): boolean {
  const [, host = '', path] = /^unix:(?:\/\/([^/?#]*))?([^?#]*)/i.exec(text) ?? [];
  const hasControlCharacter = /[^\x20-\x7e\x80-\uffff]/.test(text);
  const hasBadEscape = path?.startsWith('/') === true && /%(?![\da-f]{2})/i.test(path);
  const isHost = /^[^ :%\\^`{|}]*(?::\d*)?$/.test(host.slice(host.lastIndexOf('@') + 1));
  return path !== undefined && isHost && !hasControlCharacter && !hasBadEscape;
}

/** Parses a Go duration, such as `3s` or `1m30s`, which must be positive. */
function readTimeout(reader: ConfigurationReader, node: ConfigurationNode | undefined): number | undefined {
  const text = reader.text(node);
  if (text === undefined || node === undefined) {
    return kmsDefaults.timeoutMilliseconds;
  }
  const nanoseconds = parseDuration(text);
  if (nanoseconds === undefined || nanoseconds <= 0n) {
    reader.problems.add('badTimeout', node, { expected: '3s' });
    return undefined;
  }
  return Number(nanoseconds) / 1e6;
}

function readCacheSize(
  reader: ConfigurationReader,
  node: ConfigurationNode | undefined,
  version: string | undefined,
): number {
  if (node === undefined || node.value.kind === 'null') {
    return kmsDefaults.cacheSize;
  }
  const size = node.value.kind === 'number' ? node.value.number : Number.NaN;
  // For v1, a negative size disables the cache. v2 has no such setting.
  if (version === 'v2' || !Number.isInteger(size) || size === 0 || size > maxCacheSize || size < -maxCacheSize - 1) {
    reader.problems.add('badCacheSize', node);
  }
  return size;
}
