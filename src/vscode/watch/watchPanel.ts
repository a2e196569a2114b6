import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { timeOfRevision } from '#capabilities/revisionTimes';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { EtcdscopeError, hasCode, throwIfAborted } from '#core/base/errors';
import { yieldIfDue } from '#core/base/eventLoop';
import { commands } from '#manifest/commands';
import { maxRows, type PutDraft, type PutResult, type WatchStart as StartData, watch } from '#protocol/watch';
import { shortenedKey } from '#report/keyInput';
import { textLanguage } from '#report/messageText';
import { showError } from '../shared/commandRegistry';
import { type Connection, etcdPrefixesOf } from '../shared/connections/connection';
import { resumeConnection } from '../shared/connections/resumeConnection';
import { withCancellableProgress } from '../shared/dialogs/dialogs';
import { saveText } from '../shared/dialogs/saveText';
import { Batcher } from '../shared/panels/batcher';
import { Panel } from '../shared/panels/panel';
import type { Services } from '../shared/services';
import { watchEvents } from '../shared/settings';
import { rangeOfRow } from '../shared/targets/selectedRows';
import { loadDescribeChange } from '../shared/values/messageTypeSettings';
import { type RunState, WatchRun, type WatchStart } from '../shared/writeLists/watchRun';
import { actOnEvent, besideWatch, type EventAction } from './actOnEvent';
import { askStart } from './askStart';
import { EarlierTimes } from './earlierTimes';
import { noFilter } from './entryRing';
import { EntryRows, type RowTools } from './entryRows';
import { eventDetails } from './eventDetails';
import { exportLines } from './exportEvents';
import { LeaseWords } from './leaseWords';
import { PutBar } from './putBar';
import { readBefore } from './readBefore';
import { savedWatch } from './savedWatch';
import { WatchModel } from './watchModel';
import { bytesOfScope, isWithinLeases, scopeName, type WatchScope } from './watchScope';
import { watchView } from './watchView';

/** The pace of batches of rows: about one per frame, fewer for a slower page. */
const pace = { interval: 20, max: 2, patience: 1000 };
/** Milliseconds between updates of the figures. */
const figuresInterval = 1000;
/** The maximum size of the values that one watch stores for comparisons, in bytes. */
const maxValueBytes = 64 * 1024 * 1024;
/** The number of exported lines between two progress reports. */
const linesAtOnce = 100;

/** The part of the list that is visible on the page. */
interface Viewport {
  readonly from: number;
  readonly limit: number;
  readonly isFollowing: boolean;
}

/** One watch in an editor tab. It stores the events, and sends those on screen to the page while the tab is visible. */
export class WatchPanel implements Disposable {
  private readonly disposables = new DisposableStore();
  private readonly model: WatchModel;
  private readonly run: WatchRun;
  private readonly putBar: PutBar;
  private readonly panel: Panel<typeof watch>;
  private readonly batches = this.disposables.add(new Batcher(() => this.showRows(), pace));
  private ticks: NodeJS.Timeout | undefined;
  private tools: RowTools | undefined;
  private entryRows: EntryRows | undefined;
  private viewport: Viewport = { from: 0, limit: 0, isFollowing: true };
  private shownKind: RunState['kind'] = 'starting';
  private shownView = '';
  /** True if the scope had no key when the watch began, and no event since. */
  private isEmpty = false;
  /** False until the user asks a restored watch to continue. */
  private mayConnect: boolean;

  readonly onDidDispose: (listener: () => void) => Disposable;

