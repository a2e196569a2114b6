import type { Locator, Page } from 'playwright-core';
import { panelPage } from './panel';
import { chooseFromContextMenu } from './tree';

/** The first line of History that has a text. */
export function historyRow(page: Page, text: string | RegExp): Locator {
  return panelPage(page).getByRole('row').filter({ hasText: text }).first();
}

/** Selects a line of History, and presses a button of its details. */
export async function pressLineButton(row: Locator, name: string): Promise<void> {
  await row.click();
  const details = panelPage(row.page()).getByRole('region', { name: 'Details of the write' });
  await details.getByRole('button', { name, exact: true }).click();
}

/** Opens History… for a row of the tree, and chooses the filter Deleted. */
export async function showDeleted(row: Locator): Promise<void> {
  await chooseFromContextMenu(row, 'History…');
  const filter = { name: 'Deleted', exact: true };
  await panelPage(row.page())
    .getByRole('button', { ...filter, pressed: false })
    .click();
  await panelPage(row.page())
    .getByRole('button', { ...filter, pressed: true })
    .waitFor();
}
