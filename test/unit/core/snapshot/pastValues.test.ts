import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import { temporaryFile } from '#test/support/temporaryFolder';
import { claimPages, writeDatabase } from './databaseWriter';
import { etcdContent } from './storedHistory';

const pageBytes = 4096;
const headerBytes = 16;
const maxElements = 0xffff;

describe('values that a snapshot file still has', () => {
  /** Took hours when each page was read with all that it claims. */
  it('are counted in time, whatever free pages claim', async function () {
    this.timeout(30_000);
    const value = bytesFromText('plaintext');
    const put = { value, create: 2n, version: 1n, lease: 0n };
    const small = writeDatabase(etcdContent([{ main: 2n, sub: 0n, key: '/a/b', put }]), { pageSize: pageBytes });
    const pages = 1900;
    const file = claimPages(Buffer.concat([small, Buffer.alloc(pages * pageBytes - small.length)]), pages);
    for (let id = small.length / pageBytes; id < pages; id++) {
      const start = id * pageBytes;
      // Elements without end, each with a small value at the very end of the file.
      for (let at = start + headerBytes; at < start + pageBytes; at += headerBytes) {
        file.writeUInt32LE(Math.max(0, file.length - 20 - at), at + 4);
        file.writeUInt32LE(17, at + 8);
      }
      file.writeBigUInt64LE(BigInt(id), start);
      file.writeUInt16LE(2, start + 8);
      file.writeUInt16LE(maxElements, start + 10);
      file.writeUInt32LE(pages - id - 1, start + 12);
    }
    const store = await openSnapshot(temporaryFile(file));
    try {
      const { stored, fragments = 0 } = await store.countPastValues({
        prefixes: [bytesFromText('/a/')],
        revision: store.revision,
      });
      assert.deepEqual(stored, [1]);
      assert.ok(fragments > 0, 'what cannot be read is reported');
      assert.deepEqual((await store.remnants(bytesFromText(''))).deletions, []);
    } finally {
      await store.close();
    }
  });

  it('are not kept if their keys are as long as the file', async () => {
    const put = { value: bytesFromText('a'), create: 2n, version: 1n, lease: 0n };
    const small = writeDatabase(etcdContent([{ main: 2n, sub: 0n, key: '/a/b', put }]), { pageSize: pageBytes });
    const pagesOfKey = 6000;
    const former = ['a', 'b', 'c'].map((name, index) => {
      const page = Buffer.alloc(pagesOfKey * pageBytes, name);
      const keyLength = page.length - 2 * headerBytes - 17 - 5 - 2;
      page.writeBigUInt64LE(BigInt(small.length / pageBytes + index * pagesOfKey), 0);
      page.writeUInt16LE(2, 8);
      page.writeUInt16LE(1, 10);
      page.writeUInt32LE(pagesOfKey - 1, 12);
      // One element: its flags, its position, and the sizes of the revision and of the record.
      for (const [field, number] of [0, headerBytes, 17, page.length - 2 * headerBytes - 17].entries()) {
        page.writeUInt32LE(number, headerBytes + field * 4);
      }
      page.write('00000000000000035f0000000000000000', 2 * headerBytes, 'hex');
      let at = 2 * headerBytes + 17;
      page[at++] = 0x0a;
      for (let rest = keyLength, byte = 0; byte < 4; byte++, rest = Math.floor(rest / 128)) {
        page[at++] = (rest % 128) + (byte < 3 ? 128 : 0);
      }
      page.set([0x18, 3], page.length - 2);
      return page;
    });
    const pages = small.length / pageBytes + former.length * pagesOfKey;
    const store = await openSnapshot(temporaryFile(claimPages(Buffer.concat([small, ...former]), pages)));
    try {
      const { deletions, isComplete } = await store.remnants(bytesFromText(''));
      assert.deepEqual([deletions.length, isComplete], [2, false]);
    } finally {
      await store.close();
    }
  });
});
