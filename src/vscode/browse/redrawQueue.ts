import type { Disposable } from '#core/base/disposable';

/** Milliseconds between two updates, with a margin for the time that VS Code needs to notice the pause. */
const minPause = 300;

/**
 * Passes changed rows on to VS Code with pauses. VS Code 1.139 draws the first update at once, and later ones only after
 * 200 ms without any (`Event.debounce` in src/vs/workbench/api/common/extHostTreeViews.ts). A steady stream of updates
 * would therefore not be drawn at all.
 */
export class RedrawQueue<Row> implements Disposable {
  private readonly waiting = new Set<Row>();
  private pause: NodeJS.Timeout | undefined;

  constructor(private readonly redraw: (rows: Row[]) => void) {}

  add(rows: readonly Row[]): void {
    for (const row of rows) {
      this.waiting.add(row);
    }
    if (this.pause === undefined) {
      this.flush();
    }
  }

  /** Passes the waiting rows on now. */
  flush(): void {
    const rows = [...this.waiting];
    if (rows.length === 0) {
      return;
    }
    this.waiting.clear();
    clearTimeout(this.pause);
    this.pause = setTimeout(() => {
      this.pause = undefined;
      this.flush();
    }, minPause);
    this.redraw(rows);
  }

  dispose(): void {
    clearTimeout(this.pause);
  }
}
