/** Turns a capability into a command: derives its options from the input fields, and checks its arguments. */

import { existsSync } from 'node:fs';
import { type Command, Option } from 'commander';
import type { AnyCapability, InputField } from '#capabilities/capability';
import { optionName } from '#capabilities/commandText';
import { maxLimit } from '#capabilities/listed';
import { withProtectedOutputs } from '#core/base/protectedOutputs';
import { checkOutputs } from './checkOutputs';
import { refuseConvertedArguments } from './convertedArguments';
import { clusterOfOptions } from './openedSources';
import { type Options, recordFailure } from './printAnswer';
import { addProject, readTwoPrefixes } from './projectInput';
import { runCommand } from './runCommand';
import type { Session } from './session';
import { namesCluster } from './sourceOptions';
import { UsageError } from './terminal';

/**
 * For each command, the function that loads its capability and adds its options. It runs only when the command is used.
 */
export type Definitions = ReadonlyMap<Command, () => Promise<void>>;

/** Returns the values of `--output`. */
export function outputsOf({ effect, streams = {}, formats = [] }: AnyCapability): readonly string[] {
  const reports =
    effect === 'changes' ? ['table', 'json', 'markdown'] : ['table', 'json', 'yaml', 'markdown', 'html', 'junit'];
  return [...new Set([...Object.keys(streams), ...reports, ...formats.map(({ ending }) => ending)])];
}

