/** Decrypts values whose key is held by a KMS plugin. */

import { EtcdscopeError, isEtcdscopeError } from '../../../base/errors';
import { aesKeyLengths, minSeedLength } from '../../atRestEnvelope';
import type { KmsProvider } from '../../encryptionConfiguration';
import type { KmsDecrypt } from '../../kmsDecrypt';
import type { OpenResult } from './ciphers';
import { openAesCbc, openAesGcm, openExtendedNonceGcm } from './ciphers';
import { dekSourceTypes, readEncryptedObject } from './encryptedObject';

/** The body of a value that is encrypted with a plugin's key. */
export interface KmsBody {
  readonly provider: KmsProvider;
  readonly value: Uint8Array;
  /** The position of the body in the value. */
  readonly start: number;
  readonly etcdKey: Uint8Array;
}

/**
 * Decrypts a value through a KMS plugin.
 *
 * @throws EtcdscopeError `encryption.malformed` for a body that the API server would reject; `encryption.kmsFailed` if
 * the plugin does not respond or returns an unsuitable key; `cancelled`.
 */
export function openKms(body: KmsBody, kmsDecrypt: KmsDecrypt, signal?: AbortSignal): Promise<OpenResult> {
  return body.provider.version === 'v1' ? openFirst(body, kmsDecrypt, signal) : openSecond(body, kmsDecrypt, signal);
}

async function openFirst(body: KmsBody, kmsDecrypt: KmsDecrypt, signal?: AbortSignal): Promise<OpenResult> {
  const { provider, value, start, etcdKey } = body;
  const length = (value[start] ?? 0) * 256 + (value[start + 1] ?? 0);
  const dataStart = start + 2 + length;
  if (dataStart > value.length) {
    throw new EtcdscopeError('encryption.malformed', {
      ...factsOfPlugin(provider),
      reason: 'badLength',
      offset: start,
    });
  }
  const ciphertext = value.subarray(start + 2, dataStart);
  const key = await askPlugin(provider, () => kmsDecrypt({ plugin: provider, ciphertext, signal }));
  checkKeyLength(provider, key, aesKeyLengths.includes(key.length));
  const data = value.subarray(dataStart);
  const result = openAesGcm(key, data, etcdKey);
  // Servers up to 1.24 wrote AES-CBC, and newer ones can still read it.
  const older = 'failure' in result ? openAesCbc(key, data) : result;
  return 'failure' in older ? result : older;
}

async function openSecond(body: KmsBody, kmsDecrypt: KmsDecrypt, signal?: AbortSignal): Promise<OpenResult> {
  const { provider, value, start, etcdKey } = body;
  const { object, problem } = readEncryptedObject(value, start);
  if (problem) {
    const { code: reason, offset } = problem;
    throw new EtcdscopeError('encryption.malformed', { ...factsOfPlugin(provider), reason, offset });
  }
  const { encryptedDekSource: ciphertext, keyId, annotations, encryptedData, dekSourceType } = object;
  const key = await askPlugin(provider, () => kmsDecrypt({ plugin: provider, ciphertext, keyId, annotations, signal }));
  if (dekSourceType === dekSourceTypes.hkdfSha256ExtendedNonceSeed) {
    checkKeyLength(provider, key, key.length >= minSeedLength);
    return openExtendedNonceGcm(key, encryptedData, etcdKey);
  }
  checkKeyLength(provider, key, aesKeyLengths.includes(key.length));
  return openAesGcm(key, encryptedData, etcdKey);
}

/** Runs a call of a plugin. @throws EtcdscopeError those of the call; `encryption.kmsFailed` for any other error. */
export async function askPlugin<Answer>(plugin: KmsProvider, call: () => Promise<Answer>): Promise<Answer> {
  try {
    return await call();
  } catch (error) {
    if (isEtcdscopeError(error)) {
      throw error;
    }
    throw new EtcdscopeError('encryption.kmsFailed', { ...factsOfPlugin(plugin), reason: 'call' }, { cause: error });
  }
}

function checkKeyLength(provider: KmsProvider, key: Uint8Array, isRight: boolean): void {
  if (!isRight) {
    throw new EtcdscopeError('encryption.kmsFailed', {
      ...factsOfPlugin(provider),
      reason: 'badKeyLength',
      bytes: key.length,
    });
  }
}

export function factsOfPlugin({ version, name, endpoint }: KmsProvider) {
  return { provider: 'kms', version, keyName: name, socket: endpoint };
}
