/** Hides the secret values and comments of a configuration file, and keeps the rest of its text. */

import { firstNotBefore } from '../../base/collections';
import { startsOfLines } from '../../base/textLines';
import type { ConfigurationFile } from '../../formats/configurationFile';
import type { FieldTree, Label, Scalar, TextSpan } from '../../formats/fieldTree';
import { replaceSpans } from '../../formats/fieldTree';
import { childOf, isJsonObject, type JsonValue } from '../../formats/json';
import { isSecretName } from '../secretNames';
import { containsSecret } from '../secretText';
import { findCredentials } from './credentials';
import { hideCredentials } from './hideCredentials';

export interface FileJudge {
  /** Returns the text that replaces a secret. */
  hide(secret: string): string;
  /** Returns true if a comment contains a secret that is known, or that only its content reveals. */
  hasSecret(comment: string): boolean;
}

/** Comments on consecutive lines, which are read as one text. Lines are counted from 0. */
interface CommentBlock {
  readonly comments: TextSpan[];
  readonly firstLine: number;
  lastLine: number;
  /** True if the first comment follows a value on its line. */
  readonly isTrailing: boolean;
}

/**
 * Returns the text of a file with a replacement for each secret. The result is valid in the same format.
 * @param concealed The fields of the file, in which the secret ones are replaced.
 * @returns undefined if a secret is in a place that has no replacement, such as the name of a field.
 */
export function maskFile(file: ConfigurationFile, concealed: JsonValue, judge: FileJudge): string | undefined {
  const scalars = new Set<Scalar>();
  const hidden = new Map<Scalar, string>();
  const isComparable = compareScalars(file.tree, concealed, (scalar, shown) => {
    scalars.add(scalar);
    if (shown !== scalar.value) {
      // With an alias, one place can hide more of a value than the other.
      const isHiddenDifferently = hidden.has(scalar) && hidden.get(scalar) !== shown;
      hidden.set(scalar, isHiddenDifferently ? judge.hide(String(scalar.value)) : String(shown));
    }
  });
  const lines = new Lines(file.text);
  if (!isComparable || hasSecretLabel(file)) {
    return undefined;
  }
  const blocks = groupComments(file, lines);
  const ordered = [...scalars].filter(isMaskable).sort((a, b) => a.start - b.start);
  const inLines = findScalarsWithCredentials(file, ordered);
  if (!inLines) {
    return undefined;
  }
  for (const scalar of [...inLines, ...findScalarsNamedByComments(file, ordered, blocks, lines)]) {
    hidden.set(scalar, judge.hide(String(scalar.value)));
  }
  if ([...hidden.keys()].some(scalar => mayContinue(file, scalar))) {
    return undefined;
  }
  const replacements = new Map<TextSpan, string>();
  for (const [scalar, shown] of hidden) {
    replacements.set(scalar, writeScalar(file, scalar, shown));
  }
  for (const comment of findSecretComments(file, blocks, { all: ordered, hidden }, lines, judge)) {
    replacements.set(comment, `# ${judge.hide(slice(file, comment))}`);
  }
  return replaceSpans(file.text, replacements);
}

/** Passes each scalar with what is shown of it. Returns false if a name, a list or an object is hidden. */
function compareScalars(
  tree: FieldTree,
  shown: JsonValue | undefined,
  take: (scalar: Scalar, shown: JsonValue) => void,
): boolean {
  if (Array.isArray(tree)) {
    return Array.isArray(shown) && tree.every((item, index) => compareScalars(item, shown[index], take));
  }
  if (tree instanceof Map) {
    return isJsonObject(shown) && [...tree].every(([name, item]) => compareScalars(item, childOf(shown, name), take));
  }
  if (shown !== undefined) {
    take(tree, shown);
  }
  return shown !== undefined;
}

/** YAML reads a password without quotes that begins with `!` or `&` as a tag or an anchor. */
function hasSecretLabel({ labels, text }: ConfigurationFile): boolean {
  const mayBePassword = ({ name, isUsed }: Label) => !isUsed && !name.startsWith('tag:yaml.org');
  return (
    labels.some(({ name }) => isSecretName(name) || containsSecret(name, 'field')) ||
    (labels.some(mayBePassword) && containsSecret(text, 'file'))
  );
}