export function defineCommand(command: Command, capability: AnyCapability, session: Session): void {
  const { description, effect, input, needs } = capability;
  const fields = Object.entries(input.fields);
  const positional = fields.filter(([, { isArgument }]) => isArgument);
  // A name can have two words, as in `get deploy web`.
  const naming = positional.length === 1 ? positional[0]?.[1].naming : undefined;
  const takesList = positional.at(-1)?.[1].type === 'texts';
  const compares = positional[0]?.[1].type === 'source';
  command.description(description).allowExcessArguments(naming !== undefined || compares);
  for (const [name, field] of positional) {
    const term = field.type === 'texts' ? `${name}...` : name;
    command.argument(field.isRequired ? `<${term}>` : `[${term}]`, field.description);
  }
  if (needs === 'snapshot' || needs === 'file') {
    command.argument('[files...]', 'Instead of --snapshot and --wal.');
  }
  if (needs === 'diagnostics') {
    command.argument(
      '[paths...]',
      'Files, folders and archives; - for a pipe. Or use --ssh, also several times, --kube-context or --endpoints.',
    );
  }
  if (needs === 'backups') {
    command.argument(
      '[paths...]',
      'Files and folders, also as HOST:/PATH; - for a pipe. Default: what the connection names, or the cluster records.',
    );
  }
  if (needs === 'survivingFiles') {
    command.requiredOption(
      '--from <path>',
      'A data directory, a snapshot, or an archive of them. Give all that you have.',
      collect,
    );
  }
  for (const [name, field] of fields.filter(([, { isArgument }]) => !isArgument)) {
    command.addOption(optionOf(name, field));
  }
  if (capability.usesAuditLog) {
    command.addOption(auditLogOption());
  }
  const outputs = outputsOf(capability);
  command.addOption(
    new Option('-o, --output <format>', 'The format of the output.')
      .choices(outputs)
      .default(capability.preferredStream ?? 'table'),
  );
  // This is etcdctl's name for the same option. If its letter is taken, see `createOptionFinder`.
  const letter = 'watch' in input.fields ? '' : '-w, ';
  command.addOption(new Option(`${letter}--write-out <format>`).choices(outputs).hideHelp());
  if (effect === 'changes') {
    command.option(
      '-y, --yes',
      'Makes the change without a question. Without it, a terminal asks, and a script only gets the plan. Production and many keys also require --confirm.',
    );
    if (capability.changesKeys) {
      command
        .option('--all', 'Lists each key of the plan, also among many with the same change.')
        .option('--atomic', 'Writes all keys in one revision, or none. Refuses what does not fit into a transaction.')
        .option('--save-plan <file>', 'Changes nothing, and writes the plan to a private file, for etcdscope apply.')
        .option('--include-secrets', 'With --save-plan, also saves secrets that the keys do not have yet.');
    }
    if (capability.hasPreviousValues) {
      command.option('--prev-kv', 'Afterwards, prints the keys and values as they were before.');
    }
  } else {
    if (!('all' in input.fields) && !capability.isNeverShortened) {
      command.option('--all', 'Prints the whole report, instead of what fits one screen.');
    }
    command.option('--out <file>', 'Writes the output to a file that only you can read, completely or not at all.');
    if (!capability.fails) {
      command.addOption(
        new Option(
          '--fail-on <level>',
          'Exits with 1 from this level: ▲ warning, ✕ error. So does an incomplete answer.',
        )
          .choices(['warning', 'error'])
          .default('error'),
      );
    }
  }
  command.action(async () => {
    const given = command.opts();
    // An export is JSON by default, but its errors are only if the user has asked for that.
    const isChosen = given.writeOut !== undefined || command.getOptionValueSource('output') !== 'default';
    // A folder is no stream, so its export prints a report.
    const output = given.toFolder !== undefined && !isChosen ? 'table' : (given.writeOut ?? given.output);
    const options: Options = { ...given, output };
    session.isJson = isChosen && ['json', 'jsonl', 'record', 'etcdctl-json'].includes(options.output ?? '');
    // With a file, `put` has no second argument of its own.
    const words =
      (naming ?? (positional[0]?.[1].naming && given.file)) && command.args.length > 1
        ? [command.args.join(' ')]
        : command.args;
    const twoPrefixes = 'fromPrefix' in input.fields && given.prefix === undefined ? readTwoPrefixes(words) : undefined;
    const args = twoPrefixes ? [] : words;
    // The source of a restore plan is a file, so the options of a cluster name the one that is to be restored.
    const hasBoth = 'cluster' in input.fields && namesCluster(session.options);
    // `--all` also means the whole list, which a stream prints anyway. A field of that name has its own meaning.
    const listsAll = given.all && input.fields.skip && !input.fields.all && !capability.streams?.[options.output ?? ''];
    const typed = {
      ...(hasBoth && { cluster: clusterOfOptions }),
      ...(listsAll && { limit: maxLimit }),
      ...given,
      ...Object.fromEntries(
        positional.map(([name, { type }], at) => [name, type === 'texts' ? args.slice(at) : args[at]]),
      ),
      ...twoPrefixes,
    };
    const { wal = [], snapshot = [] } = hasBoth ? session.options : {};
    const files = [...(takesList ? [] : args.slice(positional.length)), ...wal, ...snapshot];
    const isJoined = words !== command.args && naming !== 'query';
    const start = async () => {
      const { savePlan, out = savePlan, output: format = '', from = [], auditLog = [] } = options;
      const values = await addProject(capability, typed, session);
      const inputs = [...files, ...[from].flat(), ...auditLog];
      const outFile = await checkOutputs(capability, { options: session.options, values, files: inputs, out, format });
      const invocation = { options, values, files, isJoined, session, outFile };
      try {
        refuseUnusedOutputOptions(command, capability, format);
        checkArguments(capability, twoPrefixes ? [] : command.args, options);
        refuseConvertedArguments(input.fields, values);
        return await runCommand(capability, invocation);
      } catch (error) {
        await recordFailure(capability, error, invocation);
        throw error;
      } finally {
        if (session.editedFile !== undefined) {
          session.terminal.warn(`The edited text is kept in ${session.editedFile}`);
        }
      }
    };
    // The protection slows down every promise in Node 20, so a command without an output file does not get it.
    const hasOutputs = capability.effect === 'writesFile' || (options.out ?? options.savePlan) !== undefined;
    session.exitCode = hasOutputs ? await withProtectedOutputs(start) : await start();
  });
}

