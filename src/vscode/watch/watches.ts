import * as l10n from '@vscode/l10n';
import type * as vscode from 'vscode';
import { DisposableOwner } from '#core/base/disposable';
import { eventContext } from '#protocol/watch';
import { numberText } from '#report/messageText';
import { showInformationMessage } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';
import { keyRowsOf } from '../shared/targets/selectedRows';
import type { WatchStart } from '../shared/writeLists/watchRun';
import type { EventAction } from './actOnEvent';
import { askReadableScope, askScope } from './askScope';
import { watchOf } from './savedWatch';
import { WatchPanel } from './watchPanel';
import type { WatchScope } from './watchScope';

/** The maximum number of selected rows to watch. */
const maxTogether = 10;

/** The watches of this window, one tab each. */
export class Watches extends DisposableOwner {
  private readonly panels = new Map<number, WatchPanel>();
  /**
   * Starts at the current time, so that numbers are not reused in a later window: pages remember the number of their
   * watch.
   */
  private nextNumber = Date.now();

  constructor(private readonly services: Services) {
    super();
  }

  /**
   * Asks for the scope, unless the target contains it. Shows the watch in a separate tab; for several selected rows,
   * one tab each.
   */
  async ask(target: unknown, selected: unknown): Promise<void> {
    const rows = keyRowsOf(target, selected);
    if (rows.length > maxTogether) {
      void showInformationMessage(l10n.t('Select at most {0} rows to watch.', numberText(maxTogether)));
      return;
    }
    const asked = await askScope(this.services, rows[0] ?? target);
    if (!asked) {
      return;
    }
    if (this.services.connections.find(asked.connectionId)?.configuration.file) {
      void showInformationMessage(l10n.t('A snapshot file does not change, so there is nothing to watch.'));
      return;
    }
    for (const other of [asked, ...rows.slice(1)]) {
      const readable = await askReadableScope(this.services, other);
      if (readable) {
        this.open(readable, { from: 'now' });
      }
    }
  }

  /**
   * Restores a tab of an earlier window. Returns false if its connection no longer exists, or if its saved state is
   * invalid.
   */
  restore(tab: vscode.WebviewPanel, kept: unknown): boolean {
    const earlier = watchOf(kept);
    if (!earlier || !this.services.connections.find(earlier.scope.connectionId)) {
      return false;
    }
    this.open(earlier.scope, earlier.start, tab);
    return true;
  }

  /** Runs an action from the context menu of an event. Does nothing if the event has been removed in the meantime. */
  act(context: unknown, action: EventAction): void {
    if (eventContext(context)) {
      this.panels.get(context.watch)?.act(context.event, action);
    }
  }

  private open(scope: WatchScope, start: WatchStart, restoredTab?: vscode.WebviewPanel): void {
    const number = this.nextNumber++;
    const panel = this.disposables.add(
      new WatchPanel(this.services, scope, number, earlier => this.open(scope, earlier), restoredTab),
    );
    this.panels.set(number, panel);
    panel.onDidDispose(() => {
      this.panels.delete(number);
      this.disposables.delete(panel);
    });
    // Not awaited: the command is complete, and the panel shows the progress.
    void panel.start(start);
  }
}
