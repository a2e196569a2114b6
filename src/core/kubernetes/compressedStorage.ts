/** Recognizes objects that an API server has compressed (KEP-6264). */

import { bytesFromText, startsWithBytes } from '../base/bytes';

/**
 * The first bytes of such an object, inside any encryption. The protobuf envelope has its zero byte last: `k8s\0`. The
 * drafts differ in what follows, and no released API server can check a decoder, so nothing after it is interpreted
 * (kubernetes/enhancements, keps/sig-api-machinery/6264-storage-object-compression).
 */
export const compressedPrefix = bytesFromText('\0k8s');

/** Returns true if a plaintext value is an object that an API server has compressed. */
export function isCompressedObject(plaintext: Uint8Array): boolean {
  return startsWithBytes(plaintext, compressedPrefix);
}
