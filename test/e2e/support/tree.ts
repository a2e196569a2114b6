import type { Locator, Page } from 'playwright-core';
import { submenus } from '#test/support/declaredCommands';
import { escapePattern, exactly } from './patterns';
import { clickRow } from './pointer';
import { enterText, runCommand } from './quickInput';

/** The icon of a view container in the activity bar, by its title. */
export function viewContainerTab(page: Page, title: string): Locator {
  return page.locator('.part.activitybar').getByRole('tab', { name: new RegExp(`^${escapePattern(title)}`) });
}

/** Opens a view container by the title of its icon in the activity bar. */
export async function openViewContainer(page: Page, title: string): Promise<void> {
  const tab = viewContainerTab(page, title);
  if ((await tab.getAttribute('aria-selected')) !== 'true') {
    await tab.click();
  }
}

/** The rows of the sidebar's trees that are on screen; a tree draws no others. */
export function treeRows(page: Page): Locator {
  return page.locator('.part.sidebar .monaco-list-row[role="treeitem"]');
}

/** The row with exactly this label. Narrow it with `under` where several rows share a label. */
export function treeRow(page: Page, label: string, under?: { readonly level: number }): Locator {
  const rows = under ? treeRows(page).and(page.locator(`[aria-level="${under.level}"]`)) : treeRows(page);
  const name = page.locator('.label-name').filter({ hasText: exactly(label) });
  return rows.filter({ has: name }).first();
}

/**
 * Expands a row that is collapsed. Do not use it for a connection that is connecting: that expands automatically, and a
 * click would collapse it.
 */
export async function expandRow(row: Locator): Promise<void> {
  await row.waitFor();
  const expanded = row.and(row.page().locator('[aria-expanded="true"]'));
  if ((await expanded.count()) === 0) {
    await clickRow(row, { isOnTwistie: true });
    await expanded.locator('.monaco-tl-twistie:not(.codicon-tree-item-loading)').waitFor();
  }
}

/** Selects a row with a click, which opens its key. */
export async function openRow(row: Locator): Promise<void> {
  await clickRow(row);
  await row.and(row.page().locator('.selected')).waitFor();
}

/** Reveals a directory with Search Keys…, and returns when the tree has scrolled to its row and expanded it. */
export async function goToDirectory(page: Page, prefix: string): Promise<void> {
  await runCommand(page, 'etcd: Search Keys…');
  await enterText(page, prefix);
  const name = page.locator('.label-name').filter({ hasText: exactly(prefix.split('/').at(-2) ?? '') });
  await treeRows(page).and(page.locator('.selected[aria-expanded="true"]')).filter({ has: name }).waitFor();
}

/** Walks down from a row of the first level, opening each, and gives the last one, which stays as it is. */
export async function revealRow(page: Page, labels: readonly string[]): Promise<Locator> {
  let row: Locator | undefined;
  for (const [index, label] of labels.entries()) {
    if (row) {
      await expandRow(row);
    }
    row = treeRow(page, label, { level: index + 1 });
    await row.waitFor();
  }
  if (!row) {
    throw new Error('No labels to walk along.');
  }
  return row;
}

/** The texts of the rows on screen, from the top: label, and description where there is one. */
export async function treeTexts(page: Page): Promise<{ label: string; description: string }[]> {
  await treeRows(page).first().waitFor();
  const rows = await treeRows(page).evaluateAll(elements =>
    elements.map(element => ({
      top: element.getBoundingClientRect().top,
      label: element.querySelector('.label-name')?.textContent?.trim() ?? '',
      description: element.querySelector('.label-description')?.textContent?.trim() ?? '',
    })),
  );
  return rows.sort((a, b) => a.top - b.top).map(({ label, description }) => ({ label, description }));
}

/** What a screen reader is told if a command has lost its row. A window under automation shows no toasts. */
export function lostRowAlert(page: Page): Locator {
  return page.locator('.monaco-alert', { hasText: 'the row was being updated' });
}

