/** The standard streams of a command: results go to the output, everything else to the error stream. */
import { fstatSync, writeSync } from 'node:fs';
import { addAbortSignal } from 'node:stream';
import { isatty } from 'node:tty';
import { EtcdscopeError, throwIfAborted } from '#core/base/errors';
import { checkFileSize } from '#core/base/regularFile';
import { stdinPath } from '#core/base/remotePath';
import { type TextOptions, terminalText } from '#report/writers/reportText';
import { writeStandardOutput } from './standardOutput';

/** An error in how the command was used. Its message is shown as it is, so it must contain nothing from a cluster. */
export class UsageError extends Error {}

/** Milliseconds before progress appears, and between its updates. */
const progressInterval = 200;

export class Terminal {
  /** True after the reader of a pipe has exited, as `head` does. */
  isClosed = false;
  /** Set if the output cannot be written for a different reason, such as a full disk. */
  failure: NodeJS.ErrnoException | undefined;
  private progressAt = Date.now();
  private hasProgress = false;

  constructor(private readonly onClosed: () => void) {
    process.stdout.on('error', error => this.close(error));
    // A failure of the error stream cannot be reported anywhere.
    process.stderr.on('error', () => undefined);
  }

  /**
   * The width and the colors of reports (see no-color.org). In a pipe, lines are not wrapped, so that `grep` finds
   * whole sentences.
   */
  get text(): TextOptions {
    const { env, stdout } = process;
    const columns = Number(env.COLUMNS) || (stdout.isTTY ? stdout.columns : 0);
    const hasColors =
      !env.NO_COLOR && (Boolean(env.FORCE_COLOR && env.FORCE_COLOR !== '0') || (stdout.isTTY && env.TERM !== 'dumb'));
    return { hasColors, ...(columns >= 40 && { columns }) };
  }

  /** The number of lines of a report that fits one screen. */
  get height(): number {
    const { env, stdout } = process;
    return Math.max(24, Number(env.LINES) || (stdout.isTTY ? stdout.rows - 1 : 0));
  }

  /** Writes one of our own texts, which can have colors. Waits until it is written. */
  async print(chunk: string | Uint8Array): Promise<void> {
    this.clearProgress();
    if (!this.isClosed) {
      // The stream emits its error only later, and the caller must know it before it changes a cluster.
      const error = await writeStandardOutput(chunk);
      if (error) {
        this.close(error);
      }
    }
  }

  /** Writes data of a cluster: unchanged to a file or a pipe, and without control characters to a terminal. */
  write(chunk: string | Uint8Array): Promise<void> {
    return this.print(
      process.stdout.isTTY ? terminalText(Buffer.from(chunk).toString().replaceAll('\r\n', '\n')) : chunk,
    );
  }

  readonly warn = (sentence: string): void => {
    this.clearProgress();
    process.stderr.write(`${terminalText(sentence)}\n`);
  };

  /**
   * Shows the progress in a terminal.
   * @param share From 0 to 1.
   */
  progress(title: string, share: number): void {
    if (process.stderr.isTTY && Date.now() - this.progressAt >= progressInterval) {
      this.progressAt = Date.now();
      this.hasProgress = true;
      process.stderr.write(`\r${title}: ${Math.floor(100 * share)}%\x1b[K`);
    }
  }

  private close(error: NodeJS.ErrnoException): void {
    this.failure ??= this.isClosed || error.code === 'EPIPE' ? undefined : error;
    this.isClosed = true;
    this.onClosed();
  }

  clearProgress(): void {
    if (this.hasProgress) {
      this.hasProgress = false;
      process.stderr.write('\r\x1b[K');
    }
  }

  /**
   * Returns the standard input; undefined if it is a terminal, or is empty.
   * @throws EtcdscopeError `file.unreadable` if it is too long; `cancelled`.
   */
  async readPipe(maxBytes: number, signal: AbortSignal): Promise<Buffer | undefined> {
    // A redirected file has a size before it is read.
    checkFileSize(stdinPath, fstatSync(0).size, maxBytes);
    const { stdin } = process;
    const chunks: Buffer[] = [];
    let length = 0;
    try {
      for await (const chunk of stdin.isTTY || stdin.readableEnded ? [] : addAbortSignal(signal, stdin)) {
        length += chunk.length;
        checkFileSize(stdinPath, length, maxBytes);
        chunks.push(chunk);
      }
    } catch (error) {
      throwIfAborted(signal);
      throw error;
    }
    return length > 0 ? Buffer.concat(chunks) : undefined;
  }

  /** True if the output and the error stream appear together, so that a sentence in both would appear twice. */
  get hasOneScreen(): boolean {
    return isatty(1) && isatty(2);
  }

  /** True if a person can answer a question. */
  get canAsk(): boolean {
    return isatty(0) && (isatty(2) || process.platform !== 'win32');
  }

  /** Writes where the person sees it, also after `2>&1 | tee`. A terminal is opened for both reading and writing. */
  private prompt(text: string): void {
    try {
      if (isatty(2)) {
        process.stderr.write(text);
      } else {
        writeSync(0, text);
      }
    } catch {
      // The input was opened only for reading, as with `</dev/tty`.
      process.stderr.write(text);
    }
  }

  /**
   * Prints paragraphs, and asks a question that only `y` or `yes` confirms. Returns undefined if there is no terminal.
   * @throws `cancelled`.
   */
  async confirm(paragraphs: readonly string[], question: string, signal: AbortSignal): Promise<boolean | undefined> {
    const answer = await this.ask(`${[...paragraphs, question].join('\n\n')} [y/N]`, signal);
    return answer === undefined ? undefined : /^y(es)?$/i.test(answer.trim());
  }

  /**
   * Prints paragraphs, and asks for a text that must be typed exactly. Returns undefined if there is no terminal.
   * @throws `cancelled`.
   */
  async confirmByTyping(paragraphs: readonly string[], expected: string, signal: AbortSignal) {
    const answer = await this.ask([...paragraphs, `To confirm, type ${expected}\n>`].join('\n\n'), signal);
    return answer === undefined ? undefined : answer === expected || answer.trim() === expected;
  }

  private async ask(question: string, signal: AbortSignal): Promise<string | undefined> {
    if (!this.canAsk) {
      return undefined;
    }
    const { createInterface } = await import('node:readline');
    this.clearProgress();
    // The terminal itself echoes and edits the line.
    const lines = createInterface({ input: process.stdin, terminal: false, signal });
    this.prompt(terminalText(`${question} `));
    try {
      return await new Promise((resolve, reject) => {
        lines.once('line', resolve).once('close', () => reject(new EtcdscopeError('cancelled')));
      });
    } finally {
      lines.close();
    }
  }

  /**
   * Asks without echoing the input. Returns undefined if there is no terminal.
   * @throws `cancelled`.
   */
  async askSecret(question: string, signal?: AbortSignal): Promise<string | undefined> {
    if (!this.canAsk) {
      return undefined;
    }
    this.clearProgress();
    const { createInterface } = await import('node:readline');
    // readline echoes nothing if it has no output stream.
    const lines = createInterface({ input: process.stdin, terminal: true, historySize: 0, signal });
    this.prompt(`${terminalText(question)} `);
    try {
      return await new Promise((resolve, reject) => {
        lines.once('line', resolve).once('close', () => reject(new EtcdscopeError('cancelled')));
      });
    } finally {
      lines.close();
      this.prompt('\n');
    }
  }
}
