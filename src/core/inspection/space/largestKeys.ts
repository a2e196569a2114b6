export interface RankedKey {
  readonly key: Uint8Array;
  /** The size of key and value, in bytes. */
  readonly bytes: number;
  /** Writes since the key was created. */
  readonly writes: number;
  /** The last field manager of a Kubernetes object, if it is known. */
  readonly writer?: string;
}

/** Bytes. Hundreds of longer keys would not fit into memory, and no application has any. */
const maxKeyLength = 64 * 1024;

/** The keys with the highest numbers, highest first. */
export class Ranking {
  private entries: RankedKey[] = [];
  private lowest = 0;

  constructor(
    private readonly maxEntries: number,
    private readonly rank: (numbers: Pick<RankedKey, 'bytes' | 'writes'>) => number,
  ) {}

  add(entry: RankedKey): void {
    const { key, bytes, writes } = entry;
    if (this.rank(entry) <= this.lowest || key.length > maxKeyLength) {
      return;
    }
    // The key shares the memory of its page.
    this.entries.push({ key: key.slice(), bytes, writes });
    if (this.entries.length >= 2 * this.maxEntries) {
      this.entries = [...this.result()];
      this.lowest = this.rank(this.entries.at(-1) ?? { bytes: 0, writes: 0 });
    }
  }

  result(): readonly RankedKey[] {
    return this.entries.toSorted((a, b) => this.rank(b) - this.rank(a)).slice(0, this.maxEntries);
  }
}
