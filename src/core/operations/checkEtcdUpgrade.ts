/** Checks whether a cluster can run the next release of etcd. */

import { presentItems } from '../base/collections';
import { minorReleaseOf, parseVersion } from '../base/version';
import type { ClusterMember } from '../etcd/memberStatus';
import { judgeClusterCondition } from '../health/clusterCondition';
import type { EtcdRelease } from '../health/etcdReleases';
import {
  compareEtcdReleases,
  isNewerThanKnownEtcd,
  isUnknownEtcdRelease,
  newestEtcdReleases,
  parseEtcdRelease,
} from '../health/etcdReleases';
import type { ClusterFacts, MemberFacts } from '../health/healthFacts';
import { wasNotAsked } from '../health/quorum';
import type { SnapshotMember } from '../snapshot/snapshotDescription';
import type { RefusedFlag } from './etcdFlags';
import { hasEtcdSettings, refusedFlags } from './etcdFlags';
import type { MemberRecords, RecordDifferences } from './memberRecords';

/**
 * Compares the members of a cluster with the bucket `members` in the database. etcd 3.5 reads its members from the
 * older v2 store, and 3.6 from that bucket. Bugs let the two disagree (etcd-io/etcd#19557, #20793, #20967), and the
 * cluster then changes during the upgrade.
 */
function compareRecords(members: readonly ClusterMember[], records: readonly SnapshotMember[]): RecordDifferences {
  const recorded = new Map(records.map(record => [record.id, record]));
  return {
    removed: records.filter(({ id }) => !members.some(member => member.id === id)),
    missing: members.filter(({ id }) => !recorded.has(id)),
    learners: members.filter(({ id, isLearner }) => !isLearner && recorded.get(id)?.isLearner === true),
  };
}

/**
 * The first release of the version before from which an upgrade is supported (etcd.io, "Upgrade etcd from v3.5 to v3.6"
 * and "from v3.6 to v3.7"). Earlier ones have bugs that appear during the upgrade.
 */
const requiredReleases: Readonly<Record<string, EtcdRelease>> = { '3.6': [3, 5, 32], '3.7': [3, 6, 11] };

/** How a member is started. */
export interface MemberConfiguration {
  /** The name of its Pod, or of the file. */
  readonly source: string;
  /** A command line, a manifest, a unit file or a configuration file. */
  readonly text: string;
}

export interface EtcdUpgradeOptions {
  /** The minor release to change to, such as `3.6`. */
  readonly to: string;
  readonly configurations?: readonly MemberConfiguration[];
  readonly records?: readonly MemberRecords[];
}

/** Something that must not be ignored before an upgrade. Members are listed by name, or by id if they have none. */
export type UpgradeObstacle =
  | { readonly id: 'membersUnknown' | 'noQuorum' | 'singleMember' | 'authenticationFormat' | 'firstReleases' }
  /** `unknown`: members that were not asked, or whose status the user may not read. */
  | { readonly id: 'unreachable' | 'unknown' | 'learners'; readonly members: readonly string[] }
  | { readonly id: 'alarm'; readonly alarm: string; readonly members: readonly string[] }
  | { readonly id: 'noTarget'; readonly targets: readonly string[] }
  /** The change can be possible, but the flags and the bugs of this minor release are unknown. */
  | { readonly id: 'unknownRelease'; readonly release: string }
  /** A member runs a patch release whose bugs are unknown. The steps are still those of its minor release. */
  | { readonly id: 'unknownPatch'; readonly release: string }
  | { readonly id: 'downgradeRunning'; readonly target: string }
  | { readonly id: 'outdated'; readonly members: readonly string[]; readonly required: string; readonly newest: string }
  | { readonly id: 'noSettings'; readonly source: string }
  | { readonly id: 'flags'; readonly source: string; readonly flags: readonly RefusedFlag[] }
  | ({ readonly id: 'records'; readonly source: string } & RecordDifferences);

/** The obstacles to an upgrade or downgrade of etcd, and what was checked to find them. */
export interface EtcdUpgradeReport {
  /** The minor releases. */
  readonly from: string;
  readonly to: string;
  readonly isDowngrade: boolean;
  /** The newest known release of the target. */
  readonly recommended: string;
  readonly obstacles: readonly UpgradeObstacle[];
  /** The sources whose flags were checked. */
  readonly checkedFlags: readonly string[];
  /** The members whose databases were checked. */
  readonly checkedDatabases: readonly string[];
  /** The order in which to replace the members: the leader last, because each change of leaders interrupts writes. */
  readonly order: readonly {
    readonly name: string;
    readonly version: string;
    readonly isLeader: boolean;
    readonly isDone: boolean;
  }[];
}

