/** Unpacks a file in the format Zstandard (RFC 8878, section 3.1), which Node.js 20 lacks. */

import type { Readable } from 'node:stream';
import { Decompress } from 'fzstd';
import xxhash from 'xxhash-wasm';
import { joinBytes } from '../../base/bytes';
import { drain } from '../../base/collections';
import { EtcdscopeError } from '../../base/errors';
import { yieldIfDue } from '../../base/yieldIfDue';
import { blockHeaderBytes, readBlockHeader, readFrameHeader } from '../../base/zstdHeaders';
import { ByteStream } from './byteStream';
import { notUnpacked } from './notUnpacked';

const frameMagic = 0xfd2fb528;
/** Without its last four bits. Such a frame has no content. */
const skippableMagic = 0x184d2a5;
const checksumBytes = 4;
/** Bytes. `zstd -d` has the same limit by default. */
const maxWindow = 128 * 1024 ** 2;
/**
 * The package copies its whole window for each block, so the number of blocks must be in proportion to their content.
 */
const spareBlocks = 200;
const minAverageBlock = 4096;

/**
 * Yields the content, one block of up to 128 KiB at a time. Like `zstd -d`, it refuses a frame with a wrong checksum.
 * @throws EtcdscopeError `snapshot.notUnpacked` with the reason `damaged`; `snapshot.notDatabase` if it would take too
 * much memory or time.
 */
export async function* unpackZstd(packed: Readable): AsyncGenerator<Uint8Array, void> {
  try {
    yield* unpackFrames(new ByteStream(packed));
  } finally {
    packed.destroy();
  }
}

async function* unpackFrames(stream: ByteStream): AsyncGenerator<Uint8Array, void> {
  const { create64 } = await xxhash();
  let blocks = 0;
  let unpackedBytes = 0;
  while (await stream.hasMore()) {
    const parts: Uint8Array[] = [];
    const frame = new Decompress(part => parts.push(part.slice()));
    const hash = create64();
    for await (const { bytes, isLast, checksum } of splitFrame(stream)) {
      if (++blocks > spareBlocks + unpackedBytes / minAverageBlock) {
        throw unsupported();
      }
      try {
        frame.push(bytes, isLast);
      } catch {
        throw notUnpacked('damaged');
      }
      for (const part of parts.splice(0).filter(({ length }) => length > 0)) {
        unpackedBytes += part.length;
        hash.update(part);
        yield part;
      }
      if (checksum !== undefined && BigInt.asUintN(32, hash.digest()) !== BigInt(checksum)) {
        throw notUnpacked('damaged');
      }
      await yieldIfDue();
    }
  }
}

/** Yields the blocks of the next frame: the first with the header, and the last with the checksum. */
async function* splitFrame(
  stream: ByteStream,
): AsyncGenerator<{ bytes: Uint8Array; isLast: boolean; checksum: number | undefined }, void> {
  const magic = await stream.take(4);
  if (magic.readUInt32LE() >>> 4 === skippableMagic) {
    await drain(stream.pieces((await stream.take(4)).readUInt32LE()));
    return;
  }
  if (magic.readUInt32LE() !== frameMagic) {
    throw notUnpacked('damaged');
  }
  const start = joinBytes([magic, await stream.take(1)]);
  let header = joinBytes([start, await stream.take(readFrameHeader(start).length - start.length)]);
  const { window, hasChecksum } = readFrameHeader(header);
  if (window > maxWindow) {
    throw unsupported();
  }
  for (let isLast = false; !isLast; header = new Uint8Array(0)) {
    const blockHeader = await stream.take(blockHeaderBytes);
    const block = readBlockHeader(blockHeader, 0);
    isLast = block.isLast;
    const content = await stream.take(block.length + (isLast && hasChecksum ? checksumBytes : 0));
    const checksum = isLast && hasChecksum ? content.readUInt32LE(block.length) : undefined;
    yield { bytes: joinBytes([header, blockHeader, content]), isLast, checksum };
  }
}

function unsupported(): EtcdscopeError {
  return new EtcdscopeError('snapshot.notDatabase', { format: 'zstd' });
}
