import { EtcdscopeError } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import type { AtRestNames } from '#core/kubernetes/decodedValue';
import { readAtRestNames } from '#core/values/atRestLabel';

/** The values that are stored with one provider and key, or in plaintext. */
export interface LabelUse {
  /** Such as `aescbc:v1:key1`; empty for plaintext. */
  readonly label: string;
  /** Undefined for plaintext. */
  readonly names: AtRestNames | undefined;
  count: number;
  newestRevision: bigint;
}

/** A rotation leaves two or three, but anyone who writes values can choose the names in them. */
const maxLabels = 1000;

/** Counts the values of one resource by their labels, without keys. */
export class LabelTally {
  private readonly uses = new Map<string, LabelUse>();

  /** @throws EtcdscopeError `snapshot.tooLarge`. */
  add({ value, modRevision }: KeyValue): void {
    const names = readAtRestNames(value);
    const label = names ? `${names.provider}:${names.version}:${names.keyName}` : '';
    const use = this.uses.get(label);
    if (use) {
      merge(use, 1, modRevision);
    } else if (this.uses.size < maxLabels) {
      this.uses.set(label, { label, names, count: 1, newestRevision: modRevision });
    } else {
      throw new EtcdscopeError('snapshot.tooLarge', { limit: maxLabels });
    }
  }

  has(label: string): boolean {
    return this.uses.has(label);
  }

  /**
   * About one ciphertext in 30,000 begins like a further part of a key name with colons. So a single value whose name
   * continues that of other values counts as one of them.
   */
  report(): readonly LabelUse[] {
    const uses = [...this.uses.values()].map(use => ({ ...use }));
    const kept: LabelUse[] = [];
    for (const use of uses) {
      const stem = use.count === 1 && uses.find(({ label }) => use.label.startsWith(`${label}:`) && label !== '');
      if (stem) {
        merge(stem, use.count, use.newestRevision);
      } else {
        kept.push(use);
      }
    }
    return kept;
  }
}

function merge(use: LabelUse, count: number, revision: bigint): void {
  use.count += count;
  use.newestRevision = revision > use.newestRevision ? revision : use.newestRevision;
}
