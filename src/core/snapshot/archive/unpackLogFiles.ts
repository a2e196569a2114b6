import { type FileHandle, mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type Entry, fromFdPromise, type ZipFile } from 'yauzl';
import { EtcdscopeError } from '../../base/errors';
import { createPrivateFile, openRegularFile, statRegularFile } from '../../base/regularFile';
import { maxSegmentBytes } from '../wal/logFiles';
import type { ArchiveEntry, ArchiveProgress } from './archiveEntry';
import { type FileFormat, formatOf, withStart } from './fileFormat';
import { notUnpacked } from './notUnpacked';
import { tarEntries } from './tarEntries';
import { decompress, limited, readFormat, requireSpace, unpackError } from './unpacking';

/** The files of a member that matter to its log, by the end of their path (etcd-io/etcd, server/storage). */
const memberFiles = {
  wal: /(?:^|\/)(?:wal\/)?([0-9a-f]{16}-[0-9a-f]{16}\.wal)$/,
  snap: /(?:^|\/)snap\/(db|[0-9a-f]{16}-[0-9a-f]{16}\.snap)$/,
} as const;

/** Snapshots that were packed together with the log. */
const maxSnapshots = 10;

export interface LogArchive {
  /** A tar archive, compressed or not. */
  readonly path: string;
  /** An empty folder for the files of `member`, and for the snapshots in the archive. */
  readonly folder: string;
}

/**
 * Unpacks the log of a member, and snapshots whatever their names are. All other files in the archive are ignored, and
 * so are the folders in which it wants them to be. Yields the progress from 0 to 1.
 * @throws EtcdscopeError `file.unreadable`, `snapshot.notUnpacked`.
 */
export async function* unpackLogFiles({ path, folder }: LogArchive): AsyncGenerator<number, undefined> {
  const { size } = await statRegularFile(path);
  const names = new ArchiveNames();
  const progress = { read: 0 };
  try {
    for await (const entry of archiveEntries(path, progress)) {
      const { name, content } = await chosenFrom(entry, names);
      if (name !== undefined) {
        await requireSpace(folder, entry.size);
        await write({ ...entry, content }, join(folder, name));
      }
      yield progress.read / Math.max(1, size);
    }
  } catch (error) {
    throw unpackError(error, path);
  }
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

/**
 * Returns under which name to write a file, if it is needed, and its content. Of a file without a known name, reads the
 * beginning.
 */
async function chosenFrom(
  entry: ArchiveEntry,
  names: ArchiveNames,
): Promise<{ readonly name: string | undefined; readonly content: AsyncIterable<Uint8Array> }> {
  const name = names.targetOf(entry);
  if (name !== undefined || !entry.isFile || names.isIgnored(entry)) {
    return { name, content: entry.content };
  }
  const { start, content } = await withStart(entry.content);
  return { name: formatOf(start) === 'database' ? names.nextSnapshot() : undefined, content };
}

async function write({ content, modifiedAt }: ArchiveEntry, path: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  const file = await createPrivateFile(path);
  try {
    for await (const chunk of content) {
      await file.appendFile(chunk);
    }
    // It dates the entries of the log.
    await file.utimes(modifiedAt, modifiedAt);
  } finally {
    await file.close();
  }
}

/** Decides under which names the files of an archive are written. */
class ArchiveNames {
  private readonly taken = new Set<string>();
  /** Where the archive has the first file of each folder. The log can be apart from the rest (`--wal-dir`). */
  private readonly places = new Map<string, string>();
  private snapshots = 0;

  /**
   * Returns a path in the folder of the unpacked files, or undefined if the file is not needed.
   * @throws EtcdscopeError `snapshot.notUnpacked` for a file without its empty parts (`tar --sparse`), whose content
   * would be wrong, for the logs of several members, and for a file that is larger than any of a log.
   */
  targetOf({ name, isFile, isSparse, size }: ArchiveEntry): string | undefined {
    if (isSparse) {
      throw notUnpacked('sparse');
    }
    if (!isFile) {
      return undefined;
    }
    for (const [folder, pattern] of Object.entries(memberFiles)) {
      const found = pattern.exec(name);
      if (found) {
        const place = name.slice(0, name.length - found[0].replace(/^\//, '').length);
        const file = `${folder}/${found[1]}`;
        const first = this.places.get(folder) ?? place;
        this.places.set(folder, first);
        if (folder === 'wal' && place !== first) {
          throw notUnpacked('severalLogs');
        }
        if (folder === 'wal' && size > maxSegmentBytes) {
          throw notUnpacked('damaged');
        }
        const isNew = place === first && !this.taken.has(file);
        this.taken.add(file);
        return isNew ? file : undefined;
      }
    }
    return name.endsWith('.db') ? this.nextSnapshot() : undefined;
  }

  /** Returns true for a file of a member that was left out on purpose. */
  isIgnored({ name }: ArchiveEntry): boolean {
    return Object.values(memberFiles).some(pattern => pattern.test(name));
  }

  nextSnapshot(): string | undefined {
    return this.snapshots < maxSnapshots ? `${++this.snapshots}.db` : undefined;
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
