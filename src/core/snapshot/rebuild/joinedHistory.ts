/**
 * Puts one history together from what the databases still have and what the log replays.
 *
 * The changes in databases are facts. The log has requests without revisions, so a replay must begin at a known place: the first entry of
 * the cluster, the last entry that a database has applied, or an entry that writes exactly what a database has at some revision. From there
 * it is compared with the databases wherever they have a change. What it has produced since the last agreement is taken back if they
 * disagree. Revisions that neither provides are gaps.
 */

import { putsIn } from '../wal/loggedRequest';
import { type ChangeTable, mark } from './changeTable';
import type { JoinedLog } from './joinedLog';
import { LogRun } from './logRun';
import { appendRange, commonRanges, type RevisionRange, rangeWith } from './revisionRanges';
import type { SideState } from './sideState';
import { otherHistory, type StoredRevision, StoredRevisions } from './storedRevisions';
import type { DatabaseFile, StoredTree } from './storedTree';

export type HistoryState = ReturnType<JoinedHistory['state']>;

/** A key that a request names whose outcome is not certain. */
export interface Doubt {
  readonly key: number;
  /** The revision before the request. */
  readonly revision: number;
}

export interface Origin {
  readonly tree: StoredTree;
  /** Its own revision, or the one that the restore has raised it to. */
  readonly revision: number;
}

/** The number of revisions between two yields. */
const step = 256;

export class JoinedHistory {
  /** The revisions of which no source has all changes, because they are compacted or unreadable. */
  gaps: RevisionRange[] = [];
  readonly doubts: Doubt[] = [];
  /** The compactions at which a database has made every key certain again. Earlier doubts do not matter after them. */
  readonly exactAt: number[] = [];
  /** The revisions that the log has compacted. */
  readonly compactions: number[] = [];
  /** The keys of which a database and the log, or two databases, have different changes. */
  readonly disputed = new Set<number>();
  repairedValues = 0;
  /** The first revision at which a member's database contradicts its own log. */
  contradiction: number | undefined;
  /** The last entry of the log that is included up to the wanted revision, and the last one at all. */
  indexAtTarget: { readonly index: number; readonly revision: number } | undefined;
  lastIndex = 0;
  /** The outcomes of the updates of Kubernetes, if there is an origin. With a wrong one, most of them fail. */
  readonly updates = { succeeded: 0, failed: 0 };
  /** True while every key is known to be as the cluster had it. */
  isExact = true;
  readonly stored: StoredRevisions;
  /** The trees in the order of their compactions, and the number of those that were passed. */
  readonly compacted: readonly StoredTree[];
  private passed = 0;
  private doubtedUpTo = 0;
  /** The trees from whose last entry the log was replayed, or need not be. */
  readonly startedFrom = new Set<StoredTree>();
  /** The entries that runs may still waste, so that the work stays linear. */
  entriesLeft: number;

  constructor(
    readonly table: ChangeTable,
    readonly trees: readonly StoredTree[],
    private readonly log: JoinedLog | undefined,
    readonly side: SideState,
    readonly target: number,
    /** The snapshot that the cluster is assumed to be restored from. */
    readonly origin?: Origin,
  ) {
    this.stored = new StoredRevisions(trees, table.replay.keys, log !== undefined);
    this.compacted = trees.filter(({ kind }) => kind !== 'stray').sort((a, b) => a.compactRevision - b.compactRevision);
    this.entriesLeft = 4 * (log?.entries.count ?? 0);
  }

  get revision(): number {
    return Number(this.table.replay.revision);
  }

  /** Returns true if a database has a change in common with a different one or with the log. */
  isRelated(database: DatabaseFile): boolean {
    return this.stored.related.has(database);
  }

