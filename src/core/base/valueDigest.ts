import { createHash } from 'node:crypto';

/** Returns what identifies a value that is not kept. */
export function digestOf(value: Uint8Array | string): string {
  return createHash('sha256').update(value).digest('base64');
}
