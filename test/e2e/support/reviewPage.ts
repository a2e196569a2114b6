import type { Locator, Page } from 'playwright-core';
import { eventually } from '#test/support/eventually';
import { panelPage } from './panel';
import { enterText } from './quickInput';

/** Returns the checkbox of a key on the page Review Changes, or that of one of its fields. */
export function reviewBox(page: Page, key: string, field?: string): Locator {
  const name = field === undefined ? { name: key, exact: true } : { name: `${key}: ${field}` };
  return panelPage(page).getByRole('checkbox', name);
}

/** The extension decides what is ticked. Until it answers a click, the page can draw the former state again. */
export async function toggleBox(box: Locator): Promise<void> {
  const wasTicked = await box.isChecked();
  await box.click();
  await eventually('the new state of the checkbox', async () => (await box.isChecked()) !== wasTicked);
}

export function reviewButton(page: Page, name: string | RegExp): Locator {
  return panelPage(page).getByRole('button', { name, exact: true });
}

export async function waitForReviewText(page: Page, text: string | RegExp): Promise<void> {
  await panelPage(page).getByText(text).first().waitFor();
}

/** Returns the text above the rows. */
export async function reviewHeading(page: Page): Promise<string> {
  await panelPage(page).locator('.table-body [role="row"]').first().waitFor();
  return (await panelPage(page).locator('.headline, .target, .lines p').allInnerTexts()).join('\n');
}

/**
 * Presses the button that writes, waits for the outcome, and closes the page.
 * @param typed What production requires.
 */
export async function applyReview(page: Page, label: string, typed?: string): Promise<void> {
  await reviewButton(page, label).click();
  if (typed !== undefined) {
    await enterText(page, typed);
  }
  await reviewButton(page, 'Close').click();
  await page.getByRole('tab', { name: /^Review Changes/ }).waitFor({ state: 'detached' });
}
