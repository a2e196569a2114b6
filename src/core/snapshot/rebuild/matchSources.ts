/** Checks that sources are of one cluster, and finds those from before it was restored. Their changes are compared later, while they are read. */

import { EtcdscopeError } from '../../base/errors';
import { matchDatabase } from '../wal/databaseMatch';
import { readIfPossible } from '../wal/databaseStart';
import { LeasedKeys } from '../wal/leasedKeys';
import { visitRows } from '../wal/loggedDatabase';
import { hashOfRow } from '../wal/replayLog';
import { findAnchors } from '../wal/unknownStart';
import type { Origin } from './joinedHistory';
import { type JoinedLog, otherCluster } from './joinedLog';
import { otherHistory } from './storedRevisions';
import type { DatabaseFile, StoredTree } from './storedTree';

/** Requests show a revision to within a few. A restore raises it by millions, or not at all. */
const minBump = 1000;
const minWrites = 3;

/**
 * Returns the snapshots from before the restore with which a log begins. Their members and Raft indexes are those of an earlier cluster.
 * @param trees The current ones.
 * @throws EtcdscopeError `snapshot.notRebuilt` with the reason `otherCluster` or `otherHistory`.
 */
export function* matchSources(
  trees: readonly StoredTree[],
  log: JoinedLog | undefined,
): Generator<number, ReadonlySet<DatabaseFile>> {
  const earlier = new Set<DatabaseFile>();
  for (const { database } of log?.entries.restoredAt === undefined ? [] : trees) {
    if (log && !database.hasLog && !(yield* hasWritesOf(log, database))) {
      earlier.add(database);
    }
  }
  const later = trees.filter(({ database }) => !earlier.has(database));
  const idsOf = ({ facts }: StoredTree) => [...facts.members.map(({ id }) => id), ...facts.removedMembers];
  for (const tree of later) {
    const { source, digest } = tree.database;
    const ids = idsOf(tree);
    const other = later.find(
      each => ids.length > 0 && idsOf(each).length > 0 && !idsOf(each).some(id => ids.includes(id)),
    );
    if (other) {
      throw otherCluster(source, other.database.source);
    }
    if (!log || source === log.source) {
      continue;
    }
    const { entries, requests } = log;
    const logged = [entries.memberId, ...entries.voters.added.keys()];
    if (entries.memberId !== 0n && ids.length > 0 && !later.some(each => idsOf(each).some(id => logged.includes(id)))) {
      throw otherCluster(log.source, source);
    }
    const isInLog = tree.index >= entries.first && tree.index <= entries.last;
    const database =
      isInLog && digest === 'right' && entries.holes.length === 0 ? yield* readIfPossible(tree.database) : undefined;
    const match = database && (yield* matchDatabase({ ...database, members: [] }, entries, requests));
    if ((isInLog && !log.reaches(tree)) || match === 'foreign') {
      throw otherHistory(log.source, source);
    }
  }
  return earlier;
}

/** Returns true if a log has the newest values of a database. Clients write some of the same values again after a restore, but not all. */
function* hasWritesOf(log: JoinedLog, file: DatabaseFile): Generator<number, boolean> {
  const database = yield* readIfPossible(file);
  let inLog = 0;
  if (database) {
    yield* visitRows(database, row => {
      inLog = row.isDeletion ? inLog : log.hasWrite(hashOfRow(row)) ? inLog + 1 : 0;
    });
  }
  return inLog >= minWrites;
}

/**
 * Detaches the trees from before a restore from the log. If one of them is all that is left, the log is assumed to continue it.
 * @throws EtcdscopeError `snapshot.notRebuilt` with the reason `severalOrigins`.
 * @param revisionOf Returns the last revision of a database, if that is known already.
 */
export function* findOrigin(
  trees: readonly StoredTree[],
  log: JoinedLog | undefined,
  earlier: ReadonlySet<DatabaseFile>,
  revisionOf: (database: DatabaseFile) => number | undefined,
): Generator<number, Origin | undefined> {
  const before = trees.filter(({ database }) => earlier.has(database));
  const [tree, second] = before.filter(({ kind }) => kind === 'current');
  for (const each of before) {
    each.index = 0;
  }
  const index = log?.entries.restoredAt;
  const own = tree && revisionOf(tree.database);
  if (!log || !tree || index === undefined || own === undefined || trees.some(each => each.index > 0)) {
    return undefined;
  }
  if (second) {
    throw new EtcdscopeError('snapshot.notRebuilt', {
      reason: 'severalOrigins',
      source: tree.database.source,
      otherSource: second.database.source,
    });
  }
  tree.index = index;
  const range = { first: index + 1, last: log.lastFrom(index + 1) };
  const rough = yield* findAnchors(log.requests, range, undefined);
  if (rough.anchors.length === 0 || rough.startRevision <= own + minBump) {
    return { tree, revision: own };
  }
  // If the start were wrong by one, the first comparison of a revision would fail in the replay, and its write would be lost.
  const { startRevision } = yield* findAnchors(log.requests, range, undefined, yield* leasedKeysOf(tree.again()));
  return { tree, revision: startRevision };
}

const rowsAStep = 4096;

function* leasedKeysOf(tree: StoredTree): Generator<number, LeasedKeys> {
  const leased = new LeasedKeys();
  for (let count = 1; tree.row; count++, tree.advance()) {
    const { source, key, lease, isDeletion } = tree.row;
    leased.write(source, key, isDeletion ? 0n : lease);
    if (count % rowsAStep === 0) {
      yield 0;
    }
  }
  return leased;
}
