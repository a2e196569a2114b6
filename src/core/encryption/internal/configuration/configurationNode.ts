import { type Alias, type Document, isAlias, isMap, isScalar, isSeq, LineCounter, type Node, visit } from 'yaml';
import { readYamlDocuments, YamlNestingError } from '../../../base/yamlDocuments';
import { ConfigurationError, type ConfigurationProblem, type ConfigurationProblemCode } from '../../configurationError';
import { providerKinds } from '../../localProviders';

/** Characters. A file with a hundred keys has several thousand. Each thousand takes milliseconds to parse. */
const maxCharacters = 32 * 1024;
/** YAML tokens. A file of the maximum length that contains only short keys has 7,000. */
const maxTokens = 10_000;
/** Values, including those behind each alias, because nested aliases multiply. */
const maxNodes = 100_000;
const maxProblems = 100;
/** Levels. The deepest field of a configuration is at level eight. */
const maxNesting = 100;

const fieldNames: ReadonlySet<string> = new Set([
  ...['apiVersion', 'kind', 'resources', 'providers', ...providerKinds],
  ...['keys', 'name', 'secret', 'endpoint', 'timeout', 'cachesize'],
]);

export interface Range {
  readonly start: number;
  readonly end: number;
}

/** A value of the file with its position in the text and its path in the object. */
export interface ConfigurationNode extends Range {
  readonly path: string;
  /** The position of the name, if the value belongs to a field. */
  readonly name?: Range;
  readonly value: NodeValue;
}

export type NodeValue =
  | { readonly kind: 'map'; readonly fields: ReadonlyMap<string, ConfigurationNode> }
  | { readonly kind: 'list'; readonly items: readonly ConfigurationNode[] }
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'number'; readonly number: number }
  | { readonly kind: 'boolean' | 'null' };

/** Collects the problems of a text while it is parsed. */
export class ConfigurationProblems {
  private readonly found: (ConfigurationProblem & Range)[] = [];
  readonly lines = new LineCounter();

  add(
    code: ConfigurationProblemCode,
    { start, end, path }: Range & { readonly path: string },
    more: Pick<ConfigurationProblem, 'expected' | 'bytes' | 'other'> = {},
  ): void {
    if (this.found.length < maxProblems) {
      const from = this.lines.linePos(start);
      const to = this.lines.linePos(Math.max(start, end));
      const places = { line: from.line, column: from.col, endLine: to.line, endColumn: to.col };
      this.found.push({ code, ...places, path, ...more, start, end });
    }
  }

  /** @throws {ConfigurationError} if any problem was found. */
  throwIfAny(): void {
    if (this.found.length > 0) {
      const sorted = this.found.toSorted((a, b) => a.start - b.start);
      throw new ConfigurationError(sorted.map(({ start: _start, end: _end, ...problem }) => problem));
    }
  }
}

/**
 * Parses YAML, which includes JSON, like the API server does: numbers and booleans as in YAML 1.1, with aliases and
 * merge keys resolved.
 *
 * @throws {ConfigurationError} for a text that is not a single valid document.
 */
export function readConfigurationNode(text: string, problems: ConfigurationProblems): ConfigurationNode {
  if (text.length > maxCharacters) {
    problems.add('tooLarge', { start: 0, end: 0, path: '' });
    problems.throwIfAny();
  }
  try {
    const documents = readYamlDocuments(text, {
      version: '1.1',
      maxNesting,
      maxTokens,
      onNewLine: problems.lines.addNewLine,
    });
    const [document, second] = documents as [Document.Parsed, Document.Parsed?];
    for (const { pos } of document.errors) {
      problems.add('syntax', { start: pos[0], end: pos[1], path: '' });
    }
    if (second) {
      problems.add('severalDocuments', { start: second.range[0], end: second.range[1], path: '' });
    }
    problems.throwIfAny();
    const node = new NodeReader(document, problems).read(document.contents, { start: 0, end: text.length }, '');
    problems.throwIfAny();
    return node;
  } catch (error) {
    if (error instanceof YamlNestingError) {
      problems.add('syntax', { start: error.offset, end: error.offset, path: '' });
      problems.throwIfAny();
    }
    if (error instanceof RangeError) {
      // Too many tokens, or aliases nested so deeply that the stack overflows: neither occurs in a valid configuration.
      problems.add('tooLarge', { start: 0, end: 0, path: '' });
      problems.throwIfAny();
    }
    throw error;
  }
}

