/** The job that rebuilds a snapshot from open files. */

import { EtcdscopeError } from '../../base/errors';
import { scaled } from '../jobs/withProgress';
import { hasNewTransaction } from '../pages/databaseLayout';
import { changesIn } from '../wal/loggedRequest';
import { ReplayedKeys } from '../wal/replayedKeys';
import { buildHistory } from './buildHistory';
import { ChangeTable } from './changeTable';
import { chooseKeys, type KeyAccount, type KeyChoices, type KeyList, keyListOf } from './chooseKeys';
import { JoinedHistory } from './joinedHistory';
import { type JoinedLog, joinLogs, type LogOfSource } from './joinedLog';
import { findOrigin, matchSources } from './matchSources';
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
  /** True if it has keys, but no change or entry in common with another source, so that it can be of a different cluster. */
  readonly isUnrelated: boolean;
}

export interface LogAccount {
  readonly source: number;
  /** The Raft indexes of its readable entries. */
  readonly entries: readonly RevisionRange[];
  /** The entries between the newest state and the log, if it begins too late to continue that state. */
  readonly missingEntries: RevisionRange | undefined;
  readonly isCorrupted: boolean;
  /** The keys of requests at its end that may not have been committed. They are left out. */
  readonly uncommitted: KeyList & { readonly requests: number };
  /** The keys of the requests after `missingEntries`. */
  readonly unapplied: KeyList;
  /** True if the cluster has removed the member, and has continued without it. */
  readonly isOfRemovedMember: boolean;
  /** The source that the cluster is assumed to be restored from, because nothing else is left that its log could continue. */
  readonly origin: number | undefined;
  readonly others: JoinedLog['others'];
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
  /** The keys of which two files have different changes. */
  readonly disputed: KeyList;
  /** The first revision at which a database contradicts the log beside it. */
  readonly contradiction: number | undefined;
  readonly databases: readonly DatabaseAccount[];
  readonly log: LogAccount | undefined;
  /** The SHA-256 digest of the result, if it was written. */
  readonly digest: string | undefined;
}

/** Each database has up to three trees, and a change has 31 bits for those that hold it. */
export const maxSources = 10;
/** The updates that can fail by chance, more than succeed, because clients have outdated objects. */
const maxConflicts = 10;

/**
 * Yields the progress from 0 to 1.
 * @throws EtcdscopeError `snapshot.notRebuilt` with the reason `otherCluster` or `otherHistory` (facts `source`, `otherSource`),
 * `severalOrigins`, `nothingReadable`, `future` (`lastRevision`, and `from` and `to` for missing entries), or `inGap` (`from`, `to`); `snapshot.notSaved`;
 * `snapshot.changed`, `snapshot.unreadable`, `snapshot.tooLarge`.
 */
export function* rebuildFile(files: RebuildFiles): Generator<number, RebuildAccount> {
  const { databases, output } = files;
  const log = yield* scaled(joinLogs(files.logs, databases.length + 1), 0, 0.1);
  const { history, side, corrupted, origin } = yield* scaled(readSources(files, log), 0.1, 0.5);
  const { trees, revision: lastRevision, lastIndex } = history;
  const isLogUsed = log !== undefined && lastIndex === log.last;
  const newestIndex = Math.max(lastIndex, ...trees.map(({ index }) => index));
  const missingEntries =
    log && !isLogUsed && log.last > newestIndex ? entriesMissingAfter(log, newestIndex) : undefined;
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
    // Every key depends on the assumption that the log continues this snapshot.
    keys: origin ? { ...chosen.account, certain: 0 } : chosen.account,
    lostRevisions: history.lostUpTo(revision),
    isEndLost:
      isLatest && !missingEntries && (isLogShort || (files.logs.length > 0 && !log) || !databases.every(isEndKnown)),
    disputed: keyListOf(history.table.replay.keys, [...history.disputed]),
    contradiction: history.contradiction,
    databases: databases.map(database => {
      const own = trees.filter(tree => tree.database === database && (tree.kind !== 'stray' || tree.revision > 1));
      const revisions = own[0] && {
        from: Math.max(1, own[0].compactRevision),
        to: Math.max(...own.map(tree => tree.revision)),
      };
      const hasOthers =
        databases.filter(each => trees.some(tree => tree.database === each && tree.kind !== 'stray')).length > 1;
      const isUnrelated =
        hasOthers &&
        !database.hasLog &&
        (revisions?.to ?? 0) > 1 &&
        !history.isRelated(database) &&
        !own.some(tree => log?.reaches(tree));
      return {
        source: database.source,
        digest: database.digest,
        revisions,
        isCorrupted: corrupted.has(database),
        isUnrelated,
      };
    }),
    log: log && {
      source: log.source,
      entries: log.entries.readable,
      missingEntries: isLatest ? missingEntries : undefined,
      isCorrupted: log.entries.corruptedFiles + log.entries.holes.length > 0 || log.entries.isEndLost,
      unapplied: yield* scaled(keysInEntries(log, newestIndex + 1, isLatest && missingEntries ? log.last : 0), 1, 1),
      uncommitted: yield* scaled(keysInEntries(log, log.last + 1, isLatest ? log.entries.last : 0), 1, 1),
      isOfRemovedMember:
        isLatest &&
        newestIndex <= log.entries.last &&
        (log.entries.voters.removed.has(log.entries.memberId) ||
          trees.some(({ facts }) => facts.removedMembers.includes(log.entries.memberId))),
      origin: origin?.tree.database.source,
      others: log.others,
    },
    digest,
  };
}

