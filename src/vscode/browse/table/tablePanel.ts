import * as vscode from 'vscode';
import { equalBytes } from '#core/base/bytes';
import { type Disposable, DisposableOwner, toDisposable } from '#core/base/disposable';
import { hasCode } from '#core/base/errors';
import { type CommandId, commands } from '#manifest/commands';
import { views } from '#manifest/ids';
import type { Handlers } from '#protocol/contract';
import { type RowContext, type TableSort, type TableStart, table as tableContract } from '#protocol/tableMessages';
import { textLanguage } from '#report/messageText';
import { showError, showLostRow } from '../../shared/commandRegistry';
import { shownSource } from '../../shared/connections/connectedSource';
import { etcdPrefixesOf } from '../../shared/connections/connection';
import { resumeConnection } from '../../shared/connections/resumeConnection';
import { Batcher } from '../../shared/panels/batcher';
import { Panel } from '../../shared/panels/panel';
import type { Services } from '../../shared/services';
import { delimiterOf } from '../../shared/settings';
import type { KeyTarget, PrefixTarget } from '../../shared/targets/keyTarget';
import { askColumns } from './askColumns';
import { chooseKind, chooseNamespace, type TypedAhead } from './chooseTable';
import type { KeyView, KeyViews } from './keyViews';
import type { LiveTable } from './liveTable';
import type { ListEntry } from './rowList';
import type { RowChoice } from './savedTable';
import { saveTable, type TableChoice } from './savedTable';
import { drawFrame } from './tableFrame';
import { findObjectsPlace, tableTitle } from './tablePlace';
import { TableSession } from './tableSession';

/** The pace of frames: fast enough for a key that is held down, and slower for a slow page. */
const pace = { interval: 30, max: 2, patience: 1000 };
/** Milliseconds between the frames in which only ages change. */
const tickInterval = 1000;

/** The number of tables that Escape can return to. */
const maxHistory = 50;
/** The number of rows whose fields are offered as columns. */
const maxOfferedRows = 1000;

/** A table that the tab has shown, and the id of the row that had the cursor. */
interface VisitedTable {
  readonly choice: TableChoice;
  readonly cursor: string | undefined;
}

/** One table in an editor tab. It reads only while the tab is visible. */
export class TablePanel extends DisposableOwner {
  private readonly panel: Panel<typeof tableContract>;
  private readonly frames = this.disposables.add(new Batcher(() => this.sendFrame(), pace));
  private session: TableSession | undefined;
  /** Present while the tab is visible. */
  private activity: Disposable | undefined;
  private sentFrame = '';
  private history: readonly VisitedTable[] = [];
  /** The row that had the cursor when the user left the table that is being opened again. */
  private cursor: string | undefined;
  /** The namespace for the next kind. It stays while the table shows a kind that has none. */
  private namespace: string | undefined;
  /** True while a question of the page is open, so that a key that is held down does not queue more of them. */
  private isAsking = false;
  private typedAhead: TypedAhead = { text: '' };

  readonly onDidDispose: (listener: () => void) => Disposable;

  constructor(
    private readonly services: Services & { readonly keyViews: KeyViews },
    private choice: TableChoice,
    /** Distinguishes this table from others of this window. */
    number: number,
    restoredTab?: vscode.WebviewPanel,
  ) {
    super();
    const { connections, atRest } = services;
    const { connectionId } = choice;
    this.namespace = this.place?.namespace;
    this.panel = this.disposables.add(
      new Panel(services, {
        name: 'table',
        connectionId,
        title: this.title,
        icon: 'table',
        contract: tableContract,
        startData: {
          language: textLanguage,
          translations: vscode.l10n.bundle,
          table: number,
          view: views.keyspace,
        } satisfies TableStart,
        kept: () => saveTable(this.choice),
        restoredTab,
        handlers: { requests: {}, events: this.createHandlers() },
      }),
    );
    this.onDidDispose = this.panel.onDidDispose;
    this.panel.onDidDispose(() => this.dispose());
    this.disposables.addAll(
      toDisposable(() => this.session?.dispose()),
      toDisposable(() => this.activity?.dispose()),
      this.panel.onDidChangeVisibility(() => this.update()),
      connections.onDidChangeState(() => this.update()),
      connections.onDidChangeList(() => this.update()),
      atRest.onDidChange(id => {
        if (id === connectionId) {
          this.reopen();
        }
      }),
    );
    this.update();
    // The heading shows why the connection has failed.
    resumeConnection(connections, connectionId).catch(error => services.log.error('Restoring a table', error));
  }

