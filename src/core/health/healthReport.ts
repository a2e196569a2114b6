/**
 * The result of a health check, as plain data that JSON can represent: 64-bit numbers are strings, member ids are
 * hexadecimal as in etcdctl, byte sizes and counts are numbers.
 */

import type { UnavailableApi } from '../kubernetes/apiServices';
import type {
  BackupFacts,
  BlockedObjects,
  GatewayState,
  KubernetesFacts,
  LargeObject,
  Problem,
  QuorumFacts,
} from './healthFacts';
import type { WebhookFacts } from './kubernetes/deadWebhooks';

export type CheckStatus = 'ok' | 'warning' | 'critical' | 'unknown';

export type CheckTheme =
  | 'availability'
  | 'consensus'
  | 'latency'
  | 'disk'
  | 'space'
  | 'consistency'
  | 'versions'
  | 'security'
  | 'kubernetes';

export type Unit = 'milliseconds' | 'seconds' | 'days' | 'bytes' | 'share' | 'count' | 'perHour';

/** The values beyond which a check reports a warning or a critical status. */
export interface Limit {
  readonly unit: Unit;
  /** Which values are bad: `above` means those greater than the limit, `below` those less than it. */
  readonly bad: 'above' | 'below';
  readonly warning?: number;
  readonly critical?: number;
}

/** An amount up to which a check is `ok`, regardless of its threshold. */
export interface Allowance {
  readonly unit: Unit;
  readonly value: number;
}

/** A {@link Problem} whose facts can be represented in JSON. */
export interface ReportedProblem {
  readonly code: Problem['code'];
  readonly facts: Readonly<Record<string, string | number | boolean>>;
}

/** The result of a check for one member. */
export interface MemberFinding {
  /** Hexadecimal, as in etcdctl; empty for an endpoint that could not be assigned to a member. */
  readonly memberId: string;
  /** Empty if unknown. */
  readonly name: string;
  /** The address at which the member answered. */
  readonly endpoint?: string;
  readonly status: CheckStatus;
  /** In the unit of the check's threshold. */
  readonly value?: number;
  /** The period that a value from /metrics covers: the time between two readings, or the lifetime of the process. */
  readonly basis?: 'recent' | 'sinceStart';
  /** Text that etcd returned, such as a version, a failed part of /readyz or a hash. Untrusted. */
  readonly details?: readonly string[];
  /** Why the status is unknown, or why the check failed. */
  readonly problem?: ReportedProblem;
}

/** Keys that use much space: those of a Kubernetes resource, or below a top-level prefix. */
export interface SpaceUse {
  /** `configmaps` or `/app/`; empty for keys without a prefix. Untrusted. */
  readonly name: string;
  readonly count: number;
  readonly estimatedBytes: number;
  /** See {@link ResourceFacts}. */
  readonly isAtLeast?: true;
}