/** Within brackets, YAML ends a password without quotes at its first comma, and reads the rest as the next element. */
function mayContinue({ format, text }: ConfigurationFile, { start, end }: Scalar): boolean {
  return format === 'yaml' && !/["']/.test(text.charAt(start)) && /^,\S/.test(text.slice(end, end + 2));
}

function isMaskable({ value }: Scalar): boolean {
  return value !== null && value !== '' && typeof value !== 'boolean';
}

/**
 * Returns the values in which a search of the whole text finds a credential, such as that of `ETCDCTL_USER=root:x`,
 * which neither its name nor its value reveals alone. Undefined if the search finds a token in the name of a field.
 * @param scalars In the order of the text.
 */
function findScalarsWithCredentials(
  { text, comments }: ConfigurationFile,
  scalars: readonly Scalar[],
): readonly Scalar[] | undefined {
  const found: Scalar[] = [];
  for (const { value, start, end } of findCredentials(text)) {
    // A private key is reported as the whole text. Its own field or comment is hidden for its content.
    if (value === text) {
      continue;
    }
    // A token is reported with the word around it, which can begin with the name of its field.
    const position = end === undefined ? start : end - 1;
    const scalar = findSpanAt(scalars, position);
    if (scalar) {
      found.push(scalar);
    } else if (end !== undefined && !findSpanAt(comments, position)) {
      return undefined;
    }
  }
  return found;
}

/** "The admin password" and "token for the bot", but not "refill of the token bucket". */
const callsValueSecret =
  /pass(?:word|wd|phrase)|密[码钥]|(?:secret|token|credentials?|(?:api|access|private).?key)(?:\W{0,9}$|\s(?:for|of|from|used|to)\b|\s?[(:,])/im;

/** Returns the strings that a comment above them or beside them calls a secret, as in `db: x # the password`. */
function findScalarsNamedByComments(
  file: ConfigurationFile,
  scalars: readonly Scalar[],
  blocks: readonly CommentBlock[],
  lines: Lines,
): readonly Scalar[] {
  const naming = blocks.filter(block => callsValueSecret.test(readBlock(file, block)));
  const namedLines = new Set(naming.map(block => (block.isTrailing ? block.firstLine : block.lastLine + 1)));
  return scalars.filter(({ value, start }) => typeof value === 'string' && namedLines.has(lines.find(start)));
}

/** A line that was commented out. In a section of secrets, it is one too. */
const formerEntry = /^(?:- |["']?[\w.-]{1,100}["']? ?[:=] ?)\S/m;

/** Characters. A shorter secret is also a part of ordinary words. */
const minCopied = 4;
/** The number of secrets that are searched in comments. In a file with more, all comments are hidden. */
const maxCopied = 200;

/**
 * Returns the comments that name a secret or contain one, and those that touch a hidden value: people note the previous
 * password there, and a `#` in a password without quotes begins a comment.
 */
function findSecretComments(
  file: ConfigurationFile,
  blocks: readonly CommentBlock[],
  scalars: { readonly all: readonly Scalar[]; readonly hidden: ReadonlyMap<Scalar, string> },
  lines: Lines,
  judge: FileJudge,
): readonly TextSpan[] {
  const hidden = [...scalars.hidden.keys()];
  const isAmongHidden = ({ start }: TextSpan) => {
    const next = firstNotBefore(index => (scalars.all[index] as Scalar).start < start, scalars.all.length);
    return [scalars.all[next - 1], scalars.all[next]].some(scalar => scalar && scalars.hidden.has(scalar));
  };
  const hiddenLines = new Set(hidden.flatMap(({ start, end }) => [lines.find(start), lines.find(end - 1)]));
  const secrets = hidden.map(({ value }) => String(value).trim()).filter(({ length }) => length >= minCopied);
  const isSecret = (block: CommentBlock) => {
    const { firstLine, lastLine, isTrailing } = block;
    const lineBefore = isTrailing ? firstLine : firstLine - 1;
    const precedesSecret = (!isTrailing || lastLine > firstLine) && hiddenLines.has(lastLine + 1);
    if (secrets.length > maxCopied || precedesSecret || hiddenLines.has(lineBefore)) {
      return true;
    }
    const text = readBlock(file, block);
    return (
      (formerEntry.test(text) && block.comments.some(isAmongHidden)) ||
      containsSecret(text, 'file') ||
      containsSecret(lines.read(lineBefore), 'file') ||
      (isTrailing && /:\/\/\S+ #\S*@/.test(lines.read(lineBefore))) ||
      secrets.some(secret => text.includes(secret)) ||
      hideCredentials(text, { keepsOpaque: true }) !== text ||
      judge.hasSecret(text)
    );
  };
  return blocks.filter(isSecret).flatMap(({ comments }) => comments);
}

function groupComments({ text, comments }: ConfigurationFile, lines: Lines): readonly CommentBlock[] {
  const blocks: CommentBlock[] = [];
  for (const comment of comments) {
    const line = lines.find(comment.start);
    const isTrailing = text.slice(lines.starts[line], comment.start).trim() !== '';
    const last = blocks.at(-1);
    // An empty line does not end a sentence such as "The password is".
    if (last && !isTrailing && text.slice(last.comments.at(-1)?.end, comment.start).trim() === '') {
      last.comments.push(comment);
      last.lastLine = line;
    } else {
      blocks.push({ comments: [comment], firstLine: line, lastLine: line, isTrailing });
    }
  }
  return blocks;
}

/** Returns the comments of a block without their `#`, so that a line that was commented out reads like a setting. */
function readBlock(file: ConfigurationFile, { comments }: CommentBlock): string {
  return comments.map(comment => slice(file, comment).replace(/^[#!\s]+/, '')).join('\n');
}

function writeScalar(file: ConfigurationFile, scalar: Scalar, shown: string): string {
  if (file.format === 'properties') {
    return shown.replace(/\r\n?|\n/g, '\\n');
  }
  // The span of a block of YAML includes its last line ending.
  return JSON.stringify(shown) + (slice(file, scalar).endsWith('\n') ? '\n' : '');
}

function slice({ text }: ConfigurationFile, { start, end }: TextSpan): string {
  return text.slice(start, end);
}

/** @param spans In the order of the text. */
function findSpanAt<Span extends TextSpan>(spans: readonly Span[], position: number): Span | undefined {
  const span = spans[firstNotBefore(index => (spans[index] as Span).start <= position, spans.length) - 1];
  return span && position < span.end ? span : undefined;
}

/** The characters of a line in which the name of a secret is searched. */
const maxLineLength = 500;

/** The lines of a text, counted from 0. */
class Lines {
  readonly starts: readonly number[];

  constructor(private readonly text: string) {
    this.starts = startsOfLines(text);
  }

  find(position: number): number {
    return firstNotBefore(index => (this.starts[index] as number) <= position, this.starts.length) - 1;
  }

  /** Returns the beginning of a line; an empty text for a line that does not exist. */
  read(line: number): string {
    const start = this.starts[line];
    return start === undefined ? '' : this.text.slice(start, this.starts[line + 1]).slice(0, maxLineLength);
  }
}