/** @throws UsageError for an option that the format of the output would ignore. */
function refuseUnusedOutputOptions(command: Command, { streams }: AnyCapability, format: string): void {
  const { output, failOn } = command.opts();
  if (command.getOptionValueSource('output') === 'cli' && output !== format) {
    throw new UsageError('Give only one format: --output and --write-out are the same option.');
  }
  if (failOn === 'warning' && streams?.[format]) {
    throw new UsageError(`--fail-on judges a report, and -o ${format} prints none. Add -o table.`);
  }
}

/** @throws UsageError for arguments that commander accepts, but that cannot be meant. */
function checkArguments(
  { input, changesKeys, streams }: AnyCapability,
  args: readonly string[],
  options: Options,
): void {
  const positional = Object.values(input.fields).filter(({ isArgument }) => isArgument);
  const takesName = positional.length === 1 && positional[0]?.naming !== undefined;
  const compares = positional[0]?.type === 'source';
  if (changesKeys && options.includeSecrets && options.savePlan === undefined) {
    throw new UsageError('--include-secrets requires --save-plan.');
  }
  if ('toFolder' in input.fields && options.includeSecrets && options.toFolder === undefined) {
    throw new UsageError('--include-secrets requires --to-folder. The other exports always have the secrets.');
  }
  if (options.toFolder !== undefined && streams?.[options.output ?? '']) {
    throw new UsageError(`--to-folder cannot be combined with -o ${options.output}.`);
  }
  if (options.prevKv && options.savePlan !== undefined) {
    throw new UsageError('--prev-kv cannot be combined with --save-plan.');
  }
  if (!('prevKv' in input.fields) && options.prevKv && options.output !== 'table') {
    throw new UsageError('--prev-kv prints text, so it cannot be combined with a different format.');
  }
  if (
    (takesName || positional.at(-1)?.type === 'texts' || options.file) &&
    args.some(word => word !== word.trim() || word === '') &&
    (args.length > 1 || options.namespace || options.allNamespaces)
  ) {
    throw new UsageError('A part of the name is empty. Check the variables in the command.');
  }
  const [first = ''] = args;
  if (compares && args.length > 1) {
    throw new UsageError(
      `Too many arguments. Name an object with --prefix, and a later file with --snapshot.${'fromPrefix' in input.fields ? ' For two prefixes, use --from-prefix and --prefix.' : ''}`,
    );
  }
  if (compares && /^[a-z]+\/[\w-]+$/.test(first) && !existsSync(first)) {
    throw new UsageError(`There is no file ${first}. For an object, use --prefix ${first}, or run etcdscope history.`);
  }
}

function optionOf(name: string, { type, description, choices, isRequired = false }: InputField): Option {
  const value = { flag: '', texts: ' <text>', count: ' <number>' }[type as string] ?? ` <${type}>`;
  // As in kubectl.
  const short = { namespace: '-n, ', allNamespaces: '-A, ', file: '-f, ', selector: '-l, ', watch: '-w, ' }[name] ?? '';
  const option = new Option(
    `${short}${optionName(name)}${value}`,
    isRequired ? `Required. ${description}` : description,
  );
  // Otherwise, commander would take `--no-headers` for the negation of `--headers`.
  option.negate = false;
  if (type === 'texts' || type === 'source') {
    option.argParser(collect);
  } else if (type !== 'flag') {
    // Otherwise, the first one would be dropped without a word.
    option.argParser((given: string, earlier: string | undefined) => {
      if (earlier !== undefined) {
        throw new UsageError(`Give ${optionName(name)} only once.`);
      }
      return given;
    });
  }
  return choices ? option.choices(choices) : option;
}

export function auditLogOption(): Option {
  const description =
    'An audit log of an API server, for the users of writes. Also several, compressed, or in an archive.';
  return new Option('--audit-log <file>', description).argParser(collect);
}

export function collect(value: string, earlier: readonly string[] = []): readonly string[] {
  return [...earlier, value];
}
