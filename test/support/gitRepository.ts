import { execFileSync } from 'node:child_process';
import { plainEnvironment } from './commandLine';

/** Runs git without the configuration of whoever runs the tests. */
export function git(folder: string, ...args: readonly string[]): string {
  const author = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com'];
  const env = plainEnvironment({ GIT_CONFIG_NOSYSTEM: '1' });
  return execFileSync('git', [...author, ...args], { cwd: folder, env, encoding: 'utf8', stdio: 'pipe' });
}

export function commitAll(folder: string): void {
  git(folder, 'add', '--all');
  git(folder, 'commit', '--quiet', '--allow-empty', '--message=keys');
}
