import { randomBytes } from 'node:crypto';
import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import { hasCode } from '#core/base/errors';
import type { Contract, EventData, EventName, Handlers } from '#protocol/contract';
import type { Failure } from '#protocol/messages';
import type { PagePlace } from '#protocol/navigation';
import { Peer } from '#protocol/peer';
import { errorSentence } from '#report/errors/errorSentences';
import { textLanguage } from '#report/messageText';
import type { Services } from '../services';
import type { PanelName } from './pageList';
import { panelPage } from './panelPage';
import { mediaFolder, Tab, type TabPage } from './tab';

export interface PanelOptions<C extends Contract> {
  readonly name: PanelName;
  /** The connection that it is about. Commands apply to it while its tab is active. */
  readonly connectionId: string;
  /** The name of its bundle in dist/media, if it is not that of the panel. */
  readonly page?: string;
  readonly title: string;
  /** The name of one of VS Code's icons that scripts/build.mjs writes for tabs. */
  readonly icon: string;
  readonly contract: C;
  /** The handler of `ready` sends the complete state. */
  readonly handlers: Handlers<C['toHost']>;
  /** The data that the page contains from the start, including its strings. */
  readonly startData: object;
  /** Returns what a later window needs to show the panel again: only ids, keys and revisions. */
  readonly kept: () => unknown;
  /** The tab that VS Code has restored after a reload. If it is absent, {@link Tab} chooses one. */
  readonly restoredTab?: vscode.WebviewPanel | undefined;
  /** True if a new tab must not take the focus. */
  readonly preserveFocus?: boolean;
}

/**
 * A page in an editor tab. It only displays the state of its owner: the page is discarded while the tab is hidden or
 * shows a different one, and created again afterwards. Each new page reports that it is ready, and receives the current
 * state.
 */
export class Panel<C extends Contract> implements Disposable, TabPage {
  private readonly disposables = new DisposableStore();
  private readonly disposed = this.disposables.add(new Emitter<void>());
  private readonly messages = this.disposables.add(new Emitter<unknown>());
  private readonly peer: Peer<C['toPanel'], C['toHost']>;
  private isReady = false;
  private isDisposed = false;

  private readonly visibility = this.disposables.add(new Emitter<boolean>());
  private wasVisible = true;

  private ownTab: Tab;
  readonly onDidDispose = this.disposed.event;
  /** Fires when the page becomes visible or hidden. A hidden page no longer exists, so messages to it are lost. */
  readonly onDidChangeVisibility = this.visibility.event;

  constructor(
    private readonly services: Services,
    private readonly options: PanelOptions<C>,
  ) {
    this.ownTab = Tab.for(services, options, options.restoredTab);
    this.peer = this.disposables.add(this.createPeer());
    this.tab.show(this);
  }

  get tab(): Tab {
    return this.ownTab;
  }

  get name(): PanelName {
    return this.options.name;
  }

  get isVisible(): boolean {
    return this.tab.current === this && this.tab.webviewPanel.visible;
  }

  /** False while messages to the page would be lost. */
  get hasPage(): boolean {
    return this.isReady;
  }

  reveal(): void {
    this.tab.show(this);
    this.tab.webviewPanel.reveal();
  }

  moveTo(tab: Tab): void {
    // Its tab no longer shows it, so this ends all requests of its page.
    this.updateVisibility();
    this.ownTab = tab;
    tab.show(this);
  }

  draw(place: PagePlace): void {
    const { webviewPanel } = this.tab;
    const folder = mediaFolder(this.services);
    webviewPanel.title = this.options.title;
    webviewPanel.iconPath = iconIn(folder, this.options.icon);
    webviewPanel.webview.options = { enableScripts: true, localResourceRoots: [folder] };
    webviewPanel.webview.html = this.page(folder, place);
  }

  receive(message: unknown): void {
    this.messages.fire(message);
  }

  /** Sends an event to the page if it is ready. A new page receives the complete state instead. */
  post<N extends EventName<C['toPanel']>>(name: N, data: EventData<C['toPanel'], N>): void {
    if (this.isReady) {
      this.peer.post(name, data);
    }
  }

  /** Makes the page store the current result of {@link PanelOptions.kept}. A new page does this automatically. */
  keep(): void {
    if (this.isReady) {
      // Every contract has this event, but TypeScript does not recognize it in a generic one.
      (this.peer as unknown as Peer<Contract['toPanel'], Contract['toHost']>).post('keep', this.options.kept());
    }
  }

  dispose(): void {
    // Its listeners can dispose it as well.
    if (!this.isDisposed) {
      this.isDisposed = true;
      this.disposed.fire();
      this.disposables.dispose();
      this.tab.remove(this);
    }
  }

  /** Fires an event only if the visibility has changed, because VS Code also reports changes of focus. */
  updateVisibility(): void {
    if (this.tab.current !== this) {
      // Nothing may reach the page that has taken its place.
      this.isReady = false;
      this.peer.reset();
    }
    if (this.wasVisible !== this.isVisible) {
      this.wasVisible = this.isVisible;
      this.isReady &&= this.isVisible;
      this.visibility.fire(this.isVisible);
    }
  }

  private createPeer(): Peer<C['toPanel'], C['toHost']> {
    const { contract, handlers, name } = this.options;
    const { log } = this.services;
    return new Peer<C['toPanel'], C['toHost']>({
      port: {
        // VS Code drops messages to a hidden page. The next page receives the complete state.
        post: message => {
          const { webview } = this.tab.webviewPanel;
          webview.postMessage(message).then(undefined, error => log.error(`${name}: post`, error));
        },
        onMessage: this.messages.event,
      },
      sends: contract.toPanel,
      receives: contract.toHost,
      handlers: { ...handlers, events: { ...handlers.events, ready: () => this.begin() } },
      describe: error => this.describe(error),
      onDropped: what => log.info(`${name}: dropped ${what}`),
      onError: (what, error) => log.error(`${name}: ${what}`, error),
    });
  }

  private begin(): void {
    this.peer.reset();
    this.isReady = true;
    this.keep();
    // Every contract has this event, but TypeScript does not recognize it in a generic one.
    const { ready } = this.options.handlers.events as Handlers<Contract['toHost']>['events'];
    ready?.(undefined);
  }

  private describe(error: unknown): Failure {
    if (hasCode(error, 'cancelled')) {
      return { code: 'cancelled', message: '' };
    }
    this.services.log.error(this.options.name, error);
    return { code: 'failed', message: errorSentence(error, this.services.connections) };
  }

  private page(folder: vscode.Uri, place: PagePlace): string {
    const { webview } = this.tab.webviewPanel;
    const { name, page = name, title, startData } = this.options;
    return panelPage({
      script: webview.asWebviewUri(vscode.Uri.joinPath(folder, `${page}.js`)).toString(),
      style: webview.asWebviewUri(vscode.Uri.joinPath(folder, `${page}.css`)).toString(),
      source: webview.cspSource,
      nonce: randomBytes(16).toString('base64url'),
      language: textLanguage,
      title,
      startData: { ...startData, ...place },
    });
  }
}

function iconIn(media: vscode.Uri, name: string): vscode.WebviewPanel['iconPath'] {
  const file = (theme: string) => vscode.Uri.joinPath(media, `${name}${theme}.svg`);
  return { light: file('Light'), dark: file('Dark') };
}
