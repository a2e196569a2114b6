/**
 * Turns a capability into a command: derives its options from the input fields, and handles its output formats and its
 * exit code.
 */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { type Command, Option } from 'commander';
import type { Answer } from '#capabilities/answer';
import type { AnyCapability, InputField, Sources } from '#capabilities/capability';
import type { ClusterChange } from '#capabilities/clusterChange';
import { optionName } from '#capabilities/commandText';
import { capabilities } from '#capabilities/index';
import { maxLimit } from '#capabilities/listed';
import type { OutputFile } from '#capabilities/outputFile';
import { type Opened, prepareRun } from '#capabilities/runCapability';
import type { Source } from '#capabilities/source';
import { bytesFromText } from '#core/base/bytes';
import { hasCode, isEtcdscopeError } from '#core/base/errors';
import { withProtectedOutputs } from '#core/base/protectedOutputs';
import { isRemoteOrPipe, stdinPath } from '#core/base/remotePath';
import { tryParseJson } from '#core/formats/json';
import { writeYaml } from '#core/formats/writeYaml';
import { dumpFormats } from '#core/inspection/keyDump';
import type { Button } from '#report/buttons';
import { shortened } from '#report/messageText';
import { verdictsOf } from '#report/reportView';
import type { Level } from '#report/verdict';
import { htmlOfReport } from '#report/writers/reportHtml';
import { junitOfReport } from '#report/writers/reportJunit';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import type { DigestTiming } from '#sources/openFileSource';
import { checkOutputs } from './checkOutputs';
import { refuseConvertedArguments } from './convertedArguments';
import { areDataDirectories, collectDiagnostics, openNamedNodes } from './diagnostics';
import { replaceOldReport } from './failedOutput';
import { openNamedBackups } from './namedBackups';
import { clusterOfOptions } from './openedSources';
import { printPreviousValues } from './previousValues';
import { exitCodes, type Session } from './session';
import { namesCluster } from './sourceOptions';
import { UsageError } from './terminal';
import { createTerminalHost } from './terminalHost';
import { formatForTerminal } from './terminalReport';

/**
 * For each command, the function that loads its capability and adds its options. It runs only when the command is used.
 */
export type Definitions = ReadonlyMap<Command, () => Promise<void>>;

