/** Turns steps into scripts. */

import { shellWord } from '../base/shellQuoting';
import { distributionOf } from './distributions';
import { findSettings } from './internal/distributions/systemd';
import type { Commands, Definition } from './internal/drivers/driver';
import { findWorkFolder } from './nodePaths';
import { type NodeSetup, setupPlaceholders } from './nodeSetup';
import type { NodeStep, StepKind } from './nodeStep';
import { defineAsOwner, defineFindOwner, defineIsTrusted } from './ownership';
import { requireCondition } from './scriptGuards';
import { defineFindUnmounted } from './volumes';

/**
 * Returns the commands of a step; undefined if a person has to carry it out.
 * @param run See `nameRun`. Only a step with a work folder requires it.
 */
export function writeStepCommands<Kind extends StepKind>(step: NodeStep<Kind>, run = ''): Commands | undefined {
  return distributionOf(step.node).driver[step.kind]?.(step, run);
}

const localKinds: readonly StepKind[] = [
  'rebuild',
  'upload',
  'copyData',
  'createJoinToken',
  'copyAuthority',
  'checkAccess',
];

/** Returns true if a step runs on the user's machine, and not on its node. */
export function isLocalStep({ kind, node }: NodeStep): boolean {
  return localKinds.includes(kind) || !distributionOf(node).hasShell;
}

/**
 * Returns a script in which each command runs only if those before it have succeeded, whatever the options of the
 * shell. It is one subshell: a part of it runs nothing, and it neither ends nor changes the shell into which it is
 * pasted. It has no comments, because an interactive zsh would run them.
 */
export function writeScript(node: NodeSetup, run: string, commands: Commands): string {
  const all = [...checkBlanks([...defineNames(node, run, commands), ...commands].join()), ...commands];
  const definitions = defineNames(node, run, all);
  if (definitions.length === 0 && all.length === 1) {
    return all.join();
  }
  return ['(', ...definitions, chainCommands(all), ')'].join('\n');
}

function chainCommands(commands: Commands): string {
  return commands.map(command => (command.includes(' ||') ? `{ ${command}; }` : command)).join(' &&\n');
}

/** Returns one command that runs some commands, unless a file in the work folder says that they have succeeded. */
export function runOnce(name: string, commands: Commands): string {
  const mark = `"$work/${name}.done"`;
  const skip = `echo 'Skipping the steps that have already succeeded.'`;
  return `if [ -e ${mark} ]; then ${skip}; else\n${chainCommands([...commands, `touch ${mark}`])}; fi`;
}

/** The quotes keep an editor from replacing the blank in all places. */
function checkBlanks(script: string): Commands {
  return Object.values(setupPlaceholders)
    .filter(blank => new RegExp(`\\b${blank}\\b`).test(script))
    .map(blank =>
      requireCondition(`[ ${blank} != ${blank.replace('_', "''_")} ]`, `Replace ${blank} everywhere first.`),
    );
}

/** Returns the definitions that the commands use. */
function defineNames(node: NodeSetup, run: string, commands: Commands): readonly string[] {
  const { caFile, certificateFile, keyFile } = node.client ?? {};
  const files = Object.entries({ CACERT: caFile, CERT: certificateFile, KEY: keyFile }).flatMap(([name, path]) =>
    path ? `ETCDCTL_${name}=${shellWord(path)}` : [],
  );
  const definitions: readonly Definition[] = [
    [/\$run\b/, `run=${shellWord(run)}`],
    [/\$\{?data\b|\bas_owner /, `data=${shellWord(node.dataDirectory)}`],
    [/\$work\b/, `work=${findWorkFolder(node, run)}`],
    [/\/etcdctl /, files.length > 0 ? ['export', ...files].join(' \\\n  ') : ''],
    [/\b(?:fail|pause|as_owner) |"\$@"/, `fail() { printf '%s\\n' "$1" >&2; exit 1; }`],
    [/\b(?:find_owner|is_trusted|as_owner) /, defineFindOwner],
    [/\bis_trusted /, defineIsTrusted],
    [/\bas_owner /, defineAsOwner],
    [/\bfind_unmounted /, defineFindUnmounted],
    [/\bpause /, 'within() { end=$(($(date +%s) + $1)); }'],
    // Its output also ends a script whose connection is gone.
    [/\bpause /, 'pause() { [ "$(date +%s)" -lt "$end" ] && echo Waiting && sleep 2 || fail "$1"; }'],
    [/"\$@"/, findSettings(node).join('\n')],
  ];
  const own: string[] = [];
  const isUsed = ([use]: Definition) => [...commands, ...own].some(command => use.test(command));
  for (const each of distributionOf(node).definitions?.toReversed() ?? []) {
    if (isUsed(each)) {
      own.unshift(each[1]);
    }
  }
  return [...definitions.filter(isUsed).map(([, definition]) => definition), ...own].filter(Boolean);
}
