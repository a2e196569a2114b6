/** Counts the round trips that two small commands wait for one after the other. */
import { countRoundTrips } from '#test/support/countRoundTrips';
import { startFailingProxy } from '#test/support/etcd/failingProxy';
import { fillLargeCluster } from '#test/support/largeCluster';
import { compare, type Work } from '#test/support/sideBySide';
import { measureNode } from '../large/measureProgram';
import type { Setting } from './setting';

const object = ['deployment', 'web', '-n', 's002', '-o', 'yaml'];

export async function measureRoundTrips(setting: Setting, bench: string, rounds: number): Promise<void> {
  const proxy = await startFailingProxy(Number(new URL(setting.endpoint).port));
  const work = (name: string, roundTrips: number, ...words: string[]): Work => ({
    name,
    aim: { roundTrips },
    run: async build => {
      const start = performance.now();
      const run = () => measureNode(`${build}/dist/etcdscope.mjs`, ...words, `--endpoints=${proxy.endpoint}`);
      const { chain } = await countRoundTrips(proxy, run);
      return { milliseconds: performance.now() - start, roundTrips: chain.length };
    },
  });
  try {
    await fillLargeCluster(setting.directEndpoint, 3000, false);
    await compare({ bench, rounds, works: [work('get of one object', 5, 'get', ...object)] });
    const prefix = await setting.fill();
    const works = [
      work('list of one directory', 6, 'list', prefix),
      work('get of one object, beside the keys of an application', 5, 'get', ...object),
    ];
    await compare({ bench, rounds, works });
  } finally {
    proxy.close();
  }
}
