/** Replays a log and tells its timeline, in a process with its own memory: `node timelineOnce.js FOLDER`. Prints one line of JSON. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { repositoryRoot } from '../../support/repositoryRoot';

const core = createRequire(__filename)(join(repositoryRoot, 'dist/core.cjs')) as typeof import('../../../src/core');

let peak = 0;
/** Sampled, because `maxRSS` begins with that of the parent process, which has written the log. */
const peakMegabytes = (): number => {
  peak = Math.max(peak, process.memoryUsage.rss() / 1024 ** 2);
  return peak;
};
setInterval(peakMegabytes, 10).unref();

async function measure(folder = ''): Promise<object> {
  const [before, start] = [peakMegabytes(), performance.now()];
  const log = await core.openWriteAheadLog(folder);
  const [replayMegabytes, replayed] = [peakMegabytes() - before, performance.now()];
  const { lines, writes } = await core.whatChanged(log);
  const timeline = performance.now() - replayed;
  await log.close();
  if (!lines.some(({ cause }) => cause.fields.some(({ path }) => path.endsWith('.image')))) {
    throw new Error('The timeline has no rollout');
  }
  return { writes, replay: replayed - start, timeline, replayMegabytes, megabytes: peakMegabytes() - before };
}

measure(...process.argv.slice(2)).then(
  result => console.log(JSON.stringify(result)),
  (error: unknown) => {
    console.error(error);
    process.exitCode = 1;
  },
);
