import { watchFile as pollFile, type Stats, unwatchFile } from 'node:fs';
import type { Disposable } from '#core/base/disposable';
import { fullPath } from '#core/base/regularFile';

/** Milliseconds between two checks. A window follows only a few files. */
const interval = 500;

/**
 * Reports the creation, change and removal of a file. It polls, because VS Code's watcher is not reliable inside a
 * workspace: on Linux, VS Code 1.139 never reported changes of 10 of 40 files whose folders were created in one step,
 * as by a checkout.
 * @param path Absolute, or beginning with `~/`.
 */
export function watchFile(path: string, changed: () => void): Disposable {
  const file = fullPath(path);
  const listener = (current: Stats, previous: Stats) => {
    // Node.js also calls this once for a file that is missing from the start.
    if (current.nlink > 0 || previous.nlink > 0) {
      changed();
    }
  };
  pollFile(file, { interval, persistent: false }, listener);
  return { dispose: () => unwatchFile(file, listener) };
}
