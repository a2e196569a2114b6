/**
 * Decides which rows VS Code draws again. Polling, watches and writes only update the model, and say where it may have
 * changed.
 *
 * Drawing a row again makes VS Code forget every row below it until the window has requested them anew, and a menu then
 * passes no row (microsoft/vscode#144250). So an expanded row is drawn again only if its children are different, and
 * only after they are loaded. If only its count changes, it is drawn once more, without a count, until it is collapsed.
 * A decoration shows the problems below it.
 */

import { keysText } from '#report/messageText';
import { type GroupNode, nodeId, type PrefixNode, type TreeNode } from './treeNode';

/** A `TreeItem`. */
type Item = object & {
  readonly resourceUri?: { readonly path: string };
  readonly accessibilityInformation?: { readonly label: string };
};

export interface PublishedTree {
  /** Loads the rows if necessary. Never rejects. */
  rowsOf(parent: TreeNode): Promise<readonly TreeNode[]>;
  itemOf(row: TreeNode): Promise<Item>;
  /**
   * Returns true if the view is visible, the row's connection is open, and neither the row nor one above it is
   * collapsed.
   */
  canShowChildren(row: TreeNode): boolean;
  /** Makes VS Code request the rows, and everything below them. */
  redraw(rows: TreeNode[]): void;
  /** Updates the badge of a directory or a namespace, which costs no row its handle. */
  decorate(row: PrefixNode | GroupNode): void;
}

export class TreePublisher {
  private readonly drawnItems = new WeakMap<TreeNode, Item>();
  private readonly drawnChildren = new WeakMap<TreeNode, Promise<readonly TreeNode[]>>();
  private readonly pending = new Map<Promise<unknown>, TreeNode>();

  constructor(private readonly tree: PublishedTree) {}

  /** Records what VS Code has received for a row. */
  didDrawItem(row: TreeNode, item: Item): void {
    // A tooltip is added to the item itself later.
    this.drawnItems.set(row, { ...item });
    if (row.kind === 'prefix') {
      row.drawnCount = row.count;
    }
    this.decorate(row);
  }

  /** Records what VS Code receives for the children of a row. */
  didRequestChildren(parent: TreeNode, rows: Promise<readonly TreeNode[]>): void {
    this.drawnChildren.set(parent, rows);
  }

  /** Publishes what has changed in a row and below it. */
  publishTree(row: TreeNode): Promise<void> {
    const work = this.findOutdated(row).then(rows => this.redraw(rows));
    this.pending.set(work, row);
    return work.finally(() => this.pending.delete(work));
  }

  /** Publishes what has changed in these rows themselves. */
  async publishRows(rows: readonly TreeNode[]): Promise<void> {
    const areOutdated = await Promise.all(rows.map(row => this.isItemOutdated(row)));
    const outdated = rows.filter((_, index) => areOutdated[index]);
    this.redraw(outdated);
    for (const row of rows.filter(each => !outdated.includes(each))) {
      // If its children differ, the row is drawn anyway, with its new count.
      if (
        this.hasWrongCount(row) &&
        (await this.areDrawn(row, await this.tree.rowsOf(row))) &&
        this.hasWrongCount(row)
      ) {
        row.isCountHidden = true;
        this.redraw([row]);
      }
    }
  }

  /** Resolves when the changes of a connection are published. VS Code cannot reveal a row before that. */
  async whenPublished(connectionId: string): Promise<void> {
    await Promise.allSettled(
      [...this.pending].flatMap(([work, row]) => (row.connectionId === connectionId ? [work] : [])),
    );
  }

  private redraw(rows: TreeNode[]): void {
    if (rows.length > 0) {
      this.tree.redraw(rows);
    }
  }

  private decorate(row: TreeNode): void {
    if (row.kind === 'prefix' || row.kind === 'group') {
      this.tree.decorate(row);
    }
  }

  /** Returns true if VS Code shows the children of a row. */
  isExpanded(row: TreeNode): boolean {
    return this.drawnChildren.has(row) && this.tree.canShowChildren(row);
  }

  /** Returns the outermost rows that differ from what is drawn. */
  private async findOutdated(row: TreeNode): Promise<TreeNode[]> {
    const isOutdated = await this.isItemOutdated(row);
    if (!this.isExpanded(row)) {
      // VS Code keeps the children of a collapsed row. They are dropped, so that nothing is loaded for them now.
      return this.drawnChildren.delete(row) || isOutdated ? [row] : [];
    }
    if (isOutdated && row.kind === 'connection') {
      // An outage must not wait for the listings that it delays.
      return [row];
    }
    const rows = await this.tree.rowsOf(row);
    const below = await Promise.all(rows.map(child => this.findOutdated(child)));
    if (isOutdated || !(await this.areDrawn(row, rows))) {
      return [row];
    }
    if (this.hasWrongCount(row)) {
      row.isCountHidden = true;
      return [row];
    }
    return below.flat();
  }

  private async areDrawn(parent: TreeNode, rows: readonly TreeNode[]): Promise<boolean> {
    const drawn = (await this.drawnChildren.get(parent)) ?? [];
    return rows.length === drawn.length && rows.every((row, index) => isSameRow(row, drawn[index]));
  }

  private hasWrongCount(row: TreeNode): row is PrefixNode {
    return (
      row.kind === 'prefix' && !row.isCountHidden && this.isExpanded(row) && row.count !== (row.drawnCount ?? row.count)
    );
  }

  private async isItemOutdated(row: TreeNode): Promise<boolean> {
    const item = await this.tree.itemOf(row);
    const drawn = this.drawnItems.get(row);
    this.decorate(row);
    if (drawn === undefined) {
      return false;
    }
    if (row.kind === 'prefix' && this.isExpanded(row)) {
      return itemText(withoutCount(item, row.count)) !== itemText(withoutCount(drawn, row.drawnCount ?? row.count));
    }
    return itemText(item) !== itemText(drawn);
  }
}

/** The JSON of a URI changes when it is first formatted. */
function itemText(item: Item): string {
  return JSON.stringify({ ...item, ...neverCompared, resourceUri: item.resourceUri?.path });
}

/** The label for screen readers has all that the tooltip says besides the count. */
function withoutCount(item: Item, count: number) {
  const label = item.accessibilityInformation?.label.replace(keysText(count), '') ?? '';
  return { ...item, description: undefined, tooltip: undefined, accessibilityInformation: { label } };
}

/**
 * The user decides what is expanded. The arguments of a command are no JSON, and change only together with other
 * properties.
 */
const neverCompared = { collapsibleState: undefined, command: undefined };

/** VS Code identifies a row by its object. A notice is created for each request. */
function isSameRow(row: TreeNode, drawn: TreeNode | undefined): boolean {
  return row === drawn || (row.kind === 'notice' && drawn !== undefined && nodeId(row) === nodeId(drawn));
}
