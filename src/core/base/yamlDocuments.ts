import {
  Composer,
  CST,
  type Document,
  type DocumentOptions,
  Lexer,
  type ParseOptions,
  Parser,
  type SchemaOptions,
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
}

/**
 * Parses the YAML documents of a text, each with its errors. Does not detect duplicate keys: the `yaml` package
 * compares each key with all others, which takes minutes for a large value.
 *
 * @throws {YamlNestingError}, and a RangeError for more tokens than allowed.
 */
export function readYamlDocuments(
  text: string,
  { maxNesting, maxTokens, onNewLine, onComment, ...options }: YamlOptions,
): Document.Parsed[] {
  const composer = new Composer({ ...options, uniqueKeys: false });
  // A malicious text can have an error every two characters. Creating their stack traces, which are not used, would
  // take most of the time.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return [
      ...composer.compose(yamlTokens(text, { maxNesting, maxTokens, onNewLine, onComment }), true, text.length),
    ] as Document.Parsed[];
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/**
 * Parses a text into tokens, and checks the nesting while it grows. Parser and composer recurse over nested
 * collections, and a stack overflow can terminate the whole process if V8 is compiling a regular expression at that
 * moment.
 */
function yamlTokens(
  text: string,
  { maxNesting, maxTokens = Infinity, onNewLine, onComment }: YamlOptions,
): readonly CST.Token[] {
  const parser = new Parser(onNewLine);
  onNewLine?.(0);
  const tokens: CST.Token[] = [];
  let read = 0;
  let isInScalar = false;
  for (const lexeme of new Lexer().lex(text)) {
    if (++read > maxTokens) {
      throw new RangeError('too many tokens');
    }
    if (!isInScalar && lexeme.startsWith('#')) {
      onComment?.(parser.offset, parser.offset + lexeme.length);
    }
    // The lexer announces each scalar without quotes, and a block of text can begin with "#".
    isInScalar = lexeme === CST.SCALAR;
    for (const token of parser.next(lexeme)) {
      tokens.push(token);
    }
    // The stack also contains the document around the collections, and a scalar inside them.
    if (parser.stack.length > maxNesting + 2) {
      throw new YamlNestingError(parser.offset);
    }
  }
  return [...tokens, ...parser.end()];
}
