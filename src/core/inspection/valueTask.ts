/** A task that other threads run on values. */
import type { KeyValue } from '../base/keyValue';

export type TaskValue = Pick<KeyValue, 'key' | 'value' | 'lease'>;

/**
 * Work on single values that are not encrypted at rest. Each task is listed in `valuesWorker.ts`. Its settings and its
 * results are cloned between threads, so they must be plain data.
 */
export interface ValueTask<Settings, Result> {
  readonly name: string;
  /**
   * Returns a function whose result depends only on its argument. The result must not keep the bytes of the key or the
   * value.
   */
  prepare(settings: Settings): (stored: TaskValue) => Result;
}

/** A task with its settings. */
export interface TaskOrder<Result> {
  readonly name: string;
  readonly settings: unknown;
  /** Only for the compiler. */
  readonly result?: Result;
}

export function orderTask<Settings, Result>(
  { name }: ValueTask<Settings, Result>,
  settings: Settings,
): TaskOrder<Result> {
  return { name, settings };
}
