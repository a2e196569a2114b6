import { randomBytes } from 'node:crypto';
import { PassThrough } from 'node:stream';
import { shellCall } from './ssh';
import {
  type Destination,
  type Invocation,
  maxOutputCharacters,
  maxStartMilliseconds,
  type ProgramTools,
  programError,
  superviseProgram,
} from './tunnelPrograms';

/** What a shell has printed up to a line with its mark. */
export interface ShellReply {
  /** The word after the mark. */
  readonly word: string;
  /** The end of the output before the mark. It is hostile text. */
  readonly output: string;
}

/** Characters: enough for the journal of a repair. */
const maxReply = 1024 * 1024;
const maxMessages = 20;

const localShell: Invocation = { program: 'sh', target: 'localhost', reasons: [], args: () => [] };

/** Returns a word that nobody can guess, and that needs no quotes in a shell or a regular expression. */
export function createMark(): string {
  return `@${randomBytes(12).toString('hex')}`;
}

/**
 * A running `sh` that takes its commands from this process: through one session of ssh, or on this machine. Its methods
 * throw as `superviseProgram` does, and with the reason `ended` if the shell ends too early or exceeds a limit.
 */
export class HostShell {
  /**
   * Begins each reply. A login script or a file can contain any fixed text, but not this one. It becomes an argument of
   * sudo, so other users of the host can read it.
   */
  readonly mark = createMark();
  readonly destination: Destination;
  /** The last lines of the error output. */
  readonly messages: string[] = [];
  private readonly input = new PassThrough();
  private readonly stop = new AbortController();
  private readonly chunks: AsyncIterableIterator<Buffer>;
  private readonly decoder = new TextDecoder();
  /** Settles when the program has ended. */
  private readonly ended: Promise<void>;
  private received = '';

  /** @param host For ssh; undefined for this machine. */
  constructor(host: string | undefined, tools: ProgramTools, signal: AbortSignal) {
    const output = new PassThrough({ highWaterMark: 1024 * 1024 });
    const onMessage = (line: string) => {
      this.messages.push(line);
      this.messages.splice(0, this.messages.length - maxMessages);
    };
    const call = {
      ...(host === undefined ? localShell : shellCall(host, tools)),
      input: this.input,
      output,
      onMessage,
    };
    this.destination = { program: call.program, target: call.target };
    this.chunks = output[Symbol.asyncIterator]();
    this.ended = superviseProgram(call, tools, AbortSignal.any([signal, this.stop.signal]))
      .catch(error => Promise.reject(this.stop.signal.aborted && !signal.aborted ? programError(call, 'ended') : error))
      .finally(() => output.end());
    this.ended.catch(() => undefined);
  }

  /** Writes to the input of the shell, or of the program that the shell runs. */
  send(request: string | Uint8Array): void {
    if (this.input.writable) {
      this.input.write(request);
    }
  }

  /**
   * Sends something, and waits for the next line with the mark.
   * @param limit Milliseconds after which the shell is ended.
   * @param mark Begins the reply. Lines with any other mark are output.
   */
  async exchange(request: string | Uint8Array, limit = maxStartMilliseconds, mark = this.mark): Promise<ShellReply> {
    const timer = setTimeout(() => this.stop.abort(), limit);
    this.send(request);
    try {
      for (;;) {
        const match = new RegExp(`${mark} (\\w+)\n`).exec(this.received);
        if (match) {
          const output = this.received.slice(0, match.index);
          this.received = this.received.slice(match.index + match[0].length);
          return { word: match[1] ?? '', output };
        }
        const { done, value } = await this.chunks.next();
        if (done) {
          await this.ended;
          throw programError(this.destination, 'ended');
        }
        this.received = (this.received + this.decoder.decode(value, { stream: true })).slice(-maxReply);
      }
    } finally {
      clearTimeout(timer);
    }
  }

  /** Runs a last script, which gets no input, and yields its output of any size. The shell ends with it. */
  async *stream(script: string): AsyncGenerator<Uint8Array, void> {
    this.send(`{\n${script}\n} </dev/null; exit 0\n`);
    try {
      yield* this.chunks;
      await this.ended;
    } finally {
      await this.close();
    }
  }

  /** As {@link stream}, for a script that prints text, and ends soon. */
  async read(script: string): Promise<string> {
    const timer = setTimeout(() => this.stop.abort(), maxStartMilliseconds);
    let text = '';
    try {
      for await (const chunk of this.stream(script)) {
        text += this.decoder.decode(chunk, { stream: true });
        if (text.length > maxOutputCharacters) {
          throw programError(this.destination, 'ended');
        }
      }
      return text;
    } finally {
      clearTimeout(timer);
    }
  }

  /** Ends the shell. Never rejects. */
  async close(): Promise<void> {
    this.input.end();
    this.stop.abort();
    await this.ended.catch(() => undefined);
  }
}
