/**
 * Decides the writes of Kubernetes while changes are missing. Each names the revision of its key, which a client has
 * read.
 */

import type { RevisionRange } from '../../../snapshot/revisionRanges';
import { guardOf } from '../guardOfTransaction';
import { changesIn, type LoggedCompare, type LoggedRequest } from '../loggedRequest';
import type { RequestSource } from '../replay';
import { type ChangeTable, mark } from './changeTable';

export interface Guess {
  readonly guard: LoggedCompare;
  readonly key: number;
  /** True if the write is taken to succeed, because what it names can be in a gap. Otherwise its compare decides. */
  readonly isAssumed: boolean;
  /** True if etcd can have decided differently, because the last change of the key, or its revision, is not certain. */
  readonly isUnknown: boolean;
  readonly isKeyKnown: boolean;
  readonly isDeletionOfLostKey: boolean;
}

/** What is known before the request: see `JoinedHistory`. */
interface KnownHistory {
  readonly table: ChangeTable;
  readonly gaps: readonly RevisionRange[];
  readonly revision: number;
  lastUntil(row: number): number;
}

/** Returns undefined for a request that Kubernetes does not make. */
export function guessWrite(history: KnownHistory, request: LoggedRequest, source: RequestSource): Guess | undefined {
  const { table, gaps, revision } = history;
  const { keys } = table.replay;
  const guard = guardOf(request, source.bytes);
  if (!guard) {
    return undefined;
  }
  const key = keys.numberOf(source, guard.key);
  const last = table.lastRowOf(key);
  const named = Number(guard.number);
  const isMissed = table.has(last, mark.maybe);
  let knownUntil = 0;
  if (last >= 0) {
    knownUntil = isMissed ? table.revisionOf(table.before[last] as number) : history.lastUntil(last);
  }
  const isUnknown = knownUntil < (gaps.at(-1)?.to ?? 0) || table.has(last, mark.estimated);
  const isAssumed =
    isUnknown && (guard.target === 'version' || named === 0 || (named > knownUntil && named <= revision));
  const isKeyKnown = keys.rowOf(key) !== undefined;
  const [write] = changesIn(request);
  const isDeletionOfLostKey = isAssumed && !isKeyKnown && named > 0 && write?.kind === 'delete';
  return { guard, key, isAssumed, isUnknown, isKeyKnown, isDeletionOfLostKey };
}

/**
 * Gives the row of a write the least version that its request implies. Marks it as `isLikely` if its numbers can be
 * different.
 */
export function correctNumbers(
  { rows, before }: ChangeTable,
  { guard, isAssumed, isKeyKnown }: Guess,
  row: number,
): void {
  const isNew = guard.number === 0n;
  if (rows.isDeletion[row] === 1) {
    rows.isLikely[row] = 0;
    return;
  }
  if (isAssumed && isNew) {
    rows.createRevision[row] = rows.revision[row] as bigint;
    rows.version[row] = 1n;
  } else if (isAssumed) {
    const created = guard.target === 'mod' ? guard.number : 2n;
    rows.createRevision[row] = isKeyKnown ? (rows.createRevision[row] as bigint) : created;
    rows.version[row] = (guard.target === 'version' ? guard.number : (rows.version[row] as bigint)) + 1n;
  }
  rows.isLikely[row] = isNew || (!isAssumed && rows.isLikely[before[row] as number] === 0) ? 0 : 1;
}
