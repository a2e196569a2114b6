/** How much history a compaction keeps. */
import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { oldestRevision } from '#core/keyspace/oldestRevision';
import { field } from '../../capability';
import { revisionAtTime } from '../../revisionTimes';

interface Retention {
  /** The first revision to keep. */
  readonly revision: bigint;
  /** The age of that revision, in milliseconds; absent if unknown. */
  readonly age?: number;
}

/** Reading a single key costs the server almost nothing, whether it exists or not. */
const anyKey = Uint8Array.of(0);

/** Returns the oldest readable revision and the current one. */
export async function historyBounds(store: EtcdReader, signal: AbortSignal | undefined) {
  const current = (await store.status({ signal })).header.revision;
  return { oldest: await oldestRevision(store, anyKey, current, { signal }), current };
}

export const historyFields = {
  revision: field.count(l10n.t('The first revision to keep. Earlier ones are removed.')),
  keepMinutes: field.count(l10n.t('The minutes of history to keep, instead of a revision. 0 keeps none.')),
};

/** The values of {@link historyFields}. */
export interface HistoryInput {
  readonly revision?: number | undefined;
  readonly keepMinutes?: number | undefined;
}

/**
 * Returns the history that the input wants to keep: undefined if it does not say, and the revision 0n if there is
 * nothing older to remove.
 * @throws {EtcdscopeError} `operation.badInput`.
 */
export async function resolveRetention(
  store: EtcdReader,
  { revision, keepMinutes }: HistoryInput,
  signal: AbortSignal | undefined,
): Promise<Retention | undefined> {
  if (revision === undefined && keepMinutes === undefined) {
    return undefined;
  }
  if (revision !== undefined && keepMinutes !== undefined) {
    throw new EtcdscopeError('operation.badInput', { reason: 'history' });
  }
  const { oldest, current } = await historyBounds(store, signal);
  const age = keepMinutes === undefined ? undefined : keepMinutes * 60_000;
  let first: bigint | undefined;
  if (age === undefined) {
    first = BigInt(revision ?? 0);
  } else if (age === 0) {
    first = current;
  } else {
    first = await revisionToKeep(store, age, oldest, signal);
  }
  if (first === undefined || first > current) {
    throw new EtcdscopeError('operation.badInput', { reason: first ? 'futureRevision' : 'ageUnknown', current });
  }
  return { revision: first > oldest ? first : 0n, age };
}

/**
 * Returns the first revision to keep, so that `age` milliseconds of history remain; undefined if the times of revisions
 * are unknown that far back.
 * @param oldest The oldest readable revision. It is returned if the history is shorter than `age`.
 */
export async function revisionToKeep(
  store: EtcdReader,
  age: number,
  oldest: bigint,
  signal: AbortSignal | undefined,
): Promise<bigint | undefined> {
  const result = await revisionAtTime(store, Date.now() - age, signal);
  if (result.kind === 'found') {
    return result.revision;
  }
  return result.kind === 'tooEarly' && result.first.revision <= oldest ? oldest : undefined;
}
