/** Replays a log and builds its timeline, in a process with its own memory. */
import { measureOnce } from '#test/support/sideBySide';

let peak = 0;
/** Sampled, because `maxRSS` begins with that of the parent process, which has written the log. */
const peakMegabytes = (): number => {
  peak = Math.max(peak, process.memoryUsage.rss() / 1024 ** 2);
  return peak;
};
setInterval(peakMegabytes, 10).unref();

measureOnce(async (core, folder = '') => {
  const before = peakMegabytes();
  const start = performance.now();
  const log = await core.openWriteAheadLog(folder);
  const replayMegabytes = peakMegabytes() - before;
  const replayed = performance.now();
  const { lines, writes } = await core.whatChanged(log);
  const timeline = performance.now() - replayed;
  await log.close();
  if (!lines.some(({ cause }) => cause.fields.some(({ path }) => path.endsWith('.image')))) {
    throw new Error('The timeline has no rollout');
  }
  const replay = replayed - start;
  const milliseconds = replay + timeline;
  const megabytes = peakMegabytes() - before;
  return { writes, milliseconds, timeline, bothToReplay: milliseconds / replay, replayMegabytes, megabytes };
});
