import type { Locator } from 'playwright-core';
import { quickInput } from './quickInput';
import { chooseFromContextMenu, lostRowAlert } from './tree';

const maxAttempts = 3;

/**
 * Chooses from the menu of a row in a tree that is being refreshed, and waits for the result. VS Code can then run the
 * command without its row (`hasLostRow`). The command says so or asks for a key, and a user would try again.
 */
export async function chooseInBusyTree(row: Locator, title: string, result: Locator): Promise<void> {
  const page = row.page();
  for (let attempt = 1; attempt < maxAttempts; attempt++) {
    await lostRowAlert(page).evaluateAll(alerts => {
      for (const alert of alerts) {
        alert.textContent = '';
      }
    });
    await chooseFromContextMenu(row, title);
    await result.or(lostRowAlert(page)).or(quickInput(page)).first().waitFor();
    if (await result.isVisible()) {
      return;
    }
    await page.keyboard.press('Escape');
  }
  await chooseFromContextMenu(row, title);
  await result.waitFor();
}
