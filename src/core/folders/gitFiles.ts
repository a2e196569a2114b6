/**
 * Asks git about the files of a folder. `git status` would start the programs that the configuration of a repository
 * names, and these commands do not.
 */

import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { findProgram, foldersOnPath } from '../base/findProgram';

/** The hashes of the files in the last commit, by their paths below a folder. */
export type CommittedFiles = ReadonlyMap<string, string>;

/** Returns undefined if git is not installed, or if it knows no commit there. */
export async function listCommitted(folder: string): Promise<CommittedFiles | undefined> {
  const output = await runGit(folder, ['ls-tree', '-r', '-z', 'HEAD']);
  const entries = output?.matchAll(/\d+ blob ([\da-f]+)\t([^\0]*)\0/g);
  return entries && new Map(Array.from(entries, ([, hash = '', path = '']) => [path, hash]));
}

export function isCommitted(committed: CommittedFiles | undefined, path: string, content: Uint8Array): boolean {
  const hash = committed?.get(path.normalize('NFC'));
  const algorithm = hash?.length === 64 ? 'sha256' : 'sha1';
  return hash === createHash(algorithm).update(`blob ${content.length}\0`).update(content).digest('hex');
}

/** Returns those paths that `git add` would skip. */
export async function listIgnoredByGit(folder: string, paths: readonly string[]): Promise<readonly string[]> {
  const input = paths.map(path => `./${path}\0`).join('');
  const output = await runGit(folder, ['check-ignore', '--no-index', '-z', '--stdin'], input);
  return Array.from(output?.matchAll(/\.\/([^\0]*)\0/g) ?? [], ([, path = '']) => path);
}

/** Returns undefined if git fails. */
async function runGit(folder: string, args: readonly string[], input = ''): Promise<string | undefined> {
  const git = await findProgram(['git', 'git.exe'], foldersOnPath());
  if (git === undefined) {
    return undefined;
  }
  // In a hook, the variables of git name a repository by a relative path. A partial clone would fetch what it lacks.
  const variables = Object.entries(process.env).filter(([name]) => !/^GIT_(?:DIR|WORK_TREE|INDEX_FILE)$/.test(name));
  const env = { ...Object.fromEntries(variables), GIT_NO_LAZY_FETCH: '1', GIT_ALLOW_PROTOCOL: '' };
  const options = { cwd: folder, env, maxBuffer: Number.POSITIVE_INFINITY, windowsHide: true };
  return new Promise(resolve => {
    const child = execFile(git, ['-c', 'core.fsmonitor=false', ...args], options, (error, output) =>
      resolve(error ? undefined : output),
    );
    // Outside a repository, git ends before it has read its input.
    child.stdin?.on('error', () => undefined).end(input);
  });
}
