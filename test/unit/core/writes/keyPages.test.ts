import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import type { KeyValue } from '#core/base/keyValue';
import { joinPages } from '#core/writes/keyPages';

/** Returns the lengths of the joined pages, after checking that they have each key once, in the same order. */
async function joinedLengths(pageLengths: readonly number[], valueBytes: number): Promise<readonly number[]> {
  const value = new Uint8Array(valueBytes);
  const pages = pageLengths.map((length, page) =>
    Array.from({ length }, (_, index) => ({ key: bytesFromText(`${page}/${index}`), value }) as KeyValue),
  );
  async function* read() {
    yield* pages;
  }
  const joined = [];
  for await (const page of joinPages(read())) {
    joined.push(page);
  }
  assert.deepEqual(joined.flat(), pages.flat());
  return joined.map(page => page.length);
}

describe('the joined pages of a change', () => {
  it('have thousands of small values', async () => {
    assert.deepEqual(await joinedLengths([0, 64, 256, ...Array(10).fill(1000)], 10), [8320, 2000]);
  });

  it('have no more large values than the pages that were read', async () => {
    assert.deepEqual(await joinedLengths([0, 2, 2, 1], 600_000), [2, 2, 1]);
  });

  it('are none if there is no key', async () => {
    assert.deepEqual(await joinedLengths([0], 10), []);
  });
});
