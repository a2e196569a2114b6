import { fstatSync, writeFileSync } from 'node:fs';

/** Writes all of a chunk to the standard output, or returns the error. Never rejects. */
export async function writeStandardOutput(chunk: string | Uint8Array): Promise<NodeJS.ErrnoException | undefined> {
  try {
    if (fstatSync(1).isFile()) {
      // For a file, `process.stdout` writes once, and ignores that a disk which fills has taken only a part
      // (nodejs/node, lib/internal/fs/sync_write_stream.js). This function writes the rest, which reports the error.
      writeFileSync(1, chunk);
      return undefined;
    }
    return await new Promise(resolve => process.stdout.write(chunk, error => resolve(error ?? undefined)));
  } catch (error) {
    return error as NodeJS.ErrnoException;
  }
}
