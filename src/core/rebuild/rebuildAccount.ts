/** What a rebuild or a chain of backups has used, and how certain its keys are. */

import type { BackupChain, ChainPart } from '../snapshot/backupParts';
import type { RevisionRange } from '../snapshot/revisionRanges';
import type { JoinedLog } from '../wal/internal/history/joinedLog';
import type { SideAccount } from '../wal/internal/history/sideState';
import type { DatabaseFile } from '../wal/internal/history/storedTree';

/** Some keys, of which only the first are named if there are very many. */
export interface KeyList {
  readonly count: number;
  readonly keys: readonly Uint8Array[];
}

export const keyClasses = [
  /** In the result. A later change or deletion can be in a gap. */
  'outdated',
  /** In the result or deleted from it, by a request whose outcome, revision or version could not be proven. */
  'estimated',
  /** In the result, with a value whose bytes can have changed. */
  'suspect',
  /** Not in the result: only an older source or a stray page has it, and it can have been deleted since. */
  'withheld',
  /** The same, but in the result on request. */
  'included',
  /** Not in the result, although the log may have written it. */
  'lost',
  /** Changed after the revision of the result. */
  'discarded',
] as const;
export type KeyClass = (typeof keyClasses)[number];

export interface KeyAccount extends Readonly<Record<KeyClass, KeyList>> {
  /**
   * The number of keys in the result; of those among them that are certain; and of those whose values nothing has
   * checked.
   */
  readonly total: number;
  readonly certain: number;
  readonly unchecked: number;
  /** The number of keys that were left out on request. */
  readonly omitted: number;
  /** The prefixes to leave out that no key has. */
  readonly unmatched: readonly Uint8Array[];
  /** The number of changes after the revision of the result. */
  readonly discardedWrites: number;
}

export interface DatabaseAccount {
  readonly source: number;
  readonly digest: DatabaseFile['digest'];
  readonly walFile: DatabaseFile['walFile'];
  /** Its oldest and its newest readable revision; undefined if nothing in it is readable. */
  readonly revisions: RevisionRange | undefined;
  readonly isCorrupted: boolean;
  /**
   * True if it has keys, but no change or entry in common with another source, so that it can be of a different
   * cluster.
   */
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
  /** True if these requests were certainly never acknowledged. */
  readonly isRestUnacknowledged: boolean;
  /** The keys of the requests after `missingEntries`. */
  readonly unapplied: KeyList;
  /** True if the cluster has removed the member, and has continued without it. */
  readonly isOfRemovedMember: boolean;
  /**
   * The source that the cluster is assumed to be restored from, because nothing else is left that its log could
   * continue.
   */
  readonly origin: number | undefined;
  readonly others: JoinedLog['others'];
}

/**
 * Why later writes can be missing: the end of a file is unreadable, a member lacks its log, or kine an intact `-wal`
 * file.
 */
export type LostEnd = 'unreadable' | 'noLog' | 'walFile';

export interface RebuildAccount extends SideAccount {
  readonly revision: number;
  /** The revision with which a restored cluster starts, if it was raised. */
  readonly raisedRevision?: number;
  /** The newest revision that the sources have. */
  readonly lastRevision: number;
  /** The oldest readable revision of the result; 0 if all are. */
  readonly compactRevision: number;
  readonly keys: KeyAccount;
  /**
   * Up to the revision of the result, those whose changes are unreadable. Keys that were last written in them are lost.
   */
  readonly lostRevisions: readonly RevisionRange[];
  /** True if the cluster can have had later revisions than the sources still show. */
  readonly isEndLost: boolean;
  readonly lostEnd: LostEnd | undefined;
  /** The last revision before a request whose outcome nothing confirms, or which clients contradict. */
  readonly unprovenAfter: number | undefined;
  /** The keys of which two files have different changes. */
  readonly disputed: KeyList;
  /** The first revision at which a database contradicts the log beside it. */
  readonly contradiction: number | undefined;
  readonly databases: readonly DatabaseAccount[];
  readonly log: LogAccount | undefined;
  /** About how many bytes the result has. */
  readonly bytes: number;
  /** The SHA-256 digest of the result, if it was written. */
  readonly digest: string | undefined;
}

/** Returns true if the sources disagree, or can be of different clusters. */
export function isDisputed({ disputed, areUsersDisputed, contradiction, databases }: RebuildAccount): boolean {
  return (
    disputed.count > 0 ||
    areUsersDisputed ||
    contradiction !== undefined ||
    databases.some(({ isUnrelated }) => isUnrelated)
  );
}

/** Returns true if the result is exactly what the cluster had at its revision, as far as the sources can show. */
export function isRebuildCertain(account: RebuildAccount): boolean {
  const { keys, log } = account;
  const doubts = [
    keys.total === 0,
    keys.total - keys.certain,
    account.unprovenAfter !== undefined,
    account.areLeasesUnproven,
    keys.estimated.count,
    keys.withheld.count,
    keys.lost.count,
    account.lostRevisions.length,
    account.isEndLost,
    isDisputed(account),
    account.assumedLeases,
    account.usersFrom,
    account.usersWithoutPassword.length,
    log?.missingEntries,
    log?.uncommitted.requests && !log.isRestUnacknowledged,
    log?.isOfRemovedMember,
    log?.origin !== undefined,
  ];
  return !doubts.some(Boolean);
}

export function listLeftOutParts({ parts }: Pick<BackupChain, 'parts'>): readonly ChainPart[] {
  return parts.filter(({ leftOut }) => leftOut !== undefined);
}
