/** What a cluster and its members report, and how they are reached. */

import type { X509Certificate } from 'node:crypto';
import type { EventLoopUtilization } from 'node:perf_hooks';
import type { MemberCallOptions } from '../base/concurrency';
import { throwIfUnexpected } from '../base/errors';
import type { CallOptions, KeyRange } from '../base/keyValue';
import type { KeyPermission } from '../keyspace/readableKeyspace';
import type { ResponseHeader } from './internal/header';

/** The users and roles of a cluster, and whether authentication is enabled. */
export interface Access {
  readonly isEnabled: boolean;
  /** The user of the connection: the configured one, otherwise the name in the client certificate. */
  readonly self: string | undefined;
  /**
   * False if only the connection's own user and its roles are listed. etcd lists all users only to a user with the role
   * `root`.
   */
  readonly isComplete: boolean;
  /** The names of the roles of each user. */
  readonly users: ReadonlyMap<string, readonly string[]>;
  /** The permissions of each role. Those of `root` are omitted, because etcd ignores them. */
  readonly roles: ReadonlyMap<string, readonly KeyPermission[]>;
}

/** One write. Its kind is the name of etcd's call. */
export type AccessStep =
  | { readonly kind: 'AuthEnable' }
  | { readonly kind: 'UserDelete'; readonly user: string }
  /** A new user with an empty password can sign in only with a client certificate. */
  | { readonly kind: 'UserAdd' | 'UserChangePassword'; readonly user: string; readonly password: string }
  | { readonly kind: 'UserGrantRole' | 'UserRevokeRole'; readonly user: string; readonly role: string }
  | { readonly kind: 'RoleAdd' | 'RoleDelete'; readonly role: string }
  | { readonly kind: 'RoleGrantPermission'; readonly role: string; readonly permission: KeyPermission }
  | { readonly kind: 'RoleRevokePermission'; readonly role: string; readonly range: KeyRange };

/**
 * What is known about a history. Except for the id, no field decreases as long as the history continues. A single
 * member can lag behind these values, but a response that a quorum agrees on cannot, if its call was sent later.
 */
export interface HistoryMark {
  readonly clusterId: bigint;
  readonly revision: bigint;
  /** The term of the last raft entry that was applied. */
  readonly raftTerm: bigint;
  /**
   * The number of raft entries that created no revision: the index minus the revision, as an entry creates at most one
   * revision. A restore keeps the revisions and starts a new log, so this number drops by the restored revision. Writes
   * do not make up for that. Only other entries do, such as leases and failed transactions, and there are fewer of
   * them. Undefined if unknown.
   */
  readonly otherEntries: bigint | undefined;
}

/** What a member reports about itself (`StatusResponse` in rpc.proto). */
export interface MemberStatus {
  readonly header: ResponseHeader;
  /** The version of the server, for example 3.5.30. */
  readonly version: string;
  /** The size of the database file, in bytes. */
  readonly databaseSize: bigint;
  /** The part of the database file that is in use, in bytes. */
  readonly databaseSizeInUse: bigint;
  /** The member id of the leader, as reported by this member; 0n for none. */
  readonly leader: bigint;
  readonly raftIndex: bigint;
  readonly raftTerm: bigint;
  readonly raftAppliedIndex: bigint;
  readonly isLearner: boolean;
  /** Problems that the member reports about itself, such as an alarm. */
  readonly errors: readonly string[];
  /** Since etcd 3.6. */
  readonly storageVersion?: string;
  /** In bytes. Since etcd 3.6. */
  readonly databaseQuota?: bigint;
  /** Since etcd 3.6. Absent if no downgrade was requested. */
  readonly downgrade?: DowngradeInfo;
}

/** The state of a downgrade of the cluster (`DowngradeInfo` in rpc.proto). */
export interface DowngradeInfo {
  readonly isEnabled: boolean;
  /** For example 3.5.0; empty for none. */
  readonly targetVersion: string;
}

