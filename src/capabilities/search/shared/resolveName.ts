import { presentItems } from '#core/base/collections';
import { Limiter } from '#core/base/concurrency';
import { EtcdscopeError, throwUnless } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { CallOptions, RangeResult } from '#core/base/keyValue';
import { nearestName } from '#core/formats/nearestName';
import { countKeys } from '#core/keyspace/countKeys';
import type { Deletion } from '#core/keyspace/deletedKeys';
import { keyText } from '#core/keyspace/keyText';
import { readKeyAtRevision } from '#core/keyspace/readKey';
import { walkValues } from '#core/keyspace/walkValues';
import { pluralOfKind } from '#core/kubernetes/objectKinds';
import { builtInResources, type ObjectQuery, parseObjectQuery } from '#core/kubernetes/objectQuery';
import { objectOfKey } from '#core/kubernetes/registryObjects';
import { describeRegistryKey, knownResources, partsOf, registryOfKey } from '#core/kubernetes/registryPath';
import { keyFromInput, prefixFromInput } from '#report/keyInput';
import { nameText } from '#report/messageText';
import { knownRegistries } from '../../knownRegistries';
import type { Source } from '../../source';
import {
  definedDirectory,
  definitions,
  findCategoryDirectories,
  type ResourceDirectory,
  resourceDirectories,
  usedRegistries,
} from '../resourceDirectories';
import { createLayoutError, findUnknownLayout, hasUnknownLayout, type ObjectPath } from '../unknownLayout';

export interface Named {
  readonly key: Uint8Array;
  /**
   * `typed` if the text is itself the key or the prefix. A `directory` has all objects of a type, or those in one
   * namespace.
   */
  readonly kind: 'typed' | 'object' | 'directory';
  /** All directories of a list of types, such as `pods,svc`. */
  readonly directories?: readonly Uint8Array[];
  /** The keys of several named objects, in the order of their names. They are in the `directories`, if they exist. */
  readonly objects?: readonly Uint8Array[];
  /** True for a typed key that could also name objects of Kubernetes. */
  readonly hidesObjects?: boolean;
  /** True if the text has no namespace, and only one has such an object. */
  readonly isNamespaceGuessed?: boolean;
  /** The response that has shown that the object exists. Using it saves a round trip. */
  readonly read?: RangeResult | undefined;
  /** For a deleted object, the revision that has its last value. */
  readonly lastRevision?: bigint | undefined;
}

export interface NameOptions extends CallOptions {
  /**
   * `read` is about what exists or has existed, and `watch` also about what may come. The others are writes, for which
   * nothing is guessed. Default: `read`.
   */
  readonly use?: 'read' | 'watch' | 'change' | 'create' | 'restore';
  /** True if an option has given the namespace, so that the text cannot be a key. */
  readonly hasScope?: boolean;
  /** A second source that can have the object, such as the backup to restore it from. */
  readonly other?: Source | undefined;
}

/** A text that can be a key or the name of objects. */
interface NameRequest {
  readonly text: string;
  /** The text, taken as a key. */
  readonly typed: Named;
  readonly query: ObjectQuery;
  readonly path: ObjectPath | undefined;
  readonly use: NameOptions['use'];
  readonly lookup: Lookup;
}

/** Where the objects of a path can be stored. */
interface Candidates extends ObjectPath {
  readonly directories: readonly ResourceDirectory[];
  /** The path of each directory, with the namespace if one applies. */
  readonly scopes: readonly string[];
  readonly keys: readonly string[];
  readonly lacksNamespace: boolean;
  readonly canBeKey: boolean;
}

const maxNamed = 5;
const maxDeletedDefinitions = 100;

/**
 * Returns the key or the prefix that a text names. A key of the store wins over an object of the same spelling, except
 * that a restore is then refused.
 * @throws EtcdscopeError `input.notOneObject`; `key.notFound`, with the fact `meant` if there is a likely key;
 * `key.invalid`; what the sources throw.
 */
