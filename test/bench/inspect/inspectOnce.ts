/**
 * One inspection: `space|versions|leftovers ENDPOINT|FILE|NUMBER`. A number means as many generated keys. A cluster is inspected as VS Code
 * does it, which keeps summaries, and once more after changes.
 */
import type { EtcdStore } from '../../../src/core';
import { putTogether } from '../../support/putTogether';
import { type Core, measureOnce, peakMegabytes, timed } from '../../support/sideBySide';
import { keyOf } from '../snapshot/loadKeys';
import { generatedKeys, storedObject } from './generatedKeys';

/** An hour of a cluster: of each 1,000 keys, 10 are written and 1 is deleted. They are spread evenly, which leaves no page unchanged. */
const [writtenEach, deletedEach] = [100, 1000];

measureOnce(async (core, what = '', where = '') => {
  const cluster = where.startsWith('http') ? await core.openEtcd({ endpoints: [where] }) : undefined;
  const file = cluster || /^\d+$/.test(where) ? undefined : await core.openSnapshot(where);
  const reader = cluster ?? file ?? generatedKeys(Number(where), storedObject());
  const kept = cluster && 'KeyCache' in core ? new core.KeyCache() : undefined;
  const inspections: Readonly<Record<string, () => Promise<unknown>>> = {
    space: () => core.measureSpace(reader, { kept }),
    versions: () => core.storedVersions(reader, { kept, release: '1.37' }),
    leftovers: () => core.findLeftovers(reader, { kept }),
  };
  const inspect = () => timed(inspections[what] as () => Promise<unknown>);
  const before = peakMegabytes();
  const first = { ...(await inspect()), megabytes: peakMegabytes() - before };
  const again = cluster && kept && (await afterAnHour(core, cluster, inspect));
  cluster?.close();
  await file?.close();
  return {
    ...first,
    ...(again && {
      againToFirst: again.milliseconds / first.milliseconds,
      againOnAllProcessors: again.onAllProcessors / first.milliseconds,
    }),
  };
});

async function afterAnHour<Result>(core: Core, store: EtcdStore, inspect: () => Promise<Result>): Promise<Result> {
  const [endpoint = ''] = store.endpoints;
  const { count, keyValues } = await store.range({ ...core.prefixRange(new Uint8Array(0)), limit: 1 });
  const keys = (each: number, offset: number) =>
    Array.from({ length: count / each }, (_, index) => Buffer.from(keyOf(index * each + offset), 'base64'));
  const write = async (all: readonly Buffer[]) => {
    for (let from = 0; from < all.length; from += 128) {
      const value = keyValues[0]?.value as Uint8Array;
      await putTogether(
        endpoint,
        all.slice(from, from + 128).map(key => ({ key: key.toString(), value })),
      );
    }
  };
  await write(keys(writtenEach, 0));
  for (const key of keys(deletedEach, 1)) {
    await store.delete(key);
  }
  const figures = await inspect();
  await write(keys(deletedEach, 1));
  return figures;
}
