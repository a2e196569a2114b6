/** Splits a command line into its operands and options, and writes one for a hint. */
import { shellWord } from '#core/base/shellQuoting';
import { programName } from './help';
import { UsageError } from './terminal';

export interface TypedOption {
  /** The long name, such as `--namespace`. For an unknown option, the whole word. */
  readonly name: string;
  /** Absent for a switch. */
  readonly value?: string | undefined;
  /** The name as the user has typed it, such as `-n`. */
  readonly flag?: string;
  readonly isUnknown?: boolean;
}

export interface TypedCommand {
  /** One or two words: `get`, `lease grant`. */
  readonly name: string;
  readonly operands: readonly string[];
  readonly options: readonly TypedOption[];
  /** True if an operand follows `--`. */
  readonly hasRest?: boolean;
}

export interface OptionSyntax {
  readonly name: string;
  readonly takesValue: boolean;
}

/**
 * Returns what a flag means; undefined if it is unknown.
 * @param value What would be its value. It decides between the two meanings of `-w`.
 */
export type FindOption = (flag: string, value: string | undefined) => OptionSyntax | undefined;

/** The words of Go's strconv.ParseBool, which etcdctl and kubectl use for `--prefix=true`. */
const trueWords = /^(1|t|T|true|True|TRUE)$/;
const falseWords = /^(0|f|F|false|False|FALSE)$/;

/** Returns true for a word that begins an option. A negative number is a value. */
export function isOptionWord(word: string): boolean {
  return /^-[^\d.]/.test(word);
}

/** Returns the flag of a word, and the text that is attached to it: `--limit=2`, `-ojson` or `-o=json`. */
function splitOptionWord(word: string): { readonly flag: string; readonly attached: string | undefined } {
  const [, flag = word, attached] = /^(--[^=]*)=(.*)$/s.exec(word) ?? /^(-[^-])(?=.)=?(.*)$/s.exec(word) ?? [];
  return { flag, attached };
}

/**
 * Splits the words of a command by the rules of etcdctl and kubectl (spf13/pflag).
 * @param words Without the name of the command.
 * @throws UsageError if an option has no value.
 */
export function parseCommand(name: string, words: readonly string[], findOption: FindOption): TypedCommand {
  const pending = [...words];
  const operands: string[] = [];
  let options: TypedOption[] = [];
  for (let word = pending.shift(); word !== undefined; word = pending.shift()) {
    if (word === '--') {
      return { name, operands: [...operands, ...pending], options, hasRest: pending.length > 0 };
    }
    if (!isOptionWord(word)) {
      operands.push(word);
      continue;
    }
    const { flag, attached } = splitOptionWord(word);
    const syntax = findOption(flag, attached ?? pending[0]);
    if (syntax?.takesValue) {
      options.push({ name: syntax.name, flag, value: attached ?? takeValue(syntax, pending, findOption) });
    } else if (syntax && attached !== undefined && !word.startsWith(`${flag}=`)) {
      // Several letters share one hyphen, as in `-Aw`.
      options.push({ name: syntax.name, flag });
      pending.unshift(`-${attached}`);
    } else if (syntax && trueWords.test(attached ?? 'true')) {
      options.push({ name: syntax.name, flag });
    } else if (syntax && falseWords.test(attached ?? '')) {
      options = options.filter(earlier => earlier.name !== syntax.name);
    } else if (syntax) {
      throw new UsageError(`${syntax.name} takes no value other than true or false.`);
    } else {
      options.push({ name: word, isUnknown: true });
    }
  }
  return { name, operands, options };
}

/**
 * After an empty variable without quotes, an option would take the next option for its value. That can be `--dry-run`,
 * or a password, which errors would quote.
 */
function takeValue({ name }: OptionSyntax, pending: string[], findOption: FindOption): string {
  const value = pending.shift();
  const isKnown = value !== undefined && isOptionWord(value) && findOption(splitOptionWord(value).flag, undefined);
  // A password can begin with hyphens, and a different value with one.
  const isOption = value?.startsWith('--') ? isKnown || name !== '--password' : isKnown && value?.length === 2;
  if (value === undefined || isOption) {
    throw new UsageError(`${name} has no value. Check the variables in the command.`);
  }
  return value;
}

export function hasOption({ options }: TypedCommand, ...names: readonly string[]): boolean {
  return options.some(({ name }) => names.includes(name));
}

export function withOption(command: TypedCommand, name: string, value?: string): TypedCommand {
  return { ...command, options: [...command.options, { name, value }] };
}

export function withoutOptions(command: TypedCommand, ...names: readonly string[]): TypedCommand {
  return { ...command, options: command.options.filter(({ name }) => !names.includes(name)) };
}

/** Returns the words for the parser of the program, in a form that has only one reading. */
export function toWords({ name, operands, options }: TypedCommand): readonly string[] {
  const optionWords = options.map(({ name, value }) => (value === undefined ? name : `${name}=${value}`));
  return [...name.split(' '), ...optionWords, '--', ...operands];
}

/** All before the last `@`, after the scheme and the user. An ssh host such as `root@cp1` has no colon there. */
const passwordInUrl = /(?<=^(?:\w+:\/\/)?[^:]*:)(?!\/\/).*(?=@)/s;

/**
 * Returns commands for a hint, as a pipe. Returns undefined if that could show a password or mean something else: the
 * word after an unknown option can be a password, and `shellWord` replaces what is not safe to print.
 */
export function formatHint(commands: readonly TypedCommand[]): string | undefined {
  const hasUnknown = commands.some(({ options }) => options.some(({ isUnknown }) => isUnknown));
  const text = commands.map(formatCommand).join(' | ');
  return hasUnknown || text === '' || text.includes('\uFFFD') ? undefined : text;
}

/** Hides passwords and values, because the logs of pipelines keep the error stream. */
function formatCommand({ name, operands, options }: TypedCommand): string {
  const shownOperands = operands.map((operand, at) => (name === 'put' && at > 0 ? 'VALUE' : shellWord(operand)));
  const shownOptions = options.map(option => {
    const { flag = option.name, value } = option;
    if (value === undefined) {
      return flag;
    }
    const secret = { '--password': /.+/s, '--user': /(?<=:).+/s }[option.name] ?? passwordInUrl;
    return `${flag} ${shellWord(value.replace(secret, 'PASSWORD'))}`;
  });
  const words = operands.some(isOptionWord)
    ? [...shownOptions, '--', ...shownOperands]
    : [...shownOperands, ...shownOptions];
  return [programName, name, ...words].join(' ');
}

/**
 * Returns the error for what etcdscope does not do.
 * @param corrected What the user can run instead. Several commands form a pipe.
 */
export function refusal(sentence: string, ...corrected: readonly TypedCommand[]): UsageError {
  const hint = formatHint(corrected);
  return new UsageError(hint === undefined ? sentence : `${sentence}\nUse: ${hint}`);
}
