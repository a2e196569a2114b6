/**
 * Opens a log in a process of its own, so that its memory is its own too: `node openOnce.js FOLDER`. Prints one line of
 * JSON.
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { repositoryRoot } from '#test/support/repositoryRoot';

type Core = typeof import('#core/index');
const core = createRequire(__filename)(join(repositoryRoot, 'dist/core.cjs')) as Core;

/** Node counts in kilobytes. */
const peakMegabytes = (): number => process.resourceUsage().maxRSS / 1024;

async function measure(folder = ''): Promise<object> {
  const before = peakMegabytes();
  const start = performance.now();
  const log = await core.openWriteAheadLog(folder);
  const { children } = await core.listLevel(log, Buffer.from('/registry/pods/'));
  const firstLevel = performance.now() - start;
  const opened = performance.now();
  const { revisions } = await log.historyOf(Buffer.from('/registry/pods/ns-3/pod-42'));
  const history = performance.now() - opened;
  if (children.length === 0 || revisions.length === 0) {
    throw new Error(`${children.length} directories, ${revisions.length} revisions`);
  }
  await log.close();
  return { firstLevel, history, megabytes: peakMegabytes() - before };
}

measure(...process.argv.slice(2)).then(
  result => console.log(JSON.stringify(result)),
  (error: unknown) => {
    console.error(error);
    process.exitCode = 1;
  },
);
