import type { Span } from './loggedRequest';
import type { KeyBytes } from './replayedKeys';

/** More Events than any cluster keeps. Beyond that, a lease can be taken for one without keys. */
const maxKeys = 2 ** 21;

/** The lease of each key that has one. The end of a lease takes a revision only if it has keys. */
export class LeasedKeys {
  private readonly leases = new Map<string, bigint>();
  private readonly counts = new Map<bigint, number>();

  /** @param lease 0n for a key without a lease, and for a deletion. */
  write({ bytes }: KeyBytes, { start, end }: Span, lease: bigint): void {
    const key = Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start).toString('latin1');
    const before = this.leases.get(key);
    if (before !== undefined) {
      this.leases.delete(key);
      this.counts.set(before, (this.counts.get(before) ?? 1) - 1);
    }
    if (lease !== 0n && this.leases.size < maxKeys) {
      this.leases.set(key, lease);
      this.counts.set(lease, (this.counts.get(lease) ?? 0) + 1);
    }
  }

  /** Returns true if the lease had keys. */
  revoke(lease: bigint): boolean {
    const count = this.counts.get(lease) ?? 0;
    this.counts.delete(lease);
    return count > 0;
  }
}
