/**
 * The facts that the members and the store reported, and the reasons why others are unknown. They contain no judgement.
 */

import type { CertificateDetails, PeerCertificate } from '../etcd/certificates';
import type { Intermediary } from '../etcd/intermediary';
import type { ClusterMember, MemberStatus } from '../etcd/memberStatus';
import type { LargestField } from '../kubernetes/largestField';
import type { UnavailableApis } from './apiServices';
import type { Fact } from './fact';
import type { WebhookFacts } from './internal/kubernetes/deadWebhooks';
import type { MemberMetrics } from './memberMetrics';

export type MemberRole = 'leader' | 'follower' | 'learner';

/** An address that leads to a member, or is supposed to. */
export interface EndpointFacts {
  /** In the form `scheme://host:port`. */
  readonly url: string;
  /** Configured in the connection, advertised by the member, or both. */
  readonly isConfigured: boolean;
  readonly isAdvertised: boolean;
  /**
   * The id of the member that answers at this address, or the problem why none did. Absent if no request was necessary
   * because the member answered at a different address.
   */
  readonly answeredBy?: Fact<bigint>;
}

export type AlarmType = 'NOSPACE' | 'CORRUPT' | 'unknown';

export interface AlarmFacts {
  readonly memberId: bigint;
  readonly type: AlarmType;
}

/**
 * How far a member's clock is ahead of ours, in milliseconds: certainly between these two values. It is never a single
 * number, because an HTTP date has a resolution of one second and the answer takes time to arrive.
 */
export interface ClockOffset {
  readonly lowest: number;
  readonly highest: number;
}

/** The answer to `/livez`, `/readyz` or `/health`. */
export interface ProbeFacts {
  readonly isOk: boolean;
  /** The checks that the answer lists, such as `serializable_read`; none for `/health`. */
  readonly parts: readonly { readonly name: string; readonly isOk: boolean }[];
}

export interface HashFacts {
  /** The CRC-32C over the keys and their history, from HashKV. */
  readonly hash: number;
  readonly compactRevision: bigint;
}

/** What is known about one member, from the member list and from its own responses. */
export interface MemberFacts {
  /** 0n if the member list is unknown and the user has no permission to read the id of the member that answered. */
  readonly id: bigint;
  /** Empty before the member has started for the first time, and if the member list is unknown. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
  readonly isStarted: boolean;
  /** The addresses that lead to the member: those configured in the connection first, then the advertised ones. */
  readonly endpoints: readonly EndpointFacts[];
  /**
   * The address at which the member answered, and the source of all other facts here. Absent if the member is
   * unreachable.
   */
  readonly endpoint?: string;
  /**
   * Set if it was reached only through an {@link Intermediary}. Its status and metrics are its own, but a further call
   * to `endpoint` can go to any member.
   */
  readonly isEndpointShared?: true;
  /**
   * The member's own answer. For an unreachable member, the problem is that of the address with the most informative
   * one.
   */
  readonly status: Fact<MemberStatus>;
  /** Derived from the member's own status; absent without one. */
  readonly role?: MemberRole;
  /**
   * Milliseconds from this machine to the member and back. The two reads below do not include them. Absent if it is
   * unreachable.
   */
  readonly linkRoundTrip?: number;
  /** True if `linkRoundTrip` is only a lower bound, because this process was busy. */
  readonly isLinkLowerBound?: boolean;
  /** Milliseconds for a read that requires a quorum; also known if the user has no permission to read the key. */
  readonly linearizableRead: Fact<number>;
  /** Milliseconds for a read that the member answers from its local data. */
  readonly serializableRead: Fact<number>;
  /** Alarms as this member knows them. */
  readonly alarms: readonly AlarmFacts[];
  readonly metrics: Fact<MemberMetrics>;
  /** Where it serves its metrics and probes, if not at `endpoint`. */
  readonly metricsUrl?: string;
  /** A reading through the same store, at most ten minutes older; absent if there is none. */
  readonly earlierMetrics?: MemberMetrics;
  /** From the TLS handshake; absent without TLS. */
  readonly certificate?: Fact<CertificateDetails>;
  readonly clock: Fact<ClockOffset>;

  // The facts below are collected for a health check only.

  /** The answer to `/health`, requested only from members that are too old for the two below. */
  readonly health?: Fact<ProbeFacts>;
  readonly livez?: Fact<ProbeFacts>;
  readonly readyz?: Fact<ProbeFacts>;
  readonly hash?: Fact<HashFacts>;
  /** Whether the member accepts clients without a certificate; absent without TLS. */
  readonly acceptsNoCertificate?: Fact<boolean>;
  /** True if its command line has `--force-new-cluster`. A variable or a configuration file does not show. */
  readonly forcesNewCluster?: true;
  /** True if it has never had a v3 key, but serves keys through the v2 API. */
  readonly hasOnlyV2Keys?: true;
  /** These two are absent in a light check, and if their ports do not answer from here. */
  readonly gateway?: GatewayState;
  readonly peerCertificate?: PeerCertificate;
}

