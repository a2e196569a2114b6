import assert from 'node:assert/strict';
import type { Frame, FrameLocator, Page } from 'playwright-core';
import { eventually } from '#test/support/eventually';

export const visibleWebview = 'iframe.webview.ready:visible';

/** The page of the webview that is on screen: a frame of VS Code's, and in it the one with our elements. */
export function panelPage(page: Page): FrameLocator {
  return page.frameLocator(visibleWebview).frameLocator('#active-frame');
}

/** The same page as a frame, which is detached once VS Code replaces it. */
export async function activeFrame(page: Page): Promise<Frame> {
  return await eventually('the frame of the page', async () => {
    const element = await page.frameLocator(visibleWebview).locator('#active-frame').elementHandle();
    return (await element?.contentFrame()) ?? assert.fail('It was replaced.');
  });
}

/** Waits until a page is at most that wide, in pixels, and nothing of it sticks out. */
export async function waitForFit(page: Page, width: number): Promise<void> {
  const html = panelPage(page).locator('html');
  await eventually(`the page to fit ${width} px`, async () => {
    const [shown, needed] = await html.evaluate(({ clientWidth, scrollWidth }) => [clientWidth, scrollWidth] as const);
    assert.ok(shown <= width && needed <= shown, `It has ${shown} px, and needs ${needed} px.`);
  });
}