/** The measurements of each check. `worst` is the worst value of all members, in the unit of the threshold. */
export interface CheckMeasures {
  /**
   * Members that answer a linearizable read, or that deny permission for it. Unlike `etcdctl endpoint health`, ignores
   * alarms.
   */
  readonly endpointHealth: {
    readonly healthy: number;
    readonly members: number;
    /** The name of the only member, if nobody answers now. */
    readonly onlyMember?: string;
    /** Set behind a gRPC proxy, which does not show how many members there are. */
    readonly isThroughProxy?: true;
  };
  readonly livez: { readonly ok: number; readonly asked: number };
  readonly readyz: { readonly ok: number; readonly asked: number };
  /** The advertised addresses that were tried, and how many of them do not lead to their member. */
  readonly advertisedAddresses: { readonly tried: number; readonly failed: number };
  /** Members that work, but to whose peer URLs the others cannot connect. */
  readonly peerUrls: {
    readonly unreached: number;
    /** For the only member, which has no peer that would notice: its peer URL on the host of its client URL. */
    readonly moved?: string;
  };
  readonly quorum: Omit<QuorumFacts, 'learners'> & {
    /** Voting members that were added and never started; absent if there are none. */
    readonly unstarted?: number;
  };
  readonly memberCount: { readonly voters: number };
  /** `learners` is how many of them have no vote. */
  readonly unstartedMembers: { readonly unstarted: number; readonly learners: number };
  /** The member that did not answer. */
  readonly proposalTimeout: { readonly name: string };
  /** Endpoints of the connection that belong to no member, although all started members were found. */
  readonly unusedEndpoints: {
    readonly endpoints: readonly string[];
    /** Set if a member has not joined yet. Its client URL is unknown, so it can be one of these. */
    readonly hasUnstarted?: true;
    /** The ssh hosts that lead to no member, if there are any. The same addresses can be right on other hosts. */
    readonly hosts?: readonly string[];
  };
  readonly learners: { readonly learners: number; readonly voters: number };
  readonly leaderAgreement: {
    readonly leaders: readonly string[];
    readonly withoutLeader: number;
    /** Set if several leaders have a quorum of their own, which cannot be in one cluster, except while the leader changes. */
    readonly isSplit?: true;
  };
  /** Changes per hour. The change that every start causes is not counted, and the period counts as at least one hour. */
  readonly leaderChanges: { readonly worst: number };
  readonly raftTerm: { readonly terms: readonly string[] };
  /** Entries behind the most advanced member. */
  readonly raftIndexLag: { readonly worst: number };
  /** Entries that a member has committed but not yet applied. */
  readonly appliedLag: { readonly worst: number };
  /** The latency of a linearizable read from this machine. `isLeaderSlow` if the leader is the likely cause. */
  readonly readLatency: { readonly worst: number; readonly isLeaderSlow?: true };
  /** The p99 round-trip time between members. */
  readonly peerRoundTrip: { readonly worst: number };
  /** p99 of all unary calls. */
  readonly requestLatency: { readonly worst: number };
  /** `isLeaderSlow` if the worst value is the leader's, and a different voting member is much faster. */
  readonly walFsync: { readonly worst: number; readonly isLeaderSlow?: true };
  readonly backendCommit: { readonly worst: number };
  readonly proposalsFailed: { readonly worst: number };
  readonly proposalsPending: { readonly worst: number };
  /** `largest` is what uses the most space, largest first; absent if the check is `ok`. */
  readonly quotaUse: {
    readonly worst: number;
    readonly largest?: readonly SpaceUse[];
    readonly smallQuota?: SmallQuota;
  };
  readonly databaseSize: { readonly worst: number };
  /** The share of the database file that a defragmentation would free. */
  readonly reclaimableSpace: { readonly worst: number };
  readonly compaction: {
    /** Revisions that can still be read. */
    readonly revisions: number;
    readonly compactRevision: string;
    readonly currentRevision: string;
    /** Seconds since the oldest readable revision was written. */
    readonly oldestAge?: number;
    /** Seconds since the last compaction. */
    readonly lastCompactionAge?: number;
  };
  /** `largest` as for `quotaUse`. */
  readonly alarmNoSpace: {
    readonly raised: number;
    readonly largest?: readonly SpaceUse[];
    readonly smallQuota?: SmallQuota;
    /** Set if every database has space again, so that only the alarm itself blocks writes. */
    readonly hasSpace?: true;
  };
  readonly alarmCorrupt: {
    readonly raised: number;
    /** The revision at which all members hold identical data, although the alarm is active. */
    readonly equalAt?: string;
  };
  readonly alarmOther: { readonly raised: number };
  readonly hashKv: {
    readonly revision: string;
    readonly hashes: number;
    readonly compared: number;
    /** Set if a member is below `revision` although it has applied the same writes. No hashes are compared then. */
    readonly hasGap?: true;
  };
  readonly versionsEqual: { readonly versions: readonly string[] };
  readonly versionSupported: { readonly versions: readonly string[] };
  readonly versionKnownBad: {
    readonly advisories: readonly string[];
    /** Those advisories that matter only during a rare manual operation. */
    readonly notes: readonly string[];
    /** The date on which the list of advisories was last checked, as `YYYY-MM-DD`. */
    readonly checkedOn: string;
    /** Days since then. */
    readonly age: number;
  };
  /** Days until the first certificate expires; negative after it has expired. */
  readonly certificateExpiry: { readonly worst: number };
  /** Days until the connection's own certificate expires; negative after it has expired. */
  readonly clientCertificate: { readonly days: number };
  /** The minimum and maximum possible difference between two clocks, in milliseconds. */
  readonly clockSkew: { readonly least: number; readonly max: number };
  readonly authentication: { readonly isEnabled: boolean; readonly acceptsNoCertificate: boolean };
  readonly plainHttp: { readonly endpoints: readonly string[] };
  readonly secretsEncryption: KubernetesFacts['secrets'] & Pick<KubernetesFacts, 'hasEncrypted' | 'hasOtherRegistries'>;
  readonly apiServices: { readonly unavailable: readonly UnavailableApi[] };
  readonly webhooks: WebhookFacts;
  readonly undecodableObjects: {
    readonly count: number;
    readonly objects: readonly BlockedObjects[];
    readonly isWhole: boolean;
  };
  readonly undecryptableObjects: CheckMeasures['undecodableObjects'];
  readonly sharedAddresses: CheckMeasures['undecodableObjects'];
  readonly missingNamespaces: CheckMeasures['undecodableObjects'];
  readonly backups: BackupFacts;
  readonly forceNewCluster: { readonly names: readonly string[] };
  readonly noVoter: { readonly learners: number };
  readonly stuckDeletions: CheckMeasures['undecodableObjects'];
  /** Days until the first one expires, and how many lack the host of their peer URL. */
  readonly peerCertificates: { readonly worst: number; readonly wrongHosts: number };
  /** The worst state, and the members that have it. */
  readonly gateway: { readonly state: GatewayState; readonly names: readonly string[] };
  readonly unusedLeases: { readonly leases: number; readonly keys: number };
  /** The share of the limit of file descriptors. */
  readonly openFiles: { readonly worst: number };
  readonly kineReads: { readonly worst: number };
  readonly kineSize: { readonly worst: number };
  /** About the revision of the snapshot that the cluster was restored from. */
  readonly restoredRevision: { readonly revision: string; readonly isProven: boolean };
  /** The number of members without a Node object. */
  readonly memberNodes: { readonly missing: number };
  /** Without `share` if the size of the data is unknown. Then `estimatedBytes` is the least that it can be. */
  readonly eventsShare: { readonly share?: number; readonly count: number; readonly estimatedBytes: number };
  readonly largeObjects: {
    /** Keys in the store. */
    readonly count: number;
    /** Keys whose values were read. */
    readonly sampled: number;
    /** Size of the largest value that was read, in bytes. */
    readonly largest: number;
    /** The values over the limit, largest first. */
    readonly objects: readonly (Omit<LargeObject, 'key'> & { readonly key: string })[];
  };
  readonly largestResource: {
    readonly resource: string;
    readonly count: number;
    readonly estimatedBytes: number;
    /** As for {@link eventsShare}. */
    readonly share?: number;
  };
}