/**
 * The JSON API below `/v3/`. `refusesCommonName`: with authentication, it accepts no client certificate that has one.
 */
export type GatewayState = 'works' | 'off' | 'silent' | 'fails' | 'refusesCommonName';

/** Objects with the same problem. All texts are from the cluster. */
export interface BlockedObjects {
  /** The first one. */
  readonly key: string;
  readonly count: number;
  /** The finalizers that they wait for; can be empty. */
  readonly cause: string;
}

/** What makes Kubernetes fail to list or to delete something. Only reading all objects shows it. */
export interface ObjectProblems {
  readonly undecodable: readonly BlockedObjects[];
  readonly undecryptable?: readonly BlockedObjects[];
  readonly sharedAddresses?: readonly BlockedObjects[];
  readonly withoutNamespace?: readonly BlockedObjects[];
  readonly stuck: readonly BlockedObjects[];
  /** False if some objects are encrypted, or cannot be read by the user. */
  readonly isWhole: boolean;
  /** Set if a limit has left objects unchecked. */
  readonly isSample?: true;
}

export interface QuorumFacts {
  /** Voting members: all members except learners. */
  readonly voters: number;
  readonly learners: number;
  /** Votes that are required for a decision. */
  readonly quorum: number;
  /** Voting members that answered. */
  readonly reachable: number;
  /**
   * Voting members that have started but were not asked, because none of their addresses is safe to contact. They may
   * be healthy.
   */
  readonly notAsked: number;
  /** Set if some of those listen only on their own nodes. */
  readonly needsHosts?: true;
  /**
   * How many more voting members can fail before the quorum is lost, as far as visible from here; negative if fewer
   * members answered than a quorum requires.
   */
  readonly tolerance: number;
  /**
   * Whether a member answered a linearizable read. That requires a quorum, so the cluster is working even if only a few
   * members are reachable from here, as through a tunnel to one of them.
   */
  readonly isProven: boolean;
}

/** The members of a cluster, each described by its own answers. */
export interface ClusterFacts {
  /** Milliseconds since 1970, when the first request was sent. */
  readonly takenAt: number;
  readonly durationMilliseconds: number;
  /** The endpoints that are configured in the connection. */
  readonly configuredEndpoints: readonly string[];
  readonly clusterId?: bigint;
  /** As one member reports it from its local data, so it is also available without a quorum. */
  readonly memberList: Fact<readonly ClusterMember[]>;
  /** The last member list that was read through the same store; only if there is none now. */
  readonly lastMemberList?: readonly ClusterMember[];
  /** In the order of the member list, or the members that answered if the list is unknown. */
  readonly members: readonly MemberFacts[];
  /** Endpoints of the connection that could not be assigned to a member. */
  readonly unmatchedEndpoints: readonly EndpointFacts[];
  /** The endpoints of the connection that lead to several members; absent if there are none. */
  readonly intermediaries?: readonly Intermediary[];
  /** Absent if the member list is unknown. */
  readonly quorum?: QuorumFacts;
  /** The leader that most members report; absent if none reports one. */
  readonly leader?: bigint;
  /** The certificate that the connection presents to the members. */
  readonly clientCertificate?: CertificateDetails;
  /** Only from a health check, or with `isCompared`. Its absence does not prove that the data is the same. */
  readonly revisionGap?: RevisionGap;
}

export interface AuthenticationFacts {
  readonly isEnabled: boolean;
}

/** The result of comparing the members' data. The hashes are in the facts of each member. */
export interface ConsistencyFacts {
  /** The revision for which all members were asked. */
  readonly revision: bigint;
}

/** Proof that the data of the members differs, see `findRevisionGap`. */
export interface RevisionGap {
  /** The revision that one member had before a different one answered a linearizable read with a lower one. */
  readonly revision: bigint;
  /** The ids of those that answered with a lower one. */
  readonly behind: readonly bigint[];
}

export interface CompactionFacts {
  readonly currentRevision: bigint;
  /** Revisions below it can no longer be read; 0n if the store was never compacted. */
  readonly compactRevision: bigint;
  /** Milliseconds since 1970 by the member's clock; absent if the member does not report it or has restarted since. */
  readonly lastCompactionAt?: number;
  /** When the oldest readable revision was written, according to a Kubernetes lease; milliseconds since 1970. */
  readonly oldestRevisionAt?: number;
}

/** The objects of one resource: all keys are counted, some values are measured. */
export interface ResourceFacts {
  /** For example `secrets` or `widgets.lab.example.com`. */
  readonly resource: string;
  /** Exact. */
  readonly count: number;
  readonly sampled: number;
  /** Bytes of the sampled keys and values. */
  readonly sampledBytes: number;
  /** Bytes of all keys and values: exact if all were sampled, otherwise extrapolated from the sample. */
  readonly estimatedBytes: number;
  /**
   * Set if the sampled values differ too much to extrapolate. Then `estimatedBytes` is only what was read, and the rest
   * unknown.
   */
  readonly isAtLeast?: true;
}

