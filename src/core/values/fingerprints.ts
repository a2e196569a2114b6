/** Replaces secrets with fingerprints, so that an agent can compare values that it must not see. */
import { createHmac } from 'node:crypto';
import { hasEnvelope } from '../kubernetes/objectEnvelope';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import { SecretCopies } from '../secrets/secretText';
import { declaredSize, decompressObject } from './compressedStorage';
import type { ConcealedValue, Fingerprinting } from './concealValue';
import { concealValue } from './concealValue';
import { isPacked } from './unpackValue';

/** Bytes of a value that is judged without a time limit. Takes less than 50 ms (`npm run bench -- hostile`). */
const maxJudgedAtOnce = 32 * 1024;
/** The `maxSize` for such a value. */
export const maxSizeAtOnce = 2 * maxJudgedAtOnce;

/** Returns false for a large value, and for one that can unpack to much. */
export function isJudgedAtOnce(value: Uint8Array): boolean {
  // gzip, zlib and Zstandard begin like this in base64.
  const mayGrow = () =>
    isPacked(value) || /H4sI|"eJ|KLUv/.test(Buffer.from(decompressObject(value)).toString('latin1'));
  return declaredSize(value) <= maxJudgedAtOnce && !mayGrow();
}

/** Returns the text that stands for a secret. It is equal for equal secrets. */
export function fingerprint(secret: Uint8Array | string, fingerprintKey: Uint8Array): string {
  return `(hidden ${createHmac('sha256', fingerprintKey).update(secret).digest('hex').slice(0, 12)})`;
}

/** Like `concealValue`, with fingerprints, and without text that looks random. */
export function concealFromAgent(
  key: Uint8Array,
  plaintext: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
  { fingerprintKey, ...options }: Fingerprinting,
): ConcealedValue {
  const value = decompressObject(plaintext);
  const copies = new SecretCopies();
  let isReplaced = false;
  const replacement = (secret: Uint8Array) => {
    isReplaced = true;
    return fingerprint(secret, fingerprintKey);
  };
  const concealed = concealValue(key, value, etcdPrefixes, { ...options, replacement, copies, hidesOpaque: true });
  // Protobuf is also written anew to drop its unknown or corrupted fields.
  const hasLostFields = hasEnvelope(value) && concealed !== value;
  return { value: concealed, secrets: copies.all, hasHiddenParts: isReplaced || hasLostFields };
}
