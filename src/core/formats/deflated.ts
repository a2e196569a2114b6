import { deflateSync, gunzipSync, gzipSync, inflateSync, type ZlibOptions } from 'node:zlib';
import { type LayerFormat, LayerTooLargeError } from './layer';

/** RFC 1952, section 2.3: the magic number and the only compression method. */
export const gzip: LayerFormat = {
  kind: 'gzip',
  isCertain: true,
  mayHave: bytes => bytes[0] === 0x1f && bytes[1] === 0x8b && bytes[2] === 8,
  unpack: (bytes, maxSize) => unpackWhole(gunzipSync, bytes, maxSize),
  pack: content => gzipSync(content),
};

/**
 * RFC 1950, section 2.2: the compression method, and a check of the first two bytes. A checksum follows the content.
 */
export const zlib: LayerFormat = {
  kind: 'zlib',
  isCertain: true,
  mayHave: bytes => ((bytes[0] ?? 0) & 0x8f) === 8 && ((bytes[0] ?? 0) * 256 + (bytes[1] ?? 0)) % 31 === 0,
  unpack: (bytes, maxSize) => unpackWhole(inflateSync, bytes, maxSize),
  pack: content => deflateSync(content),
};

/** What Node.js returns with the option `info`, which its types do not include. */
interface UnpackedWithInfo {
  readonly buffer: Uint8Array;
  readonly engine: { readonly bytesWritten: number };
}

/** Unpacks with a function of Node.js, see {@link LayerFormat.unpack}. */
export function unpackWhole(
  unpack: (bytes: Uint8Array, options: ZlibOptions) => unknown,
  bytes: Uint8Array,
  maxSize: number,
): Uint8Array | undefined {
  try {
    const { buffer, engine } = unpack(bytes, { info: true, maxOutputLength: maxSize }) as UnpackedWithInfo;
    // Bytes after the end would be lost when the content is packed again.
    return engine.bytesWritten === bytes.length ? buffer : undefined;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE') {
      throw new LayerTooLargeError();
    }
    return undefined;
  }
}