  constructor(
    private readonly services: Services,
    private readonly scope: WatchScope,
    /** Distinguishes this watch from others of this window. */
    number: number,
    /** Opens a second watch of the same keys. This one stays, because it can have events that were compacted since. */
    openEarlier: (start: WatchStart) => void,
    restoredTab?: vscode.WebviewPanel,
  ) {
    const { connectionId } = scope;
    const name = services.connections.find(connectionId)?.configuration.name ?? connectionId;
    this.mayConnect = restoredTab === undefined;
    // Whoever watches leases wants to see their renewals.
    const filter = { ...noFilter, hasRenewals: isWithinLeases(scope) };
    this.model = new WatchModel(
      { entries: watchEvents(), bytes: maxValueBytes },
      etcdPrefixesOf(services.connections, connectionId),
      filter,
    );
    this.run = this.disposables.add(
      new WatchRun({ range: rangeOfRow(scope), model: this.model, open: () => this.open(), clock: Date.now }),
    );
    this.putBar = new PutBar(services, scope);
    this.panel = this.disposables.add(
      new Panel(services, {
        name: 'watch',
        connectionId,
        title: l10n.t('Watch: {0}', scopeName(scope, this.model.etcdPrefixes) || name),
        icon: 'eye',
        contract: watch,
        startData: { language: textLanguage, translations: vscode.l10n.bundle, watch: number } satisfies StartData,
        kept: () => savedWatch(scope, this.run.afterReload),
        restoredTab,
        handlers: {
          requests: {
            details: ({ id }) => this.details(id),
            fill: ({ id }, signal) => this.fill(id, signal),
            put: draft => this.put(draft),
          },
          events: {
            ready: () => this.begin(),
            viewport: viewport => {
              this.viewport = { ...viewport, limit: Math.min(viewport.limit, maxRows) };
              this.askForRows();
            },
            taken: () => this.batches.taken(),
            filter: filter => this.change(() => this.model.setFilter(filter)),
            pause: () => this.change(() => this.model.pause()),
            resume: () => this.change(() => this.model.resume()),
            clear: () => this.change(() => this.model.clear()),
            newKey: () =>
              void vscode.commands.executeCommand(
                commands.newKey,
                { connectionId, prefix: bytesOfScope(scope) },
                besideWatch,
              ),
            draft: draft => {
              this.putBar.draft = draft;
            },
            undoPut: () => this.attempt('Undoing a put', this.putBar.undo()),
            earlier: () =>
              this.attempt(
                'Choosing a start',
                askStart(services, scope).then(start => start && openEarlier(start)),
              ),
            exportEvents: () => this.attempt('Exporting events', this.export()),
            continue: () => {
              this.mayConnect = true;
              void this.run.continue();
            },
            key: ({ id, action }) => this.act(id, action),
          },
        },
      }),
    );
    this.onDidDispose = this.panel.onDidDispose;
    this.panel.onDidDispose(() => this.dispose());
    this.disposables.add(this.panel.onDidChangeVisibility(isVisible => isVisible || this.rest()));
    this.disposables.add(this.run.onDidChange(() => this.follow()));
    this.disposables.add(services.connections.onDidChangeState(connection => this.resume(connection)));
  }

  /** Runs the watch until the tab is closed. Never throws. */
  async start(start: WatchStart): Promise<void> {
    if (start.from === 'last') {
      const { revision, omitsEvents = false } = start;
      this.model.addMark({ what: 'reloaded', revision, omitsEvents }, Date.now());
    }
    // Not after the tools have loaded: if the window reloads before, its tab must already know the start.
    const end = this.run.start(start);
    await this.loadTools();
    await end;
  }

