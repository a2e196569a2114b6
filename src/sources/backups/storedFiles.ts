/** Lists and reads files on this machine, and on hosts of ssh. Links inside of a folder are not followed. */

import { opendir, stat, utimes } from 'node:fs/promises';
import { basename, dirname, join, posix, relative, sep } from 'node:path';
import { addAbortSignal } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { BackupStorage } from '#capabilities/backups/check/backupAccess';
import { emptyBytes } from '#core/base/bytes';
import { EtcdscopeError, isEtcdscopeError, throwIfAborted } from '#core/base/errors';
import { createPrivateFile, fullPath, readFileStart, readRegularFile, statRegularFile } from '#core/base/regularFile';
import { parseRemotePath, type RemotePath, stdinPath } from '#core/base/remotePath';
import { singleQuoted } from '#core/base/shellQuoting';
import { chooseParts, listBackupParts, parseBackupPart } from '#core/snapshot/backupParts';
import { type BackupFile, backupHeadBytes, isListedIncrement } from '#core/snapshot/backupRows';
import { ByteStream } from '#core/snapshot/byteStream';
import { limitUnpackedSize, requireSpaceToUnpack, unpackError } from '#core/snapshot/unpacking';
import { type TemporaryFolder, temporaryFolder } from '../files/temporaryFolder';
import { mayExist } from '../nodes/probeScript';
import { openRootShell } from '../tunnels/rootShell';
import type { ProgramTools } from '../tunnels/tunnelPrograms';

/** Enough for `DATE/etc/kubernetes/pki/ca.key`. */
const maxDepth = 5;
const maxListed = 200;
/** One every five minutes, for two weeks. They are listed in addition. */
const maxIncrements = 5000;
const maxEntries = 50_000;

type Listing = Awaited<ReturnType<BackupStorage['list']>>;

export function listFiles(location: string, tools: ProgramTools, signal: AbortSignal): Promise<Listing> {
  const remote = parseRemotePath(location);
  return remote ? listRemote(remote, tools, signal) : listLocal(fullPath(location), signal);
}

async function listLocal(root: string, signal: AbortSignal): Promise<Listing> {
  const unreadable = (error: NodeJS.ErrnoException) => {
    throw isEtcdscopeError(error)
      ? error
      : new EtcdscopeError('file.unreadable', { path: error.path ?? root, reason: error.code });
  };
  const isNamed = !(await stat(root).catch(unreadable)).isDirectory();
  if (isNamed) {
    await statRegularFile(root);
  }
  const found = [];
  for (const location of isNamed ? [root] : await findFiles(root, signal).catch(unreadable)) {
    // The job deletes old backups.
    const stats = await stat(location).catch(() => undefined);
    const name = isNamed ? basename(root) : relative(root, location).replaceAll(sep, '/');
    if (stats) {
      found.push({ location, name, bytes: stats.size, modifiedAt: Math.round(stats.mtimeMs), isNamed });
    }
  }
  found.sort((a, b) => b.modifiedAt - a.modifiedAt);
  const newest = found.filter(file => !isListedIncrement(file)).slice(0, maxListed);
  const increments = found.filter(isListedIncrement).slice(0, maxIncrements);
  const files = [
    ...(await Promise.all(
      newest.map(async file => ({ ...file, head: await readHead(file.location).catch(() => emptyBytes) })),
    )),
    ...increments.map(file => ({ ...file, head: emptyBytes })),
  ];
  return { files, omitted: found.length - files.length };
}

async function findFiles(root: string, signal: AbortSignal): Promise<readonly string[]> {
  const files: string[] = [];
  const folders = [{ path: root, depth: 1 }];
  let entries = 0;
  // The loop also visits the folders that it adds.
  for (const { path, depth } of folders) {
    for await (const entry of await opendir(path)) {
      throwIfAborted(signal);
      if (++entries > maxEntries) {
        throw new EtcdscopeError('file.unreadable', { path: root, reason: 'tooManyFiles', limit: maxEntries });
      }
      if (entry.name.startsWith('.') || entry.name === 'lost+found') {
        continue;
      }
      if (entry.isFile()) {
        files.push(join(path, entry.name));
      } else if (entry.isDirectory() && depth < maxDepth) {
        folders.push({ path: join(path, entry.name), depth: depth + 1 });
      }
    }
  }
  return files;
}

function readHead(path: string): Promise<Uint8Array> {
  return readFileStart(path, backupHeadBytes).then(({ start }) => start);
}

