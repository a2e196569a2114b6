/**
 * Puts one history together from what the databases still have and what the log replays.
 *
 * The changes in databases are facts. The log has requests without revisions, so a replay must begin at a known place: the first entry of
 * the cluster, the last entry that a database has applied, or an entry that writes exactly what a database has at some revision. From there
 * it is compared with the databases wherever they have a change. What it has produced since the last agreement is taken back if they
 * disagree. Revisions that neither provides are gaps.
 */

import { equalBytes } from '../../base/bytes';
import { SmallMessage } from '../smallMessages';
import { guardOf } from '../wal/guardedWrite';
import { changesIn, type LoggedRequest, type LoggedTransaction, putsIn } from '../wal/loggedRequest';
import type { RequestSource } from '../wal/replay';
import { type ChangeTable, mark } from './changeTable';
import { correctNumbers, guessWrite } from './guessWrite';
import type { JoinedLog } from './joinedLog';
import { appendRange, commonRanges, type RevisionRange, rangeWith } from './revisionRanges';
import type { SideState } from './sideState';
import {
  maxChangedValues,
  otherHistory,
  type StoredChange,
  type StoredRevision,
  StoredRevisions,
} from './storedRevisions';
import type { DatabaseFile, StoredTree } from './storedTree';

/** A key that a request names whose outcome is not certain. */
export interface Doubt {
  readonly key: number;
  /** The revision before the request. */
  readonly revision: number;
  /** True if the revisions after it cannot show its outcome, because it has a choice between writes. */
  readonly isLasting: boolean;
}

export interface Origin {
  readonly tree: StoredTree;
  /** Its own revision, or the one that the restore has raised it to. */
  readonly revision: number;
}

/** A replay from one known place. */
interface Run {
  /** True if its first entry certainly follows the revision that it began at. */
  isProven: boolean;
  /** The number of revisions in which it has agreed with a database. */
  agreements: number;
  /** The state after the last agreement. */
  agreed: ReturnType<JoinedHistory['state']>;
  isOver: boolean;
}

