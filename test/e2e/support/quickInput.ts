import type { Locator, Page } from 'playwright-core';
import { taskOf } from '#test/support/declaredCommands';
import { eventually } from '#test/support/eventually';
import { escapePattern } from './patterns';

/** The open quick pick or input box. */
export function quickInput(page: Page): Locator {
  return page.locator('.quick-input-widget:visible');
}

/**
 * Runs a command from the palette, by its title or by `Category: Title`; through All Tasks… if the palette leaves it to
 * that.
 * @param unless Shows that a task is no longer needed, and may not be offered.
 */
export async function runCommand(page: Page, title: string, unless?: Locator): Promise<void> {
  const task = taskOf(title);
  await page.keyboard.press('F1');
  if (task && task.paletteTitle === undefined) {
    await chooseCommand(page, '>', `${taskOf('All Tasks…')?.paletteTitle}`);
    await quickInput(page).getByPlaceholder('What do you want to do?').waitFor();
    await chooseCommand(page, '', task.title, unless);
  } else {
    await chooseCommand(page, '>', task?.paletteTitle ?? title);
  }
}

async function chooseCommand(page: Page, mode: '>' | '', title: string, unless?: Locator): Promise<void> {
  await quickInput(page).locator('input').first().fill(`${mode}${title}`);
  // The row whose whole label it is, since the list also has what merely resembles it.
  const label = quickInput(page)
    .locator('.monaco-list-row .label-name')
    .filter({ hasText: new RegExp(`(^|: )${escapePattern(title)}$`) });
  if (unless) {
    await label.or(unless).first().waitFor();
    if (await unless.isVisible()) {
      return await textInput(page).press('Escape');
    }
  }
  // Not waiting for a navigation: a click that has run the command must never fail.
  await label.first().click({ noWaitAfter: true });
}

/** Types into the open input box, or filters the open quick pick, and accepts. */
export async function enterText(page: Page, text: string): Promise<void> {
  await textInput(page).fill(text);
  await acceptInput(page);
}

/**
 * Answers a file dialog. It overwrites its text when it has listed a folder, and ignores Enter until then.
 * @param listed An entry of the folder, which shows that it is listed.
 */
export async function enterPath(page: Page, folder: string, name: string, listed = name): Promise<void> {
  const input = quickInput(page);
  await input.getByText('..', { exact: true }).waitFor();
  await textInput(page).fill(`${folder}/`);
  await input.getByText(listed, { exact: true }).waitFor();
  await input.locator('.monaco-progress-container.active').waitFor({ state: 'detached' });
  await textInput(page).pressSequentially(name);
  await acceptInput(page);
  await input.waitFor({ state: 'hidden' });
}

/**
 * Accepts the open input box or quick pick as it is. A key press alone can come before the input has the focus, and
 * would then press the button in a panel that had it before.
 */
export async function acceptInput(page: Page): Promise<void> {
  await textInput(page).press('Enter');
}

function textInput(page: Page): Locator {
  return quickInput(page).locator('input.input, .monaco-inputbox input').first();
}

/**
 * Chooses the entry of the open quick pick that contains a text, and returns when the extension has received the
 * choice.
 */
export async function pick(page: Page, label: string | RegExp): Promise<void> {
  // A row that VS Code has reused keeps the hidden second line of its former entry.
  const line = page.locator('.quick-input-list-row:visible').filter({ hasText: label });
  const row = quickInput(page).locator('.monaco-list-row').filter({ has: line }).first();
  // Until then the list stays, and would take what is typed next. It can be shown again at once, so polling could miss
  // that it was closed.
  const list = await row.evaluateHandle(element => {
    const { ownerDocument: document, textContent } = element;
    const state = { isLeft: false };
    const observer = new document.defaultView.MutationObserver(() => {
      const isReplaced = element.getClientRects().length === 0 || element.textContent !== textContent;
      if (isReplaced || document.querySelector('.monaco-dialog-box')) {
        state.isLeft = true;
        observer.disconnect();
      }
    });
    observer.observe(document.body, { subtree: true, childList: true, attributeFilter: ['style'] });
    return state;
  });
  await row.click();
  await eventually(`the list to accept ${label}`, () => list.evaluate(({ isLeft }) => isLeft));
}

/** The labels that the open quick pick shows, from the top. */
export async function pickLabels(page: Page): Promise<string[]> {
  const labels = quickInput(page).locator('.quick-input-list-row:first-child .label-name');
  await labels.first().waitFor();
  const found = await labels.evaluateAll(all =>
    all.map(each => ({ top: each.getBoundingClientRect().top, text: each.textContent ?? '' })),
  );
  return found.sort((a, b) => a.top - b.top).map(({ text }) => text);
}
