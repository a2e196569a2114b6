import type { SnapshotDescription } from '../snapshotDescription';

/** `afterGap` is intact as far as is known, but does not continue the parts that were used. */
export type OmissionReason = 'corrupted' | 'unreadable' | 'afterGap';

export interface ChainPart {
  readonly path: string;
  /** Absent if it was used. */
  readonly leftOut?: OmissionReason;
}

/** What has become of the parts of a backup. */
export interface BackupChain {
  /** In order. */
  readonly parts: readonly ChainPart[];
  /** The full backup that was used; undefined if there is none. */
  readonly base: SnapshotDescription | undefined;
  /** The last revision of the parts that were used, and the number of keys that exist then. */
  readonly revision: bigint;
  readonly keys: number;
  /** When that revision was written, in milliseconds since 1970; undefined if no incremental backup records it. */
  readonly time: number | undefined;
  /** The revisions that no file has, if later parts are left out for that. */
  readonly missing: { readonly from: bigint; readonly to: bigint } | undefined;
}

export function listLeftOut({ parts }: Pick<BackupChain, 'parts'>): readonly ChainPart[] {
  return parts.filter(({ leftOut }) => leftOut !== undefined);
}