/** The same value can have been written to a key twice, once before the log begins. It takes this many agreements to rule that out. */
const minAgreements = 3;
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
  private repairedValues = 0;
  /** The first revision at which a member's database contradicts its own log. */
  contradiction: number | undefined;
  /** The last entry of the log that is included up to the wanted revision, and the last one at all. */
  indexAtTarget: { readonly index: number; readonly revision: number } | undefined;
  lastIndex = 0;
  /** The outcomes of the updates of Kubernetes, if there is an origin. With a wrong one, most of them fail. */
  readonly updates = { succeeded: 0, failed: 0 };
  /** True while every key is known to be as the cluster had it. */
  private isExact = true;
  private readonly stored: StoredRevisions;
  /** The trees in the order of their compactions, and the number of those that were passed. */
  private readonly compacted: readonly StoredTree[];
  private passed = 0;
  private doubtedUpTo = 0;
  /** The rows since the last agreement that `guessWrite` has decided. */
  private readonly guarded = new Set<number>();
  private readonly startedFrom = new Set<StoredTree>();
  /** The entries that runs may still waste, so that the work stays linear. */
  private entriesLeft: number;

  constructor(
    readonly table: ChangeTable,
    readonly trees: readonly StoredTree[],
    private readonly log: JoinedLog | undefined,
    private readonly side: SideState,
    private readonly target: number,
    /** The snapshot that the cluster is assumed to be restored from. */
    private readonly origin?: Origin,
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
      yield* this.replay(log, 1, true, []);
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
          yield* this.replay(
            log,
            ended.index + 1,
            true,
            ended.facts.alarms.map(({ alarm }) => alarm),
          );
        }
      } else if (log && next && entry > this.lastIndex && this.entriesLeft > 0) {
        tried = next.revision;
        this.skipTo(next.revision - 1);
        yield* this.doubtAfterHole(log, entry);
        yield* this.replay(log, entry, false, []);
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
  private passCompactions(revision: number): void {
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

  private state() {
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

  private *replay(
    log: JoinedLog,
    first: number,
    isProven: boolean,
    alarms: readonly string[],
  ): Generator<number, void> {
    const { table } = this;
    for (const alarm of ['NOSPACE', 'CORRUPT']) {
      table.replay.setAlarm(alarm, alarms.includes(alarm));
    }
    const run: Run = { isProven, agreements: 0, agreed: this.state(), isOver: false };
    if (isProven) {
      this.recordIndex(first - 1);
      run.agreed = this.state();
    }
    yield* log.requests.visit(
      { first, last: log.lastFrom(first) },
      (index, request, source) => {
        this.entriesLeft--;
        const [firstRow, revision] = [table.rows.count, this.revision];
        if (request) {
          this.apply(log, index, request, source);
        }
        for (let row = firstRow; row < table.rows.count; row++) {
          run.isOver ||= this.keeperOf(table.before[row] as number, this.revision) !== undefined;
        }
        const isAgreed = !run.isOver && this.revision > revision && this.compare(log, run, firstRow);
        if (!run.isOver) {
          this.passCompactions(this.revision);
          this.recordIndex(index);
          if (this.passDatabases(run, log, index) || isAgreed) {
            this.agree(run);
          }
        }
      },
      () => run.isOver,
    );
    if (run.isOver || !(run.isProven || run.agreements >= minAgreements)) {
      this.takeBack(run.agreed);
    }
  }

  /** Returns a tree that shows that a row was still the last change of its key at a revision, because its later compaction has kept it. */
  private keeperOf(row: number, revision: number): StoredTree | undefined {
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
        this.doubts.push({ key: keys.numberOf(source, key), revision: this.gaps.at(-1)?.from ?? 0, isLasting: true });
      }
    });
  }

  private recordIndex(index: number): void {
    this.lastIndex = index;
    if (this.revision <= this.target) {
      this.indexAtTarget = { index, revision: this.revision };
    }
  }

  private apply(log: JoinedLog, index: number, request: LoggedRequest, source: RequestSource): void {
    const { table, side } = this;
    const { replay, rows } = table;
    const [firstRow, revision] = [rows.count, this.revision];
    const auth = side.authAt(index - 1);
    const verdict = auth?.isEnabled
      ? auth.judge(new SmallMessage(log.wholeRequest(index, source.bytes)), request, source.bytes)
      : 'permitted';
    if (verdict !== 'permitted' || !this.isExact) {
      const isLasting = !this.isExact && request.kind === 'transaction' && !guardOf(request, source.bytes);
      for (const change of changesIn(request)) {
        const key = replay.keys.numberOf(source, change.key);
        // Deleting a key that is missing loses nothing.
        if (change.kind === 'put' || replay.keys.rowOf(key) !== undefined) {
          this.doubts.push({ key, revision, isLasting });
        }
      }
    }
    if (verdict === 'denied') {
      return;
    }
    for (const { lease } of putsIn(request)) {
      if (lease !== 0n && side.hasLease(lease, index)) {
        replay.leases.grant(lease);
      } else if (lease !== 0n) {
        replay.leases.revoke(lease);
      }
    }
    const { compactRevision } = replay;
    const guess = this.isExact ? undefined : guessWrite(this, request, source);
    if (guess?.isDeletionOfLostKey) {
      // It takes a revision too. Any row will do until it is deleted.
      replay.keys.put(guess.key, 0);
    }
    replay.apply(guess?.isAssumed ? { ...(request as LoggedTransaction), compares: [] } : request, source);
    if (this.origin && (guardOf(request, source.bytes)?.number ?? 0n) > 0n) {
      this.updates[rows.count > firstRow ? 'succeeded' : 'failed']++;
    }
    if (guess?.isDeletionOfLostKey) {
      replay.keys.delete(guess.key);
    }
    const isEstimated = verdict === 'unknown' || !this.isExact;
    table.register(mark.replayed | mark.verified | (isEstimated ? mark.estimated : 0));
    if (guess && rows.count > firstRow) {
      this.guarded.add(firstRow);
      correctNumbers(table, guess, firstRow);
    }
    if (replay.compactRevision !== compactRevision) {
      this.compactions.push(Number(replay.compactRevision));
    }
  }

  /** Compares the revision that was just replayed with the databases. Returns true if they have it, and agree. Ends the run if they differ. */
  private compare(log: JoinedLog, run: Run, firstRow: number): boolean {
    const { table, stored } = this;
    const { rows } = table;
    const next = stored.current;
    if (next?.revision !== this.revision) {
      return false;
    }
    const isCertain = run.isProven && run.agreed.isExact;
    const rowOf = ({ row }: StoredChange) => firstRow + row.change;
    const isSameWrite = (change: StoredChange) => {
      const row = rowOf(change);
      const hasSameNumbers =
        change.row.isDeletion || (rows.version[row] === change.row.version && rows.lease[row] === change.row.lease);
      return (
        row < rows.count &&
        rows.key[row] === change.key &&
        (rows.isDeletion[row] === 1) === change.row.isDeletion &&
        (hasSameNumbers || !isCertain)
      );
    };
    const isSameValue = (change: StoredChange) =>
      change.row.isDeletion || equalBytes(Uint8Array.from(table.valueOf(rowOf(change))), table.storedValue(change));
    const isRepairable = (change: StoredChange) =>
      table.valueOf(rowOf(change)).length === change.row.value.end - change.row.value.start &&
      (change.row.hasEmptyPage ||
        (change.value !== 'verified' &&
          (run.isProven || run.agreements >= minAgreements) &&
          this.repairedValues++ < maxChangedValues &&
          this.disputed.add(change.key)));
    // A page that nothing refers to is no evidence against a replay that is certain.
    const changes = next.changes.filter(({ holders }) => holders !== 0 || !isCertain);
    const different =
      changes.find(change => !isSameWrite(change) || !(isSameValue(change) || isRepairable(change))) ??
      (next.isWhole && changes.length < rows.count - firstRow ? changes[0] : undefined);
    if (different) {
      const { source } = different.tree.database;
      if (isCertain && source !== log.source && this.doubts.length === run.agreed.doubts) {
        throw otherHistory(log.source, source, next.revision);
      }
      if (isCertain && this.doubts.length === run.agreed.doubts) {
        this.contradiction ??= next.revision;
        this.disputed.add(different.key).add(rows.key[Math.min(rowOf(different), rows.count - 1)] as number);
      }
      run.isOver = true;
      return false;
    }
    for (const change of changes) {
      const row = rowOf(change);
      [rows.createRevision[row], rows.version[row], rows.isLikely[row]] = [
        change.row.createRevision,
        change.row.version,
        0,
      ];
      table.holders[row] = change.holders;
      stored.related.add(change.tree.database);
      table.marks[row] =
        run.isProven || run.agreements >= minAgreements || change.holders !== 0
          ? mark.verified
          : mark.verified | mark.replayed;
      if (rows.lease[row] !== change.row.lease) {
        rows.lease[row] = change.row.lease;
        table.replay.leases.grant(change.row.lease);
      }
    }
    stored.advance();
    run.agreements++;
    return true;
  }

  /** Returns true if a database has applied this entry last, and is at the same revision. Ends the run if it is at an earlier one. */
  private passDatabases(run: Run, log: JoinedLog, index: number): boolean {
    let isAgreed = false;
    for (const tree of this.compacted) {
      if (tree.index !== index || !tree.hasEnded || !log.reaches(tree)) {
        continue;
      }
      const isCertain = run.isProven && run.agreed.isExact && this.doubts.length === run.agreed.doubts;
      if (tree.revision === this.revision) {
        isAgreed = run.isProven = true;
        this.startedFrom.add(tree);
      } else if (tree.revision < this.revision && isCertain) {
        // A copy of a file that etcd was writing to can lack its newest revisions.
        this.contradiction ??= tree.revision + 1;
      } else {
        // Only its compaction can be at a later revision, since it has no further change.
        this.contradiction ??= isCertain ? this.revision + 1 : undefined;
        run.isOver = true;
      }
    }
    return isAgreed && !run.isOver;
  }

  /** The numbering is right up to here, so the requests since the last agreement had the outcomes that were replayed. */
  private agree(run: Run): void {
    const { table, guarded } = this;
    for (let row = run.agreed.rows; row < table.rows.count; row++) {
      const hasKnownNumbers =
        run.agreed.isExact || table.rows.isDeletion[row] === 1 || (guarded.has(row) && table.rows.isLikely[row] === 0);
      if (hasKnownNumbers) {
        table.marks[row] = (table.marks[row] as number) & ~mark.estimated;
      } else if (table.has(row, mark.estimated)) {
        table.rows.isLikely[row] = 1;
      }
    }
    guarded.clear();
    for (const doubt of this.doubts.splice(run.agreed.doubts)) {
      this.doubts.push(...(doubt.isLasting ? [doubt] : []));
    }
    run.agreed = this.state();
  }

  private takeBack(state: Run['agreed']): void {
    this.table.takeBack(state.rows);
    this.table.replay.revision = BigInt(state.revision);
    this.table.replay.compactRevision = state.compactRevision;
    this.doubts.length = state.doubts;
    this.compactions.length = state.compactions;
    this.exactAt.length = state.exactAt;
    this.guarded.clear();
    ({
      isExact: this.isExact,
      passed: this.passed,
      indexAtTarget: this.indexAtTarget,
      lastIndex: this.lastIndex,
    } = state);
  }
}
