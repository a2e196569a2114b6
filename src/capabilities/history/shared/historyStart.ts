import type { CallOptions } from '#core/base/keyValue';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { oldestRevision } from '#core/keyspace/oldestRevision';
import { timeOfRevision } from '../../revisionTimes';
import { revisionAndTime } from '../../timeSpanTexts';

/**
 * Returns the oldest revision that can be read as text, with its time if that is known, such as "12,345 (02:31)".
 * @param key Any key that the user can read.
 * @param newest The current revision.
 */
export async function historyStart(
  reader: KeyspaceReader,
  key: Uint8Array,
  newest: bigint,
  options: CallOptions = {},
): Promise<string> {
  return withTime(reader, await oldestRevision(reader, key, newest, options), options);
}

/** Returns a revision as text, with its time if that is known. */
export async function withTime(reader: KeyspaceReader, revision: bigint, options: CallOptions = {}): Promise<string> {
  return revisionAndTime(revision, await timeOfRevision(reader, revision, options));
}
