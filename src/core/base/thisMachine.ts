/** The programs, the shell and the loopback addresses of this machine. */

import { constants } from 'node:fs';
import { delimiter, isAbsolute, join } from 'node:path';
import { canAccess } from './regularFile';

/** Returns the folders on the PATH, except relative ones, which depend on the current folder. */
export function foldersOnPath(): readonly string[] {
  return (process.env.PATH ?? '').split(delimiter).filter(isAbsolute);
}

/**
 * Returns the path of the first program that has one of the names and is in one of the folders; undefined if there is
 * none.
 */
export async function findProgram(names: readonly string[], folders: readonly string[]): Promise<string | undefined> {
  for (const path of folders.flatMap(folder => names.map(name => join(folder, name)))) {
    if (await canAccess(path, constants.X_OK)) {
      return path;
    }
  }
  return undefined;
}

// The shell into which the user pastes a command that runs on this machine. Commands for a node are always for a POSIX
// shell.

/**
 * Returns true on Windows, except in Git Bash and Cygwin. Commands must then work in Windows PowerShell 5.1, which
 * every Windows has.
 */
export function usesPowerShell(): boolean {
  return process.platform === 'win32' && !process.env.SHELL;
}

/**
 * Returns a command whose `|` and `>` pass bytes on unchanged. PowerShell before 7.4 converts them as text
 * (about_Redirection), so cmd runs the command there.
 * @param command Without double quotes and `%`. Single quotes reach its programs, because cmd does not remove them.
 */
export function keepingBytes(command: string): string {
  return usesPowerShell() ? `cmd /c "${command.replaceAll('$', '`$')}"` : command;
}

/** RFC 6761 (6.3), RFC 1122 (3.2.1.3), RFC 4291 (2.5.3), and IPv4-mapped IPv6 addresses. */
const loopback = /^(localhost|.*\.localhost|127(\.\d{1,3}){3}|\[::1\]|\[::ffff:7f[\da-f]{2}:[\da-f]{1,4}\])$/;

/**
 * Returns true if a host, without brackets, is this machine, in any spelling: system resolvers also accept `127.1`,
 * `2130706433` and `0x7f000001` for 127.0.0.1 (inet_aton), and an IPv6 address has many forms.
 */
export function isLoopback(host: string): boolean {
  return loopback.test(canonicalHost(host));
}

/** Returns true for `0.0.0.0` and `::`, which do not identify a machine. A connection to them reaches this machine. */
export function isUnspecified(host: string): boolean {
  return ['0.0.0.0', '[::]', '[::ffff:0:0]'].includes(canonicalHost(host));
}

export function isLoopbackUrl(url: string): boolean {
  const authority = /^https?:\/\/([^/?#]*)/i.exec(url)?.[1] ?? '';
  const host = authority.replace(/:\d*$/, '').replace(/^\[|\]$/g, '');
  return isLoopback(host);
}

/**
 * Returns the loopback URLs that occur more than once. If members advertise them, each member means its own machine.
 */
export function findRepeatedLoopback(urls: readonly string[]): ReadonlySet<string> {
  const seen = new Set<string>();
  const repeated = new Set<string>();
  for (const url of urls) {
    if (seen.has(url) && isLoopbackUrl(url)) {
      repeated.add(url);
    }
    seen.add(url);
  }
  return repeated;
}

/** Returns true if data that is sent to the URL crosses a network without TLS. */
export function isUnencrypted(url: string): boolean {
  return /^http:/i.test(url) && !isLoopbackUrl(url);
}

/**
 * Returns the host in the canonical form of the URL Standard, with brackets for IPv6. An invalid host is only converted
 * to lowercase.
 */
function canonicalHost(host: string): string {
  const url = `http://${host.includes(':') ? `[${host}]` : host}`;
  return (URL.canParse(url) ? new URL(url).hostname : host.toLowerCase()).replace(/\.$/, '');
}
