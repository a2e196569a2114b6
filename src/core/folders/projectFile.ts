/**
 * The file in a repository with its environments and rules. Whoever can commit can write it, so it has no address,
 * credential or program, and can only add a mark.
 */

import { chmod, lstat, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { applyEdits, modify, type ParseError, parse } from 'jsonc-parser';
import { bytesFromText, emptyBytes } from '../base/bytes';
import { isRecord, presentItems } from '../base/collections';
import { EtcdscopeError } from '../base/errors';
import { replacePrivateFile } from '../base/partialFiles';
import { count, flag, list, record, type Shape, type ShapeType, text } from '../base/shape';
import { isLaterVersion } from '../base/storedFormats';
import { readTextFile } from '../base/textFile';
import { lineAt } from '../base/textLines';
import { bytesFromKeyText } from '../keyspace/keyText';
import { projectFileName } from './ownFiles';

export interface FieldRule {
  /** A pattern. Without it, the field is ignored in all keys. */
  readonly key?: string | undefined;
  readonly field: string;
}

export interface Rules {
  readonly ignoreKeys: readonly string[];
  readonly ignoreFields: readonly FieldRule[];
  readonly includeSecrets: readonly string[];
}

export interface Environment {
  /** The name or the id of one of the user's own connections. */
  readonly connection: string;
  readonly prefix: Uint8Array;
  readonly isProduction: boolean;
}

export interface Project extends Rules {
  readonly path: string;
  readonly environments: ReadonlyMap<string, Environment>;
}

const maxBytes = 1024 * 1024;
const maxRules = 10_000;

const words = (value: unknown): value is string => text()(value) && value !== '';
const isPrefix = (value: unknown): value is string => text()(value) && bytesFromKeyText(value) !== undefined;
const keyedField = record({ key: words, field: words });
const fieldRule = (value: unknown): value is string | FieldRule =>
  words(value) || (keyedField(value) && Object.keys(value).length === 2);

/** The JSON Schema in media/schemas has the same fields. */
export const projectFields = {
  $schema: text(),
  version: count,
  environments: isRecord,
  ignoreKeys: list(words, maxRules),
  ignoreFields: list(fieldRule, maxRules),
  includeSecrets: list(words, maxRules),
};
export const environmentFields = { connection: words, prefix: isPrefix, production: flag };

/**
 * Returns the nearest file from a folder up to the root of its repository. Outside a repository, only the folder and its
 * parent count, because the folders above can belong to anybody.
 * @throws EtcdscopeError as {@link readProject}.
 */
export async function findProject(start: string): Promise<Project | undefined> {
  for (const folder of (await listUpToRepository(start)) ?? [start, dirname(start)]) {
    const path = join(folder, projectFileName);
    const found = await stat(path).catch(() => undefined);
    // Anybody can put a file into a folder such as /tmp.
    const isShared = found && ((await stat(folder)).mode & 0o1002) === 0o1002;
    if (found && !isShared) {
      return readProject(path);
    }
  }
  return undefined;
}

/** Returns undefined outside a repository. */
async function listUpToRepository(folder: string): Promise<readonly string[] | undefined> {
  if (await lstat(join(folder, '.git')).catch(() => undefined)) {
    return [folder];
  }
  const above = dirname(folder) === folder ? undefined : await listUpToRepository(dirname(folder));
  return above && [folder, ...above];
}

/** @throws EtcdscopeError `project.invalid`, `file.unreadable`. */
export async function readProject(path: string): Promise<Project> {
  const given = parseProject(await readTextFile(path, maxBytes), path);
  if (isLaterVersion('project', given)) {
    throw new EtcdscopeError('project.invalid', { reason: 'newer', path });
  }
  const {
    environments = {},
    ignoreKeys = [],
    ignoreFields = [],
    includeSecrets = [],
  } = checkFields(given, projectFields, { path });
  return {
    path,
    environments: new Map(
      Object.entries(environments).map(([name, each]) => [name, readEnvironment(name, each, path)]),
    ),
    ignoreKeys,
    ignoreFields: ignoreFields.map(rule => (typeof rule === 'string' ? { field: rule } : rule)),
    includeSecrets,
  };
}

function parseProject(content: string, path: string): unknown {
  const errors: ParseError[] = [];
  try {
    const given: unknown = parse(content, errors, { allowTrailingComma: true });
    if (errors.length === 0) {
      return given;
    }
  } catch (error) {
    // The parser recurses into each bracket.
    if (!(error instanceof RangeError)) {
      throw error;
    }
  }
  throw new EtcdscopeError('project.invalid', {
    reason: 'syntax',
    path,
    line: lineAt(content, errors[0]?.offset ?? 0),
  });
}

function readEnvironment(name: string, given: unknown, path: string): Environment {
  const field = `environments.${name}`;
  const { connection, prefix, production = false } = checkFields(given, environmentFields, { path, field });
  if (connection === undefined || prefix === undefined) {
    throw new EtcdscopeError('project.invalid', { reason: 'incomplete', path, field });
  }
  return { connection, prefix: bytesFromKeyText(prefix) ?? emptyBytes, isProduction: production };
}

/** An unknown field is refused, because a misspelled rule or mark would protect nothing. */
function checkFields<Shapes extends Readonly<Record<string, Shape<unknown>>>>(
  given: unknown,
  shapes: Shapes,
  { path, field }: { readonly path: string; readonly field?: string },
): { readonly [Name in keyof Shapes]?: ShapeType<Shapes[Name]> } {
  if (!isRecord(given)) {
    throw new EtcdscopeError('project.invalid', { reason: 'wrongType', path, field });
  }
  for (const [name, value] of Object.entries(given)) {
    const shape = Object.hasOwn(shapes, name) ? shapes[name] : undefined;
    if (!shape?.(value)) {
      const facts = { path, field: presentItems([field, name]).join('.'), names: Object.keys(shapes).join(', ') };
      throw new EtcdscopeError('project.invalid', { ...facts, reason: shape ? 'wrongType' : 'unknownField' });
    }
  }
  return given as never;
}

/** Returns the connections that the environments of some projects mark as production. */
export function listProductionNames(projects: readonly (Project | undefined)[]): readonly string[] {
  const environments = projects.flatMap(project => [...(project?.environments.values() ?? [])]);
  return environments.filter(({ isProduction }) => isProduction).map(({ connection }) => connection);
}

/**
 * Adds rules to the project of a folder, and keeps its comments. Without a project, the file is created at the root of the
 * repository, or else in the folder.
 * @returns the path of the file.
 * @throws EtcdscopeError as {@link readProject}, and the errors of Node.js.
 */
export async function addRules(folder: string, rules: readonly (string | FieldRule)[]): Promise<string> {
  const existing = await findProject(folder);
  const path = existing?.path ?? join((await listUpToRepository(folder))?.at(-1) ?? folder, projectFileName);
  let content = existing ? await readTextFile(path, maxBytes) : '{}\n';
  for (const rule of rules) {
    const name = typeof rule === 'string' ? 'ignoreKeys' : 'ignoreFields';
    const value = typeof rule === 'string' || rule.key !== undefined ? rule : rule.field;
    const formattingOptions = { insertSpaces: true, tabSize: 2 };
    content = applyEdits(content, modify(content, [name, -1], value, { formattingOptions }));
  }
  const mode = existing ? (await stat(path)).mode : 0o644;
  await replacePrivateFile(path, bytesFromText(content), partial => chmod(partial, mode));
  return path;
}
