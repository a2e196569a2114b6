/** Rebuilds one snapshot in its own process: `node rebuildOnce.js BUILD SOURCE FILE`. */
import { stat } from 'node:fs/promises';
import { measureOnce, peakMegabytes, stopwatch } from '#test/support/sideBySide';

measureOnce(async ({ rebuildSnapshot }, database = '', path = '') => {
  const stop = stopwatch();
  const { keys } = await rebuildSnapshot([{ name: database, database }], { path });
  const figures = stop();
  const megabytes = peakMegabytes();
  const from = await stat(database);
  const to = await stat(path);
  return {
    ...figures,
    megabytes,
    bytesForEachKey: (megabytes * 2 ** 20) / keys.total,
    sourceMegabytes: from.size / 1e6,
    fileMegabytes: to.size / 1e6,
  };
});
