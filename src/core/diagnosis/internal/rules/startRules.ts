/** Causes that keep one member from starting, or that end it. */

import { presentItems } from '../../../base/collections';
import { currentRun, type DiagnosedCluster, isOnlyVoter } from '../../diagnosedCluster';
import { type Evidence, evidenceWithoutLine, minute } from '../../evidence';
import { type CauseId, certain, type Finding, isExplained, likely, type Rule } from '../../finding';
import { findMemberVersion, findProofOfRemoval, findUnusedDatabases, refusedFlagsOf } from '../../findingDetails';
import { type KnownMember, knownMemberId, memberFlag, ownPeerUrl } from '../../knownMember';
import type { DirectoryProblem } from '../../memberDirectory';
import {
  findExitLine,
  findLastSignal,
  lastAbout,
  listUnresolvedFaults,
  type MemberRun,
  type Signal,
} from '../../memberRun';
import { findDefect } from './releaseRules';

/** What a line names, for each cause that needs it. */
const subjects: Partial<Record<CauseId, RegExp>> = {
  'unknown-flag': /not defined: -+([\w-]{1,80})/,
  'env-shadows-flag': /(ETCD_\w{1,80})/,
  'port-in-use': /listen tcp (\S{1,300}): bind/,
  'listen-name-unknown': /lookup ([\w.-]{1,253})/,
  'address-changed': /listen tcp (\S{1,300}):\d+: bind/,
  'data-of-newer-release': /(?:cluster version: |version ")(\d+\.\d+)/,
  'settings-unreadable': /open (\/[\w./-]{1,200}):/,
  'invalid-flags': /(initial-cluster|local name)/,
  'cert-unreadable': /(\/[\w./-]{1,200}\.(?:crt|key|pem))/,
};

export const ownFault: Rule = (cluster, earlier) =>
  cluster.members.flatMap((member): readonly Finding[] => {
    const run = currentRun(member);
    const faults = listUnresolvedFaults(run);
    const fault = faults.find(({ reason }) => reason !== 'unknown-error') ?? faults[0];
    const id = fault?.reason as CauseId | 'join-failed' | undefined;
    // A member that was restored alone has lost its log on purpose.
    if (
      !fault ||
      !id ||
      id === 'join-failed' ||
      (isExplained(earlier, member) && ['raft-log-lost', 'unknown-error'].includes(id))
    ) {
      return [];
    }
    const isNamedInFiles =
      id === 'invalid-flags' && earlier.some(each => each.id === id && each.members.includes(member));
    if (isNamedInFiles || isEndedByClone(earlier, member, fault)) {
      return [];
    }
    // The kubelet keeps the log of the former Pod for a while. If no new one has started, that is the fault.
    const isBlocked = cluster.reports.some(
      ({ detail, last }) =>
        ['noImage', 'noContainer'].includes(detail) && last.file === `${member.node?.folder}kubelet`,
    );
    if (isBlocked) {
      return [];
    }
    if (id === 'member-removed') {
      return isRetired(cluster, member) ? [] : [removal(cluster, member, fault)];
    }
    const line = fault.detail === 'fatal' ? fault.last : fault.first;
    // Only a member without data compares its --initial-cluster with the list.
    const hasRunBefore = member.listed?.clientUrl && member.listed.peerUrl === ownPeerUrl(member);
    if (id === 'member-list-differs' && hasRunBefore) {
      return [certain('already-bootstrapped', [member], [line, ...findUnusedDatabases(member)])];
    }
    const support = supportOf(member, id);
    const version = findMemberVersion(member);
    const defect = findDefect(version, line);
    if (defect && version && id === 'unknown-error') {
      return [likely('known-defect', [member], [line, findLastSignal(run, 'starting')], { defect })];
    }
    const isGuess =
      (id === 'data-dir-locked' && fault.detail === '') ||
      (line.text.includes('error listing data dir') && support.length === 0);
    return [
      (isGuess ? likely : certain)(id, [member], [line, ...support], {
        subject: subjects[id]?.exec(line.text)?.[1],
        defect,
      }),
    ];
  });

/**
 * A clone confirms entries in the name of the member whose ID it has. The leader then expects that member to have them,
 * and the member ends with the same panic as one that has lost its log, although its files are intact.
 */
function isEndedByClone(earlier: readonly Finding[], member: KnownMember, fault: Signal): boolean {
  const hasClone = earlier.some(({ id, subject }) => id === 'data-of-other-member' && subject === member.name);
  const hasData = member.position?.revision !== undefined;
  return hasClone && hasData && fault.last.text.includes('tocommit(');
}

/** Returns true if a member was removed while it ran and has stayed down, which is how a cluster is made smaller. */
export function isRetired({ members }: DiagnosedCluster, member: KnownMember): boolean {
  const run = currentRun(member);
  const hasWitness = members.some(other => other !== member && other.runs.length > 0);
  return (
    hasWitness &&
    findLastSignal(run, 'ready') !== undefined &&
    listUnresolvedFaults(run).some(({ reason }) => reason === 'member-removed')
  );
}

function removal({ members }: DiagnosedCluster, member: KnownMember, { first }: Signal): Finding {
  // A restart replays the removal, so the earliest line has its time.
  const lines = members
    .flatMap(({ runs }) => runs)
    .flatMap(run => lastAbout(run, knownMemberId(member) ?? '', 'removed') ?? []);
  const [removed] = lines.sort((a, b) => a.time - b.time);
  return certain('member-removed', [member], [first, removed], { time: removed?.time });
}

/** Returns the lines of other files that confirm a cause. */
function supportOf(member: KnownMember, id: CauseId): readonly Evidence[] {
  const found = {
    'data-dir-permission': foreignFiles,
    'disk-full': fullDisks,
    'already-bootstrapped': findUnusedDatabases,
    'raft-log-lost': findUnusedDatabases,
    'env-shadows-flag': shadowed,
    'unknown-flag': unknownFlags,
  };
  return id in found ? found[id as keyof typeof found](member).slice(0, 3) : [];
}

function foreignFiles({ files }: KnownMember): readonly Evidence[] {
  const user = files.find(({ settings }) => settings?.user)?.settings?.user ?? 'root';
  return user === 'root'
    ? []
    : files
        .flatMap(({ output }) => output?.files ?? [])
        .filter(({ owner }) => owner !== user && !/^\d+$/.test(owner))
        .map(({ evidence }) => evidence);
}

function fullDisks(member: KnownMember): readonly Evidence[] {
  const directory = `${memberFlag(member, 'data-dir') ?? '/var/lib/etcd'}/`;
  const disks = member.files
    .flatMap(({ output }) => output?.disks ?? [])
    .filter(({ mountPoint }) => directory.startsWith(mountPoint.replace(/\/?$/, '/')));
  const longest = Math.max(...disks.map(({ mountPoint }) => mountPoint.length));
  return disks
    .filter(({ isFull, mountPoint }) => isFull && mountPoint.length === longest)
    .map(({ evidence }) => evidence);
}

function shadowed({ files }: KnownMember): readonly Evidence[] {
  const all = files.flatMap(({ settings }) => settings?.settings ?? []);
  const isIn = (form: string, name: string) => all.some(each => each.form === form && each.name === name);
  return all.filter(({ name }) => isIn('flag', name) && isIn('variable', name)).map(({ evidence }) => evidence);
}

function unknownFlags(member: KnownMember): readonly Evidence[] {
  return refusedFlagsOf(member).flatMap(({ setting }) => setting?.evidence ?? []);
}

/** What the files of a member show, if its log does not contradict them. */
export const faultInFiles: Rule = ({ members, runStates, settings }, earlier) =>
  members.flatMap(member => {
    // A paste is not judged exactly, but its flags can still be wrong.
    const isJudged = !member.node && settings.get(member)?.every(({ files }) => files.length > 0);
    const ofFlags = isJudged ? [] : (['unknown-flag', 'env-shadows-flag'] as const);
    const ids =
      member.runs.length === 0 ? ([...ofFlags, 'data-dir-permission', 'disk-full'] as const) : (['disk-full'] as const);
    const isUnexplained = !isExplained(earlier, member) && runStates.get(member) !== 'serving';
    return ids
      .filter(id => isUnexplained && supportOf(member, id).length > 0)
      .map(id => likely(id, [member], supportOf(member, id)));
  });

const directoryCauses: Readonly<Record<DirectoryProblem, CauseId>> = {
  databaseDamaged: 'db-damaged',
  databaseBehind: 'db-not-recoverable',
  logDamaged: 'wal-damaged',
  snapMissing: 'wal-damaged',
  removed: 'member-removed',
  logMissing: 'raft-log-lost',
  logEndsEarly: 'raft-log-lost',
};

export const damagedDirectory: Rule = ({ members, files, runStates }, earlier) =>
  members.flatMap(member =>
    member.files.flatMap(({ name, directory }) => {
      const witness = directory && findProofOfRemoval(files, directory);
      const problem = directory?.problem ?? (witness && 'removed');
      const file = problem === 'removed' ? (witness?.name ?? name) : name;
      // A start that fails leaves an empty database without a log.
      const isEmpty =
        problem === 'logMissing' && (typeof directory?.database !== 'object' || directory.database.status.keys === 0);
      // A member that was replaced keeps its old files beside the new ones.
      const isOldCopy =
        (problem === 'removed' &&
          runStates.get(member) === 'serving' &&
          knownMemberId(member) !== directory?.log?.memberId.toString(16)) ||
        member.files.some(({ directory: other }) => other && !other.problem && !findProofOfRemoval(files, other));
      const isElsewhere = problem === 'logMissing' && memberFlag(member, 'wal-dir') !== undefined;
      // The directory alone does not show whether the member has that flag.
      const finding = problem === 'logMissing' ? likely : certain;
      return problem === undefined || isEmpty || isElsewhere || isOldCopy || isExplained(earlier, member)
        ? []
        : [finding(directoryCauses[problem], [member], [evidenceWithoutLine(file)])];
    }),
  );

/** A process that lives longer is not in a loop. The kubelet waits up to 5 min between two starts. */
const maxShortRun = 15 * minute;

/** Returns the last runs of a member that have ended in the same way, if that still continues. */
function loopOf(
  { runs: all, node }: KnownMember,
  hasEnded: (run: MemberRun, isLast: boolean) => boolean,
): readonly MemberRun[] {
  // A repair stops a member too, and what has ended with the former data is over.
  const runs = all.filter(({ to }) => to === 0 || to >= (node?.replacedAt ?? 0));
  const last = runs.at(-1);
  const ended = last && !hasEnded(last, true) ? runs.slice(0, -1) : runs;
  const start = ended.findLastIndex(
    run => !hasEnded(run, run === last) || (run.hasStart && run.to - run.from > maxShortRun),
  );
  const loop = ended.slice(start + 1);
  const longest = Math.max(...loop.map(({ from, to }) => to - from));
  return last && !loop.includes(last) && (loop.length < 3 || last.to - last.from > 2 * longest || findExitLine(last))
    ? []
    : loop;
}

export const stoppedFromOutside: Rule = (cluster, earlier) =>
  cluster.members.flatMap((member): readonly Finding[] => {
    const last = member.runs.at(-1);
    // A probe ends a member that has no leader.
    if (isExplained(earlier, member) || (isExplained(earlier) && !findLastSignal(last, 'ready'))) {
      return [];
    }
    const memory = member.files.find(({ settings }) => settings?.outOfMemory)?.settings?.outOfMemory;
    const kills = loopOf(
      member,
      (run, isLast) => findLastSignal(run, 'killed') !== undefined || (!isLast && run.hasStart && !findExitLine(run)),
    );
    const lines = presentItems([...kills.flatMap(run => findLastSignal(run, 'killed') ?? []).slice(-3), memory]);
    if (kills.length > 0 || (memory && cluster.runStates.get(member) !== 'serving')) {
      const starts = kills.slice(-3).map(run => findLastSignal(run, 'ready', 'starting'));
      const details = memory && { subject: 'memory' };
      return [lines.length > 0 ? certain('killed', [member], lines, details) : likely('killed', [member], starts)];
    }
    const stops = loopOf(member, run => findLastSignal(run, 'stopSignal') !== undefined).map(run =>
      findLastSignal(run, 'stopSignal'),
    );
    const areOthersUp =
      isOnlyVoter(cluster, member) === false &&
      cluster.members.some(other => other !== member && other.runs.length > 0 && !findExitLine(currentRun(other)));
    if (stops.length > (areOthersUp ? 1 : 0) || (!areOthersUp && findLastSignal(last, 'stopSignal'))) {
      return [
        certain(
          'stopped-by-signal',
          [member],
          stops.length > 0 ? stops.slice(-3) : [findLastSignal(last, 'stopSignal')],
          {
            subject: stops.length > 1 ? 'again' : undefined,
            time: findLastSignal(last, 'stopSignal')?.time,
          },
        ),
      ];
    }
    return [];
  });
