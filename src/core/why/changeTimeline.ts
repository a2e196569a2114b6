/** The result of What Changed, as data. `src/report/whatChangedTexts.ts` puts it into words. */
import type { KeyEnd, LeasedDeletion } from '../keyspace/deletedKeys';
import type { HistoryWrite, ReadWrites, WriteSpan } from '../keyspace/writeHistory';
import type { AuditLog, AuditUser } from '../kubernetes/auditLog';
import type { FieldChange } from '../kubernetes/fieldChange';

export interface TimelineOptions extends WriteSpan {
  /** Returns what else is known about deleted keys that had a lease, in the same order. */
  readonly findKeyEnds?: (deletions: readonly LeasedDeletion[]) => Promise<readonly KeyEnd[]>;
  /** Returns false for the keys with the prefix that are to be ignored. */
  readonly includes?: (key: Uint8Array) => boolean;
  /**
   * The maximum number of lines. By default 10, or fewer if the cause is clear. A stopped controller and later values
   * of listed fields are added.
   */
  readonly limit?: number | undefined;
  /** True if the changes that left no recorded trouble are lines too. */
  readonly isUnfolded?: boolean | undefined;
  /**
   * A filter keeps the lines that have a matching write or have affected a matching object, wherever their cause is.
   */
  readonly namespace?: string | undefined;
  /** A resource, such as `deployments` or `deployments.apps`. */
  readonly resource?: string | undefined;
  /** A part of the name of a field manager or a user. */
  readonly writer?: string | undefined;
  /**
   * The key of an object. Only its problems are explained, and only changes of what it depends on are listed. See
   * `readNamespaces`.
   */
  readonly focus?: Uint8Array | undefined;
  /** True to search all namespaces for what the changes of a healthy `focus` have done. */
  readonly readsAllNamespaces?: boolean | undefined;
  /**
   * The start of the span in milliseconds since 1970, if no revision is known for it. Without this and `since`, the
   * span begins an hour before its end, or where the history does if that is earlier.
   */
  readonly sinceTime?: number | undefined;
  /**
   * If two states are compared: the time of the earlier one, in milliseconds since 1970. Without it, an audit log shows
   * few users.
   */
  readonly earlierTime?: number | undefined;
  /** The prefixes of the API servers whose objects are searched if the history does not cover the span. */
  readonly registries?: readonly string[] | undefined;
  /** True if a key can exist although the source does not have it, as in a log without its beginning. */
  readonly lacksKeys?: boolean;
  readonly auditLog?: AuditLog | undefined;
  /** Removes secrets from values before their fields are described. Set for agents. */
  readonly conceal?: ((key: Uint8Array, value: Uint8Array) => Uint8Array) | undefined;
}

export type CauseAction =
  | HistoryWrite['action']
  /** Only the annotation of `kubectl rollout restart` was set. */
  | 'restarted'
  /** An object is referred to and does not exist. The history that would show its deletion is gone. */
  | 'missing'
  /** It was written after a failing Pod that uses it was created. Nothing else is known of that write. */
  | 'rewritten'
  /** The value was JSON, and is no longer. */
  | 'malformed'
  /** A key has lost or gained its etcd lease. */
  | 'leaseRemoved'
  | 'leaseAdded'
  /** Written far more often than anything should be. */
  | 'hot'
  /** Very many Events. */
  | 'flood'
  /** A node that is no longer ready. */
  | 'failed'
  /** A Lease that is no longer renewed. */
  | 'silent'
  /** A Lease with a new holder. */
  | 'takenOver'
  /** An etcd lease has expired or was revoked, which has deleted its keys. */
  | 'leaseEnded'
  /** Keys with one etcd lease are gone, and nothing shows why. */
  | 'deletedOrLeaseEnded';

export interface TimelineObject {
  readonly kind: string;
  readonly namespace?: string | undefined;
  readonly name: string;
}

