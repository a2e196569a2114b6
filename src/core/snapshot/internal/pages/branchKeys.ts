import { crc32cOf } from '../../../base/checksums';
import { elementBytes, type Page, pageHeaderBytes } from './boltPage';
import { readUint64 } from './fileReads';

/**
 * The key under which each page is listed in its branch. bbolt searches by these keys, and keeps each equal to the
 * first key of its page (etcd-io/bbolt, node.go, `spill`). A walk from leaf to leaf never reads them.
 */
export class BranchKeys {
  /** For each page a checksum of that key; 0 if no branch has listed it. */
  private readonly checksums: Int32Array;

  constructor(pageCount: number) {
    this.checksums = new Int32Array(pageCount);
  }

  /**
   * Returns false if a page does not begin with the key that its branch has. Call it for a branch before the pages
   * below it.
   */
  check(page: Page): boolean {
    const expected = this.checksums[page.id];
    if (!page.isLeaf) {
      this.noteChildren(page);
    }
    return expected === 0 || (page.count > 0 && expected === checksumKey(page, 0));
  }

  private noteChildren(branch: Page): void {
    for (let index = 0; index < branch.count; index++) {
      const child = readUint64(branch.bytes, branch.start + pageHeaderBytes + index * elementBytes + 8);
      if (child < this.checksums.length) {
        this.checksums[child] = checksumKey(branch, index);
      }
    }
  }
}

/** Bytes. bbolt refuses longer keys (`MaxKeySize`). */
const maxKeyBytes = 32_768;
/** Bytes. The keys of etcd differ within these, and a hostile branch can list the same long key many times. */
const maxSummedBytes = 64;
/** Even, unlike the checksum of a valid key. */
const invalidKey = 2;

function checksumKey({ view, start, end, isLeaf }: Page, index: number): number {
  const element = start + pageHeaderBytes + index * elementBytes;
  const fields = isLeaf ? element + 4 : element;
  const keyStart = element + view.getUint32(fields, true);
  const length = view.getUint32(fields + 4, true);
  if (length > maxKeyBytes || keyStart + length > end) {
    return invalidKey;
  }
  return crc32cOf(length, view, keyStart, keyStart + Math.min(length, maxSummedBytes)) | 1;
}
