import { appendRange, commonRanges, type RevisionRange, rangeWith } from '../../../snapshot/revisionRanges';
import { type ChangeTable, mark } from './changeTable';
import type { JoinedLog } from './joinedLog';
import type { SideHistory } from './sideHistory';
import type { SideState } from './sideState';
import { otherHistory, type StoredRevision, StoredRevisions } from './storedRevisions';
import type { DatabaseFile, StoredTree } from './storedTree';

export type HistoryState = ReturnType<JoinedHistory['state']>;

/** A key that a request names whose outcome is not certain. */
export interface Doubt {
  readonly key: number;
  /** The entry of the request, and the revision before it. */
  readonly index: number;
  readonly revision: number;
}

/** An outcome without proof. Every write after it can be wrong too. */
export interface Assumption {
  /** The entry of the request, and the revision before it. */
  readonly index: number;
  readonly revision: number;
  /** The keys that it names. */
  readonly keys: readonly number[];
  /** True if the only reason for doubt is a client that names a revision which the replay has not given to its key. */
  readonly isObjection?: boolean;
}

export interface Origin {
  readonly tree: StoredTree;
  /** Its own revision, or the one that the restore has raised it to. */
  readonly revision: number;
  /** The revisions that later databases show for some entries. */
  readonly anchors?: ReadonlyMap<number, number> | undefined;
}

/** What is known so far about the history of a cluster. `buildHistory` fills it. */
export class JoinedHistory<Side extends SideHistory = SideState> {
  /** The revisions of which no source has all changes, because they are compacted or unreadable. */
  gaps: RevisionRange[] = [];
  readonly doubts: Doubt[] = [];
  /** The outcomes that no witness has confirmed, although the keys before them were known. */
  assumptions: Assumption[] = [];
  /**
   * By how much witnesses were ahead of the replay, in the order of the log. After a restore, this shows how far it has
   * raised the revision.
   */
  readonly offsets = new Set<number>();
  /** The first entries that write what a database has, with its revisions. */
  readonly anchors = new Map<number, number>();
  /** The compactions at which a database has made every key certain again. Earlier doubts do not matter after them. */
  readonly exactAt: number[] = [];
  /** The revisions that the log has compacted. */
  readonly compactions: number[] = [];
  /** The keys of which a database and the log, or two databases, have different changes. */
  readonly disputed = new Set<number>();
  repairedValues = 0;
  /** True if a database has agreed with a replay that began at a known place. */
  isReplayConfirmed = false;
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
  /** The last entry whose keys were named because it follows a hole in the log. */
  doubtedUpTo = 0;
  /** The trees from whose last entry the log was replayed, or need not be. */
  readonly startedFrom = new Set<StoredTree>();
  /** The entries that runs may still waste, so that the work stays linear. */
  entriesLeft: number;

  constructor(
    readonly table: ChangeTable,
    readonly trees: readonly StoredTree[],
    readonly log: JoinedLog | undefined,
    readonly side: Side,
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

  /**
   * True if the cluster can have been restored from a different snapshot than the origin. Without a raised revision, a
   * later database that agrees with the replay rules that out.
   */
  get isOriginAssumed(): boolean {
    const { origin } = this;
    return (
      origin !== undefined &&
      !(origin.revision === origin.tree.revision && this.isReplayConfirmed && this.isRelated(origin.tree.database))
    );
  }

  /** Returns true if a row is right only if the cluster was restored from the origin. */
  dependsOnOrigin(row: number): boolean {
    if (!this.origin || !this.isOriginAssumed) {
      return false;
    }
    return !this.isReplayConfirmed || this.table.holders[row] === 1 << this.trees.indexOf(this.origin.tree);
  }

  /** Returns true if a database has a change in common with a different one or with the log. */
  isRelated(database: DatabaseFile): boolean {
    return this.stored.related.has(database);
  }

  /**
   * Returns the gaps up to a revision in which keys can be lost: those that no database bridges with the keys that its
   * compaction has left.
   */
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

  /**
   * Returns true if a database has all keys after a request, so that its outcome does not matter for a result at a
   * revision.
   */
  isSuperseded({ index, revision }: Omit<Doubt, 'key'>, target: number): boolean {
    return this.compacted.some(tree => {
      const [hole] = tree.holes;
      const intactUpTo = hole ? hole.from - 1 : tree.revision;
      const isIncluded = revision < intactUpTo || (!hole && index <= tree.index);
      return isIncluded && tree.compactRevision <= Math.min(target, intactUpTo);
    });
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

  take({ revision, changes, isWhole }: StoredRevision): void {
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
  skipTo(revision: number): void {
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

  moveTo(revision: number, isKnown: boolean): void {
    if (revision > this.revision) {
      if (!isKnown) {
        appendRange(this.gaps, this.revision + 1, revision);
        this.isExact = false;
      }
      this.table.replay.revision = BigInt(revision);
    }
  }

  /**
   * A database has exactly the keys that existed at its last compaction. Removes the others, whose deletions were in a
   * gap or were misjudged.
   */
  passCompactions(revision: number, hasAssumptions = this.assumptions.length > 0): void {
    const { table, compacted } = this;
    const { keys } = table.replay;
    for (; (compacted[this.passed]?.compactRevision ?? Number.POSITIVE_INFINITY) <= revision; this.passed++) {
      const tree = compacted[this.passed] as StoredTree;
      const { compactRevision } = tree;
      const isProven = this.isExact && !hasAssumptions;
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
        } else if (isProven) {
          this.disputed.add(key);
        } else {
          table.addInferredDeletion(key, compactRevision, lastLost >= table.revisionOf(row) ? mark.maybe : 0);
        }
      }
      if (isExact && !this.isExact) {
        this.isExact = true;
        this.exactAt.push(compactRevision);
      }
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

  /**
   * Returns a tree that shows that a row was still the last change of its key at a revision, because its later
   * compaction has kept it.
   */
  keeperOf(row: number, revision: number): StoredTree | undefined {
    const holders = this.table.holders[row] ?? 0;
    return holders === 0
      ? undefined
      : this.trees.find((tree, number) => (holders >> number) & 1 && tree.finishedCompaction >= revision);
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
