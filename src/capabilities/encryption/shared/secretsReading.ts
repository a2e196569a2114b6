/** What is known about the encryption of all Secrets of a cluster. It never contains a value. */

import { latin1FromBytes } from '#core/base/bytes';
import { firstNotBefore } from '#core/base/collections';

export interface SecretsReading {
  readonly source: 'watch' | 'audit' | 'health';
  /** It contains all changes up to this revision. */
  readonly revision: bigint;
  /** When it was last known to be current, in milliseconds since 1970. */
  readonly at: number;
  /** True while a watch keeps it current. */
  readonly isLive: boolean;
  /** The prefixes of the API servers whose Secrets it counts, such as `/registry`. */
  readonly registries: readonly string[];
  readonly count: number;
  /** The number of Secrets whose values were read. */
  readonly sampled: number;
  readonly plaintext: number;
  /**
   * The keys of the Secrets in plaintext, as `latin1FromBytes` returns them, sorted. A health check has them only if it
   * has read all Secrets and found none.
   */
  readonly plaintextKeys?: readonly string[];
  /** Only from a watch that has read all values: the number of Secrets for each `atRest` of an `AuditFigure`. */
  readonly byEncryption?: ReadonlyMap<string, number> | undefined;
  /** Only from a watch: the revision of the last write among the Secrets that exist. */
  readonly modRevision?: bigint;
  /**
   * Only from a watch: the last revision that can be a write in plaintext, also of a Secret that was replaced or
   * deleted.
   */
  readonly plaintextRevision?: bigint;
}

/** Returns the reading that says more about the present: the newer one, unless it is a sample that proves less. */
export function chooseReading(known: SecretsReading | undefined, next: SecretsReading): SecretsReading {
  if (!known || (known.source === 'watch' && next.source === 'watch')) {
    return next;
  }
  const isNextNewer = next.isLive || (!known.isLive && next.at >= known.at);
  const newer = isNextNewer ? next : known;
  const older = isNextNewer ? known : next;
  return newer.sampled === newer.count || newer.plaintext >= older.plaintext ? newer : older;
}

/** Returns the number of Secrets in plaintext with a prefix; undefined if the reading has no keys. */
export function countPlaintextBelow({ plaintextKeys: keys }: SecretsReading, prefix: Uint8Array): number | undefined {
  const text = latin1FromBytes(prefix);
  // No key has this character, so it comes after all that begin with the prefix.
  return keys && countBefore(keys, `${text}\u0100`) - countBefore(keys, text);
}

function countBefore(sorted: readonly string[], text: string): number {
  return firstNotBefore(index => (sorted[index] as string) < text, sorted.length);
}
