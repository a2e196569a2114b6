/** Runs the commands of the other scripts: ended if they make no progress, and together with the script itself. */
import { spawn } from 'node:child_process';

/** @typedef {readonly [command: string, ...args: string[]]} Command */

/**
 * A command is ended after it has printed nothing for this long. Its age does not matter: a busy machine is slow, not
 * stuck.
 */
const defaultSilentMilliseconds = 10 * 60_000;
/** A command that prints in an endless loop is never silent. The longest suite prints less than 1 MB. */
const maxOutputCharacters = 50_000_000;
const graceMilliseconds = 5_000;
/** How long a process that a command left behind may keep its output open. */
const outputMilliseconds = 5_000;
const isWindows = process.platform === 'win32';

/** @type {Set<import('node:child_process').ChildProcess>} */
const running = new Set();

/** The npm that runs this script, else the one on PATH. @returns {Command} */
export function npm(...args) {
  const script = process.env.npm_execpath;
  return script?.endsWith('.js') ? [process.execPath, script, ...args] : ['npm', ...args];
}

/** A script or tool under this Node. @returns {Command} */
export function node(...args) {
  return [process.execPath, ...args];
}

/**
 * Runs a command quietly and gives what it wrote.
 *
 * @param {Command} command
 * @param {{ cwd?: string, environment?: NodeJS.ProcessEnv, maxSilentMilliseconds?: number }} [options]
 * @throws {Error} with the output, when the command fails.
 */
export async function runToEnd(command, options = {}) {
  let output = '';
  const result = await runWithOutput(command, options, text => {
    output += text;
  });
  if (result.code !== 0) {
    throw new Error(
      `${command.join(' ')} failed${result.isStalled ? ' (it made no progress)' : ''}:\n${output.trim()}`,
    );
  }
  return output;
}

/**
 * Runs a command and passes on its output as it comes.
 *
 * @param {Command} command
 * @param {{ cwd?: string, environment?: NodeJS.ProcessEnv, maxSilentMilliseconds?: number }} options
 * @param {(text: string) => void} onOutput
 * @returns {Promise<{ code: number | null, isStalled: boolean }>}
 */
export function runWithOutput([command, ...args], options, onOutput) {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, {
      cwd: options.cwd,
      env: options.environment ?? process.env,
      stdio: ['ignore', 'pipe', 'pipe'],
      // A group of its own, so that all that a command started can be ended with it.
      detached: !isWindows,
      // npm is a batch file on Windows.
      shell: isWindows && command === 'npm',
    });
    running.add(child);
    let isStalled = false;
    let printed = 0;
    const endAsStalled = () => {
      isStalled = true;
      endGroup(child);
    };
    const timer = setTimeout(endAsStalled, options.maxSilentMilliseconds ?? defaultSilentMilliseconds);
    const streams = [child.stdout, child.stderr];
    for (const stream of streams) {
      stream.setEncoding('utf8').on('data', text => {
        printed += text.length;
        if (printed <= maxOutputCharacters) {
          timer.refresh();
          onOutput(text);
        } else if (!isStalled) {
          endAsStalled();
        }
      });
    }
    child.once('exit', () => {
      setTimeout(() => {
        for (const stream of streams) {
          stream.destroy();
        }
      }, outputMilliseconds).unref();
    });
    child.once('error', error => {
      clearTimeout(timer);
      reject(error);
    });
    child.once('close', code => {
      clearTimeout(timer);
      running.delete(child);
      resolve({ code, isStalled });
    });
  });
}

function endGroup(child) {
  signalGroup(child, 'SIGTERM');
  setTimeout(() => signalGroup(child, 'SIGKILL'), graceMilliseconds).unref();
}

function signalGroup(child, signal) {
  if (child.pid === undefined) {
    return;
  }
  try {
    process.kill(isWindows ? child.pid : -child.pid, signal);
  } catch (error) {
    // All of the group have ended.
    if (error.code !== 'ESRCH') {
      throw error;
    }
  }
}

/** Ends what still runs. */
export function endCommands() {
  for (const child of running) {
    endGroup(child);
  }
}

/** On Ctrl+C and SIGTERM ends what runs, then the process. */
export function endCommandsWithProcess() {
  for (const [signal, number] of [
    ['SIGINT', 2],
    ['SIGTERM', 15],
    ['SIGHUP', 1],
  ]) {
    process.once(signal, () => {
      endCommands();
      process.exit(128 + number);
    });
  }
}
