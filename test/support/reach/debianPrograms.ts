import { readdirSync, readFileSync } from 'node:fs';
import type { Context } from 'mocha';
import { importScript } from '../repositoryRoot';
import { skip } from '../skip';
import { UnavailableError } from '../unavailableError';

interface DebianModule {
  fetchDebianPackages(request: {
    suite: string;
    packages: readonly string[];
  }): Promise<Map<string, { folder: string }>>;
}

/** Returns the folder of each unpacked package. @throws {UnavailableError} */
export async function debianFolders(suite: string, packages: readonly string[]): Promise<readonly string[]> {
  try {
    const debian = await importScript<DebianModule>('debian.mjs');
    const found = await debian.fetchDebianPackages({ suite, packages });
    return packages.map(name => found.get(name)?.folder ?? '');
  } catch (error) {
    throw new UnavailableError(`Debian's ${packages.join(', ')} could not be fetched: ${error}`);
  }
}

/** Skips the suite of a `before` hook if a server cannot be had. */
export async function orSkip<T>(context: Context, starting: Promise<T>): Promise<T> {
  context.timeout(15 * 60_000);
  return starting.catch(error =>
    error instanceof UnavailableError ? skip(context, error.message) : Promise.reject(error),
  );
}

export interface RunningProcess {
  readonly pid: number;
  readonly parent: number;
  readonly command: string;
}

/** Returns the processes of this machine that have not ended. Linux only. */
export function runningProcesses(): readonly RunningProcess[] {
  return readdirSync('/proc')
    .filter(name => /^\d+$/.test(name))
    .flatMap(name => {
      try {
        const [, state, parent] = /.*\) (\w) (\d+)/s.exec(readFileSync(`/proc/${name}/stat`, 'latin1')) ?? [];
        const command = readFileSync(`/proc/${name}/cmdline`, 'utf8').replaceAll('\0', ' ');
        return state === 'Z' ? [] : [{ pid: Number(name), parent: Number(parent), command }];
      } catch {
        return [];
      }
    });
}
