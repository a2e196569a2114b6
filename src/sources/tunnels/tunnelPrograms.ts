/** Starts ssh, kubectl and talosctl. They get a list of arguments and no shell, and never outlive this process. */

import { type ChildProcess, spawn } from 'node:child_process';
import { rm } from 'node:fs/promises';
import type { Socket } from 'node:net';
import type { Readable, Writable } from 'node:stream';
import { EtcdscopeError, throwIfAborted } from '#core/base/errors';
import { type JsonValue, textAt } from '#core/formats/json';
import type { TunnelReason } from '#report/errors/texts/tunnelTexts';
import { shortened } from '#report/messageText';
import { type Asking, serveQuestions } from './askpass';
import { findAskpassKind, writeAskpass } from './askpassProgram';
import { guardScript } from './helperScripts';
import { createProgramFolder, type ProgramFolder } from './programFolder';
import type { SudoPasswords } from './sudoPasswords';

export interface ProgramTools {
  /** Answers the questions of ssh. Without it, ssh asks in the terminal of this process. */
  readonly asking?: Asking | undefined;
  /** Without it, sudo is used only if it requires no password. */
  readonly sudo?: SudoPasswords | undefined;
  /** Receives the messages of the programs, each a short line without control characters. */
  readonly log?: ((line: string) => void) | undefined;
  /** True if ssh must fail instead of asking. */
  readonly isUnattended?: boolean;
  readonly environment?: NodeJS.ProcessEnv | undefined;
}

/** A program, and the host or context that it connects to. */
export interface Destination {
  readonly program: 'ssh' | 'kubectl' | 'talosctl' | 'sh';
  readonly target: string;
}

export interface Invocation extends Destination {
  /** @param folder A private folder, which is deleted when the program has ended. */
  args(folder: string): readonly string[];
  readonly input?: string | Readable;
  /** Keeps stdin open without writing to it. */
  readonly isInputOpen?: boolean;
  /** Patterns for the messages of the program, each with its reason. The first match counts. */
  readonly reasons: readonly (readonly [RegExp, TunnelReason])[];
  /** Receives the output as bytes, instead of `onOutput`. It is not ended. */
  readonly output?: Writable;
  onOutput?(text: string): void;
  onMessage?(line: string): void;
}

/** The time limit for a sign-in, in milliseconds. It equals sshd's default LoginGraceTime (sshd_config(5)). */
export const maxStartMilliseconds = 120_000;
/** The time that a program has to end, and that its children have to close its pipes, in milliseconds. */
const endMilliseconds = 2000;
const maxLineCharacters = 2000;
const maxLoggedLines = 200;
/** The maximum output of a program: enough for one line for each Pod of the largest clusters. */
export const maxOutputCharacters = 32 * 1024 * 1024;

/**
 * The reasons after which a retry can succeed without the user. Other failures are not retried, because repeated failed
 * sign-ins get an address banned.
 */
const transient: readonly TunnelReason[] = ['hostNotFound', 'unreachable', 'noPod', 'portTaken', 'silent', 'ended'];

export function programError({ program, target }: Destination, reason: TunnelReason, path?: string): EtcdscopeError {
  const code = transient.includes(reason) ? 'connection.tunnelDown' : 'connection.tunnelRefused';
  return new EtcdscopeError(code, { program, target, reason, path });
}

/** Returns the only thing that a program has found. Throws if there is none, or several. */
export function onlyOf<T>([first, second]: readonly T[], names: readonly string[], destination: Destination): T {
  if (first === undefined || second !== undefined) {
    throw programError(destination, first === undefined ? 'nothingFound' : 'severalFound', names.join(', '));
  }
  return first;
}

/**
 * Returns a name if it matches its grammar. No grammar permits a leading hyphen, which would make the name an option.
 */
export function checkedName(program: Destination['program'], name: string, grammar: RegExp): string {
  if (name.length > 1000 || !grammar.test(name)) {
    // People type `user:password@host`, which ssh does not take.
    throw programError({ program, target: shortened(name.slice(0, 1000).replace(/:.*@/s, ':…@')) }, 'badName');
  }
  return name;
}