/** Returns the minor release of a cluster, that of its oldest member; undefined if no member reported a version. */
export function clusterRelease({ members }: ClusterFacts): string | undefined {
  const [oldest] = members
    .map(releaseOf)
    .filter(release => release !== undefined)
    .sort(compareEtcdReleases);
  return oldest && minorOf(oldest);
}

/**
 * Returns the minor releases to which a cluster can change: the next one, and the one before, which is possible since
 * 3.6 (etcd.io, "Downgrading etcd clusters"). etcd supports one minor release at a time, and completes a change before
 * it begins another one.
 */
export function upgradeTargets(facts: ClusterFacts): readonly string[] {
  const from = clusterRelease(facts);
  if (from === undefined) {
    return [];
  }
  const running = downgradeTarget(facts);
  if (running !== undefined) {
    return [running];
  }
  const isMixed = facts.members.some(member => minorOf(releaseOf(member) ?? parseMinor(from)) !== from);
  const [major, minor] = parseMinor(from);
  const known = newestEtcdReleases.map(minorOf);
  return presentItems([`${major}.${minor + 1}`, minor >= 6 && !isMixed && `${major}.${minor - 1}`]).filter(target =>
    known.includes(target),
  );
}

/** Returns the minor release of the downgrade that is under way, if there is one. */
function downgradeTarget(facts: ClusterFacts): string | undefined {
  return minorReleaseOf(runningDowngrade(facts)?.targetVersion);
}

function runningDowngrade({ members }: ClusterFacts) {
  return members.map(({ status }) => status.value?.downgrade).find(downgrade => downgrade?.isEnabled);
}

function parseMinor(release: string): EtcdRelease {
  const { major = 0, minor = 0 } = parseVersion(release) ?? {};
  return [major, minor, 0];
}

/**
 * Returns what would go wrong if the members changed to a different minor release, as far as it is visible from
 * outside.
 */
export function checkEtcdUpgrade(
  facts: ClusterFacts,
  { to, configurations = [], records = [] }: EtcdUpgradeOptions,
): EtcdUpgradeReport {
  const [major, minor] = parseMinor(to);
  // In the middle of a downgrade, the oldest member already has the target.
  const from = downgradeTarget(facts) === to ? `${major}.${minor + 1}` : (clusterRelease(facts) ?? to);
  const isDowngrade = minor < parseMinor(from)[1];
  const change = { from, to, isDowngrade };
  const list = facts.memberList.value ?? [];
  const nameOf = namesIn(facts.members);
  const unknownRelease = [to, from].find(release => isUnknownEtcdRelease(parseMinor(release)));
  // No list has the flags that an unknown release refuses.
  const checkable = unknownRelease === undefined ? configurations : [];
  const differences = records.map(({ source, members }) => ({ source, ...compareRecords(list, members) }));
  return {
    ...change,
    recommended: newestOf(to),
    checkedFlags: checkable.filter(({ text }) => hasEtcdSettings(text)).map(({ source }) => source),
    checkedDatabases: records.map(({ source }) => source),
    obstacles: [
      ...(unknownRelease === undefined
        ? targetObstacles(facts, change)
        : [{ id: 'unknownRelease', release: unknownRelease } as const]),
      ...clusterObstacles(facts),
      ...releaseObstacles(facts, change),
      ...checkable.flatMap(({ source, text }): UpgradeObstacle[] => {
        if (!hasEtcdSettings(text)) {
          return [{ id: 'noSettings', source }];
        }
        const flags = refusedFlags(text, change);
        return flags.length > 0 ? [{ id: 'flags', source, flags }] : [];
      }),
      ...differences
        .filter(({ removed, missing, learners }) => removed.length + missing.length + learners.length > 0)
        .map((difference): UpgradeObstacle => ({ id: 'records', ...difference })),
    ],
    order: facts.members
      .map(member => ({
        name: nameOf(member),
        version: member.status.value?.version ?? '',
        isLeader: member.id === facts.leader,
        isDone: minorOf(releaseOf(member) ?? [0, 0, 0]) === to,
      }))
      .sort((a, b) => Number(a.isLeader) - Number(b.isLeader)),
  };
}

