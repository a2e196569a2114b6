/** Reads and operates the page History in the visible tab, with the messages that its page exchanges. */

import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { isRecord } from '#core/base/collections';
import { commands } from '#manifest/commands';
import type { HistoryFilter, HistoryRow, HistoryView, LineAction } from '#protocol/history';
import type { RowsView } from '#protocol/watch';
import { eventually } from '#test/support/eventually';
import { visiblePage } from './shownParts';

export interface ShownHistory extends HistoryView {
  readonly rows: readonly HistoryRow[];
  /** The rows on screen, one in each line: `key | what changed`, or the text of a note. */
  readonly text: string;
}

function rowText({ event, mark }: HistoryRow): string {
  return event ? `${[event.namespace, event.name].filter(Boolean).join('/')} | ${event.words}` : (mark?.text ?? '');
}

function shownHistory(): ShownHistory {
  const { lastEvent } = visiblePage();
  const view = lastEvent('view');
  const { rows } = (lastEvent('rows') as RowsView<HistoryRow> | undefined) ?? assert.fail('No rows were sent.');
  assert.ok(isRecord(view) && 'headingButtons' in view, 'The tab does not show History.');
  return { ...(view as unknown as HistoryView), rows, text: rows.map(rowText).join('\n') };
}

/** Waits until the rows, the headline or the notes of the page match. */
export function untilHistory(pattern: RegExp): Promise<ShownHistory> {
  return eventually(`${pattern} in History`, () => {
    const shown = shownHistory();
    assert.match([shown.text, shown.headline, shown.detail, ...shown.warnings].join('\n'), pattern);
    return shown;
  });
}

/** Waits until the page has read all that its screen needs. */
export function untilHistoryRead(): Promise<ShownHistory> {
  return eventually('History to be read', () => {
    const shown = shownHistory();
    assert.ok(!shown.isReading && shown.rows.every(({ event }) => event?.timeText !== ''), shown.text);
    return shown;
  });
}

function findRow(pattern: RegExp, action: LineAction): Promise<HistoryRow> {
  return eventually(`a line ${pattern} with the action ${action}`, () => {
    const { rows, text } = shownHistory();
    return rows.find(row => pattern.test(rowText(row)) && row.actions.includes(action)) ?? assert.fail(text);
  });
}

const menuCommands = {
  revert: commands.revertChange,
  restore: commands.revertChange,
  restoreVersion: commands.restoreRevision,
};

/** Chooses an action in the context menu of the first matching line, and waits for its end. */
export async function writeFromLine(pattern: RegExp, action: keyof typeof menuCommands): Promise<void> {
  const { id, actions } = await findRow(pattern, action);
  const context = { webviewSection: 'write', line: id, lineActions: actions.join(' ') };
  await vscode.commands.executeCommand(menuCommands[action], context);
}

/** Presses a button of the first matching line. */
export async function actOnLine(pattern: RegExp, action: LineAction): Promise<void> {
  const { id } = await findRow(pattern, action);
  visiblePage().post('act', { id, action });
}

export async function pressHistoryButton(label: RegExp): Promise<void> {
  const { id } = await eventually(`the button ${label}`, () => {
    const { buttons, headingButtons } = shownHistory();
    const all = [...buttons, ...headingButtons];
    return all.find(each => label.test(each.label)) ?? assert.fail(all.map(each => each.label).join('\n'));
  });
  visiblePage().post('press', { id });
}

export async function filterHistory(change: Partial<HistoryFilter>): Promise<void> {
  const { filter } = await eventually('History', shownHistory);
  visiblePage().post('filter', { ...filter, ...change });
}

/** Opens the filter Deleted, and waits for its search. */
export async function showDeleted(target: object, expected = /^/): Promise<ShownHistory> {
  await vscode.commands.executeCommand(commands.showDeletedKeys, target);
  await eventually('the headline', () => shownHistory().headline !== undefined && !shownHistory().isReading);
  return untilHistory(expected);
}
