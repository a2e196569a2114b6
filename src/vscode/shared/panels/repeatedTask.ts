/** Runs a task whenever it is asked for, one run at a time. All requests during a run share one further run. */
export class RepeatedTask {
  private last = Promise.resolve();
  /** The run that has not begun yet. */
  private next: Promise<void> | undefined;

  /** @param task Must not reject. */
  constructor(private readonly task: () => Promise<void>) {}

  /** Resolves after a run that has begun after this call. */
  ask(): Promise<void> {
    this.next ??= this.last.then(() => {
      this.next = undefined;
      return this.task();
    });
    this.last = this.next;
    return this.next;
  }
}