/** Reads the sources once, and a second time if that shows more than their headers: corrupted pages, or a log that has lost its database. */
function* readSources(files: RebuildFiles, log: JoinedLog | undefined) {
  const { databases, revision = Number.POSITIVE_INFINITY } = files;
  let earlier: ReadonlySet<DatabaseFile> | undefined;
  function* read(corrupted: ReadonlySet<DatabaseFile>, known: readonly StoredTree[]) {
    const trees: StoredTree[] = [];
    for (const database of databases) {
      trees.push(...(yield* scaled(treesOf(database, corrupted.has(database)), 0, 0)));
    }
    earlier ??= yield* scaled(matchSources(trees, log), 0, 0);
    const revisionOf = (database: DatabaseFile) => known.find(tree => tree.database === database)?.revision;
    const origin = yield* scaled(findOrigin(trees, log, earlier, revisionOf), 0, 0);
    log?.confirmBy(trees);
    const withBuckets = trees.filter(({ kind }) => kind !== 'stray');
    const side = new SideState(
      withBuckets.sort((a, b) => a.index - b.index || Number(a.kind === 'current') - Number(b.kind === 'current')),
      log,
      origin?.tree,
    );
    const history = new JoinedHistory(
      new ChangeTable(databases, log?.segments ?? []),
      trees,
      log,
      side,
      revision,
      origin,
    );
    yield* buildHistory(history);
    if (log && origin && history.updates.failed > history.updates.succeeded + maxConflicts) {
      throw otherHistory(log.source, origin.tree.database.source);
    }
    return { history, side, corrupted, origin };
  }
  const first = yield* scaled(read(new Set(), []), 0, 0.7);
  const { trees } = first.history;
  const corrupted = new Set(
    databases.filter(
      database => !trees.some(tree => tree.database === database && tree.holes.length === 0 && !tree.hasLostBuckets),
    ),
  );
  const needsOrigin = trees.length > 0 && trees.every(({ database }) => earlier?.has(database));
  return corrupted.size > 0 || needsOrigin ? yield* scaled(read(corrupted, trees), 0.7, 1) : first;
}

/** Returns the entries after one that keep the rest of the log from being applied: all of it, if none is missing. */
function entriesMissingAfter({ entries, last }: JoinedLog, index: number): RevisionRange {
  const from = index + 1;
  const hole = entries.holes.find(each => each.from <= from && from <= each.to);
  return { from, to: entries.first > from ? entries.first - 1 : (hole?.to ?? last) };
}

/** Returns the keys that some entries write or delete, whether or not they succeed. */
function* keysInEntries(
  { requests, entries, authChanges }: JoinedLog,
  first: number,
  last: number,
): Generator<number, LogAccount['uncommitted']> {
  const keys = new ReplayedKeys();
  // The revocation of a lease and a change of users name no key.
  let count = authChanges.filter(({ index }) => index >= first && index <= last).length;
  yield* requests.visit({ first: Math.max(entries.first, first), last }, (_index, request, source) => {
    count += request && (request.kind === 'revoke' || !changesIn(request).next().done) ? 1 : 0;
    for (const { key } of request ? changesIn(request) : []) {
      keys.numberOf(source, key);
    }
  });
  return {
    ...keyListOf(
      keys,
      Array.from({ length: keys.table.count }, (_, key) => key),
    ),
    requests: count,
  };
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
    account.disputed.count,
    account.areUsersDisputed,
    account.databases.some(({ isUnrelated }) => isUnrelated),
    account.contradiction,
    account.assumedLeases,
    account.usersFrom,
    account.usersWithoutPassword.length,
    log?.missingEntries,
    log?.uncommitted.requests,
    log?.isOfRemovedMember,
    log?.origin !== undefined,
  ];
  return !doubts.some(Boolean);
}
