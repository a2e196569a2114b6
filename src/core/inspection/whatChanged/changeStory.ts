/** The result of What Changed, as data. `src/report/whatChangedTexts.ts` puts it into words. */
import type { ReadWrites, Write, WriteSpan } from '../../keyspace/history/writeHistory';
import type { FieldChange } from '../../kubernetes/diff';

export interface StoryOptions extends WriteSpan {
  /** The maximum number of lines, 10 by default. */
  readonly limit?: number | undefined;
  /** A filter keeps the lines that contain a matching write. Their causes are still found if they do not match, such as a node. */
  readonly namespace?: string | undefined;
  /** A resource, such as `deployments` or `deployments.apps`. */
  readonly resource?: string | undefined;
  /** A part of the name of a field manager. */
  readonly writer?: string | undefined;
  /** Removes secrets from values before their fields are described. Set for agents. */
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
  /** If the writer is unknown: the manager that owned the changed field before. */
  readonly lastManager?: string | undefined;
  /** The changed fields. They never contain a value of a Secret. */
  readonly fields: readonly FieldChange[];
  readonly omittedFields?: number | undefined;
  /** The reason that Kubernetes reports, such as `CrashLoopBackOff`. */
  readonly reason?: string | undefined;
  /** Milliseconds since the last renewal of its Lease. */
  readonly silence?: number | undefined;
  readonly lease?: bigint | undefined;
}

export interface StoryEffect {
  /** A kind such as `Pod`; empty for keys outside of Kubernetes. */
  readonly kind: string;
  /**
   * What happened. `notReady`, `terminating` and `emptied` (no ready endpoint) are reported only if they still apply at the end of the
   * span.
   */
  readonly action: Write['action'] | 'notReady' | 'terminating' | 'emptied' | 'recovered' | 'warned';
  readonly count: number;
  /**
   * How the effect relates to the cause. `follows`: an owner, a node, a namespace or a definition connects them. `possible`: it came later,
   * and only uses or names the object. `alongside`: the same was done to it at about the same time.
   */
  readonly link: 'follows' | 'possible' | 'alongside';
  readonly reason?: string | undefined;
}

export type StoryWrite = Pick<Write, 'key' | 'revision' | 'action'>;

export interface StoryLine {
  /** When it began, in milliseconds since 1970; absent if unknown. */
  readonly time?: number | undefined;
  /** If `time` is absent: its bounds, as far as they are known. */
  readonly notBefore?: number | undefined;
  readonly notAfter?: number | undefined;
  /** False if the time is estimated from an earlier write, usually a few seconds before. */
  readonly isTimeExact: boolean;
  /** The time from its first write to its last, in milliseconds. */
  readonly duration?: number | undefined;
  readonly revision: bigint;
  readonly cause: StoryCause;
  /** How often the cause happened. */
  readonly times: number;
  readonly effects: readonly StoryEffect[];
  readonly writes: number;
  readonly firstWrites: readonly StoryWrite[];
}

/** The kinds of writes that belong to no line. `unread` means that the source lacks a value that is needed to classify the write. */
export type RoutineKind = 'leases' | 'events' | 'status' | 'bookkeeping' | 'unread';

export interface ChangeStory extends ReadWrites {
  /** The lines, the most important first. */
  readonly lines: readonly StoryLine[];
  readonly omittedLines: number;
  /** The number of all writes. `routine` counts those that belong to no line. Filters change neither number. */
  readonly writes: number;
  readonly routine: number;
  readonly routineKinds: Readonly<Record<RoutineKind, number>>;
  readonly isDifference: boolean;
}
