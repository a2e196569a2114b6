/** Queries for objects, fields and text. */

import { presentItems } from '../base/collections';
import { EtcdscopeError } from '../base/errors';
import { childOf, type FieldPath, isJsonObject, type JsonValue } from './json';
import { pluralOf } from './objectKinds';
import { knownResources, type RegistryKey } from './registryPath';
import { quantityNumber } from './schema';

// Reads a search as kubectl would read its arguments: `svc`, `cm app-config`, `deploy/web -n shop`.

const kubectlVerbs: ReadonlySet<string> = new Set(['get', 'describe', 'edit', 'delete']);

const kubectlNames: ReadonlySet<string> = new Set(['kubectl', 'k', 'oc']);

/** The short names that `kubectl api-resources` lists for Kubernetes and for OpenShift, as `short=resource`. */
const shortNames = new Map(
  `po=pods svc=services cm=configmaps ns=namespaces no=nodes ep=endpoints ev=events sa=serviceaccounts rc=replicationcontrollers
  pv=persistentvolumes pvc=persistentvolumeclaims limits=limitranges quota=resourcequotas deploy=deployments rs=replicasets
  ds=daemonsets sts=statefulsets cj=cronjobs hpa=horizontalpodautoscalers ing=ingresses netpol=networkpolicies ip=ipaddresses
  pdb=poddisruptionbudgets psp=podsecuritypolicies pc=priorityclasses sc=storageclasses vac=volumeattributesclasses
  csr=certificatesigningrequests crd=customresourcedefinitions crds=customresourcedefinitions dc=deploymentconfigs bc=buildconfigs
  is=imagestreams`
    .split(/\s+/)
    .map(row => row.split('=') as [string, string]),
);

/** Returns the short names of a built-in resource: `svc` for `services`. */
export function listShortNames(resource: string): readonly string[] {
  return [...shortNames.keys()].filter(name => shortNames.get(name) === resource);
}

export const builtInResources: ReadonlySet<string> = new Set([
  ...[...knownResources].map(([directory, { resource = directory }]) => resource),
  ...shortNames.values(),
]);

/** One interpretation of the words: one of them names resources, and the others are parts of a namespace or a name. */
export interface KindReading {
  isKindOf(object: Pick<RegistryKey, 'resource' | 'group'>): boolean;
  /** True if Kubernetes itself has the resource. Any other word can be the kind of a custom resource. */
  readonly isBuiltIn: boolean;
  readonly otherWords: readonly string[];
  /** The key of each object of the kind contains one of these, such as `/minions/`. */
  readonly directories: readonly string[];
}

export interface ObjectQuery {
  /** The words in lowercase, without the command and its options. */
  readonly words: readonly string[];
  /** The same words as they were typed. The names of roles can have capital letters. */
  readonly typedWords: readonly string[];
  /** The offset of the first word in the text. */
  readonly start: number;
  readonly namespace: string | undefined;
  /** True if there was a command or an option, so that the text is certainly meant for kubectl. */
  readonly hasSyntax: boolean;
  readonly readings: readonly KindReading[];
}

/** Only the first words are tried as a kind, because each interpretation copies all other words. */
const maxKindWords = 8;

export function parseObjectQuery(text: string): ObjectQuery {
  const matches = [...text.matchAll(/[^ ]+/g)];
  const tokens = matches.map(([token]) => token);
  const isCommand = kubectlNames.has(tokens[0] ?? '') && kubectlVerbs.has(tokens[1] ?? '');
  const typedWords: string[] = [];
  let start: number | undefined;
  let namespace: string | undefined;
  for (let at = isCommand ? 2 : 0; at < tokens.length; at++) {
    const token = tokens[at] as string;
    const [, option, attached] = /^(-n|--namespace|-o|--output)(?:=(.+))?$/.exec(token) ?? [];
    const value = option && (attached ?? tokens[++at]);
    if (value) {
      namespace = option.includes('-n') ? value.toLowerCase() : namespace;
    } else if (token !== '-A' && token !== '--all-namespaces') {
      typedWords.push(token);
      start ??= matches[at]?.index;
    }
  }
  const words = typedWords.map(word => word.toLowerCase());
  const readings = words.slice(0, maxKindWords).map((_, index) => readingOf(words, index));
  return { words, typedWords, start: start ?? 0, namespace, hasSyntax: words.length < tokens.length, readings };
}

