/** Reads the first keys below a prefix as a sample, and checks later that they have not changed. */

import { compareBytes, equalBytes } from '../base/bytes';
import { EtcdscopeError } from '../base/errors';
import { prefixRange } from '../base/keyRange';
import type { KeyspaceReader, KeyWriter } from './keyspaceReader';
import type { ReadAtOptions } from './readKey';

export interface KeySample {
  /** The first keys below the prefix, in key order. */
  readonly keys: readonly Uint8Array[];
  /** The `mod_revision` of each of the {@link keys}, in the same order. */
  readonly modRevisions: readonly bigint[];
  /** Their values, if they were requested. */
  readonly values?: readonly Uint8Array[];
  /** The number of all keys below the prefix, at the same revision as the sample. */
  readonly count: number;
  readonly revision: bigint;
}

/**
 * Returns the first `max` keys that begin with `prefix`, and the number of all such keys. Both come from one response
 * at one revision, so that they are consistent in a confirmation.
 * @throws EtcdscopeError whatever the reader throws, including `revision.compacted`.
 */
export async function sampleKeys(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  max: number,
  options: ReadAtOptions & { readonly withValues?: boolean } = {},
): Promise<KeySample> {
  const { revision, signal, withValues = false } = options;
  const limit = Math.max(1, Math.floor(max));
  const result = await reader.range({ ...prefixRange(prefix), limit, keysOnly: !withValues, revision }, { signal });
  return {
    keys: result.keyValues.map(({ key }) => key),
    modRevisions: result.keyValues.map(({ modRevision }) => modRevision),
    ...(withValues && { values: result.keyValues.map(({ value }) => value) }),
    count: result.count,
    revision: revision ?? result.revision,
  };
}

/**
 * Deletes all keys below a prefix, unless a key was created or changed since the sample that the user confirmed.
 *
 * The revision of the sample detects such changes, except after a restore from a backup, when revisions repeat. A
 * connection recognizes most restores (`cluster.replaced`), but not if the same backup is restored again and its
 * history is as long as before, or if the same script has set up the cluster again. Therefore the keys, and the values
 * if it has them, are compared with the sample as well.
 *
 * @throws {EtcdscopeError} `key.conflict` if there was such a change: nothing was deleted. Also whatever the reader and
 * the writer throw.
 */
export async function deleteSampled(
  { reader, writer }: { readonly reader: KeyspaceReader; readonly writer: KeyWriter },
  prefix: Uint8Array,
  sample: KeySample,
): Promise<{ readonly revision: bigint; readonly deleted: number }> {
  await compareWithKeySample(reader, prefix, sample);
  return writer.deleteRange(prefixRange(prefix), { unchangedSince: sample.revision, count: sample.count });
}

/**
 * Compares the first keys below a prefix with an earlier sample of them.
 * @throws {EtcdscopeError} `key.conflict` if there are new or changed ones, and whatever the reader throws.
 */
export async function compareWithKeySample(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  sample: KeySample,
  options: ReadAtOptions = {},
): Promise<void> {
  const withValues = sample.values !== undefined;
  if (hasNewKeys(sample, await sampleKeys(reader, prefix, sample.keys.length, { ...options, withValues }))) {
    throw new EtcdscopeError('key.conflict');
  }
}

/**
 * Returns true if the later sample of a prefix has keys or values that the earlier one did not have, as far as the
 * samples cover them. Keys that were deleted in between do not count.
 */
export function hasNewKeys(earlier: KeySample, later: KeySample): boolean {
  if (later.count > earlier.count) {
    return true;
  }
  const last = earlier.keys.at(-1);
  const isComplete = earlier.keys.length === earlier.count;
  return later.keys.some((key, index) => {
    const isCovered = isComplete || (last !== undefined && compareBytes(key, last) <= 0);
    const before = earlier.keys.findIndex(known => equalBytes(known, key));
    const value = later.values?.[index];
    const former = earlier.values?.[before];
    const isOther = value !== undefined && former !== undefined && !equalBytes(value, former);
    return isCovered && (before < 0 || earlier.modRevisions[before] !== later.modRevisions[index] || isOther);
  });
}
