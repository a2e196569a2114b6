import { Readable } from 'node:stream';
import type { ArchiveEntry } from './archiveEntry';
import { ByteStream } from './byteStream';
import { formatOf } from './fileFormat';
import { tarEntries } from './tarEntries';
import { decompress, limited } from './unpacking';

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
