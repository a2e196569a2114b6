import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { hasPrefixAt } from '#core/values/atRestLabel';
import { maxChoices } from '#protocol/watch';
import { nameOfKey } from '../shared/writeLists/rowNames';

/**
 * The maximum number of directories whose names are collected. Beyond that, names may be missing from the filter menus.
 */
const maxDirectories = 5000;
const slash = 0x2f;

/**
 * The resources and namespaces of all keys received so far, up to the size of a menu. All keys in a directory share
 * both, and there are far fewer directories than events. Therefore only the directory of a key is checked, without
 * creating a string or an object.
 */
export class SeenNames {
  private readonly seenResources = new Set<string>();
  private readonly seenNamespaces = new Set<string>();
  /** The known directories by hash. Directories with the same hash share an entry. */
  private readonly examples = new Map<number, Uint8Array[]>();
  private directories = 0;

  constructor(private readonly etcdPrefixes: EtcdPrefixes) {}

  get resources(): readonly string[] {
    return [...this.seenResources].sort();
  }

  get namespaces(): readonly string[] {
    return [...this.seenNamespaces].sort();
  }

  note(key: Uint8Array): void {
    const length = key.lastIndexOf(slash) + 1;
    const hash = hashOf(key, length);
    const alike = this.examples.get(hash);
    if (alike?.some(example => isWithin(key, length, example)) || this.directories >= maxDirectories) {
      return;
    }
    this.directories++;
    // A copy, because the key is a view of a larger buffer.
    const example = key.slice(0, length);
    if (alike) {
      alike.push(example);
    } else {
      this.examples.set(hash, [example]);
    }
    const { resource, namespace } = nameOfKey(key, this.etcdPrefixes);
    addBounded(this.seenResources, resource);
    addBounded(this.seenNamespaces, namespace);
  }
}

/** Returns the FNV-1a hash of the first bytes (IETF draft "The FNV Non-Cryptographic Hash Algorithm"). */
function hashOf(bytes: Uint8Array, length: number): number {
  let hash = 0x811c9dc5;
  for (let index = 0; index < length; index++) {
    hash = Math.imul(hash ^ (bytes[index] ?? 0), 0x01000193);
  }
  return hash;
}

function isWithin(key: Uint8Array, length: number, directory: Uint8Array): boolean {
  return directory.length === length && hasPrefixAt(key, 0, length, directory);
}

function addBounded(seen: Set<string>, name: string): void {
  if (name !== '' && seen.size < maxChoices) {
    seen.add(name);
  }
}
