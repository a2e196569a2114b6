import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { AnswerFormat } from '#capabilities/answer';
import { DisposableOwner } from '#core/base/disposable';
import { hasCode } from '#core/base/errors';
import { count, optional, record, text } from '#core/base/shape';
import { visibleText } from '#core/base/visibleText';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { StartData } from '#protocol/contract';
import { maxCopiedText, report } from '#protocol/report';
import { type Button, isTaskButton, type ReportButton } from '#report/buttons';
import { errorSentence } from '#report/errors/errorSentences';
import { shortened, textLanguage } from '#report/messageText';
import { layOutPage } from '#report/pageLayout';
import {
  type AnyReport,
  againAction,
  exportAction,
  isBlock,
  type ListPage,
  type ListQuery,
  type ReportView,
} from '#report/reportView';
import { dateTimeText } from '#report/timeText';
import { unconfirmed } from '#report/verdict';
import { showError } from '../commandRegistry';
import { saveReport } from '../dialogs/saveReport';
import type { Services } from '../services';
import { maintenanceEnds } from '../writes/maintenanceEnds';
import { OfferedButtons } from './offeredButtons';
import { isPageName, type PanelName, pageTitle } from './pageList';
import { Panel, type PanelOptions } from './panel';
import { runTask } from './runTask';

/** A report about a connection, in a tab. */
export interface ReportTab<T> {
  readonly connectionId: string;
  readonly name: string;
  /** In milliseconds since 1970. */
  readonly takenAt: number;
  readonly content: T;
}

/** What this window can change in a cluster: its keys, or its members and their databases. */
export type ChangedPart = 'keys' | 'members';

/** Replaces what a tab shows. @param takenAt For content that was read anew: when, in milliseconds since 1970. */
export type ChangeContent<T> = (content: T, takenAt?: number) => void;

/** What distinguishes one kind of report from the others. `Own` is the union of the buttons that only it has. */
export interface ReportKind<T, Own extends Button = never> {
  /**
   * The title of the report, for a tab of an earlier window if there is no `restore`, and for one that pageList.ts
   * lacks.
   */
  readonly title?: string | undefined;
  /** The name of one of VS Code's icons that scripts/build.mjs writes for tabs. */
  readonly icon: string;
  readonly view: (tab: ReportTab<T>) => ReportView<Own>;
  /**
   * Asks the questions of the command and runs it, also for {@link againAction}. Returns undefined if the user closes a
   * question.
   */
  readonly run?: (
    target: unknown,
    selected?: unknown,
  ) => Promise<
    { readonly configuration: Pick<ConnectionConfiguration, 'id' | 'name'>; readonly content: T } | undefined
  >;
  /**
   * For {@link exportAction}: the title of the dialog, the end of the file's name, and the formats besides HTML and
   * Markdown.
   */
  readonly exported?: {
    readonly title: string;
    readonly suffix: string;
    readonly formats?: (content: T) => readonly AnswerFormat[];
  };
  /**
   * Runs the buttons that only this report has, and `again` and `export` if there is no `run` or `exported`. `change`
   * replaces what the tab shows; `row` is the id of a row of its list. The pages that it opens appear in the same tab.
   */
  readonly act?: (button: Own, tab: ReportTab<T>, change: ChangeContent<T>, row: number | undefined) => unknown;
  /** For a report that does not follow its cluster: the changes after which it says that it is outdated. */
  readonly outdatedBy?: readonly ChangedPart[] | undefined;
  /**
   * Reads the content again, without the questions of the command, after one of its own buttons has made such a change.
   * Returns undefined to keep it.
   */
  readonly renew?: (tab: ReportTab<T>) => Promise<T | undefined>;
  /** Returns rows of the report's list. */
  readonly rows?: (query: ListQuery, content: T) => ListPage | undefined;
  /** Returns what `restore` needs besides the connection. Never a value or a result. */
  readonly keep?: (content: T) => object | undefined;
  /**
   * Returns the content for a tab of an earlier window, or false to close it. Without this, the tab offers to run the
   * command again.
   */
  readonly restore?: (connectionId: string, kept: unknown) => T | false;
  /** Returns the view for a tab of an earlier window, if it must say more than that its result is gone. */
  readonly lostView?: ((name: string) => ReportView) | undefined;
  /** Called whenever its page appears. */
  readonly shown?: (connectionId: string) => void;
  /** Called when a tab has closed. */
  readonly closed?: (tab: ReportTab<T>) => void;
  /** True if nothing in the report works once its connection is removed. */
  readonly closesWithConnection?: boolean;
}

