/** Gives a command the environments, marks and rules of the repository that it runs in. */

import { existsSync } from 'node:fs';
import { isAbsolute, join, relative, resolve } from 'node:path';
import type { AnyCapability } from '#capabilities/capability';
import { isKeyFolder } from '#core/folders/keyFolder';
import { markerName, projectFileName } from '#core/folders/ownFiles';
import type { Environment } from '#core/folders/projectFile';
import { findProject, listProductionNames, type Project } from '#core/folders/projectFile';
import { keyText } from '#core/keyspace/keyText';
import { shortened } from '#report/messageText';
import type { Session } from './session';
import { namesCluster, type SourceOptions } from './sourceOptions';
import { UsageError } from './terminal';

type Values = Readonly<Record<string, unknown>>;

/**
 * Returns the arguments and options of a command with what its environment stands for, and with `project` and `folder`.
 * Adds the connection and the marks to the options of the session, so call it before a source is opened.
 * @throws UsageError; EtcdscopeError `project.invalid`, `file.unreadable`.
 */
export async function addProject({ effect, input }: AnyCapability, values: Values, session: Session): Promise<Values> {
  const { options } = session;
  const compares = 'fromPrefix' in input.fields;
  const applies = 'prune' in input.fields;
  const named = compares ? values.from : applies && values.file;
  const isFolder = typeof named === 'string' && (await isKeyFolder(named));
  const given = isFolder ? named : values.toFolder;
  const folder = typeof given === 'string' ? resolve(given) : undefined;
  if (folder === undefined && options.environment === undefined && effect !== 'changes' && !compares) {
    return values;
  }
  refuseOutputIn(folder, values.savePlan ?? values.out);
  const ofCommand = await findProject(process.cwd());
  const project = (folder === undefined ? undefined : await findProject(folder)) ?? ofCommand;
  session.options = { ...options, productionNames: listProductionNames([ofCommand, project]) };
  const added = {
    ...values,
    project,
    ...(isFolder && compares && { from: undefined, folder: named }),
    isDryRun: options.dryRun,
  };
  if (options.environment === undefined) {
    return added;
  }
  const target = findEnvironment(project, options.environment);
  session.options = { ...session.options, ...chooseCluster(target, options) };
  const takesPrefix = compares || 'toFolder' in input.fields || (applies && isFolder);
  const source = compares && !isFolder ? project?.environments.get(String(values.from)) : undefined;
  return {
    ...added,
    ...(takesPrefix && { prefix: values.prefix ?? keyText(target.prefix) }),
    ...(source && {
      from: source.connection === target.connection ? undefined : source.connection,
      fromPrefix: values.fromPrefix ?? keyText(source.prefix),
    }),
  };
}

function findEnvironment(project: Project | undefined, name: string): Environment {
  const found = project?.environments.get(name);
  if (!project) {
    throw new UsageError(`--environment requires the file ${projectFileName} in this repository.`);
  }
  if (!found) {
    const names = [...project.environments.keys()].map(shortened).join(', ') || 'none';
    throw new UsageError(`${shortened(project.path)} has no environment '${shortened(name)}'. It has: ${names}.`);
  }
  return found;
}

/** A pipeline has no settings of VS Code, so its options can say where the cluster is. */
function chooseCluster({ connection, isProduction }: Environment, options: SourceOptions): Partial<SourceOptions> {
  if (options.connection) {
    throw new UsageError('Give only one of --connection and --environment.');
  }
  const hasSource = namesCluster(options) || (options.snapshot ?? options.wal) !== undefined;
  return hasSource ? { isProduction } : { connection: [connection], environment: undefined, isProduction };
}

/** A plan or a report among the files of the keys would become a key itself. */
function refuseOutputIn(folder: string | undefined, output: unknown): void {
  const path = folder !== undefined && typeof output === 'string' ? relative(folder, output) : '.';
  if (!path.startsWith('.') && !isAbsolute(path)) {
    throw new UsageError(`${shortened(String(output))} would be a key of the folder. Write it to a different place.`);
  }
}

/** Returns the options for `diff /staging/ /prod/`; undefined for other arguments. */
export function readTwoPrefixes(args: readonly string[]): Values | undefined {
  const [fromPrefix = '', prefix] = args;
  const isFolder = existsSync(join(fromPrefix, markerName));
  const arePrefixes = args.length === 2 && args.every(word => word.endsWith('/')) && !isFolder;
  return arePrefixes ? { from: undefined, fromPrefix, prefix } : undefined;
}

/** Returns what {@link addProject} has added for the input of a capability that takes rules. */
export function findAddedInput({ input }: AnyCapability, { project, folder, isDryRun }: Values): Values {
  return 'ignoreKey' in input.fields || 'toFolder' in input.fields ? { project, folder, isDryRun } : {};
}
