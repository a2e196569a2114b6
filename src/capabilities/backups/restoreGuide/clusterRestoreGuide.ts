/** The facts that a restore plan is printed from. */

import type { System } from '#core/nodes/nodeSetup';
import type { BackupChain } from '#core/snapshot/backupParts';
import type { SnapshotDescription, SnapshotMember, SnapshotStatus } from '#core/snapshot/snapshotDescription';

/** The cluster that the snapshot is to replace. */
export interface DamagedCluster {
  readonly name: string;
  /** The highest revision that a member reported. */
  readonly revision: bigint;
  readonly hasQuorum: boolean;
  /** True if a member has the CORRUPT alarm. */
  readonly hasDifferentData?: boolean;
  /** True if the snapshot is of a different Kubernetes cluster. */
  readonly isOther: boolean;
  /** True if the cluster did not answer the reads that would show that. */
  readonly isUncompared?: boolean;
  /** What the snapshot needs and its API servers are not shown to accept, as sentences. */
  readonly unprovenKeys?: string | undefined;
  /** True if the cluster did not answer the reads that would show that. */
  readonly areKeysUncompared?: boolean;
  /** Undefined if no member has returned the list. The members in the snapshot are used then. */
  readonly members: readonly SnapshotMember[] | undefined;
  /** The oldest minor release of etcd that a member runs, such as `3.6`. */
  readonly release?: string | undefined;
}

export interface ClusterRestoreGuide {
  readonly system: System;
  /** The same on all machines. Defaults to that of the system. */
  readonly dataDirectory?: string | undefined;
  /** The names of the members that are left out. */
  readonly gone?: readonly string[] | undefined;
  /** Absent if no member answers any more. */
  readonly cluster?: DamagedCluster;
  /** Milliseconds since 1970. */
  readonly madeAt: number;
  /** Where the snapshot or the data directory is, on this machine. */
  readonly folder: string;
  readonly fileName: string;
  /** Its path, and those of the files that complete it. */
  readonly sources: readonly string[];
  /** False for an archive, a compressed file and a data directory. */
  readonly isPlainFile: boolean;
  /** Of a data directory, only what the snapshot will have that is rebuilt from it. */
  readonly description: SnapshotDescription | RebuiltDescription;
  /** Why a backup cannot be restored, as sentences. */
  readonly fault?: string | undefined;
  /** Only for a store of incremental backups. */
  readonly chain?: BackupChain | undefined;
  /** Only for a data directory. */
  readonly isCertain?: boolean;
  readonly isOfKine?: boolean;
  readonly hasKubernetes: boolean;
  /** True if the system is k3s or RKE2, but the snapshot lacks the key in which they keep their certificates. */
  readonly lacksBootstrapData?: boolean;
  /** The keys with which values are encrypted; undefined if the values could not be read. */
  readonly keyNames: readonly string[] | undefined;
  /** Those among them that the given EncryptionConfiguration lacks. */
  readonly missingKeys?: readonly string[];
  /** See `describePlaintextNeed`. */
  readonly plaintextNeed?: string | undefined;
}

type RebuiltDescription = Pick<
  SnapshotDescription,
  'members' | 'isAuthEnabled' | 'digest' | 'alarms' | 'storageVersion' | 'downgradeTarget'
> & { readonly status: Pick<SnapshotStatus, 'revision' | 'totalSize'> };
