/**
 * The tree of all connections: determines its rows, and which rows changed. Does not depend on VS Code, which requests
 * children when rows are expanded, and learns of changes from the `TreePublisher`.
 */

import { getOrCreate } from '#core/base/collections';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import { EtcdscopeError, hasCode, isOutage } from '#core/base/errors';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { Connection, Connections } from '../shared/connections/connection';
import type { KeyChange } from '../shared/writes/keyChanges';
import { type AdjacentPage, hasPage } from './adjacentPages';
import type { NamespaceLayout } from './byNamespace/namespaceLayout';
import { ChangeFollower, recountPath } from './changeFollower';
import { ConnectionTree, setCount } from './connectionTree';
import { otherRows } from './otherRows';
import {
  type ConnectionNode,
  type DeletedNode,
  exists,
  isFolded,
  isWithinFavorite,
  type LevelNode,
  type LoadedLevel,
  type LoadMoreNode,
  type ParentNode,
  type TreeNode,
} from './treeNode';

export interface KeyspaceModelOptions {
  /** Returns the number of rows per page. */
  pageSize(): number;
  logProblem(what: string, error: unknown): void;
  delimiterOf(configuration: ConnectionConfiguration): string;
  /** Returns false while nobody can see the rows. */
  isVisible(): boolean;
}

export class KeyspaceModel implements Disposable {
  private readonly disposables = new DisposableStore();
  private readonly changes = this.disposables.add(new Emitter<TreeNode | undefined>());
  private readonly rowChanges = this.disposables.add(new Emitter<readonly TreeNode[]>());
  private readonly listings = this.disposables.add(new Emitter<string>());
  private readonly connectionNodes = new Map<string, ConnectionNode>();
  private readonly trees = new Map<string, ConnectionTree>();
  private readonly loadMoreNodes = {
    previous: new WeakMap<LoadedLevel, LoadMoreNode>(),
    next: new WeakMap<LoadedLevel, LoadMoreNode>(),
  };
  private readonly deletedNodes = new WeakMap<LoadedLevel, DeletedNode>();
  private readonly follower: ChangeFollower;
  private Layout: typeof NamespaceLayout | undefined;

  /** Fires with a row in or below which something may have changed; undefined for all rows. */
  readonly onDidChange = this.changes.event;
  /** Fires with rows that may have changed, while their children have not. */
  readonly onDidChangeRows = this.rowChanges.event;
  /** Fires with the id of a connection after one of its levels was listed. */
  readonly onDidList = this.listings.event;

  constructor(
    private readonly connections: Connections,
    private readonly options: KeyspaceModelOptions,
  ) {
    this.follower = new ChangeFollower({
      changed: node => this.changes.fire(node),
      logProblem: error => options.logProblem('Following a change', error),
    });
    this.disposables.add(connections.onDidChangeList(() => this.followList()));
    this.disposables.add(connections.onDidChangeState(connection => this.followState(connection)));
    this.disposables.add(
      // List the levels again that could not be listed during an outage.
      connections.onDidChangeCondition(({ configuration }) => this.changes.fire(this.connectionNode(configuration.id))),
    );
  }

  dispose(): void {
    this.disposables.dispose();
    for (const id of [...this.trees.keys()]) {
      this.closeTree(id);
    }
  }

  /** Returns the rows of the connections, in the order of the settings. */
  roots(): readonly ConnectionNode[] {
    return this.connections.all.map(({ configuration }) => this.connectionNode(configuration.id));
  }

  connectionNode(connectionId: string): ConnectionNode {
    const node = this.connectionNodes.get(connectionId) ?? { kind: 'connection', connectionId, disconnects: 0 };
    this.connectionNodes.set(connectionId, node);
    return node;
  }

  parent(node: TreeNode): ParentNode | undefined {
    switch (node.kind) {
      case 'connection':
        return undefined;
      case 'group':
        return node.scope?.parent;
      case 'prefix':
      case 'key':
        return this.trees.get(node.connectionId)?.parentOf(node);
      default:
        return node.parent;
    }
  }

  /** Returns the row of the namespace that a row is shown in, if it is directly in one. */
  groupOf(node: TreeNode): TreeNode | undefined {
    return isWithinFavorite(node) ? undefined : this.trees.get(node.connectionId)?.layout?.groupOf(node);
  }

  /**
   * Groups the rows by namespace, or shows the keys as they are stored. The caller loads the class, which few windows
   * need.
   */
  setLayout(Layout: typeof NamespaceLayout | undefined): void {
    if (Layout !== this.Layout) {
      this.Layout = Layout;
      for (const id of [...this.trees.keys()]) {
        this.closeTree(id);
      }
      this.changes.fire(undefined);
    }
  }

