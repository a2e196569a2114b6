/** Plays the user on the page Review Changes, and on that of a comparison, with the messages that the page sends. */

import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { commands } from '#manifest/commands';
import { reviewPanel } from '#manifest/ids';
import type { ReviewRowsView, ReviewRowView, ReviewView } from '#protocol/review';
import type { AnyReport } from '#report/reportView';
import { eventually } from '#test/support/eventually';
import { isScripted, scriptDialogs } from './scriptedDialogs';
import { onNewPage, visiblePage } from './shownParts';

type ShownPage = ReturnType<typeof visiblePage>;

export class ReviewedPage {
  constructor(private readonly page: ShownPage) {}

  /** Waits until the visible tab shows rows. */
  static async find(): Promise<ReviewedPage> {
    const page = await eventually('the page Review Changes', () => {
      const found = visiblePage();
      return 'headline' in ((found.lastEvent('view') ?? {}) as object) && found.lastEvent('rows')
        ? found
        : assert.fail();
    });
    return new ReviewedPage(page);
  }

  get view(): ReviewView {
    return this.page.lastEvent('view') as ReviewView;
  }

  get rows(): readonly ReviewRowView[] {
    return (this.page.lastEvent('rows') as ReviewRowsView).rows;
  }

  /** The lines above the rows. */
  get lines(): string {
    const { target, hazards, notes } = this.view;
    return [target, ...hazards.map(hazard => `⚠ ${hazard}`), ...notes].join('\n');
  }

  /** Such as `[x] create /a`, and `[ ] max 1 → 2` for a field. */
  get texts(): readonly string[] {
    const boxes = { on: '[x]', off: '[ ]', some: '[-]' };
    return this.rows.map(({ tick, action, actionText, key, words, hazard }) =>
      [boxes[tick], ...(action === 'field' ? [words] : [actionText, key, hazard && `⚠ ${hazard}`])]
        .filter(Boolean)
        .join(' '),
    );
  }

  async waitForTexts(expected: readonly string[]): Promise<void> {
    await eventually('the rows', () => assert.deepEqual(this.texts, expected));
  }

  /** @param field The beginning of one of its lines. */
  async tick(key: string, isTicked: boolean, field?: string): Promise<void> {
    this.page.post('tick', { ...(await this.find(key, field)), isTicked });
  }

  tickAll(isTicked = true): void {
    this.page.post('tickAll', isTicked);
  }

  filter(text: string): void {
    this.page.post('filter', text);
  }

  async open(key: string): Promise<void> {
    this.page.post('open', await this.find(key));
  }

  /** Presses a button by its label, or `apply`. Returns the page after that has ended. */
  async press(id: string): Promise<ReviewView> {
    return (await this.page.request('press', id)) as ReviewView;
  }

  /** Presses the button that writes, and again if the page first shows new warnings. Returns its message. */
  async apply(): Promise<string> {
    const { message } = await this.press('apply');
    return (message?.text.includes('new warnings') ? (await this.press('apply')).message : message)?.text ?? '';
  }

  private find(key: string, field?: string) {
    return eventually(`the row ${key} ${field ?? ''}`, () => {
      const { generation, rows } = this.page.lastEvent('rows') as ReviewRowsView;
      const isMeant = (row: ReviewRowView) =>
        row.key === key && (field ? row.action === 'field' && row.words.startsWith(field) : true);
      return { generation, id: (rows.find(isMeant) ?? assert.fail(this.texts.join('\n'))).id };
    });
  }
}

let isAnswering = true;

/** Runs a command that opens Review Changes, and returns that page, which no script of dialogs answers. */
export async function openReview(command: string, ...args: readonly unknown[]) {
  isAnswering = false;
  try {
    const ended = vscode.commands.executeCommand(command, ...args);
    return Object.assign(await ReviewedPage.find(), { ended });
  } finally {
    isAnswering = true;
  }
}

/**
 * Lets the script of dialogs answer each page Review Changes as one question, so that a test about a change does not
 * depend on where it is confirmed. The outcome goes to the script as a message, and the page is closed.
 */
export function answerReviewsAsDialogs(): void {
  onNewPage((panel, page) => {
    if (panel.viewType === reviewPanel && isAnswering && isScripted('showWarningMessage')) {
      const { showWarningMessage, showInformationMessage, showErrorMessage } = vscode.window;
      void answer(page, { showWarningMessage, showInformationMessage, showErrorMessage }).finally(() =>
        panel.dispose(),
      );
    }
  });
}

async function answer(
  shown: ShownPage,
  script: Pick<typeof vscode.window, `show${'Warning' | 'Information' | 'Error'}Message`>,
): Promise<void> {
  await eventually('the rows', () => shown.lastEvent('view') !== undefined);
  const page = new ReviewedPage(shown);
  let { view } = page;
  for (;;) {
    const { headline, target, hazards, notes, apply, buttons } = view;
    const label = apply?.label ?? '';
    const verb = label.replace(/( in)? [\d,]+ Keys?$/, '');
    const others = buttons.map(({ id }) => id).filter(id => id.endsWith('…') && id !== 'Save Plan…');
    const detail = [target, ...hazards.map(hazard => `⚠ ${hazard}`), ...notes].join('\n');
    const chosen = await script.showWarningMessage(headline, { modal: true, detail }, label, verb, ...others);
    if (chosen === undefined) {
      return;
    }
    if (!others.includes(chosen)) {
      break;
    }
    view = await page.press(chosen);
  }
  view = await page.press('apply');
  if (/^Nothing was written( yet|\. Another client)/.test(view.message?.text ?? '')) {
    view = await page.press('apply');
  }
  while (view.message) {
    const offered = view.buttons.map(({ id }) => id).filter(id => id === 'Retry' || id === 'Undo');
    const show = view.message.level === 'bad' && view.apply ? script.showErrorMessage : script.showInformationMessage;
    const pressed =
      offered.length > 0 && offered[0] === 'Retry'
        ? await show(view.message.text, ...offered)
        : void show(view.message.text, ...offered);
    if (pressed === undefined) {
      return;
    }
    view = await page.press(pressed);
  }
}

/** Runs Compare With…, and waits until its page shows the result. */
export async function showComparison(target: object) {
  const report = await vscode.commands.executeCommand<AnyReport>(commands.compareWith, target);
  const page = await ReviewedPage.find();
  await eventually('the comparison', () => page.lines.includes(report.facts.join(' · ')));
  return Object.assign(page, { report });
}

/** Presses More… in a comparison, and picks an action. Returns the labels of all. */
export async function chooseAction(page: ReviewedPage, action: string): Promise<readonly string[]> {
  let offered: readonly string[] = [];
  const endScript = scriptDialogs({
    pick: async (items: readonly vscode.QuickPickItem[]) => {
      offered = items.map(({ label }) => label);
      return items.find(({ label }) => label === action);
    },
  });
  await page.press('More…').finally(endScript);
  return offered;
}
