/** The pictures that introduce the extension. Renewing them requires `convert` of ImageMagick. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { repositoryRoot } from '../../support/repositoryRoot';
import { testResultsDirectory } from '../../support/testResults';
import { isRenewingPictures } from './workbench';

const convert = (...args: readonly string[]) => promisify(execFile)('convert', args);
const screenshotOf = (name: string) => join(testResultsDirectory, 'screenshots', `tour-${name}.png`);

/** Hundredths of a second for which the README shows each picture. */
const frameTime = '240';

/**
 * Writes the moving picture of the README and the pictures of the walkthrough, if pictures are asked for.
 * @param frames The names of screenshots, without their prefix `tour `.
 */
export async function renewTour(frames: readonly string[], steps: readonly string[]): Promise<void> {
  if (!isRenewingPictures) {
    return;
  }
  const tour = join(repositoryRoot, 'docs/tour.gif');
  await convert('-delay', frameTime, '-loop', '0', ...frames.map(screenshotOf), '+dither', '-layers', 'Optimize', tour);
  for (const step of steps) {
    const picture = join(repositoryRoot, `media/walkthrough/${step}.png`);
    await convert(screenshotOf(step), '+dither', '-colors', '64', '-strip', `PNG8:${picture}`);
  }
}
