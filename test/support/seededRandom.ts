/** Random input that is the same in every run: a failure can be seen again by its seed. */
export interface SeededRandom {
  /** A whole number from 0 up to, not including, `end`. */
  below(end: number): number;
  pick<T>(choices: readonly T[]): T;
  bytes(length: number): Uint8Array;
}

/** A linear congruential generator with the constants of Numerical Recipes, its upper bits. */
export function seededRandom(seed: number): SeededRandom {
  let state = seed | 0;
  const next = (): number => {
    state = (Math.imul(state, 1664525) + 1013904223) | 0;
    return state;
  };
  const below = (end: number): number => Math.floor(((next() >>> 0) / 2 ** 32) * end);
  return {
    below,
    pick: <T>(choices: readonly T[]) => choices[below(choices.length)] as T,
    bytes: length => {
      // Tests fill whole quotas with these, for which `Uint8Array.from` is too slow.
      const bytes = new Uint8Array(length);
      for (let at = 0; at < length; at++) {
        bytes[at] = next() >>> 24;
      }
      return bytes;
    },
  };
}
