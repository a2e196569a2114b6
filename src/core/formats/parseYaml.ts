import { type Alias, type Document, isAlias, isMap, isScalar, isSeq, type Node, visit, type YAMLMap } from 'yaml';
import { getOrCreate } from '../base/collections';
import { readYamlDocuments, targetsOfAliases, YamlNestingError } from '../base/yamlDocuments';
import {
  type FieldMap,
  type FieldTree,
  type Label,
  maxFieldDepth,
  NoFieldsError,
  type ParsedText,
  readBareValue,
  type Scalar,
  type TextSpan,
} from './fieldTree';

/** Aliases can multiply a small text. A tree has at most this many nodes, plus one for each character. */
const maxExtraNodes = 2000;

/**
 * Reads YAML. Several documents become a list, and aliases and merge keys are resolved.
 * @throws {NoFieldsError} if the text is not valid, has more tokens than allowed, or has a document without fields.
 */
export function parseYaml(text: string, maxTokens: number): ParsedText {
  const comments: TextSpan[] = [];
  const builder = new TreeBuilder(text.length + maxExtraNodes, /[&*!]/.test(text));
  const trees = parseDocuments(text, maxTokens, comments)
    .map(document => builder.readDocument(document))
    .filter(tree => tree !== undefined);
  const [first] = trees;
  if (!first) {
    throw new NoFieldsError();
  }
  return { tree: trees.length === 1 ? first : trees, comments, labels: builder.labels };
}

function parseDocuments(text: string, maxTokens: number, comments: TextSpan[]): readonly Document.Parsed[] {
  try {
    return readYamlDocuments(text, {
      maxNesting: maxFieldDepth,
      maxTokens,
      logLevel: 'silent',
      // Programs disagree about values such as `no` and `0644`, so each is kept as it is written.
      schema: 'failsafe',
      onComment: (start, end) => comments.push({ start, end }),
    });
  } catch (error) {
    throw error instanceof YamlNestingError || error instanceof RangeError ? new NoFieldsError() : error;
  }
}

class TreeBuilder {
  readonly labels: Label[] = [];
  private targets: ReadonlyMap<Alias, Node> = new Map();
  private readonly scalars = new Map<Node, Scalar>();

  /** @param mayHaveLabels False if the text has no anchor, alias or tag. Searching for them takes two more walks. */
  constructor(
    private nodesLeft: number,
    private readonly mayHaveLabels: boolean,
  ) {}

  /** Returns undefined for an empty document. */
  readDocument(document: Document.Parsed): ParsedText['tree'] | undefined {
    // A warning about anything but a tag means that the parser has ignored a part of the text.
    if (document.errors.length > 0 || document.warnings.some(({ code }) => code !== 'TAG_RESOLVE_FAILED')) {
      throw new NoFieldsError();
    }
    if (document.contents === null) {
      return undefined;
    }
    if (this.mayHaveLabels) {
      this.targets = targetsOfAliases(document);
      this.findLabels(document);
    }
    const tree = this.readNode(document.contents, 0);
    if (tree instanceof Map || Array.isArray(tree)) {
      return tree;
    }
    if (tree.value !== null) {
      throw new NoFieldsError();
    }
    return undefined;
  }

  private findLabels(document: Document.Parsed): void {
    const used = new Set(this.targets.values());
    visit(document, {
      Value: (_, node) => {
        if (node.anchor) {
          this.labels.push({ name: node.anchor, isUsed: used.has(node) });
        }
        if (node.tag) {
          this.labels.push({ name: node.tag, isUsed: false });
        }
      },
    });
  }

  private readNode(given: unknown, depth: number): FieldTree {
    const node = isAlias(given) ? this.targets.get(given) : given;
    if (node === undefined || depth > maxFieldDepth || --this.nodesLeft < 0) {
      throw new NoFieldsError();
    }
    if (isMap(node)) {
      return this.readMap(node, depth);
    }
    if (isSeq(node)) {
      return node.items.map(item => this.readNode(item, depth + 1));
    }
    if (!isScalar(node)) {
      throw new NoFieldsError();
    }
    return getOrCreate(this.scalars, node, () => {
      const [start = 0, end = 0] = node.range ?? [];
      const source = node.source ?? '';
      return { start, end, value: node.type === 'PLAIN' ? readPlainValue(source) : source };
    });
  }

  private readMap({ items }: YAMLMap, depth: number): FieldMap {
    const own: FieldMap = new Map();
    for (const { key, value } of items) {
      const name = isScalar(key) ? key.source : undefined;
      // Parsers refuse a name that occurs twice, or ignore one of its values.
      if (name === undefined || own.has(name)) {
        throw new NoFieldsError();
      }
      // A name without a colon is more likely a placeholder, or the rest of a value with a comma: `{password: a,b}`.
      if (value === null) {
        throw new NoFieldsError();
      }
      own.set(name, this.readNode(value, depth + 1));
    }
    return applyMergeKey(own, items);
  }
}

function readPlainValue(source: string): Scalar['value'] {
  return source === '' || source === '~' || source === 'null' ? null : readBareValue(source);
}

/** Replaces `<<: *defaults` by the fields of the alias that the map does not have itself (yaml.org/type/merge.html). */
function applyMergeKey(own: FieldMap, items: YAMLMap['items']): FieldMap {
  const inherited = own.get('<<');
  if (!(inherited instanceof Map) || !items.some(({ key, value }) => String(key) === '<<' && isAlias(value))) {
    return own;
  }
  own.delete('<<');
  return new Map([...inherited, ...own]);
}
