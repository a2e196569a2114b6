import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { EtcdscopeError, hasCode } from '#core/base/errors';
import { Pace } from '#core/keyspace/internal/pace';
import { PageSize } from '#core/keyspace/internal/pageSize';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { listLevel } from '#core/keyspace/listLevel';
import { walkKeys } from '#core/keyspace/walkKeys';
import { type WalkValuesOptions, walkValues } from '#core/keyspace/walkValues';
import { type KeyChange, MemoryReader } from '#test/support/memoryReader';
import { seededRandom } from '#test/support/seededRandom';

async function walk(reader: KeyspaceReader, prefixes: readonly string[], options: WalkValuesOptions = {}) {
  const keys: string[] = [];
  const totals: number[] = [];
  let moves = 0;
  let revision = 0n;
  for await (const page of walkValues(reader, prefixes.map(bytesFromText), options)) {
    keys.push(...page.keyValues.map(({ key }) => textFromBytes(key) ?? ''));
    totals.push(page.total);
    ({ moves, revision } = page);
    assert.equal(page.walked, keys.length);
  }
  return { keys, totals, moves, revision };
}

function manyKeys(count: number, seed = 1): readonly string[] {
  const random = seededRandom(seed);
  const keys = Array.from({ length: count }, () => `/registry/secrets/n${random.below(9)}/${random.below(1e9)}`);
  return [...new Set(keys)].sort();
}

function readerOf(keys: readonly string[], size = 10): MemoryReader {
  const reader = new MemoryReader();
  reader.put(...keys.map((key): KeyChange => [key, new Uint8Array(size)]));
  return reader;
}

