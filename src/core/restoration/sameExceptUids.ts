/** Compares objects, and ignores their uids. */

import { equalBytes } from '../base/bytes';
import { yieldIfDue } from '../base/eventLoop';
import type { CallOptions } from '../base/keyValue';
import { textAt } from '../formats/json';
import type { KeyDifference } from '../keyspace/compareKeyspaces';
import { placeOfStoredKey } from '../kubernetes/registryObjects';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import { decodeValue } from '../values/decodeValue';
import type { ObjectSource } from '../writes/objectLinks';
import { readObjectLinks } from '../writes/objectLinks';
import { replaceUids, uidsIn } from '../writes/replaceUids';
import { readFormerStates } from './usableStates';

/**
 * Returns true if two values are the same object with a different uid, as it is after it was restored. Its own uid can
 * differ, those of the same owners and of the same claim, and whatever repeats them. Any other difference counts, also
 * that of a UUID in the data of a person.
 */
export function areSameExceptUids(
  key: Uint8Array,
  left: Uint8Array,
  right: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
): boolean {
  if (left.length !== right.length || placeOfStoredKey(key, etcdPrefixes) === undefined) {
    return false;
  }
  const replaced = new Map<string, string>();
  const others = uidsIn(right);
  for (const [index, uid] of uidsIn(left)) {
    const other = others.get(index);
    if (other !== undefined && other !== uid) {
      if ((replaced.get(uid) ?? other) !== other) {
        return false;
      }
      replaced.set(uid, other);
    }
  }
  return (
    replaced.size > 0 &&
    equalBytes(replaceUids(left, replaced), right) &&
    [...expectedUids(key, left, right, etcdPrefixes)].filter(([uid, other]) => replaced.get(uid) === other).length ===
      replaced.size
  );
}

/** Returns the uids that a restoration replaces in an object, with the new ones. */
function expectedUids(
  key: Uint8Array,
  left: Uint8Array,
  right: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
): ReadonlyMap<string, string> {
  const former = readObjectLinks(left);
  const current = readObjectLinks(right);
  const expected = new Map<string, string>();
  if (former.uid !== undefined && current.uid !== undefined) {
    expected.set(former.uid, current.uid);
  }
  for (const [index, { uid, kind, name }] of former.owners.entries()) {
    const owner = current.owners[index];
    if (owner?.kind === kind && owner.name === name) {
      expected.set(uid, owner.uid);
    }
  }
  const claim = claimUid(key, left, etcdPrefixes);
  const now = claimUid(key, right, etcdPrefixes);
  if (claim !== undefined && now !== undefined) {
    expected.set(claim, now);
  }
  return expected;
}

function claimUid(key: Uint8Array, value: Uint8Array, etcdPrefixes: EtcdPrefixes): string | undefined {
  if (placeOfStoredKey(key, etcdPrefixes)?.described.resource !== 'persistentvolumes') {
    return undefined;
  }
  return textAt(decodeValue(key, value).object, 'spec', 'claimRef', 'uid');
}

/**
 * A side of a comparison, and the revision at which it was read. An encrypted object is encrypted again if its owner
 * has a new uid.
 */
export interface ComparedState extends ObjectSource {
  readonly revision: bigint;
}

/**
 * Returns which changed keys have the same object on both sides, except for its uids. Reads only those that were
 * created again.
 * @throws {EtcdscopeError} whatever the readers throw.
 */
export async function sameExceptUids(
  left: ComparedState,
  right: ComparedState,
  differences: readonly KeyDifference[],
  options: CallOptions = {},
): Promise<ReadonlySet<KeyDifference>> {
  const candidates = differences.filter(
    each =>
      each.kind === 'changed' &&
      !each.isValueMissing &&
      each.left?.createRevision !== each.right?.createRevision &&
      placeOfStoredKey(each.key, left.reader.etcdPrefixes) !== undefined,
  );
  const read = ({ reader, revision }: ComparedState) =>
    readFormerStates(
      reader,
      candidates.map(({ key }) => ({ key, revision })),
      options,
    );
  const [lefts, rights] = await Promise.all([read(left), read(right)]);
  const same = new Set<KeyDifference>();
  for (const [index, candidate] of candidates.entries()) {
    await yieldIfDue();
    const one = lefts[index];
    const other = rights[index];
    if (one && other && one !== 'compacted' && other !== 'compacted') {
      const { key } = candidate;
      const former = await left.codec.plaintextOf(key, one.value);
      if (areSameExceptUids(key, former, await right.codec.plaintextOf(key, other.value), left.reader.etcdPrefixes)) {
        same.add(candidate);
      }
    }
  }
  return same;
}
