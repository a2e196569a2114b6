/**
 * A tree view that can stay open for weeks. VS Code 1.139 keeps about 220 bytes in the extension host for each tree item
 * that was ever drawn, until its view is disposed (`_createTreeNode` in src/vs/workbench/api/common/extHostTreeViews.ts).
 * The window also keeps every row that it has shown, until the whole view is refreshed.
 *
 * Both are released by creating the view again. The new one is created before the old one is disposed, so the window
 * keeps its list, with the expanded rows, the selection and the scroll position.
 *
 * That must be rare. For each view, the window keeps the rows that it had last, about 90 kB for 150 of them, until it is
 * closed (the setter of `dataProvider` in src/vs/workbench/browser/parts/views/treeView.ts).
 */

import * as vscode from 'vscode';
import { type Disposable, DisposableOwner, DisposableStore } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';

/** The number of drawn items after which the view is renewed as soon as the user does not use it: about 11 MB. */
const maxItemsWhileIdle = 50_000;
/** The number after which it is renewed in any case: about 22 MB. For a moment, a menu then finds no row. */
const maxItems = 100_000;

/** Milliseconds after which a new view has heard from the window whether it is visible. */
const registrationTime = 5000;

export class RenewedTreeView<Row> extends DisposableOwner {
  private readonly selections = this.disposables.add(new Emitter<vscode.TreeViewSelectionChangeEvent<Row>>());
  private readonly visibilities = this.disposables.add(new Emitter<void>());
  private readonly collapses = this.disposables.add(new Emitter<Row>());
  private readonly expansions = this.disposables.add(new Emitter<Row>());
  private current: { readonly view: vscode.TreeView<Row>; readonly parts: Disposable };
  private drawnItems = 0;
  /** A new view is not visible until the window says so, which is no change for the user. */
  visible = false;

  readonly onDidChangeSelection = this.selections.event;
  readonly onDidChangeVisibility = this.visibilities.event;
  readonly onDidCollapse = this.collapses.event;
  readonly onDidExpand = this.expansions.event;

  constructor(
    private readonly id: string,
    private readonly options: vscode.TreeViewOptions<Row>,
  ) {
    super();
    this.current = this.create();
    this.visible = this.current.view.visible;
  }

  /** Empty after a renewal, until the user selects a row. */
  get selection(): readonly Row[] {
    return this.current.view.selection;
  }

  reveal(...args: Parameters<vscode.TreeView<Row>['reveal']>): Thenable<void> {
    return this.current.view.reveal(...args);
  }

  /** Must be called for each item that VS Code receives. */
  countItem(): void {
    this.drawnItems++;
  }

  /**
   * Creates the view again if that is due, which makes VS Code request all visible rows. Must not be called while it
   * waits for rows.
   * @returns true if it has done so.
   */
  renewIfDue(): boolean {
    const { active, focused } = vscode.window.state;
    const isInUse = this.visible && active && focused;
    if (this.drawnItems < (isInUse ? maxItems : maxItemsWhileIdle)) {
      return false;
    }
    const { parts } = this.current;
    this.drawnItems = 0;
    this.current = this.create();
    this.disposables.delete(parts);
    return true;
  }

  private create(): RenewedTreeView<Row>['current'] {
    const parts = this.disposables.add(new DisposableStore());
    const view = vscode.window.createTreeView(this.id, this.options);
    const updateVisibility = () => {
      if (this.visible !== view.visible) {
        this.visible = view.visible;
        this.visibilities.fire();
      }
    };
    // There is no event if the view was hidden in the moment of the renewal.
    const timer = setTimeout(updateVisibility, registrationTime);
    parts.addAll(
      view,
      { dispose: () => clearTimeout(timer) },
      view.onDidChangeVisibility(updateVisibility),
      view.onDidChangeSelection(event => this.selections.fire(event)),
      view.onDidCollapseElement(({ element }) => this.collapses.fire(element)),
      view.onDidExpandElement(({ element }) => this.expansions.fire(element)),
    );
    return { view, parts };
  }
}
