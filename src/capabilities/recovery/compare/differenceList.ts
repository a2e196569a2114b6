import { compareBytes, textFromBytes } from '#core/base/bytes';
import type { KeyDifference, KeyNumbers } from '#core/keyspace/compareKeyspaces';
import { keyText } from '#core/keyspace/keyText';
import type { AuditUser } from '#core/kubernetes/auditLog';

/** A difference, and the revisions at which the two sides were read. */
export interface ListedDifference extends KeyDifference {
  readonly leftRevision: bigint;
  readonly rightRevision: bigint;
  /** The name of the key on the left side, if two prefixes are compared. */
  readonly leftKey?: Uint8Array;
  /** As in `DeletedKey`. */
  readonly isAfterEnd?: boolean;
  /** As in `DeletedKey`. */
  readonly isRemnant?: boolean;
  /** True if the key has existed again since, and its later value is compacted. */
  readonly isSuperseded?: boolean | undefined;
  /**
   * True if a file has its deletion, and the cluster has compacted writes after that file. The key can have existed
   * again then.
   */
  readonly isBeforeGap?: boolean;
  /** Who has deleted it, according to an audit log. */
  user?: AuditUser | undefined;
}

/** Returns what has happened to the lease of a key that both sides have; undefined if both have one, or neither. */
export function findLeaseChange({ left, right }: KeyDifference): 'added' | 'removed' | undefined {
  if (!left || !right || (left.lease === 0n) === (right.lease === 0n)) {
    return undefined;
  }
  return right.lease === 0n ? 'removed' : 'added';
}

/** Maximum number of differences that are kept, about 40 MB. Further differences are only counted. */
export const maxListed = 50_000;

export interface DifferenceList {
  /** In key order. */
  readonly listed: readonly ListedDifference[];
  /** The number of differences beyond {@link maxListed}. */
  readonly unlisted: number;
  /** The number of restored Kubernetes objects. They are not listed, because they are the same except for new uids. */
  readonly restored: number;
}

/** @param onDifference Receives all but the restored objects, also beyond {@link maxListed}. */
export async function listDifferences(
  found: AsyncIterable<ListedDifference & { readonly isRestored?: boolean }>,
  onDifference?: (difference: ListedDifference) => void,
): Promise<DifferenceList> {
  const listed: ListedDifference[] = [];
  let unlisted = 0;
  let restored = 0;
  for await (const difference of found) {
    if (difference.isRestored) {
      restored++;
      continue;
    }
    onDifference?.(difference);
    if (listed.length < maxListed) {
      listed.push(difference);
    } else {
      unlisted++;
    }
  }
  return { listed: listed.sort((a, b) => compareBytes(a.key, b.key)), unlisted, restored };
}

/** Returns one line of JSON per difference, with its key, kind and revisions. Never includes a value. */
export function differenceLines(differences: readonly ListedDifference[]): string {
  return differences.map(difference => `${JSON.stringify(lineOf(difference))}\n`).join('');
}

function lineOf({ kind, key, leftKey, left, right }: ListedDifference): object {
  return {
    kind,
    key: keyText(key),
    ...(leftKey && { leftKey: keyText(leftKey) }),
    // The text escapes bytes that are not valid UTF-8, but programs need the original bytes.
    ...(textFromBytes(key) === undefined && { keyBase64: Buffer.from(key).toString('base64') }),
    ...(left && { left: revisionsOf(left) }),
    ...(right && { right: revisionsOf(right) }),
  };
}

/** Returns the revisions as strings, because JSON numbers cannot represent all of them exactly. */
function revisionsOf({ createRevision, modRevision, version }: KeyNumbers): object {
  return { createRevision: String(createRevision), modRevision: String(modRevision), version: String(version) };
}
