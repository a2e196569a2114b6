/** Files, folders and archives on this machine. */

import { randomUUID } from 'node:crypto';
import { mkdir, readdir, realpath, rm, stat } from 'node:fs/promises';
import { basename, dirname, join, relative, sep } from 'node:path';
import { pipeline, Readable } from 'node:stream';
import { pipeline as pipeTo } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { drain } from '#core/base/collections';
import { EtcdscopeError, hasCode, throwIfAborted } from '#core/base/errors';
import { createPrivateFile, fullPath, openRegularFile } from '#core/base/regularFile';
import { isUtf16, streamAsUtf8 } from '#core/base/textFile';
import type { DiagnosticFile } from '#core/diagnosis/diagnosticFile';
import { archiveEntries } from '#core/snapshot/archiveEntries';
import { fileFormatOf, peekStreamStart } from '#core/snapshot/fileFormat';
import { limitUnpackedSize, readPackedFormat, requireSpaceToUnpack, unpackError } from '#core/snapshot/unpacking';
import { type TemporaryFolder, temporaryFolder } from '../files/temporaryFolder';

export interface LocalOptions {
  readonly signal: AbortSignal;
  /** True if the data directories in archives are not needed. */
  readonly omitsMembers?: boolean;
  /**
   * Receives the path of each text, for a front end that opens it at a line. Texts that are no files are then copied
   * into `folder`.
   */
  readonly opens?: { readonly folder: string; readonly paths: Map<string, string> };
}

type Content = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/** Limits for one path. A support bundle has some thousand files. */
const maxFiles = 20_000;
const maxDepth = 16;
const maxDirectories = 20;
/** Bytes. Each read has a fixed cost, and larger ones take more memory. */
const chunkBytes = 512 * 1024;

const privateKeyName = /(?:[.-]key(?:\.pem)?|\bid_\w+)$/;
const memberFile =
  /^(?:(.*)\/)?(snap\/(?:db|[\da-f]{16}(?:-[\da-f]{16}\.snap|\.snap\.db))|wal\/[\da-f]{16}-[\da-f]{16}\.wal)$/;

/** Returns true for the data directory of a member, and for its folder `member`. */
export async function isDataDirectory(path: string): Promise<boolean> {
  return (await isMemberFolder(path)) || isMemberFolder(join(path, 'member'));
}

async function isMemberFolder(path: string): Promise<boolean> {
  const namesIn = async (folder: string) =>
    (await readdir(join(path, folder)).catch(() => [])).map(name => `${folder}/${name}`);
  return (await Promise.all(['snap', 'wal'].map(namesIn))).flat().some(name => memberFile.test(name));
}

/** @throws EtcdscopeError `file.unreadable` if the path does not exist; `cancelled`. */
export async function* pathDiagnostics(given: string, options: LocalOptions): AsyncGenerator<DiagnosticFile, void> {
  const found = [{ path: fullPath(given), name: given.replaceAll(sep, '/').replace(/(?<=.)\/+$/, ''), depth: 0 }];
  const root = await realpath(fullPath(given)).catch(() => '');
  const visited = new Set<string>();
  // The loop also visits the entries that it adds.
  for (const { path, name, depth } of found) {
    throwIfAborted(options.signal);
    try {
      const stats = await stat(path, { bigint: true });
      // /var/log/containers has links to the files in /var/log/pods.
      if (stats.ino !== 0n && visited.size === visited.add(`${stats.dev} ${stats.ino}`).size) {
        continue;
      }
      if (depth > 0 && (await leaves(root, path))) {
        yield { name, kind: 'unread', reason: 'link' };
      } else if (!stats.isDirectory()) {
        yield* fileDiagnostics(path, name, options);
      } else if (await isMemberFolder(path)) {
        yield {
          name: basename(path) === 'member' && name.includes('/') ? dirname(name) : name,
          kind: 'dataDirectory',
          path,
        };
      } else {
        const names = (await readdir(path)).filter(each => each !== '.git').sort();
        const room = depth < maxDepth ? Math.max(0, maxFiles - found.length) : 0;
        found.push(
          ...names
            .slice(0, room)
            .map(each => ({ path: join(path, each), name: name === '.' ? each : `${name}/${each}`, depth: depth + 1 })),
        );
        if (names.length > room) {
          yield { name, kind: 'unread', reason: 'tooMany' };
        }
      }
    } catch (cause) {
      const { syscall, code } = cause as NodeJS.ErrnoException;
      const error = syscall === undefined ? cause : new EtcdscopeError('file.unreadable', { path: name, reason: code });
      if (
        !hasCode(error, 'file.unreadable', 'snapshot.notUnpacked') ||
        (depth === 0 && hasCode(error, 'file.unreadable'))
      ) {
        throw error;
      }
      yield { name, kind: 'unread', reason: 'unreadable', error };
    }
  }
}

/** Returns true if a link leads out of a folder. Only a log may do so, as those in /var/log/containers. */
async function leaves(root: string, path: string): Promise<boolean> {
  const real = await realpath(path);
  return relative(root, real).split(sep)[0] === '..' && !(path.endsWith('.log') && real.endsWith('.log'));
}

