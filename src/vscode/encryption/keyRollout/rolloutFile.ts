import type { RolloutFile } from '#capabilities/encryption/index';
import { readHashedConfiguration } from '#capabilities/encryption/shared/readConfiguration';
import { EtcdscopeError } from '#core/base/errors';
import {
  type EncryptionConfiguration,
  type EncryptionProvider,
  keyNamesOf,
  providerHasKey,
} from '#core/encryption/encryptionConfiguration';
import { namesOfRolloutKey, rolloutStage } from '#core/encryption/rolloutStage';
import type { Rollout } from './rolloutMemory';

/**
 * Reads the file of a rollout. The configuration contains keys: use it and drop it.
 * @throws EtcdscopeError `encryption.keyMissing` if the file does not have the new key, `encryption.badKeyName` if it
 * has two of this name, and as `readHashedConfiguration`.
 */
export async function readRolloutFile({
  path,
  keyName,
}: Rollout): Promise<{ readonly file: RolloutFile; readonly configuration: EncryptionConfiguration }> {
  const { configuration, hash } = await readHashedConfiguration(path);
  const stage = rolloutStage(configuration, keyName);
  if (stage === undefined) {
    throw new EtcdscopeError('encryption.keyMissing', { keyName, reason: 'notInFile' });
  }
  const newKeys = namesOfRolloutKey(configuration, keyName);
  const isNew = (provider: EncryptionProvider) => newKeys.some(name => providerHasKey(provider, name));
  const entries = configuration.entries.filter(({ providers }) => providers.some(isNew));
  const names = entries.map(({ providers }) => providers.flatMap(keyNamesOf).filter(name => newKeys.includes(name)));
  if (names.some(({ length }) => length > 1)) {
    // Which of them is the new one, no value and no page could tell.
    throw new EtcdscopeError('encryption.badKeyName', { keyName, reason: 'twice' });
  }
  const file: RolloutFile = {
    path,
    hash,
    keyName,
    newKeys,
    stage,
    isKms: entries.some(({ providers }) => providers.some(each => each.kind === 'kms' && isNew(each))),
    hasIdentity: entries.some(({ providers }) => providers.some(({ kind }) => kind === 'identity')),
    resources: entries.flatMap(({ resources }) => resources),
  };
  return { file, configuration };
}
