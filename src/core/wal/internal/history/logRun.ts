import { equalBytes } from '../../../base/bytes';
import { guardOf } from '../guardOfTransaction';
import { changesIn, type LoggedRequest, type LoggedTransaction } from '../loggedRequest';
import type { RequestSource } from '../replay';
import { mark } from './changeTable';
import { correctNumbers, guessWrite } from './guessWrite';
import type { HistoryState, JoinedHistory } from './joinedHistory';
import type { JoinedLog } from './joinedLog';
import { judgeRequest, provideLeases } from './judgeRequest';
import type { SideHistory } from './sideHistory';
import { maxChangedValues, otherHistory, type StoredChange } from './storedRevisions';
import { Witnesses } from './witnesses';

/**
 * The same value can have been written to a key twice, once before the log begins. It takes this many agreements to
 * rule that out.
 */
const minAgreements = 3;

/** A replay of the log from one known place, which adds to a history as long as the databases agree. */
export class LogRun {
  /** The number of revisions in which it has agreed with a database, and the state after the last of them. */
  private agreements = 0;
  private agreed: HistoryState;
  private isOver = false;
  /**
   * True after a request whose outcome depends on missing keys. Two wrong ones can add up to the right number of
   * revisions.
   */
  private isUnsettled = false;
  /**
   * The outcomes since the last agreement that can be wrong. The count of revisions proves them only if all are of one
   * kind.
   */
  private readonly guessed = new Set<'written' | 'refused'>();
  /** The rows since the last agreement that `guessWrite` has decided. */
  private readonly guarded = new Set<number>();
  private readonly witnesses: Witnesses;

  constructor(
    private readonly history: JoinedHistory<SideHistory>,
    private readonly log: JoinedLog,
    /** True if its first entry certainly follows the revision that it begins at. */
    private isProven: boolean,
  ) {
    this.agreed = history.state();
    this.witnesses = new Witnesses(history);
  }

  /**
   * Replays up to the end of the log, a hole in it, or a disagreement.
   * @param afterEntry Gets the index of each entry, and the number of its file.
   */
  *from(first: number, afterEntry?: (index: number, segment: number) => void): Generator<number, void> {
    const { table } = this.history;
    if (this.isProven) {
      this.recordIndex(first - 1);
      this.agreed = this.history.state();
    }
    yield* this.log.requests.visit(
      { first, last: this.log.lastFrom(first) },
      (index, request, source, segment) => {
        this.history.entriesLeft--;
        const firstRow = table.rows.count;
        const revision = this.history.revision;
        // The side state has the alarms and the grants.
        if (request && request.kind !== 'alarm' && request.kind !== 'grant') {
          this.apply(index, request, source);
        }
        for (let row = firstRow; row < table.rows.count; row++) {
          this.isOver ||= this.history.keeperOf(table.before[row] as number, this.history.revision) !== undefined;
        }
        const isAgreed = !this.isOver && this.history.revision > revision && this.compare(firstRow);
        if (!this.isOver) {
          this.history.passCompactions(this.history.revision, !this.isProven || this.witnesses.hasAssumed);
          this.recordIndex(index);
          if (this.passDatabases(index) || isAgreed) {
            this.agree();
          }
        }
        afterEntry?.(index, segment);
      },
      () => this.isOver,
    );
    // If a database continues where the log ends, a wrong count of revisions would hide those that neither has.
    const hidesGap = !this.agreed.isExact && this.history.stored.current !== undefined;
    if (this.isOver || hidesGap || !(this.isProven || this.agreements >= minAgreements)) {
      this.history.takeBack(this.agreed);
    }
    this.witnesses.close();
  }

  private recordIndex(index: number): void {
    this.history.lastIndex = index;
    const anchor = this.history.origin?.anchors?.get(index);
    if (anchor !== undefined) {
      this.history.offsets.add(anchor - this.history.revision);
    }
    if (this.history.revision <= this.history.target) {
      this.history.indexAtTarget = { index, revision: this.history.revision };
    }
  }

  private apply(index: number, request: LoggedRequest, source: RequestSource): void {
    const { history, witnesses } = this;
    const { replay, rows } = history.table;
    const firstRow = rows.count;
    const revision = history.revision;
    if (history.isExact) {
      witnesses.hear(index, request, source, this.agreed.revision);
    } else {
      this.doubtKeys(index, request, source);
    }
    const areKeysProven = history.isExact && witnesses.isSettled;
    const outcome = judgeRequest(history.side, this.log, { index, request, source, replay, areKeysProven });
    const leased = request.kind === 'revoke' && !outcome.isProven ? replay.leasedKeys(request.lease) : [];
    if (request.kind === 'revoke') {
      history.side.leases?.decided.set(index, outcome);
    }
    let { isProven } = outcome;
    if (!outcome.isRefused) {
      const areLeasesProven = provideLeases(history.side, replay, index, request);
      this.perform(request, source);
      // A refusal would have had the same effect.
      isProven ||= rows.count === firstRow;
      isProven &&= areLeasesProven && !(replay.hasFailedRead && this.isAppliedWithoutClient(index));
    }
    if (isProven) {
      return;
    }
    const isWritten = rows.count > firstRow;
    const keys = [...leased, ...Array.from(changesIn(request), ({ key }) => replay.keys.numberOf(source, key))];
    if (!history.isExact) {
      this.countGuess(isWritten);
    } else if (keys.length > 0) {
      witnesses.assume({ index, revision, keys, isWritten });
    }
  }

