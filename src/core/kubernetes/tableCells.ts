/**
 * The cells of a table as plain JSON, so that a view can keep them while their ages count. A webview may import this
 * file.
 */

/** A cell that shows how much time has passed: `5m`, or `3 (5m ago)`. */
export interface TimedCell {
  readonly before?: string;
  /** Milliseconds since 1970. */
  readonly time: number;
  readonly after?: string;
  /** The whole text while the time is in the future. Without it, such an age is `0s`. */
  readonly ifFuture?: string;
}

export type Cell = string | TimedCell;

/** Milliseconds by which the time of a file can be too early. */
const timeTolerance = 60_000;

/** Returns what kubectl prints at a time. @param now Milliseconds since 1970. */
export function cellText(cell: Cell, now: number): string {
  if (typeof cell === 'string') {
    return cell;
  }
  const { before = '', time, after = '', ifFuture } = cell;
  if (ifFuture !== undefined && time > now + timeTolerance) {
    return ifFuture;
  }
  return before + formatKubectlDuration(now - time) + after;
}

/** Compare two of them with {@link compareSortValues}. An integer that a double would round is a bigint. */
export type SortValue = number | bigint | string;

/**
 * Returns what a cell is sorted by. It does not change while time passes: ages ascend from the youngest, a Job that
 * still runs follows those that have ended, and `3 (5m ago)` counts as 3.
 */
export function cellSortValue(cell: Cell): SortValue {
  if (typeof cell === 'string') {
    return parseNumber(cell) ?? measureCell(cell) ?? cell;
  }
  return cell.before ? Number.parseInt(cell.before, 10) : Number.MAX_SAFE_INTEGER / 2 - cell.time;
}

function parseNumber(cell: string): number | bigint | undefined {
  if (!/^[+-]?\d+(\.\d+)?(e[+-]?\d+)?$/i.test(cell)) {
    return undefined;
  }
  const number = Number(cell);
  return Number.isSafeInteger(number) || /[.e]/i.test(cell) ? number : BigInt(cell);
}

let collator: Intl.Collator | undefined;

/** Sorts texts before numbers, and `web-2` before `web-10`. */
export function compareSortValues(one: SortValue, other: SortValue): number {
  if (one === other) {
    return 0;
  }
  if (typeof one !== 'string') {
    // A bigint and a number can be compared exactly, but not subtracted.
    return typeof other === 'string' ? 1 : Number(one > other) - Number(one < other);
  }
  // Creating a collator takes milliseconds, which the command line should not pay.
  collator ??= new Intl.Collator(undefined, { numeric: true });
  return typeof other === 'string' ? collator.compare(one, other) : -1;
}

const secondsIn = { s: 1, m: 60, h: 3600, d: 86_400, y: 365 * 86_400 } as const;
type Unit = keyof typeof secondsIn;

/** Below how many seconds which units are used. Source: k8s.io/apimachinery, pkg/util/duration, HumanDuration. */
const precisions: readonly (readonly [below: number, unit: Unit, rest?: Unit])[] = [
  [2 * secondsIn.m, 's'],
  [10 * secondsIn.m, 'm', 's'],
  [3 * secondsIn.h, 'm'],
  [8 * secondsIn.h, 'h', 'm'],
  [2 * secondsIn.d, 'h'],
  [8 * secondsIn.d, 'd', 'h'],
  [2 * secondsIn.y, 'd'],
  [8 * secondsIn.y, 'y', 'd'],
];

/** Returns `3m20s` or `5d`. The time of a file is not exact, so a negative duration is `0s`. */
export function formatKubectlDuration(milliseconds: number): string {
  const seconds = Math.max(0, Math.floor(milliseconds / 1000));
  const [, unit = 'y', smaller] = precisions.find(([below]) => seconds < below) ?? [];
  const rest = smaller && Math.floor((seconds % secondsIn[unit]) / secondsIn[smaller]);
  return `${Math.floor(seconds / secondsIn[unit])}${unit}${rest ? `${rest}${smaller}` : ''}`;
}

/** Returns the seconds of a duration, or the bytes of a capacity, to sort by; undefined for any other cell. */
export function measureCell(cell: string): number | undefined {
  const [, size, prefix] = /^(\d+(?:\.\d+)?)([KMGTP])i$/.exec(cell) ?? [];
  if (prefix) {
    return Number(size) * 1024 ** ' KMGTP'.indexOf(prefix);
  }
  const [, minus, first, unit, second = 0, smaller = 's'] =
    /^(-?)(\d+(?:\.\d+)?)([smhdy])(?:(\d+)([smhd]))?$/.exec(cell) ?? [];
  if (!unit) {
    return undefined;
  }
  const seconds = Number(first) * secondsIn[unit as Unit] + Number(second) * secondsIn[smaller as Unit];
  return minus ? -seconds : seconds;
}