/**
 * Prints the number of files, then the time, size, first bytes and name of the newest; or else an errno code. A name
 * with a line break could forge a row.
 */
const listScript = String.raw`
export LC_ALL=C
may_exist "$1" || { echo "@error ENOENT"; exit; }
[ -r "$1" ] || { echo "@error EACCES"; exit; }
if [ -d "$1" ]; then
  cd "$1" && all=$(find . -maxdepth ${maxDepth} '(' -name '.?*' -o -name lost+found -o -name '*
*' ')' -prune -o -type f -exec stat -c '%Y %s %n' {} +) || { echo "@error EACCES"; exit; }
elif [ -f "$1" ]; then all=$(stat -Lc '%Y %s %n' "$1")
else echo "@error notAFile"; exit; fi
echo "@count $(printf %s "$all" | grep -c '')"
increment=' \./\(.*/\)\{0,1\}Incr-[0-9]*-[0-9]*-[0-9][^/]*$'
printf %s "$all" | grep "$increment" | sort -rn | head -n ${maxIncrements} | sed 's/^[0-9]* [0-9]* /@file & /'
printf %s "$all" | grep -v "$increment" | sort -rn | head -n ${maxListed} | while read -r time size name; do
  printf '@file %s %s %s %s\n' "$time" "$size" "$(head -c ${backupHeadBytes} "$name" | base64 | tr -d '\n')" "$name"
done`;

/** Succeeds if root would find nothing more than the user does. */
const isAllReadable = `! may_exist "$1" ||
[ -z "$(find -H "$1" -maxdepth ${maxDepth} ! -path "$1" '(' -name '.?*' -o -name lost+found ')' -prune -o ! -readable -print 2>&1)" ]`;

function quotePath(path: string): string {
  return path.startsWith('~/') ? `"$ETCDSCOPE_HOME"/${singleQuoted(path.slice(2))}` : singleQuoted(path);
}

async function listRemote({ host, path }: RemotePath, tools: ProgramTools, signal: AbortSignal): Promise<Listing> {
  const start = `${mayExist}\nset -- ${quotePath(path)}\n`;
  const { shell, refusal } = await openRootShell(host, { programs: tools, signal, unless: start + isAllReadable });
  const output = await shell.read(start + listScript);
  const count = /^@count (\d{1,9})$/m.exec(output)?.[1];
  if (count === undefined) {
    throw new EtcdscopeError('file.unreadable', {
      path: `${host}:${path}`,
      reason: /^@error (\w{1,9})$/m.exec(output)?.[1] ?? 'EIO',
      target: host,
      sudo: refusal,
    });
  }
  const files = output.split('\n').flatMap((line): BackupFile[] => {
    const [, seconds, size, head = '', name] =
      /^@file (\d{1,11}) (\d{1,15}) (\S{0,1400}) (.{1,4096})$/s.exec(line) ?? [];
    if (name === undefined) {
      return [];
    }
    const isNamed = !name.startsWith('./');
    const names = isNamed
      ? { location: `${host}:${path}`, name: posix.basename(path) }
      : { location: `${host}:${path.replace(/\/$/, '')}${name.slice(1)}`, name: name.slice(2) };
    return [
      { ...names, bytes: Number(size), modifiedAt: Number(seconds) * 1000, head: Buffer.from(head, 'base64'), isNamed },
    ];
  });
  return { files, omitted: Math.max(0, Number(count) - files.length) };
}

