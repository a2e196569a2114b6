/** The job that rebuilds a snapshot from open files. */

import { EtcdscopeError, throwUnless } from '../../base/errors';
import { hasNewTransaction } from '../../snapshot/databaseLayout';
import { scaled } from '../../snapshot/internal/jobs/withProgress';
import { raiseRevision, type SnapshotContent, writeSnapshot } from '../../snapshot/internal/writing/writeSnapshot';
import { type RevisionRange, rangeWith } from '../../snapshot/revisionRanges';
import type { JoinedHistory } from '../../wal/internal/history/joinedHistory';
import { type JoinedLog, joinLogs, type LogOfSource } from '../../wal/internal/history/joinedLog';
import type { DatabaseFile, StoredTree } from '../../wal/internal/history/storedTree';
import { changesIn } from '../../wal/internal/loggedRequest';
import { ReplayedKeys } from '../../wal/internal/replayedKeys';
import {
  type DatabaseAccount,
  isDisputed,
  isRebuildCertain,
  type LogAccount,
  type LostEnd,
  type RebuildAccount,
} from '../rebuildAccount';
import { chooseKeys, type KeyChoices, keyListOf } from './chooseKeys';
import { type ReadSources, SourceReader } from './sourceReader';

export interface RebuildFiles extends KeyChoices {
  readonly databases: readonly DatabaseFile[];
  readonly logs: readonly LogOfSource[];
  /** The revision of the result; the newest one by default. */
  readonly revision?: number | undefined;
  /** Added to the revision of the file, which is then marked as compacted. Requires `isWithoutHistory`. */
  readonly bump?: bigint | undefined;
  /** True to apply the end of the newest log, as Raft would if its member became the leader. */
  readonly includesUncommitted?: boolean | undefined;
  /**
   * An empty file that is open for reading and writing, and the bytes that it may take. Without it, there is only the
   * account.
   */
  readonly output?: { readonly file: number; readonly free: number } | undefined;
}

/** Each database has up to three trees, and a change has 31 bits for those that hold it. */
export const maxSources = 10;

/**
 * Yields the progress from 0 to 1.
 * @throws EtcdscopeError `snapshot.notRebuilt` with the reason `otherCluster` or `otherHistory` (facts `source`,
 * `otherSource`), `severalOrigins`, `nothingReadable`, `future` (`lastRevision`, and `from` and `to` for missing
 * entries), or `inGap` (`from`, `to`); `snapshot.notSaved`; `snapshot.changed`, `snapshot.unreadable`,
 * `snapshot.tooLarge`.
 */
export function* rebuildFile(files: RebuildFiles): Generator<number, RebuildAccount> {
  const { output } = files;
  const log = yield* scaled(joinLogs(files.logs, files.databases.length + 1, files.includesUncommitted), 0, 0.1);
  const ofAll = yield* scaled(planResult(files, log), 0.1, 0.5);
  const { account, content } = (yield* scaled(planWithoutBackups(files, log, ofAll), 0.5, 0.5)) ?? ofAll;
  if (output && content.bytes > output.free) {
    throw new EtcdscopeError('snapshot.notSaved', { reason: 'noSpace', needed: content.bytes, free: output.free });
  }
  const raisedRevision = files.bump ? BigInt(account.revision) + files.bump : undefined;
  const written = raisedRevision ? raiseRevision(content, raisedRevision) : content;
  const digest = output && (yield* scaled(writeSnapshot(output.file, written), 0.5, 1));
  if (
    ofAll.trees.some(({ kind, database, layout }) => kind === 'current' && hasNewTransaction(database.file, layout))
  ) {
    throw new EtcdscopeError('snapshot.changed', { change: 'inUse' });
  }
  return { ...account, digest, ...(raisedRevision && { raisedRevision: Number(raisedRevision) }) };
}

interface PlannedResult {
  readonly account: RebuildAccount;
  readonly content: SnapshotContent & { readonly bytes: number };
  readonly trees: readonly StoredTree[];
}

/**
 * Returns the result of the members alone if it is certain, and no backup contradicts it. A backup makes the replay
 * begin earlier, so it can bring doubts about requests that the databases of the members have long settled.
 */
