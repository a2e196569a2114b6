import assert from 'node:assert/strict';
import { type FileHandle, open, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { BlockWriter } from '#core/operations/saveSnapshot';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('BlockWriter', () => {
  let folder: string;

  before(() => {
    folder = temporaryFolder();
  });

  /**
   * Writes chunks to a file, checks its content, and returns them with those of each call.
   * @param shorten Returns what a call writes of its chunks.
   */
  async function write(count: number, size: number, shorten = (block: Uint8Array[]) => block) {
    const chunks = Array.from({ length: count }, (_, index) => new Uint8Array(size).map((_, at) => index + at));
    const expected = Buffer.concat(chunks);
    const path = join(folder, `${count}-${size}`);
    const file = await open(path, 'wx');
    const blocks: Uint8Array[][] = [];
    const writev = (block: Uint8Array[]) => {
      blocks.push(block);
      return file.writev(shorten(block));
    };
    const writer = new BlockWriter({ writev: writev as FileHandle['writev'], appendFile: file.appendFile.bind(file) });
    try {
      for (const chunk of chunks) {
        await writer.add(chunk);
      }
      await writer.end();
    } finally {
      await file.close();
    }
    assert.ok(expected.equals(await readFile(path)));
    return { chunks, blocks };
  }

  it('writes a MiB per call without copying it, and frees it', async () => {
    const { chunks, blocks } = await write(70, 32 * 1024);
    assert.deepEqual(
      blocks.map(({ length }) => length),
      [32, 32, 6],
    );
    assert.ok(blocks.flat().every((chunk, index) => chunk === chunks[index] && chunk.buffer.byteLength === 0));
  });

  it('keeps a bounded number of tiny chunks', async () => {
    const { blocks } = await write(600, 1);
    assert.deepEqual(
      blocks.map(({ length }) => length),
      [256, 256, 88],
    );
  });

  it('writes the rest if a call ends within a chunk', async () => {
    await write(5, 100, block => block.slice(0, 2).map((chunk, index) => chunk.subarray(0, index === 0 ? 100 : 30)));
  });
});