  shows({ connectionId, prefix }: PrefixTarget): boolean {
    return connectionId === this.choice.connectionId && equalBytes(prefix, this.choice.prefix);
  }

  reveal(rows?: RowChoice): void {
    if (rows) {
      this.choose(rows);
      this.panel.post('filter', rows.filter);
      this.change(table => {
        table.setSort(rows.sort);
        table.setFilter(rows.filter);
      });
    }
    this.panel.reveal();
  }

  /** Runs a command of the context menu for the row that was clicked, or for the selection that it belongs to. */
  async runFromMenu(command: CommandId, { row, listMultiSelection }: RowContext): Promise<void> {
    const entries = listMultiSelection ? this.selected : this.findRow(row);
    if (entries.length === 0) {
      showLostRow();
    }
    await this.run(command, entries);
  }

  private get table(): LiveTable | undefined {
    return this.session?.table;
  }

  private get selected(): readonly ListEntry[] {
    return this.table?.selection.entries ?? [];
  }

  private get place() {
    return findObjectsPlace(this.choice.prefix, etcdPrefixesOf(this.services.connections, this.choice.connectionId));
  }

  private get title(): string {
    return tableTitle(this.choice.prefix, etcdPrefixesOf(this.services.connections, this.choice.connectionId));
  }

  private createHandlers(): Handlers<(typeof tableContract)['toHost']>['events'] {
    return {
      ready: () => {
        this.sentFrame = '';
        this.frames.cancel();
        this.panel.post('filter', this.choice.filter);
        this.change(table => table.restoreScroll());
      },
      taken: () => this.frames.taken(),
      viewport: viewport => this.change(table => table.setViewport(viewport)),
      filter: filter => {
        this.choose({ filter });
        this.change(table => table.setFilter(filter));
      },
      sort: column => {
        const sort = findNextSort(this.table?.sort, column);
        this.choose({ sort });
        this.remember({ sort });
        this.change(table => table.setSort(sort));
      },
      select: ({ row, mode }) => {
        const [entry] = this.findRow(row);
        // The user has turned away from the selected rows, so Delete must not take them instead.
        this.change(({ selection }) => (entry ? selection.select(entry, mode) : selection.clear()));
      },
      move: ({ step, isExtending }) => this.change(table => table.move(step, isExtending)),
      selectAll: () => this.change(({ selection }) => selection.selectAll()),
      escape: () => this.escape(),
      back: () => this.goBack(),
      open: ({ row }) => this.open(this.findRow(row)[0]),
      openActive: () => this.open(this.table?.selection.activeEntry),
      chooseColumns: () => void this.ask(() => this.chooseColumns()),
      toggleListing: () => this.changeView({ isFlat: !this.table?.isFlat }),
      copySelected: () => void this.run(commands.copyKey, this.selected),
      deleteSelected: () => void this.ask(() => this.run(commands.deleteKeys, this.selected)),
      chooseKind: () =>
        void this.ask(async () => {
          this.typedAhead = { text: '' };
          const { choice, namespace, typedAhead } = this;
          this.switchTo(await chooseKind(await this.connect(), { current: choice.prefix, namespace, typedAhead }));
        }),
      typeAhead: character => {
        this.typedAhead.text += character;
        this.typedAhead.onChange?.();
      },
      chooseNamespace: () =>
        void this.ask(async () => {
          const { place } = this;
          this.switchTo(place && (await chooseNamespace(await this.connect(), place)));
        }),
      retry: () =>
        void this.ask(async () => {
          await this.connect();
          if (this.session?.failure) {
            this.reopen();
          }
        }),
    };
  }

