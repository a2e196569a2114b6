/**
 * An editor tab about one connection. It shows one page at a time (a `Panel`), and keeps the others until it is closed:
 * they continue to work, as they do in a hidden tab.
 *
 * A connection has one such tab for all pages of pageList.ts, until the user moves a page to the side. A page that is
 * open stays in its tab. A new page goes to the tab that has asked for it, otherwise to the oldest one.
 */

import * as vscode from 'vscode';
import { isRecord } from '#core/base/collections';
import { commands } from '#manifest/commands';
import { panels, reviewPanel } from '#manifest/ids';
import { moveAsideMessage, navigateMessage, type PagePlace } from '#protocol/navigation';
import type { Services } from '../services';
import { openTabs } from './openTabs';
import { isPageName, listPages, navigationOf, type PanelName, pageList, pageTitle } from './pageList';

/** What a tab needs of its pages. */
export interface TabPage {
  readonly name: PanelName;
  /** Writes its title, icon and document to the tab. */
  draw(place: PagePlace): void;
  receive(message: unknown): void;
  /** Called when its visibility may have changed. */
  updateVisibility(): void;
  /** Called after its tab has given it up. */
  moveTo(tab: Tab): void;
  dispose(): void;
}

interface NewPage {
  readonly name: PanelName;
  readonly title: string;
  readonly connectionId: string;
  readonly preserveFocus?: boolean;
}

export class Tab {
  private pages: readonly TabPage[] = [];
  /** The pages that the user has navigated through. The last one is shown. */
  private trail: readonly TabPage[] = [];
  /** True until a new page is ready. Until then, messages can still come from the previous page. */
  private isSwitching = false;
  /** The number of running commands whose pages open here. */
  private invitations = 0;

  private constructor(
    private readonly services: Services,
    readonly connectionId: string,
    readonly webviewPanel: vscode.WebviewPanel,
  ) {
    openTabs.add(this);
    webviewPanel.webview.onDidReceiveMessage(message => this.receive(message));
    webviewPanel.onDidChangeViewState(() => {
      this.current?.updateVisibility();
      this.announce();
    });
    webviewPanel.onDidDispose(() => this.close());
  }

  /** Returns the tab for a new page. */
  static for(
    services: Services,
    { name, title, connectionId, preserveFocus = false }: NewPage,
    restored: vscode.WebviewPanel | undefined,
  ): Tab {
    if (restored) {
      return new Tab(services, connectionId, restored);
    }
    const connection = isPageName(name) ? services.connections.find(connectionId) : undefined;
    const tabs = connection ? tabsOf(connectionId) : [];
    const shared = tabs.find(tab => tab.invitations > 0) ?? tabs[0];
    if (shared) {
      shared.webviewPanel.reveal();
      return shared;
    }
    if (connection) {
      const titles = listPages('strip', connection).map(page => pageTitle(page, connection.configuration.name));
      closeUnrestoredTabs([title, ...titles]);
    }
    const type = panels[name === 'secretData' || name === 'table' || name === 'watch' ? name : 'pages'];
    const place = { viewColumn: vscode.ViewColumn.Active, preserveFocus };
    const created = createWebviewPanel(services, name === 'review' ? reviewPanel : type, title, place);
    return new Tab(services, connectionId, created);
  }

  /** False for a watch, a table and other panels that keep a tab to themselves. */
  get hasStrip(): boolean {
    return isPageName(this.current?.name ?? '');
  }

  get current(): TabPage | undefined {
    return this.trail.at(-1);
  }

  /** Makes a page the current one, and adds it if it is new. */
  show(page: TabPage): void {
    const before = this.current;
    if (page !== before) {
      const index = this.trail.indexOf(page);
      this.pages = [...new Set([...this.pages, page])];
      this.trail = index < 0 ? [...this.trail, page] : this.trail.slice(0, index + 1);
      this.isSwitching = before !== undefined;
      before?.updateVisibility();
      this.draw(page);
    }
  }

  /** Removes a page. The tab closes with its last one. */
  remove(page: TabPage): void {
    if (!openTabs.has(this)) {
      return;
    }
    const wasCurrent = page === this.current;
    this.pages = this.pages.filter(each => each !== page);
    this.trail = this.trail.filter(each => each !== page);
    const next = this.current ?? this.pages.at(-1);
    if (!next) {
      this.close();
      this.webviewPanel.dispose();
    } else if (wasCurrent) {
      this.trail = [...this.trail.slice(0, -1), next];
      this.isSwitching = true;
      this.draw(next);
    }
  }

