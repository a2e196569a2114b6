import type { Page } from 'playwright-core';
import { runCommand } from './quickInput';

/** Not the page's own reload, which may come before VS Code has stored what is open. */
export async function reloadWindow(page: Page): Promise<void> {
  // The next step can take as long as opening a window.
  page.setDefaultTimeout(90_000);
  await page.evaluate(() => Object.assign(globalThis, { isOld: true }));
  await runCommand(page, 'Developer: Reload Window');
  await page.waitForFunction(() => !('isOld' in globalThis));
}
