/**
 * The program that ssh starts for a question (ssh(1), SSH_ASKPASS). It passes the question to this process, and prints
 * the answer.
 */

import { execFile } from 'node:child_process';
import { join, sep } from 'node:path';
import { createPrivateFile } from '#core/base/regularFile';
import { askpassScript } from './helperScripts';

/**
 * How an ssh starts that program. Most take the path of a `script`, also that of Git for Windows. OpenSSH for Windows
 * takes a whole `commandLine`. `none` is for an old ssh on Windows, which can ask in a console that nobody sees.
 */
export type AskpassKind = 'script' | 'commandLine' | 'none';

const maxVersionWait = 10_000;

/** It passes the question in the environment, so that it cannot be parsed as an option. */
const script = '#!/bin/sh\nETCDSCOPE_QUESTION="$1" ELECTRON_RUN_AS_NODE=1 exec "$ETCDSCOPE_NODE" -e "$ETCDSCOPE_ASK"\n';

/**
 * Returns the kind for the installed ssh.
 * @param folder An empty folder, because Windows searches the current one for programs first.
 */
export async function findAskpassKind(folder: string, env: NodeJS.ProcessEnv): Promise<AskpassKind> {
  if (process.platform !== 'win32') {
    return 'script';
  }
  const { release, isForWindows } = await readSshVersion(folder, env);
  // SSH_ASKPASS_REQUIRE exists since 8.4. Windows 10 comes with 8.1.
  if (release < 804) {
    return 'none';
  }
  return isForWindows ? 'commandLine' : 'script';
}

/**
 * Returns true if the installed ssh begins the questions of a server with `(user@host)`, so that a server cannot imitate
 * a question of ssh itself (since OpenSSH 8.5, bz#3224).
 * @param folder As for {@link findAskpassKind}.
 */
export async function marksServerQuestions(folder: string, env: NodeJS.ProcessEnv): Promise<boolean> {
  return (await readSshVersion(folder, env)).release >= 805;
}

interface SshVersion {
  /** 805 for OpenSSH 8.5; 0 if it is unknown. */
  readonly release: number;
  readonly isForWindows: boolean;
}

async function readSshVersion(folder: string, env: NodeJS.ProcessEnv): Promise<SshVersion> {
  const options = { cwd: folder, env, timeout: maxVersionWait, windowsHide: true };
  const version = await new Promise<string>(resolve =>
    execFile('ssh', ['-V'], options, (_, __, text) => resolve(text)),
  );
  const [, build, major = 0, minor = 0] = /OpenSSH_(for_Windows_)?(\d+)\.(\d+)/.exec(version) ?? [];
  return { release: 100 * Number(major) + Number(minor), isForWindows: build !== undefined };
}

/** Writes the program to a private folder. Returns the variables with which ssh uses it. */
export async function writeAskpass(folder: string, kind: Exclude<AskpassKind, 'none'>): Promise<NodeJS.ProcessEnv> {
  const path = join(folder, kind === 'script' ? 'askpass' : 'askpass.cjs');
  const file = await createPrivateFile(path);
  const content = kind === 'script' ? script : askpassScript;
  await Promise.all([file.writeFile(content), file.chmod(0o700)]).finally(() => file.close());
  if (kind === 'commandLine') {
    // A batch file would let cmd interpret the question of a server. OpenSSH for Windows gives a value that begins with
    // a quote to CreateProcess unchanged, and appends the question (build_commandline_string in its misc.c). After the
    // name of the script, Node.js takes no options.
    return { SSH_ASKPASS: `"${process.execPath}" "${path}"`, SSH_ASKPASS_REQUIRE: 'force', ELECTRON_RUN_AS_NODE: '1' };
  }
  return {
    // Git's ssh recognizes a path only by its slashes.
    SSH_ASKPASS: path.replaceAll(sep, '/'),
    SSH_ASKPASS_REQUIRE: 'force',
    // Before 8.4, OpenSSH uses the program only if there is a display.
    DISPLAY: process.env.DISPLAY ?? 'none',
    ETCDSCOPE_NODE: process.execPath,
    ETCDSCOPE_ASK: askpassScript,
  };
}
