/** Reads a snapshot in its own process: `node readOnce.js BUILD open|describe FILE`. */
import { bytesFromText } from '#core/base/bytes';
import {
  type Core,
  type Figures,
  measureOnce,
  median,
  peakMegabytes,
  stopwatch,
  timed,
} from '#test/support/sideBySide';

/** How often the level is listed again. */
const levels = 15;

async function measureOpen({ listLevel, openSnapshot }: Core, path: string): Promise<Figures> {
  const prefix = bytesFromText('/registry/');
  const stop = stopwatch();
  const store = await openSnapshot(path);
  const { children } = await listLevel(store, prefix);
  const first = stop();
  const times: number[] = [];
  for (let round = 0; round < levels; round++) {
    times.push((await timed(() => listLevel(store, prefix))).milliseconds);
  }
  await store.close();
  const keys = children.reduce((sum, { count }) => sum + count, 0);
  return { ...first, megabytes: peakMegabytes(), levelMilliseconds: median(times), keys };
}

async function measureDescription({ describeSnapshot }: Core, path: string): Promise<Figures> {
  const stop = stopwatch();
  const { status, digest } = await describeSnapshot(path);
  if (digest !== 'right') {
    throw new Error(`The digest is ${digest}`);
  }
  return { ...stop(), megabytes: peakMegabytes(), keys: status.totalKey };
}

measureOnce((core, work, path = '') => (work === 'open' ? measureOpen : measureDescription)(core, path));
