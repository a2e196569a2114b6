/**
 * Zstandard (RFC 8878). Node.js has it since 22.15. The oldest supported VS Code, 1.100, runs on Node.js 20, and needs
 * two packages: one that unpacks immediately, and a large one that packs, which loads when the first value is saved.
 */

import * as nodeZlib from 'node:zlib';
import { Decompress } from 'fzstd';
import { joinBytes, startsWithBytes } from '../../../base/bytes';
import { blockHeaderBytes, readBlockHeader, readFrameHeader } from '../../../base/zstdHeaders';
import { withTimeLimit } from '../search/textPattern';
import { unpackWhole } from './deflated';
import { type LayerFormat, LayerTooLargeError } from './layer';

interface NodeZstandard {
  readonly zstdCompressSync?: (bytes: Uint8Array) => Uint8Array;
  readonly zstdDecompressSync?: (bytes: Uint8Array, options: nodeZlib.ZlibOptions) => unknown;
}

const { zstdCompressSync, zstdDecompressSync } = nodeZlib as NodeZstandard;

const magic = Uint8Array.of(0x28, 0xb5, 0x2f, 0xfd);

export const zstandard: LayerFormat = {
  kind: 'zstandard',
  isCertain: true,
  mayHave: bytes => bytes[0] === magic[0] && startsWithBytes(bytes, magic),
  unpack: zstdDecompressSync ? (bytes, maxSize) => unpackWhole(zstdDecompressSync, bytes, maxSize) : unpackFrame,
  pack: content => zstdCompressSync?.(content) ?? packWithPackage(content),
};

/**
 * Milliseconds for contents of a megabyte or more, and for others. The package unpacks so much in that time, but a few
 * thousand blocks without content can keep it busy for minutes.
 */
const maxTime = { large: 1000, small: 50 } as const;
/**
 * As much as the highest ordinary compression level uses (`zstd -19`). The package copies this memory for each block.
 */
const maxWindow = 8 * 1024 * 1024;

/** Returns the content of a single frame. @throws {LayerTooLargeError} also if it takes too long. */
export function unpackFrame(bytes: Uint8Array, maxSize: number): Uint8Array | undefined {
  const { window, end } = readFrame(bytes);
  if (window > maxWindow) {
    throw new LayerTooLargeError();
  }
  if (end !== bytes.length) {
    return undefined;
  }
  const parts: Uint8Array[] = [];
  let size = 0;
  const unpacking = new Decompress(part => {
    size += part.length;
    if (size > maxSize) {
      throw new LayerTooLargeError();
    }
    parts.push(part.slice());
  });
  let content: Uint8Array | undefined;
  try {
    content = withTimeLimit(
      () => {
        unpacking.push(bytes, true);
        return joinBytes(parts);
      },
      maxSize < 1024 * 1024 ? maxTime.small : maxTime.large,
    );
  } catch (error) {
    if (error instanceof LayerTooLargeError) {
      throw error;
    }
    return undefined;
  }
  if (!content) {
    throw new LayerTooLargeError();
  }
  return content;
}

/** Returns how many bytes of memory a frame requires (RFC 8878, section 3.1.1.1), and where it ends. */
function readFrame(bytes: Uint8Array): { readonly window: number; readonly end: number } {
  const { window, length, hasChecksum } = readFrameHeader(bytes);
  let at = length;
  for (let isLast = false; !isLast && at < bytes.length; ) {
    const block = readBlockHeader(bytes, at);
    isLast = block.isLast;
    at += blockHeaderBytes + block.length;
  }
  return { window, end: at + (hasChecksum ? 4 : 0) };
}

/** Returns the content as a single compressed frame, also on Node.js 20. */
export async function packWithPackage(content: Uint8Array): Promise<Uint8Array> {
  const { Zstd } = await import('@hpcc-js/wasm-zstd');
  return (await Zstd.load()).compress(content);
}
