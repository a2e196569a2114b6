import { Readable } from 'node:stream';
import { ByteStream } from './byteStream';
import { formatOf } from './fileFormat';
import { tarEntries } from './tarEntries';
import { decompress, tooLarge } from './unpacking';

/** Bytes. Keys and configurations have a few thousand, and archives of them a few million. */
const [maxFileBytes, maxArchiveBytes] = [1024 ** 2, 256 * 1024 ** 2];
const maxFiles = 100;

/**
 * Returns some files of a tar archive, which can be compressed, by their paths. Nothing is written to the disk, because they can be keys.
 * @throws what `unpackError` translates.
 */
export async function readSmallFiles(archive: Uint8Array, wanted: RegExp): Promise<ReadonlyMap<string, Buffer>> {
  const files = new Map<string, Buffer>();
  let total = 0;
  for await (const { name, isFile, size, content } of tarEntries(
    decompress(Readable.from([archive]), formatOf(archive)),
  )) {
    total += size;
    if (total > maxArchiveBytes) {
      throw tooLarge(maxArchiveBytes);
    }
    if (isFile && size <= maxFileBytes && files.size < maxFiles && wanted.test(name)) {
      files.set(name, await new ByteStream(content).take(size));
    }
  }
  return files;
}
