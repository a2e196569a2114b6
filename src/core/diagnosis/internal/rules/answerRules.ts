/** Causes in what the members answer now, and in their silence. */

import { defaultQuota } from '../../../health/memberSpace';
import { currentRun } from '../../diagnosedCluster';
import { type Evidence, hour } from '../../evidence';
import { certain, isExplained, likely, type Rule } from '../../finding';
import { findUnusedDatabases } from '../../findingDetails';
import { type KnownMember, memberFlag, restoreOf } from '../../knownMember';
import { isEmptyMember, type LiveAnswer } from '../../liveAnswer';
import { findExitLine, findLastSignal } from '../../memberRun';
import { isSplitOff } from '../../membership';
import { maxShareWithRoom } from './loadRules';

/** A member that has founded a cluster, although there was data before. */
export const startedEmpty: Rule = ({ members, main }, earlier) =>
  members.flatMap(member => {
    const { answer, node } = member;
    // A member that joins is empty until the leader has sent it the data.
    const isJoining = answer?.members.length !== 1 && main && !isEmptyMember(main);
    if (!answer?.hasLeader || isJoining || (node?.unmountedVolume && isExplained(earlier, member))) {
      return [];
    }
    if (isOutsider(main, member) && isEmptyMember(answer)) {
      return [certain('started-empty', [member], [answer.evidence, main?.evidence], { subject: 'others' })];
    }
    const older = findOlderData(member);
    const founding = findFounding(member);
    const isNew = isEmptyMember(answer) || (founding && node && node.probedAt - founding.time < 24 * hour);
    if (isNew && older.length > 0) {
      return [
        (isEmptyMember(answer) ? certain : likely)('started-empty', [member], [answer.evidence, ...older, founding]),
      ];
    }
    return answer.lacksKubernetes ? [likely('started-empty', [member], [answer.evidence, founding])] : [];
  });

/** Returns the databases that a member does not use, and the last line of an earlier process that had data. */
function findOlderData(member: KnownMember): readonly Evidence[] {
  const served = member.runs.slice(0, -1).flatMap(run => findLastSignal(run, 'ready') ?? []);
  return [...findUnusedDatabases(member), ...(findFounding(member) ? served.slice(-1) : [])];
}

/** With data, etcd logs "restarting". Among peers, a member that has lost its data fails or is sent theirs. */
function findFounding(member: KnownMember): Evidence | undefined {
  const run = currentRun(member);
  const identity = findLastSignal(run, 'identity');
  return /\bstarting/.test(identity?.text ?? '') && run?.voters?.length === 1 ? identity : undefined;
}

/** The same for a member that was not asked. */
export const startedEmptyByLog: Rule = ({ members }, earlier) =>
  members.flatMap(member => {
    const founding = findFounding(member);
    const older = findOlderData(member);
    return founding &&
      older.length > 0 &&
      !member.answer &&
      !findExitLine(currentRun(member)) &&
      !isExplained(earlier, member)
      ? [likely('started-empty', [member], [founding, ...older])]
      : [];
  });

/** Returns true for a member that the cluster lists, but that answers for a different one. */
function isOutsider(main: LiveAnswer | undefined, { answer, listed }: KnownMember): boolean {
  return (
    answer !== undefined && listed !== undefined && main?.members.includes(listed) === true && isSplitOff(answer, main)
  );
}

export const answersForOtherCluster: Rule = ({ members, main }, earlier) =>
  members
    .filter(member => isOutsider(main, member) && !isExplained(earlier, member))
    .map(member => {
      const restore = restoreOf(member);
      return certain(
        restore ? 'restored-alone' : 'cluster-id-mismatch',
        [member],
        [member.answer?.evidence, main?.evidence, restore],
      );
    });

/** Members whose machines answer neither ssh nor the other members. */
export const silentMachines: Rule = ({ voters = [], runStates, quorum, main }) => {
  const silent = voters.filter(member => member.silence && runStates.get(member) === 'down');
  const lines = [...silent.map(({ silence }) => silence), main?.evidence];
  if (silent.length === 0) {
    return [];
  }
  const isMajority = quorum === 'lost' && silent.length >= voters.length / 2;
  return [certain(isMajority ? 'quorum-lost' : 'host-unreachable', silent, lines)];
};

/** A member gets its name in the list when it first starts. If its node or its log is given, they have the reason. */
export const neverStarted: Rule = ({ members, main }) =>
  members
    .filter(({ listed }) => listed?.name === '' && main?.members.includes(listed))
    .filter(({ node, answer, runs }) => !node && !answer && runs.length === 0)
    .map(member =>
      certain(
        member.listed?.isLearner ? 'learner-not-started' : 'added-member-not-started',
        [member],
        [main?.evidence],
      ),
    );

export const answeredSpaceAlarm: Rule = ({ members }) => {
  const full = members.flatMap(({ answer }) => (answer?.alarms.includes('NOSPACE') ? answer.evidence : []));
  const hasRoom = (member: KnownMember) => {
    // k0s writes the flags of etcd to no file.
    const flag = memberFlag(member, 'quota-backend-bytes') ?? member.node?.processFlags?.get('quota-backend-bytes');
    const configured = Number(flag) || (member.node && defaultQuota);
    const quota = member.answer?.quotaBytes ?? configured;
    return member.answer && quota && member.answer.databaseBytes / quota < maxShareWithRoom;
  };
  const isCured = members.filter(({ answer, listed }) => answer ?? listed).every(hasRoom);
  return full.length > 0 ? [certain(isCured ? 'alarm-not-disarmed' : 'quota-exceeded', [], full)] : [];
};