/** An entry of the member list (`Member` in rpc.proto). */
export interface ClusterMember {
  readonly id: bigint;
  /** Empty until the member has started for the first time. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
}

/** The member list (`MemberListResponse` in rpc.proto). */
export interface Members {
  readonly header: ResponseHeader;
  readonly members: readonly ClusterMember[];
}

/** The hash of a member's keys and their history up to a revision (`HashKVResponse` in rpc.proto). */
export interface KeyspaceHash {
  readonly header: ResponseHeader;
  /** A 32-bit CRC-32C. */
  readonly hash: number;
  /** The hash begins after this revision. Only hashes with the same one can be compared. */
  readonly compactRevision: bigint;
}

/** The certificates and the key of a TLS connection: their contents, not file paths. */
export interface TlsOptions {
  /** The certificates of the trusted authorities, in PEM format. Defaults to those of the system. */
  readonly ca?: Uint8Array | string;
  /** The client certificate, followed by intermediate certificates if any, in PEM format. */
  readonly certificate?: Uint8Array | string;
  /** The private key of the client, in PEM format, encrypted or not. */
  readonly key?: Uint8Array | string;
  readonly passphrase?: string;
  /** The name that the server's certificate must contain, if it is not the host of the endpoint. */
  readonly serverName?: string;
}

/** The details of a certificate. Those of a server are untrusted text unless it has been verified. */
export interface CertificateDetails {
  /** The common name, or the whole subject if there is none. */
  readonly subject: string;
  readonly issuer: string;
  /** In milliseconds since 1970. */
  readonly validFrom: number;
  readonly validTo: number;
  /** For example `DNS:localhost` and `IP Address:127.0.0.1`. */
  readonly names: readonly string[];
}

/** The certificate at a peer URL. It is not verified, because peers often have a separate authority. */
export interface PeerCertificate extends CertificateDetails {
  /** False if it lacks the host of that URL. */
  readonly hasHost: boolean;
}

/** A program between this machine and the members, because of which a call cannot be sent to a chosen member. */
export interface Intermediary {
  /** The endpoint at which it listens. */
  readonly url: string;
  /**
   * `grpcProxy` is `etcd grpc-proxy`, which also hides the member list. `callBalancer` chooses a member for each call,
   * as `grpc_pass` of nginx does. `connectionBalancer` chooses one for each connection, as `etcd gateway` and a Service
   * of Kubernetes do.
   */
  readonly kind: 'grpcProxy' | 'callBalancer' | 'connectionBalancer';
  /** Set for a gRPC proxy with `--namespace`, whose keys are only a part of those in the cluster. */
  readonly hasNamespace?: true;
}

/**
 * Returns true for the answer of a gRPC proxy, which lists itself or all registered proxies, without ids and peer URLs
 * (etcd-io/etcd, server/proxy/grpcproxy/cluster.go).
 */
export function isListOfProxies({ header, members }: Members): boolean {
  return (
    header.clusterId === 0n &&
    members.length > 0 &&
    members.every(({ id, name, peerUrls }) => id === 0n && peerUrls.length === 0 && name !== 'kine')
  );
}

/** The HTTP response of a member, with its timing and the server certificate. */
export interface HttpAnswer {
  readonly status: number;
  readonly body: Buffer;
  /** The Date header in milliseconds since 1970, in whole seconds; absent if there is none. */
  readonly date?: number;
  /**
   * The local time in milliseconds since 1970, before the request was sent and after the response headers were
   * received.
   */
  readonly sentAt: number;
  /** Milliseconds since 1970. */
  readonly answeredAt: number;
  /** Absent without TLS. */
  readonly certificate?: CertificateDetails;
}

/** The fact `reason` of `tls.invalidCertificate`. */
export type CertificateFlaw =
  | 'malformed'
  | 'negativeSerial'
  | 'criticalExtension'
  | 'weakSignature'
  | 'weakKey'
  | 'tooManyCertificates'
  | 'notForServers'
  | 'notAuthority'
  | 'cannotSign'
  | 'pathLength'
  | 'nameConstraints'
  | 'policyConstraints'
  | 'authorityExpired'
  | 'authorityNotYetValid';

/** Returns true if the key of the issuer has signed the certificate. */
export function hasValidSignature(certificate: X509Certificate, issuer: X509Certificate): boolean {
  try {
    return certificate.verify(issuer.publicKey);
  } catch {
    // The library does not know the type of the key.
    return false;
  }
}

/** The write of one key, on the condition that nobody else has written it. */
export interface GuardedWrite {
  readonly key: Uint8Array;
  /** The mod revision that the key must have; 0n if it must not exist. */
  readonly expectedModRevision: bigint;
  /**
   * The value of the key at that revision, byte for byte as it is stored. Pass it whenever it was read: a cluster that
   * was set up again can have the same revisions with different values.
   */
  readonly expectedValue?: Uint8Array | undefined;
  /** Absent to delete the key. */
  readonly value?: Uint8Array;
  /** The lease to attach, 0n for none. If omitted, an existing key keeps its lease. */
  readonly lease?: bigint | undefined;
}

/** A write to which the cluster did not respond in time. It can have been carried out, or still be. */
export interface LostWrite {
  /** The keys that it writes or deletes. */
  readonly ranges: readonly KeyRange[];
  /** What it writes; absent for the deletion of a range. */
  readonly writes?: readonly GuardedWrite[];
  /** True if the caller reports the outcome of each key itself: `EtcdStore.writeTogether`. */
  readonly isReported?: boolean;
  /**
   * Returns the revision of the write if it was carried out, and how many keys it deleted; undefined if it was not, or
   * not yet.
   * @throws any error of reading; `revision.compacted` and `key.tooMany` if this can no longer be found out.
   */
  find(options?: CallOptions): Promise<{ readonly revision: bigint; readonly deleted?: number } | undefined>;
}

/** Few enough that one health check replaces all of them, because a link can change. */
const keptMeasurements = 4;
/** What this process needs to send a request and to decode its answer. */
const ownMilliseconds = 5;
/** The share of a round trip by which two of them usually differ. */
export const linkJitter = 0.1;

/** The bounds of a call's duration, in milliseconds. They differ if this process was busy. */
interface Measurement {
  readonly waited: number;
  readonly elapsed: number;
}

/**
 * Returns the milliseconds of a call without this process's other work, during which the answer may have been waiting.
 */
export function waitedSince(started: EventLoopUtilization): number {
  const { idle, active } = performance.eventLoopUtilization(started);
  return idle + Math.min(active, ownMilliseconds);
}

/**
 * Estimates the round trip of the link to each endpoint, from calls that a member answers from memory. The shortest of
 * the last ones counts: the others also include a handshake, a pause of the member, or other traffic. The time of a TCP
 * handshake would be wrong behind a tunnel.
 */
export class RoundTrips {
  private readonly measurements = new Map<string, readonly Measurement[]>();