  /** Shows a page about the same connection in the state in which it was left. If it is not open, runs its command. */
  private async open(name: string): Promise<void> {
    for (const tab of tabsOf(this.connectionId)) {
      const page = tab.pages.find(each => each.name === name);
      if (page) {
        tab.show(page);
        return tab.webviewPanel.reveal();
      }
    }
    const command = isPageName(name) && pageList[name].command;
    if (command) {
      await this.hosting(() => vscode.commands.executeCommand(commands[command], { connectionId: this.connectionId }));
    }
  }

  /**
   * Moves the current page to a new tab beside this one, which then shows the page before it, or the first one of the
   * strip.
   */
  private async moveAside(): Promise<void> {
    const { services, connectionId, current: page } = this;
    const connection = services.connections.find(connectionId);
    const [first] = connection ? listPages('strip', connection) : [];
    if (!page || !first) {
      return;
    }
    const { title } = this.webviewPanel;
    if (this.pages.length === 1 && page.name !== first && tabsOf(connectionId).length === 1) {
      await this.open(first);
    }
    if (!this.pages.includes(page)) {
      return;
    }
    const place = { viewColumn: vscode.ViewColumn.Beside };
    const aside = new Tab(services, connectionId, createWebviewPanel(services, panels.pages, title, place));
    this.remove(page);
    page.moveTo(aside);
  }

  /** Runs something, usually a command. The pages that it opens about the same connection appear in this tab. */
  async hosting(work: () => unknown): Promise<void> {
    this.invitations++;
    try {
      await work();
    } finally {
      this.invitations--;
    }
  }

  private draw(page: TabPage): void {
    const { name } = page;
    const connection = isPageName(name) && this.services.connections.find(this.connectionId);
    const back = this.trail.at(-2)?.name ?? '';
    const open = tabsOf(this.connectionId).flatMap(tab => tab.pages.map(each => each.name));
    page.draw({
      page: name,
      ...(connection && { navigation: navigationOf(name, connection, open, isPageName(back) ? back : undefined) }),
    });
    page.updateVisibility();
    this.announce();
  }

  private announce(): void {
    const isActive = openTabs.has(this) && this.webviewPanel.active;
    this.services.selection.update(isActive ? this.connectionId : undefined);
  }

  private receive(message: unknown): void {
    this.isSwitching &&= !(isRecord(message) && message.name === 'ready');
    if (this.isSwitching) {
      return;
    }
    const logFailure = (error: unknown) => this.services.log.error('Opening a page', error);
    if (this.hasStrip && navigateMessage(message)) {
      this.open(message.page).catch(logFailure);
    } else if (this.hasStrip && moveAsideMessage(message)) {
      this.moveAside().catch(logFailure);
    } else {
      this.current?.receive(message);
    }
  }

  private close(): void {
    if (openTabs.delete(this)) {
      for (const page of this.pages) {
        page.dispose();
      }
      this.announce();
    }
  }
}

/** Returns the only folder from which pages load files. */
export function mediaFolder({ extensionUri }: Services): vscode.Uri {
  return vscode.Uri.joinPath(extensionUri, 'dist', 'media');
}

function createWebviewPanel(
  services: Services,
  type: string,
  title: string,
  place: { readonly viewColumn: vscode.ViewColumn; readonly preserveFocus?: boolean },
): vscode.WebviewPanel {
  const options = { enableScripts: true, localResourceRoots: [mediaFolder(services)], enableFindWidget: true };
  return vscode.window.createWebviewPanel(type, title, place, options);
}

/** Returns the tabs with the strip of a connection, the oldest first. */
function tabsOf(connectionId: string): readonly Tab[] {
  return [...openTabs]
    .filter(tab => tab instanceof Tab)
    .filter(tab => tab.connectionId === connectionId && tab.hasStrip);
}

/** After a reload, VS Code hands a tab over only when it is first shown, and an extension cannot show it. */
function closeUnrestoredTabs(titles: readonly string[]): void {
  // Two connections can have the same name.
  const restored = [...openTabs].map(tab => tab.webviewPanel.title);
  const isWaiting = ({ input, label, isActive }: vscode.Tab) =>
    input instanceof vscode.TabInputWebview &&
    input.viewType.endsWith(panels.pages) &&
    titles.includes(label) &&
    !restored.includes(label) &&
    !isActive;
  const waiting = vscode.window.tabGroups.all.flatMap(group => group.tabs.filter(isWaiting));
  void vscode.window.tabGroups.close(waiting, true);
}