/** Reads one word as `kind`, `kind.group` or `kind,kind`, each optionally followed by `/name`. */
function readingOf(words: readonly string[], index: number): KindReading {
  const [list = '', ...name] = (words[index] as string).split('/');
  const kinds = list.split(',').map(each => {
    const [kind = '', ...group] = each.split('.');
    const resources = kind ? [kind, pluralOf(kind), shortNames.get(kind) ?? kind] : [];
    // A short name is not that of a custom resource with the same plural, such as the services of Knative.
    const groups = shortNames.has(kind) && group.length === 0 ? /^[^.]*$|\.(k8s|openshift)\.io$/ : /^/;
    // Both groups of Events are stored in one place.
    return { resources, groups, group: group.join('.').replace(/^events\.k8s\.io$/, '') };
  });
  const named = kinds.flatMap(({ resources }) => resources);
  const renamed = [...knownResources].filter(([, { resource }]) => resource !== undefined && named.includes(resource));
  return {
    directories: [...new Set([...named, ...renamed.map(([path]) => path.split('/').at(-1))])].map(each => `/${each}/`),
    isKindOf: ({ resource, group = '' }) =>
      kinds.some(each => each.resources.includes(resource) && group.startsWith(each.group) && each.groups.test(group)),
    isBuiltIn: kinds.some(({ resources }) => resources.some(resource => builtInResources.has(resource))),
    otherWords: presentItems([...words.filter((_, at) => at !== index), name.length > 0 && name.join('/')]),
  };
}

/** What to search for in the text of values. */
export interface TextQuery {
  readonly kind: 'text' | 'regularExpression';
  readonly text: string;
  readonly isCaseSensitive?: boolean;
}

const fieldOperators = ['=', '!=', '>', '>=', '<', '<=', '~'] as const;
export type FieldOperator = (typeof fieldOperators)[number];

/** A condition for a field: `spec.replicas > 3`. `~` means that the field contains the text. */
export interface FieldQuery {
  readonly kind: 'field';
  /** Its names from the outside in. Lists are searched as a whole: `spec.containers.image` is that of any container. */
  readonly path: readonly string[];
  readonly operator: FieldOperator;
  readonly value: string;
}

export type ValueQuery = TextQuery | FieldQuery;

/** Why a text is not a condition. With `form`, it does not even resemble one. */
export type ConditionProblem = 'form' | 'path' | 'combined' | 'pattern' | 'unit' | 'order';

/** Returns the condition in a text; undefined if it is none. Names can be in brackets: `data["a b"] = 1`. */
export function parseFieldQuery(text: string): FieldQuery | undefined {
  const query = fieldQueryOrProblem(text);
  return typeof query === 'string' ? undefined : query;
}

/** Returns the condition in a text, or why it is none. */
export function fieldQueryOrProblem(text: string): FieldQuery | ConditionProblem {
  const [, typed, operator = '', value = ''] =
    /^\.?((?:\["[^"]+"\]|\[(?!")[^\]]*\]|[^\s=!<>~[])+) *(!=|>=|<=|==?|>|<|~) *(.*)$/su.exec(text.trim()) ?? [];
  if (typed === undefined) {
    return 'form';
  }
  // kubectl and jq write `[*]` and `[]` for all items, and our reports put a name with dots in brackets without quotes.
  const written = typed.replaceAll(/\[("[^"]+"|[^\]]*)\]/g, (part, name: string) => {
    if (name === '' || name === '*') {
      return '';
    }
    return /^('.+'|[\w-]*[./][\w./-]*)$/.test(name) ? `["${name.replace(/^'|'$/g, '')}"]` : part;
  });
  if (!/^([^.[\]"{\\*]+|\["[^"]+"\])(\.[^.[\]"{\\*]+|\["[^"]+"\])*$/.test(written)) {
    return 'path';
  }
  const path = [...written.matchAll(/\["([^"]+)"\]|([^.[\]"]+)/g)].map(([, quoted, plain]) => quoted ?? plain ?? '');
  const problem = isQuoted(value) ? undefined : doubtfulValues.find(([pattern]) => pattern.test(value))?.[1];
  // Other inputs take `30m` as minutes ago. Here it would be the quantity 0.03.
  const isAge = /(Time|Timestamp|At)$/.test(written) && /^\d+m$/.test(value);
  if (!problem && /[<>]/.test(operator) && (isAge || scales.every(scale => Number.isNaN(scale(value))))) {
    return 'order';
  }
  return (
    problem ?? { kind: 'field', path, operator: operator.replace('==', '=') as FieldOperator, value: value.trim() }
  );
}

/**
 * Values that are rarely meant literally. They require quotes, because "nothing was found" would be taken for the
 * answer.
 */
