/** Events to which a caller can subscribe. */
import type { Disposable } from './disposable';
import { toDisposable } from './disposable';

/** Subscribes a listener, as in `onDidX(listener)`. Compatible with VS Code's own events. */
export type Event<T> = (listener: (value: T) => void) => Disposable;

export class Emitter<T> implements Disposable {
  private readonly listeners = new Set<{ readonly call: (value: T) => void }>();

  readonly event: Event<T> = listener => {
    const entry = { call: listener };
    this.listeners.add(entry);
    return toDisposable(() => this.listeners.delete(entry));
  };

  /** Calls all listeners. Listeners that are added or removed in the meantime take effect with the next value. */
  fire(value: T): void {
    for (const listener of [...this.listeners]) {
      listener.call(value);
    }
  }

  dispose(): void {
    this.listeners.clear();
  }
}
