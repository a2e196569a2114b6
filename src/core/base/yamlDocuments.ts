import {
  type Alias,
  Composer,
  CST,
  type Document,
  type DocumentOptions,
  isAlias,
  Lexer,
  type Node,
  type ParseOptions,
  Parser,
  type SchemaOptions,
  visit,
} from 'yaml';

/** The error for collections that are nested deeper than the caller allows. */
export class YamlNestingError extends Error {
  /** @param offset The offset of the first collection that is nested too deep, in characters. */
  constructor(readonly offset: number) {
    super('nested too deep');
    this.name = 'YamlNestingError';
  }
}

export interface YamlOptions extends DocumentOptions, ParseOptions, SchemaOptions {
  /** The maximum number of nested collections. */
  readonly maxNesting: number;
  /**
   * The maximum number of tokens, including whitespace and line endings. Each takes microseconds, regardless of its
   * length.
   */
  readonly maxTokens?: number;
  /** Called with the offset of each line. */
  readonly onNewLine?: (offset: number) => void;
  /** Called with the offsets at which each comment begins and ends. */
  readonly onComment?: (start: number, end: number) => void;
  /** Called with the offset of each tab that begins a line outside of brackets and quotes, which go-yaml refuses. */
  readonly onLeadingTab?: (offset: number) => void;
  /**
   * Also accepts what the parser of etcd and Kubernetes accepts beyond YAML 1.2: lines inside brackets and quotes with
   * any indentation, a comment directly after them, and a carriage return alone as a line ending.
   */
  readonly isForGoYaml?: boolean;
  /** Omits the documents without content that Helm and others leave around a `---`, unless there is no other. */
  readonly omitsEmptyDocuments?: boolean;
}

/**
 * Parses the YAML documents of a text, each with its errors. Does not detect duplicate keys: the `yaml` package
 * compares each key with all others, which takes minutes for a large value.
 *
 * @throws {YamlNestingError}, and a RangeError for more tokens than allowed.
 */
export function readYamlDocuments(
  text: string,
  {
    maxNesting,
    maxTokens,
    onNewLine,
    onComment,
    onLeadingTab,
    isForGoYaml,
    omitsEmptyDocuments,
    ...options
  }: YamlOptions,
): Document.Parsed[] {
  const composer = new Composer({ ...options, uniqueKeys: false });
  // A malicious text can have an error every two characters. Creating their stack traces, which are not used, would
  // take most of the time.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    const source = isForGoYaml ? text.replace(/\r(?!\n)/g, '\n') : text;
    const tokens = yamlTokens(source, { maxNesting, maxTokens, onNewLine, onComment, onLeadingTab, isForGoYaml });
    const documents = [...composer.compose(tokens, true, text.length)] as Document.Parsed[];
    if (isForGoYaml) {
      for (const document of documents) {
        document.errors = document.errors.filter(({ message }) => !message.startsWith('Comments must be separated'));
      }
    }
    const filled = omitsEmptyDocuments ? documents.filter(document => !isEmpty(document)) : documents;
    return filled.length > 0 ? filled : documents.slice(0, 1);
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

function isEmpty({ contents, errors }: Document.Parsed): boolean {
  return errors.length === 0 && (contents === null || contents.range[0] === contents.range[1]);
}

/**
 * Parses a text into tokens, and checks the nesting while it grows. Parser and composer recurse over nested
 * collections, and a stack overflow can terminate the whole process if V8 is compiling a regular expression at that
 * moment.
 */
function yamlTokens(
  text: string,
  { maxNesting, maxTokens = Infinity, onNewLine, onComment, onLeadingTab, isForGoYaml }: YamlOptions,
): readonly CST.Token[] {
  const parser = new Parser(onNewLine);
  onNewLine?.(0);
  const tokens: CST.Token[] = [];
  let read = 0;
  let isInScalar = false;
  const lexer = new Lexer();
  // The package has no options for these. The tests of the EncryptionConfiguration fail if it renames the fields.
  const state = lexer as unknown as { readonly flowLevel: number; indentNext: number };
  for (const lexeme of lexer.lex(text)) {
    if (++read > maxTokens) {
      throw new RangeError('too many tokens');
    }
    if (!isInScalar && lexeme.startsWith('#')) {
      onComment?.(parser.offset, parser.offset + lexeme.length);
    }
    if (state.flowLevel === 0 && lexeme.startsWith('\t') && text[parser.offset - 1] === '\n') {
      onLeadingTab?.(parser.offset);
    }
    // The lexer announces each scalar without quotes, and a block of text can begin with "#".
    isInScalar = lexeme === CST.SCALAR;
    for (const token of parser.next(lexeme)) {
      tokens.push(token);
    }
    if (isForGoYaml && (state.flowLevel > 0 || text[parser.offset] === '"' || text[parser.offset] === "'")) {
      state.indentNext = 0;
    }
    // The stack also contains the document around the collections, and a scalar inside them.
    if (parser.stack.length > maxNesting + 2) {
      throw new YamlNestingError(parser.offset);
    }
  }
  return [...tokens, ...parser.end()];
}

/** Resolves all aliases in one pass. The library's `resolve` searches the document again for each alias. */
export function targetsOfAliases(document: Document.Parsed): ReadonlyMap<Alias, Node> {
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
