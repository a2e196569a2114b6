/** Takes one write out of the current value of a key. */

import * as l10n from '@vscode/l10n';
import { equalBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { throwUnless } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import type { ConnectionKey } from '#core/connections/connectionConfiguration';
import { equalJson } from '#core/formats/json';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { decodeValue } from '#core/values/decodeValue';
import { unpackValue } from '#core/values/unpackValue';
import { kubernetesObject } from '#core/writes/concurrentChanges';
import { Generations } from '#core/writes/generations';
import { type ConflictWinner, revertFields } from '#core/writes/undoFields';
import { changedValue, type ValueCodec } from '#core/writes/valueCodec';
import { isObjectKey } from '../../values/shared/documentFormat';
import { mergeDocument } from '../../values/shared/mergeDocument';
import type { ChangedCluster } from './changedCluster';

export interface RevertedValue {
  /** What to store. The same array as the current value if nothing is left to take back. */
  readonly value: Uint8Array;
  /** The fields of the write that have been changed again since. */
  readonly conflicts: readonly string[];
  /** True if the later changes cannot be separated from the write, so that `value` has none of them. */
  readonly discardsAll?: boolean;
}

/** @throws EtcdscopeError what decrypting and encrypting throw. */
export async function revertValue(
  { configuration, etcdPrefixes, store: reader }: ChangedCluster,
  codec: ValueCodec,
  { key, before, after }: { readonly key: Uint8Array; readonly before: Uint8Array; readonly after: Uint8Array },
  current: Pick<KeyValue, 'key' | 'value'>,
  winner: ConflictWinner = 'former',
): Promise<RevertedValue> {
  if (equalBytes(before, after)) {
    return { value: current.value, conflicts: [] };
  }
  const former = await codec.plaintextOf(key, before);
  const written = await codec.plaintextOf(key, after);
  const now = await codec.plaintextOf(key, current.value);
  const isUnchanged = equalBytes(written, now);
  if ([former, now].some(isEncryptedAtRest)) {
    return { value: before, conflicts: [], discardsAll: !isUnchanged };
  }
  const store = async (value: Uint8Array) => {
    const plaintext = await new Generations({ reader, codec }).continue({ key, value }, now);
    return changedValue(codec, current, same => (equalBytes(plaintext, same) ? same : plaintext));
  };
  const decoded = decodeValue(key, now);
  let merged: { readonly plaintext: Uint8Array; readonly conflicts: readonly string[] } | undefined;
  if (kubernetesObject(decoded) && isObjectKey(key, etcdPrefixes)) {
    merged = await revertFields(decodeValue(key, written), decodeValue(key, former), decoded, winner);
  } else if (!isUnchanged) {
    // The second of the three wins a conflict.
    const contents = winner === 'former' ? ([written, former, now] as const) : ([written, now, former] as const);
    merged = await mergeContents({ connectionId: configuration.id, key }, contents, etcdPrefixes);
    // The result has the layout of the third, which is no reason for a write.
    if (
      merged &&
      decoded.object !== undefined &&
      equalJson(decodeValue(key, merged.plaintext).object, decoded.object)
    ) {
      return { value: current.value, conflicts: merged.conflicts };
    }
  }
  if (merged) {
    return { value: await store(merged.plaintext), conflicts: merged.conflicts };
  }
  return { value: await store(former), conflicts: [], discardsAll: !isUnchanged };
}

/** Merges JSON by its fields and other text by its lines, as a save does. Returns undefined for any other value. */
async function mergeContents(
  target: ConnectionKey,
  [base, edited, plaintext]: readonly [Uint8Array, Uint8Array, Uint8Array],
  etcdPrefixes: EtcdPrefixes,
) {
  const { layers } = unpackValue(plaintext);
  const document = { target, ...(layers.length > 0 && { layers }) };
  const merged = await mergeDocument(document, { base, edited }, { plaintext, isRecreated: false }, etcdPrefixes).catch(
    error => void throwUnless(error, 'edit.invalid'),
  );
  if (!merged || 'reason' in merged) {
    return undefined;
  }
  const { value, conflicts, lineConflicts } = merged;
  const lines = presentItems([lineConflicts && l10n.t('the same lines'), ...(lineConflicts?.discarded ?? [])]);
  return { plaintext: value, conflicts: [...conflicts, ...lines] };
}
