/**
 * Things that must be released.
 *
 * Register every long-lived object you create. A store that is already disposed immediately disposes objects that are
 * added.
 */

export interface Disposable {
  dispose(): void;
}

export function toDisposable(dispose: () => void): Disposable {
  let done = false;
  return {
    dispose: () => {
      if (!done) {
        done = true;
        dispose();
      }
    },
  };
}

export class DisposableStore implements Disposable {
  private readonly items = new Set<Disposable>();
  private disposed = false;

  get isDisposed(): boolean {
    return this.disposed;
  }

  add<T extends Disposable>(item: T): T {
    if (this.disposed) {
      item.dispose();
    } else {
      this.items.add(item);
    }
    return item;
  }

  addAll(...items: readonly Disposable[]): void {
    for (const item of items) {
      this.add(item);
    }
  }

  delete(item: Disposable): void {
    this.items.delete(item);
    item.dispose();
  }

  /**
   * Disposes all objects, in reverse order of their registration. Continues after an error, and throws the first one at
   * the end.
   */
  dispose(): void {
    this.disposed = true;
    const items = [...this.items].reverse();
    this.items.clear();
    let firstError: unknown;
    for (const item of items) {
      try {
        item.dispose();
      } catch (error) {
        firstError ??= error;
      }
    }
    if (firstError !== undefined) {
      throw firstError;
    }
  }
}

/** The base of a class that disposes everything that it has added to `disposables`. */
export abstract class DisposableOwner implements Disposable {
  protected readonly disposables = new DisposableStore();

  dispose(): void {
    this.disposables.dispose();
  }
}
