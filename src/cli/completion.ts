/**
 * Completes commands, options, connections and keys. The script of a shell calls `etcdscope complete WORDS…`, which
 * prints one completion per line.
 */
import type { Command } from 'commander';
import { capabilities, capabilityNames } from '#capabilities/index';
import { keyText } from '#core/keyspace/keyText';
import { listLevel } from '#core/keyspace/listLevel';
import { prefixFromInput } from '#report/keyInput';
import type { Definitions } from './capabilityCommand';
import { OpenedSources } from './openedSources';
import type { Session } from './session';
import { readSettings } from './sourceOptions';
import { UsageError } from './terminal';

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
  program: Command,
  definitions: Definitions,
  session: Session,
): Promise<void> {
  const before = words.slice(0, -1);
  const last = (words.at(-1) ?? '').trim();
  const { operands } = program.parseOptions(
    before.filter((word, at) => at < before.length - 1 || !word.startsWith('-')),
  );
  session.options = program.opts();
  let command = program;
  const path: string[] = [];
  for (const word of operands) {
    const next = command.commands.find(each => each.name() === word);
    if (next) {
      path.push(word);
    }
    command = next ?? command;
  }
  await definitions.get(command)?.();
  const options = [...command.options, ...program.options];
  const option = options.find(({ long, short, required }) => required && [long, short].includes(before.at(-1) ?? ''));
  const name = capabilityNames.find(each => each === path.join(' '));
  const fields = Object.entries(name ? (await capabilities[name]()).input.fields : {});
  const [, field] =
    fields.find(([id, { isArgument }]) => (option ? !isArgument && id === option.attributeName() : isArgument)) ?? [];
  let found: readonly string[] = option?.argChoices ?? [];
  if (option?.long === '--connection') {
    found = (await readSettings(session.options)).connections.map(({ id }) => id);
  } else if (!option && last.startsWith('-')) {
    found = options.flatMap(({ long, hidden }) => (long && !hidden ? [long] : []));
  } else if (field?.type === 'key') {
    found = await keysFor(last, session);
  } else if (!option) {
    found = command.commands.map(each => each.name());
  }
  await session.terminal.print(
    found
      .filter(each => each.startsWith(last) && harmless.test(each))
      .map(each => `${each}\n`)
      .join(''),
  );
}

async function keysFor(typed: string, { options }: Session): Promise<readonly string[]> {
  const signal = AbortSignal.timeout(maxWait);
  const sources = new OpenedSources(options, { askSecret: async () => undefined }, signal);
  try {
    const { reader } = await sources.main(true);
    const { children } = await listLevel(reader, prefixFromInput(typed), { limit: maxKeys, signal });
    return children.map(({ key }) => keyText(key));
  } finally {
    await sources.close();
  }
}
