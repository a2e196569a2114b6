import { Emitter } from '#core/base/emitter';
import type { ConnectionTarget } from './targets/keyTarget';

/** What the user is looking at: the selection in the etcd view, which the view sets, and the selected connection. */
export class Selection {
  private readonly changes = new Emitter<void>();
  /** The connection of the row, the tab or the editor that the user has turned to last. */
  connectionId: string | undefined;
  isViewVisible = false;

  /** Fires when the selected connection has changed, and when the view or one of our tabs was shown or hidden. */
  readonly onDidChange = this.changes.event;

  /** Returns the selected rows; none while the view is hidden. */
  targets: () => readonly ConnectionTarget[] = () => [];

  /**
   * Records that the user has turned to a connection. A long command calls this at its start, and reveals its row with
   * `isLate` at its end. That selects nothing if the user has turned to a different connection in the meantime.
   */
  choose?: (connectionId: string) => void;

  /**
   * Selects the row that has the focus, unless it is one of several selected ones, and returns what is selected then.
   */
  focused?: () => Promise<readonly ConnectionTarget[]>;

  /** Must be called when what is visible has changed. @param connectionId That of the part that has become active. */
  update(connectionId = this.connectionId): void {
    this.connectionId = connectionId;
    this.changes.fire();
  }
}
