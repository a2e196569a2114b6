import type { SnapshotDescription } from '../snapshotDescription';
import type { ChainPart, UsedParts } from './backupParts';

/** What has become of the parts of a backup. */
export interface BackupChain extends UsedParts {
  /** The full backup that was used; undefined if there is none. */
  readonly base: SnapshotDescription | undefined;
}

export function listLeftOut({ parts }: Pick<BackupChain, 'parts'>): readonly ChainPart[] {
  return parts.filter(({ leftOut }) => leftOut !== undefined);
}
