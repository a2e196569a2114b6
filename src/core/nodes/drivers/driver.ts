/**
 * A driver writes the commands of one distribution. They run as root in sh, bash and zsh, with GNU's tools. A step can
 * be repeated after it was interrupted, and it deletes only files that it has created itself.
 *
 * `nodeScript.ts` chains the commands, and defines `$run`, `$work`, `$data`, `fail`, `within`, `pause` and the
 * functions of `ownership.ts` for them. `"$@"` are the files of a unit. Whatever changes the data directory runs with
 * `as_owner`.
 */

import { shellWord } from '../../base/shellWord';
import type { NodeSetup } from '../nodeSetup';
import type { NodeStep, StepKind } from '../nodeStep';

export type Commands = readonly string[];

/** A step without an entry, or with the result undefined, is left to a person. */
export type Driver = {
  readonly [Kind in StepKind]?: (step: NodeStep<Kind>, run: string) => Commands | undefined;
};

/** What etcdscope keeps on a node is below this folder, which only root can read. */
export const nodeFolder = '/var/lib/etcdscope';

export function findWorkFolder({ name }: NodeSetup, run: string): string {
  return `${nodeFolder}/${run}-${name
    .toLowerCase()
    .replaceAll(/[^\w.-]/g, '_')
    .slice(0, 100)}`;
}

export const snapshotFile = '"$work/snapshot.db"';

/** Seconds. A member with a database of 8 GiB needs minutes to open it, and longer to receive it. */
export const patience = { brief: 60, start: 300, transfer: 900 } as const;

/** Returns a command that ends the script with a message unless a condition holds. */
export function check(condition: string, message: string): string {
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
  return check(`is_trusted ${program}`, `${program} is missing, or a user other than root can replace it.`);
}
