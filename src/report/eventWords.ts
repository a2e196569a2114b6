import { textAt } from '#core/formats/json';
import { shownMessage } from '#core/kubernetes/shownValue';
import { declaredSize } from '#core/values/compressedStorage';
import { decodeValue } from '#core/values/decodeValue';

/** The maximum size of an Event that is decoded, in bytes. Those of Kubernetes have about 1 KiB. */
const maxEventBytes = 16 * 1024;

/** Returns the reason and the message of a Kubernetes Event; undefined for other values, and if it is encrypted. */
export function eventWords(key: Uint8Array, value: Uint8Array): string | undefined {
  if (declaredSize(value) > maxEventBytes) {
    return undefined;
  }
  const { kind, object } = decodeValue(key, value);
  const parts = [textAt(object, 'reason'), textAt(object, 'message')].filter(Boolean);
  return kind === 'Event' && parts.length > 0 ? shownMessage(parts.join(': '), []) : undefined;
}
