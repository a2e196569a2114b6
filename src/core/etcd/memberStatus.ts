/** What members report: their status, the member list, the hash of their keys and their HTTP answers. */

import type { CertificateDetails } from './certificates';
import type { ResponseHeader } from './internal/header';

/** What a member reports about itself (`StatusResponse` in rpc.proto). */
export interface MemberStatus {
  readonly header: ResponseHeader;
  /** The version of the server, for example 3.5.30. */
  readonly version: string;
  /** The size of the database file, in bytes. */
  readonly databaseSize: bigint;
  /** The part of the database file that is in use, in bytes. */
  readonly databaseSizeInUse: bigint;
  /** The member id of the leader, as reported by this member; 0n for none. */
  readonly leader: bigint;
  readonly raftIndex: bigint;
  readonly raftTerm: bigint;
  readonly raftAppliedIndex: bigint;
  readonly isLearner: boolean;
  /** Problems that the member reports about itself, such as an alarm. */
  readonly errors: readonly string[];
  /** Since etcd 3.6. */
  readonly storageVersion?: string;
  /** In bytes. Since etcd 3.6. */
  readonly databaseQuota?: bigint;
  /** Since etcd 3.6. Absent if no downgrade was requested. */
  readonly downgrade?: DowngradeInfo;
}

/** The state of a downgrade of the cluster (`DowngradeInfo` in rpc.proto). */
export interface DowngradeInfo {
  readonly isEnabled: boolean;
  /** For example 3.5.0; empty for none. */
  readonly targetVersion: string;
}

/** An entry of the member list (`Member` in rpc.proto). */
export interface ClusterMember {
  readonly id: bigint;
  /** Empty until the member has started for the first time. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
}

/** The member list (`MemberListResponse` in rpc.proto). */
export interface Members {
  readonly header: ResponseHeader;
  readonly members: readonly ClusterMember[];
}

/** The hash of a member's keys and their history up to a revision (`HashKVResponse` in rpc.proto). */
export interface KeyspaceHash {
  readonly header: ResponseHeader;
  /** A 32-bit CRC-32C. */
  readonly hash: number;
  /** The hash begins after this revision. Only hashes with the same one can be compared. */
  readonly compactRevision: bigint;
}

/** The HTTP response of a member, with its timing and the server certificate. */
export interface HttpAnswer {
  readonly status: number;
  readonly body: Buffer;
  /** The Date header in milliseconds since 1970, in whole seconds; absent if there is none. */
  readonly date?: number;
  /**
   * The local time in milliseconds since 1970, before the request was sent and after the response headers were
   * received.
   */
  readonly sentAt: number;
  /** Milliseconds since 1970. */
  readonly answeredAt: number;
  /** Absent without TLS. */
  readonly certificate?: CertificateDetails;
}
