/**
 * A driver writes the commands of one distribution. They run as root in sh, bash and zsh, with the tools of GNU,
 * uutils or BusyBox; the step `checkTools` names what they cannot do without. A step can be repeated after it was
 * interrupted, and it deletes only files that it has created itself.
 *
 * `nodeScript.ts` chains the commands, and defines `$run`, `$work`, `$data`, `fail`, `within`, `pause` and the
 * functions of `ownership.ts` and `volumes.ts` for them. `"$@"` are the files of a unit. Whatever changes the data
 * directory runs with `as_owner`.
 */
import type { NodeStep, StepKind } from '../../nodeStep';

export type Commands = readonly string[];

/** A variable or a function of the shell. A script has it if a command, or a later definition, matches `use`. */
export type Definition = readonly [use: RegExp, definition: string];

/** A step without an entry, or with the result undefined, is left to a person. */
export type Driver = {
  readonly [Kind in StepKind]?: (step: NodeStep<Kind>, run: string) => Commands | undefined;
};
