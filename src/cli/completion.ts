/**
 * Completes commands, options, connections, keys, types of objects and namespaces. The script of a shell calls
 * `etcdscope complete WORDS…`, which prints one completion per line.
 */

import type { Command } from 'commander';
import { capabilities, capabilityNames } from '#capabilities/index';
import type { Source } from '#capabilities/source';
import { keyText } from '#core/keyspace/keyText';
import { listLevel } from '#core/keyspace/listLevel';
import { prefixFromInput } from '#report/keyInput';
import { OpenedSources } from './openedSources';
import { guardByRefusing } from './passwordGuard';
import type { Session } from './session';
import { readSettings } from './sourceOptions';
import { spellings } from './spellings';
import { UsageError } from './terminal';
import { findCommand, leadingOptions, type Program } from './translateCommand';
import { isOptionWord } from './typedCommand';

/**
 * The script for each shell. It passes the words before the cursor, the last of which can be empty. If it gets no
 * completions, the shell completes file names.
 */
const scripts: Readonly<Record<string, string>> = {
  bash: `_etcdscope() {
  local words line
  # COMP_WORDS would be split at each : and =.
  read -ra words <<<"\${COMP_LINE:0:COMP_POINT}"
  [[ \${COMP_LINE:COMP_POINT-1:1} == ' ' ]] && words+=('')
  local last=\${words[\${#words[@]}-1]}
  local kept=\${last%"\${last##*[:=]}"}
  COMPREPLY=()
  while IFS= read -r line; do
    COMPREPLY+=("\${line#"$kept"}")
  done < <(etcdscope complete "\${words[@]:1}" 2>/dev/null)
  [[ \${COMPREPLY[0]} == */ ]] && compopt -o nospace 2>/dev/null
  return 0
}
complete -o default -F _etcdscope etcdscope
`,
  zsh: `_etcdscope() {
  local -a found
  found=(\${(f)"$(etcdscope complete "\${(@)words[2,CURRENT]}" 2>/dev/null)"})
  (( $#found )) || { _files; return }
  compadd -S '' -- \${(M)found:#*/}
  compadd -- \${found:#*/}
}
compdef _etcdscope etcdscope
`,
  fish: `complete -c etcdscope -a '(etcdscope complete (commandline -opc)[2..] (commandline -ct | string collect -a) 2>/dev/null)'
`,
  powershell: `Register-ArgumentCompleter -Native -CommandName etcdscope -ScriptBlock {
  param($word, $command, $cursor)
  $words = @($command.CommandElements | Select-Object -Skip 1 | Where-Object { $_.Extent.StartOffset -lt $cursor } | ForEach-Object { "$_" })
  if ($word -eq '') { $words += ' ' }
  etcdscope complete @words 2>$null
}
`,
};

export function completionScript(shell: string): string {
  if (!Object.hasOwn(scripts, shell)) {
    throw new UsageError(`The shell must be one of: ${Object.keys(scripts).join(', ')}.`);
  }
  return scripts[shell] ?? '';
}

/** The time limit for reading keys, in milliseconds. The shell is blocked until the answer arrives. */
const maxWait = 3000;
const maxKeys = 200;
/** The shell inserts a completion without quoting it, so keys with other characters are not offered. */
const harmless = /^[\w@+=:,./-]+$/;

export async function complete(
  words: readonly string[],
  { program, definitions }: Program,
  session: Session,
): Promise<void> {
  const before = words.slice(0, -1);
  const last = (words.at(-1) ?? '').trim();
  const { operands, unknown } = program.parseOptions(
    before.filter((word, at) => at < before.length - 1 || !word.startsWith('-')),
  );
  session.options = program.opts();
  const all = [...operands, ...unknown];
  const own = all.filter((word, at) => !isOptionWord(word) && !leadingOptions.includes(all[at - 1] ?? ''));
  const typed = findCommand(own, program);
  const command = typed?.command ?? program;
  await definitions.get(command)?.();
  const options = [...command.options, ...program.options];
  const option = options.find(({ long, short, required }) => required && [long, short].includes(before.at(-1) ?? ''));
  const name = capabilityNames.find(each => each === (typed?.spelling.command ?? typed?.name));
  const fields = Object.entries(name ? (await capabilities[name]()).input.fields : {});
  const [, field] =
    fields.find(([id, { isArgument }]) => (option ? !isArgument && id === option.attributeName() : isArgument)) ?? [];
  let found: readonly string[] = option?.argChoices ?? [];
  if (option?.long === '--connection') {
    found = (await readSettings(session.options)).connections.map(({ id }) => id);
  } else if (['-n', '--namespace'].includes(before.at(-1) ?? '')) {
    found = await withSource(session, (source, signal) => listNamespaces(source, last, signal));
  } else if (!option && last.startsWith('-')) {
    found = options.flatMap(({ long, hidden }) => (long && !hidden ? [long] : []));
  } else if (field?.type === 'key') {
    // `del` takes only keys, and so does a command that already has its type.
    const takesTypes = field.naming !== undefined && typed?.name !== 'del' && own.length === typed?.count;
    found = await withSource(session, async (source, signal) => [
      ...(takesTypes ? await listTypes(source, last, signal) : []),
      ...(await listKeys(source, last, signal)),
    ]);
  } else if (!option && !typed) {
    found = listCommands(own, program);
  }
  await session.terminal.print(
    found
      .filter(each => each.startsWith(last) && harmless.test(each))
      .map(each => `${each}\n`)
      .join(''),
  );
}

/**
 * Returns the next word of the commands that begin with some words. Those of etcdctl count, unless they are refused.
 */
function listCommands(typed: readonly string[], program: Command): readonly string[] {
  const own = program.commands.flatMap(command =>
    command.commands.length > 0 ? command.commands.map(each => `${command.name()} ${each.name()}`) : [command.name()],
  );
  const translated = Object.keys(spellings).filter(name => !spellings[name]?.refused);
  const matching = [...own, ...translated]
    .map(name => name.split(' '))
    .filter(words => typed.every((word, at) => word === words[at]));
  return [...new Set(matching.flatMap(words => words[typed.length] ?? []))];
}

async function withSource(
  { options }: Session,
  list: (source: Source, signal: AbortSignal) => Promise<readonly string[]>,
): Promise<readonly string[]> {
  const signal = AbortSignal.timeout(maxWait);
  const sources = new OpenedSources(options, { askSecret: async () => undefined }, signal, {
    guardPassword: guardByRefusing,
  });
  try {
    return await list(await sources.main(true), signal);
  } finally {
    await sources.close();
  }
}

async function listKeys({ reader }: Source, typed: string, signal: AbortSignal): Promise<readonly string[]> {
  const { children } = await listLevel(reader, prefixFromInput(typed), { limit: maxKeys, signal });
  return children.map(({ key }) => keyText(key));
}

/** Returns no types for a word that can only be a key. */
async function listTypes(source: Source, typed: string, signal: AbortSignal): Promise<readonly string[]> {
  if (!/^[a-z\d.-]*$/.test(typed)) {
    return [];
  }
  return (await import('#capabilities/search/shared/resolveName')).completeType(source, typed, { signal });
}

async function listNamespaces(source: Source, typed: string, signal: AbortSignal): Promise<readonly string[]> {
  return (await import('#capabilities/search/shared/resolveName')).completeNamespace(source, typed, { signal });
}