export async function resolveName(source: Source, text: string, options: NameOptions = {}): Promise<Named> {
  const typed = { kind: 'typed', key: prefixFromInput(text) } as const;
  const { use = 'read', other, signal } = options;
  const lookup = new Lookup(other ? [source, other] : [source], { signal });
  const query = parseObjectQuery(text);
  const path = objectPathOf(query);
  if (!path && !query.hasSyntax) {
    const meant = await keyMeantBy(text, lookup);
    if (meant !== undefined) {
      throw new EtcdscopeError('key.notFound', { key: text, meant, reason: 'name' });
    }
    return typed;
  }
  const request = { text, typed, query, path, use, lookup };
  if (!options.hasScope && (await lookup.hasPrefix(text))) {
    return resolveAsKey(
      request,
      query.readings[0]?.isBuiltIn && (await usedRegistries(source.reader, { signal })).length > 0,
    );
  }
  const directories = path ? await lookup.directoriesOf(path.type, query.hasSyntax || use === 'restore') : [];
  if (!path || directories.length === 0) {
    if (query.hasSyntax && (await usedRegistries(source.reader, { signal })).length > 0) {
      const other = path && (await resolveInUnknownLayout(request, path, []));
      if (other) {
        return other;
      }
      throw new EtcdscopeError('input.notOneObject', { name: text, reason: path ? 'type' : 'syntax' });
    }
    return typed;
  }
  const candidates = listCandidates(query, path, directories);
  return use === 'read' || use === 'watch' ? resolveForRead(request, candidates) : resolveForWrite(request, candidates);
}

function listCandidates(query: ObjectQuery, path: ObjectPath, directories: readonly ResourceDirectory[]): Candidates {
  const { namespace, name } = path;
  const scopes = directories.map(each => pathInScope(each, namespace));
  const lacksNamespace = namespace === undefined && directories.some(({ isNamespaced }) => isNamespaced);
  const keys = scopes.map(scope => scope + (name ?? ''));
  const canBeKey = !query.hasSyntax && query.words.length === 1;
  return { ...path, directories, scopes, keys, lacksNamespace, canBeKey };
}

function pathInScope({ path, isNamespaced }: ResourceDirectory, namespace: string | undefined): string {
  return isNamespaced && namespace ? `${path}${namespace}/` : path;
}

function createRefusal({ text, query }: NameRequest, reason: string, found: string): EtcdscopeError {
  const escaped = `\\x${text.charCodeAt(0).toString(16)}${query.typedWords.join(' ').slice(1)}`;
  return new EtcdscopeError('input.notOneObject', { name: text, reason, found, escaped });
}

/**
 * Returns the directory of a whole type whose keys have an unknown layout; undefined if its layout is the usual one.
 * @throws EtcdscopeError `input.notOneObject` for a write, a namespace or a name, whose keys would be a guess.
 */
async function resolveInUnknownLayout(
  { text, use, lookup }: NameRequest,
  path: ObjectPath,
  directories: readonly ResourceDirectory[],
): Promise<Named | undefined> {
  const { reader } = lookup.sources[0] as Source;
  const usual = directories.map(each => each.path);
  const found = await findUnknownLayout(reader, path.type, usual, lookup.options);
  if (found.length === 0) {
    return undefined;
  }
  if (path.name === undefined && path.namespace === undefined && (use === 'read' || use === 'watch')) {
    return { kind: 'directory', key: onlyOf(found, text) };
  }
  throw await createLayoutError(reader, text, path, found, lookup.options);
}

/** Returns true if Kubernetes could store a type in several places, or if a definition decides where. */
function canHaveOtherLayout({ query }: NameRequest, { directories }: Candidates): boolean {
  return directories.length > 1 || query.readings[0]?.isBuiltIn !== true;
}

async function resolveAsKey(request: NameRequest, hidesObjects = false): Promise<Named> {
  const { typed, path, use, lookup } = request;
  // Whoever can write a key `ns/shop` must not be able to turn the restore of that namespace into a success.
  const directories = use === 'restore' && path?.name ? await lookup.directoriesOf(path.type) : [];
  const scopes = directories.map(each => each.path);
  const hidden = scopes.length > 0 ? await lookup.named(scopes, path?.name ?? '') : [];
  if (hidden.length > 0) {
    throw createRefusal(request, 'keyOrObject', namesText(hidden));
  }
  return { ...typed, hidesObjects };
}

