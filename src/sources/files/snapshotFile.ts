import { Limiter } from '../../core/base/limiter';
import type { SnapshotStore } from '../../core/snapshot';

/**
 * What happened to a file after it was opened. `shorter` and `written` are changes of its content. `replaced` and
 * `deleted` affect only its name: the original file can still be read as long as it stays open.
 */
export type FileChange = 'written' | 'shorter' | 'replaced' | 'deleted';

/** An open snapshot file. */
export interface OpenedSnapshot {
  readonly store: SnapshotStore;
  /**
   * The path of the database. If the snapshot is compressed, this is the unpacked copy, which is deleted when the
   * snapshot is closed.
   */
  readonly databasePath: string;
  /** Absent as long as the file has not changed. */
  readonly change: FileChange | undefined;
  /** Absent if the file is intact, and until the check in the background has finished. */
  readonly corruption: Corruption | undefined;
}

/**
 * Why a file differs from what the server saved, although its keys can be read: `cutOff` if it ends before its database
 * does, `wrongDigest` if its content does not match the SHA-256 digest at its end, `extended` if something was
 * appended.
 */
export type Corruption = 'cutOff' | 'wrongDigest' | 'extended';

/** Each check reads a whole file, so several files are checked one after the other. */
const limiter = new Limiter(1);

/**
 * Checks an open snapshot in the background. Returns undefined for an intact file, and for a file without a digest,
 * such as a copy from a data directory.
 * @param signal abort it and wait for the result before you close the store, because the file is being read until then.
 * @throws EtcdscopeError `cancelled`, `snapshot.changed`, `snapshot.unreadable`.
 */
export async function findCorruption(store: SnapshotStore, signal: AbortSignal): Promise<Corruption | undefined> {
  if (store.isCutOff) {
    return 'cutOff';
  }
  const { digest, extraBytes } = await limiter.run(() => store.checkDigest({ signal }), signal);
  // A separate warning reports files that are written to while they are open.
  const corruption = digest === 'wrong' ? 'wrongDigest' : extraBytes > 0 ? 'extended' : undefined;
  return corruption && !(await store.hasChanged()) ? corruption : undefined;
}
