/**
 * Writes etcdctl commands for one key. A key with quotes must not become several arguments: `etcdctl del` also takes
 * the end of a range. PowerShell before 7.3 passes quotes to programs without escaping them (about_Parsing, "Passing
 * arguments that contain quote characters"). So arguments are only used for what the shell passes on unchanged.
 * Everything else goes through the standard input of `etcdctl txn`.
 */

import { win32 } from 'node:path';
import { textFromBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { visibleText } from '#core/base/visibleText';
import { etcdctlStart, type ReachedBy } from '#report/etcdctlCommand';

/** `bash` includes zsh. `posix` is any other shell with `printf`, such as fish. */
export type Shell = 'bash' | 'posix' | 'powershell' | 'other';

export interface KeyCommand {
  readonly verb: 'get' | 'watch' | 'put' | 'del';
  /** Or a prefix. */
  readonly key: Uint8Array;
  readonly isPrefix?: boolean;
  /** What `put` writes. Without it, `put` reads a file. */
  readonly value?: Uint8Array;
}

const hyphen = 0x2d;

/** Returns the kind of a shell. @param path that of its program, on any system. */
export function shellOf(path: string): Shell {
  const name = win32.basename(path.toLowerCase(), '.exe');
  if (/^(?:pwsh|powershell)/.test(name)) {
    return 'powershell';
  }
  if (name === 'bash' || name === 'zsh') {
    return 'bash';
  }
  return ['sh', 'dash', 'ash', 'ksh', 'fish'].includes(name) ? 'posix' : 'other';
}

function isPosix(shell: Shell): boolean {
  return shell === 'bash' || shell === 'posix';
}

/**
 * Returns what must come before a command with a key. On Windows, POSIX shells replace an argument like `/registry`
 * with a path (msys2.org, "Filesystem Paths").
 */
export function withoutPathConversion(shell: Shell, isWindows = process.platform === 'win32'): string {
  return isWindows && isPosix(shell) ? "MSYS2_ARG_CONV_EXCL='*' " : '';
}

/** Returns a command for a shell. Undefined if none is certain to do exactly this. */
export function etcdctlForKey(
  command: KeyCommand,
  connection: ReachedBy,
  shell: Shell,
  isWindows = process.platform === 'win32',
): string | undefined {
  const { verb, key, value } = command;
  const hasPrintf = isPosix(shell);
  const etcdctl = `${withoutPathConversion(shell, isWindows)}${etcdctlStart(connection)}`;
  const words = argumentsOf(command, shell);
  const isFromFile = verb === 'put' && !value;
  if (words !== undefined && !isFromFile) {
    return `${etcdctl} ${words}`;
  }
  // For a user, etcdctl reads the password from its standard input, and would send the first line of anything else to
  // the server.
  if (verb === 'watch' || connection.username !== undefined) {
    return undefined;
  }
  if (isFromFile) {
    return words !== undefined && hasPrintf ? `${etcdctl} ${words} < FILE` : undefined;
  }
  // An empty line each ends the conditions, the requests, and the requests for unmet conditions.
  const operands = presentItems([key, value]).map(transactionWord);
  const lines = ["''", `'${requestOf(command)} -- ${operands.join(' ')}'`, "''", "''"];
  if (hasPrintf) {
    return `printf '%s\\n' ${lines.join(' ')} | ${etcdctl} txn`;
  }
  return shell === 'powershell' ? `${lines.join(', ')} | ${etcdctl} txn` : undefined;
}

function requestOf({ verb, isPrefix }: KeyCommand): string {
  return `${verb}${isPrefix ? ' --prefix' : ''}`;
}

/** Returns the request as arguments; undefined if the shell might pass on others. */
function argumentsOf(command: KeyCommand, shell: Shell): string | undefined {
  const { verb, key, value } = command;
  const inBash = (bytes: Uint8Array, special: RegExp) => (shell === 'bash' ? bashWord(bytes, special) : undefined);
  // Double quotes in a key are always escaped, because somebody could paste the command into PowerShell.
  const words = [commonWord(key) ?? inBash(key, /['‘’‚‛"&|<>^]/)];
  if (value) {
    words.push(commonWord(value) ?? inBash(value, /['‘’‚‛]/));
  }
  const hasHyphen = [key, value].some(bytes => bytes?.[0] === hyphen);
  // `watch` runs what follows `--` as a command.
  return words.includes(undefined) || (hasHyphen && verb === 'watch')
    ? undefined
    : presentItems([requestOf(command), hasHyphen && '--', ...words]).join(' ');
}

/** Returns text as an argument that is the same in every shell, and also if `etcdctl` is a batch file. */
function commonWord(bytes: Uint8Array): string | undefined {
  const text = textFromBytes(bytes) ?? '';
  if (/^[A-Za-z/][\w@+=:./-]*$/.test(text)) {
    return text;
  }
  return /^[\w/.][\w @+=:,./-]*$/.test(text) ? `"${text}"` : undefined;
}

/** Returns bytes as an argument for bash and zsh, readable if nothing in it has to be escaped. */
function bashWord(bytes: Uint8Array, special: RegExp): string | undefined {
  const text = textFromBytes(bytes);
  if (text !== undefined && visibleText(text) === text && !special.test(text)) {
    return `'${text}'`;
  }
  // No shell can pass a zero byte.
  return bytes.includes(0) ? undefined : `$'${escaped(bytes, byte => `\\${byte.toString(8).padStart(3, '0')}`)}'`;
}

/**
 * Returns bytes as a Go string, as etcdctl reads it (`argify` in etcdctl/ctlv3/command/util.go), without characters
 * that a shell obeys.
 */
function transactionWord(bytes: Uint8Array): string {
  return `"${escaped(bytes, byte => `\\x${byte.toString(16).padStart(2, '0')}`)}"`;
}

function escaped(bytes: Uint8Array, spell: (byte: number) => string): string {
  return Array.from(bytes, byte => {
    const character = String.fromCharCode(byte);
    return /[\w @+=:,./{}[\]-]/.test(character) ? character : spell(byte);
  }).join('');
}
