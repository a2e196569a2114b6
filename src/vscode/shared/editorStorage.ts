/**
 * The one owner of what VS Code stores for the extension. A different release of etcdscope can share that storage, so a
 * write keeps the entries, the fields and the whole values that this release does not understand.
 */
import type * as vscode from 'vscode';
import { isRecord } from '#core/base/collections';
import type { Shape } from '#core/base/shape';
import { type FormatName, isLaterVersion, storedFormats } from '#core/base/storedFormats';

type StateName = FormatName<'global' | 'workspace'>;
type State = Pick<vscode.Memento, 'get' | 'update'>;

interface Stores {
  readonly globalState: State;
  readonly workspaceState: State;
  readonly secrets: Pick<vscode.SecretStorage, 'get' | 'store' | 'delete'>;
}

/** The part of a stored value that this release understands. Each read also sees what other windows have written. */
export interface Stored<T> {
  read(): T;
  write(value: T): Thenable<void>;
}

export class EditorStorage {
  constructor(private readonly stores: Stores) {}

  /**
   * @param idFields A written entry gets the unknown fields of the stored one that is equal in these fields.
   * @param scope Distinguishes several lists of one format.
   */
  list<T>(name: StateName, shape: Shape<T>, idFields: (keyof T)[] = [], scope?: string): Stored<readonly T[]> {
    const whole = this.value<readonly unknown[]>(name, Array.isArray, scope);
    const identify = (entry: T) => JSON.stringify(idFields.map(field => entry[field]));
    const isKnown = (entry: unknown): entry is T => shape(entry) && !isLaterVersion(name, entry);
    return {
      read: () => whole.read()?.filter(isKnown) ?? [],
      write: entries => {
        const stored = whole.read() ?? [];
        const before = new Map(stored.filter(isKnown).map(entry => [identify(entry), entry]));
        // An invalid entry of our own would count as unknown, and stay forever.
        const own = entries.filter(isKnown).map(entry => withUnknownFields(shape, before.get(identify(entry)), entry));
        return whole.write([...own, ...stored.filter(entry => !isKnown(entry))]);
      },
    };
  }

  /** Entries by their ids, stored as one object. An unknown entry is not even replaced by one with its id. */
  map<T>(name: StateName, shape: Shape<T>): Stored<ReadonlyMap<string, T>> {
    const whole = this.value(name, isRecord);
    const isKnown = (pair: [string, unknown]): pair is [string, T] => shape(pair[1]) && !isLaterVersion(name, pair[1]);
    return {
      read: () => new Map(Object.entries(whole.read() ?? {}).filter(isKnown)),
      write: entries => {
        const stored = whole.read() ?? {};
        const own = [...entries].filter(isKnown);
        const merged = own.map(([id, entry]) => [id, withUnknownFields(shape, stored[id], entry)]);
        return whole.write(Object.fromEntries([...merged, ...Object.entries(stored).filter(pair => !isKnown(pair))]));
      },
    };
  }

  /** If a value with this name is not understood, it stays as it is, and this release uses a second name. */
  value<T>(name: StateName, shape: Shape<T>, scope?: string): Stored<T | undefined> {
    const { place, version } = storedFormats[name];
    const state = place === 'global' ? this.stores.globalState : this.stores.workspaceState;
    const usualKey = scope === undefined ? name : `${name} ${scope}`;
    const readAt = (key: string) => {
      const stored = state.get<unknown>(key);
      return shape(stored) && !isLaterVersion(name, stored) ? stored : undefined;
    };
    const findKey = () => {
      const isForeign = state.get(usualKey) !== undefined && readAt(usualKey) === undefined;
      return isForeign ? `${usualKey} (version ${version})` : usualKey;
    };
    return {
      read: () => readAt(findKey()),
      write: value => {
        const key = findKey();
        const merged = withUnknownFields(shape, readAt(key), value);
        const isEmpty = merged instanceof Object && Object.keys(merged).length === 0;
        return state.update(key, isEmpty ? undefined : merged);
      },
    };
  }

  readSecret(key: string): Thenable<string | undefined> {
    return this.stores.secrets.get(key);
  }

  /** @param secret Undefined to delete it. */
  writeSecret(key: string, secret: string | undefined): Thenable<void> {
    return secret === undefined ? this.stores.secrets.delete(key) : this.stores.secrets.store(key, secret);
  }
}

/** Adds to a value the fields of the stored one that its shape does not have, if that shape is a `record`. */
function withUnknownFields(shape: Shape<unknown>, stored: unknown, value: unknown): unknown {
  const { fieldNames } = shape;
  if (!fieldNames || !isRecord(stored) || !isRecord(value)) {
    return value;
  }
  return { ...Object.fromEntries(Object.entries(stored).filter(([name]) => !fieldNames.includes(name))), ...value };
}
