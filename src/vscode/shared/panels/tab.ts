/**
 * An editor tab about one connection. It shows one page at a time (a `Panel`), and keeps the others until it is closed:
 * they continue to work, as they do in a hidden tab.
 *
 * A page that is open stays in its tab. A new page goes to the first of these:
 * 1. the tab of its connection that has a page of the same kind (pageList.ts),
 * 2. the tab that has asked for it, with {@link Tab.open} or {@link Tab.hosting},
 * 3. a new tab.
 */
import * as vscode from 'vscode';
import { isRecord } from '../../../core/base/isRecord';
import { commands } from '../../../manifest/commands';
import { panels } from '../../../manifest/ids';
import { navigateMessage, type PagePlace } from '../../../protocol/navigation';
import type { Services } from '../services';
import { openTabs } from './openTabs';
import { isPageName, navigationOf, type PanelName, pageList } from './pageList';

/** What a tab needs of its pages. */
export interface TabPage {
  readonly name: PanelName;
  /** Writes its title, icon and document to the tab. */
  draw(place: PagePlace): void;
  receive(message: unknown): void;
  /** Called when its visibility may have changed. */
  updateVisibility(): void;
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
    webviewPanel.onDidChangeViewState(() => this.current?.updateVisibility());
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
    const tabs = isPageName(name) ? tabsOf(connectionId) : [];
    const shared =
      tabs.find(({ pages }) => pages.some(page => kindOf(page.name) === kindOf(name))) ??
      tabs.find(tab => tab.invitations > 0);
    shared?.webviewPanel.reveal();
    const type = panels[name === 'secretData' || name === 'table' || name === 'watch' ? name : 'pages'];
    if (isPageName(name) && ![...openTabs].some(tab => tab.webviewPanel.title === title)) {
      // After a reload, VS Code hands a tab over only when it is first shown, and an extension cannot show it.
      const isWaiting = ({ input, label, isActive }: vscode.Tab) =>
        input instanceof vscode.TabInputWebview && input.viewType.endsWith(type) && label === title && !isActive;
      void vscode.window.tabGroups.close(
        vscode.window.tabGroups.all.flatMap(group => group.tabs.filter(isWaiting)),
        true,
      );
    }
    const create = () =>
      vscode.window.createWebviewPanel(
        type,
        title,
        { viewColumn: vscode.ViewColumn.Active, preserveFocus },
        { enableScripts: true, localResourceRoots: [mediaFolder(services)], enableFindWidget: true },
      );
    return shared ?? new Tab(services, connectionId, create());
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
    const open = this.pages.map(each => each.name);
    page.draw({
      page: name,
      ...(connection && { navigation: navigationOf(name, connection, open, isPageName(back) ? back : undefined) }),
    });
    page.updateVisibility();
  }

  private receive(message: unknown): void {
    this.isSwitching &&= !(isRecord(message) && message.name === 'ready');
    if (this.isSwitching) {
      return;
    }
    if (!navigateMessage(message)) {
      this.current?.receive(message);
    } else if (kindOf(this.current?.name)) {
      this.open(message.page).catch((error: unknown) => this.services.log.error('Opening a page', error));
    }
  }

  private close(): void {
    if (openTabs.delete(this)) {
      for (const page of this.pages) {
        page.dispose();
      }
    }
  }
}

/** Returns the only folder from which pages load files. */
export function mediaFolder({ extensionUri }: Services): vscode.Uri {
  return vscode.Uri.joinPath(extensionUri, 'dist', 'media');
}

function tabsOf(connectionId: string): readonly Tab[] {
  return [...openTabs].filter(tab => tab instanceof Tab).filter(tab => tab.connectionId === connectionId);
}

function kindOf(name = ''): string | undefined {
  return isPageName(name) ? pageList[name].kind : undefined;
}