/**
 * What a write hits must not depend on which objects exist: a script that deletes its own key `nodes/a` can run twice.
 */
async function resolveForWrite(request: NameRequest, candidates: Candidates): Promise<Named> {
  const { text, query, use, lookup } = request;
  const { type, namespace, name, directories, keys, lacksNamespace, canBeKey } = candidates;
  if (!query.hasSyntax && (await lookup.wasDeleted(text))) {
    return resolveAsKey(request, true);
  }
  if (canHaveOtherLayout(request, candidates)) {
    await resolveInUnknownLayout(request, candidates, directories);
  }
  const reason = writeRefusal(use, {
    canBeKey,
    lacksNamespace,
    name,
    hasOtherScope: namespace !== undefined && directories.some(({ isNamespaced }) => !isNamespaced),
  });
  if (reason) {
    throw createRefusal(request, reason, name === undefined ? namesText(keys) : nameText(`${type} ${name}`));
  }
  if (keys.length > 1 && use === 'change') {
    const existing = await lookup.those(keys, async key =>
      name === undefined ? lookup.hasPrefix(key) : Boolean((await lookup.readFromCluster(keyFromInput(key)))?.count),
    );
    throw new EtcdscopeError('input.notOneObject', { name: text, found: namesText(existing) });
  }
  return { kind: name === undefined ? 'directory' : 'object', key: onlyOf(keys, text) };
}

async function resolveDirectory(request: NameRequest, candidates: Candidates): Promise<Named> {
  const { text, use, lookup } = request;
  const { scopes, directories } = candidates;
  const used = canHaveOtherLayout(request, candidates)
    ? await lookup.those(scopes, each => lookup.hasPrefix(each))
    : scopes;
  // In an unknown layout, the directory of a namespace can be that of a workspace with the same name.
  const mayBeMistaken = candidates.namespace !== undefined && canHaveOtherLayout(request, candidates);
  if (used.length > 0 && !(mayBeMistaken && (await lookup.hasUnknownLayout(directories)))) {
    return { kind: 'directory', key: onlyOf(used, text) };
  }
  const other = await resolveInUnknownLayout(request, candidates, directories);
  // A watch is about objects that are yet to come, so none of its directories is the right one by default.
  if (other || scopes.length === 1 || use === 'watch') {
    return other ?? { kind: 'directory', key: onlyOf(scopes, text) };
  }
  const emptied = await lookup.those(scopes, each => lookup.wasDeleted(each));
  return { kind: 'directory', key: onlyOf(emptied.length > 0 ? emptied : scopes.slice(0, 1), text) };
}

async function resolveForRead(request: NameRequest, candidates: Candidates): Promise<Named> {
  const { text, typed, use, lookup } = request;
  const { name, directories, scopes, keys, lacksNamespace, canBeKey } = candidates;
  if (name === undefined) {
    return resolveDirectory(request, candidates);
  }
  const read = keys.length === 1 && !lacksNamespace ? await lookup.readFromCluster(onlyOf(keys, text)) : undefined;
  if (read?.count) {
    return { kind: 'object', key: onlyOf(keys, text), read };
  }
  const found = await lookup.named(lacksNamespace ? scopes : keys, name);
  if (found.length > 0) {
    const lastRevision = lookup.lastRevisions.get(found[0] ?? '');
    return { kind: 'object', key: onlyOf(found, text), lastRevision, isNamespaceGuessed: lacksNamespace };
  }
  if (canBeKey && (await lookup.wasDeleted(text))) {
    return typed;
  }
  if (canHaveOtherLayout(request, candidates)) {
    await resolveInUnknownLayout(request, candidates, directories);
  }
  const meant = use === 'read' || lacksNamespace ? await lookup.similar(directories, scopes, name) : undefined;
  if (meant !== undefined || lacksNamespace || (keys.length > 1 && use === 'read')) {
    throw new EtcdscopeError('key.notFound', { key: text, meant, reason: 'name', isSimilar: meant !== undefined });
  }
  return { kind: 'object', key: onlyOf(keys, text) };
}

