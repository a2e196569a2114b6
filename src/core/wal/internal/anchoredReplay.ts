import { guardOf } from './guardOfTransaction';
import type { OutcomeDoubt } from './judgedRequests';
import type { LoggedRequest, LoggedTransaction } from './loggedRequest';
import type { RecordedRows } from './recordedRows';
import type { Replay, RequestSource } from './replay';

/** The revision of the store after an entry. */
export interface RevisionAnchor {
  readonly entry: number;
  readonly revision: number;
}

/**
 * Replays a log whose start is unknown, and corrects the revisions wherever one is proven. They can be wrong because a
 * lease from before the log expires: its keys are unknown, and so is whether there were any.
 */
export class AnchoredReplay {
  private readonly rows: RecordedRows;
  /** The leases that were granted in the log, so that all their keys are known. */
  private readonly granted = new Set<bigint>();
  private nextAnchor = 0;
  /** The first row after the last anchor, and the rows before which there can be another revision. */
  private settledRows: number;
  private doubts: number[] = [];
  /** The first row since the last anchor that depends on keys from before the log. */
  private firstUnproven: number | undefined;
  /** The first row since the last anchor whose revision depends on a lease that may not have existed. */
  private firstAssumed: number | undefined;
  /** The revision before the first entry. */
  startRevision: bigint;

  constructor(
    private readonly replay: Replay,
    private readonly anchors: readonly RevisionAnchor[],
  ) {
    this.rows = replay.rows;
    this.settledRows = replay.rows.count;
    this.startRevision = replay.revision;
  }

  apply(entry: number, request: LoggedRequest | undefined, source: RequestSource, doubt: OutcomeDoubt): void {
    const { replay, rows, anchors } = this;
    const firstRow = rows.count;
    if (request) {
      if (request.kind === 'grant') {
        this.granted.add(request.lease);
      }
      const isDoubtful = request.kind === 'revoke' && !this.granted.delete(request.lease);
      replay.apply(isBatch(request) ? { ...request, compares: [] } : request, source);
      if (isDoubtful && rows.count === firstRow) {
        this.doubts.push(firstRow);
      }
      if (isUnproven(request, source)) {
        this.firstUnproven ??= firstRow;
        this.markLikely(firstRow, rows.count);
        this.forgetCreation(firstRow);
      }
    }
    if (doubt) {
      this.markLikely(firstRow, rows.count);
      this.firstAssumed ??= firstRow;
    }
    if (doubt === 'admission') {
      this.firstUnproven ??= firstRow;
    }
    const isFirst = this.nextAnchor === 0;
    let proven: number | undefined;
    for (; (anchors[this.nextAnchor]?.entry ?? Number.POSITIVE_INFINITY) <= entry; this.nextAnchor++) {
      proven = anchors[this.nextAnchor]?.revision;
    }
    if (proven !== undefined) {
      if (isFirst && this.doubts.length === 0) {
        this.moveStart(BigInt(proven) - replay.revision);
      }
      this.settle(BigInt(proven), firstRow);
    }
  }

  /** Marks what no later revision has proven. */
  finish(): void {
    const end = this.rows.count;
    const firstDoubt =
      this.nextAnchor === 0
        ? this.settledRows
        : Math.min(this.doubts[0] ?? end, this.firstUnproven ?? end, this.firstAssumed ?? end);
    this.markLikely(firstDoubt, end);
  }

  /** Corrects the revision before the first entry, which all others continue. */
  private moveStart(difference: bigint): void {
    for (let row = this.settledRows; row < this.rows.count; row++) {
      this.setRevision(row, (this.rows.revision[row] as bigint) + difference);
    }
    this.startRevision += difference;
    this.replay.revision += difference;
  }

  /** Corrects the rows since the last anchor. The last entry begins with `firstRow`. */
  private settle(revision: bigint, firstRow: number): void {
    const { replay, rows, doubts, settledRows } = this;
    const missing = revision - replay.revision;
    if (missing > 0n && missing === BigInt(doubts.length)) {
      // Each of the leases had keys.
      let passed = 0;
      for (let row = doubts[0] as number; row < rows.count; row++) {
        while ((doubts[passed] ?? rows.count) <= row) {
          passed++;
        }
        this.setRevision(row, (rows.revision[row] as bigint) + BigInt(passed));
      }
    } else if (missing > 0n) {
      this.markLikely(doubts[0] ?? settledRows, firstRow);
      for (let row = doubts.at(-1) ?? firstRow; row < rows.count; row++) {
        this.setRevision(row, (rows.revision[row] as bigint) + missing);
      }
    } else if (missing < 0n) {
      this.markLikely(settledRows, firstRow);
      for (let row = settledRows; row < rows.count; row++) {
        const highest = row < firstRow ? revision - 1n : revision;
        if ((rows.revision[row] as bigint) > highest) {
          this.setRevision(row, highest);
        }
      }
    }
    this.markLikely(this.firstUnproven ?? firstRow, firstRow);
    this.firstUnproven = undefined;
    this.firstAssumed = undefined;
    replay.revision = revision;
    this.settledRows = rows.count;
    this.doubts = [];
  }

  private setRevision(row: number, revision: bigint): void {
    const { rows } = this;
    if (rows.createRevision[row] === rows.revision[row]) {
      rows.createRevision[row] = revision;
    }
    rows.revision[row] = revision;
  }

  /** A key that seems to be new can be older than the log. */
  private forgetCreation(from: number): void {
    const { version, createRevision, count } = this.rows;
    for (let row = from; row < count; row++) {
      if (version[row] === 1n) {
        version[row] = 0n;
        createRevision[row] = 0n;
      }
    }
  }

  private markLikely(from: number, to: number): void {
    this.rows.isLikely.fill(1, from, to);
  }
}

/**
 * Returns true for writes of several keys that must be unchanged, as etcdscope makes them. Whether they are cannot be
 * known, but clients compare with what they have read.
 */
function isBatch(request: LoggedRequest): request is LoggedTransaction {
  return (
    request.kind === 'transaction' &&
    request.compares.length > 1 &&
    request.compares.every(({ target, result }) => (target === 'mod' || target === 'value') && result === 'equal') &&
    request.failure.every(({ kind }) => kind === 'read')
  );
}

/** Returns true for requests that Kubernetes does not make: what they change depends on the whole keyspace. */
function isUnproven(request: LoggedRequest, { bytes }: RequestSource): boolean {
  const { kind } = request;
  return kind === 'put' || kind === 'delete' || (kind === 'transaction' && !guardOf(request, bytes));
}
