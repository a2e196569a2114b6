/** Describes the state of a key for a saved plan, without its value, and recognizes that state later. */

import { createHash } from 'node:crypto';
import { bytesFromText } from '#core/base/bytes';
import type { CallOptions, KeyValue } from '#core/base/keyValue';
import { textAt, writeCompactJson } from '#core/formats/json';
import { readKeyAtRevision } from '#core/keyspace/readKey';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { decodeValue } from '#core/values/decodeValue';
import { type SeparatedValue, separateSecrets } from '#core/values/separateSecrets';
import { isStatusUpdate, kubernetesObject, withoutStatus } from '#core/writes/concurrentChanges';
import type { ValueCodec } from '#core/writes/valueCodec';
import { type ChangedCluster, objectReader } from '../shared/changedCluster';
import type { SavedState } from './planFile';

type Stored = Pick<KeyValue, 'key' | 'value'>;

export interface OpenedState extends SeparatedValue {
  readonly plaintext: Uint8Array;
}

export class SavedStates {
  readonly codec: ValueCodec;

  constructor(private readonly cluster: ChangedCluster) {
    this.codec = objectReader(cluster).codec;
  }

  /** Decrypts a value, and finds its secrets. */
  async open({ key, value }: Stored): Promise<OpenedState> {
    const plaintext = await this.codec.plaintextOf(key, value);
    const options = { wasEncrypted: isEncryptedAtRest(value), hidesOpaque: true };
    return { plaintext, ...separateSecrets(key, plaintext, this.cluster.etcdPrefixes, options) };
  }

  /** @param opened What {@link open} has returned for this state, if the caller has it. */
  async describe(state: KeyValue, opened?: OpenedState): Promise<SavedState> {
    // Encryption makes each value random, so the digest of its bytes reveals nothing, and requires no key.
    const { secrets, rest } = isEncryptedAtRest(state.value) ? noSecrets : (opened ?? (await this.open(state)));
    const isMasked = secrets.size > 0;
    return {
      revision: String(state.modRevision),
      ...(state.lease !== 0n && { lease: String(state.lease) }),
      digest: digestOfState(isMasked ? rest : state.value),
      ...(isMasked && { isMasked }),
    };
  }

  /** Returns true if a value has the digest of a state. */
  async hasDigest(stored: Stored, { digest, isMasked }: Pick<SavedState, 'digest' | 'isMasked'>): Promise<boolean> {
    return digestOfState(isMasked ? (await this.open(stored)).rest : stored.value) === digest;
  }

  /**
   * Returns undefined if more than the status of a key has changed since it was described. Otherwise, returns the state
   * to which the parts of a value refer.
   * @throws EtcdscopeError whatever reading throws.
   */
  async findUnchanged(expected: SavedState, current: KeyValue, options: CallOptions): Promise<KeyValue | undefined> {
    const revision = BigInt(expected.revision);
    if (current.modRevision === revision) {
      return (await this.hasDigest(current, expected)) ? current : undefined;
    }
    const { key, value, lease } = current;
    if (lease !== BigInt(expected.lease ?? 0) || revision > current.modRevision) {
      return undefined;
    }
    if (!expected.isMasked && !isEncryptedAtRest(value)) {
      return objectWithUid(value) && (await this.hasDigest(current, expected)) ? current : undefined;
    }
    // Only the history can show that the secrets are the same too.
    const former = await readKeyAtRevision(this.cluster.store, key, { ...options, revision });
    const isKnown = typeof former === 'object' && (await this.hasDigest(former, expected));
    return isKnown && (await isStatusUpdate(this.codec, former, current)) ? former : undefined;
  }
}

const noSecrets: SeparatedValue = { secrets: new Set(), rest: Uint8Array.of() };

/** The digest of a Kubernetes object omits its status, so that it stays the same after a compaction of the history. */
export function digestOfState(value: Uint8Array): string {
  const object = objectWithUid(value);
  const content = object ? bytesFromText(writeCompactJson(withoutStatus(object))) : value;
  return createHash('sha256').update(content).digest('hex').slice(0, 32);
}

function objectWithUid(value: Uint8Array) {
  const decoded = decodeValue(value, value);
  const object = decoded.unknownFields || decoded.structure ? undefined : kubernetesObject(decoded);
  return textAt(object, 'metadata', 'uid') === undefined ? undefined : object;
}
