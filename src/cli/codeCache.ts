/**
 * Loads the bundle of the command line with V8's code cache, which saves parsing and compiling it in every run.
 *
 * A cache is machine code in effect, and V8 does not reliably notice a damaged one. So V8 only gets a file that nobody
 * else can have written, and whose digest fits both its content and the bundle.
 */

import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, isAbsolute, join } from 'node:path';
import { Script } from 'node:vm';

const digestBytes = 32;
const maxCacheBytes = 32 * 1024 * 1024;
/** There is a cache for each command, version and Node.js. The others are deleted, the oldest first. */
const maxCaches = 24;
/** In milliseconds. A cache has only the functions that have run, so it learns from one more run each day. */
const maxAge = 24 * 3_600_000;
/** The permissions of the group and of others. */
const writableByOthers = 0o022;
const anyOfOthers = 0o077;
const stickyBit = 0o1000;
const maxLinks = 4;

export interface LoadedBundle<Exports> {
  readonly exports: Exports;
  /** Saves what has been compiled, unless the cache is up to date. Never throws: without a cache, it is only slower. */
  saveCache(): void;
}

/**
 * Runs a bundle, and returns its exports.
 * @param path A script whose value is the function of a CommonJS module. See `commandLine` in scripts/build.mjs.
 * @param cache `name` says what the cache is for, such as a command. `folder` is from {@link findCacheFolder}.
 */
export function loadBundle<Exports>(
  path: string,
  { folder, name }: { readonly folder: string; readonly name: string },
): LoadedBundle<Exports> {
  // The build escapes all characters outside of ASCII, and Latin-1 is decoded fastest.
  const source = fs.readFileSync(path).toString('latin1');
  // The first line has the digest of the bundle.
  const origin = [source.slice(0, source.indexOf('\n')), source.length, process.version, process.arch].join(' ');
  const digestOf = (data: Uint8Array) => createHash('sha256').update(origin).update(data).digest();
  const file = join(folder, `${name}-${digestOf(new Uint8Array()).toString('hex', 0, 8)}`);
  const cache = readCache(file, digestOf);
  const script = new Script(source, { filename: path, cachedData: cache?.data });
  const module = { exports: {} as Exports };
  script.runInThisContext()(module, createRequire(path), path, dirname(path));
  const saveCache = () => {
    if (!cache?.isFresh || script.cachedDataRejected) {
      const data = script.createCachedData();
      writeCache(file, Buffer.concat([digestOf(data), data]));
    }
  };
  return { exports: module.exports, saveCache };
}

/**
 * Returns the folder of the caches, which may not exist yet. Undefined if it would not be private: under sudo with the
 * home of a different user, and on Windows, where Node.js cannot read owners.
 */
export function findCacheFolder(): string | undefined {
  const { XDG_CACHE_HOME: chosen, HOME: home } = process.env;
  const base = chosen || (home && join(home, process.platform === 'darwin' ? 'Library/Caches' : '.cache'));
  if (!process.geteuid || !base || !isAbsolute(base)) {
    return undefined;
  }
  try {
    // A missing folder is created in the home, which must be the user's own.
    const existing = fs.existsSync(base) ? base : dirname(base);
    const folder = join(base, 'etcdscope', 'code');
    return fs.statSync(existing).uid === process.geteuid() && isProtected(folder) ? folder : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Returns true if only this user and root can change where a path leads, or create it.
 * @param links The number of links that have led to the path.
 */
function isProtected(path: string, links = 0): boolean {
  const parent = dirname(path);
  const stats = fs.lstatSync(path, { throwIfNoEntry: false });
  if (!stats) {
    const above = fs.statSync(parent, { throwIfNoEntry: false });
    return ((above?.mode ?? 0) & writableByOthers) === 0 && isProtected(parent, links);
  }
  if (stats.uid !== 0 && stats.uid !== process.geteuid?.()) {
    return false;
  }
  if (stats.isSymbolicLink()) {
    // `resolve` would remove a `..` before the links in front of it are followed.
    const target = fs.readlinkSync(path);
    const whole = isAbsolute(target) ? target : `${parent}/${target}`;
    return links < maxLinks && isProtected(whole.replace(/(?<=.)\/+$/, ''), links + 1) && isProtected(parent, links);
  }
  // In a sticky folder such as /tmp, others can only add entries of their own.
  const isSticky = stats.uid === 0 && (stats.mode & stickyBit) !== 0;
  const isShared = (stats.mode & writableByOthers) !== 0 && !isSticky;
  return stats.isDirectory() && !isShared && (parent === path || isProtected(parent, links));
}

/** Returns undefined if the file is missing, not private, or damaged. */
function readCache(
  file: string,
  digestOf: (data: Uint8Array) => Buffer,
): { readonly data: Buffer; readonly isFresh: boolean } | undefined {
  let descriptor: number | undefined;
  try {
    const { O_RDONLY, O_NOFOLLOW, O_NONBLOCK } = fs.constants;
    descriptor = fs.openSync(file, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
    const stats = fs.fstatSync(descriptor);
    const isPrivate = stats.uid === process.geteuid?.() && (stats.mode & anyOfOthers) === 0;
    if (!stats.isFile() || !isPrivate || stats.size > maxCacheBytes) {
      return undefined;
    }
    const content = fs.readFileSync(descriptor);
    const data = content.subarray(digestBytes);
    const isIntact = digestOf(data).equals(content.subarray(0, digestBytes));
    return isIntact ? { data, isFresh: Math.abs(Date.now() - stats.mtimeMs) < maxAge } : undefined;
  } catch {
    return undefined;
  } finally {
    if (descriptor !== undefined) {
      fs.closeSync(descriptor);
    }
  }
}

function writeCache(file: string, content: Buffer): void {
  const folder = dirname(file);
  // Several commands can run at once.
  const partial = `${file}.${process.pid}`;
  try {
    fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
    deleteOldCaches(folder);
    try {
      fs.writeFileSync(partial, content, { mode: 0o600, flag: 'wx' });
      fs.renameSync(partial, file);
    } finally {
      fs.rmSync(partial, { force: true });
    }
  } catch {
    // The home can be read-only or full.
  }
}

function deleteOldCaches(folder: string): void {
  const caches = fs
    .readdirSync(folder)
    .filter(name => /^[a-z-]+-[\da-f]{16}(\.\d+)?$/.test(name))
    .map(name => ({ path: join(folder, name), time: fs.lstatSync(join(folder, name)).mtimeMs }));
  for (const { path } of caches.sort((a, b) => b.time - a.time).slice(maxCaches - 1)) {
    fs.rmSync(path, { force: true });
  }
}
