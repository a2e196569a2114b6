import { hasCode } from '../base/errors';
import type { EncryptionConfiguration, KmsProvider } from './encryptionConfiguration';
import type { KmsKeyId } from './kmsDecrypt';

/**
 * Returns the IDs of the keys with which the configuration's KMS v2 plugins currently encrypt, by plugin name. Plugins
 * that do not respond are omitted, so the age of their values is unknown.
 * @throws EtcdscopeError `cancelled`.
 */
export async function currentKeyIds(
  { entries }: EncryptionConfiguration,
  kmsKeyId: KmsKeyId,
  signal: AbortSignal | undefined,
): Promise<ReadonlyMap<string, string>> {
  const plugins = new Map<string, KmsProvider>();
  for (const provider of entries.flatMap(({ providers }) => providers)) {
    if (provider.kind === 'kms' && provider.version === 'v2') {
      plugins.set(provider.name, provider);
    }
  }
  const keyIds = new Map<string, string>();
  for (const plugin of plugins.values()) {
    try {
      const keyId = await kmsKeyId(plugin, { signal });
      if (keyId !== '') {
        keyIds.set(plugin.name, keyId);
      }
    } catch (error) {
      if (hasCode(error, 'cancelled')) {
        throw error;
      }
    }
  }
  return keyIds;
}
