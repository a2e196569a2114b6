/** The pictures of the documentation. Renewing them requires `convert` of ImageMagick. */
import { execFile } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Frame, Page } from 'playwright-core';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { testResultsDirectory } from '#test/support/testResults';

/** True if the pictures in docs/ are to be replaced. */
export const isRenewingPictures = process.env.ETCDSCOPE_PICTURES === '1';

const convert = (...args: readonly string[]) => promisify(execFile)('convert', args);
const screenshotOf = (name: string) => join(testResultsDirectory, 'screenshots', `tour-${name}.png`);

/** Hundredths of a second for which the tour shows each picture. */
const frameTime = '240';

/**
 * Writes the moving picture of docs/views.md, if pictures are asked for.
 * @param frames The names of screenshots, without their prefix `tour `.
 */
export async function renewTour(frames: readonly string[]): Promise<void> {
  if (!isRenewingPictures) {
    return;
  }
  const tour = join(repositoryRoot, 'docs/pictures/tour.gif');
  await convert('-delay', frameTime, '-loop', '0', ...frames.map(screenshotOf), '+dither', '-layers', 'Optimize', tour);
}

/**
 * Writes the pictures of these steps of the walkthrough from the screenshots `tour STEP`, if pictures are asked for.
 */
export async function renewWalkthrough(steps: readonly string[]): Promise<void> {
  if (!isRenewingPictures) {
    return;
  }
  for (const step of steps) {
    await writePicture(screenshotOf(step), `media/walkthrough/${step}.png`, 64);
  }
}

/**
 * Shows the temporary folders in the texts of a page as a home folder, so that no picture has a path of this machine.
 */
export async function hideTemporaryFolders(frame: Frame): Promise<void> {
  await frame.locator('body').evaluate((body, parent) => {
    const nodes = body.ownerDocument.createTreeWalker(body);
    for (let node = nodes.nextNode(); node; node = nodes.nextNode()) {
      if (node.nodeValue?.includes(parent)) {
        const [start, ...paths]: string[] = node.nodeValue.split(parent);
        node.nodeValue = [start, ...paths.map(path => path.replace(/^.[\w-]+/, ''))].join('/home/user');
      }
    }
  }, tmpdir());
}

/** Takes pictures while the side bar has twice its width, if pictures are asked for. */
export async function withWideSideBar(page: Page, takePictures: () => Promise<void>): Promise<void> {
  if (!isRenewingPictures) {
    return;
  }
  const { right, width, height } = await page
    .locator('.part.sidebar')
    .evaluate(bar => bar.getBoundingClientRect().toJSON());
  const dragEdge = async (from: number, to: number) => {
    await page.mouse.move(from, height / 2);
    await page.mouse.down();
    await page.mouse.move(to, height / 2);
    await page.mouse.up();
  };
  await dragEdge(right + 1, right + 1 + width);
  await takePictures();
  await dragEdge(right + 1 + width, right + 1);
}

/** Writes a screenshot to a path in the repository. With a palette, it has a third of its size. */
export async function writePicture(screenshot: string, path: string, colors: number): Promise<void> {
  // For a PNG, the digits of the quality mean zlib's level 9 and no filter.
  const smallest = ['-strip', '-quality', '90'];
  await convert(screenshot, '+dither', '-colors', String(colors), ...smallest, `PNG8:${join(repositoryRoot, path)}`);
}
