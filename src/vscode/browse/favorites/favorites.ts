/** The keys and prefixes that the user has starred. They are kept for each workspace. */

import { count, oneOf, optional, record, type ShapeType, text } from '#core/base/shape';
import { maxDocumentKey } from '#core/keyspace/keyPath';
import { bytesFromKeyText, keyText } from '#core/keyspace/keyText';
import type { EditorStorage, Stored } from '../../shared/editorStorage';
import type { KeysRow } from '../../shared/targets/selectedRows';

/** The state of a favorite when the user last opened it. */
export interface SeenState {
  /** The revision of the whole cluster at that time, not that of a key. */
  readonly revision: bigint;
  /** The number of its keys. A deletion leaves no key with a newer revision. */
  readonly count: number;
}

export interface Favorite {
  readonly target: KeysRow;
  /** Absent until it has been read for the first time. */
  readonly seen: SeenState | undefined;
}

/** For one connection. Each favorite is followed separately. */
export const maxFavorites = 30;

const storedFavorite = record({
  connectionId: text(),
  kind: oneOf('key', 'prefix'),
  /** In the notation of `keyText`, in which a byte takes up to four characters. */
  name: text(4 * maxDocumentKey),
  seen: optional(record({ revision: (value): value is string => /^\d{1,19}$/.test(String(value)), count })),
});
type StoredFavorite = ShapeType<typeof storedFavorite>;

/** It has no state of its own, so it also sees what other windows change. */
export class Favorites {
  private readonly stored: Stored<readonly StoredFavorite[]>;

  constructor(storage: EditorStorage) {
    this.stored = storage.list('keyspace.favorites', storedFavorite, ['connectionId', 'kind', 'name']);
  }

  /** Returns the favorites of a connection, in the order in which they were added. */
  list(connectionId: string): readonly Favorite[] {
    return this.stored.read().flatMap(({ kind, name, seen, ...stored }) => {
      const bytes = stored.connectionId === connectionId ? bytesFromKeyText(name) : undefined;
      if (!bytes) {
        return [];
      }
      const target = kind === 'key' ? { connectionId, key: bytes } : { connectionId, prefix: bytes };
      return { target, seen: seen && { revision: BigInt(seen.revision), count: seen.count } };
    });
  }

  find(target: KeysRow): Favorite | undefined {
    return this.list(target.connectionId).find(favorite => isSameTarget(favorite.target, target));
  }

  async add(target: KeysRow): Promise<void> {
    await this.stored.write([...this.stored.read(), identify(target)]);
  }

  async remove(target: KeysRow): Promise<void> {
    await this.stored.write(this.stored.read().filter(stored => !isStored(stored, target)));
  }

  async setSeen(target: KeysRow, { revision, count }: SeenState): Promise<void> {
    const seen = { revision: String(revision), count };
    await this.stored.write(
      this.stored.read().map(stored => (isStored(stored, target) ? { ...stored, seen } : stored)),
    );
  }
}

export function isSameTarget(one: KeysRow, other: KeysRow): boolean {
  return isStored(identify(one), other);
}

function identify(target: KeysRow): StoredFavorite {
  const { connectionId } = target;
  return 'key' in target
    ? { connectionId, kind: 'key', name: keyText(target.key) }
    : { connectionId, kind: 'prefix', name: keyText(target.prefix) };
}

function isStored(stored: StoredFavorite, target: KeysRow): boolean {
  const { connectionId, kind, name } = identify(target);
  return stored.connectionId === connectionId && stored.kind === kind && stored.name === name;
}
