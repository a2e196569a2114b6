import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../core/base/disposable';
import { Emitter } from '../../core/base/emitter';
import { count, record, text } from '../../core/base/shape';
import type { StartData } from '../../protocol/contract';
import { report } from '../../protocol/report';
import { shortened } from '../../report/messageText';
import { textLanguage } from '../../report/numberText';
import type { ReportArea, ReportView } from '../../report/reportView';
import { visible } from '../../report/writers/markdownText';
import { showError } from '../commandRegistry';
import type { PanelName } from '../ids';
import type { ConnectionTarget } from '../keys/keyTarget';
import type { Services } from '../services';
import { Panel } from './panel';

/** A report about a connection, in a tab. */
export interface ReportTab<T> {
  readonly connectionId: string;
  readonly name: string;
  /** In milliseconds since 1970. */
  readonly takenAt: number;
  /** Undefined in a tab of an earlier window, because VS Code restores the tab, but not what it showed. */
  readonly content: T | undefined;
}

export interface ReportTabsOptions<T> {
  readonly panel: PanelName;
  readonly icon: string;
  readonly title: (name: string) => string;
  readonly view: (tab: ReportTab<T>) => ReportView;
  /** Called with the id of an action that the report offers. */
  readonly act: (id: string, tab: ReportTab<T>) => unknown;
  /** Called when the user selects periods of a timeline, with the indexes of the first and the last one. */
  readonly select?: (selected: readonly [from: number, to: number], tab: ReportTab<T>) => void;
}

/** What a tab keeps for the next window. */
const keptTab = record({ connectionId: text(500), name: text(500), takenAt: count });

interface OpenTab<T> {
  readonly panel: Panel<typeof report>;
  tab: ReportTab<T>;
  /** What the page shows, to leave it alone if nothing has changed: selected text stays selected. */
  shown: string;
}

/** The reports of one kind, one tab per connection. */
export class ReportTabs<T> implements Disposable {
  private readonly disposables = new DisposableStore();
  private readonly changes = this.disposables.add(new Emitter<ReadonlySet<string>>());
  private readonly open = new Map<string, OpenTab<T>>();

  /** Fires with the ids of the connections that have a tab, when a tab opens or closes. */
  readonly onDidChangeTabs = this.changes.event;

  constructor(
    private readonly services: Services,
    private readonly options: ReportTabsOptions<T>,
  ) {}

  /** The connection whose report is in the active tab. */
  get active(): string | undefined {
    return [...this.open].find(([, { panel }]) => panel.isActive)?.[0];
  }

  /** The connection of the report that the user is looking at, which a command from the palette is about. */
  get activeTarget(): ConnectionTarget | undefined {
    const { active } = this;
    return active === undefined ? undefined : { connectionId: active };
  }

  /** Returns true if the connection has a tab. */
  isOpen(connectionId: string): boolean {
    return this.open.has(connectionId);
  }

  /** Shows a report in the tab of its connection. */
  show(tab: ReportTab<T>): void {
    const { panel } = this.open.get(tab.connectionId) ?? {};
    if (panel) {
      this.change(tab);
      panel.keep();
      panel.reveal();
    } else {
      this.add(tab);
    }
  }

  /** Changes what a tab shows. It stays where it is, also behind another one. Does nothing if the user has closed it. */
  change(tab: ReportTab<T>): void {
    const entry = this.open.get(tab.connectionId);
    if (entry) {
      entry.tab = tab;
      this.update(tab.connectionId);
    }
  }

  close(connectionId: string): void {
    this.open.get(connectionId)?.panel.dispose();
  }

  /** Shows the view of a report again if it has changed. */
  update(connectionId: string): void {
    const entry = this.open.get(connectionId);
    if (entry && JSON.stringify(this.options.view(entry.tab)) !== entry.shown) {
      this.send(entry);
    }
  }

  /** Takes over a tab of an earlier window. Returns false if its connection no longer exists. */
  restore(restoredTab: vscode.WebviewPanel, kept: unknown): boolean {
    if (!keptTab(kept) || !this.services.connections.find(kept.connectionId)) {
      return false;
    }
    if (this.open.has(kept.connectionId)) {
      restoredTab.dispose();
    } else {
      this.add({ ...kept, content: undefined }, restoredTab);
    }
    return true;
  }

  dispose(): void {
    this.disposables.dispose();
  }

  private add(tab: ReportTab<T>, restoredTab?: vscode.WebviewPanel): void {
    const { connectionId, name } = tab;
    const { options, services } = this;
    const panel = new Panel(services, {
      name: options.panel,
      page: 'report',
      title: options.title(shortened(name)),
      icon: options.icon,
      contract: report,
      startData: { language: textLanguage, translations: vscode.l10n.bundle } satisfies StartData,
      kept: () => ({ connectionId, name: entry.tab.name, takenAt: entry.tab.takenAt }),
      restoredTab,
      handlers: {
        requests: {},
        events: {
          ready: () => this.send(entry),
          copy: ({ text: copied }) => void vscode.env.clipboard.writeText(copied),
          act: ({ id }) => void this.act(id, entry.tab),
          select: ({ from, to }) => options.select?.([from, to], entry.tab),
        },
      },
    });
    const entry: OpenTab<T> = { panel, tab, shown: '' };
    this.open.set(connectionId, entry);
    this.disposables.add(panel);
    panel.onDidDispose(() => {
      this.open.delete(connectionId);
      this.changes.fire(new Set(this.open.keys()));
      this.disposables.delete(panel);
    });
    this.changes.fire(new Set(this.open.keys()));
  }

  private send(entry: OpenTab<T>): void {
    const view = this.options.view(entry.tab);
    entry.shown = JSON.stringify(view);
    entry.panel.post('view', readable(view));
  }

  private async act(id: string, tab: ReportTab<T>): Promise<void> {
    try {
      const { actions, sections } = this.options.view(tab);
      const offered = [
        ...actions,
        ...sections.flatMap(({ findings = [], table }) => [
          ...findings.flatMap(({ action, nextAction }) => [action, nextAction]),
          ...(table?.rowActions ?? []),
        ]),
      ];
      const isOfArea = sections.some(({ treemap }) => treemap && hasAction(treemap.root, id));
      if (isOfArea || offered.some(action => action?.id === id)) {
        await this.options.act(id, tab);
      }
    } catch (error) {
      this.services.log.error(`${this.options.panel}: ${id}`, error);
      await showError(this.services, error);
    }
  }
}

function hasAction({ action, parts = [] }: ReportArea, id: string): boolean {
  return action === id || parts.some(part => hasAction(part, id));
}

/** The maximum length of a text in characters. Longer than any sentence or command, but layout takes time for each. */
const maxText = 4000;

/** Returns a view without invisible characters: a name from a cluster must not look like a different one. */
function readable(view: ReportView): ReportView {
  return JSON.parse(JSON.stringify(view), (name, value: unknown) => {
    if (typeof value !== 'string') {
      return value;
    }
    if (name === 'code') {
      return visible(shortened(value));
    }
    const text = value.length > maxText ? `${value.slice(0, maxText)}…` : value;
    // Commands have several lines.
    return text.split('\n').map(visible).join('\n');
  }) as ReportView;
}
