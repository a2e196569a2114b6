/** Reads the entries of tar and zip archives. */

import type { FileHandle } from 'node:fs/promises';
import { Readable } from 'node:stream';
import type { Entry, ZipFile } from 'yauzl';
import { fromFdPromise } from 'yauzl';
import { EtcdscopeError } from '../base/errors';
import { openRegularFile } from '../base/regularFile';
import { ByteStream } from './byteStream';
import type { FileFormat } from './fileFormat';
import { fileFormatOf } from './fileFormat';
import type { ArchiveEntry, ArchiveProgress } from './internal/archive/archiveEntry';
import { notUnpacked } from './internal/archive/notUnpacked';
import { tarEntries } from './internal/archive/tarEntries';
import { decompress, limitUnpackedSize, readPackedFormat } from './unpacking';

/**
 * Yields the entries of a zip file, or of a tar archive that can be compressed.
 * @throws what `unpackError` translates.
 */
export async function* archiveEntries(
  path: string,
  progress: ArchiveProgress = { read: 0 },
): AsyncGenerator<ArchiveEntry, void> {
  const { format } = await readPackedFormat(path);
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
    for await (const entry of tarEntries(limitUnpackedSize(decompress(packed, format)))) {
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
    const content = limitUnpackedSize(readContent(archive, entry), unpacked);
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
  const unpacked = decompress(Readable.from([archive]), fileFormatOf(archive));
  return readSmallEntries(tarEntries(limitUnpackedSize(unpacked, { bytes: 0 }, maxArchiveBytes)), wanted);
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
