/** Saves one snapshot in its own process: `node saveOnce.js BUILD ENDPOINT FILE`. */
import { measureOnce, peakMegabytes } from '../../support/sideBySide';

measureOnce(async ({ openEtcd, saveSnapshot }, endpoint = '', path = '') => {
  const store = await openEtcd({ endpoints: [endpoint] });
  const start = performance.now();
  let millisecondsToReceive = 0;
  const { size } = await saveSnapshot(store, path, {
    onProgress: ({ step, done, total }) => {
      if (step === 'receive' && done === total) {
        millisecondsToReceive = performance.now() - start;
      }
    },
  });
  const milliseconds = performance.now() - start;
  store.close();
  return { milliseconds, millisecondsToReceive, megabytes: peakMegabytes(), fileMegabytes: size / 1e6 };
});
