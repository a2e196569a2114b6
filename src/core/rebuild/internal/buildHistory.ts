/**
 * Puts one history together from what the databases still have and what the log replays.
 *
 * The changes in databases are facts. The log has requests without revisions, so a replay must begin at a known place:
 * the first entry of the cluster, the last entry that a database has applied, or an entry that writes exactly what a
 * database has at some revision. From there it is compared with the databases wherever they have a change. What it has
 * produced since the last agreement is taken back if they disagree. Revisions that neither provides are gaps.
 */

import type { JoinedHistory } from '../../wal/internal/history/joinedHistory';
import type { JoinedLog } from '../../wal/internal/history/joinedLog';
import { LogRun } from '../../wal/internal/history/logRun';
import { otherHistory, type StoredRevision } from '../../wal/internal/history/storedRevisions';
import type { StoredTree } from '../../wal/internal/history/storedTree';
import { putsIn } from '../../wal/internal/loggedRequest';

/** The number of revisions between two yields. */
const step = 256;
const maxAnchors = 1000;
/** The total is unknown, so the progress only approaches 1. */
const rowsAtHalfProgress = 100_000;

/** @throws EtcdscopeError `snapshot.notRebuilt` with the reason `otherHistory`; the errors of reading files. */
export function* buildHistory(history: JoinedHistory): Generator<number, void> {
  const { log, stored, table } = history;
  if (log?.entries.isFromBeginning) {
    yield* new LogRun(history, log, true).from(1);
  }
  let steps = 0;
  let tried = 0;
  for (;;) {
    const next = stored.current;
    const ended = history.compacted.find(
      tree =>
        tree.hasEnded && !history.startedFrom.has(tree) && tree.revision < (next?.revision ?? Number.POSITIVE_INFINITY),
    );
    const entry =
      log && next && next.revision > tried ? log.entryOf(next.changes.find(({ hash }) => hash !== 0)?.hash ?? 0) : 0;
    if (ended) {
      yield* replayAfterTree(history, ended, next);
    } else if (log && next && entry > history.lastIndex && history.entriesLeft > 0) {
      tried = next.revision;
      yield* replayFromAnchor(history, log, entry, next.revision);
    } else if (next) {
      history.take(next);
    } else {
      finishHistory(history);
      return;
    }
    if (++steps % step === 0) {
      yield table.rows.count / (table.rows.count + rowsAtHalfProgress);
    }
  }
}

/** Replays the entries after the last one that a database has applied, if the log has them. */
function* replayAfterTree(
  history: JoinedHistory,
  ended: StoredTree,
  next: StoredRevision | undefined,
): Generator<number, void> {
  const { log, table } = history;
  history.startedFrom.add(ended);
  history.skipTo(ended.revision);
  if (!log?.reaches(ended) || history.revision !== ended.revision) {
    return;
  }
  table.replay.compactRevision = BigInt(ended.compactRevision);
  if (ended === history.origin?.tree && history.origin.revision > ended.revision) {
    if (next && next.revision <= history.origin.revision) {
      throw otherHistory(log.source, ended.database.source, next.revision);
    }
    history.compactions.push(history.origin.revision);
    history.moveTo(history.origin.revision, true);
  }
  yield* new LogRun(history, log, true).from(ended.index + 1);
}

/** Replays the log from an entry that writes exactly what a database has at a revision. */
function* replayFromAnchor(
  history: JoinedHistory,
  log: JoinedLog,
  entry: number,
  revision: number,
): Generator<number, void> {
  if (history.anchors.size < maxAnchors) {
    history.anchors.set(entry, revision);
  }
  history.skipTo(revision - 1);
  yield* doubtAfterHole(history, log, entry);
  yield* new LogRun(history, log, false).from(entry);
}

function finishHistory(history: JoinedHistory): void {
  history.skipTo(Math.max(1, ...history.compacted.map(({ revision }) => revision)));
  for (const key of history.stored.changedValues) {
    history.disputed.add(key);
  }
}

/**
 * Names the keys of the entries between a hole in the log and one at which a replay can begin. Their revisions are in a
 * gap.
 */
function* doubtAfterHole(history: JoinedHistory, log: JoinedLog, entry: number): Generator<number, void> {
  const hole = log.entries.holes.find(({ from, to }) => from === history.lastIndex + 1 && to < entry);
  const { keys } = history.table.replay;
  const first = Math.max(history.doubtedUpTo, hole?.to ?? entry) + 1;
  history.doubtedUpTo = Math.max(history.doubtedUpTo, hole ? entry - 1 : 0);
  yield* log.requests.visit({ first, last: entry - 1 }, (index, request, source) => {
    for (const { key } of request ? putsIn(request) : []) {
      history.doubts.push({ key: keys.numberOf(source, key), index, revision: history.gaps.at(-1)?.from ?? 0 });
    }
  });
}
