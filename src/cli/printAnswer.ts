/** Prints the answer of a command in its format, or writes it to its file. */

import type { Answer } from '#capabilities/answer';
import type { AnyCapability } from '#capabilities/capability';
import type { OutputFile } from '#capabilities/outputFile';
import { bytesFromText } from '#core/base/bytes';
import { hasCode } from '#core/base/errors';
import { writeYaml } from '#core/formats/writeYaml';
import type { Button } from '#report/buttons';
import { shortened } from '#report/messageText';
import { verdictsOf } from '#report/reportView';
import type { Level } from '#report/verdict';
import { htmlOfReport } from '#report/writers/reportHtml';
import { junitOfReport } from '#report/writers/reportJunit';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { replaceOldReport } from './failedOutput';
import { exitCodes, type Session } from './session';
import { formatForTerminal } from './terminalReport';

export interface Options extends Readonly<Record<string, unknown>> {
  readonly output?: string;
  readonly out?: string;
  readonly failOn?: 'warning' | 'error';
  readonly yes?: boolean;
  readonly prevKv?: boolean;
  readonly atomic?: boolean;
  readonly savePlan?: string;
  readonly includeSecrets?: boolean;
  readonly from?: readonly string[];
  readonly auditLog?: readonly string[];
}

export interface Invocation {
  readonly options: Options;
  /** The parsed arguments and options. */
  readonly values: Readonly<Record<string, unknown>>;
  readonly files: readonly string[];
  /** True if the name was given as several arguments. */
  readonly isJoined: boolean;
  readonly session: Session;
  /** The file of `--out`. */
  readonly outFile: OutputFile | undefined;
}

/** Returns the exit code. */
export async function printAnswer(
  capability: AnyCapability,
  found: Answer<unknown, unknown, Button>,
  invocation: Invocation,
): Promise<number> {
  const { options, session } = invocation;
  const { terminal } = session;
  const { output = '' } = options;
  const { report, result, gaps } = found;
  const isFailure = (level: Level) => level === 'bad' || (level === 'warning' && options.failOn === 'warning');
  const isFailed =
    (gaps.length > 0 && !capability.succeedsWithGaps) ||
    report.hasFailed === true ||
    (capability.fails?.(result) ?? verdictsOf(report).some(({ level }) => isFailure(level)));
  const writers: Readonly<Record<string, () => string>> = {
    table: () => formatForTerminal(capability, found, options, terminal),
    yaml: () => writeYaml(JSON.parse(found.write('json'))),
    markdown: () => markdownOfReport(report),
    html: () => htmlOfReport(report),
    junit: () => junitOfReport(report, isFailure, isFailed),
  };
  const text = writers[output]?.() ?? found.write(output);
  const isOnScreen = output === 'table' && options.out === undefined;
  try {
    if (isOnScreen) {
      await terminal.print(text);
    } else {
      await deliver([text], invocation);
    }
  } catch (error) {
    // A failed check takes precedence over a failed write. A pipeline can ignore or retry a command that ends with an
    // error, and would miss the check.
    if (!isFailed || !hasCode(error, 'file.unwritable')) {
      throw error;
    }
    await recordFailure(capability, error, invocation);
    terminal.warn((await session.describeFailure(error)).message);
  }
  // A report on the screen has shown them already. If the exit code does not say it, a script must still learn it.
  if (!isOnScreen || (capability.succeedsWithGaps && !terminal.hasOneScreen)) {
    gaps.forEach(terminal.warn);
  }
  return isFailed ? exitCodes.failed : exitCodes.good;
}

export async function recordFailure(
  capability: AnyCapability,
  error: unknown,
  { outFile, options, session }: Invocation,
): Promise<void> {
  if (outFile && !session.options.dryRun && capability.effect !== 'changes') {
    const failure = await session.describeFailure(error);
    if (await replaceOldReport(outFile, capability, options.output ?? '', failure)) {
      session.terminal.warn(`Deleted the earlier ${shortened(outFile.path)}, so that it is not taken for the result.`);
    }
  }
}

/** Writes output to the terminal, or to the file of `--out`. Returns true if there was none. */
export async function deliver(
  chunks: AsyncIterable<string | Uint8Array> | Iterable<string>,
  { outFile, session: { terminal, options } }: Invocation,
  findGaps?: () => Promise<readonly string[]>,
): Promise<boolean> {
  let isEmpty = true;
  async function* bytes() {
    for await (const chunk of chunks) {
      isEmpty = false;
      yield typeof chunk === 'string' ? bytesFromText(chunk) : chunk;
    }
  }
  if (!outFile || options.dryRun) {
    for await (const chunk of bytes()) {
      if (!outFile) {
        await terminal.write(chunk);
      }
    }
    return isEmpty;
  }
  await outFile.write(bytes(), findGaps);
  return isEmpty;
}
