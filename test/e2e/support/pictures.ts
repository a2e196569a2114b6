/** The pictures of the documentation. Renewing them requires `convert` of ImageMagick. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { repositoryRoot } from '../../support/repositoryRoot';
import { testResultsDirectory } from '../../support/testResults';

/** True if the pictures in docs/ are to be replaced. */
export const isRenewingPictures = process.env.ETCDSCOPE_PICTURES === '1';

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
  const tour = join(repositoryRoot, 'docs/pictures/tour.gif');
  await convert('-delay', frameTime, '-loop', '0', ...frames.map(screenshotOf), '+dither', '-layers', 'Optimize', tour);
  for (const step of steps) {
    await writePicture(screenshotOf(step), `media/walkthrough/${step}.png`, 64);
  }
}

/** Writes a screenshot to a path in the repository. With a palette, it has a third of its size. */
export async function writePicture(screenshot: string, path: string, colors: number): Promise<void> {
  // For a PNG, the digits of the quality mean zlib's level 9 and no filter.
  const smallest = ['-strip', '-quality', '90'];
  await convert(screenshot, '+dither', '-colors', String(colors), ...smallest, `PNG8:${join(repositoryRoot, path)}`);
}
