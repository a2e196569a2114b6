import { setImmediate, setTimeout as sleep } from 'node:timers/promises';

/** Milliseconds. VS Code sends a remote window what has accumulated as one packet, from a timer without a delay. */
const sendingTime = 10;

/**
 * Follows VS Code's requests for the levels of a tree, to avoid two races that leave an expanded row empty (VS Code
 * 1.139):
 *
 * - If the rows of a level and a refresh of its parent reach a remote window in one packet, the window drops its rows
 *   first and stores the outdated ones afterwards. It never requests them again, and the extension host no longer knows
 *   them. A refresh waits for the item of its row, so that item is delayed until the rows are sent.
 * - If a reveal requests a level while the view waits for it too, the view gets no rows, and keeps that. So such a
 *   level is refreshed.
 */
export class LevelRequests<Row> {
  private readonly pending = new Map<Row | undefined, unknown>();
  private readonly sending = new Map<Row | undefined, Promise<void>>();
  private lastItem: unknown;

  constructor(private readonly refresh: (parent: Row | undefined) => void) {}

  /** True if all rows that VS Code has requested are sent. */
  get isIdle(): boolean {
    return this.pending.size === 0 && this.sending.size === 0;
  }

  /** Passes on the answer to `getChildren`. */
  async rows(parent: Row | undefined, rows: Promise<Row[]>): Promise<Row[]> {
    const overlaps = this.pending.has(parent);
    this.pending.set(parent, rows);
    try {
      return await rows;
    } finally {
      const sent = (async () => {
        // VS Code answers the window when it also has the items of the rows.
        await setImmediate();
        await Promise.allSettled([this.lastItem]);
        if (this.pending.get(parent) === rows && this.pending.delete(parent) && overlaps) {
          this.refresh(parent);
        }
        await sleep(sendingTime);
      })();
      this.sending.set(parent, sent);
      void sent.then(() => {
        if (this.sending.get(parent) === sent) {
          this.sending.delete(parent);
        }
      });
    }
  }

  /** Makes the answer to `getTreeItem`. */
  async item<Item>(row: Row, make: () => Item | Promise<Item>): Promise<Item> {
    await this.sending.get(row);
    const item = make();
    this.lastItem = item;
    return item;
  }
}
