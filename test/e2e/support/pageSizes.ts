import assert from 'node:assert/strict';
import type { Frame, Page } from 'playwright-core';
import { eventually } from '#test/support/eventually';
import { activeFrame, visibleWebview } from './panel';

/** In pixels. The last one is a page of 1400 × 800 at 200 %. */
const sizes = [
  { width: 420, height: 700 },
  { width: 800, height: 700 },
  { width: 1400, height: 700 },
  { width: 700, height: 400 },
] as const;

/**
 * Gives the page on screen each size in turn, then its own again. Only its frame changes: a different size of the
 * window would rearrange the workbench in the middle of a journey.
 */
export async function inSizes(page: Page, show: (width: number) => Promise<void>): Promise<void> {
  const webview = page.locator(visibleWebview);
  const frame = await activeFrame(page);
  const own = await webview.evaluate(({ style }) => ({ width: style.width, height: style.height }));
  const before = await frame.evaluate<{ width: number; top: number }>('({ width: innerWidth, top: scrollY })');
  const resize = async (style: typeof own, width: number) => {
    await webview.evaluate((element, size) => void Object.assign(element.style, size), style);
    await eventually('the new width', async () => assert.equal(await frame.evaluate('innerWidth'), width));
    // Lists and pictures follow in the next frame.
    await frame.evaluate('new Promise(resolve => requestAnimationFrame(() => requestAnimationFrame(resolve)))');
  };
  for (const { width, height } of sizes) {
    await resize({ width: `${width}px`, height: `${height}px` }, width);
    await show(width);
  }
  await resize(own, before.width);
  await frame.evaluate(`scrollTo(0, ${before.top})`);
}

/** Returns the first elements that make a page scroll sideways. */
export function stickingOut(frame: Frame): Promise<readonly string[]> {
  return frame.locator('html').evaluate(html => {
    const { clientWidth, scrollWidth } = html;
    const outside = [...html.querySelectorAll('body *')]
      .filter(element => element.getBoundingClientRect().right > clientWidth + 1)
      .slice(0, 5)
      .map(({ localName, classList }) => [localName, ...classList].join('.'));
    return scrollWidth > clientWidth ? [`${scrollWidth - clientWidth} px stick out: ${outside.join(', ')}`] : [];
  });
}
