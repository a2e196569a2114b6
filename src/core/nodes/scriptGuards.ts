/** Shell commands that end a script on a node unless a condition holds. */
import { shellWord } from '../base/shellQuoting';

/** Seconds. A member with a database of 8 GiB needs minutes to open it, and longer to receive it. */
export const maxWaitSeconds = { brief: 60, start: 300, transfer: 900 } as const;

/** Returns a command that ends the script with a message unless a condition holds. */
export function requireCondition(condition: string, message: string): string {
  return `${condition} ||\n  fail ${shellWord(message)}`;
}

/**
 * Returns a command that repeats a condition until it holds, and ends the script with a message after some seconds.
 * @param watch Runs after each attempt, and can end the script early.
 */
export function waitUntil(seconds: number, condition: string, message: string, watch?: string): string {
  return `within ${seconds} && until ${condition}\n  do ${watch ? `${watch}\n  ` : ''}pause ${shellWord(message)}; done`;
}

/** Returns true if a flag and its value can be put into an expression of sed as they are. */
export function isSimpleFlag([name, value]: readonly [string, string | null]): boolean {
  return /^[\w-]+$/.test(name) && (value === null || /^[\w.:/=,[\]-]+$/.test(value));
}

/** Returns a command that ends the script unless root can safely run a program. */
export function requireTrusted(program: string): string {
  return requireCondition(`is_trusted ${program}`, `${program} is missing, or a user other than root can replace it.`);
}

/** Bytes. etcd allocates the current and the next file of its write-ahead log in advance, and needs room to grow. */
const logBytes = 192 * 1024 ** 2;

/** Returns the free bytes that a member requires to start with a database of this size. */
export function requiredFreeBytes(databaseBytes: number): number {
  return databaseBytes + logBytes;
}

/**
 * Returns the commands that check that a file leaves etcd enough room. Only `df -Pk` is the same in GNU, uutils and
 * BusyBox.
 * @param folder Quoted. If it does not exist yet, the nearest folder above it is measured.
 */
export function checkFreeSpace(folder: string, bytes: number): readonly string[] {
  const mebibytes = Math.ceil(requiredFreeBytes(bytes) / 1024 ** 2);
  return [
    `place=${folder}`,
    'until [ -e "$place" ]; do place=$(dirname "$place"); done',
    `free=$(df -Pk "$place" | awk 'NR == 2 && $4 ~ /^[0-9]+$/ { print int($4 / 1024) }')`,
    `[ -n "$free" ] ||\n  fail "The free space of $place could not be measured."`,
    `[ "$free" -ge ${mebibytes} ] ||\n  fail ${folder}" requires ${mebibytes} MiB of free space, and has $free MiB."`,
  ];
}

/** The guards of a repair cannot do without these: see `ownership.ts`, and the locks of the node and of etcd. */
export const guardTools = ['namei', 'flock', 'timeout'] as const;

/** Returns a command that ends the script unless some programs are installed. */
export function requirePrograms(programs: readonly string[]): string {
  return `for tool in ${programs.join(' ')}; do command -v $tool >/dev/null || fail "$tool is not installed."; done`;
}
