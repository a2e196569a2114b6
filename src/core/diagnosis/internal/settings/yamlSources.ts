/** Reads the configuration file of etcd, and the command of etcd in a Pod. */

import { type Document, isMap, isNode, isScalar, isSeq, LineCounter, Scalar, visit, type YAMLMap } from 'yaml';
import { readYamlDocuments, YamlNestingError } from '../../../base/yamlDocuments';
import { parseGoInteger } from './goValues';
import {
  type Assignment,
  type ConfigurationSource,
  evidenceAt,
  type Field,
  type FieldValue,
  insertedValue,
  isEtcdProgram,
  type Place,
  type PodSource,
  unknownPart,
} from './settingsSource';
import { keyTable } from './settingTables';

/** The status of a Pod has about ten levels. */
const maxNesting = 30;

type Locate = (node: unknown) => Place;

/** Returns undefined if the text is neither a Pod that runs etcd directly, nor a configuration file of etcd. */
export function readYamlSource(file: string, text: string): PodSource | ConfigurationSource | undefined {
  const isPod = /\bkind"?: ?"?Pod\b/.test(text);
  if (!isPod && !isConfiguration(file, text)) {
    return undefined;
  }
  const lines = new LineCounter();
  const [document, second] = parse(text, lines);
  const placeAt = (offset = 0) => ({ file, line: lines.linePos(offset).line });
  const locate: Locate = node => placeAt(isNode(node) ? node.range?.[0] : 0);
  const errorOffset = document && findSyntaxError(document);
  if (errorOffset !== undefined) {
    // A quote that is not closed is noticed at the end of the text.
    const place = placeAt(Math.min(errorOffset, text.trimEnd().length - 1));
    const syntaxError = evidenceAt(place, text.split('\n')[place.line - 1]?.trim() ?? '');
    if (!isPod) {
      return { kind: 'configuration', file, fields: [], syntaxError };
    }
    const unread = { words: [], variables: [], hasOtherVariables: false, version: undefined };
    return isManifestFile(file, text) ? { kind: 'pod', file, ...unread, syntaxError } : undefined;
  }
  // Several documents are a paste, or the files of several members.
  if (!isMap(document?.contents) || isMap(second?.contents)) {
    return undefined;
  }
  return isPod
    ? readPod(file, document.contents, locate)
    : { kind: 'configuration', file, fields: listFields(document.contents, locate) };
}

function parse(text: string, lines: LineCounter): ReturnType<typeof readYamlDocuments> {
  try {
    // `resolveScalar` decides the types, because Go's parser differs from all schemas of this one.
    return readYamlDocuments(text, { schema: 'failsafe', isForGoYaml: true, maxNesting, onNewLine: lines.addNewLine });
  } catch (error) {
    if (error instanceof YamlNestingError) {
      return [];
    }
    throw error;
  }
}

/** Returns the offset of the first error. A value that begins with `*` is one, unless it names an anchor. */
function findSyntaxError(document: Document): number | undefined {
  let offset = document.errors[0]?.pos[0];
  const anchors = new Set<string>();
  visit(document, {
    Alias: (_key, { source, range }) => {
      offset ??= anchors.has(source) ? undefined : range?.[0];
    },
    Value: (_key, { anchor }) => {
      anchors.add(anchor ?? '');
    },
  });
  return offset;
}