function targetObstacles(
  facts: ClusterFacts,
  { from, to }: { readonly from: string; readonly to: string },
): readonly UpgradeObstacle[] {
  const targets = upgradeTargets(facts);
  // A downgrade that is under way is an obstacle already.
  const isPossible = from === to || targets.includes(to) || downgradeTarget(facts) !== undefined;
  if (!isPossible) {
    return [{ id: 'noTarget', targets }];
  }
  const release = facts.members.map(({ status }) => status.value?.version ?? '').find(isNewerThanKnownEtcd);
  return release === undefined ? [] : [{ id: 'unknownPatch', release }];
}

function clusterObstacles(facts: ClusterFacts): readonly UpgradeObstacle[] {
  const { members, memberList, quorum } = facts;
  const nameOf = namesIn(members);
  const silent = members.filter(({ status }) => !status.value);
  const isUnknown = (member: MemberFacts) => wasNotAsked(member) || member.status.problem?.code.startsWith('auth.');
  const unknown = silent.filter(isUnknown);
  const unreachable = silent.filter(member => !isUnknown(member));
  const learners = members.filter(({ isLearner }) => isLearner);
  const alarms = new Map<string, Set<string>>();
  for (const { memberId, type } of members.flatMap(member => member.alarms)) {
    const raisedBy = members.find(({ id }) => id === memberId);
    alarms.set(type, (alarms.get(type) ?? new Set()).add(raisedBy ? nameOf(raisedBy) : memberId.toString(16)));
  }
  const downgrade = runningDowngrade(facts);
  return presentItems([
    !memberList.value && ({ id: 'membersUnknown' } as const),
    judgeClusterCondition(facts).outage && ({ id: 'noQuorum' } as const),
    unreachable.length > 0 && ({ id: 'unreachable', members: unreachable.map(nameOf) } as const),
    unknown.length > 0 && ({ id: 'unknown', members: unknown.map(nameOf) } as const),
    ...[...alarms].map(([alarm, names]) => ({ id: 'alarm', alarm, members: [...names] }) as const),
    learners.length > 0 && ({ id: 'learners', members: learners.map(nameOf) } as const),
    downgrade && ({ id: 'downgradeRunning', target: downgrade.targetVersion } as const),
    quorum?.voters === 1 && ({ id: 'singleMember' } as const),
  ]);
}

function releaseObstacles(
  { members }: ClusterFacts,
  { from, to, isDowngrade }: { readonly from: string; readonly to: string; readonly isDowngrade: boolean },
): readonly UpgradeObstacle[] {
  const required = isDowngrade ? undefined : requiredReleases[to];
  const outdated = members.filter(member => {
    const release = releaseOf(member);
    return release && required && compareEtcdReleases(release, required) < 0;
  });
  const names = outdated.map(namesIn(members));
  return presentItems([
    required &&
      outdated.length > 0 &&
      ({ id: 'outdated', members: names, required: required.join('.'), newest: newestOf(from) } as const),
    // etcd.io, "Upgrade etcd from 3.4 to 3.5": the format of the write-ahead log changed.
    from === '3.4' && ({ id: 'authenticationFormat' } as const),
    // Old records of members in the write-ahead log end their start (etcd-io/etcd#22804, fixed in 3.7.4).
    to === '3.7' && from !== to && ({ id: 'firstReleases' } as const),
  ]);
}

function releaseOf({ status }: MemberFacts): EtcdRelease | undefined {
  return status.value && parseEtcdRelease(status.value.version);
}

function minorOf([major, minor]: EtcdRelease): string {
  return `${major}.${minor}`;
}

function newestOf(minor: string): string {
  return newestEtcdReleases.find(release => minorOf(release) === minor)?.join('.') ?? minor;
}

/** Returns a function that names members, with their ids if several have the same name. */
function namesIn(members: readonly MemberFacts[]): (member: MemberFacts) => string {
  return ({ name, id }) => {
    const isUnique = name !== '' && members.filter(other => other.name === name).length === 1;
    return isUnique ? name : [name, id.toString(16)].filter(Boolean).join('/');
  };
}
