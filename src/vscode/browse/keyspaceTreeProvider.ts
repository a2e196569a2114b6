import * as vscode from 'vscode';
import { equalBytes } from '#core/base/bytes';
import { getOrCreate, presentItems } from '#core/base/collections';
import { DisposableOwner } from '#core/base/disposable';
import { isCluster } from '#core/connections/connectionConfiguration';
import { type Connection, etcdPrefixesOf } from '../shared/connections/connection';
import type { Services } from '../shared/services';
import type { AllClustersRow } from './allClustersItem';
import { connectionItem } from './connectionItem';
import type { ExpandedRows } from './expandedRows';
import type { KeyspaceModel } from './keyspaceModel';
import { LevelRequests } from './levelRequests';
import { rowsOfScope } from './otherRows';
import type { PlainKeyspaces } from './plainKeyspaces';
import { RedrawQueue } from './redrawQueue';
import type { RowDecorations } from './rowDecorations';
import { bytesOfNode, type GroupNode, isParentNode, type LevelNode, type TreeNode } from './treeNode';
import { TreePublisher } from './treePublisher';

const load = () => import('./rows');

/** The row above the clusters: a group without a name or rows. */
const allClusters: GroupNode = { kind: 'group', connectionId: '', group: '' };
/** The number of clusters from which it is shown. The rows of two are read as fast as their summary. */
const manyClusters = 3;

/** What the provider needs of its view. */
interface ProvidedView {
  /** Returns false for a collapsed row, and while the view is hidden. */
  isOpen(row: TreeNode): boolean;
  /** See `RenewedTreeView`. */
  countItem(): void;
  renewIfDue(): boolean;
}

/** Provides the rows of the model to VS Code as tree items. */
export class KeyspaceTreeProvider extends DisposableOwner implements vscode.TreeDataProvider<TreeNode> {
  private readonly changes = this.disposables.add(new vscode.EventEmitter<TreeNode | TreeNode[] | undefined>());
  /** VS Code identifies a row by its object. */
  private readonly groups = new Map<string, GroupNode>();
  private readonly requests = new LevelRequests<TreeNode>(node => this.redraw(node));
  /**
   * The connections that were disconnected since VS Code last requested the top rows. It still takes their rows for
   * expanded.
   */
  private readonly justDisconnected = new Set<string>();
  private readonly queue = this.disposables.add(new RedrawQueue<TreeNode>(rows => this.drawChanged(rows)));
  private allClustersRow: Promise<AllClustersRow> | undefined;

  /** Their code is loaded before the first directory is drawn. */
  private expandedRows: ExpandedRows | undefined;
  private decorations: RowDecorations | undefined;

  readonly onDidChangeTreeData = this.changes.event;
  readonly publisher = new TreePublisher({
    rowsOf: row => this.rowsOf(row),
    itemOf: row => this.completeItem(row),
    canShowChildren: row => this.canShowChildren(row),
    redraw: rows => this.queue.add(rows),
    decorate: row => this.decorations?.update(row),
  });

  constructor(
    private readonly model: KeyspaceModel,
    private readonly services: Pick<Services, 'connections' | 'log' | 'facts' | 'storage'>,
    private readonly plain: Pick<PlainKeyspaces, 'isPlain'>,
    private readonly view: ProvidedView,
  ) {
    super();
    const { publisher } = this;
    const logProblem = (error: unknown) => services.log.error('Updating the tree', error);
    this.disposables.addAll(
      model.onDidChange(node => (node ? void publisher.publishTree(node).catch(logProblem) : this.redraw())),
      model.onDidChangeRows(rows => void publisher.publishRows(rows).catch(logProblem)),
    );
    this.disposables.add(
      this.connections.onDidChangeState(({ configuration, state }) =>
        state.kind === 'disconnected'
          ? this.justDisconnected.add(configuration.id)
          : this.justDisconnected.delete(configuration.id),
      ),
    );
  }

  /**
   * Draws a row and everything below it again, or all rows. Only for what the user does: changes of a cluster go
   * through the publisher.
   */
  redraw(node?: TreeNode): void {
    this.changes.fire(node);
  }

  /** Resolves when VS Code knows of all changes of a connection. It cannot reveal a row before that. */
  async whenPublished(connectionId: string): Promise<void> {
    await this.publisher.whenPublished(connectionId);
    this.queue.flush();
  }

  private drawChanged(rows: TreeNode[]): void {
    // A renewal draws all rows, so it takes the place of this update.
    const isRenewed = this.requests.isIdle && this.view.renewIfDue();
    if (!isRenewed) {
      this.changes.fire(rows);
    }
  }

  /** See `PublishedTree`. */
  canShowChildren(row: TreeNode): boolean {
    const parent = this.getParent(row);
    // Listing would connect.
    const isConnected = row.kind === 'group' || this.connections.find(row.connectionId)?.state.kind === 'connected';
    return isConnected && this.view.isOpen(row) && (!parent || this.canShowChildren(parent));
  }

  /** Remembers that a row was expanded or collapsed. */
  setExpanded(node: TreeNode, isExpanded: boolean): void {
    this.expandedRows?.set(node, isExpanded);
  }

  private get connections(): Services['connections'] {
    return this.services.connections;
  }

  getChildren(node?: TreeNode): Promise<TreeNode[]> {
    const rows = this.rowsOf(node);
    if (node) {
      this.publisher.didRequestChildren(node, rows);
    }
    return this.requests.rows(node, rows);
  }