const doubtfulValues: readonly (readonly [RegExp, ConditionProblem])[] = [
  [/\s(and|or)\s|&&|\|\||, ?[\w./-]+ ?[=!<>~]/i, 'combined'],
  // A single `*` is a usual value in the rules of a Role.
  [/^[=~<>^]|.\*|\*.|\|/, 'pattern'],
  [/^[\d.]+([kmgt]i|[kmgtKMGT]i?[bB])$/, 'unit'],
];

/** The ways to put values in order: as numbers or quantities, and as times. Each returns NaN for other strings. */
const scales = [quantityNumber, (text: string) => (/^\d{4}-\d\d-\d\d/.test(text) ? Date.parse(text) : Number.NaN)];

function isQuoted(value: string): boolean {
  return /^("[^"]*"|'[^']*')$/.test(value);
}

export interface FoundField {
  readonly path: FieldPath;
  readonly value: JsonValue;
}

/**
 * Returns the fields at the path of a query that fulfil its condition. A field that does not exist fulfils none, not
 * even `!=`.
 */
export function fieldsThatMatch(object: JsonValue, { path, operator, value }: FieldQuery): readonly FoundField[] {
  return fieldsAt(object, path, []).filter(field => matches(field.value, operator, value));
}

function fieldsAt(value: JsonValue, names: readonly string[], path: FieldPath): readonly FoundField[] {
  if (Array.isArray(value)) {
    return value.flatMap((item, index) => fieldsAt(item, names, [...path, index]));
  }
  if (names.length === 0) {
    return [{ path, value }];
  }
  if (!isJsonObject(value)) {
    return [];
  }
  // Names can contain dots, such as the label `app.kubernetes.io/name`.
  let found: readonly FoundField[] = [];
  let name = '';
  for (const [index, part] of names.entries()) {
    name = index === 0 ? part : `${name}.${part}`;
    const next = childOf(value, name);
    found = next === undefined ? found : found.concat(fieldsAt(next, names.slice(index + 1), [...path, name]));
  }
  return found;
}

function matches(field: JsonValue, operator: FieldOperator, value: string): boolean {
  if (isJsonObject(field)) {
    // As in jq, this asks whether the field is set.
    return operator === '!=' && value === 'null';
  }
  const text = String(field);
  const meant = isQuoted(value) ? value.slice(1, -1) : value;
  if (operator === '~') {
    return text.toLowerCase().includes(meant.toLowerCase());
  }
  // A date is equal to every time of that day.
  if (operator.endsWith('=') && /^\d{4}-\d\d-\d\d$/.test(value) && text.split(/[T ]\d\d:/, 1)[0] === value) {
    return operator !== '!=';
  }
  if (operator === '=' || operator === '!=') {
    // The version "1.10" is not 1.1, but the quantity 1024Mi is 1Gi.
    const isAmount = typeof field === 'number' || [text, value].some(each => /\d[a-z]i?$/i.test(each));

    const isEqual = text === value || text === meant || (isAmount && quantityNumber(text) === quantityNumber(value));
    return isEqual === (operator === '=');
  }
  return scales.some(scale => {
    const difference = scale(text) - scale(value);
    if (difference === 0) {
      return operator.endsWith('=');
    }
    return operator.startsWith('>') ? difference > 0 : difference < 0;
  });
}

/**
 * Returns the pattern for all matches of a query. Letters match in upper and lower case, unless the query says
 * otherwise.
 * @throws EtcdscopeError `search.badPattern` with the fact `reason`.
 */
export function patternOf({ kind, text, isCaseSensitive = false }: TextQuery): RegExp {
  const source = kind === 'text' ? text.replaceAll(/[\\^$.*+?()[\]{}|/]/g, '\\$&') : text;
  try {
    return new RegExp(source, isCaseSensitive ? 'gmu' : 'gimu');
  } catch (cause) {
    // V8 says "Invalid regular expression: /the expression/: the reason". Users also search for passwords.
    const reason = (cause as Error).message.replace(/^.*: /s, '');
    throw new EtcdscopeError('search.badPattern', { reason }, { cause });
  }
}

/** A line with a match. */
export interface FoundLine {
  /** From 0, in the document of the key. */
  readonly line: number;
  /** The position of the first match in the whole line, in UTF-16 code units. */
  readonly column: number;
  /** The line, or the part of a long one around the match. */
  readonly text: string;
  /** The position of the match in {@link text}. */
  readonly start: number;
  readonly end: number;
}

/** A part of a text that gets new content. Positions in UTF-16 code units. */
export interface Replacement {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}
