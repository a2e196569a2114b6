import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { plainEnvironment } from '#test/support/commandLine';
import { type Figures, stopwatch } from '#test/support/sideBySide';

/** Also returns the peak memory. */
export function measureNode(...args: string[]): Promise<Figures> {
  return measureProgram(process.execPath, '--require', join(__dirname, 'peakMemory.js'), ...args);
}

export async function measureProgram(program: string, ...args: string[]): Promise<Figures> {
  const stop = stopwatch();
  const child = spawn(program, args, { env: plainEnvironment(), stdio: ['ignore', 'ignore', 'pipe', 'pipe'] });
  const errors: string[] = [];
  const peaks: string[] = [];
  child.stderr?.on('data', part => errors.push(part));
  child.stdio[3]?.on('data', part => peaks.push(part));
  const [code] = await once(child, 'close');
  // A check that finds something ends with 1. So does Node.js after an exception, which it follows with its version.
  if (code !== 0 && (code !== 1 || program !== process.execPath || errors.join('').includes(process.version))) {
    throw new Error(`${args.join(' ')} ended with ${code}: ${errors.join('')}`);
  }
  return { ...stop(), megabytes: Math.max(...peaks.join('').split('\n').map(Number)) / 1024 };
}
