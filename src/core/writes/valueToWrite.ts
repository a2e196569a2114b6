/** Adapts the former value of an object before it is written again. */

import { throwUnless } from '../base/errors';
import type { KeyValue } from '../base/keyValue';
import { decodeValue } from '../kubernetes/decodeValue';
import { numberAt, objectAt } from '../kubernetes/json';
import { hasSameDesiredState } from '../kubernetes/omittedFields';
import { renderJson } from '../kubernetes/renderValue';
import { encodeEditInThread } from '../kubernetes/textThread';
import type { Binding } from './internal/restoration/binding';
import { withBinding } from './internal/restoration/binding';
import { replaceUids } from './internal/restoration/replaceUids';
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

/**
 * Returns a former object whose generation continues that of the current one, as with an API server. Controllers ignore
 * a generation that they have already seen. Any other value is returned as it is.
 */
export function withLaterGeneration(
  codec: ValueCodec,
  state: Pick<KeyValue, 'key' | 'value'>,
  current: Uint8Array,
): Promise<Uint8Array> {
  const { key } = state;
  return changedValue(codec, state, async value => {
    const decoded = decodeValue(key, value);
    const object = objectAt(decoded.object);
    const stored = objectAt(decodeValue(key, await codec.plaintextOf(key, current)).object);
    const [former, last] = [object, stored].map(each => numberAt(each, 'metadata', 'generation'));
    const generation = last && (hasSameDesiredState(object, stored) ? last : last + 1);
    if (decoded.kind === undefined || !generation || (former ?? 0) >= generation) {
      return value;
    }
    const raised = { ...object, metadata: { ...objectAt(object, 'metadata'), generation } };
    // An object that the schema does not permit is written as it is.
    const encoding = encodeEditInThread(decoded, renderJson({ ...decoded, object: raised }), 'json');
    return (await encoding.catch(error => throwUnless(error, 'edit.invalid'))) ?? value;
  });
}
