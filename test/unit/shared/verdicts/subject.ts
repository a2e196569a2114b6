import type { Level } from '#report/verdict';

export interface Verdict {
  readonly level: Level;
  readonly sentence: string;
}

/**
 * A view with a verdict. Its facts are those of the first situation, in which everything is well and was examined,
 * changed by another situation and by what was not seen.
 */
export interface Subject {
  readonly title: string;
  readonly situations: readonly string[];
  /** What can be missing from the facts. */
  readonly gaps: readonly string[];
  /** Gaps that the good verdict does not speak of, with the reason. */
  readonly beyond?: Readonly<Record<string, string>>;
  readonly verdictOf: (situation: string, gaps: ReadonlySet<string>) => Promise<Verdict>;
}

/** Returns the value with each named change applied, in their order. */
export function changed<T>(value: T, changes: Readonly<Record<string, (value: T) => T>>, names: Iterable<string>): T {
  let result = value;
  for (const name of names) {
    result = changes[name]?.(result) ?? result;
  }
  return result;
}