export interface LargeObject {
  readonly key: Uint8Array;
  /** Empty for keys that do not belong to Kubernetes. */
  readonly resource: string;
  /** Size of the value in bytes. */
  readonly size: number;
  /** For a Kubernetes object near the limit of a request: the innermost field that takes most of it. */
  readonly largestField?: LargestField;
}

export interface KubernetesFacts {
  /**
   * The prefixes below which API servers store objects, such as `/registry/`; the one with the most keys first.
   * OpenShift has two.
   */
  readonly prefixes: readonly string[];
  /** Of all prefixes together, sorted by size, largest first. */
  readonly resources: readonly ResourceFacts[];
  /** Whether every resource was counted and sampled; false if a limit was reached before. */
  readonly isComplete: boolean;
  readonly secrets: {
    readonly count: number;
    readonly sampled: number;
    readonly plaintext: number;
    /** The revision at which they were read. Absent if some were not read. */
    readonly revision?: bigint;
  };
  /**
   * Whether any sampled object is encrypted, of whichever resource. Then the API servers have an
   * EncryptionConfiguration.
   */
  readonly hasEncrypted: boolean;
  /** Set if the search for API servers ended early, so that there can be objects of further ones. */
  readonly hasOtherRegistries?: true;
  /** The largest sampled objects, largest first; at most 10. */
  readonly largestObjects: readonly LargeObject[];
}

/** The sizes of the values in the whole keyspace, as far as they were read. */
export interface ValueSizeFacts {
  /** Keys in the store. */
  readonly count: number;
  /** Keys whose values were read. */
  readonly examined: number;
  /** Bytes of all keys and values; absent if not all were read. */
  readonly bytes?: number;
  /** The largest values that were read, largest first; at most 10. */
  readonly largest: readonly LargeObject[];
}

/** What is known after one round of requests. It proves no quorum, and more members may be about to answer. */
export interface FirstAnswers {
  readonly voters: number;
  readonly reachable: number;
  /** Bytes of the largest database; 0 if none was reported. */
  readonly size: number;
}

/** All facts that a health check evaluates. */
export interface HealthFacts extends ClusterFacts {
  /** Set for a check that nobody has asked for. */
  readonly isLight?: true;
  /** Whether the connection authenticates with a user name and password. */
  readonly hasCredentials: boolean;
  readonly hasClientCertificate: boolean;
  readonly alarmList: Fact<readonly AlarmFacts[]>;
  readonly authentication: Fact<AuthenticationFacts>;
  readonly consistency: Fact<ConsistencyFacts>;
  readonly compaction: Fact<CompactionFacts>;
  /** Absent if no Kubernetes objects were found. */
  readonly kubernetes?: Fact<KubernetesFacts>;
  /** Set if no Kubernetes objects were found, but the search for API servers ended early. */
  readonly mayHaveKubernetes?: true;
  /**
   * The ids of the members on machines that have no Node object. Absent if etcd does not run on the nodes of the
   * Kubernetes cluster that it serves.
   */
  readonly membersWithoutNode?: readonly bigint[];
  /** Absent without Kubernetes. */
  readonly unavailableApis?: Fact<UnavailableApis>;
  /** The revision at which the longest-running API server has registered its address; absent if none has. */
  readonly apiServersSince?: bigint;
  /** Absent in a light check. */
  readonly webhooks?: Fact<WebhookFacts>;
  /** The caller adds this, from a search for leftovers. Absent in a light check, and without Kubernetes. */
  readonly objectProblems?: Fact<ObjectProblems>;
  readonly backups?: BackupFacts;
  /** The caller adds these names of keys that are publicly known. Absent without Kubernetes or its configuration. */
  readonly publishedKeys?: Fact<readonly string[]>;
  /** Absent in a light check, and if they cannot be listed. */
  readonly leaseCount?: number;
  /** Set for kine, which has no members. Its size is in bytes. */
  readonly kine?: { readonly readMilliseconds: number; readonly databaseSize?: number };
  /**
   * The other keys by top-level prefix, which is the name of the resource: `/app/`. Absent if no member was reached.
   */
  readonly otherPrefixes?: Fact<readonly ResourceFacts[]>;
  /** Absent if no member was reached. */
  readonly valueSizes?: Fact<ValueSizeFacts>;
}

/** The answer of a check of backups. Its texts can contain the names of files. */
export interface BackupFacts {
  readonly status: 'ok' | 'warning' | 'unknown';
  readonly sentence: string;
  readonly detail: string;
  /** `time` is in milliseconds since 1970. `isExamined` is false if the file was only listed. */
  readonly newest?: { readonly name: string; readonly time: number | undefined; readonly isExamined: boolean };
}
