import type { FileHandle } from 'node:fs/promises';
import { free } from '../base/freeMemory';

/** In bytes. One block is collected while the other one is written. */
const blockBytes = 1024 * 1024;

/** The maximum number of chunks in a block. A server can send one byte at a time. */
const maxChunks = 256;

/** Appends small chunks to a file in large blocks, without copying them. */
export class BlockWriter {
  private chunks: Uint8Array[] = [];
  private collected = 0;
  private writing: Promise<void> = Promise.resolve();

  constructor(private readonly file: Pick<FileHandle, 'writev' | 'appendFile'>) {}

  /**
   * Frees the bytes when they are written: the garbage collector would let 60 MB accumulate while a snapshot is received. Waits if the
   * disk is slower than the caller, and throws its errors, possibly of earlier bytes.
   */
  async add(bytes: Uint8Array): Promise<void> {
    this.chunks.push(bytes);
    // A chunk keeps its whole message in memory.
    this.collected += bytes.buffer.byteLength;
    if (this.collected >= blockBytes || this.chunks.length === maxChunks) {
      await this.flush();
    }
  }

  /** Writes what remains. */
  async end(): Promise<void> {
    await this.flush();
    await this.writing;
  }

  private async flush(): Promise<void> {
    await this.writing;
    this.writing = this.write(this.chunks);
    // The next call throws it.
    this.writing.catch(() => undefined);
    this.chunks = [];
    this.collected = 0;
  }

  private async write(chunks: Uint8Array[]): Promise<void> {
    let { bytesWritten } = await this.file.writev(chunks);
    for (const chunk of chunks) {
      // If the disk becomes full, `writev` returns early without an error. Writing the rest reports it.
      if (bytesWritten < chunk.length) {
        await this.file.appendFile(chunk.subarray(bytesWritten));
      }
      bytesWritten = Math.max(0, bytesWritten - chunk.length);
    }
    chunks.forEach(free);
  }
}
