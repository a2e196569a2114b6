/** Keeps the records that etcdscope shares between its processes out of the home folder, and apart for each test. */
import { randomUUID } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type Mocha from 'mocha';
import { undoAtEnd } from './undoAtEnd';

let current: string | undefined;

/** Returns the value of XDG_STATE_HOME for this process and its children. The folder may not exist yet. */
export function currentStateHome(): string {
  return current ?? useNewStateHome();
}

/** Gives each suite and each test its own records. They begin as a copy of what the `before` hooks have left. */
export function isolateState(runner: Mocha.Runner): void {
  runner.on('suite', useNewStateHome).on('test', useNewStateHome);
}

function useNewStateHome(): string {
  const outer = current;
  const folder = join(tmpdir(), `etcdscope-state-${randomUUID()}`);
  if (outer && existsSync(outer)) {
    // An open window can be renaming such a file.
    cpSync(outer, folder, { recursive: true, filter: path => !path.endsWith('.part') });
  }
  current = folder;
  process.env.XDG_STATE_HOME = folder;
  undoAtEnd(() => {
    current = outer;
    process.env.XDG_STATE_HOME = outer ?? folder;
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  });
  return folder;
}

/** Writes files of records directly, with any content. */
export function plantRecords(paths: readonly string[], content: object | string): void {
  for (const path of paths) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
  }
}
