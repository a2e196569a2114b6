import { equalBytes } from '../../base/bytes';
import { SmallMessage } from '../smallMessages';
import { guardOf } from '../wal/guardedWrite';
import { changesIn, type LoggedRequest, type LoggedTransaction, putsIn } from '../wal/loggedRequest';
import type { RequestSource } from '../wal/replay';
import { mark } from './changeTable';
import { correctNumbers, guessWrite } from './guessWrite';
import type { HistoryState, JoinedHistory } from './joinedHistory';
import type { JoinedLog } from './joinedLog';
import { maxChangedValues, otherHistory, type StoredChange } from './storedRevisions';

/** The same value can have been written to a key twice, once before the log begins. It takes this many agreements to rule that out. */
const minAgreements = 3;

/** A replay of the log from one known place, which adds to a history as long as the databases agree. */
export class LogRun {
  /** The number of revisions in which it has agreed with a database, and the state after the last of them. */
  private agreements = 0;
  private agreed: HistoryState;
  private isOver = false;
  /** True after a request whose outcome depends on missing keys. Two wrong ones can add up to the right number of revisions. */
  private isUnsettled = false;
  /** The outcomes since the last agreement that can be wrong. The count of revisions proves them only if all are of one kind. */
  private readonly guessed = new Set<'written' | 'refused'>();
  /** The rows since the last agreement that `guessWrite` has decided. */
  private readonly guarded = new Set<number>();

  constructor(
    private readonly history: JoinedHistory,
    private readonly log: JoinedLog,
    /** True if its first entry certainly follows the revision that it begins at. */
    private isProven: boolean,
  ) {
    this.agreed = history.state();
  }

  /** Replays up to the end of the log, a hole in it, or a disagreement. @param alarms Those that are raised before the first entry. */
  *from(first: number, alarms: readonly string[]): Generator<number, void> {
    const { table } = this.history;
    for (const alarm of ['NOSPACE', 'CORRUPT']) {
      table.replay.setAlarm(alarm, alarms.includes(alarm));
    }
    if (this.isProven) {
      this.recordIndex(first - 1);
      this.agreed = this.history.state();
    }
    yield* this.log.requests.visit(
      { first, last: this.log.lastFrom(first) },
      (index, request, source) => {
        this.history.entriesLeft--;
        const [firstRow, revision] = [table.rows.count, this.history.revision];
        if (request) {
          this.apply(index, request, source);
        }
        for (let row = firstRow; row < table.rows.count; row++) {
          this.isOver ||= this.history.keeperOf(table.before[row] as number, this.history.revision) !== undefined;
        }
        const isAgreed = !this.isOver && this.history.revision > revision && this.compare(firstRow);
        if (!this.isOver) {
          this.history.passCompactions(this.history.revision);
          this.recordIndex(index);
          if (this.passDatabases(index) || isAgreed) {
            this.agree();
          }
        }
      },
      () => this.isOver,
    );
    // If a database continues where the log ends, a wrong count of revisions would hide those that neither has.
    const hidesGap = !this.agreed.isExact && this.history.stored.current !== undefined;
    if (this.isOver || hidesGap || !(this.isProven || this.agreements >= minAgreements)) {
      this.history.takeBack(this.agreed);
    }
  }

  private recordIndex(index: number): void {
    this.history.lastIndex = index;
    if (this.history.revision <= this.history.target) {
      this.history.indexAtTarget = { index, revision: this.history.revision };
    }
  }

