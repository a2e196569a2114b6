/** Turns steps into scripts. */

import { shellWord } from '../base/shellQuoting';
import { distributionOf } from './distributions';
import { findSettings } from './internal/distributions/systemd';
import type { Commands } from './internal/drivers/driver';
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

const localKinds: readonly StepKind[] = ['rebuild', 'upload', 'copyData', 'createJoinToken', 'copyAuthority'];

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
  const chain = all.map(command => (command.includes(' ||') ? `{ ${command}; }` : command));
  return ['(', ...definitions, chain.join(' &&\n'), ')'].join('\n');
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
  const definitions: readonly (readonly [use: RegExp, definition: string])[] = [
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
  const used = definitions.filter(([use]) => commands.some(command => use.test(command)));
  return used.map(([, definition]) => definition).filter(Boolean);
}
