import assert from 'node:assert/strict';
import { Lexer } from 'yaml';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { type Collector, inspect } from '#core/inspection/inspect';
import { searchValues } from '#core/inspection/searchValues';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { walkValues } from '#core/keyspace/walkValues';
import { maxAtOnce } from '#core/values/textThread';
import { parseFieldQuery } from '#core/values/valueQuery';
import { withLoopTurns } from '#test/support/loopTurns';
import { MemoryReader } from '#test/support/memoryReader';

const values = 12;

function readerOf(value: string): MemoryReader {
  const reader = new MemoryReader();
  reader.put(...Array.from({ length: values }, (_, index) => [`/a/${index + 10}`, bytesFromText(value)] as const));
  return reader;
}

/** As a value does that takes long to decode. */
function work(): void {
  const end = performance.now() + 30;
  while (performance.now() < end);
}

const large = readerOf('x'.repeat(20_000));
const scanning: KeyspaceReader = {
  range: (request, options) => large.range(request, options),
  ranges: (requests, options) => large.ranges(requests, options),
  async *scan() {
    const { keyValues, revision, count } = await large.range({
      key: bytesFromText('/a/'),
      rangeEnd: bytesFromText('/b'),
    });
    yield { keyValues, revision, total: count };
  },
};

const walks: Readonly<Record<string, (onValue: () => void) => Promise<unknown>>> = {
  'a walk over values': async onValue => {
    for await (const { keyValues } of walkValues(large, [emptyBytes])) {
      keyValues.forEach(onValue);
    }
  },
  'an inspection': onValue => inspect(large, { collectors: [{ add: onValue }] }),
  'an inspection of a file': onValue => {
    const collector: Collector = { add: onValue, takesAnyOrder: true };
    return inspect(scanning, { collectors: [collector] });
  },
};

describe('the event loop', () => {
  for (const [name, walk] of Object.entries(walks)) {
    it(`runs between the values of one page: ${name}`, async () => {
      const turnOfValue: number[] = [];
      await withLoopTurns(turns =>
        walk(() => {
          turnOfValue.push(turns());
          work();
        }),
      );
      assert.equal(turnOfValue.length, values);
      assert.equal(new Set(turnOfValue).size, values, turnOfValue.join(' '));
    });
  }

  it('does not wait while long texts are searched for a field: a thread parses them', async () => {
    const { lex } = Lexer.prototype;
    let parsed = 0;
    Lexer.prototype.lex = function (this: Lexer, text, ...rest) {
      parsed += text.length;
      return lex.call(this, text, ...rest);
    };
    try {
      const query = parseFieldQuery('server.port = 5432');
      assert.ok(query);
      const found: number[] = [];
      for await (const { lines } of searchValues(readerOf(`server:\n${'  a: b\n'.repeat(800)}  port: 5432\n`), query)) {
        found.push(lines[0]?.line ?? 0);
      }
      assert.deepEqual(found, Array(values).fill(801));
      assert.ok(parsed <= maxAtOnce, `${parsed} characters`);
    } finally {
      Lexer.prototype.lex = lex;
    }
  });
});
