import assert from 'node:assert/strict';
import axe from 'axe-core';
import type { Frame, Page } from 'playwright-core';
import { retryWhile } from '../../support/eventually';
import { activeFrame } from './panel';

/**
 * Runs axe-core on the webview that is on screen, or on a part of it. Fails with each rule that it breaks, and where.
 *
 * @param part A selector: of a Markdown preview, only the document is ours.
 */
export async function assertAccessible(page: Page, part = 'html'): Promise<void> {
  assert.deepEqual(await findProblems(page, part), []);
}

/** Returns the rules that the webview on screen breaks. A Markdown preview replaces its frame soon after a setting changed, the theme included: then the new one is checked. */
export async function findProblems(page: Page, part = 'html'): Promise<readonly string[]> {
  let frame: Frame | undefined;
  return await retryWhile(
    'a frame that stays',
    () => frame?.isDetached() === true,
    async () => {
      frame = await activeFrame(page);
      return await problemsIn(frame, part);
    },
  );
}

async function problemsIn(frame: Frame, part: string): Promise<readonly string[]> {
  // The workbench paints this color behind a webview, where axe-core cannot see it and assumes white.
  await frame.locator('html').evaluate(element => {
    element.style.background = 'var(--vscode-editor-background)';
  });
  if (!(await frame.evaluate(() => 'axe' in globalThis))) {
    await frame.evaluate(axe.source);
  }
  return await frame.evaluate(async selector => {
    const { violations } = await (globalThis as unknown as { axe: typeof axe }).axe.run(
      {
        include: [selector],
        // VS Code's own syntax colors, of which some are too pale in its light theme.
        exclude: ['pre code span'],
      },
      // Otherwise, it also describes each element that passes.
      { resultTypes: ['violations'] },
    );
    return violations.flatMap(({ id, help, nodes }) =>
      nodes.map(({ target, failureSummary }) => `${id} (${help}) at ${target.join(' ')}: ${failureSummary}`),
    );
  }, part);
}