/** Yields the first bytes of some files of one folder, one after the other. */
async function* streamRemote(
  { host, path }: RemotePath,
  files: readonly { readonly path: string; readonly bytes: number }[],
  tools: ProgramTools,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void> {
  const file = quotePath(files[0]?.path ?? path);
  const unless = `${mayExist}\n[ -r ${file} ] || ! may_exist ${file}`;
  const { shell, refusal } = await openRootShell(host, { programs: tools, signal, unless });
  if (refusal) {
    await shell.close();
    const facts = { path: `${host}:${path}`, reason: 'EACCES', target: host, sudo: refusal };
    throw new EtcdscopeError('file.unreadable', facts);
  }
  yield* shell.stream(files.map(each => `head -c ${each.bytes} ${quotePath(each.path)} || exit 1`).join('\n'));
}

export async function readStoredFile(
  location: string,
  maxBytes: number,
  tools: ProgramTools,
  signal: AbortSignal,
): Promise<Buffer> {
  const remote = parseRemotePath(location);
  if (!remote) {
    return readRegularFile(location, maxBytes);
  }
  const chunks: Uint8Array[] = [];
  for await (const chunk of limitUnpackedSize(
    streamRemote(remote, [{ path: remote.path, bytes: maxBytes }], tools, signal),
    { bytes: 0 },
    maxBytes,
  )) {
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/** A file on this machine. `remove` deletes it only if it is a copy. */
export type LocalFile = TemporaryFolder;

/**
 * Returns a file of a host, or the standard input for `-`, as a copy that only this user can read. An incremental
 * backup comes with the parts before it. Any other path stays as it is.
 * @throws EtcdscopeError `file.unreadable`; `snapshot.notUnpacked` if it is too large for the limit or the disk; the
 * errors of ssh.
 */
export async function fetchFile(location: string, tools: ProgramTools, signal: AbortSignal): Promise<LocalFile> {
  const remote = parseRemotePath(location);
  if (!remote) {
    return location === stdinPath
      ? copyPrivately(addAbortSignal(signal, process.stdin), location, signal)
      : { path: location, remove: async () => undefined };
  }
  if (parseBackupPart(remote.path)?.isFull === false) {
    return fetchParts(remote, location, tools, signal);
  }
  const [file] = (await listRemote(remote, tools, signal)).files;
  if (!file?.isNamed) {
    throw new EtcdscopeError('file.unreadable', { path: location, reason: 'notAFile' });
  }
  const copy = await copyPrivately(
    limitUnpackedSize(
      streamRemote(remote, [{ path: remote.path, bytes: file.bytes }], tools, signal),
      { bytes: 0 },
      file.bytes,
    ),
    location,
    signal,
  );
  // It dates a backup without Kubernetes.
  await utimes(copy.path, new Date(), new Date(file.modifiedAt ?? 0));
  return copy;
}

async function fetchParts(
  remote: RemotePath,
  location: string,
  tools: ProgramTools,
  signal: AbortSignal,
): Promise<LocalFile> {
  const parent = posix.dirname(remote.path);
  const { files } = await listRemote({ ...remote, path: parent }, tools, signal);
  const sizes = new Map(files.filter(({ name }) => !name.includes('/')).map(({ name, bytes }) => [name, bytes]));
  const parts = listBackupParts([...sizes.keys()]);
  const end = parts.find(({ path }) => path === posix.basename(remote.path));
  if (!end) {
    throw new EtcdscopeError('file.unreadable', { path: location, reason: 'ENOENT' });
  }
  const chosen = chooseParts({ parts, end }).map(({ path: name }) => ({
    name,
    path: posix.join(parent, name),
    bytes: sizes.get(name) ?? 0,
  }));
  const folder = await temporaryFolder();
  const chunks = withinFreeSpace(limitUnpackedSize(streamRemote(remote, chosen, tools, signal)), folder.path);
  try {
    const stream = new ByteStream(chunks);
    for (const { name, bytes } of chosen) {
      await pipeline(stream.pieces(bytes), (await createPrivateFile(join(folder.path, name))).createWriteStream());
    }
    return { ...folder, path: join(folder.path, end.path) };
  } catch (error) {
    await folder.remove();
    throwIfAborted(signal);
    throw unpackError(error, location);
  } finally {
    await chunks.return();
  }
}

async function copyPrivately(
  chunks: AsyncIterable<Uint8Array>,
  location: string,
  signal: AbortSignal,
): Promise<LocalFile> {
  const folder = await temporaryFolder();
  const path = join(folder.path, /\w[\w.-]{0,100}$/.exec(location)?.[0] ?? 'backup');
  try {
    await pipeline(
      withinFreeSpace(limitUnpackedSize(chunks), dirname(path)),
      (await createPrivateFile(path)).createWriteStream(),
    );
    return { ...folder, path };
  } catch (error) {
    await folder.remove();
    throwIfAborted(signal);
    throw unpackError(error, location);
  }
}

/** Bytes that are written between two checks of the free space. */
const spaceCheckInterval = 64 * 1024 ** 2;

async function* withinFreeSpace(chunks: AsyncIterable<Uint8Array>, folder: string): AsyncGenerator<Uint8Array, void> {
  let allowed = 0;
  for await (const chunk of chunks) {
    if (allowed <= 0) {
      await requireSpaceToUnpack(folder, spaceCheckInterval);
      allowed = spaceCheckInterval;
    }
    allowed -= chunk.length;
    yield chunk;
  }
}
