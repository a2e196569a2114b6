import assert from 'node:assert/strict';
import axe from 'axe-core';
import type { Frame, Page } from 'playwright-core';
import { retryWhile } from '#test/support/eventually';
import { activeFrame } from './panel';

/** The rules of axe-core whose result depends on the theme. */
export const colorRules: readonly string[] = ['color-contrast', 'link-in-text-block'];

/**
 * Runs axe-core on the webview that is on screen. Fails with each rule that it breaks, and where.
 * @param rules All by default.
 */
export async function assertAccessible(page: Page, rules?: readonly string[]): Promise<void> {
  assert.deepEqual(await findProblems(page, rules), []);
}

/**
 * Returns the rules that the webview on screen breaks. If its frame is replaced during the check, the new one is
 * checked.
 */
export async function findProblems(page: Page, rules?: readonly string[]): Promise<readonly string[]> {
  let frame: Frame | undefined;
  return await retryWhile(
    'a frame that stays',
    () => frame?.isDetached() === true,
    async () => {
      frame = await activeFrame(page);
      return await problemsIn(frame, rules);
    },
  );
}

async function problemsIn(frame: Frame, rules: readonly string[] | undefined): Promise<readonly string[]> {
  // The workbench paints this color behind a webview, where axe-core cannot see it and assumes white.
  await frame.locator('html').evaluate(element => {
    element.style.background = 'var(--vscode-editor-background)';
  });
  if (!(await frame.evaluate(() => 'axe' in globalThis))) {
    await frame.evaluate(axe.source);
  }
  return await frame.evaluate(async only => {
    const { violations } = await (globalThis as unknown as { axe: typeof axe }).axe.run(
      {
        include: ['html'],
        // VS Code's own syntax colors, of which some are too pale in its light theme.
        exclude: ['pre code span'],
      },
      // Otherwise, it also describes each element that passes.
      { resultTypes: ['violations'], ...(only && { runOnly: [...only] }) },
    );
    return violations.flatMap(({ id, help, nodes }) =>
      nodes.map(({ target, failureSummary }) => `${id} (${help}) at ${target.join(' ')}: ${failureSummary}`),
    );
  }, rules);
}
