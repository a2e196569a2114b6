import { textFromBytes } from '#core/base/bytes';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { decodeContent } from '#core/values/unpackValue';
import { chooseEditMode } from '../../values/shared/documentFormat';

/**
 * Returns a text without the line break that `get`, `echo` and most editors add, if the stored text has none. Otherwise
 * undefined.
 */
export function withoutAddedLineEnd(
  key: Uint8Array,
  content: Uint8Array,
  stored: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
): Uint8Array | undefined {
  const before = decodeContent(key, stored, etcdPrefixes);
  const lacksEnd = chooseEditMode(key, before, etcdPrefixes) === 'text' && before.text?.endsWith('\n') === false;
  const [end] =
    (lacksEnd &&
      textFromBytes(content)
        ?.slice(-2)
        .match(before.text?.endsWith('\r') ? /\n$/ : /\r?\n$/)) ||
    [];
  return end === undefined ? undefined : content.subarray(0, -end.length);
}
