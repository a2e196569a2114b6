/** Trouble that has ended. Bundles are often collected long after it. */

import { presentItems } from '../../../base/collections';
import type { DiagnosedCluster } from '../../diagnosedCluster';
import { second } from '../../evidence';
import { certain, type Finding, type RemarkId } from '../../finding';
import type { KnownMember } from '../../knownMember';
import {
  findLastSignal,
  type MemberRun,
  type RunPeriod,
  type Signal,
  type SlowPeriod,
  signalsOf,
} from '../../memberRun';
import { type ProgramMessageId, programMessages } from '../../programMessages';

/** An election takes a few seconds. */
const minLeaderless = 10 * second;
/** The prober logs two lines every 5 s. */
const minPeerFailures = 10;

/** A single request of a second happens in every cluster. */
function isStall({ count, longest }: SlowPeriod): boolean {
  return longest >= 5 * second || (count >= 3 && longest >= 2 * second);
}

/** @param current The findings about the present, whose members are omitted. */
export function findPastTrouble(
  cluster: DiagnosedCluster,
  current: readonly Finding<string>[],
): readonly Finding<RemarkId>[] {
  const { members, pastReports } = cluster;
  const stalls = members
    .filter(member => !current.some(finding => finding.members.includes(member) || finding.id === 'expensive-reads'))
    .flatMap(member => {
      const periods = member.runs.flatMap(({ slowPeriods }) => slowPeriods).filter(isStall);
      const lines = periods
        .toSorted((a, b) => b.longest - a.longest)
        .flatMap(({ worst, worstSync }) => [worst, worstSync]);
      return periods.length > 0 ? [certain('past-stall', [member], lines, { periods })] : [];
    });
  // Beside a current fault, these lines are its beginning or its consequences.
  if (current.length > 0) {
    return stalls;
  }
  const errors = pastReports
    .filter(({ detail }) => detail !== 'unrelated' && programMessages[detail as ProgramMessageId]?.kind !== 'hint')
    .sort((a, b) => Number(b.kind === 'fatalLine') - Number(a.kind === 'fatalLine'));
  return [
    ...stalls,
    ...members.flatMap(member => member.runs.flatMap(run => findOutages(member, run))),
    ...errors.map(signal => certain('past-client-errors', [], [signal.last], { periods: [spanOf(signal)] })),
  ];
}

function spanOf({ first, last }: Signal): RunPeriod {
  return { from: first.time, to: last.time };
}

function findOutages(member: KnownMember, run: MemberRun): readonly Finding<RemarkId>[] {
  const leaderless = run.roles.flatMap(({ role, time: from }, index) => {
    const to = run.roles[index + 1]?.time ?? from;
    // Every member starts without a leader.
    return role === 'leaderless' && (index > 0 || !run.hasStart) && to - from >= minLeaderless ? [{ from, to }] : [];
  });
  const unreached = signalsOf(run, 'peerFailed').filter(({ count }) => count >= minPeerFailures);
  const alarms = signalsOf(run, 'alarm', 'overQuota');
  return presentItems([
    leaderless.length > 0 &&
      certain('past-no-leader', [member], [findLastSignal(run, 'noLeader')], { periods: leaderless }),
    ...unreached.map(signal => certain('past-peer-errors', [member], [signal.last], { periods: [spanOf(signal)] })),
    ...alarms.map(signal => certain('past-alarm', [], [signal.last], { periods: [spanOf(signal)] })),
  ]);
}
