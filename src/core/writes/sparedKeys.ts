/** The keys that a change leaves alone. */

import { compareBytes, hexFromBytes } from '../base/bytes';
import type { AppliedChange } from './applyChanges';

/** Keys that a deletion of many has left alone. If they are missing later, somebody else has deleted them. */
export interface SparedKeys {
  /** In hexadecimal. */
  readonly names: ReadonlySet<string>;
  /** The first key that the deletion did not reach. */
  readonly from?: Uint8Array;
}

/** @param changes The deletions of single keys, in key order. */
export function sparedKeys(changes: readonly AppliedChange[]): SparedKeys {
  const last = changes.findLastIndex(({ outcome }) => outcome !== 'notReached');
  const isDeleted = ({ outcome }: AppliedChange) => outcome === 'done' || outcome === 'unknown';
  const spared = changes.slice(0, last + 1).filter(applied => !isDeleted(applied));
  const from = changes[last + 1]?.change.key;
  return { names: new Set(spared.map(({ change }) => hexFromBytes(change.key))), ...(from && { from }) };
}

export function isSpared(key: Uint8Array, { names, from }: SparedKeys = { names: new Set() }): boolean {
  return names.has(hexFromBytes(key)) || (from !== undefined && compareBytes(key, from) >= 0);
}
