/** Opens a shell of root on a node: through one session of ssh, or on this machine. */

import { randomBytes } from 'node:crypto';
import { PassThrough } from 'node:stream';
import { throwIfAborted } from '../../core/base/errors';
import { nodeFolder } from '../../core/nodes/drivers/driver';
import { lockFile, lockSeconds, type NodeShell, type ScriptResult } from '../../core/repair/nodeShell';
import { type Invocation, maxStartMilliseconds, programError, superviseProgram } from '../tunnels/programs';
import { scriptCall } from '../tunnels/ssh';
import { type ProbeOptions, singleQuoted } from './runProbe';

export interface ShellOptions extends Pick<ProbeOptions, 'programs' | 'signal'> {
  /** True to hold the lock of the node until the shell ends. */
  readonly locks: boolean;
  /** For all scripts. They are sent as input, so no list of processes shows them. */
  readonly variables?: Readonly<Record<string, string>>;
}

/** sshd notices a lost client only after hours. So the shell ends without requests, and this side sends one regularly. */
const [idleSeconds, heartbeatMilliseconds] = [90, 20_000];
const maxScriptMilliseconds = 30 * 60 * 1000;
/** Characters: enough for a journal. */
const maxOutput = 1024 * 1024;

/**
 * Returns the program that runs each line of its input as a script. `head` may read ahead, because nothing is sent before its answer. A
 * line without the mark is the rest of an upload, which must never run.
 */
function writeServer(mark: string, locks: boolean): string {
  const lock = `mkdir -p -m 700 ${nodeFolder} && exec 9>>${lockFile} && flock -w ${lockSeconds} 9`;
  return String.raw`
cd /; umask 022; export LC_ALL=C PATH="$PATH:/usr/local/bin:/usr/sbin:/sbin"; unset $(env | grep -oE '^ETCDCTL_\w+') none
${locks ? `${lock} || { echo ${mark} locked; exit; }` : ''}
echo ${mark} ready
while request=$(timeout ${idleSeconds} head -n 1) && [ "${'$'}{request%% *}" = ${mark} ]; do
  (eval "$(echo "${'$'}{request#* }" | base64 -d)") 2>&1
  echo ${mark} $?
done`;
}

/**
 * @param host For ssh, with sudo unless it signs in as root; undefined for this machine, on which sudo is not used.
 * @throws EtcdscopeError as `superviseProgram`, and with the reasons `notRoot` and `locked`.
 */
export async function openShell(host: string | undefined, options: ShellOptions): Promise<NodeShell> {
  const shell = new RootShell(host, options);
  try {
    await shell.start();
    return shell;
  } catch (error) {
    await shell.close();
    throw error;
  }
}

class RootShell implements NodeShell {
  private readonly mark = `@${randomBytes(12).toString('hex')}`;
  private readonly input = new PassThrough();
  private readonly stop = new AbortController();
  private readonly call: Invocation;
  /** Rejects when the program has ended, for whatever reason. */
  private readonly ended: Promise<never>;
  private output = '';
  private onOutput: (() => void) | undefined;
  private queue: Promise<unknown> = Promise.resolve();
  private heartbeat: NodeJS.Timeout | undefined;

  constructor(
    private readonly host: string | undefined,
    private readonly options: ShellOptions,
  ) {
    const { programs, signal } = options;
    this.call = {
      ...(host === undefined
        ? { program: 'sh', target: 'localhost', reasons: [], args: () => [] }
        : scriptCall(host, '', programs)),
      input: this.input,
      onOutput: text => {
        this.output = (this.output + text).slice(-maxOutput);
        this.onOutput?.();
      },
    };
    this.ended = superviseProgram(this.call, programs, AbortSignal.any([signal, this.stop.signal])).then(
      () => Promise.reject(programError(this.call, 'ended')),
      error => Promise.reject(this.stop.signal.aborted ? programError(this.call, 'ended') : error),
    );
    this.ended.catch(() => undefined);
  }

  async start(): Promise<void> {
    const sudo = this.host === undefined ? 'false' : "sudo -n true </dev/null && as='sudo -n'";
    const server = singleQuoted(writeServer(this.mark, this.options.locks));
    const launch = `{ as=; [ "$(id -u)" = 0 ] || { ${sudo}; } || { echo ${this.mark} notRoot; exit; }; exec $as sh -c ${server}; }\n`;
    const { word } = await this.exchange(launch, maxStartMilliseconds);
    if (word !== 'ready') {
      throw programError(this.call, word === 'locked' ? 'locked' : 'notRoot');
    }
    this.heartbeat = setInterval(() => this.onOutput ?? this.run('true').catch(() => undefined), heartbeatMilliseconds);
  }

  run(script: string, input?: Uint8Array): Promise<ScriptResult> {
    const result = this.queue.then(async () => {
      throwIfAborted(this.options.signal);
      const variables = Object.entries(this.options.variables ?? {}).map(
        ([name, value]) => `export ${name}=${singleQuoted(value)}`,
      );

      const lines = [...variables, input ? `echo ${this.mark} send` : 'exec </dev/null', script];
      const first = await this.exchange(`${this.mark} ${Buffer.from(lines.join('\n')).toString('base64')}\n`);
      const { word, output } = input && first.word === 'send' ? await this.exchange(input) : first;
      return { isSuccess: word === '0', output };
    });
    this.queue = result.catch(() => undefined);
    return result;
  }

  async close(): Promise<void> {
    clearInterval(this.heartbeat);
    this.input.end();
    this.stop.abort();
    await this.ended.catch(() => undefined);
  }

  /** Sends something, and returns the output up to the next mark, and the word after that. */
  private async exchange(request: string | Uint8Array, limit = maxScriptMilliseconds) {
    const timer = setTimeout(() => this.stop.abort(), limit);
    const reply = new Promise<{ word: string; output: string }>(resolve => {
      this.onOutput = () => {
        const match = new RegExp(`${this.mark} (\\w+)\n`).exec(this.output);
        if (match) {
          resolve({ word: match[1] ?? '', output: this.output.slice(0, match.index) });
          this.output = this.output.slice(match.index + match[0].length);
          this.onOutput = undefined;
        }
      };
    });
    if (this.input.writable) {
      this.input.write(request);
    }
    this.onOutput?.();
    return Promise.race([reply, this.ended]).finally(() => clearTimeout(timer));
  }
}
