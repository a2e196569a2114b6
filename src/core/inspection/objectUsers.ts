/** Finds the objects that refer to one by its name. */
import { bytesFromText, equalBytes, indexOfBytes } from '../base/bytes';
import type { FieldPath } from '../formats/json';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { walkValues } from '../keyspace/walkValues';
import { prefixesOfRegistry, referencesOf } from '../kubernetes/references';
import { describeRegistryKey, registryOfKey } from '../kubernetes/registryPath';
import { decodeValue } from '../values/decodeValue';

export interface ObjectUser {
  readonly key: Uint8Array;
  /** The decrypted value. */
  readonly value: Uint8Array;
  /** The fields that contain the reference. */
  readonly paths: readonly FieldPath[];
}

export interface ObjectUsers {
  /** The first few users, in key order. */
  readonly users: readonly ObjectUser[];
  /** The numbers of all users by their kind. */
  readonly counts: ReadonlyMap<string, number>;
  /** The number of objects that could not be decrypted. */
  readonly unread: number;
  readonly revision: bigint;
}

export interface UsersOptions {
  /** Returns the plaintext of a value; undefined if it cannot be decrypted. */
  open(key: Uint8Array, value: Uint8Array): Promise<Uint8Array | undefined>;
  readonly revision?: bigint | undefined;
  readonly signal?: AbortSignal;
  onProgress?(share: number): void;
}

const maxUsers = 500;
/** Maximum size of the values of the listed users together, in bytes. */
const maxBytes = 32 * 1024 * 1024;
/** Maximum number of kinds. Further ones are counted without a name. */
const maxKinds = 100;

/**
 * Finds the users of an object. It reads all objects of the API server except Events, because an object of any
 * namespace can refer to this one.
 * @throws what the reader throws.
 */
export async function objectUsers(
  reader: KeyspaceReader,
  used: Uint8Array,
  options: UsersOptions,
): Promise<ObjectUsers> {
  const { open, revision: wanted, signal, onProgress } = options;
  const registry = registryOfKey(used, reader.etcdPrefixes);
  const name = bytesFromText(describeRegistryKey(used, reader.etcdPrefixes)?.name ?? '');
  const prefixes = registry === undefined || name.length === 0 ? [] : prefixesOfRegistry(registry);
  const below = (directory: string) => prefixes.map(prefix => bytesFromText(`${prefix}/${directory}`));
  const walk = { except: below('events/'), revision: wanted, signal };
  // A custom resource refers to its definition by its key, so its value is not searched for the name.
  const isDefinition = describeRegistryKey(used, reader.etcdPrefixes)?.resource === 'customresourcedefinitions';
  const mayUse = (key: Uint8Array, value: Uint8Array) =>
    isDefinition
      ? describeRegistryKey(key, reader.etcdPrefixes)?.what === 'customResource'
      : indexOfBytes(value, name) >= 0;
  const users: ObjectUser[] = [];
  const counts = new Map<string, number>();
  let unread = 0;
  let bytes = 0;
  let revision = 0n;
  const addUser = (kind: string, key: Uint8Array, value: Uint8Array, paths: readonly FieldPath[]) => {
    const counted = counts.has(kind) || counts.size < maxKinds ? kind : '';
    counts.set(counted, (counts.get(counted) ?? 0) + 1);
    bytes += value.length;
    if (users.length < maxUsers && bytes <= maxBytes) {
      users.push({ key, value: new Uint8Array(value), paths });
    }
  };
  for await (const page of walkValues(reader, below(''), walk)) {
    revision = page.revision;
    onProgress?.(page.walked / Math.max(1, page.total));
    for (const { key, value: stored } of page.keyValues) {
      const value = await open(key, stored);
      unread += value ? 0 : 1;
      const { object = null, kind = '' } = value && mayUse(key, value) ? decodeValue(key, value) : {};
      const paths = referencesOf(object, reader.etcdPrefixes, { key })
        .filter(({ keys }) => keys.some(each => equalBytes(each, used)))
        .map(({ path }) => path);
      if (value && paths.length > 0) {
        addUser(kind, key, value, paths);
      }
    }
  }
  return { users, counts, unread, revision };
}
