import { compareBytes, equalBytes, hexFromBytes } from '#core/base/bytes';
import { firstNotBefore } from '#core/base/collections';
import type { Disposable } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import { type EtcdscopeError, hasCode, throwIfUnexpected } from '#core/base/errors';
import type { FoundValue, SearchValuesOptions, SearchValuesProgress } from '#core/inspection/searchValues';
import type { ValueQuery } from '#core/values/valueQuery';
import type { KeyTarget } from '../../shared/targets/keyTarget';

export interface SearchRequest {
  readonly connectionId: string;
  readonly prefix: Uint8Array;
  /** As the user typed it. */
  readonly text: string;
  readonly query: ValueQuery;
}

export type SearchState =
  | { readonly kind: 'running' | 'done' | 'stopped' | 'full' }
  | { readonly kind: 'failed'; readonly error: EtcdscopeError };

/** The maximum number of keys that a search lists. VS Code requests all rows of a level at once. */
export const maxFound = 5000;
/** Milliseconds between two updates of the view. */
const updateInterval = 250;

/** A search in values, and what it has found so far. */
export class ValueSearch implements Disposable {
  private readonly changes = new Emitter<void>();
  private readonly controller = new AbortController();
  private readonly values: FoundValue[] = [];
  private currentState: SearchState = { kind: 'running' };
  private currentProgress: SearchValuesProgress | undefined;
  private updatedAt = 0;

  readonly onDidChange = this.changes.event;

  /**
   * @param revision the revision that is searched, if it is an earlier one.
   * @param dismissed the keys, in hexadecimal, that the user has removed from the results.
   */
  constructor(
    readonly request: SearchRequest,
    private readonly revision: bigint | undefined,
    readonly dismissed: Set<string>,
  ) {}

  /** Where the found keys are. */
  get place(): Omit<KeyTarget, 'key'> {
    return { connectionId: this.request.connectionId, revision: this.revision };
  }

  get state(): SearchState {
    return this.currentState;
  }

  get progress(): SearchValuesProgress | undefined {
    return this.currentProgress;
  }

  /** True if the search has ended, but has not searched all values. */
  get isPartial(): boolean {
    const { locked = 0, withoutValue = 0, skipped = 0, notText = 0 } = this.currentProgress ?? {};
    const { kind } = this.currentState;
    return kind !== 'running' && (kind !== 'done' || locked + withoutValue + skipped + notText > 0);
  }

  /** In key order. */
  get found(): readonly FoundValue[] {
    return this.values;
  }

  /** Never rejects: a failure is reported in {@link state}. */
  async run(search: (options: SearchValuesOptions) => AsyncIterable<FoundValue>): Promise<void> {
    const { signal } = this.controller;
    const onProgress = (progress: SearchValuesProgress) => {
      this.currentProgress = progress;
      this.updateSoon();
    };
    try {
      for await (const value of search({ signal, onProgress, prefixes: [this.request.prefix] })) {
        if (!this.dismissed.has(hexFromBytes(value.key))) {
          // Only one more key shows that the list is not complete.
          if (this.values.length === maxFound) {
            this.end({ kind: 'full' });
            return;
          }
          this.insert(value);
        }
        this.updateSoon();
      }
      this.end({ kind: 'done' });
    } catch (error) {
      throwIfUnexpected(error);
      this.end(hasCode(error, 'cancelled') ? { kind: 'stopped' } : { kind: 'failed', error });
    }
  }

  /** Removes a key from the results, also from later ones. */
  dismiss(key: Uint8Array): void {
    this.dismissed.add(hexFromBytes(key));
    const index = this.values.findIndex(value => equalBytes(value.key, key));
    if (index >= 0) {
      this.values.splice(index, 1);
      this.changes.fire();
    }
  }

  stop(): void {
    this.controller.abort();
  }

  dispose(): void {
    this.stop();
    this.changes.dispose();
  }

  /** The keys of a snapshot come in any order. */
  private insert(value: FoundValue): void {
    const isBefore = (index: number) => compareBytes((this.values[index] as FoundValue).key, value.key) < 0;
    this.values.splice(firstNotBefore(isBefore, this.values.length), 0, value);
  }

  private updateSoon(): void {
    if (Date.now() - this.updatedAt > updateInterval) {
      this.updatedAt = Date.now();
      this.changes.fire();
    }
  }

  private end(state: SearchState): void {
    this.currentState = state;
    this.changes.fire();
  }
}
