import { type Alias, type Document, isAlias, isMap, isScalar, isSeq, LineCounter, type Node, Scalar } from 'yaml';
import { readPlainScalar } from '../../../base/plainScalar';
import { targetsOfAliases } from '../../../base/yamlDocuments';
import type { TextRange } from '../../../formats/textNode';
import { ConfigurationError, type ConfigurationProblem, type ConfigurationProblemCode } from '../../configurationError';
import { providerKinds } from '../../localProviders';

/** Values, including those behind each alias, because nested aliases multiply. */
const maxNodes = 100_000;
const maxProblems = 100;
/** Levels, including those behind aliases. The deepest field of a configuration is at level eight. */
export const maxNesting = 100;
const standardTag = 'tag:yaml.org,2002:';

const fieldNames: ReadonlySet<string> = new Set([
  ...['apiVersion', 'kind', 'resources', 'providers', ...providerKinds],
  ...['keys', 'name', 'secret', 'endpoint', 'timeout', 'cachesize'],
]);

/** A value of the file with its position in the text and its path in the object. */
export interface ConfigurationNode extends TextRange {
  readonly path: string;
  /** The position of the name, if the value belongs to a field. */
  readonly name?: TextRange;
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
  private readonly found: (ConfigurationProblem & TextRange)[] = [];
  readonly lines = new LineCounter();

  add(
    code: ConfigurationProblemCode,
    { start, end, path }: TextRange & { readonly path: string },
    more: Pick<ConfigurationProblem, 'expected' | 'bytes' | 'other'> = {},
  ): void {
    if (this.found.length < maxProblems) {
      const from = this.lines.linePos(start);
      const to = this.lines.linePos(Math.max(start, end));
      const places = { line: from.line, column: from.col, endLine: to.line, endColumn: to.col };
      this.found.push({ code, ...places, path, ...more, start, end });
    }
  }

  /** @throws {ConfigurationError} with this problem and all earlier ones. */
  fail(code: ConfigurationProblemCode, { start, end }: TextRange): never {
    this.add(code, { start, end, path: '' });
    throw this.toError();
  }

  /** @throws {ConfigurationError} if any problem was found. */
  throwIfAny(): void {
    if (this.found.length > 0) {
      throw this.toError();
    }
  }

  private toError(): ConfigurationError {
    const sorted = this.found.toSorted((a, b) => a.start - b.start);
    return new ConfigurationError(sorted.map(({ start: _start, end: _end, ...problem }) => problem));
  }
}

/** Gives the nodes of a document the types that an API server gives them, with aliases and merge keys resolved. */
export class NodeReader {
  private nodes = 0;
  private depth = 0;
  private readonly targets: ReadonlyMap<Alias, Node>;

  /** @param isJson True if the API server would read the text as JSON. */
  constructor(
    document: Document.Parsed,
    private readonly problems: ConfigurationProblems,
    private readonly isJson = false,
  ) {
    this.targets = targetsOfAliases(document);
  }

  /** @throws {ConfigurationError} for duplicate fields, unknown aliases and too many values. */
  readWhole(node: unknown): ConfigurationNode {
    const whole = this.read(node, { start: 0, end: 0 }, '');
    this.problems.throwIfAny();
    return whole;
  }

  /** @param place the position to report if the value is missing. */
  private read(node: unknown, place: TextRange, path: string): ConfigurationNode {
    const range = rangeOf(node) ?? place;
    if (++this.nodes > maxNodes || this.depth > maxNesting) {
      this.problems.fail('tooLarge', range);
    }
    const target = isAlias(node) ? this.targets.get(node) : node;
    if (isAlias(node) && target === undefined) {
      this.problems.add('syntax', { ...range, path });
    }
    this.depth++;
    const value = this.value(target, range, path);
    this.depth--;
    return { ...range, path, value };
  }

  private value(node: unknown, range: TextRange, path: string): NodeValue {
    if (isMap(node)) {
      return { kind: 'map', fields: this.fields(node.items, range, path) };
    }
    if (isSeq(node)) {
      return { kind: 'list', items: node.items.map((item, index) => this.read(item, range, `${path}[${index}]`)) };
    }
    return isScalar(node) ? this.scalar(node) : { kind: 'null' };
  }

  /** Source: go-yaml/yaml v2, decode.go and resolve.go. */
  private scalar({ source = '', type, tag }: Scalar): NodeValue {
    if (tag === `${standardTag}binary`) {
      return { kind: 'text', text: Buffer.from(source, 'base64').toString() };
    }
    const hasTypeTag = ['int', 'float', 'bool', 'null'].some(name => tag === standardTag + name);
    const value = hasTypeTag || (tag === undefined && type === Scalar.PLAIN) ? readPlainScalar(source) : source;
    if (typeof value === 'string') {
      // No field accepts a value that does not fit its tag.
      return hasTypeTag ? { kind: 'boolean' } : { kind: 'text', text: value };
    }
    if (value === null || typeof value === 'boolean') {
      return { kind: value === null ? 'null' : 'boolean' };
    }
    // Go's decoder of JSON refuses 5.0 for an integer. YAML is converted to JSON, which turns it into 5.
    return { kind: 'number', number: this.isJson && /[.eE]/.test(source) ? Number.NaN : Number(value) };
  }

  private fields(
    pairs: readonly { readonly key: unknown; readonly value: unknown }[],
    outer: TextRange,
    path: string,
  ): ReadonlyMap<string, ConfigurationNode> {
    const fields = new Map<string, ConfigurationNode>();
    const set = (name: string, field: ConfigurationNode, range: TextRange): void => {
      // An API server also refuses a field that overrides a merged one.
      if (fields.has(name)) {
        this.problems.add('duplicateField', { ...range, path });
      }
      fields.set(name, field);
    };
    for (const { key, value } of pairs) {
      const range = rangeOf(key) ?? outer;
      if (!isScalar(key)) {
        this.problems.add('wrongType', { ...range, path }, { expected: 'name' });
      } else if (key.source === '<<' && key.type === Scalar.PLAIN) {
        for (const [name, field] of this.mergedFields(this.read(value, range, path))) {
          set(name, field, range);
        }
      } else {
        const name = key.source ?? '';
        // An unknown name can contain a secret: `{secret:c2VjcmV0}` is parsed as one long name.
        const step = fieldNames.has(name) ? name : '?';
        set(name, { ...this.read(value, range, path === '' ? step : `${path}.${step}`), name: range }, range);
      }
    }
    return fields;
  }

  private mergedFields(node: ConfigurationNode): readonly (readonly [string, ConfigurationNode])[] {
    return (node.value.kind === 'list' ? node.value.items : [node]).flatMap(source => {
      if (source.value.kind === 'map') {
        return [...source.value.fields];
      }
      this.problems.add('wrongType', source, { expected: 'object' });
      return [];
    });
  }
}

export function rangeOf(node: unknown): TextRange | undefined {
  const range = (node as { readonly range?: readonly number[] | null } | null | undefined)?.range;
  const [start, end] = range ?? [];
  return start === undefined || end === undefined ? undefined : { start, end };
}
