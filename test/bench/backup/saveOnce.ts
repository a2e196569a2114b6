/** Saves one snapshot in its own process: `node saveOnce.js BUILD ENDPOINT FILE`. */
import { measureOnce, peakMegabytes, stopwatch } from '../../support/sideBySide';

measureOnce(async ({ openEtcd, saveSnapshot }, endpoint = '', path = '') => {
  const store = await openEtcd({ endpoints: [endpoint] });
  const stop = stopwatch();
  let millisecondsToReceive = 0;
  const { size } = await saveSnapshot(store, path, {
    onProgress: ({ step, done, total }) => {
      if (step === 'receive' && done === total) {
        millisecondsToReceive = stop().milliseconds;
      }
    },
  });
  const figures = stop();
  store.close();
  return { ...figures, millisecondsToReceive, megabytes: peakMegabytes(), fileMegabytes: size / 1e6 };
});