export type CheckId = keyof CheckMeasures;

/** The result of one check. */
export interface CheckOf<Id extends CheckId> {
  readonly id: Id;
  readonly theme: CheckTheme;
  readonly status: CheckStatus;
  /** Absent if nothing could be measured; `problem` then contains the reason. */
  readonly measured?: CheckMeasures[Id];
  /** Absent if the check has no numeric limit. */
  readonly threshold?: Limit;
  /** For example 100 MiB: a large share of a smaller amount is not a problem. */
  readonly allowance?: Allowance;
  /** One finding per member, in the order of the members; absent if the check concerns the cluster as a whole. */
  readonly members?: readonly MemberFinding[];
  /** Why the status is unknown. */
  readonly problem?: ReportedProblem;
  /** Set for a finding of an earlier check that could not be repeated: the time of that check, in milliseconds since 1970. */
  readonly foundAt?: number;
}

/** A union that is discriminated by `id`. */
export type HealthCheck = { readonly [Id in CheckId]: CheckOf<Id> }[CheckId];

/** The two questions of a health check: whether the cluster works, and what is wrong with its security and its versions. */
export type HealthArea = 'operation' | 'security';

/** The result of `evaluateHealth`: each check, and the verdicts that follow from them. */
export interface HealthReport {
  /** The worst status of all checks; `unknown` if there is no problem, but `notChecked` is not empty. */
  readonly verdict: CheckStatus;
  /** The same for each area that was evaluated. */
  readonly verdicts: { readonly [Area in HealthArea]?: CheckStatus };
  /** The checks without a result that a cluster must pass to be called healthy. */
  readonly notChecked: readonly CheckId[];
  readonly counts: Readonly<Record<CheckStatus, number>>;
  /** In the order of the list of checks, regardless of their results. Checks that do not apply (Kubernetes, TLS) are omitted. */
  readonly checks: readonly HealthCheck[];
  /** Milliseconds since 1970, when the facts were collected. */
  readonly takenAt: number;
  readonly durationMilliseconds: number;
  /** Hexadecimal; absent if no member reported it. */
  readonly clusterId?: string;
}

/** A member whose quota is smaller than that of another one, with which every database would have space. In bytes. */
export interface SmallQuota {
  readonly name: string;
  readonly quota: number;
  readonly largest: number;
}
