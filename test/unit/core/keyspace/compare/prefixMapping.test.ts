import assert from 'node:assert/strict';
import { bytesFromText, compareBytes, hexFromBytes, textFromBytes } from '#core/base/bytes';
import { endOfKeyspace, isInRange, type KeyRange, prefixRange } from '#core/base/keyRange';
import { compareKeyspaces } from '#core/keyspace/compareKeyspaces';
import { mappedKey, mappedReader, mappedSpans, reversedMapping } from '#core/keyspace/prefixMapping';
import { walkValues } from '#core/keyspace/walkValues';
import { MemoryReader } from '#test/support/memoryReader';
import { seededRandom } from '#test/support/seededRandom';

const bytes = bytesFromText;
const mapping = (from: string, to: string) => ({ from: bytes(from), to: bytes(to) });
const names = (keys: readonly { readonly key: Uint8Array }[]) => keys.map(({ key }) => textFromBytes(key));

describe('a mapping between two prefixes', () => {
  it('pairs keys by what follows the prefix, in both directions', () => {
    const environment = mapping('/shop/staging/', '/shop/');
    const there = mappedKey(bytes('/shop/staging/web/theme'), environment);
    assert.equal(there && textFromBytes(there), '/shop/web/theme');
    const back = there && mappedKey(there, reversedMapping(environment));
    assert.equal(back && textFromBytes(back), '/shop/staging/web/theme');
    assert.equal(mappedKey(bytes('/shop/qa/web'), environment), undefined);
    assert.equal(mappedKey(bytes('/a/'), mapping('/a/', '')), undefined);
  });

  const keys = ['/a/', '/a/1', '/a/2/x', '/a/3', '/a0', '/b/1', 'z'];
  for (const [from, to, expected] of [
    ['/a/', '/long/prefix/', ['/long/prefix/', '/long/prefix/1', '/long/prefix/2/x', '/long/prefix/3']],
    ['/a/', '', ['1', '2/x', '3']],
    ['', '/copy', keys.map(key => `/copy${key}`)],
    ['/a/', '\u{ff}', ['\u{ff}', '\u{ff}1', '\u{ff}2/x', '\u{ff}3']],
    ['/none/', '/a/', []],
  ] as const) {
    it(`reads '${from}' as '${to}', in pages and one by one`, async () => {
      const reader = mappedReader(new MemoryReader(keys), mapping(from, to));
      const walked: (string | undefined)[] = [];
      for await (const { keyValues } of walkValues(reader, [bytes(to)])) {
        walked.push(...names(keyValues));
      }
      assert.deepEqual(walked, expected);
      const { count, keyValues } = await reader.range({ ...prefixRange(bytes(to)), limit: 1 });
      assert.deepEqual([count, names(keyValues)], [expected.length, expected.slice(0, 1)]);
      for (const key of expected) {
        assert.deepEqual(names((await reader.range({ key: bytes(key) })).keyValues), [key]);
      }
    });
  }

  it('shows nothing outside of the prefix', async () => {
    const reader = mappedReader(new MemoryReader(keys), mapping('/a/', '/x/'));
    const [one, all] = await reader.ranges([{ key: bytes('/b/1') }, prefixRange(bytes(''))]);
    assert.deepEqual([one?.count, one?.keyValues], [0, []]);
    assert.equal(all?.count, 4);
  });

  it('shows exactly the pairs in any range, whatever bytes the prefixes have', async () => {
    const random = seededRandom(5);
    const word = (least: number, max: number) =>
      Uint8Array.from(
        { length: least + random.below(max - least + 1) },
        () => [0, 0x2f, 0x61, 0xff][random.below(4)] ?? 0,
      );
    for (let trial = 0; trial < 10_000; trial++) {
      const source = new MemoryReader(Array.from({ length: 12 }, () => word(1, 4)));
      const pairs = { from: word(0, 3), to: word(0, 3) };
      const reader = mappedReader(source, pairs);
      const all = (await source.range(prefixRange(bytes('')))).keyValues.flatMap(
        ({ key }) => mappedKey(key, pairs) ?? [],
      );
      const [key = word(1, 4), end] = [word(1, 4), word(1, 4)].sort(compareBytes);
      const range = [{ key }, prefixRange(word(0, 3)), { key, rangeEnd: endOfKeyspace }, { key, rangeEnd: end ?? key }][
        random.below(4)
      ] as KeyRange;
      const expected = all.filter(each => isInRange(each, range)).map(hexFromBytes);
      const { keyValues, count } = await reader.range(range);
      assert.deepEqual([keyValues.map(each => hexFromBytes(each.key)), count], [expected, expected.length]);
      const [readable] = mappedSpans([prefixRange(word(1, 3))], pairs);
      assert.ok(!readable || isInRange(readable.key, prefixRange(pairs.to)));
    }
  });

  it('compares two prefixes of one keyspace', async () => {
    const reader = new MemoryReader();
    // Written together, so that only the values differ.
    reader.put(['/staging/host', bytes('db.staging')], ['/staging/same', bytes('1')], ['/staging/new', bytes('1')]);
    reader.put(['/qa/host', bytes('db.qa')], ['/qa/same', bytes('1')], ['/qa/old', bytes('1')]);
    const left = mappedReader(reader, mapping('/staging/', '/qa/'));
    const found: string[] = [];
    for await (const { kind, key } of compareKeyspaces(left, reader, { prefix: bytes('/qa/'), everyValue: true })) {
      found.push(`${kind} ${textFromBytes(key)}`);
    }
    assert.deepEqual(found, ['changed /qa/host', 'deleted /qa/new', 'created /qa/old']);
  });
});
