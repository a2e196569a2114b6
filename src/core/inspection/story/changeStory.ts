/** The story of a span of writes, as data. `src/report/storyTexts.ts` puts it into words. */
import type { ReadWrites, Write, WriteSpan } from '../../keyspace/history/writeHistory';
import type { FieldChange } from '../../kubernetes/changes';

export interface StoryOptions extends WriteSpan {
  /** The maximum number of lines, 10 by default. */
  readonly limit?: number | undefined;
  /** Filters keep the lines with such a write. A cause outside of them, such as a node, is still found. */
  readonly namespace?: string | undefined;
  /** Such as `deployments` or `deployments.apps`. */
  readonly resource?: string | undefined;
  /** A part of the name of a field manager. */
  readonly writer?: string | undefined;
  /** Applied to values before their fields are described, for readers who must never see a secret. */
  readonly conceal?: ((key: Uint8Array, value: Uint8Array) => Uint8Array) | undefined;
}

export type CauseAction =
  | Write['action']
  /** Written far more often than anything should be. */
  | 'hot'
  /** Very many Events. */
  | 'flood'
  /** No longer ready, and no write explains it. */
  | 'failed'
  /** A Lease that is no longer renewed. */
  | 'silent'
  /** A Lease with a new holder. */
  | 'takenOver'
  /** Keys with one etcd lease were deleted together. */
  | 'leaseEnded';

export interface StoryCause {
  readonly key: Uint8Array;
  readonly action: CauseAction;
  /** Absent for a key outside of Kubernetes. */
  readonly object?: { readonly kind: string; readonly namespace?: string | undefined; readonly name: string };
  /** The field manager that the write recorded. A deletion records none. */
  readonly writer?: string | undefined;
  /** Without a writer: the manager that owned the changed field before. */
  readonly lastManager?: string | undefined;
  /** Never with a value of a Secret. */
  readonly fields: readonly FieldChange[];
  readonly omittedFields?: number | undefined;
  /** Such as `CrashLoopBackOff`. */
  readonly reason?: string | undefined;
  /** Milliseconds since the last renewal of its Lease. */
  readonly silence?: number | undefined;
  readonly lease?: bigint | undefined;
}

export interface StoryEffect {
  /** Such as `Pod`; empty for keys outside of Kubernetes. */
  readonly kind: string;
  /** `notReady`, `terminating` and `emptied` (no ready endpoint) still applied at the end of the span. */
  readonly action: Write['action'] | 'notReady' | 'terminating' | 'emptied' | 'recovered' | 'warned';
  readonly count: number;
  /**
   * `follows`: an owner, a node, a namespace or a definition connects it with the cause. `possible`: it came later, and only uses or names
   * the object. `alongside`: the same was done to it at about the same time.
   */
  readonly link: 'follows' | 'possible' | 'alongside';
  readonly reason?: string | undefined;
}

export type StoryWrite = Pick<Write, 'key' | 'revision' | 'action'>;

export interface StoryLine {
  /** Milliseconds since 1970; absent if nothing shows it. */
  readonly time?: number | undefined;
  /** Without a time: its bounds, as far as they are known. */
  readonly notBefore?: number | undefined;
  readonly notAfter?: number | undefined;
  /** False if the time is only that of an earlier write, usually a few seconds before. */
  readonly isTimeExact: boolean;
  /** Milliseconds until its last write. */
  readonly duration?: number | undefined;
  readonly revision: bigint;
  readonly cause: StoryCause;
  /** How often the cause happened. */
  readonly times: number;
  readonly effects: readonly StoryEffect[];
  readonly writes: number;
  readonly firstWrites: readonly StoryWrite[];
}

/** `unread`: the source lacks a value that is needed to judge the write. */
export type RoutineKind = 'leases' | 'events' | 'status' | 'bookkeeping' | 'unread';

export interface ChangeStory extends ReadWrites {
  /** The most important first. */
  readonly lines: readonly StoryLine[];
  readonly omittedLines: number;
  /** The number of all writes, and of those that belong to no line. Filters change neither. */
  readonly writes: number;
  readonly routine: number;
  readonly routineKinds: Readonly<Record<RoutineKind, number>>;
  readonly isDifference: boolean;
}