  /** @throws EtcdscopeError `snapshot.notRebuilt` with the reason `otherHistory`; the errors of reading files. */
  *build(): Generator<number, void> {
    const { log, stored, table } = this;
    if (log?.entries.isFromBeginning) {
      yield* new LogRun(this, log, true).from(1, []);
    }
    for (let [steps, tried] = [0, 0]; ; ) {
      const next = stored.current;
      const ended = this.compacted.find(
        tree =>
          tree.hasEnded && !this.startedFrom.has(tree) && tree.revision < (next?.revision ?? Number.POSITIVE_INFINITY),
      );
      const entry =
        log && next && next.revision > tried ? log.entryOf(next.changes.find(({ hash }) => hash !== 0)?.hash ?? 0) : 0;
      if (ended) {
        this.startedFrom.add(ended);
        this.skipTo(ended.revision);
        if (log?.reaches(ended) && this.revision === ended.revision) {
          table.replay.compactRevision = BigInt(ended.compactRevision);
          if (ended === this.origin?.tree && this.origin.revision > ended.revision) {
            this.compactions.push(this.origin.revision);
            this.moveTo(this.origin.revision, true);
          }
          yield* new LogRun(this, log, true).from(
            ended.index + 1,
            ended.facts.alarms.map(({ alarm }) => alarm),
          );
        }
      } else if (log && next && entry > this.lastIndex && this.entriesLeft > 0) {
        tried = next.revision;
        this.skipTo(next.revision - 1);
        yield* this.doubtAfterHole(log, entry);
        yield* new LogRun(this, log, false).from(entry, []);
      } else if (next) {
        this.take(next);
      } else {
        this.skipTo(Math.max(1, ...this.compacted.map(({ revision }) => revision)));
        for (const key of stored.changedValues) {
          this.disputed.add(key);
        }
        return;
      }
      if (++steps % step === 0) {
        yield table.rows.count / (table.rows.count + 100_000);
      }
    }
  }

  /** Returns the gaps up to a revision in which keys can be lost: those that no database bridges with the keys that its compaction has left. */
  lostUpTo(revision: number): readonly RevisionRange[] {
    return this.compacted.reduce(
      (lost, { compactRevision: compacted, holes }) => {
        const unknown = commonRanges(holes, [{ from: 0, to: compacted }]);
        appendRange(unknown, compacted + 1, revision);
        return compacted <= revision ? commonRanges(lost, unknown) : lost;
      },
      commonRanges(this.gaps, [{ from: 0, to: revision }]),
    );
  }

  /** Returns the revision up to which the databases alone show that a row is the last change of its key. */
  lastUntil(row: number): number {
    const holders = this.table.holders[row] as number;
    let until = this.table.revisionOf(row);
    for (let number = 0; holders >> number !== 0; number++) {
      const { compactRevision, finishedCompaction, holes } = this.trees[number] as StoredTree;
      // A compaction that was interrupted has left earlier changes, whose successors can be in a hole.
      until =
        (holders >> number) & 1 ? Math.max(until, holes.length > 0 ? finishedCompaction : compactRevision) : until;
    }
    return until;
  }

  private take({ revision, changes, isWhole }: StoredRevision): void {
    this.skipTo(revision - 1);
    this.passCompactions(revision - 1);
    for (const change of changes) {
      const keeper = this.keeperOf(this.table.lastRowOf(change.key), revision);
      if (keeper && keeper.database !== change.tree.database && change.holders !== 0) {
        throw otherHistory(keeper.database.source, change.tree.database.source, revision);
      }
      this.table.addStored(change);
    }
    this.moveTo(revision, isWhole);
    this.stored.advance();
    this.passCompactions(revision);
  }

  /** Moves on over revisions that nothing is known about. */
  private skipTo(revision: number): void {
    for (
      let next = this.compacted[this.passed];
      next && next.compactRevision <= revision;
      next = this.compacted[this.passed]
    ) {
      this.moveTo(next.compactRevision, false);
      this.passCompactions(this.revision);
    }
    this.moveTo(revision, false);
  }

