import type { EntryRevisions } from './entryRevisions';
import { ChangeTable } from './history/changeTable';
import { type Assumption, JoinedHistory } from './history/joinedHistory';
import type { JoinedLog } from './history/joinedLog';
import { LogRun } from './history/logRun';
import type { SideHistory } from './history/sideHistory';
import type { Replay } from './replay';

export interface KnownStart {
  readonly log: JoinedLog;
  readonly side: SideHistory;
  /** The first entry to apply. The replay has all keys before it. */
  readonly first: number;
  readonly revisions: EntryRevisions;
}

/**
 * Applies the rest of a log as a rebuild does. Marks all rows after the first outcome that remains unproven, and
 * returns that outcome.
 */
export function* replayKnownStart(
  replay: Replay,
  { log, side, first, revisions }: KnownStart,
): Generator<number, Assumption | undefined> {
  const { rows } = replay;
  rows.reserve(rows.count + log.last - first + 1);
  const history = new JoinedHistory(new ChangeTable([], [], replay), [], log, side, Number.POSITIVE_INFINITY);
  yield* new LogRun(history, log, true).from(first, (index, segment) => revisions.set(index, segment, replay.revision));
  // The start is certain, so an objection only shows that a client has compared with a revision that never existed.
  const [unproven] = history.assumptions.filter(({ isObjection }) => !isObjection).sort((a, b) => a.index - b.index);
  if (unproven) {
    const lastProven = rows.revision.subarray(0, rows.count).findLastIndex(each => each <= unproven.revision);
    rows.isLikely.fill(1, lastProven + 1, rows.count);
  }
  return unproven;
}