/**
 * Runs a program until it ends, or until the signal fires.
 * @throws {EtcdscopeError} `connection.tunnelDown` or `connection.tunnelRefused` unless it succeeds; `cancelled`.
 */
export async function superviseProgram(call: Invocation, tools: ProgramTools, signal: AbortSignal): Promise<void> {
  const place = await createProgramFolder(call.program === 'ssh' && tools.asking !== undefined);
  const { folder } = place;
  const declined = new AbortController();
  let questions: Questions | undefined;
  let child: ChildProcess | undefined;
  try {
    questions = await prepareQuestions(call, tools, place, () => declined.abort());
    throwIfAborted(signal);
    child = spawn(call.program, [...(questions?.obstacle ? ['-o', 'BatchMode=yes'] : []), ...call.args(folder)], {
      env: { ...(tools.environment ?? process.env), ...questions?.environment },
      windowsHide: true,
      // Windows searches the current folder for programs first, so the empty private folder is used.
      ...(process.platform === 'win32' && { cwd: folder }),
    });
    guardProgram(child, folder);
    const reasonOf = listen(child, call, tools);
    const code = await untilEnd(child, [signal, declined.signal]);
    throwIfAborted(signal);
    if (declined.signal.aborted) {
      throw programError(call, 'declined');
    }
    if (code !== 0) {
      const reason = code === 'missing' ? code : reasonOf();
      throw programError(call, questions?.obstacle?.[reason] ?? reason);
    }
  } finally {
    questions?.close?.();
    await rm(folder, { recursive: true, force: true, maxRetries: 3 }).catch(() => undefined);
    guardProgram(child, undefined);
  }
}

interface Questions {
  /** Set if ssh cannot pass on its questions: the real cause of each failure that an answer could have prevented. */
  readonly obstacle?: Partial<Record<TunnelReason, TunnelReason>>;
  readonly environment?: NodeJS.ProcessEnv;
  close?(): void;
}

/** Returns undefined unless this process answers the questions of the program. */
async function prepareQuestions(
  { program, target }: Destination,
  { asking, environment = process.env }: ProgramTools,
  { folder, forbidsScripts }: ProgramFolder,
  onDeclined: () => void,
): Promise<Questions | undefined> {
  if (program !== 'ssh' || !asking) {
    return undefined;
  }
  if (forbidsScripts) {
    return { obstacle: { signIn: 'noexec', hostKeyUnknown: 'noexec' } };
  }
  const kind = await findAskpassKind(folder, environment);
  if (kind === 'none') {
    return { obstacle: { signIn: 'cannotAsk' } };
  }
  const variables = await writeAskpass(folder, kind);
  const server = await serveQuestions(folder, target, asking, environment, onDeclined);
  return { environment: { ...variables, ...server.environment }, close: server.close };
}

/** Returns the output of a program, which is never logged. Throws as {@link superviseProgram}. */
export async function readOutput(call: Invocation, tools: ProgramTools, signal: AbortSignal): Promise<string> {
  const limit = new AbortController();
  const timer = setTimeout(() => limit.abort(), maxStartMilliseconds);
  let output = '';
  const onOutput = (text: string) => {
    if (output.length > maxOutputCharacters) {
      limit.abort();
    } else {
      output += text;
    }
  };
  try {
    await superviseProgram({ ...call, onOutput }, tools, AbortSignal.any([signal, limit.signal]));
    return output;
  } catch (error) {
    throw limit.signal.aborted ? programError(call, 'ended') : error;
  } finally {
    clearTimeout(timer);
  }
}

/** Returns the string at a path in the output of a program; an empty one if there is none. */
export function textOrEmpty(value: JsonValue | undefined, ...path: readonly string[]): string {
  return textAt(value, ...path) ?? '';
}

/** Like {@link readOutput}, for a program that prints JSON. */
export async function readJson(call: Invocation, tools: ProgramTools, signal: AbortSignal): Promise<JsonValue> {
  const output = await readOutput(call, tools, signal);
  try {
    return JSON.parse(output);
  } catch {
    throw programError(call, 'ended');
  }
}

