import { setTimeout as sleep } from 'node:timers/promises';
import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '#core/base/disposable';

/** Maximum number of attempts to find the focused row, and the milliseconds between them. */
const maxAttempts = 10;
const retryTime = 50;
/** Milliseconds. VS Code reports a selection after the command that changed it; on a busy machine, seconds later. */
const maxDelay = 2000;

/** The part of a `TreeView` that reports the selection. */
export interface Selection<Row> {
  readonly selection: readonly Row[];
  readonly onDidChangeSelection: (listener: () => void) => Disposable;
}

/**
 * Returns the row of a tree that has the focus. Arrow keys move the focus without changing the selection, but VS Code
 * only reports the selection to extensions (`TreeView.activeItem` is a proposed API). So this toggles whether the
 * focused row is selected, and back: it is the row that the selection gains or loses.
 *
 * While VS Code requests rows again, the selection that it reports lacks them. So an attempt only counts if exactly one
 * row changes, and if the selection is the same before and after. Returns undefined if no attempt counts.
 */
export async function focusedRow<Row>(tree: Selection<Row>): Promise<Row | undefined> {
  const toggle = async () => {
    const disposables = new DisposableStore();
    const reported = new Promise<void>(resolve => {
      disposables.add(tree.onDidChangeSelection(() => resolve()));
    });
    await vscode.commands.executeCommand('list.toggleSelection');
    await Promise.race([reported, sleep(maxDelay)]);
    disposables.dispose();
    return tree.selection;
  };
  for (let attempts = 0; attempts < maxAttempts; attempts++) {
    const before = tree.selection;
    const toggled = await toggle();
    const isComplete = differenceOf(before, await toggle()).length === 0;
    const [row, ...others] = differenceOf(before, toggled);
    if (row && others.length === 0 && isComplete) {
      return row;
    }
    await sleep(retryTime);
  }
  return undefined;
}

/** Returns the rows that are in only one of two selections. */
function differenceOf<Row>(one: readonly Row[], other: readonly Row[]): readonly Row[] {
  return [...one.filter(row => !other.includes(row)), ...other.filter(row => !one.includes(row))];
}

/** Returns all selected rows if the focused row is one of several, otherwise only the focused row. */
export async function focusedRows<Row>(tree: Selection<Row>): Promise<readonly Row[]> {
  const selected = tree.selection;
  const row = await focusedRow(tree);
  if (!row) {
    return [];
  }
  return selected.length > 1 && selected.includes(row) ? selected : [row];
}
