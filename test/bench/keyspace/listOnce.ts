/** Runs in its own process: lists a level several times, and prints the median with the work that the server had. */

import type { RangeResult } from '#core/base/keyValue';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { measureOnce, median, peakMegabytes, timed } from '#test/support/sideBySide';

const repetitions = 3;

measureOnce(async (core, endpoint, prefix, expectedKeys) => {
  const store = await core.openEtcd({ endpoints: [endpoint] });
  const work = { calls: 0, operations: 0, keysWalked: 0 };
  const count = <Results extends readonly RangeResult[]>(results: Results) => {
    work.calls++;
    work.operations += results.length;
    work.keysWalked += results.reduce((sum, result) => sum + result.count, 0);
    return results;
  };
  const reader: KeyspaceReader = {
    range: async (request, options) => count([await store.range(request, options)] as const)[0],
    ranges: async (requests, options) => count(await store.ranges(requests, options)),
  };
  const times: number[] = [];
  for (let repetition = 0; repetition < repetitions; repetition++) {
    Object.assign(work, { calls: 0, operations: 0, keysWalked: 0 });
    const list = () => core.listLevel(reader, Buffer.from(prefix), { expectedKeys: Number(expectedKeys) });
    times.push((await timed(list)).milliseconds);
  }
  store.close();
  return { milliseconds: median(times), first: times[0] ?? Number.NaN, ...work, megabytes: peakMegabytes() };
});
