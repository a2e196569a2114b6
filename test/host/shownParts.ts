/**
 * Reads what the extension under development shows in the status bar and in its views. VS Code has no API for that, so
 * the real items are noted when they are created.
 */

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import * as vscode from 'vscode';
import type { MessageToPanel } from '#protocol/messages';
import type { AnyReport, ListPage, ListRow } from '#report/reportView';
import { assertSome, eventually } from '#test/support/eventually';

const shownItems = new Set<vscode.StatusBarItem>();
const views = new Map<string, { view: vscode.TreeView<unknown>; provider: vscode.TreeDataProvider<unknown> }>();

/** Call this before the extension is activated. */
export function noteShownParts(): void {
  const { createStatusBarItem, createTreeView, createWebviewPanel } = vscode.window;
  Object.assign(vscode.window, {
    createWebviewPanel: (...args: Parameters<typeof createWebviewPanel>) => notePage(createWebviewPanel(...args)),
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

const pages = new Map<
  vscode.WebviewPanel,
  {
    view?: AnyReport;
    rows?: readonly ListRow[];
    send?: (message: unknown) => void;
    /** The last event of each name, and the answers by the ids of their requests. */
    readonly received: Map<string, MessageToPanel>;
  }
>();

function notePage(panel: vscode.WebviewPanel): vscode.WebviewPanel {
  const { webview } = panel;
  const page: NonNullable<ReturnType<typeof pages.get>> = { received: new Map() };
  const post = webview.postMessage.bind(webview);
  const listen = webview.onDidReceiveMessage;
  pages.set(panel, page);
  panel.onDidDispose(() => pages.delete(panel));
  Object.assign(webview, {
    postMessage: (
      message: MessageToPanel & { readonly name?: string; readonly data: AnyReport; readonly result?: ListPage },
    ) => {
      page.received.set(message.type === 'event' ? message.name : message.id, message);
      page.rows = message.result?.rows ?? page.rows;
      page.view = message.name === 'view' ? message.data : page.view;
      return post(message);
    },
    onDidReceiveMessage: (listener: (message: unknown) => void) => {
      page.send = listener;
      return listen(listener);
    },
  });
  for (const listener of pageListeners) {
    listener(panel, exchangeWith(page));
  }
  return panel;
}

const pageListeners: ((panel: vscode.WebviewPanel, page: ReturnType<typeof visiblePage>) => void)[] = [];

export function onNewPage(listener: (typeof pageListeners)[number]): void {
  pageListeners.push(listener);
}

/** Returns functions that exchange messages with the extension, as the page of the visible tab does. */
export function visiblePage() {
  const [, page] = [...pages].findLast(([panel]) => panel.visible) ?? assert.fail('No tab is visible.');
  return exchangeWith(page);
}

function exchangeWith(page: NonNullable<ReturnType<typeof pages.get>>) {
  const { received } = page;
  const send = (message: unknown) => page.send?.(message);
  return {
    post: (name: string, data?: unknown) => send({ type: 'event', name, data }),
    navigate: (page: string) => send({ type: 'navigate', page }),
    lastEvent: (name: string): unknown => {
      const message = received.get(name);
      return message?.type === 'event' ? message.data : undefined;
    },
    /** Rejects with the message of a failure. */
    request: async (name: string, params: unknown): Promise<unknown> => {
      const id = randomUUID();
      send({ type: 'request', id, name, params });
      await eventually(`the answer to ${name}`, () => received.has(id));
      const answer = received.get(id);
      if (answer?.type === 'failure') {
        throw new Error(answer.failure.message);
      }
      return answer?.type === 'result' ? answer.result : undefined;
    },
  };
}

/** Returns the report that was last sent to a visible tab. */
export function shownReport(): AnyReport | undefined {
  return [...pages].findLast(([panel]) => panel.visible)?.[1].view;
}

/** Waits until the visible report has a text. */
export async function waitForReportText(pattern: RegExp): Promise<void> {
  await eventually(`${pattern} in the report`, () => assert.match(JSON.stringify(shownReport() ?? ''), pattern));
}

/** Asks for the first rows of the list in the visible report, as its page does. */
export async function shownListRows(): Promise<readonly ListRow[]> {
  const [, page] = [...pages].findLast(([panel]) => panel.visible) ?? assert.fail('No tab is visible.');
  const params = { from: 0, limit: 500, sort: '', descending: false, text: '' };
  page.rows = undefined;
  page.send?.({ type: 'request', id: 'test', name: 'rows', params });
  return eventually('the rows', () => page.rows ?? assert.fail('The tab has not answered.'));
}

/** Presses a button of the visible report, as its page does. Returns its page, and the report at that moment. */
export function pressButton(label: string | RegExp) {
  return eventually(`the button ${label}`, () => {
    const [, page] = [...pages].findLast(([panel]) => panel.visible) ?? assert.fail('No tab is visible.');
    const { view = assert.fail('No report is shown.'), send } = page;
    const inSections = view.sections.flatMap(({ tasks = [], findings = [], table }) => [
      ...tasks,
      ...(table?.rowActions ?? []),
      ...(table?.rowLinks ?? []),
      ...(table?.rowButtons?.flat() ?? []),
      ...findings.flatMap(({ action, nextActions = [] }) => (action ? [action, ...nextActions] : [])),
    ]);
    const all = [...view.actions, ...(view.verdictActions ?? []), ...inSections].filter(each => each !== null);
    const { id } =
      all.find(each => (typeof label === 'string' ? each.label === label : label.test(each.label))) ??
      assert.fail(all.map(each => each.label).join('\n'));
    send?.({ type: 'event', name: 'act', data: { id } });
    return { page, view };
  });
}

/** Like {@link pressButton}, and returns the report that replaces this one. */
export async function reportAfter(label: string | RegExp): Promise<AnyReport> {
  const { page, view: before } = await pressButton(label);
  await eventually(`a new report after ${label}`, () => page.view !== before);
  return page.view as AnyReport;
}

export function statusBarTexts(): readonly string[] {
  return [...shownItems].map(({ text }) => text);
}

/** Returns the tooltip of the entry with a text, as it reads. */
export function statusBarTooltip(text: string): string {
  const { tooltip = '' } = [...shownItems].find(item => item.text.includes(text)) ?? {};
  return (typeof tooltip === 'string' ? tooltip : tooltip.value).replaceAll('&nbsp;', ' ').replaceAll('\\', '');
}

export async function waitForStatus(text: string): Promise<void> {
  await eventually(`'${text}' in the status bar`, () => assertSome(statusBarTexts(), each => each.includes(text)));
}

export function treeView(id: string): vscode.TreeView<unknown> {
  return (views.get(id) ?? assert.fail(`The view ${id} does not exist.`)).view;
}

/** Returns the description of a row, which is found by the labels from the top. Loads the levels on the way. */
export async function describeRow(id: string, ...labels: readonly string[]): Promise<string> {
  const { provider } = views.get(id) ?? assert.fail(`The view ${id} does not exist.`);
  let row: unknown;
  let description = '';
  for (const label of labels) {
    const rows = (await provider.getChildren(row)) ?? [];
    const items = await Promise.all(rows.map(each => provider.getTreeItem(each)));
    const index = items.findIndex(item => item.label === label);
    assert.ok(index >= 0, `No row ${label} among ${items.map(item => item.label)}`);
    row = rows[index];
    description = String(items[index]?.description ?? '');
  }
  return description;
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
