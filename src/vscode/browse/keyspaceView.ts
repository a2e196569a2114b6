import { setTimeout as sleep } from 'node:timers/promises';
import * as vscode from 'vscode';
import { type Disposable, DisposableOwner } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import { isCluster } from '#core/connections/connectionConfiguration';
import { contextKeys, views } from '#manifest/ids';
import { setContext } from '../shared/commandRegistry';
import type { Connection } from '../shared/connections/connection';
import { FollowedConnections } from '../shared/connections/followedConnections';
import { connectOnStart } from '../shared/connections/resumeConnection';
import { showInformationMessage } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';
import { showsRowDetails } from '../shared/settings';
import { type ConnectionTarget, isKeyTarget, isPrefixTarget } from '../shared/targets/keyTarget';
import type { KeyspaceModel } from './keyspaceModel';
import { KeyspaceTreeProvider } from './keyspaceTreeProvider';
import type { RowLocation, RowTarget } from './locateRow';
import { PlainKeyspaces } from './plainKeyspaces';
import { RenewedTreeView } from './renewedTreeView';
import {
  type ConnectionNode,
  isParentNode,
  isTreeNode,
  type LoadMoreNode,
  type ParentNode,
  rowMimeType,
  type TreeNode,
} from './treeNode';

/**
 * Moves rows that are dropped on others, and opens snapshot files that are dropped on the view. The MIME types are
 * those of rows, of resources in VS Code, and of files from outside.
 */
function dragAndDrop(services: Services): vscode.TreeDragAndDropController<TreeNode> {
  // Not in the data: VS Code writes it as JSON, which has no bigint.
  let dragged: readonly TreeNode[] = [];
  return {
    dragMimeTypes: [rowMimeType],
    dropMimeTypes: [rowMimeType, 'text/uri-list', 'files'],
    handleDrag: (rows, data) => {
      dragged = rows;
      data.set(rowMimeType, new vscode.DataTransferItem(''));
    },
    handleDrop: async (row, dropped) => {
      const own = dropped.get(rowMimeType) ? dragged : [];
      await (await import('./rows')).drop(services, { dropped, own, onto: row });
    },
  };
}

/** The milliseconds that VS Code gets to fetch rows, before loading code blocks the extension host. */
const drawingTime = 200;

/** Loads the code that a click on a cluster needs. That takes as long as several round trips over a VPN. */
async function preloadFirstRows(): Promise<void> {
  await sleep(drawingTime);
  await import('../shared/connections/openClusterConnection');
  await Promise.all([import('./levelPages'), import('./rows')]);
}

const maxRevealAttempts = 4;

interface RevealOptions {
  /**
   * For rows that are revealed some time after the user's request: moving the focus would close menus and inputs that
   * are open by then.
   */
  readonly preserveFocus?: boolean;
  /** For the end of a long command, which has called {@link KeyspaceView.choose} at its start. */
  readonly isLate?: boolean;
}

interface ShowOptions {
  readonly select: boolean;
  readonly focus: boolean;
  readonly expand?: boolean;
  /** Revealing a row opens the view, which the user may have left while the row waited for its turn. */
  readonly onlyIfVisible?: boolean;
}

/** Number of rows below a connection that are scrolled into view together with it. */
const rowsBelow = 8;

/** The view in the sidebar, and the methods that change its selection. */
export class KeyspaceView extends DisposableOwner {
  private readonly view: RenewedTreeView<TreeNode>;
  private readonly followed: FollowedConnections;
  private readonly connecting = new Set<string>();
  private readonly provider: KeyspaceTreeProvider;
  /** The rows that were expanded once, and no longer are. */
  private readonly collapsed = new WeakSet<TreeNode>();
  private readonly shownChanges = this.disposables.add(new Emitter<void>());
  readonly onDidChangeShown = this.shownChanges.event;
  private readonly toggles = this.disposables.add(new Emitter<TreeNode>());
  /** Fires with a row that was expanded or collapsed. */
  readonly onDidToggle = this.toggles.event;
  readonly showsRowDetails = showsRowDetails;
  private lastReveal: Promise<void> = Promise.resolve();
  private runningReveals = 0;
  private lastSelected: readonly TreeNode[] = [];
  /**
   * The connection that the user has turned to last, with a click or a command. The selection decides where a command
   * of the Command Palette goes, so work that ends later must not move it to a different connection.
   */
  private chosenId: string | undefined;
  /** The row that VS Code has been asked to select. That selection is not a choice of the user. */
  private selecting: TreeNode | undefined;

