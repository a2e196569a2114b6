/** Adapts the changes that create deleted objects again. */

import { yieldIfDue } from '../base/eventLoop';
import type { CallOptions } from '../base/keyValue';
import { keepValue } from '../base/valueFile';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { keyText } from '../keyspace/keyText';
import { placeOfStoredKey } from '../kubernetes/registryObjects';
import type { PlannedChange } from '../writes/changePlan';
import type { ObjectLinks, ObjectSource } from '../writes/objectLinks';
import { readObjectFacts, readObjectLinks } from '../writes/objectLinks';
import type { UidReplacements } from '../writes/replaceUids';
import { replaceUids } from '../writes/replaceUids';
import type { ValueCodec } from '../writes/valueCodec';
import { isDecrypted, plainCodec } from '../writes/valueCodec';
import { valueToWrite } from '../writes/valueToWrite';
import type { ClaimedVolumes, ClaimFacts, VolumeFacts } from './internal/claimedVolumes';
import { claimFacts, emptiedClaims, findVolumes, volumeFacts } from './internal/claimedVolumes';
import { planReturn } from './internal/planReturn';
import type { ReturningObject } from './returningObject';

interface ReturningItem {
  readonly change: PlannedChange;
  /**
   * True if it overwrites an object that has returned without its owners, so that it must not be written before them.
   */
  readonly isUnfinished?: boolean | undefined;
}

export interface ReturningChanges<T> {
  /**
   * In the order in which they must be written, without the objects that Kubernetes creates again itself, or would not
   * keep.
   */
  readonly changes: readonly T[];
  /** The omitted ones: see `ReturnPlan`. */
  readonly recreated: readonly Uint8Array[];
  readonly ownerless: readonly Uint8Array[];
  /** Claims that return without their volumes, and get new, empty ones. */
  readonly emptied: readonly Uint8Array[];
  /** The new uids by the former ones. */
  readonly uids: ReadonlyMap<string, string>;
  /** See `ChangePlan`. */
  readonly groupOf: (change: PlannedChange) => unknown;
}

/**
 * Adapts changes that create deleted objects of Kubernetes again, so that controllers keep them. All other changes stay
 * as they are, and come first.
 * @throws {EtcdscopeError} whatever the reader and the codec throw.
 */
export async function returningChanges<T extends ReturningItem>(
  target: KeyspaceReader,
  items: readonly T[],
  { codec = plainCodec, ...options }: CallOptions & { readonly codec?: ValueCodec | undefined } = {},
): Promise<ReturningChanges<T>> {
  const returning: { key: Uint8Array; links: ObjectLinks; exists: boolean; item: T }[] = [];
  const others: T[] = [];
  for (const item of items) {
    await yieldIfDue();
    const { key, before, value, movedFrom } = item.change;
    // An object that is being deleted is replaced by its former state, and keeps its uid.
    if (
      (before && !item.isUnfinished && !readObjectLinks(before.value).isTerminating) ||
      !value ||
      movedFrom ||
      !placeOfStoredKey(key, target.etcdPrefixes)
    ) {
      others.push(item);
    } else {
      const plaintext = await codec.plaintextOf(key, value);
      const links = { ...readObjectLinks(plaintext), isEncrypted: isDecrypted(value, plaintext) };
      returning.push({ key, links, exists: before !== undefined, item });
    }
  }
  const { parts, uids, recreated, ownerless } = await planReturn(target, returning, options);
  const claims = await claimsAmong({ reader: target, codec }, parts.flat(), options);
  const groups = new Map<PlannedChange, number>();
  const changes: T[] = [];
  for (const [index, part] of parts.entries()) {
    for (const { key, item } of part) {
      const state = { key, value: item.change.value as Uint8Array };
      const value = await valueToWrite(codec, state, { uids, binding: claims.bindings.get(keyText(key)) });
      const change = keepValue({ ...item.change, value });
      groups.set(change, index);
      changes.push({ ...item, change });
    }
  }
  return {
    changes: [...others, ...changes],
    recreated: recreated.map(({ key }) => key),
    ownerless: ownerless.map(({ key }) => key),
    emptied: emptiedClaims(claims),
    uids,
    groupOf: change => groups.get(change),
  };
}

/** Compares the claims among some objects with the volumes that they had. */
async function claimsAmong(
  target: ObjectSource,
  objects: readonly { readonly key: Uint8Array; readonly exists: boolean; readonly item: ReturningItem }[],
  options: CallOptions,
): Promise<ClaimedVolumes> {
  const claims: ReturningObject<ClaimFacts>[] = [];
  const volumes: ReturningObject<VolumeFacts>[] = [];
  for (const { item, key, exists } of objects) {
    const state = { key, value: item.change.value as Uint8Array };
    const place = placeOfStoredKey(key, target.reader.etcdPrefixes);
    const returning = { key, exists };
    if (place?.described.resource === 'persistentvolumeclaims') {
      const facts = await readObjectFacts(target, state, claimFacts);
      if (facts) {
        claims.push({ ...returning, place, facts });
      }
    } else if (place?.described.resource === 'persistentvolumes') {
      const facts = await readObjectFacts(target, state, volumeFacts);
      if (facts) {
        volumes.push({ ...returning, place, facts });
      }
    }
  }
  return findVolumes(target, claims, volumes, options);
}

/** Returns a change of objects whose uids are different now. */
export function changeWithUids(change: PlannedChange, uids: UidReplacements): PlannedChange {
  const { before, value } = change;
  return {
    ...change,
    ...(before && { before: { ...before, value: replaceUids(before.value, uids) } }),
    ...(value && { value: replaceUids(value, uids) }),
  };
}