  /**
   * Returns true if a different member, or this one after a restart, can have applied an entry. Some releases then skip
   * the reads of a transaction, so that these cannot fail (etcd-io/etcd#18667).
   */
  private isAppliedWithoutClient(index: number): boolean {
    const { entries } = this.log;
    const hasPeers = entries.voters.added.size > 1 || this.history.side.hasPeers;
    return hasPeers || entries.termOf(index) !== entries.termOf(entries.last);
  }

  /** Records the keys of a request that is replayed while changes are missing. */
  private doubtKeys(index: number, request: LoggedRequest, source: RequestSource): void {
    const { table, doubts, revision } = this.history;
    const { keys } = table.replay;
    const hasChoice =
      request.kind === 'put'
        ? request.keepsValue || request.keepsLease
        : request.kind === 'transaction' && !guardOf(request, source.bytes);
    this.isUnsettled ||= hasChoice || request.kind === 'delete';
    for (const change of changesIn(request)) {
      const key = keys.numberOf(source, change.key);
      // Deleting a key that is missing loses nothing.
      if (change.kind === 'put' || keys.rowOf(key) !== undefined) {
        doubts.push({ key, index, revision });
      }
    }
  }

  private perform(request: LoggedRequest, source: RequestSource): void {
    const { table, isExact, origin, updates, compactions } = this.history;
    const { replay, rows } = table;
    const firstRow = rows.count;
    const compactRevision = replay.compactRevision;
    const guess = isExact ? undefined : guessWrite(this.history, request, source);
    if (guess?.isDeletionOfLostKey) {
      // It takes a revision too. Any row will do until it is deleted.
      replay.keys.put(guess.key, 0);
    }
    replay.apply(guess?.isAssumed ? { ...(request as LoggedTransaction), compares: [] } : request, source);
    const isWritten = rows.count > firstRow;
    if (origin && (guardOf(request, source.bytes)?.number ?? 0n) > 0n) {
      updates[isWritten ? 'succeeded' : 'failed']++;
    }
    if (guess?.isDeletionOfLostKey) {
      replay.keys.delete(guess.key);
    }
    if (guess?.isUnknown || (request.kind === 'revoke' && !isExact)) {
      this.countGuess(isWritten);
    }
    table.register(mark.verified | (isExact ? 0 : mark.estimated));
    if (guess && isWritten) {
      this.guarded.add(firstRow);
      correctNumbers(table, guess, firstRow);
    }
    if (replay.compactRevision !== compactRevision) {
      compactions.push(Number(replay.compactRevision));
    }
  }

  private countGuess(isWritten: boolean): void {
    this.guessed.add(isWritten ? 'written' : 'refused');
    this.isUnsettled ||= this.guessed.size > 1;
  }

  /** True if the replay rests on no guess, so that a database that differs is corrupted or of a different history. */
  private get isCertain(): boolean {
    return this.isProven && this.agreed.isExact && this.witnesses.isSettled;
  }

  /**
   * Compares the revision that was just replayed with the databases. Returns true if they have it, and agree. Ends the
   * run if they differ.
   */
  private compare(firstRow: number): boolean {
    const { table, stored } = this.history;
    const { rows } = table;
    const next = stored.current;
    if (next?.revision !== this.history.revision) {
      return false;
    }
    const { isCertain } = this;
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
          this.witnesses.isSettled &&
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
      if (isCertain && source !== this.log.source) {
        throw otherHistory(this.log.source, source, next.revision);
      }
      if (isCertain) {
        this.history.contradiction ??= next.revision;
        this.history.disputed.add(different.key).add(rows.key[Math.min(rowOf(different), rows.count - 1)] as number);
      }
      this.isOver = true;
      return false;
    }
    for (const change of changes) {
      const row = rowOf(change);
      rows.createRevision[row] = change.row.createRevision;
      rows.version[row] = change.row.version;
      rows.isLikely[row] = 0;
      table.holders[row] = change.holders;
      stored.related.add(change.tree.database);
      table.marks[row] = mark.verified | mark.stored;
      if (rows.lease[row] !== change.row.lease) {
        rows.lease[row] = change.row.lease;
        table.makeCurrent(change.key, row);
      }
    }
    stored.advance();
    this.agreements++;
    return true;
  }

  /**
   * Returns true if a database has applied this entry last, and is at the same revision. Ends the run if it is at an
   * earlier one.
   */
  private passDatabases(index: number): boolean {
    let isAgreed = false;
    for (const tree of this.history.compacted) {
      if (tree.index !== index || !tree.hasEnded || !this.log.reaches(tree)) {
        continue;
      }
      const { isCertain } = this;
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

  /**
   * The numbering is right up to here, so the requests since the last agreement had the outcomes that were replayed.
   */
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
    this.witnesses.confirmByDatabase();
    this.history.isReplayConfirmed ||= this.isProven && agreed.isExact;
    guarded.clear();
    this.guessed.clear();
    doubts.length = isUnsettled ? doubts.length : agreed.doubts;
    this.isUnsettled = false;
    this.agreed = this.history.state();
  }
}
