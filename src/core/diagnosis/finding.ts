/** What a diagnosis finds: causes, symptoms and remarks. */

import type { Advisory } from '../health/advisories';
import type { DiagnosedCluster } from './diagnosedCluster';
import type { Evidence } from './evidence';
import type { Fault, Reason } from './internal/logs/reasons';
import { hasOwnAddress, type KnownMember } from './knownMember';
import type { RunPeriod } from './memberRun';
import type { ProgramMessageId } from './programMessages';
import type { SettingProblem } from './settingProblem';

/** What is wrong first, as opposed to what follows from it. */
export type CauseId =
  | Exclude<Fault, 'join-failed'>
  | 'cluster-id-mismatch'
  | 'data-of-other-member'
  | 'ahead-of-majority'
  | 'histories-diverged'
  | 'volume-not-mounted'
  | 'newest-data-unused'
  | 'data-missing'
  | 'data-exchanged'
  | 'added-member-not-started'
  | 'forced-new-cluster'
  | 'restored-alone'
  | 'restored-wrong-identity'
  | 'learner-not-promoted'
  | 'learner-not-started'
  | 'node-reset'
  | 'ca-differs'
  | 'corrupt-alarm-left'
  | 'peer-unreachable'
  | 'peer-name-unknown'
  | 'scheme-mismatch'
  | 'cert-expired'
  | 'cert-wrong-ca'
  | 'cert-missing-san'
  | 'cert-usage'
  | 'cert-issuer-usage'
  | 'clock-skew'
  | 'quota-exceeded'
  | 'alarm-not-disarmed'
  | 'process-paused'
  | 'slow-disk'
  | 'expensive-reads'
  | 'request-refused'
  | 'quorum-lost'
  | 'stopped-by-signal'
  | 'killed'
  | 'started-empty'
  | 'host-unreachable'
  | 'manifest-duplicate'
  | 'manifest-invalid'
  | 'manifest-missing'
  | 'service-stopped'
  | 'data-dir-not-mounted'
  | 'data-dir-read-only'
  | 'probe-port-differs'
  | 'api-server-setting'
  | 'process-suspended'
  | 'known-defect'
  | 'data-of-older-release'
  | 'program-error';

/** Something is wrong, but it is no known cause. */
export type SymptomId =
  | 'member-down'
  | 'not-running'
  | 'no-leader'
  | 'join-failed'
  | 'tls-failed'
  | 'client-failed'
  | 'endpoint-failed'
  | 'slow'
  | 'start-unfinished'
  | 'no-answer'
  | 'defragmenting'
  | 'peer-port-closed'
  | 'host-silent'
  | 'other-cluster'
  | 'empty'
  | 'force-flag-set'
  | 'disk-nearly-full'
  | 'manifest-copy'
  | 'volume-unused'
  | 'writes-left-behind'
  | 'flags-not-applied'
  | 'setting-ignored'
  | 'next-start-refused'
  | 'program-waits'
  | 'program-ended'
  | 'unrecognized';

/** Worth knowing, but no fault now. */
export type RemarkId =
  | 'earlier-fault'
  | 'release-skipped'
  | 'default-peer-url'
  | 'removed-and-stopped'
  | 'flags-ignored'
  | 'setting-remark'
  | 'gateway-off'
  | 'gateway-refused'
  | 'cert-expires-soon'
  | 'other-errors'
  | 'overruled'
  | 'past-stall'
  | 'past-no-leader'
  | 'past-peer-errors'
  | 'past-alarm'
  | 'past-client-errors';

export interface Finding<Id extends string = CauseId> {
  readonly id: Id;
  /** Those at fault; none for a client, or for the cluster as a whole. */
  readonly members: readonly KnownMember[];
  /** `likely` if the same lines can have a different cause. */
  readonly certainty: 'certain' | 'likely';
  readonly evidence: readonly Evidence[];
  /** What its text names, such as a flag, an address or a range of keys. It is hostile text. */
  readonly subject?: string | undefined;
  /** The subject of each member, if they differ. */
  readonly subjects?: ReadonlyMap<KnownMember, string | undefined>;
  /** When it happened, or when a certificate expires, in milliseconds since 1970. */
  readonly time?: number | undefined;
  /** When trouble that has ended took place. */
  readonly periods?: readonly RunPeriod[];
  /** The message of a program around etcd that it is based on, which has its own text. */
  readonly message?: ProgramMessageId;
  /** Why a client has failed. */
  readonly reason?: Reason;
  /** A defect of etcd that is known to end a member in this way. */
  readonly defect?: Advisory | undefined;
  /** What etcd would refuse or ignore in a file of settings. */
  readonly problem?: SettingProblem;
}

/**
 * A pure function of the cluster. `earlier` has the causes of the rules before it, whose consequences it must not
 * report.
 */
export type Rule<Id extends string = CauseId> = (
  cluster: DiagnosedCluster,
  earlier: readonly Finding[],
) => readonly Finding<Id>[];

type Details = Pick<Finding, 'subject' | 'time' | 'periods' | 'message' | 'reason' | 'defect' | 'problem'>;
type Lines = readonly (Evidence | undefined)[];

export function certain<Id extends string>(
  id: Id,
  members: readonly KnownMember[],
  lines: Lines,
  details: Details = {},
): Finding<Id> {
  return {
    id,
    members: [...new Set(members)],
    certainty: 'certain',
    evidence: lines.filter(line => line !== undefined),
    ...details,
  };
}

export function likely<Id extends string>(
  id: Id,
  members: readonly KnownMember[],
  lines: Lines,
  details: Details = {},
): Finding<Id> {
  return { ...certain(id, members, lines, details), certainty: 'likely' };
}

/** Causes with which a member still runs and keeps its connections. */
const harmless: readonly CauseId[] = [
  'slow-disk',
  'expensive-reads',
  'quota-exceeded',
  'alarm-not-disarmed',
  'corrupt-alarm-left',
  'learner-not-promoted',
  'clock-skew',
  'request-refused',
];

/** Returns true if one of the causes explains why a member is down or cut off. Without a member: why any is. */
export function isExplained(causes: readonly Finding[], member?: KnownMember): boolean {
  return causes.some(({ id, members }) => !harmless.includes(id) && (!member || members.includes(member)));
}

/** Returns true for a cause that only makes a cluster slow. It is no reason for a repair. */
export function isAboutSpeed({ id }: Finding): boolean {
  return id === 'slow-disk' || id === 'expensive-reads';
}

/** The causes after which a member needs a new copy of the data. */
export const lossesOfData: readonly CauseId[] = [
  'already-bootstrapped',
  'raft-log-lost',
  'db-damaged',
  'wal-damaged',
  'db-not-recoverable',
  'data-of-other-member',
  'data-missing',
];

/** The causes with which etcd would not start or not be reached, whatever its data. */
const obstacles =
  /^(?:manifest-(?:duplicate|invalid)|volume-|newest-data|data-exchanged|cert-|ca-differs|disk-f|data-dir-(?:not|read|perm)|unknown-flag|env-shadows|invalid-flags|listen-name|port-in-use|settings-|probe-port|data-of-(?:newer|older)|v2-data)/;

/** @param exception Causes that do not count. */
export function findingHasObstacle(causes: readonly Finding[], member: KnownMember, exception?: RegExp): boolean {
  const canListen = member.answer !== undefined || hasOwnAddress(member);
  const isObstacle = (id: CauseId) => obstacles.test(id) || (id === 'address-changed' && !canListen);
  return causes.some(({ id, members }) => members.includes(member) && isObstacle(id) && !exception?.test(id));
}