  constructor(
    readonly model: KeyspaceModel,
    private readonly services: Services,
  ) {
    super();
    const { connections } = services;
    this.followed = this.disposables.add(new FollowedConnections(connections));
    const plain = this.disposables.add(
      new PlainKeyspaces(connections, {
        untilListed: async id =>
          this.view.visible && this.listFirstRows(model.connectionNode(id)).then(() => sleep(drawingTime)),
        changed: areAll => setContext(contextKeys.onlyPlainKeyspaces, areAll),
        changedOne: id => model.show(model.connectionNode(id)),
        logProblem: error => services.log.error('Looking for Kubernetes', error),
      }),
    );
    this.provider = this.disposables.add(
      new KeyspaceTreeProvider(model, services, plain, {
        isOpen: row => this.view.visible && !this.collapsed.has(row),
        countItem: () => this.view.countItem(),
        renewIfDue: () => this.runningReveals === 0 && this.view.renewIfDue(),
      }),
    );
    this.view = this.disposables.add(
      new RenewedTreeView(views.keyspace, {
        treeDataProvider: this.provider,
        dragAndDropController: dragAndDrop(services),
        showCollapseAll: true,
        canSelectMany: true,
      }),
    );
    this.disposables.addAll(
      this.view.onDidChangeSelection(({ selection }) => {
        this.lastSelected = selection;
        const [row] = selection;
        if (row && row !== this.selecting) {
          this.choose(row.connectionId);
        }
        // A group of connections has no id.
        services.selection.update(row?.connectionId || undefined);
      }),
      connections.onDidChangeState(connection => this.openConnection(connection)),
      connections.onDidChangeList(() => this.followShown()),
      this.view.onDidChangeVisibility(() => {
        this.followShown();
        this.shownChanges.fire();
      }),
      this.view.onDidCollapse(element => {
        this.collapsed.add(element);
        this.provider.setExpanded(element, false);
        // Its count may have changed while it was expanded.
        showCountAgain(element);
        model.showRows(element.kind === 'connection' ? [] : [element]);
        this.toggles.fire(element);
        this.shownChanges.fire();
      }),
      this.view.onDidExpand(element => {
        this.collapsed.delete(element);
        this.provider.setExpanded(element, true);
        this.toggles.fire(element);
        this.shownChanges.fire();
      }),
    );
    this.followShown();
    const whenShown = this.disposables.add(this.view.onDidChangeVisibility(() => this.connectOnceVisible(whenShown)));
    this.connectOnceVisible(whenShown);
  }

  /** Checks the clusters while the view is visible, because the rows of their connections show their condition. */
  private followShown(): void {
    this.services.selection.isViewVisible = this.view.visible;
    this.services.selection.update();
    const shown = this.view.visible ? this.services.connections.all.filter(isCluster) : [];
    this.followed.set(new Set(shown.map(({ configuration }) => configuration.id)));
    if (shown.length > 0) {
      preloadFirstRows().catch(error => this.services.log.error('Loading the code of the tree', error));
    }
  }

  private connectOnceVisible(whenShown: Disposable): void {
    if (this.view.visible) {
      this.disposables.delete(whenShown);
      connectOnStart(this.services.connections, this.services.log);
    }
  }

  /** See `LiveTreeOptions`. */
  showsChildren(row: TreeNode): boolean {
    return this.provider.canShowChildren(row);
  }

  /** The parts of the tree view that the commands use. */
  get tree(): Pick<RenewedTreeView<TreeNode>, 'selection' | 'onDidChangeSelection' | 'visible'> {
    return this.view;
  }

  /**
   * The selected rows, for commands that were called without one. While VS Code requests the rows of a level again, its
   * own `selection` omits them without an event, although they stay selected.
   */
  get selection(): readonly TreeNode[] {
    const selection = this.view.selection.filter(isTreeNode);
    if (!selection[0]) {
      return this.lastSelected.filter(row => this.model.hasRow(row));
    }
    // The event of a selection that was made at such a moment lacks them, too.
    this.lastSelected = selection;
    return selection;
  }

  /** Records that the user has turned to a connection. From now on, only its rows are selected automatically. */
  choose(connectionId: string): void {
    this.chosenId = connectionId;
  }

  /** Returns true if the user has turned to a different connection than that of a row, and that one still exists. */
  private isOvertaken({ connectionId }: TreeNode): boolean {
    const { chosenId = connectionId } = this;
    return chosenId !== connectionId && this.services.connections.find(chosenId) !== undefined;
  }

  /**
   * Selects the row of a target, or the nearest one if it has none, after loading the levels above it. Selects nothing
   * if the user turns to a different connection in the meantime.
   * @throws what connecting and listing throw.
   */
  async reveal(target: ConnectionTarget, options: RevealOptions = {}): Promise<RowLocation['outcome']> {
    if (!options.isLate) {
      this.choose(target.connectionId);
    }
    const row = rowTargetOf(target);
    if (!row) {
      const node = this.model.connectionNode(target.connectionId);
      // VS Code can lack a row while it updates the view. That must not leave a different connection selected.
      await this.scrollBelow(node).catch(error => this.services.log.error('Scrolling to a connection', error));
      await this.select(node, options);
      return 'found';
    }
    const { locateRow } = await import('./rows');
    const locate = async () => locateRow(await this.model.tree(target.connectionId), row);
    let location = await locate();
    if (location.outcome === 'missing') {
      // Another client may have created it after its level was loaded.
      const { node } = location;
      await this.model.refresh(isParentNode(node) ? node : this.model.parentOrConnection(node));
      location = await locate();
    }
    const { node, outcome, changed } = location;
    for (const parent of changed) {
      this.model.show(parent);
    }
    await this.select(node, { ...options, expand: outcome === 'found' && node.kind === 'prefix' });
    return outcome;
  }

