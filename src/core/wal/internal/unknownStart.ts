/** Replays the part of a log whose start is unknown, up to a database or to the end. */

import { AnchoredReplay } from './anchoredReplay';
import type { EntryRange } from './entryRequests';
import type { EntryRevisions } from './entryRevisions';
import type { JudgedRequests, JudgedVisitor } from './judgedRequests';
import { type LoggedDatabase, visitRows } from './loggedDatabase';
import { noSource } from './recordedRows';
import type { Replay } from './replay';
import { AnchorFinder, type FoundAnchors, type NamedKey } from './revisionAnchors';

export interface StartDatabases {
  /** A database to which the last entry of the range was applied. */
  readonly database: LoggedDatabase | undefined;
  /** A corrupted one, if there is no other, and its number among the files with values. */
  readonly corrupted: { readonly database: LoggedDatabase; readonly source: number } | undefined;
}

export interface ReplayedStart {
  /** The revision before the first entry. */
  readonly revision: bigint;
  /** True if it is unknown for a request whether alarms and permissions let it pass. */
  readonly canHaveRefused: boolean;
}

/** Applies the entries of a range to an empty replay. */
export function* replayUnknownStart(
  replay: Replay,
  requests: JudgedRequests,
  range: EntryRange,
  revisions: EntryRevisions,
  { database, corrupted }: StartDatabases,
): Generator<number, ReplayedStart> {
  let found = yield* findAnchors(requests, range, database);
  if (corrupted && found.anchors.length === 0) {
    // Only Kubernetes names revisions in its requests. Without them, every key of the database would seem to be newer
    // than the log.
    const applied = { ...range, last: Math.min(range.last, corrupted.database.consistentIndex) };
    const { anchors, startRevision } = yield* findAnchors(requests, applied, corrupted.database);
    found = { ...found, anchors, startRevision };
  }
  yield* addEarlierKeys(replay, found, corrupted);
  replay.revision = BigInt(found.startRevision);
  const anchored = new AnchoredReplay(replay, found.anchors);
  let canHaveRefused = false;
  const apply: JudgedVisitor = (entry, request, source, segment, doubt) => {
    anchored.apply(entry, request, source, doubt);
    revisions.set(entry, segment, replay.revision);
    canHaveRefused ||= doubt === 'admission';
  };
  yield* requests.visit(range, apply, replay);
  anchored.finish();
  return { revision: anchored.startRevision, canHaveRefused };
}

/** Finds the revisions that the requests of Kubernetes, or a database after them, prove. */
function* findAnchors(
  requests: JudgedRequests,
  range: EntryRange,
  database: LoggedDatabase | undefined,
): Generator<number, FoundAnchors> {
  const finder = new AnchorFinder(range);
  yield* requests.visit(range, (entry, request, source) => {
    if (request) {
      finder.apply(entry, request, source);
    }
  });
  if (database) {
    let last = Number(database.compactRevision);
    yield* visitRows(database, ({ source, key, revision, isDeletion }) => {
      last = Math.max(last, Number(revision));
      finder.store(source, key, Number(revision), isDeletion);
    });
    finder.endDatabase(last);
  }
  return finder.finish();
}

/**
 * Adds the keys from before the log: those that its transactions name, whose values may be in another file; and those
 * that it never mentions, as far as a corrupted database has them.
 */
function* addEarlierKeys(
  { rows, keys, leases }: Replay,
  { namedKeys, startRevision, hasKey }: FoundAnchors,
  corrupted: StartDatabases['corrupted'],
): Generator<number, void> {
  let next = 0;
  const addNamedBefore = (end: number) => {
    for (; (namedKeys[next]?.revision ?? end) < end; next++) {
      const { source, key: span, revision, version } = namedKeys[next] as NamedKey;
      const key = keys.numberOf(source, span);
      const numbers = {
        revision: BigInt(Math.max(1, revision)),
        createRevision: 0n,
        version: BigInt(version),
        lease: 0n,
      };
      keys.put(key, rows.add({ key, ...numbers, source: noSource, position: 0, isLikely: revision === 0 }));
    }
  };
  if (corrupted) {
    const liveLeases = new Set([0n, ...corrupted.database.leases]);
    yield* visitRows(corrupted.database, ({ source: page, key: span, ...row }) => {
      // A key whose lease is gone has expired, although the page with its deletion can be lost.
      if (row.revision > startRevision || !liveLeases.has(row.lease) || hasKey(page, span)) {
        return;
      }
      addNamedBefore(Number(row.revision));
      const key = keys.numberOf(page, span);
      const added = rows.add({ ...row, key, source: corrupted.source, position: row.page, isLikely: true });
      if (row.isDeletion) {
        keys.delete(key);
      } else {
        keys.put(key, added);
        if (row.lease !== 0n && !leases.has(row.lease)) {
          leases.grant(row.lease);
        }
        leases.attach(row.lease, key);
      }
    });
  }
  addNamedBefore(Number.POSITIVE_INFINITY);
}
