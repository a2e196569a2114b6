/** Fetches the source of Go modules into Go's own cache. Go verifies each against its database of checksums. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { promisify } from 'node:util';

const run = promisify(execFile);

/** @typedef {{ path: string, version: string, day: string, folder: string }} GoModule `day` is that of its commit. */

/**
 * @param {string} path Such as `k8s.io/api`.
 * @param {string} query A version, or `v0.38` for the newest one with that beginning.
 * @returns {Promise<GoModule>}
 * @throws {Error} if there is no Go, or no such module.
 */
export async function fetchGoModule(path, query) {
  // Go refuses even to download a module that asks for a newer Go, unless it may fetch that too.
  const env = { ...process.env, GOFLAGS: '', GOTOOLCHAIN: 'auto' };
  let output;
  try {
    output = await run('go', ['mod', 'download', '-json', `${path}@${query}`], { cwd: tmpdir(), env });
  } catch (cause) {
    const reason = cause.stdout ? JSON.parse(cause.stdout).Error : cause.message;
    throw new Error(`Go could not fetch ${path}@${query}: ${reason}`, { cause });
  }
  const { Version, Dir, Info } = JSON.parse(output.stdout);
  const { Time } = JSON.parse(readFileSync(Info, 'utf8'));
  return { path, version: Version, day: Time.slice(0, 10), folder: Dir };
}
