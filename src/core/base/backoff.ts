/** Returns the milliseconds to wait: none without a failure, `first` after one, and twice as many after each further one. */
export function backoffPause(failures: number, first: number, max: number): number {
  return failures < 1 ? 0 : Math.min(first * 2 ** (failures - 1), max);
}