describe('walking over values', () => {
  it('gives each key once and in order, whatever the prefixes', async () => {
    const keys = manyKeys(5000);
    const reader = readerOf([...keys, 'a', 'b/1', 'b/2', 'bc']);
    assert.deepEqual((await walk(reader, ['/registry/secrets/'])).keys, keys);
    assert.deepEqual((await walk(reader, [''])).keys, [...keys, 'a', 'b/1', 'b/2', 'bc']);
    assert.deepEqual((await walk(reader, ['b/', 'b', '/registry/', 'b/1', 'b/'])).keys, [...keys, 'b/1', 'b/2', 'bc']);
    assert.deepEqual((await walk(reader, ['nothing'])).keys, []);
    assert.deepEqual((await walk(reader, [])).keys, []);
  });

  it('leaves out prefixes', async () => {
    const reader = readerOf(['a', 'b', 'b/1', 'b/2', 'b0', 'c']);
    const keysExcept = async (prefixes: readonly string[], ...except: readonly string[]) =>
      (await walk(reader, prefixes, { except: except.map(bytesFromText) })).keys.join(' ');
    assert.equal(await keysExcept([''], 'b/'), 'a b b0 c');
    assert.equal(await keysExcept([''], 'a'), 'b b/1 b/2 b0 c');
    assert.equal(await keysExcept(['b'], 'c'), 'b b/1 b/2 b0');
    assert.equal(await keysExcept(['b/1', 'c'], 'b'), 'c');
    assert.equal(await keysExcept([''], ''), '');
    assert.equal(await keysExcept([''], 'c', 'b/'), 'a b b0');
  });

  it('has the server count little more than it reads', async function () {
    this.timeout(30_000);
    const keys = manyKeys(40_000);
    const reader = readerOf(keys, 2500);
    const { keys: walked } = await walk(reader, ['/registry/secrets/']);
    assert.equal(walked.length, keys.length);
    // In pages over the whole range, which hold some 800 of them, it would be some 40 times as many.
    assert.ok(reader.work.keysWalked < 5 * keys.length, String(reader.work.keysWalked / keys.length));
    assert.ok(reader.work.calls < 250, String(reader.work.calls));
    assert.equal(reader.work.valuesReturned, keys.length);
  });

  it('has the server count a long range once on each level of its keys, and not for a page as well', async () => {
    const keyOf = (index: number) => `/registry/resource-${index % 3}/team-${index % 5}/object-${index}`;
    const reader = new MemoryReader(Array.from({ length: 90_000 }, (_, index) => keyOf(index)));
    const { keys } = await walk(reader, ['/registry/']);
    assert.equal(new Set(keys).size, 90_000);
    assert.ok(reader.work.keysWalked < 7.5 * keys.length, String(reader.work.keysWalked / keys.length));
  });

  it('has several requests under way to a distant source, and gives the same keys', async () => {
    const keys = Array.from({ length: 30_000 }, (_, index) => `/app/${index % 7}/${index}`);
    const reader = new MemoryReader(keys);
    let running = 0;
    let most = 0;
    reader.beforeCall = async () => {
      most = Math.max(most, ++running);
      await sleep(30);
      running--;
    };
    assert.deepEqual((await walk(reader, [''])).keys, keys.toSorted());
    assert.ok(most > 2 && most <= 16, String(most));
    assert.ok(reader.work.calls < 70, String(reader.work.calls));
  }).timeout(30_000);

  it('holds at most 32 MiB and two pages for a slow caller, however often a range is cut @slow', async () => {
    for (const [keysEach, valueBytes] of [
      [300, 4096],
      [2, 1024 * 1024],
    ] as const) {
      const value = new Uint8Array(valueBytes);
      const names = ['a', 'n'].flatMap(letter => [...'0123'].map(digit => letter + digit));
      const reader = new MemoryReader();
      for (let depth = 0; depth < 12; depth++) {
        for (const name of names) {
          const prefix = 'm'.repeat(depth) + name;
          reader.put(...Array.from({ length: keysEach }, (_, index) => [prefix + index, value] as const));
        }
      }
      reader.beforeCall = () => sleep(90);
      let most = 0;
      for await (const { walked } of walkValues(reader, [new Uint8Array(0)], { wholePages: true })) {
        await sleep(40);
        // The first page has 64 keys, whatever their size.
        most = Math.max(most, walked > 64 ? ((reader.work.valuesReturned - walked) * valueBytes) / 2 ** 20 : 0);
      }
      assert.ok(most > 4 && most <= 36, `${most} MiB`);
    }
  }).timeout(60_000);

  it('asks a narrow link for no more than it carries in some seconds, and a near source for two pages', () => {
    const mebibytesAfter = (roundTrip: number, millisecondsOfPage: number) => {
      const pace = new Pace();
      pace.learn(0, 0, roundTrip);
      for (let page = 1; page < 50; page++) {
        pace.learn(2 ** 21, page * millisecondsOfPage, (page + 1) * millisecondsOfPage + roundTrip);
      }
      return Math.round(pace.bytes / 2 ** 20);
    };
    assert.deepEqual([mebibytesAfter(80, 20), mebibytesAfter(80, 4000), mebibytesAfter(1, 20)], [32, 3, 4]);
  });

  it('reads at one revision, and goes on behind the last key where that is gone', async () => {
    const keys = manyKeys(3000);
    const reader = readerOf(keys, 20_000);
    let compactions = 0;
    reader.beforeCall = calls => {
      if (calls % 4 === 0 && compactions < 5) {
        compactions++;
        reader.compact(reader.put([`zz${calls}`]));
      }
    };
    const walked = await walk(reader, ['/registry/']);
    assert.deepEqual(walked.keys, keys);
    assert.equal(walked.moves, 5);
    assert.ok(walked.totals.every(total => total === keys.length));
  });

  it('keeps to an asked revision, or fails', async () => {
    const reader = readerOf(['/a/1', '/a/2']);
    const revision = reader.put(['/a/3']);
    reader.delete('/a/1');
    assert.deepEqual((await walk(reader, ['/a/'], { revision })).keys, ['/a/1', '/a/2', '/a/3']);
    reader.compact(revision + 1n);
    await assert.rejects(walk(reader, ['/a/'], { revision }), error => hasCode(error, 'revision.compacted'));
  });

  it('gives up where every revision is gone before a page came', async () => {
    const reader = readerOf(manyKeys(10));
    reader.beforeCall = () => reader.compact(reader.put(['zz']) + 1n);
    await assert.rejects(walk(reader, ['/registry/'], {}), error =>
      hasCode(error, 'revision.compacted', 'revision.future'),
    );
  });

  it('asks for less where an answer is too large to receive', async () => {
    const keys = manyKeys(500);
    const plain = readerOf(keys);
    let refused = 0;
    const reader: KeyspaceReader = {
      ranges: (requests, options) => plain.ranges(requests, options),
      range: async (request, options) => {
        if ((request.limit ?? 0) > 5) {
          refused++;
          throw new EtcdscopeError('message.tooLarge', { limit: 5 });
        }
        return plain.range(request, options);
      },
    };
    assert.deepEqual((await walk(reader, ['/registry/'])).keys, keys);
    assert.ok(refused > 0);
    const never: KeyspaceReader = { ...reader, range: () => Promise.reject(new EtcdscopeError('message.tooLarge')) };
    await assert.rejects(walk(never, ['/registry/']), error => hasCode(error, 'message.tooLarge'));
  });

  it('refuses answers that no store gives', async () => {
    const plain = readerOf(manyKeys(300));
    const wrong = (change: (keys: readonly unknown[]) => readonly unknown[]): KeyspaceReader => ({
      ranges: (requests, options) => plain.ranges(requests, options),
      range: async (request, options) => {
        const result = await plain.range(request, options);
        return { ...result, keyValues: change(result.keyValues) as typeof result.keyValues };
      },
    });
    for (const change of [
      (keys: readonly unknown[]) => keys.toReversed(),
      () => [],
      (keys: readonly unknown[]) => [...keys, ...keys],
    ]) {
      await assert.rejects(walk(wrong(change), ['/registry/']), error => hasCode(error, 'call.failed'));
    }
  });

  it('refuses a count that is too low, instead of ending before the last key', async () => {
    const plain = readerOf(manyKeys(3000));
    const reader: KeyspaceReader = {
      ranges: (requests, options) => Promise.all(requests.map(request => reader.range(request, options))),
      range: async (request, options) => {
        const result = await plain.range(request, options);
        return result.more ? { ...result, count: result.keyValues.length } : result;
      },
    };
    const walks = [
      () => walk(reader, ['/registry/']),
      async () => {
        for await (const _ of walkKeys(reader, bytesFromText('/registry/')));
      },
      () => listLevel(reader, bytesFromText('/registry/secrets/')),
    ];
    for (const each of walks) {
      await assert.rejects(each(), error => hasCode(error, 'call.failed'));
    }
  });

  it('has a failure only where it is waited for', async () => {
    const reader = readerOf(manyKeys(2000));
    const pages = walkValues(reader, [bytesFromText('/registry/')]);
    await pages.next();
    reader.beforeCall = () => {
      throw new EtcdscopeError('connection.lost');
    };
    await pages.next().catch(() => undefined);
    // Node would end the process for a rejection that nobody sees.
    await new Promise(resolve => setImmediate(resolve));
    await pages.return();
  });
});

describe('the size of a page', () => {
  it('aims at 2 MiB, and grows step by step', () => {
    const size = new PageSize();
    assert.equal(size.limit, 64);
    size.learn(64, 64 * 100);
    assert.equal(size.limit, 256);
    size.learn(256, 256 * 100);
    assert.equal(size.limit, 1000);
    size.learn(1000, 1000 * 1024 * 1024);
    assert.equal(size.limit, 2);
    assert.equal(size.shrink(), true);
    assert.equal(size.shrink(), false);
  });
});
