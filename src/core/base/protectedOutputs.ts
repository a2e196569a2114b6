/**
 * Keeps a command from replacing a file that it has opened. Its arguments do not name all of them: a database has a
 * `-wal` file beside it.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import type { Stats } from 'node:fs';

/** For each existing output of the running command, whether it has been opened. */
const outputs = new AsyncLocalStorage<Map<string, boolean>>();

const identify = ({ dev, ino }: Stats) => `${dev} ${ino}`;

/** Runs a command that can call {@link declareOutput}. */
export function withProtectedOutputs<Result>(command: () => Result): Result {
  return outputs.run(new Map(), command);
}

export function declareOutput(file: Stats): void {
  outputs.getStore()?.set(identify(file), false);
}

export function isOpenedOutput(file: Stats): boolean {
  return outputs.getStore()?.get(identify(file)) === true;
}

/** Records that the running command has opened a file, in case that file is also one of its outputs. */
export function recordOpened(file: Stats): void {
  const declared = outputs.getStore();
  if (declared?.has(identify(file))) {
    declared.set(identify(file), true);
  }
}
