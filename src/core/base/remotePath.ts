/** Paths of files that are on a different machine, or on the standard input. */

/** The name of the standard input among paths. */
export const stdinPath = '-';

export interface RemotePath {
  /** `[user@]host[:port]`, as for `--ssh`. */
  readonly host: string;
  /** Absolute, or beginning with `~/`. */
  readonly path: string;
}

/**
 * Parses `HOST:/PATH`, as scp writes it. Returns undefined for a URL, and for a path on this machine, also one with a
 * drive letter.
 */
export function parseRemotePath(location: string): RemotePath | undefined {
  const [, host, path] = /^([\w[][\w.@:[\]-]+):(~?\/(?!\/).*)$/s.exec(location) ?? [];
  return host && path ? { host, path } : undefined;
}

/** Returns true if a file must be copied before it can be opened. */
export function isRemoteOrPipe(location: string): boolean {
  return location === stdinPath || parseRemotePath(location) !== undefined;
}