  private open(entry: ListEntry | undefined): void {
    if (entry?.row.cells.isDirectory) {
      this.switchTo(entry.row.key);
    } else if (entry) {
      void this.run(commands.openKey, [entry]);
    }
  }

  private escape(): void {
    const hasSeveral = (this.table?.selection.size ?? 0) > 1;
    if (!hasSeveral && this.choice.filter !== '') {
      this.choose({ filter: '' });
      this.panel.post('filter', '');
      this.change(table => table.setFilter(''));
    } else if (!hasSeveral && this.history.length > 0) {
      this.goBack();
    } else {
      this.change(({ selection }) => selection.clear());
    }
  }

  private async chooseColumns(): Promise<void> {
    const { table } = this;
    if (!table?.fieldColumns) {
      return;
    }
    const fields = await askColumns(table.sampleRows(maxOfferedRows), table.fieldColumns);
    if (fields && table === this.table) {
      this.changeView({ fields: fields === 'default' ? undefined : fields });
    }
  }

  private changeView(change: KeyView): void {
    const view = { ...this.services.keyViews.find(this.choice), ...change };
    this.remember(change);
    this.change(table => table.setView(view));
  }

  /** Only tables of an application's keys are remembered. The order of objects follows the user from kind to kind. */
  private remember(change: KeyView): void {
    const { keyViews, log } = this.services;
    if (!this.place) {
      keyViews.update(this.choice, change).catch(error => log.error('Remembering the columns of a table', error));
    }
  }

  private connect() {
    return shownSource(this.services.connections, this.choice.connectionId);
  }

  /** Returns no entry if the row is no longer shown. */
  private findRow(id: number): readonly ListEntry[] {
    const entry = this.table?.list.find(id);
    return entry ? [entry] : [];
  }

  /**
   * Runs a command as the tree does for its rows. Without a row, it does nothing: the command would take the key of the
   * active editor.
   */
  private async run(command: CommandId, entries: readonly ListEntry[]): Promise<void> {
    const { connectionId } = this.choice;
    const revision = this.table?.content.source.revision;
    const targets = entries.map(({ row: { key, createRevision, cells } }): KeyTarget | PrefixTarget => {
      const { name, isDirectory } = cells;
      return isDirectory ? { connectionId, prefix: key, name } : { connectionId, key, revision, createRevision, name };
    });
    const [first] = targets;
    if (!first) {
      return;
    }
    if (command === commands.openKey) {
      await vscode.commands.executeCommand(command, first, {
        viewColumn: vscode.ViewColumn.Beside,
        preserveFocus: true,
      });
    } else if (targets.length === 1) {
      await vscode.commands.executeCommand(command, first);
    } else {
      await vscode.commands.executeCommand(command, first, targets);
    }
  }

  /** Runs something that asks the user, and shows its error. */
  private async ask(work: () => Promise<void>): Promise<void> {
    if (this.isAsking) {
      return;
    }
    this.isAsking = true;
    try {
      await work();
    } catch (error) {
      if (!hasCode(error, 'cancelled')) {
        this.services.log.error('Table', error);
        showError(this.services, error);
      }
    }
    this.isAsking = false;
    // VS Code does not always return the focus to a webview after a dialog.
    if (!this.disposables.isDisposed && this.panel.tab.webviewPanel.active) {
      this.panel.reveal();
    }
  }

  private choose(change: Partial<TableChoice>): void {
    this.choice = { ...this.choice, ...change };
    this.panel.keep();
  }

