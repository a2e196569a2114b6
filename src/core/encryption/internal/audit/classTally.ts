import { BoundedMap } from '../../../base/collections';
import type { KeyValue } from '../../../base/keyValue';
import { isEncryptedAtRest } from '../../../values/atRestLabel';
import { otherEntriesName, type ProviderCount, type UnreadableReason, unreadableEvidence } from '../../auditReport';
import { provenPlaintext } from '../../decryptAtRest';
import { type Candidate, candidatesFor, type ResourceKeys } from '../../keyCandidates';
import type { ReadEnvelope } from '../../parseAtRest';
import type { OpenResult } from '../envelope/ciphers';

/**
 * How many values to decrypt to verify the keys. `sample` limits only the calls of a KMS plugin: with a local key, a value
 * takes about 10 microseconds.
 */
export type Verification = 'sample' | 'all' | 'none';

const maxKeyIds = 100;

interface KeyIdCount {
  readonly keyId: string;
  count: number;
  newestModRevision: bigint;
}

/** The assessment of one value. */
export interface Judgement {
  readonly isStale?: boolean;
  /** Whether the value is stale only because the plugin has a new key. */
  readonly isUnderEarlierKey?: boolean;
  readonly unreadable?: UnreadableReason;
  /** Present if the value was decrypted or is plaintext. */
  readonly plaintext?: Uint8Array;
}

/** Returns true for an encrypted value that is readable and only has to be rewritten. */
export function isMerelyStale({ isStale, unreadable }: Judgement): boolean {
  return isStale === true && unreadable === undefined;
}

/** Counts the objects of one resource that have the same provider and key. */
export class ClassTally {
  count = 0;
  bytes = 0;
  stale = 0;
  merelyStale = 0;
  unreadable = 0;
  private invalid = 0;
  /** Values that were decrypted. */
  verified = 0;
  readonly keyIds = new BoundedMap<KeyIdCount>(
    maxKeyIds,
    keyId => ({ keyId, count: 0, newestModRevision: 0n }),
    otherEntriesName,
  );
  /** The keys of the configuration that can have encrypted such a value. */
  readonly candidates: readonly Candidate[];

  /**
   * @param currentKeyId The ID of the key with which the plugin of these values currently encrypts, if it reported one.
   */
  constructor(
    readonly names: { readonly provider: string; readonly version?: string; readonly keyName?: string },
    example: Uint8Array,
    private readonly keys: ResourceKeys | undefined,
    readonly currentKeyId?: string,
  ) {
    // The prefix of `team` also matches values of `team:a`, but that key does not decrypt them.
    this.candidates = candidatesFor(keys?.candidates ?? [], example).filter(({ name }) => name === names.keyName);
  }

  add(
    { key, value, modRevision }: KeyValue,
    envelope: ReadEnvelope | undefined,
    proof: { readonly verify: Verification; readonly opened: OpenResult | undefined },
  ): Judgement {
    this.count++;
    this.bytes += value.length;
    const keyId = envelope?.body.encryptedObject?.keyId;
    if (keyId !== undefined) {
      const known = this.keyIds.get(keyId);
      known.count++;
      known.newestModRevision = modRevision > known.newestModRevision ? modRevision : known.newestModRevision;
    }
    const judgement = envelope ? this.judge(key, value, envelope, proof) : this.judgePlain(value);
    this.stale += judgement.isStale ? 1 : 0;
    this.merelyStale += envelope && isMerelyStale(judgement) ? 1 : 0;
    this.unreadable += judgement.unreadable ? 1 : 0;
    this.invalid += judgement.unreadable && unreadableEvidence[judgement.unreadable] === 'value' ? 1 : 0;
    return judgement;
  }

  report(hasConfiguration: boolean): ProviderCount {
    const { names, count, bytes, stale, merelyStale, unreadable, invalid, verified } = this;
    const keyIds = this.keyIds.values().toSorted((a, b) => b.count - a.count);
    return {
      ...names,
      count,
      bytes,
      ...(hasConfiguration && { stale, merelyStale }),
      ...((hasConfiguration || unreadable > 0) && { unreadable }),
      ...(invalid > 0 && { invalid }),
      ...(this.candidates.length > 0 && { verified }),
      ...(keyIds.length > 0 && { keyIds: keyIds.map(each => ({ ...each })) }),
    };
  }

  private judgePlain(plaintext: Uint8Array): Judgement {
    if (this.names.provider === 'corrupted') {
      return { unreadable: 'corrupted' };
    }
    if (isEncryptedAtRest(plaintext)) {
      // The API server relies on the label and fails to decrypt the value.
      return { unreadable: 'notEncrypted', ...(this.keys && { isStale: !this.keys.writesPlain }) };
    }
    if (!this.keys) {
      return { plaintext };
    }
    const { writesPlain, hasIdentity } = this.keys;
    return { plaintext, isStale: !writesPlain, ...(!hasIdentity && { unreadable: 'noIdentity' }) };
  }

  private judge(
    key: Uint8Array,
    value: Uint8Array,
    envelope: ReadEnvelope,
    { verify, opened }: Parameters<ClassTally['add']>[2],
  ): Judgement {
    if (!this.keys) {
      return envelope.body.problem ? { unreadable: 'malformed' } : {};
    }
    // If identity is first, there is no current key: the next write stores plaintext.
    const isUnderFirst = this.keys.writesPlain || this.candidates.some(({ isFirst }) => isFirst);
    if (envelope.body.problem) {
      return { isStale: !isUnderFirst, unreadable: 'malformed' };
    }
    const keyId = envelope.body.encryptedObject?.keyId;
    const isUnderEarlierKey =
      isUnderFirst && this.currentKeyId !== undefined && keyId !== undefined && keyId !== this.currentKeyId;
    const age = { isStale: !isUnderFirst || isUnderEarlierKey, ...(isUnderEarlierKey && { isUnderEarlierKey }) };
    if (this.candidates.length === 0) {
      return { ...age, unreadable: this.keys.isCovered ? 'noKey' : 'notCovered' };
    }
    if (opened) {
      if ('plaintext' in opened) {
        this.verified++;
        return { ...age, plaintext: opened.plaintext };
      }
      return { ...age, unreadable: opened.failure === 'refused' ? 'refused' : 'wrongKey' };
    }
    if (verify === 'none' || this.candidates.some(({ kind }) => kind === 'kms')) {
      return age;
    }
    const plaintext = this.open(key, value);
    this.verified += plaintext ? 1 : 0;
    return plaintext ? { ...age, plaintext } : { ...age, unreadable: 'wrongKey' };
  }

  private open(key: Uint8Array, value: Uint8Array): Uint8Array | undefined {
    for (const candidate of this.candidates) {
      const plaintext = candidate.kind === 'kms' ? undefined : provenPlaintext(candidate, key, value);
      if (plaintext) {
        return plaintext;
      }
    }
    return undefined;
  }
}