  /**
   * Returns true if the row is still in the tree. For a key or a directory, the last listing of its level is decisive.
   */
  hasRow(node: TreeNode): boolean {
    switch (node.kind) {
      case 'connection':
        return this.roots().includes(node);
      case 'prefix':
      case 'key':
        return this.trees.get(node.connectionId)?.hasRow(node) ?? false;
      default:
        return false;
    }
  }

  /** Returns the row that contains this one, or that of its connection if it is no longer known. */
  parentOrConnection(node: TreeNode): ParentNode {
    return this.parent(node) ?? this.connectionNode(node.connectionId);
  }

  /**
   * Returns the rows below a row. Connects and lists keys if necessary. Never rejects: an error is displayed as a row.
   */
  async children(parent: ParentNode): Promise<readonly TreeNode[]> {
    const { connectionId } = parent;
    const { connections } = this;
    let error: unknown;
    if (connections.find(connectionId)?.state.kind !== 'failed') {
      try {
        const tree = await this.tree(connectionId);
        const level = await tree.level(parent);
        const rows = (parent === tree.root && tree.layout?.topRows()) || this.rowsOf(level);
        if (rows.length > 0 || parent.kind === 'prefix') {
          return rows;
        }
      } catch (reason) {
        if (hasCode(reason, 'cancelled')) {
          return [];
        }
        error = reason;
        this.options.logProblem('Listing keys', error);
        if (isOutage(error) && !connections.find(connectionId)?.condition?.outage) {
          void connections.check(connectionId);
        }
      }
    }
    return otherRows({
      parent,
      error,
      connection: connections.find(connectionId),
      tree: this.trees.get(connectionId),
      isVisible: () => this.options.isVisible(),
      changed: () => this.show(parent),
    });
  }

  /**
   * Returns the loaded keyspace of a connection, and connects first if necessary.
   * @throws what connecting throws; `cancelled` if it is disconnected in the meantime.
   */
  async tree(connectionId: string): Promise<ConnectionTree> {
    const reader = await this.connections.reader(connectionId);
    const connection = this.connections.find(connectionId);
    if (!connection?.source || connection.source.wholeReader !== reader) {
      throw new EtcdscopeError('cancelled');
    }
    const known = this.trees.get(connectionId);
    const delimiter = this.options.delimiterOf(connection.configuration);
    const { browsedRevision: revision } = connection;
    if (known?.source === connection.source.reader && known.delimiter === delimiter && known.revision === revision) {
      return known;
    }
    this.closeTree(connectionId);
    const { readable } = connection.source;
    const tree = new ConnectionTree(this.connectionNode(connectionId), connection.source.reader, {
      delimiter,
      revision,
      isLimited: () => readable?.knownParts !== undefined,
      readableParts: async options => readable?.parts(options),
      pageSize: () => this.options.pageSize(),
      listed: () => this.listings.fire(connectionId),
    });
    tree.layout = this.Layout && new this.Layout(tree);
    this.trees.set(connectionId, tree);
    const following = readable?.onDidChangeParts(() => this.followPermissions(tree));
    tree.signal.addEventListener('abort', () => following?.dispose(), { once: true });
    return tree;
  }

  /** Shows the next or the previous page of a level. Returns the new row next to the existing ones, if there is one. */
  async loadMore(node: LoadMoreNode): Promise<LevelNode | undefined> {
    const tree = this.trees.get(node.connectionId);
    const level = tree?.loadedLevel(node.parent);
    if (!tree || !level || node.isLoading) {
      return undefined;
    }
    node.isLoading = true;
    this.changes.fire(node);
    try {
      return await tree.loadMore(level, node.page);
    } finally {
      node.isLoading = false;
      this.changes.fire(node.parent);
    }
  }

  /** Lists a row's level and all loaded levels below it again, and updates the counts above it. */
  async refresh(node: ParentNode): Promise<void> {
    if (this.connections.find(node.connectionId)?.condition?.outage) {
      void this.connections.check(node.connectionId);
    }
    const tree = this.trees.get(node.connectionId);
    if (!tree) {
      this.changes.fire(this.connectionNode(node.connectionId));
      return;
    }
    tree.invalidate(node);
    try {
      this.changes.fire(await recountPath(tree, tree.pathTo(node), node));
    } catch (error) {
      if (!hasCode(error, 'cancelled')) {
        this.options.logProblem('Counting keys', error);
        // Listing the level fails for the same reason, and displays it in a row.
        this.changes.fire(node);
      }
    }
  }

