import assert from 'node:assert/strict';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { hasCode } from '#core/base/errors';
import type { CallOptions, KeyValue, RangeRequest } from '#core/base/keyValue';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { searchKeys } from '#core/keyspace/searchKeys';
import { walkValues } from '#core/keyspace/walkValues';
import { MemoryReader } from '#test/support/memoryReader';

const partSize = 3_000;

/** Streams as etcd 3.7 does, and breaks off where it is told to. */
class StreamingReader extends MemoryReader {
  streamed = 0;
  open = 0;

  constructor(
    keys: readonly string[],
    private readonly maxStreamed = Number.POSITIVE_INFINITY,
  ) {
    super(keys);
  }

  async *stream(request: RangeRequest, { signal }: CallOptions = {}): AsyncGenerator<readonly KeyValue[]> {
    this.open++;
    try {
      const keyValues = (await this.range(request)).keyValues.slice(0, this.maxStreamed);
      for (let from = 0; from < keyValues.length && !signal?.aborted; from += partSize) {
        const part = keyValues.slice(from, from + partSize);
        this.streamed += part.length;
        yield part;
      }
    } finally {
      this.open--;
    }
  }
}

const keys = Array.from({ length: 50_000 }, (_, index) => `/a/${String(index).padStart(6, '0')}`);

const walks: Readonly<Record<string, (reader: KeyspaceReader) => Promise<number>>> = {
  'values of all keys': async reader => {
    const found: string[] = [];
    for await (const { keyValues } of walkValues(reader, [emptyBytes])) {
      found.push(...keyValues.map(({ key }) => Buffer.from(key).toString()));
    }
    assert.deepEqual(found, keys);
    return found.length;
  },
  'a search for keys': async reader => {
    const found: string[] = [];
    for await (const { key } of searchKeys(reader, '/a/')) {
      found.push(Buffer.from(key).toString());
    }
    assert.deepEqual(found, keys);
    return found.length;
  },
};

describe('reading from a source that can stream', () => {
  for (const [name, walk] of Object.entries(walks)) {
    it(`reads each key once, also if the stream breaks off: ${name}`, async () => {
      for (const maxStreamed of [Number.POSITIVE_INFINITY, 0, 1, 20_000]) {
        const reader = new StreamingReader(keys, maxStreamed);
        await walk(reader);
        assert.equal(reader.open, 0);
        assert.equal(
          reader.streamed > 0.9 * keys.length,
          maxStreamed > keys.length,
          `${reader.streamed} of ${maxStreamed}`,
        );
      }
    });
  }

  it('closes the stream when the caller has found enough', async () => {
    const reader = new StreamingReader(keys);
    for await (const { walked } of walkValues(reader, [emptyBytes])) {
      if (walked > 10_000) {
        break;
      }
    }
    await new Promise(setImmediate);
    assert.equal(reader.open, 0);
    assert.ok(reader.streamed < 30_000);
  });

  it('refuses more keys than were counted', async () => {
    const reader = new StreamingReader(keys);
    // The first page, and four whole parts of the stream.
    const count = 64 + 4 * partSize;
    const range = reader.range.bind(reader);
    reader.range = async request => {
      const result = await range(request);
      return request.limit ? { ...result, count } : result;
    };
    await assert.rejects(walks['values of all keys']?.(reader) ?? Promise.resolve(), error =>
      hasCode(error, 'call.failed'),
    );
  });

  it('refuses keys that no store gives', async () => {
    const reader = new StreamingReader(keys);
    const [bad] = (await reader.range({ key: bytesFromText(keys[0] as string) })).keyValues;
    reader.stream = async function* () {
      yield [bad as KeyValue];
    };
    await assert.rejects(walks['values of all keys']?.(reader) ?? Promise.resolve(), error =>
      hasCode(error, 'call.failed'),
    );
  });
});