export interface TimelineCause {
  readonly key: Uint8Array;
  readonly action: CauseAction;
  /** Absent for a key outside of Kubernetes. */
  readonly object?: TimelineObject;
  /** The field manager that the write recorded. A deletion records none. */
  readonly writer?: string | undefined;
  /** If two states are compared: the manager of all changed fields. If they differ, each field names its own. */
  readonly managers?: readonly string[] | undefined;
  readonly user?: AuditUser | undefined;
  /** The changed fields. They never contain a value of a Secret. */
  readonly fields: readonly FieldChange[];
  readonly omittedFields?: number | undefined;
  /** The reason of the Events in a flood. */
  readonly reason?: string | undefined;
  /** Milliseconds since the last renewal of its Lease. */
  readonly silence?: number | undefined;
  readonly lease?: bigint | undefined;
  /** For the deletion of a key that had a lease. */
  readonly end?: KeyEnd | undefined;
  /**
   * True if the write is not in the history, and is known only from what an object or an audit log has recorded.
   */
  readonly isRecorded?: boolean | undefined;
  /** True if it is unknown which fields have changed. `fields` are then all that its writer owns. */
  readonly isVague?: boolean | undefined;
  /** Whether a deleted object exists at the end of the span. */
  existsAgain?: boolean | undefined;
  /** An object that still refers to this one, which does not exist. */
  neededBy?: TimelineObject | undefined;
  /** The types for which a NetworkPolicy has no rule, or a target port of a Service that none of its Pods declares. */
  trafficRisk?: { readonly denies: readonly string[] } | { readonly undeclaredPort: number } | undefined;
}

export interface TimelineEffect {
  /** The objects that share the line of a change, as `namespace/name`; absent if there are many. */
  readonly names?: readonly string[];
  /** A kind such as `Pod`; empty for keys outside of Kubernetes. */
  readonly kind: string;
  readonly action: HistoryWrite['action'] | 'recovered';
  readonly count: number;
  /**
   * `follows`: an owner, a node, a namespace or a definition connects it to the change. `alongside`: the same was done
   * to it.
   */
  readonly link: 'follows' | 'alongside';
}

/** What is wrong with an object. Up to `evicted`, it is wrong with the Pods of a workload. */
export type Symptom =
  | 'image'
  | 'configuration'
  | 'crash'
  | 'memory'
  | 'notReady'
  | 'unschedulable'
  | 'preempted'
  | 'evicted'
  | 'notCreated'
  | 'noEndpoints'
  /** A claim without a volume. */
  | 'waiting'
  /** Its deletion does not end. */
  | 'terminating'
  /** A rollout that does not continue, although no Pod fails. */
  | 'stalled'
  /** Pods on a cordoned node, whose budget allows no eviction. */
  | 'notEvicted'
  /** A program sets the same value again and again, so a different one keeps changing it. */
  | 'contested'
  /** A condition or a Warning event of any other object. */
  | 'warning';

export interface TimelineProblem {
  /** Of the workload, if its Pods are unhealthy. */
  readonly key: Uint8Array;
  readonly object: TimelineObject;
  readonly symptom: Symptom;
  /** The number of Pods that are affected or missing; 0 for other objects. */
  readonly pods: number;
  /** What Kubernetes has recorded. Credentials in the message are replaced. */
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
  /** The image that cannot be pulled, in the answer about one object. */
  readonly image?: string | undefined;
  /** Of a Service that has no endpoint now, as for `kubectl -l`. */
  readonly selector?: string | undefined;
  /** The limit of a container that was killed for memory, such as `64Mi`. */
  readonly memoryLimit?: string | undefined;
  /** When it began, in milliseconds since 1970. */
  readonly time?: number | undefined;
  readonly isOver: boolean;
}

/** How one object depends on another: see `causes/edgeTypes.ts`. */
export type EdgeType =
  | 'belongsTo'
  | 'mounts'
  | 'readsVariables'
  | 'pullsWith'
  | 'runsAs'
  | 'runsOn'
  | 'refersTo'
  | 'preemptedBy'
  | 'names'
  | 'quotes'
  | 'inNamespace'
  | 'contains'
  | 'limitedBy'
  | 'admittedBy'
  | 'needsNode'
  | 'needsClass'
  | 'competesWith'
  | 'conflictsWith'
  | 'attractedTo'
  | 'repelledBy'
  | 'selects'
  | 'protectedBy'
  | 'isolatedBy'
  | 'calls'
  | 'callsThrough'
  | 'networkedBy'
  | 'authorizedBy'
  | 'controlledBy'
  | 'operatedBy'
  | 'managedBy'
  | 'near';

export interface TimelinePathStep {
  readonly from: TimelineObject;
  /**
   * `writtenFor` leads from the write of a controller to the change that it has carried out. `writtenAfter` only infers
   * that.
   */
  readonly edge: EdgeType | 'writtenFor' | 'writtenAfter';
  readonly to: TimelineObject;
}

