/**
 * Started by `runCommandLine`: runs one command after another with the bundle of the command line. A new process would spend
 * most of its time compiling the same code again.
 */

import { dirname, join } from 'node:path';
import { Writable } from 'node:stream';
import { loadBundle } from '#cli/codeCache';
import type { CommandAnswer, CommandRequest } from './commandLine';

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
const output = process.argv.includes('--real-output') ? [] : capture('stdout');
const errors = capture('stderr');
type Program = typeof import('#cli/program');
let program: Program | undefined;

/** Replaces a standard stream for good, because Node's own warnings keep the first one that they use. */
function capture(name: 'stdout' | 'stderr'): Buffer[] {
  const chunks: Buffer[] = [];
  const value = new Writable({
    write(chunk: Buffer, _encoding, done) {
      // The writer may use its bytes again.
      chunks.push(Buffer.from(chunk));
      done();
    },
  });
  Object.defineProperty(process, name, { value });
  return chunks;
}

async function run({ path, args, environment, cwd }: CommandRequest): Promise<void> {
  for (const name of Object.keys(process.env)) {
    delete process.env[name];
  }
  Object.assign(process.env, environment);
  process.chdir(cwd);
  process.argv = [process.execPath, path, ...args];
  // A process of its own would end at this event, so a command that leaves something open still hangs.
  process.once('beforeExit', () => {
    const answer: CommandAnswer = {
      code: Number(process.exitCode ?? 0),
      output: Buffer.concat(output.splice(0)),
      errors: Buffer.concat(errors.splice(0)),
    };
    process.exitCode = 0;
    for (const signal of signals) {
      process.removeAllListeners(signal);
    }
    process.stdout.removeAllListeners('error');
    process.stderr.removeAllListeners('error');
    // Windows cannot delete a folder that a process is in.
    process.chdir(__dirname);
    process.channel?.ref();
    process.send?.(answer);
  });
  process.channel?.unref();
  // No cache is saved, so its folder need not exist.
  program ??= loadBundle<Program>(join(dirname(path), 'commandLine.js'), { folder: __dirname, name: 'none' }).exports;
  await program.runProgram(args);
}

process.on('message', run);
process.once('disconnect', () => process.exit());