/** Connects the pipes. Returns a function that gives the reason of a failure. */
function listen(child: ChildProcess, call: Invocation, { log }: ProgramTools): () => TunnelReason {
  const seen = new Set<TunnelReason>();
  let rest = '';
  let logged = 0;
  child.stdin?.on('error', () => undefined);
  if (typeof call.input === 'object' && child.stdin) {
    call.input.pipe(child.stdin);
  } else if (!call.isInputOpen) {
    child.stdin?.end(call.input);
  }
  if (call.output) {
    child.stdout?.pipe(call.output, { end: false });
  } else {
    child.stdout?.setEncoding('utf8').on('data', (text: string) => call.onOutput?.(text));
  }
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    const lines = (rest + text).split('\n').map(line => line.slice(0, maxLineCharacters));
    rest = lines.pop() ?? '';
    for (const line of lines.map(each => each.trim()).filter(each => each !== '')) {
      call.onMessage?.(line);
      // These are the debug lines that ssh prints with -v.
      if (/^(debug\d:|OpenSSH_)/.test(line)) {
        continue;
      }
      seen.add(call.reasons.find(([words]) => words.test(line))?.[1] ?? 'ended');
      if (logged++ < maxLoggedLines) {
        log?.(`${call.program} ${shortened(call.target)}: ${shortened(line)}`);
      }
    }
  });
  return () => call.reasons.find(([, reason]) => seen.has(reason))?.[1] ?? 'ended';
}

/** Returns the exit code. Ends the program when a signal fires. */
function untilEnd(child: ChildProcess, signals: readonly AbortSignal[]): Promise<number | null | 'missing'> {
  return new Promise(resolve => {
    let timer: NodeJS.Timeout | undefined;
    const stop = () => {
      // SIGTERM comes first, so that ssh also ends its jump hosts. SIGKILL follows, because a stopped process ignores
      // other signals.
      child.kill();
      timer ??= setTimeout(() => child.kill('SIGKILL'), endMilliseconds);
    };
    const finish = (code: number | null | 'missing') => {
      clearTimeout(timer);
      for (const signal of signals) {
        signal.removeEventListener('abort', stop);
      }
      child.stdin?.destroy();
      child.stdout?.destroy();
      child.stderr?.destroy();
      resolve(code);
    };
    for (const signal of signals) {
      signal.addEventListener('abort', stop);
    }
    child.on('error', () => finish('missing'));
    child.once('close', finish);
    child.once('exit', code => {
      clearTimeout(timer);
      timer = setTimeout(() => finish(code), endMilliseconds);
    });
  });
}

const guarded = new Map<number, string>();
let guardInput: Socket | undefined;

/**
 * Updates the guard's list of running programs.
 * @param folder Undefined if the program has ended.
 */
export function guardProgram(child: ChildProcess | undefined, folder: string | undefined): void {
  if (child?.pid === undefined) {
    return;
  }
  if (folder === undefined) {
    guarded.delete(child.pid);
  } else {
    guarded.set(child.pid, folder);
  }
  guardInput ??= startGuard('-e', guardScript);
  guardInput.write(`${JSON.stringify([...guarded])}\n`);
  if (guarded.size === 0) {
    guardInput.end();
    guardInput = undefined;
  }
}

/**
 * Starts Node.js in a process that outlasts this one. Returns its input, which closes when this process ends. Errors
 * are ignored.
 */
export function startGuard(...args: readonly string[]): Socket {
  const child = spawn(process.execPath, args, {
    // Otherwise, signals to this process and its children would end the guard as well.
    detached: true,
    windowsHide: true,
    stdio: ['pipe', 'ignore', 'ignore'],
    env: { ...process.env, ELECTRON_RUN_AS_NODE: '1' },
  });
  child.on('error', () => undefined).unref();
  return (child.stdin as Socket).on('error', () => undefined).unref();
}
