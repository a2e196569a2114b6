/** Takes a window back to where a journey begins, with the commands that a user has. */
import type { Locator, Page } from 'playwright-core';
import { eventually } from '#test/support/eventually';
import { dialog, pressDialogButton } from './messages';
import { clickRow } from './pointer';
import { pick, quickInput, runCommand } from './quickInput';
import { openViewContainer, treeRow, treeRows } from './tree';

/** Closes the open question and all editors, and discards unsaved changes. */
export async function closeEditors(page: Page): Promise<void> {
  if (await dialog(page).or(quickInput(page)).first().isVisible()) {
    await page.keyboard.press('Escape');
    await dialog(page).or(quickInput(page)).first().waitFor({ state: 'hidden' });
  }
  const tabs = page.locator('.tabs-container .tab');
  if ((await tabs.count()) > 0) {
    const isDirty = (await tabs.and(page.locator('.dirty')).count()) > 0;
    await runCommand(page, 'View: Close All Editors');
    if (isDirty) {
      await pressDialogButton(page, "Don't Save");
    }
    await tabs.first().waitFor({ state: 'detached' });
  }
}

/** Closes the files that are left in the view when the setting has no connections. */
export async function closeFiles(page: Page): Promise<void> {
  await openViewContainer(page, 'etcd');
  const welcome = page.getByRole('button', { name: 'Explore a Sample Cluster' });
  const file = treeRows(page)
    .and(page.locator('[aria-level="1"]'))
    .filter({ hasText: /snapshot|revisions/ })
    .first();
  await eventually('a view without connections', async () => {
    const [name] = await file.locator('.label-name').allInnerTexts();
    if (name !== undefined) {
      await closeFile(page, name, welcome);
    } else if (await treeRows(page).first().isVisible()) {
      // The row of a file can be above those on screen.
      await page.locator('.part.sidebar').hover();
      await page.mouse.wheel(0, -2000);
    }
    return await welcome.isVisible();
  });
}

/**
 * Uses the palette, which asks only if several files are open. The last journey has just deleted its files, and while
 * VS Code reads the tree again for that, a context menu does not pass its row.
 */
async function closeFile(page: Page, name: string, welcome: Locator): Promise<void> {
  const row = treeRow(page, name, { level: 1 });
  const question = quickInput(page).getByPlaceholder('Choose a snapshot');
  // On a busy machine, the view can still show the row of a file that is closed.
  await runCommand(page, 'etcd: Close File', welcome);
  await eventually(
    `the question, or the end of ${name}`,
    async () => (await question.or(welcome).first().isVisible()) || (await row.count()) === 0,
  );
  if (await question.isVisible()) {
    await pick(page, name);
  }
  await row.waitFor({ state: 'hidden' });
}

/**
 * The extension connects what has `connectOnStart` only when its view is first shown. Expanding a row connects it
 * later.
 */
export async function connect(page: Page, names: readonly string[]): Promise<void> {
  for (const name of names) {
    await clickRow(treeRow(page, name, { level: 1 }), { isOnTwistie: true });
  }
}
