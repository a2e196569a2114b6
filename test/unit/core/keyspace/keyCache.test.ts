import assert from 'node:assert/strict';
import { keyQuery } from '#capabilities/search/shared/keyQuery';
import { maxRankedKeys, RankedKeys } from '#capabilities/search/shared/rankedKeys';
import { bytesFromText, compareBytes, concatBytes, emptyBytes, hexFromBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { CachedPage } from '#core/keyspace/cachedPage';
import { cachedReader } from '#core/keyspace/cachedReader';
import { KeyCache } from '#core/keyspace/keyCache';
import { keyText } from '#core/keyspace/keyText';
import { listLevel } from '#core/keyspace/listLevel';
import { type ReadCachedOptions, readCached } from '#core/keyspace/readCached';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { storedKeys } from '#test/support/kubernetesA';
import { type KeyChange, MemoryReader } from '#test/support/memoryReader';
import { seededRandom } from '#test/support/seededRandom';

const everything = prefixRange(emptyBytes);
const numbered = (count: number, name: (number: string) => string) =>
  Array.from({ length: count }, (_, index) => name(String(index).padStart(6, '0')));

async function read(
  reader: MemoryReader,
  kept: KeyCache,
  {
    prefix = '',
    max = Number.POSITIVE_INFINITY,
    ...options
  }: ReadCachedOptions & { prefix?: string; max?: number } = {},
): Promise<string[]> {
  const texts: string[] = [];
  for await (const { page } of readCached(reader, kept, [prefixRange(bytesFromText(prefix))], options)) {
    if (texts.push(...page.keys().map(key => keyText(key))) >= max) {
      break;
    }
  }
  return texts;
}

async function stored(reader: MemoryReader, prefix = ''): Promise<string[]> {
  return (await reader.range(prefixRange(bytesFromText(prefix)))).keyValues.map(({ key }) => keyText(key));
}

/** Returns how many keys a work has had sent. */
async function keysSent(reader: MemoryReader, work: () => Promise<unknown>): Promise<number> {
  const before = reader.work.keysReturned;
  await work();
  return reader.work.keysReturned - before;
}

describe('kept keys', () => {
  it('are those of the store after any changes, compactions, and reads that stop early or run at once @slow', async () => {
    const random = seededRandom(45);
    const anyKey = () =>
      `/${'abc'[random.below(3)]}/${random.below(3)}/${random.below(10) === 0 ? 'é\n' : ''}${random.below(2000)}`;
    const reader = new MemoryReader(Array.from({ length: 6000 }, anyKey));
    const kept = new KeyCache();
    for (let round = 0; round < 25; round++) {
      const written = Array.from({ length: [0, 1, 30, 2500][random.below(4)] as number }, (): KeyChange => [anyKey()]);
      let revision = reader.put(...written);
      for (const key of Array.from({ length: random.below(3) * 10 }, anyKey)) {
        revision = reader.delete(key);
      }
      reader.compact(revision);
      const prefixes = [0, 1].map(() => anyKey().slice(0, random.below(6)));
      await read(reader, kept, { prefix: anyKey().slice(0, random.below(4)), max: random.below(3000) });
      const results = await Promise.all(prefixes.map(prefix => read(reader, kept, { prefix })));
      assert.deepEqual(results, await Promise.all(prefixes.map(prefix => stored(reader, prefix))), `round ${round}`);
    }
  });

  it('are only counted if nothing was written, and cost no call while they count as fresh', async () => {
    const reader = new MemoryReader(numbered(5000, number => `/app/${number}`));
    const kept = new KeyCache();
    await read(reader, kept);
    const { calls } = reader.work;
    assert.equal((await read(reader, kept)).length, 5000);
    reader.put(['/app/new']);
    assert.equal((await read(reader, kept, { freshSince: 0 })).length, 5000);
    assert.equal(reader.work.calls, calls + 2);
  });

  it('are not sent again, except for the page that has lost a key', async () => {
    const reader = new MemoryReader(numbered(5000, number => `/app/${number}`));
    const kept = new KeyCache();
    await read(reader, kept);
    reader.put(['/app/000001'], ['/app/002500x']);
    assert.equal(await keysSent(reader, () => read(reader, kept)), 2);
    // As many keys as before.
    reader.delete('/app/004500');
    reader.put(['/app/004500x']);
    assert.equal(await keysSent(reader, () => read(reader, kept)), 1 + 1000);
    assert.deepEqual(await read(reader, kept), await stored(reader));
  });

  it('never ask for the changes in a range that has grown large', async () => {
    const reader = new MemoryReader(['/a', '/z']);
    const kept = new KeyCache();
    await read(reader, kept);
    reader.put(...numbered(3000, number => `/m/${number}`).map((key): KeyChange => [key]));
    const range = reader.range.bind(reader);
    reader.range = (request, options) => {
      assert.equal(request.minModRevision, undefined);
      return range(request, options);
    };
    assert.deepEqual(await read(reader, kept), await stored(reader));
  });

  it('continue at a later revision if theirs is compacted during a read', async () => {
    const reader = new MemoryReader(numbered(5000, number => `/app/${number}`));
    const kept = new KeyCache();
    await read(reader, kept, { max: 2000 });
    reader.put(['/app/000001']);
    const at = reader.work.calls + 3;
    reader.beforeCall = calls => calls === at && reader.compact(reader.put(['/app/last']));
    assert.deepEqual(await read(reader, kept), await stored(reader));
  });

  it('stay within their memory, and are complete anyway', async () => {
    const reader = new MemoryReader(numbered(10_000, number => `/app/${number}`));
    const kept = new KeyCache(50_000);
    for (const _ of [1, 2]) {
      assert.deepEqual(await read(reader, kept), await stored(reader));
      assert.deepEqual([kept.count, kept.covers(everything)], [3000, false]);
    }
  });

  it('have the same levels as the store', async () => {
    const reader = new MemoryReader([
      ...storedKeys().map(({ key }) => key),
      ...numbered(3000, number => `/app/${number}/a`),
    ]);
    const kept = new KeyCache();
    await read(reader, kept);
    assert.ok(kept.covers(everything));
    for (const prefix of ['', '/', '/app/0015', '/registry/', '/registry/pods/', '/registry/se', '/z'].map(
      bytesFromText,
    )) {
      const { children } = await listLevel(cachedReader(kept.pagesIn(prefixRange(prefix)), {}), prefix);
      const textsOf = (all: typeof children) => all.map(({ key, count }) => `${keyText(key)} ${count}`);
      assert.deepEqual(textsOf(children), textsOf((await listLevel(reader, prefix)).children));
    }
  });
});

describe('a search of kept keys', () => {
  it('rules out no key that matches @slow', () => {
    const random = seededRandom(7);
    const odd = [
      '/App/Größe/İstanbul',
      '/app/a\\b*c',
      '/app/line\nbreak',
      'user:1:name',
      '/registry/g.io/pods/web',
      '/x/配置/ΟΔΟΣ',
    ];
    const keys = [
      ...storedKeys().map(({ key }) => key),
      ...odd.map(bytesFromText),
      concatBytes(bytesFromText('/app/'), Uint8Array.of(0xff)),
    ].sort(compareBytes);
    const pages: CachedPage[] = [];
    for (let from = 0, size = 0; from < keys.length; from += size) {
      size = 1 + random.below(12);
      pages.push(new CachedPage(everything, keys.slice(from, from + size)));
    }
    const words = [
      'po',
      'no',
      'svc',
      'ing',
      'rc',
      'ep',
      'crd',
      'deploy/',
      'cm,secret',
      'pods.g',
      '-n shop',
      '-n kube-system',
      '-A',
      '*',
      'e?',
      '\\x',
      '\\*',
      '(',
      '/',
    ];
    const anyWord = () => {
      const text =
        random.below(5) === 0
          ? keyText(bytesFromText(odd[random.below(odd.length)] as string))
          : keyText(keys[random.below(keys.length)] as Uint8Array);
      const start = random.below(text.length);
      const part = text.slice(start, start + 1 + random.below(14));
      return [
        part,
        part.toUpperCase(),
        words[random.below(words.length)],
        `${words[random.below(words.length)]}${part}`,
      ][random.below(4)];
    };
    let matches = 0;
    for (const text of [
      ...words,
      'po -n shop',
      ...Array.from({ length: 600 }, () => Array.from({ length: 1 + random.below(2) }, anyWord).join(' ')),
    ]) {
      const query = keyQuery(text, registryPrefixes);
      for (const onlyKinds of [false, true]) {
        const isWanted = (key: Uint8Array) => ![undefined, onlyKinds && 'text'].includes(query.matchOf(key));
        const found = pages
          .flatMap(page => [...page.keysWith(query.cluesIn(page.directory, onlyKinds))])
          .filter(isWanted);
        assert.deepEqual(found.map(hexFromBytes), keys.filter(isWanted).map(hexFromBytes), text);
        matches += found.length;
      }
    }
    assert.ok(matches > 10_000, String(matches));
  });

  it('compares few keys with the query, and lists the objects of a kind first', async () => {
    const reader = new MemoryReader([
      ...numbered(8000, number => `/registry/events/shop/web-${number}.nodes`),
      ...numbered(8000, number => `/registry/configmaps/shop/nodes-${number}`),
      ...numbered(8000, number => `/registry/pods/team-${number.slice(0, 3)}/web-${number}`),
      '/registry/minions/worker',
    ]);
    const kept = new KeyCache();
    await read(reader, kept);
    for (const [text, first, count, maxCompared] of [
      ['web-007777', '/registry/pods/team-007/web-007777', 2, 2],
      ['po -n team-003 77', '/registry/pods/team-003/web-003077', 19, 38],
      ['nodes', '/registry/minions/worker', maxRankedKeys, 2001],
      ['web', '/registry/pods/team-000/web-000000', maxRankedKeys, 4000],
    ] as const) {
      const found = new RankedKeys(text, registryPrefixes);
      await found.addCached(kept, emptyBytes);
      assert.deepEqual([keyText(found.keys[0] ?? emptyBytes), found.keys.length], [first, count], text);
      assert.ok(found.compared <= maxCompared, `${text}: ${found.compared}`);
    }
  });
});
