/** Opens what a command needs, and runs its capability on that. */

import { resolve } from 'node:path';
import type { AnyCapability, InputField, Sources } from '#capabilities/capability';
import type { ClusterChange } from '#capabilities/clusterChange';
import { optionName } from '#capabilities/commandText';
import { capabilities } from '#capabilities/index';
import { type Opened, prepareRun } from '#capabilities/runCapability';
import type { Source } from '#capabilities/source';
import { hasCode, isEtcdscopeError } from '#core/base/errors';
import { isRemoteOrPipe, stdinPath } from '#core/base/remotePath';
import { tryParseJson } from '#core/formats/json';
import { dumpFormats } from '#core/inspection/keyDump';
import type { DigestTiming } from '#sources/openFileSource';
import { areDataDirectories, collectDiagnostics, openNamedNodes } from './diagnostics';
import { openNamedBackups } from './namedBackups';
import { printPreviousValues } from './previousValues';
import { deliver, type Invocation, printAnswer } from './printAnswer';
import { findAddedInput } from './projectInput';
import { exitCodes, type Session } from './session';
import { UsageError } from './terminal';
import { createTerminalHost } from './terminalHost';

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

/** Opens what the capability needs, runs it, and prints its answer. Returns the exit code. */
export async function runCommand(capability: AnyCapability, invocation: Invocation): Promise<number> {
  const { values, files, session } = invocation;
  const input = { ...inputFrom(capability, values), ...findAddedInput(capability, values) };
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

/** Checks the files that the options name before a cluster is contacted, because a run can take long. */
async function checkFiles({ session }: Invocation): Promise<void> {
  const { encryptionConfiguration } = session.options;
  if (encryptionConfiguration !== undefined) {
    const { readKeyFile } = await import('#capabilities/encryption/shared/index');
    await readKeyFile(resolve(encryptionConfiguration));
  }
}
