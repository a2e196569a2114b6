import { EtcdscopeError } from '#core/base/errors';
import type { ConnectionKey } from '#core/connections/connectionConfiguration';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { decompressObject, isCompressedObject } from '#core/values/compressedStorage';
import type { ValueCodec } from '#core/writes/valueCodec';
import type { AtRest, OpenedValue } from './atRestValues';

/**
 * Decrypts values as a connection permits, and encrypts changed ones with the key that they had.
 * @param maxPluginCalls After so many calls of KMS plugins, values stay encrypted.
 */
export function valueCodec(
  { atRest }: { readonly atRest: AtRest },
  connectionId: string,
  maxPluginCalls?: number,
): ValueCodec {
  const limits = maxPluginCalls === undefined ? {} : { budget: { pluginCalls: maxPluginCalls } };
  const open = async (key: Uint8Array, value: Uint8Array) => atRest.open({ connectionId, key }, value, limits);
  return {
    plaintextOf: async (key, value) =>
      isEncryptedAtRest(value) ? (await open(key, value)).plaintext : decompressObject(value),
    isCompressed: async (key, value) =>
      isEncryptedAtRest(value) ? (await open(key, value)).isCompressed === true : isCompressedObject(value),
    stored: async (key, plaintext, former) => {
      const { protection } = await open(key, former);
      if (protection?.kind === 'opened' && !protection.canSeal) {
        // A KMS plugin decrypts without a configuration, but only a configuration says how to encrypt.
        const { provider, version, keyName } = protection;
        throw new EtcdscopeError('encryption.keyMissing', { provider, version, keyName, reason: 'noConfiguration' });
      }
      const options = { keepsKey: true, replaces: protection };
      return (await atRest.seal({ connectionId, key }, plaintext, options)).value;
    },
  };
}

/** As `AtRest.open`. @throws EtcdscopeError with the reason why the value cannot be decrypted. */
export async function decrypted(atRest: AtRest, target: ConnectionKey, value: Uint8Array): Promise<OpenedValue> {
  const opened = await atRest.open(target, value);
  if (opened.protection?.kind === 'locked') {
    const { error, provider, version, keyName } = opened.protection;
    throw (
      error ?? new EtcdscopeError('encryption.keyMissing', { provider, version, keyName, reason: 'noConfiguration' })
    );
  }
  return opened;
}
