/** Adapts objects from elsewhere, such as a file or a different cluster, to the cluster that they are written to. */

import { randomUUID } from 'node:crypto';
import { equalBytes } from '../base/bytes';
import { presentItems } from '../base/collections';
import { yieldIfDue } from '../base/eventLoop';
import { keepValue } from '../base/valueFile';
import { isEditError } from '../formats/editError';
import { isJsonObject, objectAt } from '../formats/json';
import { placeOfKey } from '../kubernetes/objectKinds';
import { describeStoredKey } from '../kubernetes/registryObjects';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import { renderJson } from '../kubernetes/renderValue';
import { corruptedAt } from '../values/corruptedValue';
import { decodeValue } from '../values/decodeValue';
import { encodeEditInThread, encodeNewInThread } from '../values/textThread';
import type { PlannedChange } from '../writes/changePlan';
import { readObjectLinks } from '../writes/objectLinks';
import { replaceUids } from '../writes/replaceUids';
import type { ValueCodec } from '../writes/valueCodec';
import { changedValue } from '../writes/valueCodec';

export interface IdentityOptions {
  readonly codec: ValueCodec;
  /**
   * True if an API server runs. Then an object that is overwritten keeps its uid, which all values follow: with a
   * different one, the garbage collector would delete whatever it owns.
   */
  readonly keepsUids: boolean;
}

/**
 * Returns changes whose objects have uids. Without one, the API server answers NotFound to every PATCH, and controllers
 * cannot own anything in the name of the object. Omits changes that change nothing then.
 */
export async function withIdentities(
  changes: readonly PlannedChange[],
  etcdPrefixes: EtcdPrefixes,
  { codec, keepsUids }: IdentityOptions,
): Promise<readonly PlannedChange[]> {
  const uids = keepsUids ? await currentUids(changes, codec, etcdPrefixes) : new Map<string, string>();
  const adapted: PlannedChange[] = [];
  for (const change of changes) {
    await yieldIfDue();
    const { key, before, value } = change;
    if (uids.size === 0 && !describeStoredKey(key, etcdPrefixes)) {
      adapted.push(change);
      continue;
    }
    const current = before && !before.isValueMissing ? await codec.plaintextOf(key, before.value) : undefined;
    const next =
      value &&
      (await changedValue(codec, { key, value }, plaintext =>
        withUid(key, replaceUids(plaintext, uids), current, etcdPrefixes),
      ));
    const isSame = next && next !== value && before && !before.isValueMissing && equalBytes(next, before.value);
    if (!isSame || before.lease !== change.lease) {
      adapted.push(next && next !== value ? keepValue({ ...change, value: next }) : change);
    }
  }
  return adapted;
}

/** Returns the uids of the objects that are overwritten, by those of the new values. */
async function currentUids(
  changes: readonly PlannedChange[],
  codec: ValueCodec,
  etcdPrefixes: EtcdPrefixes,
): Promise<ReadonlyMap<string, string>> {
  const uids = new Map<string, string>();
  for (const { key, before, value } of changes) {
    await yieldIfDue();
    if (before && !before.isValueMissing && value && describeStoredKey(key, etcdPrefixes)) {
      const given = readObjectLinks(await codec.plaintextOf(key, value)).uid;
      const current = readObjectLinks(await codec.plaintextOf(key, before.value)).uid;
      if (given !== undefined && current !== undefined && given !== current) {
        uids.set(given, current);
      }
    }
  }
  return uids;
}

/** Gives an object without a uid that of the current one, or what an API server sets when it creates the object. */
async function withUid(
  key: Uint8Array,
  value: Uint8Array,
  current: Uint8Array | undefined,
  etcdPrefixes: EtcdPrefixes,
): Promise<Uint8Array> {
  const place = placeOfKey(describeStoredKey(key, etcdPrefixes));
  const decoded = place && decodeValue(key, value);
  if (!decoded || !isJsonObject(decoded.object) || corruptedAt(decoded) !== undefined) {
    return value;
  }
  const metadata = objectAt(decoded.object, 'metadata');
  if (metadata.uid) {
    return value;
  }
  const { uid, creationTimestamp } = current ? objectAt(decodeValue(key, current).object, 'metadata') : {};
  const creation = { uid: randomUUID(), time: new Date().toISOString().replace(/\.\d+/, '') };
  const identity = uid
    ? { uid, ...(creationTimestamp && { creationTimestamp }) }
    : { uid: creation.uid, creationTimestamp: metadata.creationTimestamp || creation.time };
  const identified = { ...decoded.object, metadata: { ...metadata, ...identity } };
  const attempts = presentItems([
    !uid && (() => encodeNewInThread(key, renderJson(decoded), 'json', etcdPrefixes, creation)),
    () => encodeEditInThread(decoded, renderJson({ ...decoded, object: identified }), 'json'),
  ]);
  for (const attempt of attempts) {
    try {
      return await attempt();
    } catch (error) {
      // An object that the schema does not permit is written as it is.
      if (!isEditError(error)) {
        throw error;
      }
    }
  }
  return value;
}
