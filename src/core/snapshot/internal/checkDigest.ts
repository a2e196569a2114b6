/** Checks the SHA-256 digest at the end of a snapshot. */

import type { Hash } from 'node:crypto';
import { createHash } from 'node:crypto';
import { EtcdscopeError } from '../../base/errors';
import { readDatabaseLayout } from '../databaseLayout';
import type { DigestState } from '../snapshotDigest';
import { digestBytes, hasDigest, sectorBytes, sizeWithoutDigest } from '../snapshotDigest';
import { readInto, readUpTo } from './pages/fileReads';

export interface DigestCheck {
  readonly digest: DigestState;
  /** Bytes that were appended to the file after it was saved or copied. */
  readonly extraBytes: number;
}

/** Bytes. Small enough to stay in a core's cache until it is hashed. */
const chunkBytes = 128 * 1024;

/**
 * Compares the digest after a database with the hash of its bytes; yields the progress from 0 to 1. The digest is at
 * the end of the file, or directly after the database if something was appended.
 * @throws EtcdscopeError `snapshot.changed`, `snapshot.unreadable`, and `snapshot.notDatabase` for a file that is not a
 * database.
 */
export function* checkDigest(file: number, fileSize: number): Generator<number, DigestCheck> {
  const rest = fileSize % sectorBytes;
  if (rest === 0) {
    return { digest: 'absent', extraBytes: 0 };
  }
  const { highWater, pageSize } = readDatabaseLayout(file, sizeWithoutDigest(fileSize));
  const databaseEnd = highWater * pageSize;
  const isFollowed = databaseEnd + digestBytes < fileSize;
  if (!isFollowed && !hasDigest(fileSize)) {
    return { digest: 'absent', extraBytes: databaseEnd < fileSize ? rest : 0 };
  }
  const size = isFollowed ? databaseEnd : sizeWithoutDigest(fileSize);
  const hash = createHash('sha256');
  yield* readIntoHash(hash, file, 0, size);
  if (
    hash
      .copy()
      .digest()
      .equals(readUpTo(file, size, digestBytes))
  ) {
    return { digest: 'right', extraBytes: fileSize - size - digestBytes };
  }
  if (!hasDigest(fileSize)) {
    return { digest: 'absent', extraBytes: rest };
  }
  if (isFollowed) {
    yield* readIntoHash(hash, file, size, sizeWithoutDigest(fileSize));
  }
  const isRight = hash.digest().equals(readUpTo(file, sizeWithoutDigest(fileSize), digestBytes));
  return { digest: isRight ? 'right' : 'wrong', extraBytes: 0 };
}

/** Adds a range of a file to a hash, and yields the progress from 0 to 1. */
export function* readIntoHash(hash: Hash, file: number, from: number, to: number): Generator<number, void> {
  const chunk = new Uint8Array(Math.min(chunkBytes, to - from));
  for (let at = from; at < to; at += chunkBytes) {
    const wanted = chunk.subarray(0, Math.min(chunkBytes, to - at));
    if (readInto(file, at, wanted) < wanted.length) {
      throw new EtcdscopeError('snapshot.changed', { reason: 'shorter' });
    }
    hash.update(wanted);
    yield at / to;
  }
}
