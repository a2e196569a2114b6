/** Finds the files of a member in a folder or an archive. */

import { type FileHandle, readdir, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { type Entry, fromFdPromise, type ZipFile } from 'yauzl';
import { EtcdscopeError, hasCode } from '../base/errors';
import { fullPath, openRegularFile } from '../base/regularFile';
import type { ArchiveEntry, ArchiveProgress } from './internal/archive/archiveEntry';
import { notUnpacked } from './internal/archive/notUnpacked';
import { tarEntries } from './internal/archive/tarEntries';
import { findLogFolder } from './logFiles';
import { ByteStream, decompress, type FileFormat, formatOf, limited, type PackedFormat, readFormat } from './unpacking';

/** Names in a folder that are examined. */
const maxNames = 200;

/** Where the database is in a data directory and in its folders. */
const usualPlaces = ['member/snap/db', 'snap/db', 'db'];

/**
 * Finds the database in a folder without a write-ahead log: a data directory, a folder that contains one, or a folder
 * with a single backup. Returns undefined if there is none.
 * @throws EtcdscopeError `snapshot.notUnpacked` with the reason `severalSnapshots`.
 */
export async function findDatabase(folder: string): Promise<string | undefined> {
  const names = (await readdir(fullPath(folder)).catch((): string[] => [])).sort().slice(0, maxNames);
  for (const folders of [[folder], names.map(name => join(folder, name))]) {
    const places = folders.flatMap(each => usualPlaces.map(place => join(each, place)));
    const found = await only(folder, places, ({ format }) => format === 'database');
    if (found !== undefined) {
      return found;
    }
  }
  const files = names.map(name => join(folder, name));
  return only(folder, files, ({ content }) => content === 'database' || content === 'zip' || content === 'sqlite');
}

async function only(
  path: string,
  files: readonly string[],
  isWanted: (format: PackedFormat) => boolean,
): Promise<string | undefined> {
  const found: string[] = [];
  for (const file of files) {
    if ((await isFile(file)) && isWanted(await readFormat(file))) {
      found.push(file);
    }
  }
  if (found.length > 1) {
    throw new EtcdscopeError('snapshot.notUnpacked', { path, reason: 'severalSnapshots' });
  }
  return found[0];
}

/**
 * Returns the log and the database of a member, as far as a folder has them. Unlike {@link findDatabase}, it takes a
 * `db` whatever its first pages look like.
 * @throws EtcdscopeError `file.unreadable`, also with the reason `severalLogs`; the errors of {@link findDatabase}.
 */
export async function findMemberFiles(
  folder: string,
): Promise<{ readonly log: string | undefined; readonly database: string | undefined }> {
  const log = await findLogFolder(folder).catch((error: unknown) => {
    if (hasCode(error, 'file.unreadable') && error.facts.reason === 'noLog') {
      return undefined;
    }
    throw error;
  });
  for (const database of log === undefined
    ? usualPlaces.map(place => join(folder, place))
    : [join(dirname(log), 'snap', 'db')]) {
    if (await isFile(database)) {
      return { log, database };
    }
  }
  return { log, database: log === undefined ? await findDatabase(folder) : undefined };
}

function isFile(path: string): Promise<boolean> {
  return stat(fullPath(path)).then(
    each => each.isFile(),
    () => false,
  );
}

/**
 * Yields the entries of a zip file, or of a tar archive that can be compressed.
 * @throws what `unpackError` translates.
 */
export async function* archiveEntries(
  path: string,
  progress: ArchiveProgress = { read: 0 },
): AsyncGenerator<ArchiveEntry, void> {
  const { format } = await readFormat(path);
  if (format === 'utf16') {
    throw new EtcdscopeError('snapshot.notDatabase', { format });
  }
  const { handle } = await openRegularFile(path);
  try {
    if (format === 'zip') {
      yield* zipEntries(handle.fd, progress);
    } else {
      yield* packedTar(handle, format, progress);
    }
  } finally {
    await handle.close();
  }
}

async function* packedTar(
  handle: FileHandle,
  format: FileFormat | undefined,
  progress: ArchiveProgress,
): AsyncGenerator<ArchiveEntry, void> {
  const packed = handle.createReadStream({ autoClose: false });
  try {
    for await (const entry of tarEntries(limited(decompress(packed, format)))) {
      progress.read = packed.bytesRead;
      yield entry;
    }
  } finally {
    packed.destroy();
  }
}

/** As for tar archives: the data directories of a cluster have some hundred files. */
const maxZipEntries = 20_000;

/**
 * Yields the entries of a zip file, which k3s and RKE2 write with `--etcd-snapshot-compress`. Reading a file whose
 * content is longer or shorter than declared ends with an error. Only what is read is unpacked.
 * @param file Remains open.
 * @throws EtcdscopeError `snapshot.notUnpacked` with the reason `encrypted`, `unknownMethod`, `tooManyFiles` or
 * `tooLarge`; the errors of yauzl.
 */
async function* zipEntries(file: number, progress: ArchiveProgress): AsyncGenerator<ArchiveEntry, void> {
  // Without decoding, yauzl accepts any name. No file is written to the path that the archive wants.
  const archive = await fromFdPromise(file, { autoClose: false, decodeStrings: false });
  if (archive.entryCount > maxZipEntries) {
    throw notUnpacked('tooManyFiles');
  }
  const unpacked = { bytes: 0 };
  for await (const entry of archive.eachEntry()) {
    if (!entry.canDecodeFileData()) {
      throw notUnpacked(entry.isEncrypted() ? 'encrypted' : 'unknownMethod');
    }
    const name = entry.fileNameRaw.toString('utf8');
    const content = limited(readContent(archive, entry), unpacked);
    yield {
      name,
      isFile: !name.endsWith('/'),
      isSparse: false,
      size: entry.uncompressedSize,
      modifiedAt: entry.getLastModDate({ timezone: 'UTC' }),
      content,
    };
    await content.return();
    progress.read += entry.compressedSize;
  }
}

async function* readContent(archive: ZipFile, entry: Entry): AsyncGenerator<Uint8Array, void> {
  const stream = await archive.openReadStreamPromise(entry);
  try {
    yield* stream as AsyncIterable<Uint8Array>;
  } finally {
    stream.destroy();
  }
}

/** Bytes. Keys and configurations have a few thousand, and archives of them a few million. */
const maxFileBytes = 1024 ** 2;
const maxArchiveBytes = 256 * 1024 ** 2;
const maxFiles = 100;

/**
 * Returns some files of a tar archive, which can be compressed, by their paths. Nothing is written to the disk, because
 * they can be keys.
 * @throws what `unpackError` translates.
 */
export function readSmallFiles(archive: Uint8Array, wanted: RegExp): Promise<ReadonlyMap<string, Buffer>> {
  const unpacked = decompress(Readable.from([archive]), formatOf(archive));
  return readSmallEntries(tarEntries(limited(unpacked, { bytes: 0 }, maxArchiveBytes)), wanted);
}

/** Like {@link readSmallFiles}, for an archive that is being read. */
export async function readSmallEntries(
  entries: AsyncIterable<ArchiveEntry>,
  wanted: RegExp,
): Promise<ReadonlyMap<string, Buffer>> {
  const files = new Map<string, Buffer>();
  for await (const { name, isFile, size, content } of entries) {
    if (isFile && size <= maxFileBytes && files.size < maxFiles && wanted.test(name)) {
      files.set(name, await new ByteStream(content).take(size));
    }
  }
  return files;
}