function* planWithoutBackups(
  files: RebuildFiles,
  log: JoinedLog | undefined,
  { account }: PlannedResult,
): Generator<number, PlannedResult | undefined> {
  const databases = files.databases.filter(({ hasLog }) => hasLog);
  const hasBoth = databases.length > 0 && databases.length < files.databases.length;
  if (!hasBoth || isRebuildCertain(account) || isDisputed(account) || account.isEndLost) {
    return undefined;
  }
  try {
    const alone = yield* planResult(files, log, databases);
    const isEnough = isRebuildCertain(alone.account) && alone.account.revision === account.revision;
    return isEnough ? { ...alone, account: { ...alone.account, databases: account.databases } } : undefined;
  } catch (error) {
    throwUnless(error, 'snapshot.notRebuilt');
    return undefined;
  }
}

function* planResult(
  files: RebuildFiles,
  log: JoinedLog | undefined,
  databases = files.databases,
): Generator<number, PlannedResult> {
  const sources = yield* new SourceReader(
    databases,
    files.databases,
    log,
    files.revision ?? Number.POSITIVE_INFINITY,
  ).read();
  const { history } = sources;
  const { trees, side, origin, revision: lastRevision, lastIndex } = history;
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
  const { buckets, account: sideAccount } = side.bucketsAt(revision, isNewerThanLog ? undefined : index, chosen.leases);
  const isLatest = revision === lastRevision && files.revision === undefined;
  const lostEnd = isLatest && !missingEntries ? findLostEnd({ ...files, databases }, history) : undefined;
  const account: RebuildAccount = {
    ...sideAccount,
    revision,
    lastRevision,
    compactRevision: chosen.compactRevision,
    keys: chosen.account,
    lostRevisions: history.lostUpTo(revision),
    isEndLost: lostEnd !== undefined,
    lostEnd,
    unprovenAfter: chosen.unprovenAfter,
    disputed: keyListOf(history.table.replay.keys, [...history.disputed]),
    contradiction: history.contradiction,
    databases: describeDatabases(databases, sources),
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
      origin: history.isOriginAssumed ? origin?.tree.database.source : undefined,
      isRestUnacknowledged: log.isRestUnacknowledged,
      others: log.others,
    },
    bytes: chosen.bytes,
    digest: undefined,
  };
  const content = { ...chosen, buckets: () => buckets, compactRevision: BigInt(chosen.compactRevision) };
  return { account, content, trees };
}

function describeDatabases(
  databases: readonly DatabaseFile[],
  { history, corrupted }: ReadSources,
): readonly DatabaseAccount[] {
  const { trees, log } = history;
  return databases.map(database => {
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
      walFile: database.walFile,
      revisions,
      isCorrupted: corrupted.has(database),
      isUnrelated,
    };
  });
}

/** Returns why the cluster can have had later writes than the sources show; undefined if nothing suggests that. */
function findLostEnd(
  { databases, logs }: RebuildFiles,
  { trees, log, lastIndex, revision }: JoinedHistory,
): LostEnd | undefined {
  const isLogUsed = log !== undefined && lastIndex === log.last;
  // The end of a database is lost unless a log, or an intact database that is as new, shows what it was.
  const isEndKnown = (database: DatabaseFile) => {
    const own = trees.find(tree => tree.database === database && tree.kind === 'current');
    return own
      ? own.hasEnded || own.index <= lastIndex || trees.some(tree => tree.hasEnded && tree.index >= own.index)
      : isLogUsed;
  };
  const isBeyondLog = ({ index }: StoredTree) => !log || index > log.entries.last;
  const isLogShort = log
    ? log.entries.isEndLost || (log.entries.corruptedFiles > 0 && trees.some(isBeyondLog))
    : logs.length > 0;
  if (isLogShort || !databases.every(isEndKnown)) {
    return 'unreadable';
  }
  // A snapshot stands for its own moment. The database of a member is behind its log, which has each write before it is
  // acknowledged.
  const newest = trees.filter(tree => tree.revision === revision && isBeyondLog(tree)).map(({ database }) => database);
  if (newest.some(({ walFile }) => walFile === 'absent' || walFile === 'corrupted')) {
    return 'walFile';
  }
  return newest.some(({ digest, walFile }) => digest === 'absent' && !walFile) ? 'noLog' : undefined;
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
