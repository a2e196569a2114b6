import assert from 'node:assert/strict';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { EtcdscopeError } from '#core/base/errors';
import { endOfKeyspace, isInRange, type KeyRange, prefixRange, reachesRangeEnd } from '#core/base/keyRange';
import type { RangeRequest } from '#core/base/keyValue';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { limitedReader } from '#core/keyspace/limitedReader';
import { listLevel } from '#core/keyspace/listLevel';
import { type Span, unitedSpans } from '#core/keyspace/spans';
import { walkKeys } from '#core/keyspace/walkKeys';
import { MemoryReader } from '#test/support/memoryReader';

const bytes = bytesFromText;
const span = (key: string, rangeEnd: string): Span => ({ key: bytes(key), rangeEnd: bytes(rangeEnd) });
const spanTexts = (spans: readonly Span[]) => spans.map(({ key, rangeEnd }) => `${keyText(key)} ${keyText(rangeEnd)}`);

/** Refuses a range that is not within one of the parts, as etcd does. */
function refusing(source: MemoryReader, parts: readonly Span[]): KeyspaceReader {
  const check = (requests: readonly RangeRequest[]) => {
    for (const { key, rangeEnd } of requests) {
      if (!parts.some(part => isInRange(key, part) && (!rangeEnd || reachesRangeEnd(part.rangeEnd, rangeEnd)))) {
        throw new EtcdscopeError('auth.permissionDenied');
      }
    }
  };
  return {
    range: async (request, options) => {
      check([request]);
      return source.range(request, options);
    },
    ranges: async (requests, options) => {
      check(requests);
      return source.ranges(requests, options);
    },
  };
}

async function levelText(reader: KeyspaceReader, prefix: Uint8Array, limit: number): Promise<readonly string[]> {
  const texts: string[] = [];
  for (let page = await listLevel(reader, prefix, { limit }); ; ) {
    texts.push(...page.children.map(({ key, count }) => `${keyText(key)} ${count}`));
    if (!page.next) {
      return texts;
    }
    page = await listLevel(reader, prefix, { limit, next: page.next });
  }
}

async function walkedText(reader: KeyspaceReader): Promise<readonly string[]> {
  const texts: string[] = [];
  for await (const { keys } of walkKeys(reader, emptyBytes)) {
    texts.push(...keys.map(keyText));
  }
  return texts;
}

describe('limitedReader', () => {
  const names = Array.from({ length: 3000 }, (_, index) => `/d${index % 7}/e${index % 31}/${index}`);
  const cases: Readonly<Record<string, readonly Span[]>> = {
    'a prefix': unitedSpans([prefixRange(bytes('/d3/'))]),
    'a prefix that ends within a name': unitedSpans([prefixRange(bytes('/d3/e1'))]),
    'ranges that are no prefixes': [span('/d1/e3', '/d2/e2'), span('/d4/e20/1', '/d4/e20/9')],
    'single keys': unitedSpans(names.slice(0, 200).map(name => ({ key: bytes(name) }))),
    'an open end': [{ key: bytes('/d5/e9'), rangeEnd: endOfKeyspace }],
    'a part without keys': [span('/a', '/b')],
  };
  for (const [name, parts] of Object.entries(cases)) {
    it(`lists and walks ${name} as a keyspace without any other keys`, async () => {
      const permitted = new MemoryReader(names.filter(key => parts.some(part => isInRange(bytes(key), part))));
      const limited = limitedReader(refusing(new MemoryReader(names), parts), parts);
      for (const prefix of ['', '/', '/d1/', '/d3/', '/d4/e20/']) {
        for (const limit of [2, 500]) {
          assert.deepEqual(
            await levelText(limited, bytes(prefix), limit),
            await levelText(permitted, bytes(prefix), limit),
            `${prefix} by ${limit}`,
          );
        }
      }
      assert.deepEqual(await walkedText(limited), await walkedText(permitted));
    });
  }

  it('reads all parts at one revision', async () => {
    const source = new MemoryReader(['a', 'b', 'c']);
    const parts = [span('a', 'b'), span('c', 'd')];
    source.beforeCall = calls => calls === 2 && source.delete('c');
    const { keyValues, count } = await limitedReader(source, parts).range({ key: bytes('a'), rangeEnd: bytes('z') });
    assert.deepEqual([keyValues.map(({ key }) => keyText(key)), count], [['a', 'c'], 2]);
  });
});

describe('unitedSpans', () => {
  it('joins what overlaps or touches, in key order', () => {
    const key = (text: string): KeyRange => ({ key: bytes(text) });
    assert.deepEqual(spanTexts(unitedSpans([span('m', 'p'), span('a', 'c'), span('b', 'd'), span('d', 'e')])), [
      'a e',
      'm p',
    ]);
    assert.deepEqual(spanTexts(unitedSpans([span('a', 'z'), span('b', 'c'), key('d')])), ['a z']);
    assert.deepEqual(spanTexts(unitedSpans([{ key: bytes('b'), rangeEnd: endOfKeyspace }, span('a', 'c'), key('x')])), [
      'a \\x00',
    ]);
    assert.deepEqual(spanTexts(unitedSpans([key('b'), key('a'), key('a')])), ['a a\\x00', 'b b\\x00']);
  });
});