  /** The filter stays only for a different namespace of the same kind. */
  private switchTo(prefix: Uint8Array | undefined): void {
    if (!prefix || equalBytes(prefix, this.choice.prefix) || this.disposables.isDisposed) {
      return;
    }
    const cursor = this.table?.selection.activeEntry?.row.id;
    this.history = [...this.history, { choice: this.choice, cursor }].slice(-maxHistory);
    const before = this.place;
    this.choose({ prefix });
    const { place } = this;
    const isSameKind = before && place && equalBytes(before.directory, place.directory);
    if (isSameKind || place?.namespace !== undefined) {
      this.namespace = place.namespace;
    }
    const filter = isSameKind ? this.choice.filter : '';
    const sort = place ? this.choice.sort : this.services.keyViews.find(this.choice).sort;
    this.show({ choice: { ...this.choice, filter, sort }, cursor: undefined });
  }

  private goBack(): void {
    const previous = this.history.at(-1);
    if (previous) {
      this.history = this.history.slice(0, -1);
      this.show(previous);
      this.namespace = this.place?.namespace;
    }
  }

  private show({ choice, cursor }: VisitedTable): void {
    this.choose(choice);
    this.cursor = cursor;
    this.panel.post('filter', choice.filter);
    this.reopen();
  }

  private change(act: (table: LiveTable) => void): void {
    if (this.table) {
      act(this.table);
    }
    this.frames.ask();
  }

  private reopen(): void {
    this.session?.dispose();
    this.session = undefined;
    this.update();
  }

  /** Starts, replaces or pauses the reading, as the tab and the connection now require. */
  private update(): void {
    const { connections, atRest, keyViews } = this.services;
    const connection = connections.find(this.choice.connectionId);
    if (!connection || this.disposables.isDisposed) {
      this.dispose();
      return;
    }
    const { source, browsedRevision: revision } = connection;
    this.panel.tab.webviewPanel.title = this.title;
    this.updateActivity();
    this.frames.ask();
    if (!source || !this.panel.isVisible) {
      this.table?.pause();
    } else if (this.session?.shows(source, revision)) {
      this.table?.follow();
    } else {
      this.session?.dispose();
      const onOpen = (table: LiveTable) => {
        table.setView(keyViews.find(this.choice));
        table.setSort(this.choice.sort);
        table.setFilter(this.choice.filter);
        table.awaitRow(this.cursor);
        this.cursor = undefined;
        this.update();
      };
      const onChange = () => this.frames.ask();
      const { prefix } = this.choice;
      const delimiter = delimiterOf(connection.configuration);
      this.session = new TableSession({ source, revision, prefix, delimiter, atRest, onOpen, onChange });
    }
  }

  /** While the tab is visible, ages count, and the connection is opened again after an outage. */
  private updateActivity(): void {
    if (!this.panel.isVisible) {
      this.activity?.dispose();
      this.activity = undefined;
    } else if (!this.activity) {
      const ticks = setInterval(() => this.frames.ask(), tickInterval);
      this.activity = vscode.Disposable.from(
        toDisposable(() => clearInterval(ticks)),
        this.services.connections.follow(this.choice.connectionId),
      );
    }
  }

  /** Returns true if it has sent one. */
  private sendFrame(): boolean {
    const { connections } = this.services;
    const connection = connections.find(this.choice.connectionId);
    if (!connection || !this.panel.hasPage) {
      return false;
    }
    const frame = drawFrame(
      connections,
      connection,
      { prefix: this.choice.prefix, canGoBack: this.history.length > 0 },
      this.session,
    );
    const text = JSON.stringify(frame);
    if (text === this.sentFrame && frame.list.top === undefined) {
      return false;
    }
    this.sentFrame = text;
    this.panel.post('frame', frame);
    return true;
  }
}

function findNextSort(current: TableSort | undefined, column: string): TableSort | undefined {
  if (current?.column !== column) {
    return { column, isDescending: false };
  }
  return current.isDescending ? undefined : { column, isDescending: true };
}
