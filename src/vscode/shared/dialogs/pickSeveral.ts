import type * as vscode from 'vscode';
import { DisposableStore } from '#core/base/disposable';
import { createQuickPick } from './dialogs';

export interface SeveralQuestion {
  readonly title: string;
  readonly placeholder: string;
  /** True if the list stays open when it loses the focus. */
  readonly ignoreFocusOut?: boolean;
}

/**
 * Lets the user choose any number of items. Those that are `picked` are selected at first. The list is shown
 * immediately. It is busy until the items are available, and ignores Enter until then.
 *
 * Pressing Enter on the empty list reaches the extension host as "no items are selected", possibly after the items were
 * set here (vscode: quickInput.ts). Therefore, the answer counts only after VS Code has confirmed the first selection.
 *
 * @returns the chosen items in their order, possibly none; undefined if the list was closed.
 * @throws the error that the promise of items rejects with.
 */
export function pickSeveral<T extends vscode.QuickPickItem>(
  items: readonly T[] | Promise<readonly T[]>,
  { title, placeholder, ignoreFocusOut = false }: SeveralQuestion,
): Promise<readonly T[] | undefined> {
  const disposables = new DisposableStore();
  const pick = disposables.add(createQuickPick<T>());
  pick.title = title;
  pick.placeholder = placeholder;
  pick.ignoreFocusOut = ignoreFocusOut;
  pick.canSelectMany = true;
  pick.busy = true;
  const answer = new Promise<readonly T[] | undefined>((resolve, reject) => {
    disposables.addAll(
      pick.onDidChangeSelection(selected => {
        pick.busy &&= selected.length === 0;
      }),
      pick.onDidAccept(() => {
        if (!pick.busy) {
          resolve(pick.items.filter(item => pick.selectedItems.includes(item)));
        }
      }),
      pick.onDidHide(() => resolve(undefined)),
    );
    Promise.resolve(items).then(listed => {
      const picked = listed.filter(item => item.picked === true);
      pick.items = listed;
      pick.selectedItems = picked;
      pick.busy = picked.length > 0;
    }, reject);
  });
  pick.show();
  return answer.finally(() => disposables.dispose());
}
