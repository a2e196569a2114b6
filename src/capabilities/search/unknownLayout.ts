/** Recognizes objects whose keys cannot be derived from their names, as on kcp. */
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { EtcdscopeError, throwIfUnanswered, throwUnless } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { CallOptions } from '#core/base/keyValue';
import { textAt } from '#core/formats/json';
import { fitsPath } from '#core/formats/keyLayout';
import { type KeyspaceReader, maxRangesTogether } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { listLevel } from '#core/keyspace/listLevel';
import { searchKeys } from '#core/keyspace/searchKeys';
import { describeRegistryKey, usualDirectories } from '#core/kubernetes/registryPath';
import { decodeValue } from '#core/values/decodeValue';
import { keyFromInput } from '#report/keyInput';
import { nameText } from '#report/messageText';
import { namespaceKeys } from '../knownRegistries';
import { usedRegistries } from './resourceDirectories';

/** Objects as kubectl names them. */
export interface ObjectPath {
  readonly type: string;
  readonly namespace: string | undefined;
  readonly name: string | undefined;
}

/** The number of objects that must all differ from their keys. A single one can be a copy under a wrong key. */
const sampleSize = 3;
const maxSuggested = 5;
/** The maximum number of directories of an API server that are read to find its groups. */
const maxDirectories = 1000;

/**
 * Returns the directories of a type whose objects do not fit their keys. Call it only after the usual keys were not
 * found, because it takes several requests.
 * @param usual Where Kubernetes would store the type, each with a trailing slash.
 * @throws what the reader throws, except for a missing permission.
 */
export async function findUnknownLayout(
  reader: KeyspaceReader,
  type: string,
  usual: readonly string[],
  options: CallOptions,
): Promise<readonly string[]> {
  const found: string[] = [];
  try {
    for (const directory of new Set([...usual, ...(await findInGroups(reader, type, usual, options))])) {
      if (await hasUnknownLayout(reader, keyFromInput(directory), options)) {
        found.push(directory);
      }
    }
  } catch (error) {
    throwUnless(error, 'auth.permissionDenied');
  }
  return found;
}

/** kcp stores every resource below its group, also those that are built in, and those without a definition. */
async function findInGroups(reader: KeyspaceReader, type: string, usual: readonly string[], { signal }: CallOptions) {
  const described =
    usual[0] === undefined ? undefined : describeRegistryKey(keyFromInput(usual[0]), reader.etcdPrefixes);
  const [word = ''] = type.toLowerCase().split('.');
  const resources = described ? [described.resource] : [word, `${word}s`];
  const candidates: Uint8Array[] = [];
  for (const registry of await usedRegistries(reader, { signal })) {
    const prefix = bytesFromText(`${registry}/`);
    const likelyDirectories = usualDirectories(prefix, reader.etcdPrefixes);
    const { children } = await listLevel(reader, prefix, { limit: maxDirectories, likelyDirectories, signal });
    const groups = children.filter(
      ({ name, isLeaf }) => !isLeaf && (name.includes('.') || name === 'apps' || name === 'batch'),
    );
    candidates.push(...groups.flatMap(({ key }) => resources.map(each => keyFromInput(`${keyText(key)}${each}/`))));
  }
  const found: string[] = [];
  for (let from = 0; from < candidates.length; from += maxRangesTogether) {
    const batch = candidates.slice(from, from + maxRangesTogether);
    const requests = batch.map(directory => ({ ...prefixRange(directory), countOnly: true }));
    const results = await reader.ranges(requests, { signal });
    found.push(...batch.filter((_, index) => results[index]?.count).map(keyText));
  }
  return found;
}

/** Returns true if the first objects in the directory of a type do not fit their keys. */
export async function hasUnknownLayout(
  reader: KeyspaceReader,
  directory: Uint8Array,
  { signal }: CallOptions,
): Promise<boolean> {
  const request = { ...prefixRange(directory), limit: sampleSize, allowsMissingValues: true };
  const { keyValues } = await reader.range(request, { signal });
  const fits = keyValues.map(({ key, value }) =>
    fitsPath(decodeValue(key, value).object, textFromBytes(key.subarray(directory.length)) ?? ''),
  );
  return fits.length > 0 && !fits.includes(true);
}

/**
 * Returns true if the keys do not show which objects are in a namespace, so that selecting by it would be a guess.
 * What cannot be read, for lack of a permission or in a corrupted file, is no evidence of that.
 * @throws EtcdscopeError if the cluster does not answer.
 */
export async function hidesNamespace(
  reader: KeyspaceReader,
  namespace: string,
  { signal }: CallOptions,
): Promise<boolean> {
  try {
    if ((await namespaceKeys(reader, namespace, '')).length > 0) {
      return false;
    }
    for (const registry of await usedRegistries(reader, { signal })) {
      if (await hasMostlyMisplacedObjects(reader, bytesFromText(`${registry}/`), { signal })) {
        return true;
      }
    }
  } catch (error) {
    throwIfUnanswered(error);
  }
  return false;
}

/** The number of directories of an API server whose first objects are compared with their keys. */
const sampledDirectories = 32;

async function hasMostlyMisplacedObjects(reader: KeyspaceReader, prefix: Uint8Array, { signal }: CallOptions) {
  const likelyDirectories = usualDirectories(prefix, reader.etcdPrefixes);
  const { children } = await listLevel(reader, prefix, { limit: sampledDirectories, likelyDirectories, signal });
  const requests = children.map(({ key }) => ({ ...prefixRange(key), limit: 1, allowsMissingValues: true }));
  const samples = (await reader.ranges(requests, { signal })).flatMap(({ keyValues }) => keyValues);
  const fits = samples.flatMap(({ key, value }) => {
    const { object } = decodeValue(key, value);
    if (!textAt(object, 'metadata', 'name')) {
      return [];
    }
    const { namespace, name = '' } = describeRegistryKey(key, reader.etcdPrefixes) ?? {};
    return fitsPath(object, namespace === undefined ? name : `${namespace}/${name}`);
  });
  return 2 * fits.filter(Boolean).length < fits.length;
}

/**
 * Returns the error for a name that cannot be turned into a key. It suggests only keys that exist.
 * @param directories From {@link findUnknownLayout}.
 */
export async function createLayoutError(
  reader: KeyspaceReader,
  text: string,
  { namespace, name }: ObjectPath,
  directories: readonly string[],
  { signal }: CallOptions,
): Promise<EtcdscopeError> {
  const matches = (key: Uint8Array) => {
    const parts = keyText(key).split('/');
    return (name === undefined || parts.at(-1) === name) && (namespace === undefined || parts.at(-2) === namespace);
  };
  const keys: string[] = [];
  for (const directory of directories) {
    const options = { prefix: keyFromInput(directory), limit: maxSuggested - keys.length, signal };
    for await (const { key } of searchKeys(reader, matches, options)) {
      keys.push(nameText(keyText(key)));
    }
  }
  return new EtcdscopeError('input.notOneObject', {
    name: text,
    reason: 'layout',
    found: keys.join(', '),
    prefix: directories[0],
  });
}
