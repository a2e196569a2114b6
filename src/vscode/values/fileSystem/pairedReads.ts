interface Run<T> {
  readonly answer: Promise<T>;
  hasContentReader: boolean;
  hasStatReader: boolean;
  isForgotten: boolean;
}

/** Milliseconds for which the result of a stat is kept for the corresponding read. */
const timeLeft = 300;

/**
 * Milliseconds after a read within which the corresponding stat arrives. If the stat were newer than the text, VS Code
 * would treat the text as up to date and never read it again.
 */
const timeToStat = 50;

/**
 * Shares one result between a stat and the corresponding read of the content, whether VS Code requests them at the same
 * time or one after the other. Any other stat reads the key again, so a result is never more than a moment old. A save
 * is checked against the revision of the text that was shown, so this delay can cause an unnecessary question, but no
 * data loss.
 */
export class PairedReads<T> {
  private readonly runs = new Map<string, Run<T>>();
  private readonly left = new Map<string, { readonly value: T; readonly timer: NodeJS.Timeout }>();
  /** Contents whose stat has not been requested yet. */
  private readonly unstated = new Map<string, { readonly value: T; readonly timer: NodeJS.Timeout }>();

  constructor(private readonly read: (id: string) => Promise<T>) {}

  async forStat(id: string): Promise<T> {
    const unstated = this.unstated.get(id);
    if (unstated) {
      drop(this.unstated, id);
      return unstated.value;
    }
    drop(this.left, id);
    const run = this.join(id);
    run.hasStatReader = true;
    const value = await run.answer;
    if (!run.hasContentReader && !run.isForgotten) {
      drop(this.left, id);
      this.left.set(id, { value, timer: setTimeout(() => this.left.delete(id), timeLeft) });
    }
    return value;
  }

  async forContent(id: string): Promise<T> {
    const left = this.left.get(id);
    if (left && !this.runs.has(id)) {
      drop(this.left, id);
      return this.served(id, left.value);
    }
    const run = this.join(id);
    run.hasContentReader = true;
    const value = await run.answer;
    return run.hasStatReader || run.isForgotten ? value : this.served(id, value);
  }

  private served(id: string, value: T): T {
    drop(this.unstated, id);
    this.unstated.set(id, { value, timer: setTimeout(() => this.unstated.delete(id), timeToStat) });
    return value;
  }

  /** Discards the result, and that of a read in progress, because they are outdated. */
  forget(id: string): void {
    drop(this.left, id);
    drop(this.unstated, id);
    const run = this.runs.get(id);
    if (run) {
      run.isForgotten = true;
      this.runs.delete(id);
    }
  }

  dispose(): void {
    for (const id of [...this.left.keys(), ...this.unstated.keys(), ...this.runs.keys()]) {
      this.forget(id);
    }
  }

  private join(id: string): Run<T> {
    const running = this.runs.get(id);
    if (running) {
      return running;
    }
    const run: Run<T> = { answer: this.read(id), hasContentReader: false, hasStatReader: false, isForgotten: false };
    this.runs.set(id, run);
    const end = () => {
      if (this.runs.get(id) === run) {
        this.runs.delete(id);
      }
    };
    run.answer.then(end, end);
    return run;
  }
}

function drop(values: Map<string, { readonly timer: NodeJS.Timeout }>, id: string): void {
  clearTimeout(values.get(id)?.timer);
  values.delete(id);
}
