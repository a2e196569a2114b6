import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { Excerpt } from '#capabilities/search/shared/excerpts';
import { chosenPlace, type PlannedValue } from '#capabilities/search/shared/planReplacements';
import { hexFromBytes } from '#core/base/bytes';
import { DisposableOwner, DisposableStore } from '#core/base/disposable';
import { visibleText } from '#core/base/visibleText';
import { keyText } from '#core/keyspace/keyText';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { contextKeys, views } from '#manifest/ids';
import { keysText, numberText, shortened } from '#report/messageText';
import { setContext } from '../commandRegistry';
import { etcdPrefixesOf } from '../connections/connection';
import type { Services } from '../services';
import { appearanceOfKey } from '../targets/keyAppearance';
import { ReplacementDocuments, type Review } from './replacementDocuments';

interface ValueNode {
  readonly kind: 'value';
  readonly value: PlannedValue;
}

interface PlaceNode {
  readonly kind: 'place';
  readonly value: PlannedValue;
  readonly place: number;
  readonly excerpt: Excerpt;
}

type ReviewNode = ValueNode | PlaceNode;

/** The maximum number of keys whose changes are visible at once: VS Code requests those of each key separately. */
const maxExpanded = 200;
/** The maximum number of changes of a key that are visible at once. */
const maxShownAtOnce = 5;

interface OpenReview {
  /** Returns false if there is nothing to apply. */
  applyReplacements(): Promise<boolean>;
  discardReplacements(): void;
}

let openReview: OpenReview | undefined;

/** The commands of the review that is open. Without one, they do nothing. */
export const reviewCommands: OpenReview = {
  applyReplacements: async () => (await openReview?.applyReplacements()) ?? false,
  discardReplacements: () => openReview?.discardReplacements(),
};

/**
 * Lists what is about to change in values, until the user applies or discards it. Each key and each place has a
 * checkbox, and opens as a comparison. Returns true if something may have been written. VS Code's own preview of
 * changes opens and changes a document for each file, and keeps only 50.
 */
export async function reviewReplacements(services: Services, review: Review): Promise<boolean> {
  reviewCommands.discardReplacements();
  const disposables = new DisposableStore();
  let own: OpenReview | undefined;
  try {
    return await new Promise<boolean>((resolve, reject) => {
      const leftOut = new Map<string, 'all' | Set<number>>();
      const documents = disposables.add(new ReplacementDocuments(services, review, leftOut));
      const list = disposables.add(
        new ReviewList(review, documents, leftOut, etcdPrefixesOf(services.connections, review.connectionId)),
      );
      let isAsking = false;
      own = {
        applyReplacements: async () => {
          if (isAsking) {
            return true;
          }
          isAsking = true;
          try {
            if (await review.apply(leftOut)) {
              resolve(true);
            }
          } catch (error) {
            reject(error);
          } finally {
            isAsking = false;
          }
          return true;
        },
        discardReplacements: () => resolve(false),
      };
      openReview = own;
      list.show().catch(reject);
    });
  } finally {
    disposables.dispose();
    if (openReview === own) {
      openReview = undefined;
      await setContext(contextKeys.hasReplacements, false);
    }
  }
}

class ReviewList extends DisposableOwner implements vscode.TreeDataProvider<ReviewNode> {
  private readonly view: vscode.TreeView<ReviewNode>;
  private readonly changes = this.disposables.add(new vscode.EventEmitter<undefined>());
  private readonly nodes: readonly ValueNode[];
  readonly onDidChangeTreeData = this.changes.event;

  constructor(
    private readonly review: Review,
    private readonly documents: ReplacementDocuments,
    private readonly leftOut: Map<string, 'all' | ReadonlySet<number>>,
    private readonly etcdPrefixes: EtcdPrefixes,
  ) {
    super();
    this.nodes = review.planned.values.map(value => ({ kind: 'value', value }));
    this.view = this.disposables.add(
      vscode.window.createTreeView(views.replacements, {
        treeDataProvider: this,
        showCollapseAll: true,
        manageCheckboxStateManually: true,
      }),
    );
    this.disposables.add(
      this.view.onDidChangeCheckboxState(({ items }) => {
        for (const [node, state] of items) {
          this.choose(node, state === vscode.TreeItemCheckboxState.Checked);
          this.documents.update(node.value.key);
        }
        this.update();
      }),
    );
    this.update();
  }

