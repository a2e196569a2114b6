/** The job that rebuilds a snapshot from open files. */
import { EtcdscopeError } from '../../base/errors';
import { scaled } from '../jobs/withProgress';
import { hasNewTransaction } from '../pages/databaseLayout';
import { matchDatabase } from '../wal/databaseMatch';
import { readIfPossible } from '../wal/databaseStart';
import { changesIn } from '../wal/loggedRequest';
import { ChangeTable } from './changeTable';
import { chooseKeys, type KeyAccount, type KeyChoices, type KeyList } from './chooseKeys';
import { JoinedHistory } from './joinedHistory';
import { type JoinedLog, joinLogs, type LogOfSource, otherCluster } from './joinedLog';
import { type RevisionRange, rangeWith } from './revisionRanges';
import { type SideAccount, SideState } from './sideState';
import { otherHistory } from './storedRevisions';
import { type DatabaseFile, type StoredTree, treesOf } from './storedTree';
import { writeSnapshot } from './writeSnapshot';

export interface RebuildFiles extends KeyChoices {
  readonly databases: readonly DatabaseFile[];
  readonly logs: readonly LogOfSource[];
  /** The revision of the result; the newest one by default. */
  readonly revision?: number | undefined;
  /** An empty file that is open for reading and writing, and the bytes that it may take. Without it, there is only the account. */
  readonly output?: { readonly file: number; readonly free: number } | undefined;
}

export interface DatabaseAccount {
  readonly source: number;
  readonly digest: DatabaseFile['digest'];
  /** Its oldest and its newest readable revision; undefined if nothing in it is readable. */
  readonly revisions: RevisionRange | undefined;
  readonly isCorrupted: boolean;
}

export interface LogAccount {
  readonly source: number;
  /** The Raft indexes of its first and of its last committed entry. */
  readonly first: number;
  readonly last: number;
  /** The entries between the newest state and the log, if it begins too late to continue that state. */
  readonly missingEntries: RevisionRange | undefined;
  readonly isCorrupted: boolean;
  /** The keys of requests at its end that may not have been committed. They are left out. */
  readonly uncommitted: KeyList;
  readonly unusedSources: readonly number[];
}

export interface RebuildAccount extends SideAccount {
  readonly revision: number;
  /** The newest revision that the sources have. */
  readonly lastRevision: number;
  /** The oldest readable revision of the result; 0 if all are. */
  readonly compactRevision: number;
  readonly keys: KeyAccount;
  /** Up to the revision of the result, those whose changes are unreadable. Keys that were last written in them are lost. */
  readonly lostRevisions: readonly RevisionRange[];
  /** True if the cluster can have had later revisions than the sources still show. */
  readonly isEndLost: boolean;
  /** The number of values that have different bytes in two files. */
  readonly changedValues: number;
  /** The first revision at which a database contradicts the log beside it. */
  readonly contradiction: number | undefined;
  readonly databases: readonly DatabaseAccount[];
  readonly log: LogAccount | undefined;
  /** The SHA-256 digest of the result, if it was written. */
  readonly digest: string | undefined;
}

/** Each database has up to three trees, and a change has 31 bits for those that hold it. */
export const maxSources = 10;
const maxUncommitted = 1000;

/**
 * Yields the progress from 0 to 1.
 * @throws EtcdscopeError `snapshot.notRebuilt` with the reason `otherCluster` or `otherHistory` (facts `source`, `otherSource`),
 * `nothingReadable`, `future` (`lastRevision`, and `from` and `to` for missing entries), or `inGap` (`from`, `to`); `snapshot.notSaved`;
 * `snapshot.changed`, `snapshot.unreadable`, `snapshot.tooLarge`.
 */