class NodeReader {
  private nodes = 0;
  private readonly targets: ReadonlyMap<Alias, Node>;

  constructor(
    document: Document.Parsed,
    private readonly problems: ConfigurationProblems,
  ) {
    this.targets = targetsOfAliases(document);
  }

  /** @param place the position to report if the value is missing. */
  read(node: unknown, place: Range, path: string): ConfigurationNode {
    const range = rangeOf(node) ?? place;
    if (++this.nodes > maxNodes) {
      this.problems.add('tooLarge', { ...range, path });
      this.problems.throwIfAny();
    }
    if (isAlias(node)) {
      const target = this.targets.get(node);
      if (target === undefined) {
        this.problems.add('syntax', { ...range, path });
      }
      return { ...this.read(target, range, path), ...range };
    }
    return { ...range, path, value: this.value(node, range, path) };
  }

  private value(node: unknown, range: Range, path: string): NodeValue {
    if (isMap(node)) {
      return { kind: 'map', fields: this.fields(node.items, range, path) };
    }
    if (isSeq(node)) {
      return { kind: 'list', items: node.items.map((item, index) => this.read(item, range, `${path}[${index}]`)) };
    }
    if (!isScalar(node) || node.value === null) {
      return { kind: 'null' };
    }
    const { value, source } = node;
    switch (typeof value) {
      case 'string':
        return { kind: 'text', text: value };
      case 'number':
        return { kind: 'number', number: value };
      case 'boolean':
        return { kind: 'boolean' };
      default:
        // Dates and similar values have no separate type in a configuration.
        return { kind: 'text', text: source ?? '' };
    }
  }

  private fields(
    pairs: readonly { readonly key: unknown; readonly value: unknown }[],
    outer: Range,
    path: string,
  ): ReadonlyMap<string, ConfigurationNode> {
    const fields = new Map<string, ConfigurationNode>();
    const merged = new Map<string, ConfigurationNode>();
    for (const { key, value } of pairs) {
      const range = rangeOf(key) ?? outer;
      const name = isScalar(key) ? String(key.source ?? key.value) : undefined;
      if (name === undefined) {
        this.problems.add('wrongType', { ...range, path }, { expected: 'name' });
      } else if (name === '<<') {
        this.merge(merged, this.read(value, range, path));
      } else {
        if (fields.has(name)) {
          this.problems.add('duplicateField', { ...range, path });
        }
        // An unknown name can contain a secret: `{secret:c2VjcmV0}` is parsed as one long name.
        const step = fieldNames.has(name) ? name : '?';
        fields.set(name, { ...this.read(value, range, path === '' ? step : `${path}.${step}`), name: range });
      }
    }
    return new Map([...merged, ...fields]);
  }

  private merge(into: Map<string, ConfigurationNode>, { value, ...place }: ConfigurationNode): void {
    const sources = value.kind === 'list' ? value.items : [{ ...place, value }];
    for (const source of sources) {
      if (source.value.kind !== 'map') {
        this.problems.add('wrongType', source, { expected: 'object' });
        continue;
      }
      for (const [name, field] of source.value.fields) {
        if (!into.has(name)) {
          into.set(name, field);
        }
      }
    }
  }
}

/** Resolves all aliases in one pass. The library's `resolve` searches the document again for each alias. */
function targetsOfAliases(document: Document.Parsed): ReadonlyMap<Alias, Node> {
  const anchors = new Map<string, Node>();
  const targets = new Map<Alias, Node>();
  visit(document, {
    Node: (_, node) => {
      if (isAlias(node)) {
        const target = anchors.get(node.source);
        if (target) {
          targets.set(node, target);
        }
      } else if (node.anchor !== undefined) {
        anchors.set(node.anchor, node);
      }
    },
  });
  return targets;
}

function rangeOf(node: unknown): Range | undefined {
  const range = (node as { readonly range?: readonly number[] | null } | null | undefined)?.range;
  const [start, end] = range ?? [];
  return start === undefined || end === undefined ? undefined : { start, end };
}
