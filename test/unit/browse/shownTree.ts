import assert from 'node:assert/strict';
import type { SecretsReading } from '#capabilities/encryption/shared/secretsReading';
import type { ObjectDetails } from '#capabilities/keys/shared/objectDetails';
import { detailTexts } from '#capabilities/keys/shared/objectDetailTexts';
import type { Source } from '#capabilities/source';
import { DisposableStore } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import { KeyspaceModel } from '#vscode/browse/keyspaceModel';
import { keepTreesCurrent } from '#vscode/browse/live/keepTreesCurrent';
import { isParentNode, type ParentNode, type TreeNode } from '#vscode/browse/treeNode';
import { TreePublisher } from '#vscode/browse/treePublisher';
import { createKeyChanges } from '#vscode/shared/writes/keyChanges';
import { FakeConnections } from './fakeConnections';
import { rowText } from './treeText';

/** The tree of a source without VS Code. Like VS Code, it draws a row again only when it is asked to. */
export class ShownTree {
  readonly disposables = new DisposableStore();
  private readonly shownChanges = new Emitter<void>();
  private readonly expanded = new Set<TreeNode>();
  readonly connections: FakeConnections;
  readonly model: KeyspaceModel;
  private readonly factChanges = new Emitter<string>();
  private secrets: SecretsReading | undefined;
  readonly problems: unknown[] = [];
  private readonly items = new WeakMap<TreeNode, string>();
  private readonly children = new WeakMap<TreeNode, readonly TreeNode[]>();
  private readonly publisher = new TreePublisher({
    rowsOf: row => this.rowsOf(row),
    itemOf: async row => ({ description: describeRow(row) }),
    canShowChildren: row => this.showsChildren(row),
    redraw: rows => rows.map(row => this.draw(row)),
    decorate: () => undefined,
  });

  constructor(source: Source, { pageSize = 100, showsRowDetails = true } = {}) {
    const logProblem = (_: string, error: unknown) => void this.problems.push(error);
    const connections = new FakeConnections(source.wholeReader, source);
    const options = { isVisible: () => true, delimiterOf: () => '/', pageSize: () => pageSize, logProblem };
    const model = new KeyspaceModel(connections, options);
    this.connections = connections;
    this.model = model;
    model.onDidChange(row => (row ? this.publisher.publishTree(row) : this.draw(model.connectionNode('a'))));
    model.onDidChangeRows(rows => this.publisher.publishRows(rows));
    const view = {
      model,
      onDidChangeShown: this.shownChanges.event,
      showsChildren: (row: TreeNode) => this.showsChildren(row),
      showsRowDetails: () => showsRowDetails,
    };
    const facts = async () => ({ secrets: () => this.secrets, onDidChange: this.factChanges.event });
    const services = { connections, facts, keyChanges: createKeyChanges(), log: { error: logProblem } };
    this.disposables.addAll(model, keepTreesCurrent(view, services));
  }

  setSecrets(reading: SecretsReading): void {
    this.secrets = reading;
    this.factChanges.fire('a');
  }

  /** Expands the connection and these rows, one below the other. Returns the last one. */
  async expand(...names: readonly string[]): Promise<ParentNode> {
    let parent: ParentNode = this.model.connectionNode('a');
    await this.expandRow(parent);
    for (const name of names) {
      const row: TreeNode | undefined = this.rowsBelow(parent).find(
        each => each.kind === 'prefix' && each.name === name,
      );
      assert.ok(row?.kind === 'prefix', `${name} is not among ${this.textsBelow(parent).join(', ')}`);
      await this.expandRow(row);
      parent = row;
    }
    return parent;
  }

  async expandRow(row: TreeNode): Promise<void> {
    this.expanded.add(row);
    this.shownChanges.fire();
    await this.draw(row);
  }

  collapse(row: TreeNode): void {
    this.expanded.delete(row);
    this.shownChanges.fire();
  }

  isExpanded(row: TreeNode): boolean {
    return this.expanded.has(row);
  }

  /** Returns the rows that were last drawn below a row. */
  rowsBelow(parent: TreeNode): readonly TreeNode[] {
    return this.children.get(parent) ?? [];
  }

  /** Returns their texts as they were last drawn. An expanded directory has the count of its decoration. */
  textsBelow(parent: TreeNode): readonly string[] {
    return this.rowsBelow(parent).map(row => (this.expanded.has(row) ? describeRow(row) : (this.items.get(row) ?? '')));
  }

  private showsChildren(row: TreeNode): boolean {
    const parent = this.model.groupOf(row) ?? this.model.parent(row);
    return this.expanded.has(row) && (!parent || this.showsChildren(parent));
  }

  private async rowsOf(row: TreeNode): Promise<readonly TreeNode[]> {
    if (row.kind === 'group') {
      return row.scope?.children() ?? [];
    }
    return isParentNode(row) ? this.model.children(row) : [];
  }

  private async draw(row: TreeNode): Promise<void> {
    const description = describeRow(row);
    this.items.set(row, description);
    this.publisher.didDrawItem(row, { description } as object);
    if (this.expanded.has(row)) {
      const rows = this.rowsOf(row);
      this.publisher.didRequestChildren(row, rows);
      this.children.set(row, await rows);
      await Promise.all((await rows).map(child => this.draw(child)));
    }
  }

  dispose(): void {
    this.disposables.dispose();
  }
}

/** Returns the name of a row, and its details without an age. */
function describeRow(row: TreeNode): string {
  if ('deletedAt' in row && row.deletedAt !== undefined) {
    return `${row.name} (deleted)`;
  }
  return row.kind === 'key' ? describeKey(row.name, row.details) : rowText(row);
}

export function describeKey(name: string, details: ObjectDetails | undefined): string {
  return [name, ...(details ? detailTexts({ ...details, createdAt: undefined }, 0) : [])].join(' · ');
}