/** What a tab keeps for the next window. */
const keptTab = record({ connectionId: text(500), name: optional(text(500)), takenAt: optional(count) });

/** The maximum number of rows that one request returns. */
const maxRows = 500;

/** The content of a tab that VS Code has restored without what it showed. */
const lost = Symbol();

interface OpenTab<T, Own extends Button> {
  readonly panel: Panel<typeof report>;
  tab: ReportTab<T | typeof lost>;
  /** Why the result could not be replaced with a new one. */
  failure?: string | undefined;
  /** When the cluster was last changed in a way that concerns the report, in milliseconds since 1970. */
  changedAt?: number;
  /** What the page shows. It is left alone if nothing has changed, so that selected text stays selected. */
  shown?: ShownView<Own>;
}

interface ShownView<Own extends Button> {
  /** What the view was made from. Two results can look the same, and still differ in what their buttons are about. */
  readonly content: unknown;
  readonly json: string;
  /** The JSON of the parts that can have buttons. */
  readonly parts: string;
  /** Counts the changes of these parts. */
  readonly version: number;
  readonly buttons: OfferedButtons<Own>;
}

/** The reports of one kind, one page per connection. The pages of pageList.ts share a tab. */
export class ReportTabs<T, Own extends Button = never> extends DisposableOwner {
  private readonly open = new Map<string, OpenTab<T, Own>>();

  constructor(
    private readonly services: Services,
    private readonly panel: PanelName,
    private readonly kind: ReportKind<T, Own>,
  ) {
    super();
    const { connections } = services;
    if (kind.closesWithConnection) {
      const closeRemoved = () => [...this.open.keys()].filter(id => !connections.find(id)).map(id => this.close(id));
      this.disposables.add(connections.onDidChangeList(closeRemoved));
    }
    if (kind.outdatedBy?.includes('keys')) {
      this.disposables.add(services.keyChanges.event(({ connectionId }) => this.noteChange(connectionId)));
    }
    if (kind.outdatedBy?.includes('members')) {
      this.disposables.add(maintenanceEnds.event(connectionId => this.noteChange(connectionId)));
    }
  }

  isOpen(connectionId: string): boolean {
    return this.open.has(connectionId);
  }

  isVisible(connectionId: string): boolean {
    return this.open.get(connectionId)?.panel.isVisible === true;
  }

  contentOf(connectionId: string): T | undefined {
    const tab = this.open.get(connectionId)?.tab;
    return tab && hasContent(tab) ? tab.content : undefined;
  }

  /** Brings the tab of a connection to the front. Returns false if it has none. */
  reveal(connectionId: string): boolean {
    this.open.get(connectionId)?.panel.reveal();
    return this.isOpen(connectionId);
  }

  /** Runs the command, and shows its result. Returns what the tab shows; undefined if the user closes a question. */
  async run(target: unknown, selected?: unknown): Promise<ReportView<Own> | undefined> {
    const result = await this.kind.run?.(target, selected);
    return result && this.kind.view(this.show(result.configuration, result.content));
  }

  /**
   * Shows a report in the tab of its connection.
   * @param preserveFocus For a new tab that the user did not ask for.
   */
  show(
    { id, name }: Pick<ConnectionConfiguration, 'id' | 'name'>,
    content: T,
    takenAt = Date.now(),
    preserveFocus = false,
  ): ReportTab<T> {
    const tab = { connectionId: id, name, takenAt, content };
    const entry = this.open.get(id);
    if (entry) {
      entry.tab = tab;
      entry.failure = undefined;
      this.update(id);
      entry.panel.keep();
      entry.panel.reveal();
    } else {
      this.add(tab, { preserveFocus });
    }
    return tab;
  }

  close(connectionId: string): void {
    this.open.get(connectionId)?.panel.dispose();
  }

  /** Shows the view of a report again if it has changed. A hidden tab asks for it when it becomes visible. */
  update(connectionId: string): void {
    const entry = this.open.get(connectionId);
    if (entry?.panel.hasPage) {
      this.send(entry, 'ifChanged');
    }
  }