export function* rebuildFile(files: RebuildFiles): Generator<number, RebuildAccount> {
  const { databases, output } = files;
  const log = yield* scaled(joinLogs(files.logs, databases.length + 1), 0, 0.1);
  let [history, side] = yield* scaled(readHistory(files, log, new Set()), 0.1, 0.4);
  const corrupted = new Set(
    databases.filter(database => !history.trees.some(tree => tree.database === database && tree.holes.length === 0)),
  );
  if (corrupted.size > 0) {
    [history, side] = yield* scaled(readHistory(files, log, corrupted), 0.4, 0.5);
  }
  const { trees, revision: lastRevision, lastIndex } = history;
  const isLogUsed = log !== undefined && lastIndex === log.last;
  const newestIndex = Math.max(lastIndex, ...trees.map(({ index }) => index));
  const missingEntries =
    log && !isLogUsed && log.last > newestIndex
      ? { from: newestIndex + 1, to: log.entries.first > newestIndex + 1 ? log.entries.first - 1 : log.last }
      : undefined;
  const revision = files.revision ?? lastRevision;
  if (history.table.rows.count === 0 && !isLogUsed && !trees.some(tree => tree.hasEnded)) {
    throw new EtcdscopeError('snapshot.notRebuilt', { reason: 'nothingReadable', hasLog: log !== undefined });
  }
  if (revision > lastRevision) {
    throw new EtcdscopeError('snapshot.notRebuilt', { reason: 'future', revision, lastRevision, ...missingEntries });
  }
  const gap = rangeWith(history.gaps, revision);
  if (gap && revision < gap.to) {
    throw new EtcdscopeError('snapshot.notRebuilt', { reason: 'inGap', revision, ...gap });
  }
  const chosen = chooseKeys(history, revision, files);
  const index = history.indexAtTarget?.revision === revision ? history.indexAtTarget.index : undefined;
  const isNewerThanLog = revision === lastRevision && newestIndex > lastIndex;
  const { buckets, account } = side.bucketsAt(revision, isNewerThanLog ? undefined : index, chosen.leases);
  if (output && chosen.bytes > output.free) {
    throw new EtcdscopeError('snapshot.notSaved', { reason: 'noSpace', needed: chosen.bytes, free: output.free });
  }
  const content = { ...chosen, buckets: () => buckets, compactRevision: BigInt(chosen.compactRevision) };
  const digest = output && (yield* scaled(writeSnapshot(output.file, content), 0.5, 1));
  if (trees.some(({ kind, database, layout }) => kind === 'current' && hasNewTransaction(database.file, layout))) {
    throw new EtcdscopeError('snapshot.changed', { change: 'inUse' });
  }
  const isLatest = revision === lastRevision && files.revision === undefined;
  // The end of a database is lost unless a log, or an intact database that is as new, shows what it was.
  const isEndKnown = (database: DatabaseFile) => {
    const own = trees.find(tree => tree.database === database && tree.kind === 'current');
    return own
      ? own.hasEnded || own.index <= lastIndex || trees.some(tree => tree.hasEnded && tree.index >= own.index)
      : isLogUsed;
  };
  const isLogShort =
    log !== undefined && (log.entries.isEndLost || (newestIndex > log.entries.last && log.entries.corruptedFiles > 0));
  return {
    ...account,
    revision,
    lastRevision,
    compactRevision: chosen.compactRevision,
    keys: chosen.account,
    lostRevisions: history.lostUpTo(revision),
    isEndLost: isLatest && (isLogShort || (files.logs.length > 0 && !log) || !databases.every(isEndKnown)),
    changedValues: history.changedValues,
    contradiction: history.contradiction,
    databases: databases.map(database => {
      const own = trees.filter(tree => tree.database === database && (tree.kind !== 'stray' || tree.revision > 1));
      const revisions = own[0] && {
        from: Math.max(1, own[0].compactRevision),
        to: Math.max(...own.map(tree => tree.revision)),
      };
      return { source: database.source, digest: database.digest, revisions, isCorrupted: corrupted.has(database) };
    }),
    log: log && {
      source: log.source,
      first: log.entries.first,
      last: log.last,
      missingEntries: isLatest ? missingEntries : undefined,
      isCorrupted: log.entries.corruptedFiles > 0 || log.entries.isEndLost,
      uncommitted: isLatest ? yield* scaled(uncommittedKeys(log), 1, 1) : { count: 0, keys: [] },
      unusedSources: log.unusedSources,
    },
    digest,
  };
}

