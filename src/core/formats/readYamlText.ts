import { isAlias, isCollection, isMap, isScalar, isSeq, type Node, Scalar } from 'yaml';
import { getOrCreate } from '../base/collections';
import { maxNesting, problemOf } from '../base/decodingProblem';
import { readPlainScalar } from '../base/plainScalar';
import { isEditError } from './editError';
import { readJsonText } from './jsonText';
import { ProblemList } from './problemList';
import type { ScalarNode, TextEntry, TextNode, TextRange } from './textNode';
import { readYamlDocument } from './yamlDocument';

/** Maximum number of nodes that all aliases of a text can expand to. Aliases of aliases multiply. */
const maxAliased = 10_000;

/**
 * Parses YAML as an API server does, see {@link readPlainScalar}.
 *
 * @throws {EditError} if the text is not valid YAML or contains several documents.
 */
function readYamlText(text: string, problems: ProblemList, keepsNames: boolean): TextNode {
  const contents = parse(text, problems);
  return new YamlReader(text, problems, keepsNames).node(contents, { start: 0, end: 0 }, 0);
}

/** Returns the parser's nodes, or null for a text without a value. */
function parse(text: string, problems: ProblemList): Node | null {
  try {
    // Read every scalar as text. `readPlainScalar` interprets it.
    const { document, secondAt } = readYamlDocument(text, { schema: 'failsafe', omitsEmptyDocuments: true }) ?? {};
    for (const { pos } of document?.errors ?? []) {
      problems.add('syntax', { start: pos[0], end: pos[1] });
    }
    if (secondAt !== undefined) {
      problems.add('severalDocuments', { start: secondAt, end: secondAt + documentStart.length });
    }
    problems.throwIfAny();
    return document?.contents ?? null;
  } catch (error) {
    if (isEditError(error)) {
      throw error;
    }
    const { offset } = problemOf(error);
    return problems.fail('tooDeep', { start: offset, end: offset + 1 });
  }
}

const documentStart = '---';

class YamlReader {
  /** The target of an alias: the last node before it with that anchor. */
  private readonly anchors = new Map<string, unknown>();
  /** Cached results of `rangeOf`: where the text before an offset ends, without trailing whitespace. */
  private readonly textEnds = new Map<number, number>();
  private aliasDepth = 0;
  private aliased = 0;

  constructor(
    private readonly text: string,
    private readonly problems: ProblemList,
    private readonly keepsNames: boolean,
  ) {}

  /** @param place the position to report if there is no value. */
  node(node: unknown, place: TextRange, depth: number): TextNode {
    const range = this.rangeOf(node) ?? place;
    if (depth > maxNesting) {
      this.problems.fail('tooDeep', range);
    }
    if (this.aliasDepth > 0 && ++this.aliased > maxAliased) {
      this.problems.fail('tooLarge', range);
    }
    if (isCollection(node) && node.anchor !== undefined) {
      this.anchors.set(node.anchor, node);
    }
    if (isMap(node)) {
      return { kind: 'map', ...range, entries: this.entries(node.items, range, depth + 1) };
    }
    if (isSeq(node)) {
      return { kind: 'list', ...range, items: node.items.map(item => this.node(item, range, depth + 1)) };
    }
    if (isAlias(node)) {
      const target = this.anchors.get(node.source);
      if (target === undefined) {
        this.problems.fail('syntax', range);
      }
      this.aliasDepth++;
      const read = this.node(target, range, depth + 1);
      this.aliasDepth--;
      return { ...read, ...range };
    }
    return this.scalar(node, range);
  }

  private entries(
    pairs: readonly { readonly key: unknown; readonly value: unknown }[],
    outer: TextRange,
    depth: number,
  ): TextEntry[] {
    const seen = new Set<string>();
    return pairs.flatMap(({ key, value }) => {
      const keyNode = isAlias(key) ? this.anchors.get(key.source) : key;
      const range = this.rangeOf(key) ?? outer;
      const name = isScalar(keyNode) ? this.name(keyNode, range) : undefined;
      if (name === undefined) {
        this.problems.add('syntax', range);
        return [];
      }
      if (seen.has(name)) {
        this.problems.add('duplicateKey', range, { name });
      }
      seen.add(name);
      const read = this.problems.within(name, () => this.node(value, { start: range.end, end: range.end }, depth));
      return [{ name, range, value: read }];
    });
  }

  /**
   * Returns the name of a key. Numbers and booleans become text, as in the API server. Undefined for anything that
   * cannot be a key, including the merge key `<<`.
   */
  private name(node: Scalar, range: TextRange): string | undefined {
    const { value } = this.scalar(node, range);
    if (value === null || (node.type === Scalar.PLAIN && value === '<<')) {
      return undefined;
    }
    return String(this.keepsNames ? node.value : value);
  }

  private scalar(node: unknown, range: TextRange): ScalarNode {
    if (!isScalar(node)) {
      return { kind: 'scalar', ...range, value: null };
    }
    if (node.anchor !== undefined) {
      this.anchors.set(node.anchor, node);
    }
    const value = String(node.value ?? '');
    const tag = node.tag;
    if (tag !== undefined && tag !== 'tag:yaml.org,2002:str' && tag !== '!') {
      this.problems.add('syntax', range);
    }
    const isPlain = tag === undefined && (node.type === undefined || node.type === Scalar.PLAIN);
    return { kind: 'scalar', ...range, value: isPlain ? readPlainScalar(value) : value };
  }

  /** Returns the range of a node, without the line break and the spaces after it that the parser includes. */
  private rangeOf(node: unknown): TextRange | undefined {
    const range = (node as Partial<Node> | null)?.range;
    if (!range) {
      return undefined;
    }
    const [start, end] = range;
    // Cached: thousands of nodes can end before the same megabyte of spaces.
    const textEnd = getOrCreate(this.textEnds, end, () => this.text.slice(0, end).trimEnd().length);
    return { start, end: Math.max(start, textEnd) };
  }
}

/** The syntax of an edited text. */
export type EditLanguage = 'yaml' | 'json';

/**
 * Maximum length in characters. etcd accepts requests of up to 1.5 MiB by default, and texts are not much longer than
 * their encoding.
 */
const maxText = 8 * 1024 * 1024;

/**
 * @param keepsNames true to take keys as they are written. For an API server, `no` is the key `false`, and `010` the
 * key `8`.
 * @throws {EditError} if the text cannot be parsed in its language. Other problems are added to `problems`.
 */
export function readText(text: string, language: EditLanguage, problems: ProblemList, keepsNames = false): TextNode {
  if (text.length > maxText) {
    problems.fail('tooLarge', { start: maxText, end: maxText });
  }
  return language === 'json' ? readJsonText(text, problems) : readYamlText(text, problems, keepsNames);
}

/** Returns the nodes of a text with its names as they are written; undefined if it cannot be parsed. */
export function readNodes(text: string, language: EditLanguage): TextNode | undefined {
  try {
    return readText(text, language, new ProblemList(text), true);
  } catch (error) {
    if (isEditError(error)) {
      return undefined;
    }
    throw error;
  }
}