  /** Takes over a tab of an earlier window. Returns false if its connection no longer exists. */
  restore(restoredTab: vscode.WebviewPanel, kept: unknown): boolean {
    const connection = keptTab(kept) && this.services.connections.find(kept.connectionId);
    if (!connection) {
      return false;
    }
    const { connectionId, name = connection.configuration.name, takenAt = 0 } = kept;
    if (this.open.has(connectionId)) {
      restoredTab.dispose();
      return true;
    }
    const content = this.kind.restore ? this.kind.restore(connectionId, kept) : lost;
    if (content !== false) {
      this.add({ connectionId, name, takenAt, content }, { restoredTab });
    }
    return content !== false;
  }

  private add(
    tab: OpenTab<T, Own>['tab'],
    opening: Pick<PanelOptions<typeof report>, 'restoredTab' | 'preserveFocus'>,
  ): void {
    const { connectionId, name } = tab;
    const { kind, services } = this;
    const panel = new Panel(services, {
      name: this.panel,
      connectionId,
      page: 'report',
      title: this.titleOfTab(name),
      icon: kind.icon,
      contract: report,
      startData: { language: textLanguage, translations: vscode.l10n.bundle } satisfies StartData,
      kept: () => {
        const { content, ...rest } = entry.tab;
        return { ...(content !== lost && kind.keep?.(content)), ...rest };
      },
      ...opening,
      handlers: {
        requests: { rows: query => this.rows(query, entry) },
        events: {
          ready: () => {
            this.send(entry, 'always');
            kind.shown?.(connectionId);
          },
          copy: ({ text: copied }) => void vscode.env.clipboard.writeText(copied),
          act: ({ id, row }) => void this.act(id, entry, row),
        },
      },
    });
    const entry: OpenTab<T, Own> = { panel, tab };
    this.open.set(connectionId, entry);
    this.disposables.add(panel);
    panel.onDidDispose(() => {
      this.open.delete(connectionId);
      if (hasContent(entry.tab)) {
        kind.closed?.(entry.tab);
      }
      this.disposables.delete(panel);
    });
  }

  private titleOfTab(name: string): string {
    return isPageName(this.panel) ? pageTitle(this.panel, name) : `${this.kind.title}: ${shortened(name)}`;
  }

  private change(entry: OpenTab<T, Own>, tab: ReportTab<T>): void {
    if (tab.takenAt > entry.tab.takenAt) {
      entry.failure = undefined;
    }
    entry.tab = tab;
    this.update(tab.connectionId);
  }

  private noteChange(connectionId: string): void {
    const entry = this.open.get(connectionId);
    if (!entry) {
      return;
    }
    // A change of many keys has an event for each of them.
    const wasOutdated = isOutdated(entry);
    entry.changedAt = Date.now();
    if (!wasOutdated) {
      this.update(connectionId);
    }
  }

  private send(entry: OpenTab<T, Own>, when: 'always' | 'ifChanged'): void {
    const { shown, tab } = entry;
    const view = layOutPage(this.viewOf(entry));
    const json = JSON.stringify(view);
    const isSame = shown?.json === json && shown.content === tab.content;
    // A new revision in the heading of a live page must not make its buttons invalid.
    const parts = JSON.stringify({ ...view, facts: undefined, verdict: undefined });
    const hasSameButtons = shown?.parts === parts && shown.content === tab.content;
    const version = (shown?.version ?? 0) + Number(!hasSameButtons);
    const buttons = new OfferedButtons(view, version);
    entry.shown = { content: tab.content, json, parts, version, buttons };
    if (when === 'always' || !isSame) {
      entry.panel.post('view', readable(buttons.writeJson()));
    }
  }

  private viewOf(entry: OpenTab<T, Own>): ReportView<Own> {
    const { tab, failure: reason } = entry;
    if (!hasContent(tab)) {
      return this.kind.lostView?.(tab.name) ?? lostView(this.kind.title ?? this.titleOfTab(tab.name), tab.name);
    }
    const view = this.kind.view(tab);
    if (reason === undefined) {
      return isOutdated(entry) ? outdatedView(view) : view;
    }
    const time = dateTimeText(tab.takenAt, textLanguage);
    return {
      ...view,
      verdict: unconfirmed(view.verdict),
      notice: [l10n.t('This result is from {time}. A new attempt failed: {reason}', { time, reason })],
    };
  }