  private async loadTools(): Promise<void> {
    const describeChange = await loadDescribeChange(this.model.etcdPrefixes);
    if (this.disposables.isDisposed) {
      return;
    }
    const { atRest } = this.services;
    const { connectionId } = this.scope;
    const leases = new LeaseWords(() => this.connectedStore());
    const generation = () => this.services.connections.find(connectionId)?.generation;
    const firstGeneration = generation();
    // A restored cluster uses the same revisions for other writes.
    const timeOf = async (revision: bigint) =>
      generation() === firstGeneration ? timeOfRevision(this.connectedStore(), revision) : undefined;
    this.tools = {
      describeChange,
      valueBefore: async entry => this.model.valueBefore(entry) ?? readBefore(this.connectedStore(), entry),
      isOwnWrite: revision =>
        this.services.connections.find(connectionId)?.source?.store?.hasWritten(revision) === true,
      openValue: (key, value, options) => atRest.open({ connectionId, key }, value, options),
      leaseWords: entry => leases.wordsOf(entry),
      earlierTimes: new EarlierTimes(timeOf, () => this.askForRows()),
      clock: () => performance.now(),
    };
    const rows = new EntryRows(
      this.tools,
      this.model.etcdPrefixes,
      () => this.askForRows(),
      error => this.services.log.error('Describing events', error),
    );
    this.entryRows = rows;
    this.disposables.addAll(
      atRest.onDidChange(id => {
        if (id === connectionId) {
          rows.forget();
          this.askForRows();
        }
      }),
      this.services.keyChanges.event(change => {
        // The event of a write can arrive before the response to it.
        if (change.connectionId === connectionId && !change.isByOtherClient) {
          rows.forget();
          this.askForRows();
        }
      }),
    );
    this.askForRows();
  }

  dispose(): void {
    this.rest();
    this.disposables.dispose();
    // The stack of an error in a library can keep this panel alive, and the events are most of its size.
    this.model.clear();
  }

  private async open() {
    const { connections } = this.services;
    const { connectionId } = this.scope;
    if (this.mayConnect) {
      await connections.connect(connectionId);
    } else {
      await resumeConnection(connections, connectionId);
    }
    return this.connectedStore();
  }

  /**
   * Continues the watch when its connection is open again, and a restored one once the user has connected, for example
   * with a password.
   */
  private resume({ configuration, state }: Connection): void {
    if (configuration.id !== this.scope.connectionId || state.kind !== 'connected') {
      return;
    }
    const { state: run } = this.run;
    const isWaiting = !this.mayConnect && run.kind === 'ended' && run.compactRevision === undefined;
    if (isWaiting) {
      void this.run.continue();
    } else {
      void this.run.resume();
    }
  }

  private connectedStore() {
    const { connectionId } = this.scope;
    const store = this.services.connections.find(connectionId)?.source?.store;
    if (!store) {
      throw new EtcdscopeError('connection.closed', { connectionId });
    }
    return store;
  }

  /** Sends the complete state to a new page. */
  private begin(): void {
    this.rest();
    this.showView();
    this.showFigures();
    this.panel.post('draft', this.putBar.draft);
    this.ticks = setInterval(() => {
      this.showFigures();
      this.showView({ isNeeded: false });
      this.panel.keep();
    }, figuresInterval);
  }

  /** Stops all updates of a hidden page. Events are still stored. */
  private rest(): void {
    clearInterval(this.ticks);
    this.ticks = undefined;
    this.batches.cancel();
  }

  private follow(): void {
    const { state } = this.run;
    const isOther = state.kind !== this.shownKind;
    this.shownKind = state.kind;
    if (isOther && state.kind === 'ended' && state.error !== undefined) {
      this.services.log.error(`Watching on ${this.scope.connectionId}`, state.error);
    }
    if (isOther && state.kind === 'live') {
      this.entryRows?.forget();
      // The watch itself reports a cluster that cannot be read.
      this.countKeys().catch(() => undefined);
    }
    if (this.ticks !== undefined) {
      this.batches.ask();
      if (isOther) {
        this.showView();
      }
    }
  }

  private async countKeys(): Promise<void> {
    this.isEmpty = (await this.connectedStore().range({ ...rangeOfRow(this.scope), countOnly: true })).count === 0;
  }

  private change(change: () => void): void {
    change();
    this.showView();
    this.askForRows();
    this.showFigures();
  }

  /** Sends the rows on screen. Returns false if there is no page. */
  private showRows(): boolean {
    const { model, viewport } = this;
    if (this.ticks === undefined || !this.entryRows) {
      return false;
    }
    const { first, end, generation } = model;
    const from = viewport.isFollowing
      ? Math.max(first, end - viewport.limit)
      : Math.max(first, Math.min(viewport.from, end));
    const { rows, isComplete } = this.entryRows.rows(model.rows(from, from + viewport.limit));
    this.panel.post('rows', { generation, first, end, from, rows });
    if (!isComplete) {
      this.batches.ask();
    }
    return true;
  }

