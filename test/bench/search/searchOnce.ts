/** One search that finds the first and the last key: `keys|values ENDPOINT TEXT`. */
import assert from 'node:assert/strict';
import { RankedKeys } from '../../../src/capabilities/search/rankedKeys';
import { emptyBytes } from '../../../src/core/base/bytes';
import { prefixRange } from '../../../src/core/base/keyValue';
import { KeyCache } from '../../../src/core/keyspace/cache/keyCache';
import { readCached } from '../../../src/core/keyspace/cache/readCached';
import type { KeyspaceReader } from '../../../src/core/keyspace/keyspaceReader';
import { registryPrefixes } from '../../../src/core/kubernetes/registryPath';
import { type Figures, measureOnce, median, peakMegabytes, timed } from '../../support/sideBySide';

/** Each is searched for after each of its letters. */
const typed = [
  'needle',
  'object-0777777',
  'ns-7 777',
  'kubectl get resource-c15 -n ns-15 99',
  'ns-1?/*-07*77',
  'po web',
];

measureOnce(async (core, what, endpoint = '', text = '') => {
  const store = await core.openEtcd({ endpoints: [endpoint] });
  const before = peakMegabytes();
  const figures =
    what === 'values'
      ? await twoHits(core.searchValues(store, { kind: 'text', text }))
      : 'KeyCache' in core
        ? await searchKept(store, text)
        : await twoHits((core as typeof import('../../../src/core')).searchKeys(store, text));
  store.close();
  return { ...figures, megabytes: peakMegabytes() - before };
});

async function twoHits(found: AsyncIterable<unknown>): Promise<Figures> {
  const start = performance.now();
  const hits: number[] = [];
  const figures = await timed(async () => {
    for await (const _ of found) {
      hits.push(performance.now() - start);
    }
  });
  assert.equal(hits.length, 2);
  return { ...figures, firstHit: hits[0] as number };
}

/** As Search Keys… does it. */
async function searchKept(reader: KeyspaceReader, text: string): Promise<Figures> {
  const { keys: kept } = new KeyCache();
  const found = new RankedKeys(text, registryPrefixes);
  const first = await timed(async () => {
    for await (const { page } of readCached(reader, kept, [prefixRange(emptyBytes)])) {
      found.add(page);
    }
  });
  assert.equal(found.keys.length, 2);
  const letters: number[] = [];
  for (const query of typed) {
    for (let length = 1; length <= query.length; length++) {
      letters.push(
        (await timed(() => new RankedKeys(query.slice(0, length), registryPrefixes).addCached(kept, emptyBytes)))
          .milliseconds,
      );
    }
  }
  return {
    ...first,
    usualLetter: median(letters),
    slowestLetter: Math.max(...letters),
    keptMegabytes: kept.bytes / 2 ** 20,
  };
}
