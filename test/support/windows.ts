/** How tests differ on Windows. */
import type { Context } from 'mocha';
import { skip } from './skip';

/**
 * The permissions of a file that only its owner can access. Windows reports these for each file that can be written.
 */
export const privateFileMode = process.platform === 'win32' ? 0o666 : 0o600;

export const noUnixSockets = 'Node.js has no Unix sockets on Windows';

/** Skips a test or a suite as {@link skip} does, but only on Windows. */
export function skipOnWindows(context: Context, reason: string): void {
  if (process.platform === 'win32') {
    skip(context, reason);
  }
}

/** Returns what a function that prints commands returns on Windows. */
export function printedOnWindows<T>(print: () => T): T {
  const { platform, env } = process;
  Object.defineProperty(process, 'platform', { value: 'win32' });
  process.env = { ...env, SHELL: undefined };
  try {
    return print();
  } finally {
    Object.defineProperty(process, 'platform', { value: platform });
    process.env = env;
  }
}
