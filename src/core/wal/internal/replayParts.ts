/**
 * Divides a log into the part before its oldest database, whose keys are estimated, and the rest, which is replayed as
 * for a rebuild. After an outcome that remains unproven, the replay starts again from the next database.
 */

import { scaled } from '../../snapshot/internal/jobs/withProgress';
import { type DatabaseStart, startFromDatabase } from './databaseStart';
import type { EntryRevisions } from './entryRevisions';
import { replayKnownStart } from './exactReplay';
import type { JoinedLog } from './history/joinedLog';
import type { SideHistory } from './history/sideHistory';
import { JudgedRequests } from './judgedRequests';
import type { Replay } from './replay';
import { explainStoredDeletions } from './storedDeletions';
import { replayUnknownStart } from './unknownStart';

export interface LogParts {
  readonly log: JoinedLog;
  readonly side: SideHistory;
  /** The databases whose last entries are in the log: the intact ones, oldest first, or else the corrupted ones. */
  readonly starts: readonly DatabaseStart[];
  readonly revisions: EntryRevisions;
  readonly newReplay: () => Replay;
}

/** See `ReplayedLog` and `LogProblems`. */
export interface ReplayedParts {
  readonly replay: Replay;
  readonly compactRevision: bigint;
  readonly completeSince: bigint | undefined;
  /** False if all values come from the log. */
  readonly usesDatabase: boolean;
  readonly lastDoubtfulRevision: bigint | undefined;
}

interface KnownPart extends ReplayedParts {
  /** The first entry that is not applied yet. */
  readonly next: number;
  /** The revision before the first entry of the log. */
  readonly start: bigint;
}

/** Yields the progress from 0 to 1. */
export function* replayParts(parts: LogParts): Generator<number, ReplayedParts> {
  const { log, side, revisions } = parts;
  const starts = parts.starts.filter(({ database }) => !database.isCorrupted);
  let known = log.entries.isFromBeginning ? beginning(parts) : yield* scaled(replayFirstPart(parts), 0, 0.7);
  while (known.next <= log.last) {
    const rest = replayKnownStart(known.replay, { log, side, first: known.next, revisions });
    const unproven = yield* scaled(rest, known.usesDatabase ? 0.7 : 0, 1);
    if (!unproven) {
      break;
    }
    const witness = starts.find(({ database }) => database.consistentIndex >= unproven.index);
    if (!witness) {
      return { ...known, lastDoubtfulRevision: known.replay.revision };
    }
    const { compactRevision, consistentIndex } = witness.database;
    known = {
      ...known,
      replay: yield* scaled(continueWith(parts, { ...witness, earlier: known.replay }, known.start), 1, 1),
      next: consistentIndex + 1,
      usesDatabase: true,
      lastDoubtfulRevision: compactRevision > unproven.revision ? compactRevision : known.lastDoubtfulRevision,
    };
  }
  return known;
}

function beginning({ newReplay }: LogParts): KnownPart {
  return {
    replay: newReplay(),
    next: 1,
    start: 1n,
    compactRevision: 0n,
    completeSince: 0n,
    usesDatabase: false,
    lastDoubtfulRevision: undefined,
  };
}

/** Replays a log that lacks its beginning up to the oldest intact database, or to its end. */
function* replayFirstPart(parts: LogParts): Generator<number, KnownPart> {
  const { log, side, starts, revisions } = parts;
  const [oldest] = starts;
  const intact = oldest?.database.isCorrupted ? undefined : oldest;
  const database = intact?.database;
  const range = { first: log.entries.first, last: database?.consistentIndex ?? log.last };
  const earlier = parts.newReplay();
  const databases = { database, corrupted: intact ? undefined : oldest };
  const { revision: start, canHaveRefused } = yield* scaled(
    replayUnknownStart(earlier, new JudgedRequests(log, side), range, revisions, databases),
    0,
    0.8,
  );
  const replay = intact ? yield* scaled(continueWith(parts, { ...intact, earlier }, start), 0.8, 1) : earlier;
  const common = { replay, next: range.last + 1, start, usesDatabase: true };
  if (database && database.compactRevision <= start) {
    return { ...common, compactRevision: database.compactRevision, completeSince: 0n, lastDoubtfulRevision: undefined };
  }
  const lastEstimated = database?.compactRevision ?? replay.revision;
  return {
    ...common,
    compactRevision: start,
    completeSince: database?.compactRevision,
    lastDoubtfulRevision: canHaveRefused ? lastEstimated : undefined,
  };
}

/** Returns a replay with the revisions of a database, and with the earlier ones that its compaction has removed. */
function* continueWith(
  { log, side, newReplay }: LogParts,
  from: DatabaseStart,
  start: bigint,
): Generator<number, Replay> {
  const { database } = from;
  const replay = newReplay();
  yield* startFromDatabase(replay, from);
  const range = { first: log.entries.first, last: database.consistentIndex };
  yield* scaled(explainStoredDeletions(replay, new JudgedRequests(log, side), { database, range, start }), 1, 1);
  return replay;
}