  private async rowsOf(node?: TreeNode): Promise<TreeNode[]> {
    if (!node) {
      this.justDisconnected.clear();
      const above = this.connections.all.filter(isCluster).length < manyClusters ? [] : [allClusters];
      return [...above, ...new Set(this.model.roots().map(row => this.getParent(row) ?? row))];
    }
    if (this.isAfterDisconnect(node)) {
      return [];
    }
    if (node.kind === 'prefix' && !node.favorite && this.model.parent(node)?.kind === 'connection') {
      this.expandedRows?.expandTopRow(node);
    }
    if (node.kind === 'deleted') {
      return [...node.rows];
    }
    if (node.kind === 'group') {
      if (node.scope) {
        return rowsOfScope(node.scope, this.services.log);
      }
      return this.model.roots().filter(row => this.getParent(row) === node);
    }
    const rows = isParentNode(node) ? [...(await this.model.children(node))] : [];
    if (node.kind === 'prefix') {
      return (await load()).sortedByLabel(rows, etcdPrefixesOf(this.connections, node.connectionId));
    }
    const tree = node.kind === 'connection' && this.model.shownTree(node.connectionId);
    if (!tree) {
      return rows;
    }
    const { Favorites, updateFavoriteRows } = await load();
    return [...updateFavoriteRows(tree, new Favorites(this.services.storage)), ...rows];
  }

  /**
   * Returns true for a request that was on its way when the user disconnected. Listing its rows would connect again.
   */
  private isAfterDisconnect({ kind, connectionId }: TreeNode): boolean {
    return kind === 'connection'
      ? this.justDisconnected.has(connectionId)
      : this.connections.find(connectionId)?.state.kind === 'disconnected';
  }

  getParent(node: TreeNode): TreeNode | undefined {
    const group = node.kind === 'connection' && this.connections.find(node.connectionId)?.configuration.group;
    return group
      ? getOrCreate(this.groups, group, (): GroupNode => ({ kind: 'group', connectionId: '', group }))
      : (this.model.groupOf(node) ?? this.model.parent(node));
  }

  async getTreeItem(node: TreeNode): Promise<vscode.TreeItem> {
    const item = await this.requests.item(node, () => this.completeItem(node));
    this.publisher.didDrawItem(node, item);
    this.view.countItem();
    return item;
  }

  private async completeItem(node: TreeNode): Promise<vscode.TreeItem> {
    const item = await this.itemOf(node);
    const connection = this.connections.find(node.connectionId);
    if (connection && this.plain.isPlain(connection)) {
      item.contextValue &&= `${item.contextValue} plain`;
    }
    if ((node.kind === 'key' || node.kind === 'prefix') && this.isFavorite(node)) {
      item.contextValue = `${item.contextValue} favorite`;
    }
    if (this.expandedRows?.has(node)) {
      item.collapsibleState = vscode.TreeItemCollapsibleState.Expanded;
    }
    return item;
  }

  private isFavorite(row: LevelNode): boolean {
    const favorites = this.model.shownTree(row.connectionId)?.favorites ?? [];
    return favorites.some(each => each.kind === row.kind && equalBytes(bytesOfNode(each), bytesOfNode(row)));
  }

  private async itemOf(node: TreeNode): Promise<vscode.TreeItem> {
    const { connections } = this;
    const connection = connections.find(node.connectionId);
    // The rows of a new window appear without waiting for more code.
    if (node.kind === 'connection' && !connection?.configuration.file && !connection?.condition) {
      return connection ? connectionItem(node, connection) : new vscode.TreeItem(node.connectionId);
    }
    const rows = await load();
    this.expandedRows ??= new rows.ExpandedRows(this.services.storage);
    this.decorations ??= this.disposables.add(new rows.RowDecorations());
    const traits = rows.findRowTraits(connection);
    const etcdPrefixes = etcdPrefixesOf(connections, node.connectionId);
    switch (node.kind) {
      case 'connection':
        return connection?.configuration.file
          ? rows.snapshotItem(node, connection, connections)
          : rows.conditionItem(node, connection as Connection);
      case 'prefix':
        return rows.prefixItem(node, traits, etcdPrefixes, this.publisher.isExpanded(node));
      case 'key':
        return rows.keyItem(node, traits, etcdPrefixes);
      case 'group':
        if (node !== allClusters) {
          return rows.groupItem(node, this.publisher.isExpanded(node));
        }
        this.allClustersRow ??= this.services
          .facts()
          .then(({ status }) => this.disposables.add(new rows.AllClustersRow(status, () => this.changes.fire(node))));
        return (await this.allClustersRow).item();
      case 'problem':
        return rows.problemItem(node, connections);
      default:
        return rows.extraItem(node);
    }
  }

  /** Called for rows without a tooltip when the pointer rests on them. */
  async resolveTreeItem(item: vscode.TreeItem, node: TreeNode): Promise<vscode.TreeItem> {
    const connection = node.kind === 'connection' ? this.connections.find(node.connectionId) : undefined;
    if (connection) {
      item.tooltip = (await load()).connectionTooltip(connection, this.connections);
    } else if (node.kind === 'key') {
      const { expiryNote, keyTooltip } = await load();
      const expiry = await expiryNote(this.services, node);
      item.tooltip = keyTooltip(
        node,
        etcdPrefixesOf(this.connections, node.connectionId),
        ...presentItems([expiry || undefined]),
      );
    }
    return item;
  }
}
