/** Keys as files in folders, for everything that browses a file system: breadcrumbs and other extensions. */
import { EtcdscopeError } from '#core/base/errors';
import { countKeys } from '#core/keyspace/countKeys';
import { pathFromKey, prefixFromFolder, relativeFolder } from '#core/keyspace/keyPath';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import type { LevelCursor } from '#core/keyspace/levelChild';
import { listLevel } from '#core/keyspace/listLevel';

const slash = 0x2f;

const pageSize = 10_000;

/**
 * Maximum number of entries. Reading a larger folder fails, because a truncated list would look complete. The tree
 * shows all keys.
 */
const maxEntries = 100_000;

export interface DirectoryEntry {
  /** The last segment of the entry's path. */
  readonly name: string;
  readonly isFile: boolean;
}

/**
 * Returns true if the path is a folder. The root and the folder for keys without a leading slash always exist, any
 * other folder only while it contains keys.
 */
export async function isDirectory(reader: () => Promise<KeyspaceReader>, path: string): Promise<boolean> {
  if (path === '/' || path === '' || path === relativeFolder) {
    return true;
  }
  const prefix = prefixFromFolder(path);
  return prefix !== undefined && (await countKeys(await reader(), prefix)) > 0;
}

/**
 * Returns the entries of a folder; undefined for a path that cannot be a folder. A key that is also a folder is listed
 * as a file.
 * @throws EtcdscopeError `key.tooMany` for a folder with more than 100,000 entries.
 */
export async function readDirectory(
  reader: KeyspaceReader,
  path: string,
): Promise<readonly DirectoryEntry[] | undefined> {
  const prefix = prefixFromFolder(path);
  if (!prefix) {
    return undefined;
  }
  const entries = new Map<string, DirectoryEntry>();
  let next: LevelCursor | undefined;
  do {
    const page = await listLevel(reader, prefix, { limit: pageSize, next });
    for (const { key, isLeaf } of page.children) {
      const childPath = pathFromKey(isLeaf ? key : key.subarray(0, -1));
      const name = childPath.slice(childPath.lastIndexOf('/') + 1);
      const isElsewhere = prefix.length === 0 && key[0] === slash;
      if (!isElsewhere && (isLeaf || !entries.has(name))) {
        entries.set(name, { name, isFile: isLeaf });
      }
    }
    next = page.next;
    if (entries.size > maxEntries) {
      throw new EtcdscopeError('key.tooMany', { key: keyText(prefix) });
    }
  } while (next);
  return [...entries.values()];
}
