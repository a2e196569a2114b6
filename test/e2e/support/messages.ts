import type { Locator, Page } from 'playwright-core';
import { assertSome, eventually } from '#test/support/eventually';

/** The modal dialog that is open. */
export function dialog(page: Page): Locator {
  return page.locator('.monaco-dialog-box');
}

/** What the open dialog says: its message, then on a line of its own the smaller print, where there is one. */
export async function dialogText(page: Page): Promise<string> {
  await dialog(page).locator('.dialog-message-text').waitFor();
  const texts = await dialog(page).locator('.dialog-message-text, .dialog-message-detail').allInnerTexts();
  return texts.filter(text => text !== '').join('\n');
}

export async function pressDialogButton(page: Page, title: string): Promise<void> {
  await dialog(page).getByRole('button', { name: title, exact: true }).click();
}

/** The button in the status bar that shows the messages, and says how many are new. */
export function bell(page: Page): Locator {
  return page.locator('.part.statusbar').getByRole('button', { name: /Notification/ });
}

/** The messages behind the bell, which are all that a window under automation has: it shows no toasts. */
export async function notificationTexts(page: Page): Promise<string[]> {
  const center = page.locator('.notifications-center.visible');
  // VS Code closes the list as soon as its last notification ends, such as one that shows progress.
  await eventually('the list of notifications', async () => {
    if (!(await center.isVisible())) {
      // A click of the pointer can be lost while VS Code updates its status bar.
      await bell(page).dispatchEvent('click');
    }
    return await center.isVisible();
  });
  return await center.locator('.notification-list-item-message').allTextContents();
}

export async function waitForNotification(page: Page, pattern: RegExp): Promise<void> {
  await eventually(`the notification ${pattern}`, async () => {
    const texts = await notificationTexts(page);
    const center = page.locator('.notifications-center.visible');
    // A long list that is open keeps its position, so a new message is out of view until it opens again.
    if (texts.length > 0 && !texts.some(text => pattern.test(text)) && (await center.isVisible())) {
      await bell(page).dispatchEvent('click');
    }
    assertSome(texts, text => pattern.test(text));
  });
}

export async function pressNotificationButton(toast: Locator, title: string): Promise<void> {
  await toast.hover();
  await toast.getByRole('button', { name: title, exact: true }).click();
}