/** Chooses an entry of a row's context menu or of one of its submenus by its title. */
export async function chooseFromContextMenu(row: Locator, title: string): Promise<void> {
  await openContextMenu(row);
  await chooseFromRowMenu(row.page(), title);
}

/** Milliseconds. VS Code draws a change of the tree at most 200 ms after it, and we wait 300 ms between two. */
const restingTime = 600;

/**
 * Opens the menu of a row after the tree has drawn what a previous step has changed. VS Code 1.139 gives the tree the
 * focus at the end of each update, until a timer has noted that the tree has lost it. So an update that ends just after
 * the click closes the menu (`doRefresh` in src/vs/workbench/browser/parts/views/treeView.ts).
 */
async function openContextMenu(row: Locator): Promise<void> {
  await row.waitFor();
  await row.page().locator('.part.sidebar').evaluate(waitForRest, restingTime);
  await clickRow(row, { button: 'right' });
}

/** Runs in the page. A tree that never rests is part of the test, so the wait has a limit. */
function waitForRest(sidebar: { ownerDocument: { defaultView: unknown } }, milliseconds: number): Promise<void> {
  const { MutationObserver } = sidebar.ownerDocument.defaultView as {
    MutationObserver: new (
      changed: () => void,
    ) => { observe(node: unknown, options: object): void; disconnect(): void };
  };
  return new Promise(resolve => {
    const end = () => {
      observer.disconnect();
      resolve();
    };
    let timer = setTimeout(end, milliseconds);
    const observer = new MutationObserver(() => {
      clearTimeout(timer);
      timer = setTimeout(end, milliseconds);
    });
    observer.observe(sidebar, { subtree: true, childList: true, characterData: true });
    setTimeout(end, 5 * milliseconds);
  });
}

/** Does the same in a context menu that is already open. */
export async function chooseFromRowMenu(page: Page, title: string): Promise<void> {
  const submenu = submenus.find(({ titles }) => titles.includes(title));
  if (submenu) {
    // Other kinds of row have the entry in the menu itself. The pointer opens a submenu after a moment.
    await menuEntry(page, title, submenu.label).hover();
  }
  await chooseFromMenu(page, title);
}

/** Chooses an entry of the open menu by its title. */
export async function chooseFromMenu(page: Page, title: string): Promise<void> {
  const entry = menuEntry(page, title);
  // The pointer brings the focus. Not a click: a menu takes none in its first moments, and these last as long as they
  // last.
  await entry.hover();
  await page.keyboard.press('Enter');
  await page.locator('.monaco-menu').first().waitFor({ state: 'detached' });
}

/** Each Escape closes one menu: first the submenu. */
async function closeMenus(page: Page): Promise<void> {
  for (let presses = 0; presses < 2 && (await page.locator('.monaco-menu').count()) > 0; presses++) {
    await page.keyboard.press('Escape');
  }
}

/** The first entry that has one of the titles. */
function menuEntry(page: Page, ...titles: readonly string[]): Locator {
  const hasText = new RegExp(titles.map(title => exactly(title).source).join('|'));
  // Not `.action-item`, which also contains the submenu of an entry.
  return page
    .locator('.monaco-menu .action-menu-item')
    .filter({ has: page.locator('.action-label', { hasText }) })
    .first();
}

/** The titles in a row's context menu and its submenus. It is closed again. */
export async function contextMenuTitles(row: Locator): Promise<string[]> {
  await openContextMenu(row);
  const labels = row.page().locator('.monaco-menu .action-label:not(.separator)');
  await labels.first().waitFor();
  const titles = (await labels.allTextContents()).map(title => title.trim());
  for (const { label, titles: possible } of submenus.filter(({ label }) => titles.includes(label))) {
    await menuEntry(row.page(), label).hover();
    // An entry of the menu itself does not show that the submenu is open.
    await menuEntry(row.page(), ...possible.filter(title => !titles.includes(title))).waitFor();
    titles.push(...(await row.page().locator('.monaco-submenu .action-label:not(.separator)').allTextContents()));
  }
  await closeMenus(row.page());
  return titles.map(title => title.trim());
}
