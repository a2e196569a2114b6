import { setTimeout as sleep } from 'node:timers/promises';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type HistoryScope, isAllKeys, isSameScope } from '#capabilities/history/shared/historyScope';
import { withSignal } from '#core/base/abortSignals';
import { emptyBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { DisposableOwner } from '#core/base/disposable';
import { hasCode } from '#core/base/errors';
import { objectOfKey } from '#core/kubernetes/registryObjects';
import { commands } from '#manifest/commands';
import type { StartData } from '#protocol/contract';
import { type HistoryFilter, type HistoryView, history, type LineAction, type PageButton } from '#protocol/history';
import { errorSentence, errorSummary } from '#report/errors/errorSentences';
import { shortened, textLanguage } from '#report/messageText';
import { showError } from '../shared/commandRegistry';
import { type Connection, etcdPrefixesOf } from '../shared/connections/connection';
import { withCancellableProgress } from '../shared/dialogs/dialogs';
import { pickKey } from '../shared/keyPicker/keyPicker';
import { Batcher } from '../shared/panels/batcher';
import { pageTitle } from '../shared/panels/pageList';
import { Panel } from '../shared/panels/panel';
import { RepeatedTask } from '../shared/panels/repeatedTask';
import type { Services } from '../shared/services';
import { isKeyTarget } from '../shared/targets/keyTarget';
import { type DeletedKeysList, deletedLists, type HistoryList, type ListLine } from '../shared/writeLists/historyList';
import { newLineId, noteRow } from '../shared/writeLists/historyRows';
import type { ListOwner } from '../shared/writeLists/listOwner';
import { scopeText } from '../shared/writeLists/rowNames';
import { stateView } from '../shared/writeLists/stateView';
import { savedHistory } from './savedHistory';
import { ShownLines } from './shownLines';
import { TimelineList } from './timelineList';

/** The pace of batches of rows: about one per frame, fewer for a slower page. */
const pace = { interval: 20, max: 2, patience: 1000 };
/** The number of lines below the screen for which older writes are read, so that scrolling rarely waits. */
const linesAhead = 20;
/** The maximum number of scopes whose writes are kept, including the one that is shown. */
const maxTimelines = 3;
const readingNoteId = newLineId();

/** The page History of one connection. It shows rows as soon as they are read, and reads only what the screen needs. */
export class HistoryPage extends DisposableOwner {
  readonly panel: Panel<typeof history>;
  private readonly closing = new AbortController();
  private readonly owner: ListOwner;
  private writes: TimelineList;
  /** The lists of the last scopes, the latest first. They can hold the only copy of writes that are compacted. */
  private timelines: readonly TimelineList[] = [];
  private deleted: DeletedKeysList | undefined;
  /** The scope with which each list was last started. */
  private readonly startedWith = new Map<HistoryList, HistoryScope>();
  private scope: HistoryScope = { prefix: emptyBytes };
  private filter: HistoryFilter = { text: '', isDeleted: false, hasRoutine: false };
  private readonly shown = new ShownLines();
  private routine = 0;
  /** Why the last read has failed. Nothing more is read until the user tries again. */
  private failure: string | undefined;
  /** False until the user or a connection wakes a page of an earlier window, which must not connect on its own. */
  private mayRead: boolean;
  private source: Connection['source'];
  private sentView = '';
  private readonly listing = new RepeatedTask(() => this.listLines());
  private readonly reading = new RepeatedTask(() => this.readLines());
  private readonly completing = new RepeatedTask(() => this.completeLines());
  private readonly batches = this.disposables.add(new Batcher(() => this.send(), pace));

  constructor(
    private readonly services: Services,
    private readonly connectionId: string,
    restoredTab?: vscode.WebviewPanel,
  ) {
    super();
    const { connections } = services;
    this.source = connections.find(connectionId)?.source;
    this.mayRead = !restoredTab || this.source !== undefined;
    this.owner = {
      services,
      connectionId,
      signal: this.closing.signal,
      changed: () => void this.listing.ask(),
      listDeletedValues: () => this.timelines.flatMap(each => each.listDeletedValues()),
    };
    this.writes = this.chooseTimeline(this.scope);
    this.panel = this.disposables.add(this.createPanel(restoredTab));
    this.disposables.addAll(
      { dispose: () => this.closing.abort() },
      this.panel.onDidDispose(() => this.dispose()),
      this.panel.onDidChangeVisibility(() => this.followShownList()),
      connections.onDidChangeList(() => connections.find(connectionId) || this.dispose()),
      connections.onDidChangeState(connection => this.noteConnection(connection)),
    );
  }

  /** Shows the history of a scope. Resolves when its first rows are read, or when that has failed. */
  async show(scope: HistoryScope, isDeleted: boolean): Promise<void> {
    this.scope = scope;
    this.startedWith.clear();
    await this.changeFilter({ text: '', isDeleted, hasRoutine: false });
  }

  /** Brings the page to the front, and lets it connect. */
  reveal(): void {
    this.mayRead = true;
    this.panel.reveal();
  }

  /** Runs an action for a line, if this page still has the line. Never rejects. */
  async act(id: number, action: LineAction): Promise<void> {
    const { list } = this;
    const line = this.shown.find(id);
    if (!line || !list.draw(line).actions.includes(action)) {
      return;
    }
    if (action === 'toggle') {
      this.shown.toggle(id);
      await this.listing.ask();
    } else {
      await this.attempt(action, () => list.act(line, action));
    }
  }

  private get list(): HistoryList {
    return (this.filter.isDeleted && this.deleted) || this.writes;
  }

  private createPanel(restoredTab: vscode.WebviewPanel | undefined): Panel<typeof history> {
    const { services, connectionId } = this;
    return new Panel(services, {
      name: 'history',
      connectionId,
      title: pageTitle('history', this.name),
      icon: 'history',
      contract: history,
      startData: { language: textLanguage, translations: vscode.l10n.bundle } satisfies StartData,
      kept: () => savedHistory(connectionId, this.scope, this.filter.isDeleted),
      restoredTab,
      handlers: {
        requests: { details: ({ id }) => this.select(id) },
        events: {
          ready: () => {
            this.sentView = '';
            this.batches.cancel();
            void this.listing.ask();
          },
          viewport: viewport => {
            this.shown.viewport = viewport;
            this.showScreen();
          },
          taken: () => this.batches.taken(),
          filter: filter => void this.attempt('Filtering', () => this.changeFilter(filter)),
          act: ({ id, action }) => void this.act(id, action),
          mark: request => {
            this.shown.mark(request, line => this.canRevert(line));
            this.batches.ask();
          },
          press: ({ id }) => void this.attempt(id, () => this.press(id)),
          copy: ({ text }) => void vscode.env.clipboard.writeText(text),
        },
      },
    });
  }

  private canRevert(line: ListLine): boolean {
    const { list } = this;
    const isOfFile = this.services.connections.find(this.connectionId)?.configuration.file !== undefined;
    const { actions } = list.draw(line);
    return list.revert !== undefined && !isOfFile && (actions.includes('revert') || actions.includes('restore'));
  }

  private get name(): string {
    return this.services.connections.find(this.connectionId)?.configuration.name ?? this.connectionId;
  }

  private async changeFilter(filter: HistoryFilter): Promise<void> {
    if (filter.isDeleted) {
      await this.loadDeletedList();
    }
    // Nothing of a key that exists is missing, so the question is about the other keys.
    if (filter.isDeleted && this.startedWith.get(this.writes) === this.scope && this.writes.isOfExistingKey) {
      this.scope = { prefix: emptyBytes };
    }
    this.filter = filter;
    this.writes = this.chooseTimeline(this.scope);
    const { list, scope } = this;
    if (this.startedWith.get(list) !== scope) {
      this.startedWith.set(list, scope);
      await list.restart(scope, 'shown');
    }
    await this.showAnew();
  }

  /** Returns the list of a scope. To make room for a new one, it drops the list of a key or a prefix. */
  private chooseTimeline(scope: HistoryScope): TimelineList {
    const chosen =
      this.timelines.find(each => isSameScope(each.scope, scope)) ??
      this.disposables.add(new TimelineList(this.owner, scope, keys => this.restoreGroup(keys)));
    const all = [chosen, ...this.timelines.filter(each => each !== chosen)];
    const dropped = all.length > maxTimelines ? all.findLast(each => !isAllKeys(each.scope)) : undefined;
    if (dropped) {
      dropped.dispose();
      this.disposables.delete(dropped);
    }
    this.timelines = all.filter(each => each !== dropped);
    return chosen;
  }

  private async loadDeletedList(): Promise<DeletedKeysList | undefined> {
    const created = this.deleted ? undefined : await deletedLists.create?.(this.owner);
    this.deleted ??= created && this.disposables.add(created);
    return this.deleted;
  }

  private async showAnew(): Promise<void> {
    this.failure = undefined;
    this.shown.reset();
    this.panel.keep();
    this.followShownList();
    await this.listing.ask();
    await this.reading.ask();
  }

  private followShownList(): void {
    for (const list of presentItems<HistoryList>([...this.timelines, this.deleted])) {
      list.live?.setShown(list === this.list && this.panel.isVisible);
    }
  }

  /** After a new connection, the lists have a closed store. After a restore, their revisions are not the cluster's. */
  private noteConnection({ configuration, source }: Connection): void {
    if (configuration.id !== this.connectionId || !source || source === this.source) {
      return;
    }
    const isFirst = this.source === undefined && this.mayRead && this.failure === undefined;
    this.source = source;
    this.mayRead = true;
    if (!isFirst) {
      void this.attempt('Reading a history again', async () => {
        await Promise.all(
          presentItems<HistoryList>([...this.timelines, this.deleted]).map(list =>
            list.restart(this.scope, 'connected'),
          ),
        );
        await this.showAnew();
      });
    }
  }

  private async listLines(): Promise<void> {
    const { list, filter } = this;
    const started = performance.now();
    // A hidden page lists its lines when it appears again.
    if (!this.panel.isVisible) {
      return;
    }
    try {
      const { lines, routine } = await list.list(filter);
      if (list === this.list && filter === this.filter) {
        this.shown.update(list, lines);
        this.routine = routine;
        this.showScreen();
      }
    } catch (error) {
      this.fail(error);
    }
    // In a flood of writes, the process has other work to do.
    const duration = performance.now() - started;
    await sleep(duration > 20 ? Math.min(3 * duration, 500) : 0);
  }

  private showScreen(): void {
    this.batches.ask();
    void this.reading.ask();
    void this.completing.ask();
  }

  private get needsLines(): boolean {
    const { list, shown, failure, mayRead } = this;
    const isShort = shown.below < linesAhead || list === this.deleted;
    return mayRead && !list.isComplete && failure === undefined && isShort && !this.closing.signal.aborted;
  }

  private async readLines(): Promise<void> {
    const { list } = this;
    if (!this.needsLines) {
      return;
    }
    await list.readMore().catch(error => list === this.list && this.fail(error));
    this.followShownList();
    await this.listing.ask();
  }

  private async completeLines(): Promise<void> {
    try {
      if (await this.list.complete(this.shown.onScreen)) {
        this.batches.ask();
      }
    } catch (error) {
      this.fail(error);
    }
  }

  private fail(error: unknown): void {
    // A list cancels its reads when it begins anew.
    if (!hasCode(error, 'cancelled')) {
      this.services.log.error('Reading a history', error);
      this.failure = errorSentence(error, this.services.connections);
      this.batches.ask();
    }
  }

  /** Sends the view and the rows on screen. Returns false if there is no page. */
  private send(): boolean {
    if (!this.panel.hasPage) {
      return false;
    }
    const view = this.createView();
    const json = JSON.stringify(view);
    if (json !== this.sentView) {
      this.sentView = json;
      this.panel.post('view', view);
    }
    const text = this.filter.isDeleted ? l10n.t('Searching for deleted keys…') : l10n.t('Reading older writes…');
    const isOpenEnded = this.mayRead && !this.list.isComplete && this.failure === undefined;
    this.panel.post('rows', this.shown.draw(this.list, isOpenEnded ? noteRow(readingNoteId, text) : undefined));
    return true;
  }

  private createView(): HistoryView {
    const { list, scope, filter, failure, routine } = this;
    const { connections } = this.services;
    const words = {
      now: Date.now(),
      sentence: (error: unknown) => errorSentence(error, connections),
      summary: errorSummary,
    };
    const state = list.live && stateView(list.live.state, words);
    const isBehind = state !== undefined && state.kind !== 'live' && state.kind !== 'starting';
    const summary = list.summarize();
    const warnings = presentItems([
      failure !== undefined && l10n.t('The list is incomplete: {0}', failure),
      isBehind && `${l10n.t('New writes do not appear.')} ${state.detail}`.trim(),
      !this.mayRead && l10n.t('The history is read when you connect.'),
    ]);
    return {
      ...summary,
      warnings: [...warnings, ...summary.warnings],
      name: shortened(this.name),
      scope: scopeText(scope),
      isOneKey: 'key' in scope && !filter.isDeleted,
      // The seconds of a reconnection would not be counted on.
      state:
        state?.kind === 'reconnecting'
          ? { ...state, label: l10n.t('reconnecting') }
          : state && { ...state, detail: '' },
      filter,
      routine,
      isReading: this.needsLines,
      marked: this.shown.marked.length,
      headingButtons: this.listHeadingButtons(),
    };
  }

  private listHeadingButtons(): readonly PageButton[] {
    const isStopped = this.failure !== undefined || !this.mayRead;
    return presentItems([
      isStopped && { id: 'tryAgain', label: this.mayRead ? l10n.t('Try Again') : l10n.t('Connect') },
      !isAllKeys(this.scope) && { id: 'allKeys', label: l10n.t('All Keys') },
      { id: 'chooseKey', label: l10n.t('Choose Key…') },
      { id: 'why', label: l10n.t('Why: Find Causes') },
      { id: 'refresh', label: l10n.t('Refresh') },
    ]);
  }

  private async press(id: string): Promise<void> {
    const { list, scope, services, connectionId } = this;
    const configuration = services.connections.find(connectionId)?.configuration;
    this.mayRead = true;
    if (id === 'tryAgain') {
      this.failure = undefined;
    } else if (id === 'revertMarked' && this.shown.marked.length > 0) {
      await list.revert?.(this.shown.marked);
    } else if (id === 'allKeys') {
      await this.show({ prefix: emptyBytes }, this.filter.isDeleted);
    } else if (id === 'chooseKey' && configuration) {
      const picked = await pickKey(services, configuration, { title: l10n.t('History'), use: 'past' });
      if (isKeyTarget(picked)) {
        await this.show({ key: picked.key }, false);
      }
    } else if (id === 'why') {
      const isObject = 'key' in scope && objectOfKey(scope.key, etcdPrefixesOf(services.connections, connectionId));
      const target = 'key' in scope && !isObject ? { prefix: scope.key } : scope;
      await vscode.commands.executeCommand(commands.whatChanged, { connectionId, ...target });
    } else if (id === 'refresh') {
      if (await list.restart(scope, 'refresh')) {
        await this.showAnew();
      }
    } else if (list.summarize().buttons.some(button => button.id === id)) {
      await list.press(id);
    }
  }

  private async select(id: number) {
    const line = this.shown.find(id);
    this.shown.selectedId = line?.id;
    return { details: line && (await this.list.details(line)) };
  }

  /** The filter Deleted knows all keys of a deletion, also those that the list of writes has not read. */
  private async restoreGroup(keys: readonly Uint8Array[]): Promise<void> {
    const { scope } = this;
    const deleted = await this.loadDeletedList();
    if (!deleted) {
      return;
    }
    if (this.startedWith.get(deleted) !== scope || !deleted.isComplete || deleted.live?.isFollowing === false) {
      this.startedWith.set(deleted, scope);
      await deleted.restart(scope, 'shown');
      await withCancellableProgress(l10n.t('Searching for deleted keys'), (_report, signal) =>
        withSignal(deleted.readMore(), signal),
      );
      this.followShownList();
    }
    await deleted.restoreWith(keys);
  }

  /** Runs what the user has asked for, and shows its error. The pages that it opens appear in the same tab. */
  private async attempt(what: string, work: () => Promise<void>): Promise<void> {
    try {
      await this.panel.tab.hosting(work);
    } catch (error) {
      if (!hasCode(error, 'cancelled')) {
        this.services.log.error(`History: ${what}`, error);
        showError(this.services, error);
      }
    }
    await this.listing.ask();
  }
}
