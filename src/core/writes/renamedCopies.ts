/** Copies the keys below one prefix to another. */

import { emptyBytes, equalBytes } from '../base/bytes';
import type { KeyValue } from '../base/keyValue';
import type { PrefixMapping } from '../keyspace/prefixMapping';
import { mappedKey } from '../keyspace/prefixMapping';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import type { DesiredKey } from './changePlan';
import type { NameObstacle } from './moveKeys';
import { findRenameObstacle } from './moveKeys';

export interface RenamedCopies {
  readonly copies: readonly Required<Omit<DesiredKey, 'basedOn' | 'valueFile'>>[];
  /** Keys that cannot be used under the new name, by the reason: see `LeftReason`. */
  readonly encrypted: readonly Uint8Array[];
  readonly kubernetes: readonly Uint8Array[];
  readonly unnamed: readonly Uint8Array[];
}

/** Returns what to write so that the keys below one prefix exist below another. */
export function renamedCopies(
  keyValues: readonly KeyValue[],
  mapping: PrefixMapping,
  etcdPrefixes: EtcdPrefixes,
): RenamedCopies {
  const left: { readonly [Reason in NameObstacle]: Uint8Array[] } = { encrypted: [], kubernetes: [], unnamed: [] };
  const copies = keyValues.flatMap(keyValue => {
    const key = mappedKey(keyValue.key, mapping) ?? emptyBytes;
    const obstacle = equalBytes(key, keyValue.key) ? undefined : findRenameObstacle(keyValue, key, etcdPrefixes);
    if (obstacle) {
      left[obstacle].push(keyValue.key);
    }
    return !obstacle ? [{ key, value: keyValue.value, lease: keyValue.lease }] : [];
  });
  return { copies, ...left };
}
