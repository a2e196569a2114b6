/**
 * Reads what the extension under development shows in the status bar and in its views. VS Code has no API for that, so the real items are
 * noted when they are created.
 */
import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { assertSome, eventually } from '../support/eventually';

const shownItems = new Set<vscode.StatusBarItem>();
const views = new Map<string, { view: vscode.TreeView<unknown>; provider: vscode.TreeDataProvider<unknown> }>();

/** Call this before the extension is activated. */
export function noteShownParts(): void {
  const { createStatusBarItem, createTreeView } = vscode.window;
  Object.assign(vscode.window, {
    createStatusBarItem: (...args: Parameters<typeof createStatusBarItem>) => {
      const item = createStatusBarItem(...args);
      for (const method of ['show', 'hide', 'dispose'] as const) {
        const original = item[method].bind(item);
        item[method] = () => {
          shownItems[method === 'show' ? 'add' : 'delete'](item);
          original();
        };
      }
      return item;
    },
    createTreeView: (id: string, options: vscode.TreeViewOptions<unknown>) => {
      const view = createTreeView(id, options);
      views.set(id, { view, provider: options.treeDataProvider });
      return view;
    },
  });
}

export function statusBarTexts(): readonly string[] {
  return [...shownItems].map(({ text }) => text);
}

export async function waitForStatus(text: string): Promise<void> {
  await eventually(`'${text}' in the status bar`, () => assertSome(statusBarTexts(), each => each.includes(text)));
}

export function treeView(id: string): vscode.TreeView<unknown> {
  return (views.get(id) ?? assert.fail(`The view ${id} does not exist.`)).view;
}

/** Waits until a view is visible and has a text in its title, its message or its top rows. */
export async function waitForViewText(id: string, pattern: RegExp): Promise<void> {
  await eventually(`${pattern} in ${id}`, async () => {
    const { visible, description, message } = treeView(id);
    const provider = views.get(id)?.provider;
    const rows = (await provider?.getChildren()) ?? [];
    const items = await Promise.all(rows.slice(0, 20).map(row => provider?.getTreeItem(row)));
    const labels = items.map(
      item => `${typeof item?.label === 'object' ? item.label.label : item?.label} ${item?.description}`,
    );
    assert.match([description, message, ...labels].join('\n'), pattern);
    return visible;
  });
}
