/** The SHA-256 digest at the end of a snapshot. */

/** The length in bytes of the SHA-256 digest that the server sends after a snapshot. */
export const digestBytes = 32;

/**
 * `absent` for a copy from a data directory, which can be restored only without the integrity check; `wrong` for a file
 * that was changed or truncated after it was saved.
 */
export type DigestState = 'right' | 'wrong' | 'absent';

/**
 * Databases consist of whole sectors, so a remainder of 32 bytes is a digest (etcd-io/etcd, etcdutl/snapshot,
 * hasChecksum).
 */
export const sectorBytes = 512;

export function hasDigest(fileSize: number): boolean {
  return fileSize % sectorBytes === digestBytes;
}

/** Returns the size of the database in a file, in bytes. */
export function sizeWithoutDigest(fileSize: number): number {
  return hasDigest(fileSize) ? fileSize - digestBytes : fileSize;
}
