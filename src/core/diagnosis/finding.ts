/** What a diagnosis finds, and the limits of its rules. */

import { groupBy } from '../base/collections';
import type { Advisory } from '../health/checkFindings';
import { refusedFlags } from '../operations/checkEtcdUpgrade';
import type { Cluster } from './clusterPicture';
import type { Evidence } from './evidence';
import type { Fault, Reason } from './internal/logs/reasons';
import type { ReadFile } from './internal/readDiagnostics';
import { factOnNode, type Member } from './knownMember';
import type { DataDirectory } from './memberFiles';
import type { Cost, Period, Run } from './memberRun';
import type { ProgramMessageId } from './programMessages';

/** What is wrong first, as opposed to what follows from it. */
export type CauseId =
  | Exclude<Fault, 'join-failed'>
  | 'cluster-id-mismatch'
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
  | 'flags-not-applied'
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
  readonly members: readonly Member[];
  /** `likely` if the same lines can have a different cause. */
  readonly certainty: 'certain' | 'likely';
  readonly evidence: readonly Evidence[];
  /** What its text names, such as a flag, an address or a range of keys. It is hostile text. */
  readonly subject?: string | undefined;
  /** When it happened, or when a certificate expires, in milliseconds since 1970. */
  readonly time?: number | undefined;
  /** When trouble that has ended took place. */
  readonly periods?: readonly Period[];
  /** The message of a program around etcd that it is based on, which has its own text. */
  readonly message?: ProgramMessageId;
  /** Why a client has failed. */
  readonly reason?: Reason;
  /** A defect of etcd that is known to end a member in this way. */
  readonly defect?: Advisory | undefined;
}

/**
 * A pure function of the cluster. `earlier` has the causes of the rules before it, whose consequences it must not
 * report.
 */
export type Rule<Id extends string = CauseId> = (
  cluster: Cluster,
  earlier: readonly Finding[],
) => readonly Finding<Id>[];

type Details = Pick<Finding, 'subject' | 'time' | 'periods' | 'message' | 'reason' | 'defect'>;
type Lines = readonly (Evidence | undefined)[];

export function certain<Id extends string>(
  id: Id,
  members: readonly Member[],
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
  members: readonly Member[],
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
export function isExplained(causes: readonly Finding[], member?: Member): boolean {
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
];

/** The causes with which etcd would not start or not be reached, whatever its data. */
const obstacles =
  /^(?:manifest-(?:duplicate|invalid)|cert-|ca-differs|disk-f|data-dir-(?:not|read|perm)|unknown-flag|env-shadows|invalid-flags|listen-name|port-in-use|settings-|probe-port|data-of-newer|v2-data)/;

/** @param exception Causes that do not count. */
export function hasObstacle(causes: readonly Finding[], member: Member, exception?: RegExp): boolean {
  const isObstacle = (id: CauseId) => obstacles.test(id) || (id === 'address-changed' && !member.answer);
  return causes.some(({ id, members }) => members.includes(member) && isObstacle(id) && !exception?.test(id));
}

export const defaultQuota = 2 * 1024 ** 3;

/** Returns what took longest in the logs, by the range of keys or by the address of the client. */
export function costsOf(
  { members }: Pick<Cluster, 'members'>,
  costs: (run: Run) => ReadonlyMap<string, Cost>,
): readonly (Cost & { readonly name: string })[] {
  const sums = new Map<string, Cost>();
  for (const [name, cost] of members.flatMap(({ runs }) => runs).flatMap(run => [...costs(run)])) {
    const { count = 0, total = 0, maxBytes = 0, maxKeys = 0 } = sums.get(name) ?? {};
    const max = { maxBytes: Math.max(maxBytes, cost.maxBytes), maxKeys: Math.max(maxKeys, cost.maxKeys) };
    sums.set(name, { ...cost, ...max, count: count + cost.count, total: total + cost.total });
  }
  return [...sums].map(([name, cost]) => ({ name, ...cost })).sort((a, b) => b.total - a.total);
}

/** What `etcdutl snapshot restore` and etcd take without `--initial-advertise-peer-urls`. */
export const defaultPeerUrl = 'http://localhost:2380';

/** Returns the release that a member runs, such as `3.6.2`: by its answer, its last start, or its image. */
export function findVersion({ answer, runs, files }: Member): string | undefined {
  const ofImage = files.find(({ settings }) => settings?.version)?.settings?.version;
  return answer?.version ?? (runs.at(-1)?.version || ofImage);
}

/** Returns the databases on the node of a member that are not in its data directory. */
export function findUnusedDatabases(member: Member): readonly Evidence[] {
  const { node } = member;
  return (node?.flags.has('data-dir') ? node.databases : [])
    .filter(({ path }) => path !== `${node?.dataDirectory}/member/snap/db`)
    .map(({ path, bytes }) => factOnNode(member, path, `${bytes} bytes, not used by etcd`));
}

/** Returns the flags of a member that its release does not know. etcd itself names only the first. */
export function refusedFlagsOf({ files, runs }: Member, named?: string) {
  const flags = files.flatMap(({ settings }) => settings?.settings ?? []).filter(({ form }) => form === 'flag');
  const text = [...flags.map(({ name, value }) => `--${name}=${value}`), named ? `--${named}` : ''].join('\n');
  const removedIn = (minor: number) => refusedFlags(text, { from: '', to: `3.${minor}`, isDowngrade: false });
  const version = files.find(({ settings }) => settings?.version)?.settings?.version ?? runs.at(-1)?.version;
  // The flag that etcd names shows its release.
  const minor = Math.max(
    Number(version?.split('.')[1] ?? 0),
    [5, 6, 7].find(each => removedIn(each).some(({ name }) => name === named)) ?? 0,
  );
  return [5, 6, 7]
    .filter(each => each <= minor)
    .flatMap(removedIn)
    .map(flag => ({ ...flag, setting: flags.find(({ name }) => name === flag.name) }));
}

/**
 * Returns a file whose database says that the member of a data directory was removed. A member that was stopped before
 * does not know.
 */
export function witnessOfRemoval(files: readonly ReadFile[], { log }: DataDirectory): ReadFile | undefined {
  return files.find(
    ({ directory }) =>
      typeof directory?.database === 'object' && log && directory.database.removedMembers.includes(log.memberId),
  );
}

/**
 * Returns the nodes with the CA of the cluster, and those with a different one; undefined if they agree, or if neither
 * side is larger.
 */
export function compareAuthorities(members: readonly Member[]) {
  const found = members.flatMap(member => {
    const authority = member.node?.certificates.find(({ role }) => role === 'ca');
    return authority ? [{ member, ...authority }] : [];
  });
  const weigh = (group: typeof found) => group.length + group.filter(({ member }) => member.answer?.hasLeader).length;
  const groups = [...groupBy(found, ({ certificate }) => certificate.fingerprint256).values()];
  const [usual, ...others] = groups.sort((a, b) => weigh(b) - weigh(a));
  if (!usual?.[0] || !others[0] || weigh(usual) === weigh(others[0])) {
    return undefined;
  }
  return { source: usual[0], usual, odd: others.flat() };
}