/** @param searched The databases in which all pages are searched, because their trees are corrupted. */
function* readHistory(
  { databases, revision = Number.POSITIVE_INFINITY }: RebuildFiles,
  log: JoinedLog | undefined,
  searched: ReadonlySet<DatabaseFile>,
): Generator<number, readonly [JoinedHistory, SideState]> {
  const trees: StoredTree[] = [];
  for (const database of databases) {
    trees.push(...(yield* scaled(treesOf(database, searched.has(database)), 0, 0)));
  }
  if (searched.size === 0) {
    yield* scaled(checkSameCluster(trees, log), 0, 0);
  }
  if (log) {
    yield* scaled(log.scan(trees), 0, 0.2);
  }
  const withBuckets = trees.filter(({ kind }) => kind !== 'stray');
  const side = new SideState(
    withBuckets.sort((a, b) => a.index - b.index || Number(a.kind === 'current') - Number(b.kind === 'current')),
    log,
  );
  const history = new JoinedHistory(new ChangeTable(databases, log?.segments ?? []), trees, log, side, revision);
  yield* scaled(history.build(), 0.2, 1);
  return [history, side];
}

/** Refuses sources that have nothing in common. Those with revisions in common are also compared while they are read. */
function* checkSameCluster(trees: readonly StoredTree[], log: JoinedLog | undefined): Generator<number, void> {
  const idsOf = ({ facts }: StoredTree) => [...facts.members.map(({ id }) => id), ...facts.removedMembers];
  for (const tree of trees) {
    const { source } = tree.database;
    const ids = idsOf(tree);
    const other = trees.find(
      each => ids.length > 0 && idsOf(each).length > 0 && !idsOf(each).some(id => ids.includes(id)),
    );
    if (other) {
      throw otherCluster(source, other.database.source);
    }
    if (!log || source === log.source) {
      continue;
    }
    const { entries, requests } = log;
    const isInLog = tree.index >= entries.first && tree.index <= entries.last;
    const knowsMember =
      entries.memberId === 0n || entries.voters.added.size > 0
        ? undefined
        : trees.some(each => idsOf(each).includes(entries.memberId));
    const isMember =
      knowsMember ??
      (entries.memberId === 0n || [entries.memberId, ...entries.voters.added.keys()].some(id => ids.includes(id)));
    if (!isMember && ids.length > 0) {
      throw otherCluster(log.source, source);
    }
    const database = isInLog ? yield* readIfPossible(tree.database) : undefined;
    const match = database && (yield* matchDatabase({ ...database, members: [] }, entries, requests));
    if ((isInLog && !log.reaches(tree)) || (match === 'foreign' && tree.database.digest === 'right')) {
      throw otherHistory(log.source, source);
    }
  }
}

function* uncommittedKeys({ requests, entries, last }: JoinedLog): Generator<number, KeyList> {
  const keys: Uint8Array[] = [];
  let count = 0;
  yield* requests.visit(
    { first: Math.max(entries.first, last + 1), last: entries.last },
    (_index, request, { bytes }) => {
      for (const { key } of request ? changesIn(request) : []) {
        if (count++ < maxUncommitted) {
          keys.push(Uint8Array.from(bytes.subarray(key.start, key.end)));
        }
      }
    },
  );
  return { count, keys };
}

/** Returns true if the result is exactly what the cluster had at its revision, as far as the sources can show. */
export function isCertain(account: RebuildAccount): boolean {
  const { keys, log } = account;
  const doubts = [
    keys.total - keys.certain,
    keys.estimated.count,
    keys.withheld.count,
    keys.lost.count,
    account.lostRevisions.length,
    account.isEndLost,
    account.changedValues,
    account.contradiction,
    account.assumedLeases,
    account.usersFrom,
    account.usersWithoutPassword.length,
    log?.missingEntries,
    log?.uncommitted.count,
  ];
  return !doubts.some(Boolean);
}
