/** What a snapshot file contains. */

import { minorReleaseOf } from '../base/version';
import type { DamageReport } from './damageReport';
import type { DigestCheck } from './internal/checkDigest';

/** An entry of the `members` bucket. */
export interface SnapshotMember {
  readonly id: bigint;
  readonly name?: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
}

/** An entry of the `lease` bucket. */
export interface SnapshotLease {
  readonly id: bigint;
  /** Seconds, as originally granted. */
  readonly timeToLive: bigint;
  /** Seconds at the last checkpoint; 0n if there was none. */
  readonly remaining: bigint;
}

/** An entry of the `alarm` bucket. */
export interface SnapshotAlarm {
  readonly memberId: bigint;
  /** NOSPACE, CORRUPT, or the number of an alarm from a newer release. */
  readonly alarm: string;
}

/** The state of the cluster that a database file records in addition to the keys. */
export interface SnapshotFacts {
  readonly clusterVersion?: string;
  /** The target version of a downgrade in progress. */
  readonly downgradeTarget?: string;
  /** Since 3.6. */
  readonly storageVersion?: string;
  readonly consistentIndex?: bigint;
  readonly term?: bigint;
  /** The Raft configuration as a JSON string. */
  readonly confState?: string;
  readonly scheduledCompactRevision?: bigint;
  readonly finishedCompactRevision?: bigint;
  readonly members: readonly SnapshotMember[];
  readonly removedMembers: readonly bigint[];
  readonly leases: readonly SnapshotLease[];
  readonly alarms: readonly SnapshotAlarm[];
  readonly isAuthEnabled: boolean;
  readonly authRevision?: bigint;
  readonly users: readonly string[];
  readonly roles: readonly string[];
}

/** Returns the minor release that has last written a database, such as `3.5`. An older one refuses it. */
export function findDatabaseRelease({
  storageVersion,
  clusterVersion,
}: Pick<SnapshotFacts, 'storageVersion' | 'clusterVersion'>): string | undefined {
  return minorReleaseOf(storageVersion ?? clusterVersion);
}

/** Compares two results of {@link findDatabaseRelease}. */
export function isOlderRelease(release: string, other: string): boolean {
  return release.localeCompare(other, 'en', { numeric: true }) < 0;
}

/** The values that `etcdutl snapshot status` of etcd 3.6 prints, and the number of keys that a member reports. */
export interface SnapshotStatus {
  /** CRC-32C over all buckets. */
  readonly hash: number;
  /** The main part of the last revision. */
  readonly revision: bigint;
  /** The number of existing keys. Releases before 3.6 count the entries of all buckets instead. */
  readonly totalKey: number;
  /** The same, without the entry that a restore with `--bump-revision` adds. It stays in all later snapshots. */
  readonly keys: number;
  /** The size of the database in bytes, excluding its digest. */
  readonly totalSize: number;
  /** The storage version; empty before 3.6. */
  readonly version: string;
}

/** A bbolt bucket, with the number of its entries. */
export interface SnapshotBucket {
  readonly name: string;
  readonly entries: number;
  /** The size of its pages in bytes; 0 for a bucket that is stored inline in the list of buckets. */
  readonly bytes: number;
}

/** The metadata, bbolt layout and integrity of a snapshot. `pages` and `freePages` are numbers of pages. */
export interface SnapshotDescription extends SnapshotFacts, DigestCheck {
  /** If the file is corrupted, covers only the readable parts. */
  readonly status: SnapshotStatus;
  /** Bytes. */
  readonly fileSize: number;
  /** Bytes. */
  readonly pageSize: number;
  readonly pages: number;
  readonly freePages: number;
  /** 1 if one of the two meta pages is invalid, for example after a crash. */
  readonly validMetaPages: 1 | 2;
  readonly buckets: readonly SnapshotBucket[];
  /**
   * The buckets of etcd that are missing, or have a record that etcd does not write. `etcdutl snapshot status` does not
   * notice that.
   */
  readonly invalidBuckets: readonly string[];
  readonly damage: DamageReport;
}

/** `absent`: there is none. `corrupted`: it can have had transactions that SQLite has not read. */
export type WalFileState = 'absent' | 'read' | 'corrupted';

export interface KineOrigin {
  /** True if rows can be missing or wrong. What was readable before the first fault is there. */
  readonly isCorrupted: boolean;
  /** It has the newest writes while kine runs, and after a crash. */
  readonly walFile: WalFileState;
}
