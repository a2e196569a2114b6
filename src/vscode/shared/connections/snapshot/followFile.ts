import { stat } from 'node:fs/promises';
import type { FileChange } from '#capabilities/source';
import { type Disposable, toDisposable } from '#core/base/disposable';
import { hasCode } from '#core/base/errors';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';

/** Milliseconds between two checks of an open file. Each check takes a few system calls. */
const interval = 3000;

export interface FileFollower {
  /** Called once, with the first change. From then on, the file differs from the one that was opened. */
  changed(change: FileChange): void;
  logProblem(error: unknown): void;
}

/**
 * Checks regularly whether a file has changed since it was opened, because there is no notification when a server on
 * the same machine writes to it.
 */
export async function followFile(store: SnapshotStore, path: string, follower: FileFollower): Promise<Disposable> {
  const opened = await stat(path);
  let isLooking = false;
  const look = async (): Promise<void> => {
    const change = await prepareChange(store, path, opened);
    if (change) {
      clearInterval(timer);
      follower.changed(change);
    }
  };
  const timer = setInterval(() => {
    if (isLooking) {
      return;
    }
    isLooking = true;
    look()
      .catch((error: unknown) => {
        clearInterval(timer);
        if (!hasCode(error, 'snapshot.closed')) {
          follower.logProblem(error);
        }
      })
      .finally(() => {
        isLooking = false;
      });
  }, interval);
  timer.unref();
  return toDisposable(() => clearInterval(timer));
}

async function prepareChange(
  store: SnapshotStore,
  path: string,
  opened: { readonly ino: number; readonly dev: number },
): Promise<FileChange | undefined> {
  const now = await stat(path).catch(() => undefined);
  if (!now) {
    return 'deleted';
  }
  if (now.ino !== opened.ino || now.dev !== opened.dev) {
    return 'replaced';
  }
  if (now.size < store.fileSize) {
    return 'shorter';
  }
  return (await store.hasChanged()) ? 'written' : undefined;
}
