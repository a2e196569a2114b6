import { EtcdscopeError } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import { readKey } from '#core/keyspace/readKey';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { decodeContentInThread } from '#core/values/textThread';
import { etcdPrefixesOf } from '../../shared/connections/connection';
import type { Services } from '../../shared/services';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { heldValues } from '../../shared/values/heldValues';

export interface DecodedKey {
  readonly keyValue: KeyValue;
  /** Decrypted, if possible. */
  readonly plaintext: Uint8Array;
  /** The content of the value, see `decodeContentInThread`. */
  readonly decoded: DecodedValue;
}

/**
 * Reads a key and decodes its value, after decrypting it if possible.
 * @throws EtcdscopeError `key.notFound`, or whatever the reader throws.
 */
export async function readDecoded(
  { atRest, connections }: Pick<Services, 'atRest' | 'connections'>,
  target: KeyTarget,
): Promise<DecodedKey> {
  const { connectionId, key, revision } = target;
  const held = revision === undefined ? undefined : heldValues.find(target, revision);
  const keyValue = held ?? (await readKey(await connections.reader(connectionId), key, { revision }));
  if (!keyValue) {
    throw new EtcdscopeError('key.notFound');
  }
  const { plaintext } = await atRest.open(target, keyValue.value);
  return {
    keyValue,
    plaintext,
    decoded: await decodeContentInThread(key, plaintext, etcdPrefixesOf(connections, connectionId)),
  };
}
