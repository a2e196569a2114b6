import { createHash } from 'node:crypto';
import { concatBytes, equalBytes, hexFromBytes } from '../base/bytes';
import { digestBytes } from '../snapshot';

/** Checks a stream whose last 32 bytes are the SHA-256 digest of all bytes before them, wherever the stream is divided. */
export class SnapshotDigest {
  private readonly hash = createHash('sha256');
  /** The last bytes so far, which can be the digest. */
  private end = new Uint8Array(0);

  update(bytes: Uint8Array): void {
    if (bytes.length >= digestBytes) {
      this.hash.update(this.end);
      this.hash.update(bytes.subarray(0, -digestBytes));
      this.end = bytes.slice(-digestBytes);
    } else {
      const end = concatBytes(this.end, bytes);
      this.hash.update(end.subarray(0, -digestBytes));
      this.end = end.slice(-digestBytes);
    }
  }

  /** Returns the digest in hexadecimal digits; undefined if it is missing or wrong. */
  finish(): string | undefined {
    return equalBytes(this.hash.digest(), this.end) ? hexFromBytes(this.end) : undefined;
  }
}