const maxTypes = 30;

/** The built-in types of kubectl's category `all`, in its order. */
const typesOfAll = ['po', 'rc', 'svc', 'ds', 'deploy', 'rs', 'sts', 'hpa', 'cj', 'jobs.batch'];

/**
 * Returns the directories of a list of types, such as `pods,svc` or `all`; undefined for any other text, and if a key
 * has this name.
 * @param scope `-A`, `-n NAMESPACE` or nothing.
 * @throws as {@link resolveName}.
 */
export async function resolveTypeList(
  source: Source,
  list: string,
  scope: string,
  options: NameOptions,
): Promise<Named | undefined> {
  const types = list.split(',');
  const hasSeveral = types.length > 1 || list === 'all';
  const isList = hasSeveral && types.length <= maxTypes && types.every(type => /^[a-z][a-z\d.-]*$/i.test(type));
  if (!isList || (scope === '' && (await new Lookup([source], options).hasPrefix(list)))) {
    return undefined;
  }
  const resolveType = (type: string) => resolveName(source, `${type} ${scope}`.trim(), options);
  const resolveAll = async (): Promise<readonly Named[]> => {
    const [builtIn, custom] = await Promise.all([
      Promise.all(typesOfAll.map(resolveType)),
      findCategoryDirectories(source.reader, 'all', options),
    ]);
    const { namespace } = parseObjectQuery(scope);
    return [
      ...builtIn,
      ...custom.map((each): Named => ({ kind: 'directory', key: keyFromInput(pathInScope(each, namespace)) })),
    ];
  };
  const named = (await Promise.all(types.map(type => (type === 'all' ? resolveAll() : resolveType(type))))).flat();
  const directories = [...new Map(named.map(({ key }) => [keyText(key), key])).values()];
  return named.every(({ kind }) => kind === 'directory') ? { ...(named[0] as Named), directories } : undefined;
}

/** Returns true if a word begins with a type of objects that the source has: `pod`, `pod/web` or `pods,svc`. */
export async function beginsWithType(source: Source, word: string, options: CallOptions): Promise<boolean> {
  const [type] = /^[a-z][a-z\d.-]*(?=$|[,/])/i.exec(word) ?? [];
  return type !== undefined && (await new Lookup([source], options).directoriesOf(type)).length > 0;
}

const maxCompletions = 500;

