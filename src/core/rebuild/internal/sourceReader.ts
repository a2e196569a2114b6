/**
 * Reads the sources once, and again if that shows more than their headers: corrupted pages, or a log that continues a
 * restored snapshot.
 */

import { EtcdscopeError, throwUnless } from '../../base/errors';
import { scaled } from '../../snapshot/internal/jobs/withProgress';
import { ChangeTable } from '../../wal/internal/history/changeTable';
import { JoinedHistory, type Origin } from '../../wal/internal/history/joinedHistory';
import type { JoinedLog } from '../../wal/internal/history/joinedLog';
import { SideState } from '../../wal/internal/history/sideState';
import { otherHistory } from '../../wal/internal/history/storedRevisions';
import { type DatabaseFile, type StoredTree, treesOf } from '../../wal/internal/history/storedTree';
import { buildHistory } from './buildHistory';
import { matchSources, requireCommonHistory } from './matchSources';

export interface ReadSources {
  readonly history: JoinedHistory;
  readonly corrupted: ReadonlySet<DatabaseFile>;
}

type Restore = Omit<Origin, 'tree'> & { readonly database: DatabaseFile };

/** A restore raises the revision by millions, or not at all. Smaller differences are those of outdated clients. */
const minBump = 1000;
/** The number of raised revisions to try. Each reads all sources. */
const maxBumps = 3;
/** The updates that can fail by chance, more than succeed, because clients have outdated objects. */
const maxConflicts = 10;

export class SourceReader {
  /** The databases from before the restore with which the log begins. */
  private earlier: ReadonlySet<DatabaseFile> | undefined;
  private readonly corrupted = new Set<DatabaseFile>();

  /**
   * @param databases Those to read.
   * @param files All databases. The log has numbered its own files after them.
   * @param target The revision of the result; infinite for the newest.
   */
  constructor(
    private readonly databases: readonly DatabaseFile[],
    private readonly files: readonly DatabaseFile[],
    private readonly log: JoinedLog | undefined,
    private readonly target: number,
  ) {}

  /** Yields the progress from 0 to 1. @throws EtcdscopeError `snapshot.notRebuilt`; the errors of reading files. */
  *read(): Generator<number, ReadSources> {
    const { databases, corrupted } = this;
    let history = yield* scaled(this.readOnce(), 0, 0.7);
    for (const database of databases) {
      if (!history.trees.some(tree => tree.database === database && tree.holes.length === 0 && !tree.hasLostBuckets)) {
        corrupted.add(database);
      }
    }
    if (corrupted.size > 0) {
      history = yield* scaled(this.readOnce(), 0.7, 1);
    }
    requireCommonHistory(history);
    return { history: (yield* scaled(this.continueRestored(history), 1, 1)) ?? history, corrupted };
  }

  /**
   * Replays the log on the snapshot from before its restore. Returns undefined if that is not needed, or does not fit a
   * later database.
   */
  private *continueRestored({ compacted, anchors }: JoinedHistory): Generator<number, JoinedHistory | undefined> {
    const { log } = this;
    const [tree, second] = compacted.filter(({ kind, database }) => kind === 'current' && this.earlier?.has(database));
    const later = compacted.filter(({ index }) => index > 0);
    if (
      log?.entries.restoredAt === undefined ||
      !tree ||
      later.some(({ holes }) => holes.length === 0) ||
      (second && later.length > 0)
    ) {
      return undefined;
    }
    if (second) {
      const sources = { source: tree.database.source, otherSource: second.database.source };
      throw new EtcdscopeError('snapshot.notRebuilt', { reason: 'severalOrigins', ...sources });
    }
    const history = yield* this.findBump(
      tree,
      new Map([...anchors, ...later.map(({ index, revision }) => [index, revision] as const)]),
    );
    if (!history && later.length === 0) {
      throw otherHistory(log.source, tree.database.source);
    }
    return later.length === 0 || history?.isReplayConfirmed ? history : undefined;
  }

  /**
   * No file records by how much a restore has raised the revision. But a replay without that is behind its first
   * witness by exactly as much.
   */
  private *findBump(
    { database, revision }: StoredTree,
    anchors: Origin['anchors'],
  ): Generator<number, JoinedHistory | undefined> {
    const unraised = yield* this.tryRestore({ database, revision, anchors });
    const bumps = [...(unraised?.offsets ?? [])].filter(offset => offset > minBump);
    let best = unraised && fits(unraised) ? unraised : undefined;
    for (const bump of bumps.slice(0, maxBumps)) {
      const raised = yield* this.tryRestore({ database, revision: revision + bump });
      if (raised && fits(raised) && (!best || isBetter(raised, best))) {
        best = raised;
        if (best.assumptions.length === 0) {
          break;
        }
      }
    }
    return best;
  }

  private *tryRestore(restore: Restore): Generator<number, JoinedHistory | undefined> {
    try {
      return yield* this.readOnce(restore);
    } catch (error) {
      throwUnless(error, 'snapshot.notRebuilt');
      return undefined;
    }
  }

  private *readOnce(restore?: Restore): Generator<number, JoinedHistory> {
    const { databases, log, corrupted } = this;
    const trees: StoredTree[] = [];
    for (const database of databases) {
      trees.push(...(yield* scaled(treesOf(database, corrupted.has(database)), 0, 0)));
    }
    this.earlier ??= yield* scaled(matchSources(trees, log), 0, 0);
    const restored = trees.find(({ kind, database }) => kind === 'current' && database === restore?.database);
    for (const tree of trees.filter(({ database }) => this.earlier?.has(database))) {
      // Its Raft index is that of an earlier cluster.
      tree.index = tree === restored ? (log?.entries.restoredAt ?? 0) : 0;
    }
    log?.confirmBy(trees);
    const oldestFirst = trees
      .filter(({ kind }) => kind !== 'stray')
      .sort((a, b) => a.index - b.index || Number(a.kind === 'current') - Number(b.kind === 'current'));
    const table = new ChangeTable(this.files, log?.segments ?? []);
    const origin = restore && restored && { ...restore, tree: restored };
    const history = new JoinedHistory(
      table,
      trees,
      log,
      new SideState(oldestFirst, log, restored),
      this.target,
      origin,
    );
    yield* buildHistory(history);
    return history;
  }
}

/** Returns true unless a database or the clients contradict the replay of a restored snapshot. */
function fits({ contradiction, disputed, updates }: JoinedHistory): boolean {
  return contradiction === undefined && disputed.size === 0 && updates.failed <= updates.succeeded + maxConflicts;
}

function isBetter(one: JoinedHistory, other: JoinedHistory): boolean {
  return one.isReplayConfirmed === other.isReplayConfirmed
    ? one.updates.succeeded > other.updates.succeeded
    : one.isReplayConfirmed;
}