interface Options extends Readonly<Record<string, unknown>> {
  readonly output?: string;
  readonly out?: string;
  readonly failOn?: 'warning' | 'error';
  readonly yes?: boolean;
  readonly prevKv?: boolean;
  readonly atomic?: boolean;
  readonly savePlan?: string;
  readonly includeSecrets?: boolean;
  readonly from?: readonly string[];
  readonly auditLog?: readonly string[];
}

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
    const options: Options = { ...given, output: given.writeOut ?? given.output };
    // An export is JSON by default, but its errors are only if the user has asked for that.
    const isChosen = given.writeOut !== undefined || command.getOptionValueSource('output') !== 'default';
    session.isJson = isChosen && ['json', 'jsonl', 'record', 'etcdctl-json'].includes(options.output ?? '');
    // With a file, `put` has no second argument of its own.
    const args =
      (naming ?? (positional[0]?.[1].naming && given.file)) && command.args.length > 1
        ? [command.args.join(' ')]
        : command.args;
    // The source of a restore plan is a file, so the options of a cluster name the one that is to be restored.
    const hasBoth = 'cluster' in input.fields && namesCluster(session.options);
    // `--all` also means the whole list, which a stream prints anyway. A field of that name has its own meaning.
    const listsAll = given.all && input.fields.skip && !input.fields.all && !capability.streams?.[options.output ?? ''];
    const values = {
      ...(hasBoth && { cluster: clusterOfOptions }),
      ...(listsAll && { limit: maxLimit }),
      ...given,
      ...Object.fromEntries(
        positional.map(([name, { type }], at) => [name, type === 'texts' ? args.slice(at) : args[at]]),
      ),
    };
    const { wal = [], snapshot = [] } = hasBoth ? session.options : {};
    const files = [...(takesList ? [] : args.slice(positional.length)), ...wal, ...snapshot];
    const isJoined = args !== command.args && naming !== 'query';
    const start = async () => {
      const { savePlan, out = savePlan, output: format = '', from = [], auditLog = [] } = options;
      const inputs = [...files, ...[from].flat(), ...auditLog];
      const outFile = await checkOutputs(capability, { options: session.options, values, files: inputs, out, format });
      const invocation = { options, values, files, isJoined, session, outFile };
      try {
        refuseUnusedOutputOptions(command, capability, format);
        checkArguments(capability, command, options);
        refuseConvertedArguments(input.fields, values);
        return await run(capability, invocation);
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
function checkArguments({ input, changesKeys }: AnyCapability, { args }: Command, options: Options): void {
  const positional = Object.values(input.fields).filter(({ isArgument }) => isArgument);
  const takesName = positional.length === 1 && positional[0]?.naming !== undefined;
  const compares = positional[0]?.type === 'source';
  if (changesKeys && options.includeSecrets && options.savePlan === undefined) {
    throw new UsageError('--include-secrets requires --save-plan.');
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
    throw new UsageError('Too many arguments. Name an object with --prefix, and a later file with --snapshot.');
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

/**
 * Returns the input of a capability from the parsed options.
 * @throws UsageError if a value does not have the shape of its field.
 */
function inputFrom(
  { input }: AnyCapability,
  values: Readonly<Record<string, unknown>>,
): Readonly<Record<string, unknown>> {
  const entries = Object.entries(input.fields).flatMap(([name, field]) => {
    const expected = field.choices ? `Choose one of: ${field.choices.join(', ')}.` : field.description;
    const value = values[name] === undefined ? undefined : parsed(field, values[name]);
    if (values[name] === undefined && field.isRequired) {
      throw new UsageError(`${optionName(name)} is required. ${expected}`);
    }
    if (values[name] !== undefined && !field.shape(value)) {
      throw new UsageError(`${field.isArgument ? `<${name}>` : optionName(name)} is not valid. ${expected}`);
    }
    return value === undefined ? [] : [[name, value]];
  });
  return Object.fromEntries(entries);
}

function parsed({ type, takesPipe }: InputField, value: unknown): unknown {
  const text = String([value].flat()[0]);
  switch (type) {
    case 'count':
      // Reports print revisions with separators, and users paste them.
      return /^\d+(,\d{3})*$/.test(text) ? Number(text.replaceAll(',', '')) : undefined;
    case 'json':
      return tryParseJson(text);
    case 'file':
      return text === stdinPath && takesPipe ? text : resolve(text);
    case 'source':
      return text;
    default:
      return value;
  }
}

interface Invocation {
  readonly options: Options;
  /** The parsed arguments and options. */
  readonly values: Readonly<Record<string, unknown>>;
  readonly files: readonly string[];
  /** True if the name was given as several arguments. */
  readonly isJoined: boolean;
  readonly session: Session;
  /** The file of `--out`. */
  readonly outFile: OutputFile | undefined;
}

/** Opens what the capability needs, runs it, and prints its answer. Returns the exit code. */
async function run(capability: AnyCapability, invocation: Invocation): Promise<number> {
  const { values, files, session } = invocation;
  const input = inputFrom(capability, values);
  if (capability.readsDumps) {
    session.sources.dumps = {
      format: dumpFormats.find(format => format === input.format),
      partial: input.partial === true,
    };
  }
  if (permitsStaleReads(session) && (capability.needs !== 'keyspace' || capability.effect !== 'reads')) {
    throw new UsageError('--consistency s is only for commands that read keys, such as get, list and export.');
  }
  if (capability.needs === 'survivingFiles') {
    return runOnSurvivingFiles(capability, invocation);
  }
  if (session.options.dryRun && capability.effect === 'writesFile') {
    session.terminal.warn('Nothing was written, because of --dry-run.');
    return exitCodes.good;
  }
  await checkFiles(invocation);
  await session.cleanUp();
  if (capability.needs === 'nodes') {
    return runOnNodes(capability, input, invocation);
  }
  if (capability.needs === 'backups') {
    return answer(capability, await openNamedBackups(files, session), input, invocation);
  }
  const paths = [...files, ...(session.options.snapshot ?? [])];
  if (capability.requiresLocalFile && paths.some(isRemoteOrPipe)) {
    throw new UsageError(
      'The steps of a plan read the backup later. Save it as a file on this machine first, or use etcdscope repair --from.',
    );
  }
  if (capability.forDataDirectories && paths.length > 0 && (await areDataDirectories(paths))) {
    const other = await capabilities[capability.forDataDirectories]();
    return answer(other, await collectDiagnostics(files, session), input, invocation);
  }
  if (capability.needs === 'diagnostics') {
    return answer(capability, await collectDiagnostics(files, session), input, invocation);
  }
  const file = capability.needs === 'snapshot' ? await session.sources.plainSnapshot(files) : undefined;
  try {
    return await answer(capability, file ?? (await openSource(capability, invocation)), input, invocation);
  } catch (error) {
    if (!capability.forUnreachedNodes || !isFaultOfMembers(error, session.options.ssh ?? [])) {
      throw error;
    }
    return diagnoseInstead(await capabilities[capability.forUnreachedNodes](), error, invocation);
  }
}

/** Returns true if ssh can reach a node, but the members do not answer, or not as one cluster. */
function isFaultOfMembers(error: unknown, hosts: readonly string[]): boolean {
  if (!isEtcdscopeError(error) || hosts.length === 0) {
    return false;
  }
  return error.code.startsWith('connection.tunnel')
    ? error.facts.reason === 'otherCluster' || (error.code === 'connection.tunnelDown' && hosts.length > 1)
    : /^(?:connection\.|tls\.|cluster\.noLeader|call\.timeout)/.test(error.code);
}

/**
 * Prints a diagnosis that has found a fault, and returns its exit code.
 * @param error Why no member could be asked. It is thrown again if the nodes show nothing, as with a bastion.
 */
async function diagnoseInstead(diagnosis: AnyCapability, error: unknown, invocation: Invocation): Promise<number> {
  const { session, values } = invocation;
  const host = createTerminalHost(session, { title: diagnosis.title, values, auditLogs: undefined });
  const prepared = await prepareRun(diagnosis, await collectDiagnostics([], session), {}, host);
  const found = await prepared.answer().catch((other: unknown) => {
    throw hasCode(other, 'input.noDiagnostics') ? error : other;
  });
  if (found.report.verdict.level !== 'bad' && !found.report.hasFailed) {
    throw error;
  }
  session.terminal.warn('The cluster could not be reached for this check, so its nodes were diagnosed instead.');
  return printAnswer(diagnosis, found, invocation);
}

async function runOnNodes(
  capability: AnyCapability,
  input: Readonly<Record<string, unknown>>,
  invocation: Invocation,
): Promise<number> {
  const { values, session } = invocation;
  const from = typeof values.from === 'string' ? await session.sources.localPath(values.from) : undefined;
  const nodes = await openNamedNodes(session);
  return answer(capability, nodes, { ...input, from }, invocation).finally(nodes.close);
}

/** Opens the cluster, the snapshot or the write-ahead log of a command, and says what is special about it. */
async function openSource(capability: AnyCapability, { options, files, session }: Invocation): Promise<Source> {
  const { terminal, sources } = session;
  const { effect } = capability;
  const digest = chooseDigestTiming(capability, options.output ?? '');
  const source = files.length > 0 ? await sources.files(files) : await sources.main(effect !== 'changes', digest);
  if (permitsStaleReads(session) && source.store?.isKine === false) {
    source.store.permitStaleReads();
    terminal.warn('Possibly stale: this is read from one member, without a quorum.');
  }
  if (effect === 'changes' && source.store) {
    const { reportInterrupted } = await import('./applyInTerminal');
    // If the cluster cannot be read, the capability reports that.
    await reportInterrupted(source.store, session, !options.yes || session.options.dryRun === true).catch(
      () => undefined,
    );
  }
  return source;
}

function chooseDigestTiming(capability: AnyCapability, output: string): DigestTiming {
  // A report can be made again if the file turns out to be corrupted. What was printed or written cannot.
  const isReport = capability.effect === 'reads' && capability.needs === 'keyspace' && !capability.streams?.[output];
  return isReport ? 'beside' : 'first';
}

function permitsStaleReads({ options }: Session): boolean {
  return options.consistency === 's';
}

/** With `--dry-run`, it runs without its file, and says what it would write. */
async function runOnSurvivingFiles(capability: AnyCapability, invocation: Invocation): Promise<number> {
  const { options, values, session } = invocation;
  const { from: files = [] } = options;
  await checkFiles(invocation);
  await session.cleanUp();
  const input = inputFrom(capability, { ...values, ...(session.options.dryRun && { file: undefined }) });
  const { snapshot = [], wal = [] } = session.options;
  const { withSurvivingFiles } = await import('#sources/files/openSurvivingFiles');
  const paths = await Promise.all([...files, ...wal, ...snapshot].map(path => session.sources.localPath(path)));
  return withSurvivingFiles(paths, session.signal, survivingFiles =>
    answer(capability, survivingFiles, input, invocation),
  );
}

/** Runs a capability on what was opened for it, and prints its answer. Returns the exit code. */
async function answer(
  capability: AnyCapability,
  opened: Opened<keyof Sources>,
  input: unknown,
  invocation: Invocation,
): Promise<number> {
  const { options, values, session } = invocation;
  const { output = '' } = options;
  const host = createTerminalHost(session, { title: capability.title, values, auditLogs: options.auditLog });
  const prepared = await prepareRun(capability, opened, input, host);
  if (invocation.isJoined && (prepared.named?.kind ?? 'typed') === 'typed') {
    throw new UsageError(
      'keysFrom' in capability.input.fields
        ? 'Nothing was deleted: give only one key. etcdctl would take two keys as a range, and delete all keys between them. To delete several keys, list them in a file or a pipe, and use --keys-from.'
        : 'Too many arguments. Name one key, or one object: deploy/web -n shop.',
    );
  }
  if (capability.streams?.[output]) {
    let isEmpty = false;
    const gaps = await prepared.stream(output, async (chunks, findGaps) => {
      isEmpty = await deliver(chunks, invocation, findGaps);
    });
    await session.reportUnusedFiles();
    // A watch has reported its gaps when they occurred.
    gaps.filter(gap => !prepared.notes.includes(gap)).forEach(session.terminal.warn);
    const isIncomplete = gaps.length > 0 && !capability.succeedsWithGaps;
    return isIncomplete || (isEmpty && capability.fails) ? exitCodes.failed : exitCodes.good;
  }
  const found = await prepared.answer();
  // Before a change is confirmed, because settings without connections protect no cluster.
  await session.reportUnusedFiles();
  if (capability.effect === 'changes') {
    const { applyChange } = await import('./applyInTerminal');
    const change = found.result as ClusterChange;
    const printPrevious = (revision: bigint) => printPreviousValues(opened as Source, change, revision, host, session);
    const answers = {
      ...options,
      output,
      source: opened as Source,
      planFile: invocation.outFile,
      printPrevious: options.prevKv ? printPrevious : undefined,
    };
    return applyChange(capability, change, host, answers, session);
  }
  return printAnswer(capability, found, invocation);
}

/** Returns the exit code. */
async function printAnswer(
  capability: AnyCapability,
  found: Answer<unknown, unknown, Button>,
  invocation: Invocation,
): Promise<number> {
  const { options, session } = invocation;
  const { terminal } = session;
  const { output = '' } = options;
  const { report, result, gaps } = found;
  const isFailure = (level: Level) => level === 'bad' || (level === 'warning' && options.failOn === 'warning');
  const isFailed =
    (gaps.length > 0 && !capability.succeedsWithGaps) ||
    report.hasFailed === true ||
    (capability.fails?.(result) ?? verdictsOf(report).some(({ level }) => isFailure(level)));
  const writers: Readonly<Record<string, () => string>> = {
    table: () => formatForTerminal(capability, found, options, terminal),
    yaml: () => writeYaml(JSON.parse(found.write('json'))),
    markdown: () => markdownOfReport(report),
    html: () => htmlOfReport(report),
    junit: () => junitOfReport(report, isFailure, isFailed),
  };
  const text = writers[output]?.() ?? found.write(output);
  const isOnScreen = output === 'table' && options.out === undefined;
  try {
    if (isOnScreen) {
      await terminal.print(text);
    } else {
      await deliver([text], invocation);
    }
  } catch (error) {
    // A failed check takes precedence over a failed write. A pipeline can ignore or retry a command that ends with an
    // error, and would miss the check.
    if (!isFailed || !hasCode(error, 'file.unwritable')) {
      throw error;
    }
    await recordFailure(capability, error, invocation);
    terminal.warn((await session.describeFailure(error)).message);
  }
  // A report on the screen has shown them already. If the exit code does not say it, a script must still learn it.
  if (!isOnScreen || (capability.succeedsWithGaps && !terminal.hasOneScreen)) {
    gaps.forEach(terminal.warn);
  }
  return isFailed ? exitCodes.failed : exitCodes.good;
}

/** Checks the files that the options name before a cluster is contacted, because a run can take long. */
async function checkFiles({ session }: Invocation): Promise<void> {
  const { encryptionConfiguration } = session.options;
  if (encryptionConfiguration !== undefined) {
    const { readKeyFile } = await import('#capabilities/encryption/shared/index');
    await readKeyFile(resolve(encryptionConfiguration));
  }
}

async function recordFailure(
  capability: AnyCapability,
  error: unknown,
  { outFile, options, session }: Invocation,
): Promise<void> {
  if (outFile && !session.options.dryRun && capability.effect !== 'changes') {
    const failure = await session.describeFailure(error);
    if (await replaceOldReport(outFile, capability, options.output ?? '', failure)) {
      session.terminal.warn(`Deleted the earlier ${shortened(outFile.path)}, so that it is not taken for the result.`);
    }
  }
}

/** Writes output to the terminal, or to the file of `--out`. Returns true if there was none. */
async function deliver(
  chunks: AsyncIterable<string | Uint8Array> | Iterable<string>,
  { outFile, session: { terminal, options } }: Invocation,
  findGaps?: () => Promise<readonly string[]>,
): Promise<boolean> {
  let isEmpty = true;
  async function* bytes() {
    for await (const chunk of chunks) {
      isEmpty = false;
      yield typeof chunk === 'string' ? bytesFromText(chunk) : chunk;
    }
  }
  if (!outFile || options.dryRun) {
    for await (const chunk of bytes()) {
      if (!outFile) {
        await terminal.write(chunk);
      }
    }
    return isEmpty;
  }
  await outFile.write(bytes(), findGaps);
  return isEmpty;
}
