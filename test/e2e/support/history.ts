import type { Locator, Page } from 'playwright-core';
import { panelPage } from './panel';
import { chooseFromContextMenu } from './tree';

/** The row in the history of a key that has this revision, such as `1,314`. */
export function historyRow(page: Page, revision: string): Locator {
  const panel = panelPage(page);
  return panel.getByRole('row').filter({ has: panel.getByRole('rowheader', { name: revision, exact: true }) });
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
