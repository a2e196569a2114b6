/** Adapts the former value of an object before it is written again. */

import type { KeyValue } from '../base/keyValue';
import type { Binding } from './binding';
import { withBinding } from './binding';
import { replaceUids } from './replaceUids';
import type { ValueCodec } from './valueCodec';
import { changedValue } from './valueCodec';

/**
 * Returns what to store for a former value that returns with new uids, and for a claim or a volume with its binding.
 */
export function valueToWrite(
  codec: ValueCodec,
  state: Pick<KeyValue, 'key' | 'value'>,
  { uids, binding }: { readonly uids: ReadonlyMap<string, string>; readonly binding?: Binding | undefined },
): Promise<Uint8Array> {
  return changedValue(codec, state, async plaintext => {
    const replaced = replaceUids(plaintext, uids);
    return binding ? withBinding(state.key, replaced, binding) : replaced;
  });
}
