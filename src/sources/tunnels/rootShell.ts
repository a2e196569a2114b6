/**
 * Gets a shell of root on a host, with sudo if necessary. Each request is sent only after the reply to the previous
 * one. So the password is written only while sudo waits for it, and sudo never reads a script as a password.
 */

import { getOrCreate } from '#core/base/collections';
import { Limiter } from '#core/base/concurrency';
import { EtcdscopeError, throwIfAborted, throwUnless } from '#core/base/errors';
import { singleQuoted } from '#core/base/shellQuoting';
import type { SudoRefusal, TunnelReason } from '#report/errors/texts/tunnelTexts';
import { oneQuestion } from './askpass';
import { HostShell } from './hostShell';
import type { SudoPasswords } from './sudoPasswords';
import type { ProgramTools } from './tunnelPrograms';

export interface RootOptions {
  readonly programs: ProgramTools;
  readonly signal: AbortSignal;
  /** A script that succeeds if the rights of the user are enough. Then sudo is not used. */
  readonly unless?: string;
}

export interface RootShell {
  /** `ETCDSCOPE_HOME` is the home folder of the user who has signed in. */
  readonly shell: HostShell;
  /** Why the shell is that of the user, although root was required. */
  readonly refusal?: SudoRefusal | undefined;
}

/** One less than the failures after which pam_faillock locks an account by default (faillock.conf(5)). */
const maxAttempts = 2;
/** sudo 1.8 would read the rest of a longer password as a second attempt. */
const maxPasswordBytes = 255;
/** Milliseconds until sudo prompts. It can wait for DNS or LDAP first. */
const maxPromptWait = 30_000;

