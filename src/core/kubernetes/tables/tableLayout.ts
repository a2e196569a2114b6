import { type JsonObject, type JsonValue, objectsAt, timeAt } from '../json';
import type { OmitsField } from '../protobuf/decodeMessage';

/** `neutral` for what has ended well, and for kinds that have no state. */
export type ObjectHealth = 'good' | 'neutral' | 'warning' | 'bad';

export interface ObjectSummary {
  /** One for each column of its layout. They are hostile text. */
  readonly cells: readonly string[];
  /** What the cells say about its state, in a word or two: `CrashLoopBackOff`, `2/3`. */
  readonly status?: string;
  readonly health?: ObjectHealth;
}

/** The table that `kubectl get` prints for one resource. */
export interface TableLayout {
  /** The headings after NAMESPACE and NAME. */
  readonly columns: readonly string[];
  /** True for Events, whose names say nothing. */
  readonly hidesName?: boolean;
  /** The fields that need not be decoded, if there are more than `managedFields`. */
  readonly omits?: OmitsField;
  /** Takes an object of any shape. @param now Milliseconds since 1970. */
  summarize(object: JsonValue, now: number): ObjectSummary;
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

export function formatAge(time: number | undefined, now: number): string {
  return time === undefined ? '<unknown>' : formatKubectlDuration(now - time);
}

export function formatObjectAge(object: JsonValue, now: number): string {
  return formatAge(timeAt(object, 'metadata', 'creationTimestamp'), now);
}

/** Returns the seconds of a duration, or the bytes of a capacity, to sort by; undefined for any other cell. */
export function measureCell(cell: string): number | undefined {
  const [, size, prefix] = /^(\d+)([KMGTP])i$/.exec(cell) ?? [];
  if (prefix) {
    return Number(size) * 1024 ** ' KMGTP'.indexOf(prefix);
  }
  const [, first, unit, second = 0, smaller = 's'] = /^(\d+)([smhdy])(?:(\d+)([smhd]))?$/.exec(cell) ?? [];
  return unit ? Number(first) * secondsIn[unit as Unit] + Number(second) * secondsIn[smaller as Unit] : undefined;
}

export function findStatusCondition(object: JsonValue, type: string): JsonObject | undefined {
  return objectsAt(object, 'status', 'conditions').find(condition => condition.type === type);
}

export function isConditionTrue(object: JsonValue, type: string): boolean {
  return findStatusCondition(object, type)?.status === 'True';
}
