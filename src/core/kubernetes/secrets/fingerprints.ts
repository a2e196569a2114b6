import { createHmac } from 'node:crypto';
import type { EtcdPrefixes } from '../registryPath';
import { concealValue } from './concealValue';
import { SecretCopies } from './secretCopies';

/** How to hide the secrets of a value from an agent. Unlike `ConcealOptions`, it can be sent to a thread. */
export interface Fingerprinting {
  /** Random bytes that are never stored, so that nobody can test a guess against a fingerprint. */
  readonly fingerprintKey: Uint8Array;
  readonly wasEncrypted: boolean;
  readonly maxSize?: number;
}

export interface ConcealedValue {
  readonly value: Uint8Array;
  /** What was hidden, to hide its copies in the rest of an answer. */
  readonly secrets: readonly string[];
}

/** Returns the text that stands for a secret. It is equal for equal secrets. */
export function fingerprint(secret: Uint8Array | string, fingerprintKey: Uint8Array): string {
  return `(hidden ${createHmac('sha256', fingerprintKey).update(secret).digest('hex').slice(0, 12)})`;
}

/** Like `concealValue`, with fingerprints, and without text that looks random. */
export function concealFromAgent(
  key: Uint8Array,
  value: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
  { fingerprintKey, ...options }: Fingerprinting,
): ConcealedValue {
  const copies = new SecretCopies();
  const replacement = (secret: Uint8Array) => fingerprint(secret, fingerprintKey);
  return {
    value: concealValue(key, value, etcdPrefixes, { ...options, replacement, copies, hidesOpaque: true }),
    secrets: copies.all,
  };
}
