/**
 * What PowerShell does with the commands that we write, because most machines that run these tests have none. Only what
 * such commands use; anything else is an error. Sources: the code of PowerShell 6.0.0-alpha.9, which behaves as Windows
 * PowerShell 5.1 (tokenizer.cs, NativeCommandParameterBinder.cs, NativeCommandProcessor.cs), and "Parsing C
 * command-line arguments" of Microsoft's C runtime.
 */
export interface ProgramRun {
  /** The arguments that a program receives, with its own name. */
  readonly arguments: readonly string[];
  /** Its standard input. */
  readonly input: string;
}

/** A word, or an operator such as `|`, which no word can be. */
type Token = { readonly word: string } | { readonly operator: string };

/** @param escapesQuotes As PowerShell does since 7.3. */
export function runInPowerShell(command: string, { escapesQuotes = false } = {}): ProgramRun {
  const tokens = tokensOfPowerShell(command);
  const pipe = tokens.findIndex(token => 'operator' in token && token.operator === '|');
  const lines = tokens.slice(0, Math.max(0, pipe)).filter((_, index) => index % 2 === 0);
  const words = tokens.slice(pipe + 1).map(wordOf);
  // It also drops empty arguments.
  const legacyLine = words.filter(Boolean).map(legacyArgument).join(' ');
  return {
    arguments: escapesQuotes ? words : parsedByProgram(legacyLine),
    input: lines.map(line => `${wordOf(line)}\r\n`).join(''),
  };
}

function wordOf(token: Token): string {
  if ('operator' in token) {
    throw new Error(`PowerShell finds an operator: ${token.operator}`);
  }
  return token.word;
}

function tokensOfPowerShell(command: string): readonly Token[] {
  const tokens: Token[] = [];
  let rest = command.trimStart();
  while (rest !== '') {
    const operator = /^[|,;&(){}\n]/.exec(rest)?.[0];
    if (operator !== undefined) {
      tokens.push({ operator });
      rest = rest.slice(1).trimStart();
      continue;
    }
    // A word that begins with a quote ends with it. Others can contain quoted parts.
    const isQuoted = /^['‘’‚‛"“”„]/.test(rest);
    let word = '';
    do {
      const [part, length] = partOf(rest);
      word += part;
      rest = rest.slice(length);
    } while (!isQuoted && /^[^\s|,;&(){}]/.test(rest));
    tokens.push({ word });
    rest = rest.trimStart();
  }
  return tokens;
}

/** Returns the next part of a word: a quoted one, or text without quotes; and its length with the quotes. */
function partOf(text: string): readonly [part: string, length: number] {
  const [quoted, single, double] =
    /^(?:['‘’‚‛]((?:[^'‘’‚‛]|['‘’‚‛]{2})*)['‘’‚‛]|["“”„]((?:[^"“”„]|["“”„]{2})*)["“”„])/.exec(text) ?? [];
  if (single !== undefined) {
    return [single.replaceAll(/(['‘’‚‛])./g, '$1'), quoted?.length ?? 0];
  }
  const [bare = ''] = /^[^\s|,;&(){}'‘’‚‛"“”„]+/.exec(text) ?? [];
  const part = double?.replaceAll(/(["“”„])./g, '$1') ?? bare;
  if (part === '' && quoted === undefined) {
    throw new Error(`PowerShell waits for the end of a string: ${text}`);
  }
  if (/[`]|\$[\w({$?^:]/.test(part) || (quoted === undefined && /^[#@<>]|[<>]/.test(part))) {
    throw new Error(`PowerShell evaluates this: ${part}`);
  }
  return [part, quoted?.length ?? bare.length];
}

/** Quotes are added around spaces, but those in the text are not escaped. */
function legacyArgument(word: string): string {
  const hasOpenSpace = word.split('"').some((part, index) => index % 2 === 0 && /\s/.test(part));
  return hasOpenSpace ? `"${word}"` : word;
}

/** Divides a command line as the C runtime and Go do. */
function parsedByProgram(line: string): readonly string[] {
  const found: string[] = [];
  let word: string | undefined;
  let isQuoted = false;
  for (const [part, backslashes = '', quote] of line.matchAll(/(\\*)(")|\\+|[^\\"]/g)) {
    if (quote !== undefined) {
      word = (word ?? '') + '\\'.repeat(backslashes.length / 2) + (backslashes.length % 2 === 1 ? '"' : '');
      isQuoted = backslashes.length % 2 === 1 ? isQuoted : !isQuoted;
    } else if (!isQuoted && /[ \t]/.test(part)) {
      if (word !== undefined) {
        found.push(word);
      }
      word = undefined;
    } else {
      word = (word ?? '') + part;
    }
  }
  return word === undefined ? found : [...found, word];
}