/** A paste or a template is not valid YAML either, although the real file can be. */
function isManifestFile(file: string, text: string): boolean {
  const hasOtherText = /\{[{%]|^\S*[$#] (?:cat|sudo|kubectl) /m.test(text);
  return /\.ya?ml$/.test(file) && /^kind: ?"?Pod\b/m.test(text) && !hasOtherText;
}

/** k3s, Patroni and charts have files with some of the same keys, and a paste has lines of a terminal between them. */
function isConfiguration(file: string, text: string): boolean {
  const isJson = text.trimStart().startsWith('{');
  const lines = text.split('\n').filter(line => /^(?!---|- )[^\s#]/.test(line));
  const found = isJson
    ? text.matchAll(/"([\w-]{1,80})" ?:/g)
    : lines.map(line => /^["']?([\w-]{1,80})["']? ?:/.exec(line));
  const keys = Array.from(found, match => match?.[1]);
  const known = keys.filter(key => key !== undefined && keyTable.isInAnyRelease(key));
  const hasOwnKey = known.some(key => /-urls$|^initial-cluster|-transport-security$/.test(key ?? ''));
  const hasFileName = /\.(?:ya?ml|conf|json)$|(?:^|\/)config$/.test(file);
  const isTemplate = /\{[{%]/.test(text);
  const isWholeFile = !keys.includes(undefined) || (hasFileName && !lines.some(line => /^\S*[$#] /.test(line)));
  const hasEtcdKeys = hasOwnKey
    ? known.length * 2 >= keys.length
    : known.includes('name') && known.length * 3 >= keys.length * 2;
  return hasEtcdKeys && isWholeFile && !isTemplate;
}

function listFields(map: YAMLMap, locate: Locate, section = ''): readonly Field[] {
  return map.items.flatMap(({ key, value }) => {
    const name = section ? `${section}.${textOf(key)}` : textOf(key);
    const field = { ...locate(key), key: name, section, value: readValue(value), written: textOf(value) };
    return isMap(value) && !section ? [field, ...listFields(value, locate, name)] : [field];
  });
}

function readValue(node: unknown): FieldValue {
  if (isScalar(node) && !node.tag) {
    return node.type === Scalar.PLAIN ? resolveScalar(textOf(node)) : { type: 'text', text: textOf(node) };
  }
  if (isSeq(node)) {
    return { type: 'list', items: node.items.map(readValue) };
  }
  if (isMap(node)) {
    return { type: 'map' };
  }
  return { type: node === null ? 'null' : 'other' };
}

/** The rules of go-yaml/yaml v2, resolve.go. etcd converts the result to JSON, in which 1e3 is a whole number. */
function resolveScalar(text: string): FieldValue {
  if (/^(?:|~|null|Null|NULL)$/.test(text)) {
    return { type: 'null' };
  }
  if (/^(?:y|Y|yes|Yes|YES|true|True|TRUE|on|On|ON)$/.test(text)) {
    return { type: 'bool', text: 'true' };
  }
  if (/^(?:n|N|no|No|NO|false|False|FALSE|off|Off|OFF)$/.test(text)) {
    return { type: 'bool', text: 'false' };
  }
  const digits = /^[\d+.-]/.test(text) ? text.replaceAll('_', '') : '';
  const integer = parseGoInteger(digits);
  if (integer !== undefined) {
    return { type: 'integer', text: String(integer) };
  }
  const number = /^[+-]?(?:\.\d+|\d+(?:\.\d*)?)(?:e[+-]?\d+)?$/i.test(digits) ? Number(digits) : Number.NaN;
  if (!Number.isFinite(number)) {
    return { type: 'text', text };
  }
  return Number.isInteger(number) ? { type: 'integer', text: String(BigInt(number)) } : { type: 'fraction' };
}

function textOf(node: unknown): string {
  return isScalar(node) ? String(node.value ?? '') : '';
}

function childNode(node: unknown, key: string): unknown {
  return isMap(node) ? node.get(key, true) : undefined;
}

function childItems(node: unknown, key: string): readonly unknown[] {
  const list = childNode(node, key);
  return isSeq(list) ? list.items : [];
}

function readPod(file: string, pod: YAMLMap, locate: Locate): PodSource | undefined {
  const listCommand = (container: unknown) => [...childItems(container, 'command'), ...childItems(container, 'args')];
  const container = childItems(childNode(pod, 'spec'), 'containers').find(each =>
    isEtcdProgram(textOf(listCommand(each)[0])),
  );
  if (!container) {
    return undefined;
  }
  const variables: Assignment[] = [];
  // The kubelet replaces `$(NAME)` with a variable that is defined before.
  const expand = (node: unknown) =>
    isScalar(node)
      ? textOf(node).replaceAll(/\$\((\w{1,200})\)/g, (_, name) =>
          insertedValue(variables.findLast(each => each.name === name)?.value),
        )
      : unknownPart;
  for (const entry of childItems(container, 'env')) {
    const literal = childNode(entry, 'value');
    const isEmpty = literal === undefined && childNode(entry, 'valueFrom') === undefined;
    variables.push({ ...locate(entry), name: textOf(childNode(entry, 'name')), value: isEmpty ? '' : expand(literal) });
  }
  return {
    kind: 'pod',
    file,
    words: listCommand(container)
      .slice(1)
      .map(node => ({ ...locate(node), text: expand(node) })),
    variables,
    hasOtherVariables: childItems(container, 'envFrom').length > 0,
    version: /etcd[\w-]{0,20}:v?(3\.\d+\.\d+)/.exec(textOf(childNode(container, 'image')))?.[1],
  };
}
