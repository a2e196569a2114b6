import type { Corruption } from '#capabilities/source';
import { Limiter } from '#core/base/concurrency';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';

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
  const isCorrupted = digest === 'wrong' || extraBytes > 0;
  // A separate warning reports files that are written to while they are open.
  if (!isCorrupted || (await store.hasChanged())) {
    return undefined;
  }
  return digest === 'wrong' ? 'wrongDigest' : 'extended';
}