async function* fileDiagnostics(
  path: string,
  name: string,
  options: LocalOptions,
): AsyncGenerator<DiagnosticFile, void> {
  if (privateKeyName.test(name)) {
    yield { name, kind: 'unread', reason: 'privateKey' };
    return;
  }
  const { format, content } = await readPackedFormat(path);
  if (format === 'zip' || content === 'tar') {
    yield* archiveDiagnostics(path, name, options);
    return;
  }
  const { handle, size } = await openRegularFile(path);
  try {
    yield* textFile(
      name,
      handle.createReadStream({ highWaterMark: Math.min(chunkBytes, size + 4096), autoClose: false }),
      options,
      path,
    );
  } finally {
    await handle.close();
  }
}

/** The files of members are unpacked under names of our own, and deleted when they have been read. */
async function* archiveDiagnostics(
  path: string,
  archive: string,
  options: LocalOptions,
): AsyncGenerator<DiagnosticFile, void> {
  const directories = new Map<string, string>();
  let folder: TemporaryFolder | undefined;
  try {
    for await (const { name: inner, isFile, isSparse, size, content } of archiveEntries(path)) {
      throwIfAborted(options.signal);
      const entry = inner.replace(/^\.?\//, '');
      const name = `${archive}/${entry}`;
      const [, place = '', file] = memberFile.exec(entry) ?? [];
      if (options.omitsMembers && file !== undefined) {
        continue;
      }
      if (isSparse) {
        yield {
          name,
          kind: 'unread',
          reason: 'unreadable',
          error: new EtcdscopeError('snapshot.notUnpacked', { path, reason: 'sparse' }),
        };
        directories.set(place, '');
      } else if (file !== undefined && isFile && (directories.has(place) || directories.size < maxDirectories)) {
        folder ??= await temporaryFolder();
        const target = directories.get(place) ?? join(folder.path, String(directories.size));
        directories.set(place, target);
        if (target) {
          await writeCopy(join(target, file), content, size);
        }
      } else if (isFile) {
        if (privateKeyName.test(name)) {
          yield { name, kind: 'unread', reason: 'privateKey' };
        } else {
          yield* textFile(name, content, options);
        }
      }
    }
    for (const [place, target] of [...directories].filter(([, each]) => each !== '')) {
      yield { name: `${archive}/${place}`.replace(/\/(?:member)?$/, ''), kind: 'dataDirectory', path: target };
    }
  } catch (error) {
    throw hasCode(error, 'cancelled') ? error : unpackError(error, path);
  } finally {
    await folder?.remove();
  }
}

async function writeCopy(path: string, content: Content, size = 0): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  await requireSpaceToUnpack(dirname(path), size);
  // An archive can have the same name twice. The last one counts, as for tar.
  await rm(path, { force: true });
  await pipeTo(content, (await createPrivateFile(path)).createWriteStream());
}

/**
 * Yields bytes as a text, also if they are compressed or in UTF-16, as PowerShell writes the output of a command.
 * @param file The file that has exactly these bytes, if there is one.
 */
export async function* textFile(
  name: string,
  given: Content,
  options: LocalOptions,
  file?: string,
): AsyncGenerator<DiagnosticFile, void> {
  const packed = await peekStreamStart(explained(given, name));
  const isPacked = fileFormatOf(packed.start) === 'gzip';
  // The errors of both streams are thrown in the reader.
  const unpacked = () =>
    limitUnpackedSize(
      pipeline(Readable.from(packed.content), createGunzip({ chunkSize: chunkBytes }), () => undefined),
    );
  const { start, content } = isPacked ? await peekStreamStart(explained(unpacked(), name)) : packed;
  const path = isPacked ? undefined : file;
  // A crash leaves zeros in a log, but not in its first line.
  if ((!isUtf16(start) && start.subarray(0, 100).includes(0)) || /\.(?:xz|bz2|zst|lz4)$/.test(name)) {
    yield { name, kind: 'unread', reason: fileFormatOf(start) === 'database' ? 'snapshot' : 'binary' };
    // An entry of an archive must be read completely, or not at all.
    await drain(file === undefined ? content : []);
    return;
  }
  const text = streamAsUtf8(start, content);
  const { opens } = options;
  if (opens && path === undefined && !isPrivateKey(start)) {
    const copy = join(
      opens.folder,
      randomUUID(),
      basename(name)
        .replace(/[^\w.-]|^\.|\.gz$/g, '_')
        .slice(-100)
        .replace(/(?<!\.(?:log|txt))$/, '.log'),
    );
    yield { name, kind: 'text', content: copied(text, copy) };
    opens.paths.set(name, copy);
  } else {
    yield { name, kind: 'text', content: text };
    opens?.paths.set(name, path ?? '');
  }
}

/** @param start The first bytes of a text. In UTF-16, each letter of PEM has a zero beside it. */
function isPrivateKey(start: Uint8Array): boolean {
  return Buffer.from(start.filter(byte => byte !== 0)).includes('PRIVATE KEY-----');
}

/** Bytes. The end of a longer text cannot be opened. */
const maxCopy = 256 * 1024 * 1024;

async function* copied(content: Content, path: string): AsyncGenerator<Uint8Array, void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  // Without the copy, only the links into the text fail.
  const file = await createPrivateFile(path).catch(() => undefined);
  let size = 0;
  try {
    for await (const chunk of content) {
      size += chunk.length;
      if (size < maxCopy) {
        await file?.writeFile(chunk).catch(() => undefined);
      }
      yield chunk;
    }
  } finally {
    await file?.close();
  }
}

/** Turns the errors of reading and of zlib into ours. */
async function* explained(content: Content, name: string): AsyncGenerator<Uint8Array, void> {
  try {
    yield* content;
  } catch (error) {
    throw hasCode(error, 'cancelled') ? error : unpackError(error, name);
  }
}