  private askForRows(): void {
    if (this.ticks !== undefined) {
      this.batches.ask();
    }
  }

  private showFigures(): void {
    this.panel.post('figures', this.model.figures(Date.now()));
  }

  /** Sends the view. With `isNeeded: false`, only if it has changed. */
  private showView({ isNeeded = true } = {}): void {
    const { model, run, scope, services } = this;
    this.isEmpty &&= Object.values(model.totals).every(count => count === 0);
    const view = watchView({ isEmpty: this.isEmpty, model, state: run.state, scope, services, rows: this.entryRows });
    const text = JSON.stringify(view);
    if (isNeeded || text !== this.shownView) {
      this.shownView = text;
      this.panel.post('view', view);
    }
  }

  private async details(id: number) {
    const entry = this.model.find(id);
    return entry?.kind === 'event' && this.tools
      ? { details: await eventDetails(entry, this.model.isPinned(entry.key), this.tools, this.model.etcdPrefixes) }
      : {};
  }

  private async fill(id: number, signal: AbortSignal) {
    const key = this.model.keyOf(id);
    return key ? { fill: await this.putBar.fill(key, signal) } : {};
  }

  private async put(draft: PutDraft): Promise<PutResult> {
    const result = await this.putBar.put(draft);
    // VS Code does not always return the focus to a webview after a dialog.
    if (!this.disposables.isDisposed && this.panel.tab.webviewPanel.active) {
      this.panel.reveal();
    }
    return result;
  }

  /**
   * Asks for a file, writes the events to it and opens it. Does nothing if the user closes the dialog.
   * @throws EtcdscopeError `cancelled`; then nothing was written.
   */
  private async export(): Promise<void> {
    const { model, tools } = this;
    if (!tools) {
      return;
    }
    // A copy, because new events can arrive while these are written.
    const events = model.eventsAndBreaks();
    const question = {
      title: l10n.t('Export Events'),
      name: `watch-${shortenedKey(bytesOfScope(this.scope))}`,
      ending: 'jsonl',
      format: l10n.t('JSON lines'),
    };
    await saveText(question, () =>
      withCancellableProgress(l10n.t('Exporting events'), async (report, signal) => {
        const made: string[] = [];
        for await (const line of exportLines(events, tools, model.etcdPrefixes)) {
          throwIfAborted(signal);
          made.push(line);
          await yieldIfDue();
          if (made.length % linesAtOnce === 0) {
            report({ share: made.length / events.length, step: l10n.t('Finding out what changed…') });
          }
        }
        return made.join('');
      }),
    );
  }

  /** Shows an error if the work fails. For work that no request of the page waits for. */
  private attempt(what: string, work: Promise<unknown>): void {
    work.catch((error: unknown) => {
      if (hasCode(error, 'cancelled')) {
        return;
      }
      this.services.log.error(what, error);
      showError(this.services, error);
    });
  }

  /** Runs an action for the key of an event or a pin, if it still exists. */
  act(id: number, action: EventAction): void {
    const key = this.model.keyOf(id);
    const entry = this.model.find(id);
    if (key === undefined) {
      return;
    }
    if (action === 'pin' || action === 'unpin' || action === 'togglePin') {
      const isToPin = action === 'togglePin' ? !this.model.isPinned(key) : action === 'pin';
      this.change(() => (isToPin ? this.model.pin(key) : this.model.unpin(key)));
      return;
    }
    const event = entry?.kind === 'event' ? { ...entry, before: this.model.valueBefore(entry) } : undefined;
    const work = actOnEvent(this.services, { connectionId: this.scope.connectionId, key }, event, action);
    // VS Code does not always return the focus to a webview after a dialog.
    this.attempt(action, action === 'delete' ? work.then(() => this.panel.reveal()) : work);
  }
}