  async show(): Promise<void> {
    await setContext(contextKeys.hasReplacements, true);
    await vscode.commands.executeCommand(`${views.replacements}.focus`);
  }

  getChildren(node?: ReviewNode): ReviewNode[] {
    if (!node) {
      return [...this.nodes];
    }
    const { value } = node;
    return node.kind === 'place'
      ? []
      : value.excerpts.map((excerpt, place) => ({ kind: 'place', value, place, excerpt }));
  }

  getTreeItem(node: ReviewNode): vscode.TreeItem {
    const { key } = node.value;
    const item =
      node.kind === 'value' ? valueItem(node, this.review.newName?.(key) ?? key, this.etcdPrefixes) : placeItem(node);
    if (node.kind === 'value' && this.nodes.length <= maxExpanded && node.value.excerpts.length <= maxShownAtOnce) {
      item.collapsibleState = vscode.TreeItemCollapsibleState.Expanded;
    }
    const left = this.leftOut.get(hexFromBytes(key));
    const isLeftOut = left === 'all' || (node.kind === 'place' && left?.has(node.place));
    const { Checked, Unchecked } = vscode.TreeItemCheckboxState;
    item.checkboxState = isLeftOut ? Unchecked : Checked;
    item.command = this.documents.comparisonOf(key);
    return item;
  }

  private choose(node: ReviewNode, isChosen: boolean): void {
    const { key, places } = node.value;
    const name = hexFromBytes(key);
    const ofValue = isChosen ? undefined : 'all';
    const left =
      node.kind === 'value' ? ofValue : chosenPlace(this.leftOut.get(name), { place: node.place, places, isChosen });
    this.leftOut.delete(name);
    if (left) {
      this.leftOut.set(name, left);
    }
  }

  private update(): void {
    const { count, values } = this.review.planned;
    const omitted = [...this.leftOut.values()].filter(left => left === 'all').length;
    this.view.title = this.review.title;
    this.view.description = keysText(count - omitted);
    this.view.message = [
      l10n.t('Nothing is written yet. Apply or discard the changes with the buttons above.'),
      values.length < count
        ? l10n.t('These are the first {0} of {1}. All of them change.', numberText(values.length), keysText(count))
        : undefined,
    ]
      .filter(Boolean)
      .join(' ');
    this.changes.fire(undefined);
  }
}

function valueItem(
  { value: { key, places } }: ValueNode,
  name: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
): vscode.TreeItem {
  // The end of a key comes first, because a narrow view cuts off the end of a row.
  const text = keyText(name);
  const nameStart = text.lastIndexOf('/', text.length - 2) + 1;
  const item = new vscode.TreeItem(shortened(text.slice(nameStart)), vscode.TreeItemCollapsibleState.Collapsed);
  item.id = `key ${hexFromBytes(key)}`;
  item.iconPath = new vscode.ThemeIcon(appearanceOfKey(key, etcdPrefixes).icon);
  const changes = places > 1 ? l10n.t('{0} changes', numberText(places)) : undefined;
  item.description = [shortened(text.slice(0, nameStart)), changes].filter(Boolean).join(' · ');
  item.tooltip = shortened(text);
  return item;
}

function placeItem({ value: { key }, place, excerpt }: PlaceNode): vscode.TreeItem {
  const text = (part: string) => visibleText(part.replaceAll('\t', ' '));
  const before = text(excerpt.before);
  const change = `${text(excerpt.removed)} → ${text(excerpt.added)}`;
  const highlights: [number, number][] = [[before.length, before.length + change.length]];
  const item = new vscode.TreeItem({ label: `${before}${change}${text(excerpt.after)}`, highlights });
  item.id = `place ${place} ${hexFromBytes(key)}`;
  return item;
}