  /** Reveals a target as {@link reveal} does, and informs the user if it was not found. */
  async revealAndReport(target: ConnectionTarget, options?: RevealOptions): Promise<void> {
    const outcome = await this.reveal(target, options);
    const row = rowTargetOf(target);
    if (row && outcome !== 'found') {
      void showInformationMessage((await import('./rows')).notFoundText(outcome, row));
    }
  }

  /** Lists a row again. The user has asked for it, so the counts of expanded rows are updated as well. */
  async refresh(node: ParentNode): Promise<void> {
    await this.model.refresh(node);
    showCountAgain(node);
    await this.provider.whenPublished(node.connectionId);
    this.provider.redraw(this.model.connectionNode(node.connectionId));
  }

  /** Draws the rows of a connection again after the user has added or removed a favorite. */
  showFavorites(connectionId: string): void {
    this.provider.redraw(this.model.connectionNode(connectionId));
    this.shownChanges.fire();
  }

  /** Loads a page and selects its row next to the existing ones, because the row that was clicked is gone. */
  async loadMore(node: LoadMoreNode): Promise<void> {
    this.choose(node.connectionId);
    const beside = await this.model.loadMore(node);
    if (beside) {
      await this.select(beside);
    }
  }

  /**
   * Scrolls the first rows of a connection into view. The connection can be the last one in a long view, with all its
   * rows out of sight.
   */
  private async scrollBelow(node: ConnectionNode): Promise<void> {
    const last = (await this.listFirstRows(node)).slice(0, rowsBelow).at(-1);
    if (last && !this.isOvertaken(node)) {
      await this.show(last, { select: false, focus: false });
    }
  }

  /**
   * Returns the rows below a row, or below its only directory, which is expanded with it. Never connects, and never
   * rejects.
   */
  private async listFirstRows(node: ParentNode): Promise<readonly TreeNode[]> {
    if (this.services.connections.find(node.connectionId)?.state.kind !== 'connected') {
      return [];
    }
    const rows = await this.model.children(node);
    const [only] = rows;
    return node.kind === 'connection' && only?.kind === 'prefix' && rows.length === 1 ? this.listFirstRows(only) : rows;
  }

  /**
   * Selects a row, and gives it the focus unless the focus must be preserved. Does nothing if the user has turned to a
   * different connection: see {@link choose}.
   */
  async select(node: TreeNode, { expand = false, preserveFocus = false } = {}): Promise<void> {
    await this.provider.whenPublished(node.connectionId);
    // While rows are being updated, for example after connecting, VS Code loses a selection, or rejects because it
    // lacks the row.
    for (let attempts = 0; attempts < maxRevealAttempts; attempts++) {
      const isLast = attempts === maxRevealAttempts - 1;
      if (isLast) {
        // VS Code drops an update that fails with "Tree element not found", and then lacks the row until it requests it
        // again.
        this.provider.redraw();
      }
      try {
        await this.show(node, { select: true, focus: !preserveFocus, expand });
        if (!this.view.visible || this.view.selection[0] === node || this.isOvertaken(node)) {
          return;
        }
      } catch (error) {
        if (isLast) {
          throw error;
        }
      }
    }
  }

  /**
   * Expands a connection that the user connected, but not while the view is hidden. A connection that is reestablished
   * after an outage must not move the view.
   */
  private openConnection({ configuration: { id }, state }: Connection): void {
    if (state.kind === 'connecting') {
      this.connecting.add(id);
      return;
    }
    const wasConnecting = this.connecting.delete(id);
    if (wasConnecting && this.view.visible && state.kind !== 'disconnected') {
      const options = { select: false, focus: false, expand: true, onlyIfVisible: true };
      this.show(this.model.connectionNode(id), options).catch(error =>
        this.services.log.error('Expanding a connection', error),
      );
    }
  }

  /**
   * Reveals one row at a time. Before VS Code 1.117, two calls that load the same level leave it empty
   * (microsoft/vscode#192055). A reveal fails if the view loads its level at that moment, so it has a second attempt.
   */
  private show(node: TreeNode, { onlyIfVisible, ...options }: ShowOptions): Promise<void> {
    const attempt = async () => {
      if (options.select && this.isOvertaken(node)) {
        return;
      }
      if (onlyIfVisible && !this.view.visible) {
        return;
      }
      this.selecting = options.select ? node : undefined;
      this.runningReveals++;
      try {
        await this.view.reveal(node, options);
      } finally {
        this.runningReveals--;
        this.selecting = undefined;
      }
    };
    const reveal = () => attempt().then(undefined, attempt);
    this.lastReveal = this.lastReveal.then(reveal, reveal);
    return this.lastReveal;
  }
}

function showCountAgain(row: TreeNode): void {
  if (row.kind === 'prefix') {
    row.isCountHidden = false;
  }
}

function rowTargetOf(target: ConnectionTarget): RowTarget | undefined {
  if (isKeyTarget(target)) {
    return { kind: 'key', bytes: target.key };
  }
  return isPrefixTarget(target) ? { kind: 'prefix', bytes: target.prefix } : undefined;
}