  /** Passes on the result of a call, and records its duration if it succeeds. */
  async time<Result>(endpoint: string, call: () => Promise<Result>): Promise<Result> {
    const started = performance.now();
    const utilization = performance.eventLoopUtilization();
    const result = await call();
    const measurement = { elapsed: performance.now() - started, waited: waitedSince(utilization) };
    const earlier = this.measurements.get(endpoint) ?? [];
    this.measurements.set(endpoint, [...earlier, measurement].slice(-keptMeasurements));
    return result;
  }

  /** Returns milliseconds; 0 if the endpoint has not answered yet. */
  to(endpoint: string): number {
    const measurements = this.measurements.get(endpoint) ?? [];
    // If this process was busy during all calls, even the shortest one is longer than the link.
    const longestWait = Math.max(0, ...measurements.map(({ waited }) => waited));
    return Math.min(longestWait, ...measurements.map(({ elapsed }) => elapsed));
  }

  /** Returns true if {@link to} can be far too short, because this process was busy during all calls. */
  isLowerBound(endpoint: string): boolean {
    const shortest = Math.min(...(this.measurements.get(endpoint) ?? []).map(({ elapsed }) => elapsed));
    return shortest > this.to(endpoint) * (1 + linkJitter) + 1;
  }

  /** The time that any call takes at least, in milliseconds. */
  get shortest(): number {
    const measurements = [...this.measurements.values()].flat();
    return measurements.length === 0 ? 0 : Math.min(...measurements.map(({ elapsed }) => elapsed));
  }
}

/**
 * Returns true if the member at an endpoint says that it is defragmenting. It then answers neither a status nor a read,
 * but still serves /metrics (seen with etcd 3.5 and 3.6). False also if it serves none on its client port.
 * @throws {EtcdscopeError} `cancelled`.
 */
export async function isDefragmenting(
  access: { httpGet(endpoint: string, path: string, options: MemberCallOptions): Promise<HttpAnswer> },
  endpoint: string,
  options: MemberCallOptions,
): Promise<boolean> {
  try {
    const { body } = await access.httpGet(endpoint, '/metrics', options);
    return body.includes('\netcd_disk_defrag_inflight 1\n');
  } catch (error) {
    throwIfUnexpected(error, 'cancelled');
    return false;
  }
}