  private rows(query: ListQuery, { tab }: OpenTab<T, Own>): ListPage {
    const page = hasContent(tab) && this.kind.rows?.({ ...query, limit: Math.min(query.limit, maxRows) }, tab.content);
    return page ? readable(JSON.stringify(page)) : { total: 0, rows: [] };
  }

  private async act(id: string, entry: OpenTab<T, Own>, row: number | undefined): Promise<void> {
    const button = entry.shown?.buttons.find(id);
    if (!button) {
      return;
    }
    try {
      await this.press(button, entry, row);
    } catch (error) {
      if (!hasCode(error, 'cancelled')) {
        this.services.log.error(`${this.panel}: ${button.id}`, error);
        showError(this.services, error);
      }
    }
  }

  private async press(button: ReportButton<Own>, entry: OpenTab<T, Own>, row: number | undefined): Promise<void> {
    const { tab, panel } = entry;
    const { run, exported, act, view, renew } = this.kind;
    if (button.id === againAction && run) {
      await this.repeat(entry, () => this.run({ connectionId: tab.connectionId }));
      return;
    }
    if (!hasContent(tab)) {
      return;
    }
    if (button.id === exportAction && exported) {
      const question = { title: exported.title, name: `${tab.name}-${exported.suffix}` };
      await saveReport(question, () => forFile(view(tab)), exported.formats?.(tab.content));
      return;
    }
    const change: ChangeContent<T> = (content, takenAt = tab.takenAt) =>
      this.change(entry, { ...tab, content, takenAt });
    const { changedAt } = entry;
    const work = () =>
      isTaskButton(button)
        ? runTask(this.services.connections, button, tab.connectionId)
        : act?.(button as Own, tab, change, row);
    await panel.tab.hosting(work);
    if (renew && entry.changedAt !== changedAt && isOutdated(entry) && this.isOpen(tab.connectionId)) {
      const content = await this.repeat(entry, () => renew(tab));
      if (content !== undefined) {
        change(content, Date.now());
      }
    }
  }

  /** Reads a result again. If that fails, the tab must not look current. */
  private async repeat<Result>(entry: OpenTab<T, Own>, read: () => Promise<Result>): Promise<Result> {
    const { connectionId } = entry.tab;
    try {
      return await read();
    } catch (error) {
      if (!hasCode(error, 'cancelled')) {
        entry.failure = errorSentence(error, this.services.connections);
        this.update(connectionId);
      }
      throw error;
    }
  }
}

function hasContent<T>(tab: ReportTab<T | typeof lost>): tab is ReportTab<T> {
  return tab.content !== lost;
}

function isOutdated({ changedAt = 0, tab }: Pick<OpenTab<unknown, never>, 'changedAt' | 'tab'>): boolean {
  return changedAt > tab.takenAt;
}

function outdatedView<Own extends Button>(view: ReportView<Own>): ReportView<Own> {
  const sentence = l10n.t('The cluster was changed after this result. Refresh it to see the new state.');
  // The report's own notice can say that it is incomplete.
  const notice = view.notice ? [sentence, ' ', ...view.notice] : [sentence];
  return { ...view, verdict: unconfirmed(view.verdict), notice };
}

/** Omits the sections that consist of buttons. */
function forFile(view: AnyReport): AnyReport {
  return { ...view, sections: view.sections.filter(({ tiles, tasks }) => !tiles && !tasks) };
}

function lostView(title: string, name: string): ReportView {
  return {
    title,
    facts: [name],
    verdict: {
      level: 'information',
      sentence: l10n.t('The result was not kept when the window reloaded.'),
      detail: l10n.t('Run it again to see it.'),
    },
    sections: [],
    actions: [{ id: againAction, label: l10n.t('Run Again'), isPrimary: true }],
  };
}

/** The maximum length of a text in characters. Longer than any sentence or command, but layout takes time for each. */
const maxText = 4000;

/** Parses JSON for a page, without invisible characters: a name from a cluster must not look like a different one. */
function readable<T>(json: string): T {
  return JSON.parse(json, (name, value: unknown) => {
    if (typeof value !== 'string') {
      return value;
    }
    if (name === 'code') {
      return visibleText(shortened(value));
    }
    const limit = isBlock(value) ? maxCopiedText : maxText;
    const text = value.length > limit ? `${value.slice(0, limit)}…` : value;
    // Commands have several lines.
    return text.split('\n').map(visibleText).join('\n');
  }) as T;
}
