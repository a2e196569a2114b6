/**
 * Checks that sources are of one cluster, and finds those from before it was restored. Their changes are compared
 * later, while they are read.
 */

import { matchDatabase } from '../../wal/internal/databaseMatch';
import { readIfPossible } from '../../wal/internal/databaseStart';
import type { JoinedHistory } from '../../wal/internal/history/joinedHistory';
import { type JoinedLog, otherCluster } from '../../wal/internal/history/joinedLog';
import { otherHistory } from '../../wal/internal/history/storedRevisions';
import type { DatabaseFile, StoredTree } from '../../wal/internal/history/storedTree';
import { hashOfRow } from '../../wal/internal/knownRevisions';
import { visitRows } from '../../wal/internal/loggedDatabase';

const minWrites = 3;

/**
 * Returns the snapshots from before a restore. Their members and Raft indexes are those of an earlier cluster.
 * @param trees The current ones.
 * @throws EtcdscopeError `snapshot.notRebuilt` with the reason `otherCluster` or `otherHistory`.
 */
export function* matchSources(
  trees: readonly StoredTree[],
  log: JoinedLog | undefined,
): Generator<number, ReadonlySet<DatabaseFile>> {
  const earlier = new Set(backupsOfOtherMembers(trees).map(({ backup }) => backup.database));
  for (const tree of log?.entries.restoredAt === undefined ? [] : trees) {
    if (log && !tree.database.hasLog && !(yield* hasWritesOf(log, tree))) {
      earlier.add(tree.database);
    }
  }
  const later = trees.filter(({ database }) => !earlier.has(database));
  for (const tree of later) {
    const { source, digest } = tree.database;
    const ids = memberIds(tree);
    const other = later.find(each => hasOtherMembers(each, tree));
    if (other) {
      throw otherCluster(source, other.database.source);
    }
    if (!log || source === log.source) {
      continue;
    }
    const { entries } = log;
    const logged = [entries.memberId, ...entries.voters.added.keys()];
    if (
      entries.memberId !== 0n &&
      ids.length > 0 &&
      !later.some(each => memberIds(each).some(id => logged.includes(id)))
    ) {
      throw otherCluster(log.source, source);
    }
    const isInLog = tree.index >= entries.first && tree.index <= entries.last;
    const database =
      isInLog && digest === 'right' && entries.holes.length === 0 ? yield* readIfPossible(tree.database) : undefined;
    const match = database && (yield* matchDatabase({ ...database, members: [] }, log));
    // That comparison assumes that etcd has accepted most writes.
    const hasRefusals = log.alarmEvents.length + log.authChanges.length > 0;
    const isForeign = match === 'foreign' && !(hasRefusals && (yield* hasWritesOf(log, tree)));
    if ((isInLog && !log.reaches(tree)) || isForeign) {
      throw otherHistory(log.source, source);
    }
  }
  return earlier;
}

/**
 * Checks the backups whose members are not those of a data directory. A restore gives all members new IDs, but keeps
 * the changes.
 * @throws EtcdscopeError `snapshot.notRebuilt` with the reason `otherCluster` if nothing shows a restore, and
 * `otherHistory` for a backup with writes that a restore has discarded.
 */
export function requireCommonHistory(history: JoinedHistory): void {
  if (history.log?.entries.restoredAt !== undefined) {
    const restored = history.compacted.find(({ kind, index, hasEnded }) => kind === 'current' && index > 0 && hasEnded);
    const abandoned =
      restored &&
      history.compacted.find(
        ({ index, revision, database }) => index === 0 && !database.hasLog && revision > restored.revision,
      );
    if (abandoned) {
      throw otherHistory(restored.database.source, abandoned.database.source);
    }
    return;
  }
  for (const { backup, member } of backupsOfOtherMembers(history.trees)) {
    if (!history.isRelated(backup.database) || backup.revision > member.revision) {
      throw otherCluster(member.database.source, backup.database.source);
    }
  }
}

function backupsOfOtherMembers(trees: readonly StoredTree[]) {
  const isBackup = ({ database }: StoredTree) => database.digest !== 'absent' && !database.hasLog;
  return trees.filter(isBackup).flatMap(backup => {
    const member = trees.find(tree => !isBackup(tree) && hasOtherMembers(tree, backup));
    return member ? [{ backup, member }] : [];
  });
}

function memberIds({ facts }: StoredTree): readonly bigint[] {
  return [...facts.members.map(({ id }) => id), ...facts.removedMembers];
}

function hasOtherMembers(one: StoredTree, other: StoredTree): boolean {
  const ids = memberIds(one);
  const otherIds = memberIds(other);
  return ids.length > 0 && otherIds.length > 0 && !ids.some(id => otherIds.includes(id));
}

/**
 * Returns true if a log has the newest values of a database. Clients write some of the same values again after a
 * restore, but not all.
 */
function* hasWritesOf(log: JoinedLog, tree: StoredTree): Generator<number, boolean> {
  const database = yield* readIfPossible(tree.database);
  let inLog = 0;
  let lastEntry = 0;
  if (database) {
    yield* visitRows(database, row => {
      if (!row.isDeletion) {
        const hash = hashOfRow(row);
        inLog = log.hasWrite(hash) ? inLog + 1 : 0;
        lastEntry = log.entryOf(hash);
      }
    });
  }
  // One is enough if the place of the database in the log fits too.
  return inLog >= minWrites || (lastEntry > 0 && lastEntry <= tree.index && log.reaches(tree));
}
