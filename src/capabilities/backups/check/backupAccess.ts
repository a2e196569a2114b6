/** What a check of backups reads, and what it finds. */

import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { BackupFile } from '#core/snapshot/backupRows';
import type { ClusterSource } from '../../source';

export interface BackupCheck {
  readonly id:
    | 'newest'
    | 'age'
    | 'integrity'
    | 'cluster'
    | 'size'
    | 'release'
    | 'alarms'
    | 'encryption'
    | 'pki'
    | 'drill';
  /** `bad` makes the backup too old or unusable. */
  readonly level: 'good' | 'warning' | 'bad' | 'unknown';
  readonly sentence: string;
  /** Only for `unknown`: true if the check has run and found no problem, but could not cover everything. */
  readonly isPartial?: boolean;
  /** Only for `unknown`: true if the backup does not pass without this check. */
  readonly isRequired?: boolean;
}

export type Judgment = Omit<BackupCheck, 'id'>;

/** What a backup is compared with. */
export interface Expectations {
  /** Or why it cannot be reached, as a sentence. */
  readonly cluster?: ClusterSource | string | undefined;
  /** The path of an EncryptionConfiguration, or of what `readConfiguration` takes instead. */
  readonly keyFile?: string | undefined;
  /** The location of the saved keys of kubeadm. */
  readonly pki?: string | undefined;
  /** Present to restore it on trial, with the login for a backup that requires one. */
  readonly drill?: DrillLogin | undefined;
  /** True if the name of the file does not show that it is recent. */
  readonly needsTime?: boolean;
}

export interface DrillLogin {
  readonly username?: string | undefined;
  readonly password?: string | undefined;
}

export interface Examination {
  /** The age is among them only if the content has no time, and the cluster has not changed since. */
  readonly checks: readonly BackupCheck[];
  /** By its content, in milliseconds since 1970. */
  readonly time?: number | undefined;
}

/**
 * A location is a path, `HOST:PATH` for ssh, or `-` for the pipe. All methods throw `EtcdscopeError`, also `cancelled`.
 */
export interface BackupStorage {
  /** Returns a file, or the newest files in a folder and its subfolders, and how many more there are. */
  list(
    location: string,
    signal: AbortSignal,
  ): Promise<{ readonly files: readonly BackupFile[]; readonly omitted: number }>;
  /** Reads a small file into memory. */
  read(location: string, maxBytes: number, signal: AbortSignal): Promise<Buffer>;
}

export interface BackupAccess extends BackupStorage {
  /** Reads a whole backup: see `examineBackup`. */
  examine(location: string, expected: Expectations, signal: AbortSignal): Promise<Examination>;
}

/** The backups that a user has named. Without locations, the records of the cluster are used. */
export interface BackupSource extends Pick<Expectations, 'cluster' | 'keyFile'> {
  readonly locations: readonly string[];
  readonly access: BackupAccess;
  /** Its settings are the defaults of the options. */
  readonly connection?: ConnectionConfiguration | undefined;
  readonly login?: DrillLogin;
}
