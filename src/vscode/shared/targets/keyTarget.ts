import { isRecord } from '#core/base/collections';
import type { HeldStates } from '#core/keyspace/heldStates';

/**
 * The target of a command. Tree items, items of a quick pick and links all pass one of these, so that features can
 * handle each other's commands without importing each other.
 */
export interface ConnectionTarget {
  readonly connectionId: string;
}

/** One key. */
export interface KeyTarget extends ConnectionTarget {
  readonly key: Uint8Array;
  /** The revision at which to show the key; absent for the current one. */
  readonly revision?: bigint | undefined;
  /** If present, a key that was deleted and created again under this name is not the target. */
  readonly createRevision?: bigint | undefined;
  /** The name that its row shows. */
  readonly name?: string | undefined;
}

/** All keys that begin with the prefix. An empty prefix selects the whole keyspace. */
export interface PrefixTarget extends ConnectionTarget {
  readonly prefix: Uint8Array;
  /** The name that its row shows. */
  readonly name?: string | undefined;
}

/** Several keys, each as it was at a revision of its own. */
export interface KeysTarget extends ConnectionTarget {
  readonly keys: readonly { readonly key: Uint8Array; readonly revision: bigint }[];
  /** Their values, if a compaction may have removed them. */
  readonly held?: HeldStates | undefined;
}

/** A member of the cluster. Its id is in hexadecimal, as in etcdctl. */
export interface MemberTarget extends ConnectionTarget {
  readonly memberId: string;
}

/**
 * Returns true for a target. Commands can be called by any extension with any arguments, so the arguments are checked.
 */
export function isConnectionTarget(value: unknown): value is ConnectionTarget {
  return isRecord(value) && typeof value.connectionId === 'string';
}

export function isKeyTarget(value: unknown): value is KeyTarget {
  return (
    isConnectionTarget(value) &&
    'key' in value &&
    value.key instanceof Uint8Array &&
    (!('revision' in value) || value.revision === undefined || typeof value.revision === 'bigint')
  );
}

export function isMemberTarget(value: unknown): value is MemberTarget {
  return isConnectionTarget(value) && 'memberId' in value && typeof value.memberId === 'string';
}

export function isKeysTarget(value: unknown): value is KeysTarget {
  return isConnectionTarget(value) && 'keys' in value && Array.isArray(value.keys) && value.keys.every(isKeyAtRevision);
}

function isKeyAtRevision(value: unknown): boolean {
  return isRecord(value) && value.key instanceof Uint8Array && typeof value.revision === 'bigint';
}

export function isPrefixTarget(value: unknown): value is PrefixTarget {
  return isConnectionTarget(value) && 'prefix' in value && value.prefix instanceof Uint8Array;
}

/** Returns the key or the prefix of a target; undefined if it has neither. */
export function findKeyOrPrefix(target: unknown): Uint8Array | undefined {
  if (isKeyTarget(target)) {
    return target.key;
  }
  return isPrefixTarget(target) ? target.prefix : undefined;
}

/** VS Code passes the row that was clicked and, if that is one of several selected rows, all of them. */
export function rowsOf(row: unknown, selected: unknown): readonly unknown[] {
  return Array.isArray(selected) && selected.length > 0 ? selected : [row];
}

/**
 * An option of a tree that is focused before it has rows. VS Code hides an empty tree below a message, and the focus is
 * then lost, so that arrow keys do nothing when the rows arrive. It does not hide a tree that takes drops
 * (`updateContentAreas` of its `TreeView`, 1.139).
 */
export const keepsFocus = {
  dragAndDropController: { dragMimeTypes: [], dropMimeTypes: [], handleDrop: () => undefined },
};
