import { type ChildProcess, type ChildProcessWithoutNullStreams, fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { repositoryRoot } from './repositoryRoot';
import { currentStateHome } from './stateFolder';

export const commandLinePath = join(repositoryRoot, 'dist/etcdscope.mjs');

export interface Ended {
  readonly code: number | null;
  readonly bytes: Buffer;
  readonly stdout: string;
  readonly stderr: string;
}

export type Environment = Readonly<Record<string, string>>;

/** Without the variables and the settings of whoever runs the tests. */
export function plainEnvironment(added: Environment = {}): Environment {
  const nowhere = join(repositoryRoot, 'dist/no-home');
  const folders = { HOME: nowhere, USERPROFILE: nowhere, XDG_STATE_HOME: currentStateHome() };
  return { PATH: process.env.PATH ?? '', TZ: 'UTC', ...folders, ...added };
}

/** Starts a command in a new process, for tests of its pipes, its signals and its end. */
export function startCommandLine(
  args: readonly string[],
  environment?: Environment,
  cwd?: string,
): ChildProcessWithoutNullStreams {
  return spawn(process.execPath, [commandLinePath, ...args], { env: plainEnvironment(environment), cwd });
}

export async function ended(child: ChildProcessWithoutNullStreams): Promise<Ended> {
  const output: Buffer[] = [];
  const errors: Buffer[] = [];
  child.stdout.on('data', chunk => output.push(chunk));
  child.stderr.on('data', chunk => errors.push(chunk));
  const [code] = await once(child, 'close');
  const bytes = Buffer.concat(output);
  return { code, bytes, stdout: bytes.toString(), stderr: Buffer.concat(errors).toString() };
}

/**
 * Runs a command in a pseudoterminal of Python, and types an answer when it asks. The output and the error stream both
 * arrive as `stdout`.
 */
export async function runInTerminal(
  args: readonly string[],
  answer: string,
  environment?: Environment,
): Promise<Ended> {
  const script = 'import os, pty, sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))';
  const env = plainEnvironment({ NO_COLOR: '1', ...environment });
  const child = spawn('python3', ['-c', script, process.execPath, commandLinePath, ...args], { env });
  let printed = '';
  child.stdout.on('data', chunk => {
    printed += chunk;
    if (/(\[y\/N\]|\n>) $/.test(printed)) {
      child.stdin.write(`${answer}\n`);
    }
  });
  const result = await ended(child);
  return { ...result, stdout: result.stdout.replaceAll('\r\n', '\n') };
}

export interface CommandRequest {
  readonly path: string;
  readonly args: readonly string[];
  readonly environment: Environment;
  readonly cwd: string;
}

export interface CommandAnswer {
  readonly code: number;
  readonly output: Buffer;
  readonly errors: Buffer;
}

const idleProcesses: ChildProcess[] = [];
const maxIdleProcesses = 3;

/**
 * Runs a command to its end, in a process that later commands use again (commandLineProcess.ts). Its input is empty.
 * @throws {Error} with the error stream, if the command ends that process.
 */
export async function runCommandLine(
  args: readonly string[],
  environment?: Environment,
  cwd = process.cwd(),
): Promise<Ended> {
  const child = idleProcesses.pop() ?? startReusedProcess();
  const request: CommandRequest = { path: commandLinePath, args, environment: plainEnvironment(environment), cwd };
  const { code, output, errors } = await answerOf(child, request);
  if (idleProcesses.length < maxIdleProcesses) {
    idleProcesses.push(child);
  } else {
    child.disconnect();
  }
  return { code, bytes: output, stdout: output.toString(), stderr: errors.toString() };
}

function startReusedProcess(): ChildProcess {
  return fork(join(__dirname, 'commandLineProcess.js'), {
    env: plainEnvironment(),
    execArgv: [],
    serialization: 'advanced',
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
}

/** Runs commands, one at a time, in a process whose files cannot grow beyond a limit, as on a disk that fills. */
export interface LimitedCommandLine {
  run(args: readonly string[]): Promise<Pick<Ended, 'code' | 'stderr'>>;
  close(): void;
}

/** @param output The descriptor of the file that receives the standard output. */
export function startWithFileLimit(
  maxKibibytes: number,
  output: number,
  environment: Environment,
  cwd: string,
): LimitedCommandLine {
  const child = fork(join(__dirname, 'commandLineProcess.js'), ['--real-output'], {
    env: plainEnvironment(),
    execPath: 'bash',
    execArgv: ['-c', `ulimit -f ${maxKibibytes} && exec "$0" "$@"`, process.execPath],
    serialization: 'advanced',
    stdio: ['ignore', output, 'pipe', 'ipc'],
  });
  return {
    run: async args => {
      const request = { path: commandLinePath, args, environment: plainEnvironment(environment), cwd };
      const { code, errors } = await answerOf(child, request);
      return { code, stderr: errors.toString() };
    },
    close: () => void child.kill(),
  };
}

async function answerOf(child: ChildProcess, request: CommandRequest): Promise<CommandAnswer> {
  const stderr = child.stderr as Socket;
  // An idle process must not keep the tests from ending.
  const handles = [child, child.channel, stderr];
  let printed = '';
  try {
    return await new Promise((resolve, reject) => {
      stderr.on('data', chunk => (printed += chunk));
      child.once('close', code => reject(new Error(`${request.args.join(' ')} crashed with ${code}:\n${printed}`)));
      child.once('message', answer => resolve(answer as CommandAnswer));
      handles.forEach(handle => void handle?.ref());
      child.send(request, error => error && reject(error));
    });
  } finally {
    stderr.removeAllListeners('data');
    child.removeAllListeners('close');
    handles.forEach(handle => void handle?.unref());
  }
}