  private moveTo(revision: number, isKnown: boolean): void {
    if (revision > this.revision) {
      if (!isKnown) {
        appendRange(this.gaps, this.revision + 1, revision);
        this.isExact = false;
      }
      this.table.replay.revision = BigInt(revision);
    }
  }

  /** A database has exactly the keys that existed at its last compaction. Removes the others, whose deletions were in a gap. */
  passCompactions(revision: number): void {
    const { table, compacted } = this;
    const { keys } = table.replay;
    for (; (compacted[this.passed]?.compactRevision ?? Number.POSITIVE_INFINITY) <= revision; this.passed++) {
      const tree = compacted[this.passed] as StoredTree;
      const { compactRevision } = tree;
      if (this.isExact) {
        continue;
      }
      const lastGap = this.gaps.at(-1)?.to ?? 0;
      const lastLost = this.lostUpTo(compactRevision).at(-1)?.to ?? 0;
      let isExact = lastLost === 0;
      for (let key = 0; key < keys.table.count; key++) {
        const row = keys.rowOf(key);
        if (row === undefined || table.revisionOf(row) > compactRevision) {
          continue;
        }
        const isHeld = ((table.holders[row] as number) & (1 << this.trees.indexOf(tree))) !== 0;
        if (isHeld || rangeWith(tree.holes, table.revisionOf(row))) {
          isExact &&= this.lastUntil(row) >= lastGap && !table.has(row, mark.estimated);
        } else {
          table.addInferredDeletion(key, compactRevision, lastLost >= table.revisionOf(row) ? mark.maybe : 0);
        }
      }
      this.isExact = isExact;
      this.exactAt.push(...(isExact ? [compactRevision] : []));
    }
  }

  /** Returns what {@link takeBack} needs to return to this moment. */
  state() {
    const { table, revision, isExact, passed, doubts, compactions, indexAtTarget, lastIndex } = this;
    const { compactRevision } = table.replay;
    return {
      rows: table.rows.count,
      revision,
      compactRevision,
      isExact,
      passed,
      doubts: doubts.length,
      compactions: compactions.length,
      exactAt: this.exactAt.length,
      indexAtTarget,
      lastIndex,
    };
  }

  /** Returns a tree that shows that a row was still the last change of its key at a revision, because its later compaction has kept it. */
  keeperOf(row: number, revision: number): StoredTree | undefined {
    const holders = this.table.holders[row] ?? 0;
    return holders === 0
      ? undefined
      : this.trees.find((tree, number) => (holders >> number) & 1 && tree.finishedCompaction >= revision);
  }

  /** Names the keys of the entries between a hole in the log and one at which a replay can begin. Their revisions are in a gap. */
  private *doubtAfterHole(log: JoinedLog, entry: number): Generator<number, void> {
    const hole = log.entries.holes.find(({ from, to }) => from === this.lastIndex + 1 && to < entry);
    const { keys } = this.table.replay;
    const first = Math.max(this.doubtedUpTo, hole?.to ?? entry) + 1;
    this.doubtedUpTo = Math.max(this.doubtedUpTo, hole ? entry - 1 : 0);
    yield* log.requests.visit({ first, last: entry - 1 }, (_index, request, source) => {
      for (const { key } of request ? putsIn(request) : []) {
        this.doubts.push({ key: keys.numberOf(source, key), revision: this.gaps.at(-1)?.from ?? 0 });
      }
    });
  }

  takeBack(state: HistoryState): void {
    this.table.takeBack(state.rows);
    this.table.replay.revision = BigInt(state.revision);
    this.table.replay.compactRevision = state.compactRevision;
    this.doubts.length = state.doubts;
    this.compactions.length = state.compactions;
    this.exactAt.length = state.exactAt;
    ({
      isExact: this.isExact,
      passed: this.passed,
      indexAtTarget: this.indexAtTarget,
      lastIndex: this.lastIndex,
    } = state);
  }
}