  /** Lists everything again that VS Code shows. Does not connect to any cluster. */
  refreshAll(): void {
    for (const tree of this.trees.values()) {
      tree.invalidate(tree.root);
    }
    this.changes.fire(undefined);
  }

  /** Returns the loaded tree of a connection; undefined if nothing is loaded, or if an earlier revision is shown. */
  loadedTree(connectionId: string): ConnectionTree | undefined {
    const tree = this.trees.get(connectionId);
    return tree?.revision === undefined ? tree : undefined;
  }

  /** Returns the loaded tree of a connection, whichever revision it shows. */
  shownTree(connectionId: string): ConnectionTree | undefined {
    return this.trees.get(connectionId);
  }

  /** See {@link onDidChangeRows}. */
  showRows(rows: readonly TreeNode[]): void {
    if (rows.length > 0) {
      this.rowChanges.fire(rows);
    }
  }

  /** See {@link onDidChange}. */
  show(node: ParentNode): void {
    this.changes.fire(node);
  }

  /** Updates the smallest part of the tree that a write can have changed. Resolves when the tree is up to date. */
  async followChange(change: KeyChange): Promise<void> {
    // Earlier revisions do not change.
    const tree = this.loadedTree(change.connectionId);
    if (tree) {
      await this.follower.follow(tree, change);
      for (const directory of tree.invalidateFavorites(change)) {
        this.show(directory);
      }
      if (tree.layout?.changesGroups(change)) {
        tree.invalidateLevel(tree.root);
        this.show(tree.root);
      }
    }
  }

  private rowsOf(level: LoadedLevel): readonly TreeNode[] {
    const rows = this.foldDeleted(level);
    const before = this.loadMoreNode(level, 'previous');
    const after = this.loadMoreNode(level, 'next');
    if (before || after) {
      return [before, ...rows, after].filter(row => row !== undefined);
    }
    this.correctCount(level);
    return rows;
  }

  /** Returns the rows of a level, with one row at the end instead of the folded ones. */
  private foldDeleted(level: LoadedLevel): readonly TreeNode[] {
    const { parent, rows } = level;
    const folded = rows.filter(isFolded);
    if (folded.length === 0) {
      return rows;
    }
    const create = (): DeletedNode => ({ kind: 'deleted', connectionId: parent.connectionId, parent, rows: [] });
    const node = getOrCreate(this.deletedNodes, level, create);
    node.rows = folded;
    return [...rows.filter(row => !isFolded(row)), node];
  }

  /** Corrects the count of a directory if its level is loaded completely, and the count was read earlier. */
  private correctCount({ parent, rows, revision }: LoadedLevel): void {
    const count = rows.filter(exists).reduce((sum, row) => sum + (row.kind === 'prefix' ? row.count : 1), 0);
    if (parent.kind === 'prefix' && revision >= (parent.countedAt ?? 0n) && setCount(parent, count)) {
      this.changes.fire(parent);
    }
  }

  private loadMoreNode(level: LoadedLevel, page: AdjacentPage): LoadMoreNode | undefined {
    if (!hasPage(level, page)) {
      return undefined;
    }
    const { parent, rows } = level;
    const known = this.loadMoreNodes[page].get(level);
    if (known?.shown === rows.length) {
      return known;
    }
    const { connectionId } = parent;
    const node: LoadMoreNode = { kind: 'loadMore', connectionId, parent, page, shown: rows.length, isLoading: false };
    this.loadMoreNodes[page].set(level, node);
    return node;
  }

  /** Lists everything again, as a refresh does. The rows that the user can no longer read then leave without a mark. */
  private followPermissions(tree: ConnectionTree): void {
    tree.invalidate(tree.root);
    // New rows are read at once, whereas the old ones wait longer after each denial.
    tree.setFavorites([]);
    this.show(tree.root);
  }

  private followList(): void {
    for (const id of [...this.connectionNodes.keys()]) {
      if (!this.connections.find(id)) {
        this.closeTree(id);
        this.connectionNodes.delete(id);
      }
    }
    this.changes.fire(undefined);
  }

  private followState({ configuration: { id }, state }: Connection): void {
    if (state.kind !== 'connected') {
      this.closeTree(id);
    }
    const node = this.connectionNode(id);
    if (state.kind === 'disconnected') {
      node.disconnects++;
      this.changes.fire(undefined);
    } else {
      this.changes.fire(node);
    }
  }

  private closeTree(connectionId: string): void {
    this.trees.get(connectionId)?.dispose();
    this.trees.delete(connectionId);
  }
}