/** The messages of sudo and of sudo-rs, in the locale C. The first match counts. */
const refusalMessages: readonly (readonly [RegExp, SudoRefusal])[] = [
  [/must have a tty/, 'needsTty'],
  [/not in the sudoers|may not run sudo|not allowed to|afraid I can't do that/, 'forbidden'],
  [/expired|change your password|current password/i, 'expired'],
  [/try again|incorrect password|PAM error: Permission denied/i, 'wrongPassword'],
];
const passwordRequired = /(password|authentication|interaction) is required/i;

/**
 * The steps that need a host at the same time take turns, so that only the first one asks, and a wrong password is
 * tried once.
 */
const turns = new Map<string, Limiter>();

/**
 * Opens a shell of root, or else one of the user. The caller closes it. No deadline runs while the user is asked.
 * @param host For ssh; undefined for this machine, on which sudo is not used.
 * @throws EtcdscopeError as `superviseProgram`.
 */
export async function openRootShell(host: string | undefined, options: RootOptions): Promise<RootShell> {
  // A failure with a password ends its shell. It is recorded, so there are at most `maxAttempts` of them.
  for (;;) {
    const shell = new HostShell(host, options.programs, options.signal);
    try {
      const opened = await becomeRoot(shell, host, options);
      if (opened) {
        return opened;
      }
    } catch (error) {
      await shell.close();
      throw error;
    }
  }
}

/** Returns the error for something that only root can do. */
export function rootError({ shell, refusal }: RootShell, reason: TunnelReason, path?: string): EtcdscopeError {
  return new EtcdscopeError('connection.tunnelRefused', { ...shell.destination, reason, path, sudo: refusal });
}

/** Returns undefined if the shell has ended, because sudo has not accepted a password. */
async function becomeRoot(
  shell: HostShell,
  host: string | undefined,
  { programs: { sudo }, signal, unless = 'false' }: RootOptions,
): Promise<RootShell | undefined> {
  const isEnough = `[ "$(id -u)" = 0 ] || (${unless}) </dev/null >/dev/null 2>&1`;
  const { word } = await shell.exchange(
    `mark=${shell.mark}; export ETCDSCOPE_HOME="$HOME"; ${isEnough}; echo "$mark $?"\n`,
  );
  if (word === '0') {
    return { shell };
  }
  if (host === undefined) {
    return { shell, refusal: 'local' };
  }
  const passwords = sudo ?? { accepted: new Map(), refusals: new Map() };
  return getOrCreate(turns, host, () => new Limiter(1)).run(() => useSudo(shell, host, passwords, signal), signal);
}

/** Returns as {@link becomeRoot}. */
async function useSudo(
  shell: HostShell,
  host: string,
  { ask, accepted, refusals }: SudoPasswords,
  signal: AbortSignal,
): Promise<RootShell | undefined> {
  const earlier = refusals.get(host) ?? [];
  const last = earlier.at(-1)?.refusal;
  const record = (refusal: SudoRefusal, password?: string) => {
    refusals.set(host, [...earlier, { refusal, password }]);
    return { shell, refusal };
  };
  if (last && (last !== 'wrongPassword' || earlier.length >= maxAttempts || !ask)) {
    return { shell, refusal: last };
  }
  let password = accepted.get(host);
  if (password === undefined) {
    // The user is asked before sudo prompts, because PAM counts a prompt without an answer as a failure.
    const state = await checkSudo(shell);
    if (state === 'passwordless') {
      await shell.exchange(`exec sudo -n ${rootCommand}\n`);
      shell.send(`${shell.mark}\n`);
      return { shell };
    }
    if (state !== 'needsPassword') {
      return record(state);
    }
    if (!ask) {
      return { shell, refusal: 'notAsked' };
    }
    password = await oneQuestion.run(() => ask({ host, wasRefused: last !== undefined }, signal), signal);
    throwIfAborted(signal);
    if (!password) {
      return record('declined');
    }
    if (earlier.some(failure => failure.password === password)) {
      return record('wrongPassword');
    }
    if (/[\r\n\0]/.test(password) || Buffer.byteLength(password) > maxPasswordBytes) {
      return record('badPassword');
    }
  }
  const refusal = await tryPassword(shell, password);
  if (refusal) {
    accepted.delete(host);
    record(refusal, password);
    return undefined;
  }
  accepted.set(host, password);
  refusals.delete(host);
  return { shell };
}

/**
 * What sudo runs. It says that it runs, and drops its input up to the mark: if sudo has stopped waiting for a password
 * that is already sent, no shell must get it. sudo removes the variables of the user, so `env` sets those that the
 * scripts read.
 */
const rootCommand = `env ETCDSCOPE_HOME="$HOME" ETCDSCOPE_ROOT="$ETCDSCOPE_ROOT" sh -c ${singleQuoted(
  'echo "$0 root"; while read -r line; do [ "$line" != "$0" ] || exec sh; done; exit 1',
)} "$mark"`;

/** Finds out what sudo requires, without an attempt to authenticate. */
async function checkSudo(shell: HostShell): Promise<SudoRefusal | 'passwordless' | 'needsPassword'> {
  const run = (args: string) => shell.exchange(`LC_ALL=C sudo -n ${args} </dev/null 2>&1; echo "$mark $?"\n`);
  const { word: status, output } = await run('env true');
  if (status === '0') {
    return 'passwordless';
  }
  if (status === '127') {
    return 'missing';
  }
  if (!passwordRequired.test(output)) {
    return findRefusal(output) ?? 'forbidden';
  }
  // For a command, sudo requires a password even of a user who has no rule at all.
  return findRefusal((await run('-v')).output) ?? 'needsPassword';
}

/**
 * Starts sudo, and turns its prompt into a reply. If sudo asks anything more, it is killed: with any gentler end, PAM
 * would count a second failure. The last `exit` is read together with the rest, so the shell of the user never reads
 * its input again. With `-k`, sudo leaves no ticket that other programs could use. Only sudo turns `%U` into `root`, so
 * a wrapper or a trace that prints its arguments does not pass for the prompt.
 */
const promptingSudo = `{ {
  LC_ALL=C sh -c 'echo "$0 pid $$" >&2; exec "$@"' "$mark" sudo -k -S -p "$mark %U prompt
" ${rootCommand} 2>&1 >&3 3>&-
  echo "$mark exit $?"
} | {
  pid=; asked=
  stop() { kill -9 "$pid" || echo "$mark stuck"; }
  while read -r line; do
    case $line in
      "$mark pid "*) pid=\${line##* } ;;
      *"$mark root prompt") if [ -z "$asked" ]; then asked=yes; echo "$mark prompt"; else stop; fi ;;
      *"$mark exit "*) printf '%s\\n' "\${line%"$mark"*}" >&2; exit "\${line##* }" ;;
      "sudo: Account or password is expired"*) echo "$line" >&2; stop ;;
      *) printf '%s\\n' "$line" >&2 ;;
    esac
  done
  exit 1
}; exit; } 3>&1
`;

/** Returns undefined if the shell is that of root now. Otherwise, the shell has ended. */
async function tryPassword(shell: HostShell, password: string): Promise<SudoRefusal | undefined> {
  // The user can have typed for a long time. A session that was lost in the meantime is no fault of sudo.
  await shell.exchange('echo "$mark alive"\n');
  // Neither is what a banner says.
  shell.messages.length = 0;
  try {
    let { word } = await shell.exchange(promptingSudo, maxPromptWait);
    if (word === 'prompt') {
      ({ word } = await shell.exchange(`${password}\n`));
    }
    if (word === 'root') {
      shell.send(`${shell.mark}\n`);
      return undefined;
    }
  } catch (error) {
    throwUnless(error, 'connection.tunnelDown');
  }
  await shell.close();
  return findRefusal(shell.messages.join('\n')) ?? 'otherQuestion';
}

function findRefusal(messages: string): SudoRefusal | undefined {
  return refusalMessages.find(([words]) => words.test(messages))?.[1];
}