/**
 * The best first.
 * - `named`: the reason that Kubernetes gives points to this change.
 * - `fitting`: a field that can cause the symptom has changed in a dependency.
 * - `related`: a dependency has changed.
 * - `nearby`: only time and namespace connect them. That is no cause.
 */
export const evidenceClasses = ['named', 'fitting', 'related', 'nearby'] as const;
export type EvidenceClass = (typeof evidenceClasses)[number];

/** The role of a change in the problems of the timeline. All of these are inferred: etcd records no causes. */
export type TimelineRole = 'likely' | 'possible' | 'trigger' | 'repair' | 'before';

export type TimelineWrite = Pick<HistoryWrite, 'key' | 'revision' | 'action'>;

export interface TimelineLine {
  /** When it began, in milliseconds since 1970; absent if unknown. */
  readonly time?: number | undefined;
  /** If `time` is absent: its bounds, as far as they are known. */
  readonly notBefore?: number | undefined;
  readonly notAfter?: number | undefined;
  /** False if the time is estimated from an earlier write, usually a few seconds before. */
  readonly isTimeExact: boolean;
  /** The time from its first write to its last, in milliseconds. */
  readonly duration?: number | undefined;
  /**
   * With `isRecorded`, and if two states are compared: a revision at which the key can be read, not that of the write.
   */
  readonly revision: bigint;
  readonly cause: TimelineCause;
  /** How often the cause happened. */
  readonly times: number;
  readonly role?: TimelineRole | undefined;
  /** For a cause: the path to it from the first of its problems, and the changed field that fits. */
  readonly evidence?: EvidenceClass | undefined;
  readonly path?: readonly TimelinePathStep[] | undefined;
  readonly field?: FieldChange | undefined;
  /** Set if `path` leads through a different problem, from which its own problems follow. */
  readonly through?: TimelineProblem | undefined;
  /** The problems for which it has its role, the worst first. */
  readonly problems: readonly TimelineProblem[];
  /** The later change that made the problem appear. */
  readonly trigger?: Pick<TimelineLine, 'cause' | 'time' | 'isTimeExact'> | undefined;
  readonly effects: readonly TimelineEffect[];
  readonly writes: number;
  readonly firstWrites: readonly TimelineWrite[];
}

/**
 * The kinds of writes that belong to no line. `unread` means that the source lacks a value that is needed to classify
 * the write.
 */
export type RoutineKind = 'leases' | 'events' | 'status' | 'bookkeeping' | 'unread';

/** The problems and changes of a span of time. The `omitted` fields count those that are not listed. */
export interface ChangeTimeline extends ReadWrites {
  /** What is or was unhealthy, the worst first. `isExplained` is true if a line is its likely or possible cause. */
  readonly problems: readonly (TimelineProblem & { readonly isExplained: boolean })[];
  readonly omittedProblems: number;
  /** The lines, the most important first. */
  readonly lines: readonly TimelineLine[];
  readonly omittedLines: number;
  /** The changes that left no recorded trouble or were undone at once, with the first of them. */
  readonly folded: { readonly count: number; readonly first: readonly TimelineCause[] };
  /** The number of all writes. `routine` counts those that belong to no line. Filters change neither number. */
  readonly writes: number;
  readonly routine: number;
  readonly routineKinds: Readonly<Record<RoutineKind, number>>;
  readonly isDifference: boolean;
  /**
   * Set if the objects were searched for what they record about the time before `since`: its start, in milliseconds
   * since 1970.
   */
  readonly recordedSince?: number | undefined;
  /**
   * Set if the read began at the namespace of one object. The numbers of writes and of affected objects are only about
   * these.
   */
  readonly readNamespaces?: readonly string[] | 'all';
  /** True if the object is healthy, but has had a change that can affect namespaces which were not read. */
  readonly mayHaveAffectedOthers?: boolean;
  /** True if there are Kubernetes objects from before the span whose state was not read. */
  readonly omitsEarlierProblem: boolean;
  /** Set if there were too many objects or warnings to check each of them. */
  readonly hasUnchecked?: true;
  /** Set if a built-in object that can be unhealthy is encrypted or corrupted. */
  readonly hasUnreadable?: true;
}

/** Returns true if some fields can have been set before the time of a change: a manager records only its last write. */
export function canPredateChange({ isVague, fields }: TimelineCause): boolean {
  return isVague === true && fields.length > 1;
}
