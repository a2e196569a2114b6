/** Applies the table of `spellings.ts` to a command line. */
import type { Command } from 'commander';
import type { Definitions } from './capabilityCommand';
import { commonOptions, type OptionRules, type Spelling, spellings } from './spellings';
import {
  type FindOption,
  hasOption,
  isOptionWord,
  type OptionSyntax,
  parseCommand,
  refusal,
  type TypedCommand,
  toWords,
} from './typedCommand';

/** The options with a value that users put before the command, besides those of the program. */
export const leadingOptions = ['-n', '--namespace', '-o', '--output', '-w', '--write-out', '-l', '--selector'];
const etcdctlFormats = ['simple', 'protobuf'];

export interface Program {
  readonly program: Command;
  readonly definitions: Definitions;
}

/**
 * Returns the words of our command for those of etcdctl or kubectl. Words without a known command stay as they are.
 * @throws UsageError for what etcdscope does not do.
 */
export async function translateCommand(words: readonly string[], program: Program): Promise<readonly string[]> {
  const read = await readCommand(words, program);
  if (!read) {
    return words;
  }
  const { typed, spelling, rules } = read;
  const name = spelling.command ?? typed.name;
  if (spelling.refused) {
    const corrected = spelling.command ? [applyRules({ ...typed, name }, rules)] : [];
    throw refusal(`etcdscope does not ${spelling.refused}.`, ...corrected);
  }
  if (hasOption(typed, '--help')) {
    return [...name.split(' '), '--help'];
  }
  // The word after an unknown option would be taken for an operand, and the parser has the better error.
  const hasUnknown = typed.options.some(({ isUnknown }) => isUnknown);
  const translated = hasUnknown ? typed : applyRules(spelling.adjust?.(typed) ?? typed, rules, typed);
  return toWords({ ...translated, name });
}

/** Returns the user's command with one word replaced; undefined if that is still not a valid command. */
export async function correctWord(
  words: readonly string[],
  { wrong, right }: { readonly wrong: string; readonly right: string },
  program: Program,
): Promise<TypedCommand | undefined> {
  const at = words.findIndex(word => word === wrong || word.startsWith(`${wrong}=`));
  const corrected = words.map((word, index) => (index === at ? right + word.slice(wrong.length) : word));
  const read = await readCommand(corrected, program).catch(() => undefined);
  return read?.spelling.refused ? undefined : read?.typed;
}

/** Returns what a command lacks, and what an unknown option can therefore have been meant as. */
export async function findMissingOperand(
  words: readonly string[],
  program: Program,
): Promise<'value' | 'argument' | undefined> {
  const { typed, command } = (await readCommand(words, program)) ?? {};
  if (!typed || !command) {
    return undefined;
  }
  if (command.name() === 'put' && typed.operands.length < 2 && !hasOption(typed, '--file')) {
    return 'value';
  }
  return typed.operands.length === 0 && command.registeredArguments.length > 0 ? 'argument' : undefined;
}

/** Returns our command for the first operands, and how many of them name it. */
export function findCommand(operands: readonly string[], program: Command) {
  for (const count of [2, 1]) {
    const name = operands.slice(0, count).join(' ');
    const spelling: Spelling = Object.hasOwn(spellings, name) ? (spellings[name] ?? {}) : {};
    const command = findOwnCommand(spellings[spelling.command ?? '']?.command ?? spelling.command ?? name, program);
    if (name.split(' ').length === count && operands.length >= count && (command || spelling.refused)) {
      return { name, count, spelling, command };
    }
  }
  return undefined;
}

/** Returns undefined for a group, such as `lease`. */
function findOwnCommand(name: string, program: Command): Command | undefined {
  let command: Command | undefined = program;
  for (const word of name.split(' ')) {
    command = command?.commands.find(each => each.name() === word);
  }
  return command?.commands.length === 0 ? command : undefined;
}

async function readCommand(words: readonly string[], { program, definitions }: Program) {
  const positions = findFirstOperands(words, program);
  const found = findCommand(
    positions.map(at => words[at] ?? ''),
    program,
  );
  if (!found) {
    return undefined;
  }
  const { name, count, spelling, command } = found;
  if (!command) {
    return { typed: { name, operands: [], options: [] }, spelling, rules: {}, command };
  }
  await definitions.get(command)?.();
  const hasOwn = (option: string) => command.options.some(({ long }) => long === option);
  const rules = { ...commonOptions(hasOwn), ...spelling.options };
  const others = words.filter((_, at) => !positions.slice(0, count).includes(at));
  return { typed: parseCommand(name, others, createOptionFinder(program, command, rules)), spelling, rules, command };
}

/** Returns the positions of the first two words that are neither options nor their values. */
function findFirstOperands(words: readonly string[], program: Command): readonly number[] {
  const withValue = program.options.flatMap(({ required, long, short }) => (required ? [long, short] : []));
  const positions: number[] = [];
  for (let at = 0; at < words.length && positions.length < 2 && words[at] !== '--'; at++) {
    const word = words[at] ?? '';
    if (!isOptionWord(word)) {
      positions.push(at);
    } else if (withValue.includes(word) || leadingOptions.includes(word)) {
      at++;
    }
  }
  return positions;
}

/** Splits a key of {@link OptionRules}. */
function parseRuleKey(key: string): OptionSyntax & { readonly short: string | undefined } {
  const [, short, name = '', equals] = /^(?:(-.), )?([^=]*)(=)?$/.exec(key) ?? [];
  return { short, name, takesValue: equals !== undefined };
}

function createOptionFinder(program: Command, command: Command, rules: OptionRules): FindOption {
  const known = [
    ...[...program.options, ...command.options].map(({ short, long = '', required }) => ({
      short,
      name: long,
      takesValue: required,
    })),
    ...Object.keys(rules).map(parseRuleKey),
    { short: '-h', name: '--help', takesValue: false },
  ];
  const outputs = command.options.find(({ long }) => long === '--write-out')?.argChoices ?? [];
  return (flag, value) => {
    // For `get`, `-w` means `--watch` as in kubectl. Before a format, it keeps the meaning that it has in etcdctl.
    const isWriteOut = flag === '-w' && [...outputs, ...etcdctlFormats].includes(value ?? '');
    const wanted = isWriteOut ? '--write-out' : flag;
    return known.find(({ short, name }) => short === wanted || name === wanted);
  };
}

/** @param original The command for the hints of the rules. */
function applyRules(command: TypedCommand, rules: OptionRules, original = command): TypedCommand {
  const byName = new Map(Object.entries(rules).map(([key, rule]) => [parseRuleKey(key).name, rule]));
  const options = command.options.flatMap(
    option => byName.get(option.name)?.(option.value ?? '', original) ?? [option],
  );
  return { ...command, options };
}
