import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { repositoryRoot } from './repositoryRoot';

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
  return { PATH: process.env.PATH ?? '', TZ: 'UTC', HOME: nowhere, USERPROFILE: nowhere, ...added };
}

export function startCommandLine(
  args: readonly string[],
  environment?: Environment,
  cwd?: string,
): ChildProcessWithoutNullStreams {
  return spawn(process.execPath, [commandLinePath, ...args], { env: plainEnvironment(environment), cwd });
}

export async function ended(child: ChildProcessWithoutNullStreams): Promise<Ended> {
  const [output, errors]: [Buffer[], Buffer[]] = [[], []];
  child.stdout.on('data', chunk => output.push(chunk));
  child.stderr.on('data', chunk => errors.push(chunk));
  const [code] = await once(child, 'close');
  const bytes = Buffer.concat(output);
  return { code, bytes, stdout: bytes.toString(), stderr: Buffer.concat(errors).toString() };
}

export function runCommandLine(args: readonly string[], environment?: Environment): Promise<Ended> {
  return ended(startCommandLine(args, environment));
}
