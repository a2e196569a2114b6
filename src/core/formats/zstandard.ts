import { joinBytes, startsWithBytes } from '../base/bytes';
import { withTimeLimit } from '../base/textPattern';
import { unpackFrame, zstandardMagic } from '../base/zstandard';
import { type LayerFormat, LayerTooLargeError } from './layer';

export const zstandard: LayerFormat = {
  kind: 'zstandard',
  isCertain: true,
  mayHave: bytes => bytes[0] === zstandardMagic[0] && startsWithBytes(bytes, zstandardMagic),
  unpack,
  // fzstd cannot pack. This package is large, so it loads when the first value is saved.
  pack: async content => (await (await import('@hpcc-js/wasm-zstd')).Zstd.load()).compress(content),
};

/**
 * Milliseconds for contents of a megabyte or more, and for others. fzstd unpacks so much in that time, but it copies
 * its window for each block, so a few thousand blocks without content can keep it busy for minutes.
 */
const maxTime = { large: 1000, small: 50 } as const;
/** A smaller window would also limit the size of a block. */
const minWindow = 128 * 1024;

/** @throws {LayerTooLargeError} also if it takes too long. */
function unpack(bytes: Uint8Array, maxSize: number): Uint8Array | undefined {
  const milliseconds = maxSize < 1024 * 1024 ? maxTime.small : maxTime.large;
  const result = withTimeLimit(() => ({ content: unpackOnlyFrame(bytes, maxSize) }), milliseconds);
  if (!result) {
    throw new LayerTooLargeError();
  }
  return result.content;
}

function unpackOnlyFrame(bytes: Uint8Array, maxSize: number): Uint8Array | undefined {
  const parts: Uint8Array[] = [];
  let size = 0;
  const maxWindow = 2 ** Math.ceil(Math.log2(Math.max(maxSize, minWindow)));
  const frame = unpackFrame({ maxWindow, stopsAtWindow: true }, content => {
    size += content.length;
    if (size > maxSize) {
      throw new LayerTooLargeError();
    }
    parts.push(content);
  });
  let at = zstandardMagic.length;
  let step = frame.next();
  while (!step.done && at + step.value <= bytes.length) {
    const start = at;
    at += step.value;
    step = frame.next(bytes.subarray(start, at));
  }
  if (step.value === 'tooLarge') {
    throw new LayerTooLargeError();
  }
  // Bytes after the end would be lost when the content is packed again.
  return step.value === 'complete' && at === bytes.length ? joinBytes(parts) : undefined;
}