/** Returns the names in a directory of each API server that begin with a text. */
async function listNames({ reader }: Source, directory: string, typed: string, options: CallOptions) {
  const registries = await usedRegistries(reader, options);
  const names: string[] = [];
  for (const registry of registries) {
    const range = prefixRange(keyFromInput(`${registry}/${directory}${typed}`));
    const { keyValues } = await reader.range({ ...range, keysOnly: true, limit: maxCompletions }, options);
    names.push(...keyValues.map(({ key }) => keyText(key).replace(/.*\//s, '')));
  }
  return { names, hasKubernetes: registries.length > 0 };
}

/** Returns the built-in and custom types that begin with a text; none for a store without Kubernetes. */
export async function completeType(source: Source, typed: string, options: CallOptions): Promise<readonly string[]> {
  const { names, hasKubernetes } = await listNames(source, definitions, typed, options);
  const builtIn = new Set([...knownResources].map(([directory, { resource = directory }]) => resource));
  return hasKubernetes ? [...[...builtIn].filter(name => name.startsWith(typed)), ...names].sort() : [];
}

/** Returns the namespaces that begin with a text. */
export async function completeNamespace(source: Source, typed: string, options: CallOptions) {
  return [...new Set((await listNames(source, 'namespaces/', typed, options)).names)];
}

const maxObjectNames = 1000;

/**
 * Returns the objects of several names: `pod a b`, `pod,svc a` or `pod/a svc/b`. One that does not exist is included if
 * its key is certain, and is otherwise passed to `onMissing`.
 * @param scope `-A`, `-n NAMESPACE` or nothing.
 * @throws as {@link resolveName}.
 */
export async function resolveNameList(
  source: Source,
  words: readonly string[],
  scope: string,
  options: NameOptions & { onMissing(name: string): void },
): Promise<Named> {
  const [first = '', ...others] = words;
  const names = first.includes('/') ? words : first.split(',').flatMap(type => others.map(name => `${type} ${name}`));
  const refusal = () => new EtcdscopeError('input.notOneObject', { name: words.join(' '), reason: 'syntax' });
  if (names.length > maxObjectNames) {
    throw refusal();
  }
  const limiter = new Limiter(16);
  const resolveOne = (name: string) =>
    resolveName(source, `${name} ${scope}`.trim(), { ...options, hasScope: true }).catch(error => {
      throwUnless(error, 'key.notFound');
      options.onMissing(name);
      return undefined;
    });
  const found = presentItems(await Promise.all(names.map(name => limiter.run(() => resolveOne(name), options.signal))));
  if (found.some(({ kind }) => kind !== 'object')) {
    throw refusal();
  }
  const objects = found.map(({ key }) => key);
  const parents = new Set(objects.map(key => keyText(key).replace(/[^/]*$/, '')));
  const directories = [...parents].map(keyFromInput);
  if (!directories[0]) {
    throw new EtcdscopeError('key.notFound', { key: words.join(' '), reason: 'name' });
  }
  return { kind: 'directory', key: directories[0], directories, objects };
}

/** What the text of a search of keys stands for. */
interface QueryMeaning {
  /** The text with the full name of a custom type in place of its short name, which no key contains. */
  readonly full?: string | undefined;
  /** A guess: the text with the path that Kubernetes uses, or with the proper spelling of a type. */
  readonly meant?: string | undefined;
}

/**
 * Returns the other spellings of a search. This can read all definitions of custom resources.
 * @throws what the source throws.
 */
export async function meaningOfQuery(source: Source, text: string, options: CallOptions): Promise<QueryMeaning> {
  const lookup = new Lookup([source], options);
  const query = parseObjectQuery(text);
  const type = objectPathOf(query)?.type;
  const [reading] = query.readings;
  if (type === undefined || reading?.isBuiltIn) {
    return { meant: /^\/[\w./-]+$/.test(text) ? await keyMeantBy(text, lookup) : undefined };
  }
  const withType = (other: string) => text.slice(0, query.start) + other + text.slice(query.start + type.length);
  const current = await lookup.directoriesOf(type);
  // A search must also work if the history cannot be read, as without a quorum.
  const directories = current.length > 0 ? current : await lookup.formerDirectoriesOf(type).catch(() => []);
  if (directories.length > 0) {
    const found = directories.flatMap(
      ({ path }) => describeRegistryKey(keyFromInput(`${path}name`), source.etcdPrefixes) ?? [],
    );
    // Several definitions can claim one short name.
    const types = new Set(found.filter(each => !reading?.isKindOf(each)).map(each => `${each.resource}.${each.group}`));
    return types.size > 0 ? { full: withType([...types].join(',')) } : {};
  }
  // Two edits turn ordinary words into types, such as "models" into "nodes".
  const [near] = [type, pluralOfKind(type)].flatMap(each => nearestName(each, [...builtInResources], 1) ?? []);
  return near && type.length > 5 && (await lookup.directoriesOf(near)).length > 0 ? { meant: withType(near) } : {};
}

/** Returns why a name does not say for certain what to write. */
function writeRefusal(
  use: NameOptions['use'],
  {
    canBeKey,
    lacksNamespace,
    hasOtherScope,
    name,
  }: Record<'canBeKey' | 'lacksNamespace' | 'hasOtherScope', boolean> & { name: string | undefined },
): string | undefined {
  if (hasOtherScope) {
    return 'clusterScope';
  }
  if (lacksNamespace && name !== undefined) {
    return 'namespace';
  }
  return canBeKey && (use !== 'restore' || name === undefined) ? 'keyOrObject' : undefined;
}

/** Reads `TYPE`, `TYPE/NAME`, `TYPE NAME` and `TYPE NAMESPACE/NAME`. Returns undefined for anything else. */
function objectPathOf({ typedWords, namespace }: ObjectQuery): ObjectPath | undefined {
  const [, type, own = namespace, name] =
    /^([a-z][a-z\d.-]*)(?:(?:\/| (?:([a-z\d-]+)\/)?)([^\s/\\]+))?$/i.exec(typedWords.join(' ')) ?? [];
  const isValid = own === (namespace ?? own) && /^[a-z\d-]*$/.test(own ?? '') && !name?.startsWith('-');
  return type !== undefined && isValid ? { type, namespace: own, name } : undefined;
}

/** Returns where Kubernetes really stores what a missing key names: `/registry/minions/a` for `/registry/nodes/a`. */
async function keyMeantBy(text: string, lookup: Lookup): Promise<string | undefined> {
  const { etcdPrefixes } = lookup.sources[0] as Source;
  const registry = registryOfKey(text, etcdPrefixes);
  const isUnknown = describeRegistryKey(prefixFromInput(text), etcdPrefixes)?.what === 'other';
  if (registry === undefined || !isUnknown || (await lookup.hasPrefix(text))) {
    return undefined;
  }
  const [type = '', rest = ''] = partsOf(text.slice(registry.length + 1), 2);
  const keys = (await lookup.directoriesOf(type))
    .map(({ path }) => path + rest)
    .filter(key => key.startsWith(`${registry}/`));
  const [meant] = await lookup.those(keys, async key => (await lookup.hasPrefix(key)) || lookup.wasDeleted(key));
  return meant !== undefined && !(await lookup.wasDeleted(text)) ? meant : undefined;
}

function onlyOf(keys: readonly string[], name: string): Uint8Array {
  if (keys.length > 1) {
    throw new EtcdscopeError('input.notOneObject', { name, found: namesText(keys) });
  }
  return keyFromInput(keys[0] ?? '');
}

function namesText(keys: readonly string[]): string {
  return presentItems([...keys.slice(0, maxNamed).map(nameText), keys.length > maxNamed && '…']).join(', ');
}

/** Asks all sources at once. Keys are in the notation of `keyText`. What the user cannot read counts as missing. */
class Lookup {
  /** Of the deleted objects that {@link named} has returned. */
  readonly lastRevisions = new Map<string, bigint>();

  constructor(
    readonly sources: readonly Source[],
    readonly options: CallOptions,
  ) {}

  async those(keys: readonly string[], test: (key: string) => Promise<boolean>): Promise<readonly string[]> {
    const passed: string[] = [];
    for (const key of keys) {
      if (await test(key)) {
        passed.push(key);
      }
    }
    return passed;
  }

  /** @param searchesHistory True to also find a type whose definition, or whose whole API server, was deleted. */
  async directoriesOf(type: string, searchesHistory = false): Promise<readonly ResourceDirectory[]> {
    const all = await this.ask(({ reader }) => resourceDirectories(reader, type, this.options));
    const former = all.length === 0 && searchesHistory ? await this.formerDirectoriesOf(type) : [];
    const found = new Map([...all, ...former].map(each => [each.path, each]));
    const [reading] = parseObjectQuery(type).readings;
    const { reader, etcdPrefixes } = this.sources[0] as Source;
    const registries = found.size === 0 && searchesHistory ? await knownRegistries(reader) : [];
    const deletions = await Promise.all(registries.slice(0, maxNamed).map(registry => this.deleted(`${registry}/`)));
    for (const { key } of deletions.flat()) {
      const object = objectOfKey(key, etcdPrefixes);
      if (object && reading?.isKindOf(object)) {
        const isNamespaced = object.namespace !== undefined;
        const segments = keyText(key).split('/');
        const path = `${segments.slice(0, isNamespaced ? -2 : -1).join('/')}/`;
        found.set(path, { path, isNamespaced });
      }
    }
    return [...found.values()];
  }

  /** Returns the directories of a type whose definition was deleted. Only that has its short names. */
  async formerDirectoriesOf(type: string): Promise<readonly ResourceDirectory[]> {
    const { reader } = this.sources[0] as Source;
    const found: ResourceDirectory[] = [];
    for (const registry of await usedRegistries(reader, this.options)) {
      const deletions = await this.deleted(`${registry}/${definitions}`);
      for (const { key, revision } of deletions.slice(0, maxDeletedDefinitions)) {
        const last = await readKeyAtRevision(reader, key, { ...this.options, revision: revision - 1n });
        if (typeof last === 'object') {
          found.push(...definedDirectory(registry, last, type));
        }
      }
    }
    return found;
  }

  async readFromCluster(key: Uint8Array): Promise<RangeResult | undefined> {
    const { kind, reader } = this.sources[0] as Source;
    return kind === 'cluster'
      ? reader.range({ key }, this.options).catch(error => void throwUnless(error, 'auth.permissionDenied'))
      : undefined;
  }

  async hasUnknownLayout(directories: readonly ResourceDirectory[]): Promise<boolean> {
    const found = await this.ask(({ reader }) =>
      Promise.all(directories.map(({ path }) => hasUnknownLayout(reader, keyFromInput(path), this.options))),
    );
    return found.includes(true);
  }

  async hasPrefix(prefix: string): Promise<boolean> {
    const counts = await this.ask(async ({ reader }) => [
      await countKeys(reader, prefixFromInput(prefix), this.options),
    ]);
    return counts.some(count => count > 0);
  }

  async wasDeleted(prefix: string): Promise<boolean> {
    return (await this.deleted(prefix)).length > 0;
  }

  /**
   * Returns the first objects of this name below the prefixes: those that exist, or else those that were deleted. Each
   * prefix counts on its own.
   */
  async named(prefixes: readonly string[], name: string): Promise<readonly string[]> {
    const isNamed = (key: string) => key.endsWith(`/${name}`);
    const found = [...(await this.existing(prefixes, isNamed))];
    for (const prefix of prefixes.filter(each => !found.some(key => key.startsWith(each)))) {
      for (const { key, revision } of (await this.deleted(prefix))
        .filter(each => isNamed(keyText(each.key)))
        .slice(0, maxNamed + 1)) {
        found.push(keyText(key));
        this.lastRevisions.set(keyText(key), revision - 1n);
      }
    }
    return [...new Set(found)];
  }

  /** Returns an object with a similar name, or one of the same name in a different namespace. */
  async similar(
    directories: readonly ResourceDirectory[],
    scopes: readonly string[],
    name: string,
  ): Promise<string | undefined> {
    const nameOf = (key: string) => key.slice(key.lastIndexOf('/') + 1);
    const [same] = await this.existing(
      directories.map(({ path }) => path),
      key => nameOf(key) === name,
    );
    const close = same ? [] : await this.existing(scopes, key => nearestName(name, [nameOf(key)]) !== undefined);
    return same ?? close.find(key => nameOf(key) === nearestName(name, close.map(nameOf)));
  }

  private existing(prefixes: readonly string[], test: (key: string) => boolean): Promise<readonly string[]> {
    return this.ask(async ({ reader }) => {
      const found: string[] = [];
      for await (const { keyValues } of walkValues(reader, prefixes.map(keyFromInput), {
        ...this.options,
        keysOnly: true,
      })) {
        const keys = keyValues.map(({ key }) => keyText(key));
        found.push(...keys.filter(test).slice(0, maxNamed + 1));
        if (found.length > maxNamed) {
          break;
        }
      }
      return found;
    });
  }

  private deleted(prefix: string): Promise<readonly Deletion[]> {
    return this.ask(async source => {
      const { deletions } = await (source.store ?? source.file).deletions(keyFromInput(prefix), this.options);
      return deletions;
    });
  }

  private async ask<T>(question: (source: Source) => Promise<readonly T[]>): Promise<readonly T[]> {
    const answers = this.sources.map(source =>
      question(source).catch(error => throwUnless(error, 'auth.permissionDenied')),
    );
    return (await Promise.all(answers)).flatMap(answer => answer ?? []);
  }
}