  private apply(index: number, request: LoggedRequest, source: RequestSource): void {
    const { table, side } = this.history;
    const { replay, rows } = table;
    const [firstRow, revision] = [rows.count, this.history.revision];
    const auth = side.authAt(index - 1);
    const verdict = auth?.isEnabled
      ? auth.judge(new SmallMessage(this.log.wholeRequest(index, source.bytes)), request, source.bytes)
      : 'permitted';
    if (verdict !== 'permitted' || !this.history.isExact) {
      const hasChoice =
        request.kind === 'put'
          ? request.keepsValue || request.keepsLease
          : request.kind === 'transaction' && !guardOf(request, source.bytes);
      this.isUnsettled ||= !this.history.isExact && (hasChoice || request.kind === 'delete');
      for (const change of changesIn(request)) {
        const key = replay.keys.numberOf(source, change.key);
        // Deleting a key that is missing loses nothing.
        if (change.kind === 'put' || replay.keys.rowOf(key) !== undefined) {
          this.history.doubts.push({ key, revision });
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
    const guess = this.history.isExact ? undefined : guessWrite(this.history, request, source);
    if (guess?.isDeletionOfLostKey) {
      // It takes a revision too. Any row will do until it is deleted.
      replay.keys.put(guess.key, 0);
    }
    replay.apply(guess?.isAssumed ? { ...(request as LoggedTransaction), compares: [] } : request, source);
    if (this.history.origin && (guardOf(request, source.bytes)?.number ?? 0n) > 0n) {
      this.history.updates[rows.count > firstRow ? 'succeeded' : 'failed']++;
    }
    if (guess?.isDeletionOfLostKey) {
      replay.keys.delete(guess.key);
    }
    if (guess?.isUnknown || (request.kind === 'revoke' && !this.history.isExact)) {
      this.guessed.add(rows.count > firstRow ? 'written' : 'refused');
      this.isUnsettled ||= this.guessed.size > 1;
    }
    const isEstimated = verdict === 'unknown' || !this.history.isExact;
    table.register(mark.verified | (isEstimated ? mark.estimated : 0));
    if (guess && rows.count > firstRow) {
      this.guarded.add(firstRow);
      correctNumbers(table, guess, firstRow);
    }
    if (replay.compactRevision !== compactRevision) {
      this.history.compactions.push(Number(replay.compactRevision));
    }
  }

  /** Compares the revision that was just replayed with the databases. Returns true if they have it, and agree. Ends the run if they differ. */
  private compare(firstRow: number): boolean {
    const { table, stored } = this.history;
    const { rows } = table;
    const next = stored.current;
    if (next?.revision !== this.history.revision) {
      return false;
    }
    const isCertain = this.isProven && this.agreed.isExact;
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
          (this.isProven || this.agreements >= minAgreements) &&
          this.history.repairedValues++ < maxChangedValues &&
          this.history.disputed.add(change.key)));
    // A page that nothing refers to is no evidence against a replay that is certain.
    const changes = next.changes.filter(({ holders }) => holders !== 0 || !isCertain);
    const different =
      changes.find(change => !isSameWrite(change) || !(isSameValue(change) || isRepairable(change))) ??
      (next.isWhole && changes.length < rows.count - firstRow ? changes[0] : undefined);
    if (different) {
      const { source } = different.tree.database;
      if (isCertain && source !== this.log.source && this.history.doubts.length === this.agreed.doubts) {
        throw otherHistory(this.log.source, source, next.revision);
      }
      if (isCertain && this.history.doubts.length === this.agreed.doubts) {
        this.history.contradiction ??= next.revision;
        this.history.disputed.add(different.key).add(rows.key[Math.min(rowOf(different), rows.count - 1)] as number);
      }
      this.isOver = true;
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
      table.marks[row] = mark.verified;
      if (rows.lease[row] !== change.row.lease) {
        rows.lease[row] = change.row.lease;
        table.replay.leases.grant(change.row.lease);
      }
    }
    stored.advance();
    this.agreements++;
    return true;
  }

  /** Returns true if a database has applied this entry last, and is at the same revision. Ends the run if it is at an earlier one. */
  private passDatabases(index: number): boolean {
    let isAgreed = false;
    for (const tree of this.history.compacted) {
      if (tree.index !== index || !tree.hasEnded || !this.log.reaches(tree)) {
        continue;
      }
      const isCertain = this.isProven && this.agreed.isExact && this.history.doubts.length === this.agreed.doubts;
      if (tree.revision === this.history.revision) {
        isAgreed = this.isProven = true;
        this.history.startedFrom.add(tree);
      } else if (tree.revision < this.history.revision && isCertain) {
        // A copy of a file that etcd was writing to can lack its newest revisions.
        this.history.contradiction ??= tree.revision + 1;
      } else {
        // Only its compaction can be at a later revision, since it has no further change.
        this.history.contradiction ??= isCertain ? this.history.revision + 1 : undefined;
        this.isOver = true;
      }
    }
    return isAgreed && !this.isOver;
  }

  /** The numbering is right up to here, so the requests since the last agreement had the outcomes that were replayed. */
  private agree(): void {
    const { guarded, agreed, isUnsettled } = this;
    const { table, doubts } = this.history;
    for (let row = agreed.rows; row < table.rows.count; row++) {
      // A key can have been deleted with a lease that it did not really have.
      const isKnown =
        table.rows.isDeletion[row] === 1
          ? guarded.has(row) || !table.has(table.before[row] as number, mark.estimated)
          : guarded.has(row) && table.rows.isLikely[row] === 0;
      if (agreed.isExact || (isKnown && !isUnsettled)) {
        table.marks[row] = (table.marks[row] as number) & ~mark.estimated;
      } else if (table.has(row, mark.estimated)) {
        table.rows.isLikely[row] = 1;
      }
    }
    guarded.clear();
    this.guessed.clear();
    doubts.length = isUnsettled ? doubts.length : agreed.doubts;
    this.isUnsettled = false;
    this.agreed = this.history.state();
  }
}
