/** Checks for the alarms that etcd itself raises. */

import type { AlarmFacts, AlarmType, HealthFacts, MemberFacts } from '../healthFacts';
import { findOutvoted, judgeMembers } from '../members/judgeMembers';
import { enoughSpace, spaceOf } from '../members/memberSpace';
import type { CheckResult, CheckStatus, Evaluation, MemberFinding } from './checkResult';
import { findingOf, hex, type MemberAnswer, reported, type SpaceCauses, withLargest } from './checkTools';
import { defineCheck } from './defineCheck';

interface AlarmMeasures {
  readonly raised: number;
}

interface AlarmNoSpaceMeasures extends AlarmMeasures, SpaceCauses {
  /** Set if every database has space again, so that only the alarm itself blocks writes. */
  readonly hasSpace?: true;
}

export const alarmNoSpace = defineCheck({
  id: 'alarmNoSpace',
  theme: 'space',
  judgesDatabaseSize: true,
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: true,
  threatensService: true,
  isLasting: true,
  evaluate: (facts): Evaluation<AlarmNoSpaceMeasures> => {
    const found = withLargest(alarm(facts, 'NOSPACE', 'critical'), facts);
    return found?.measured && found.measured.raised > 0 && facts.members.every(hasSpace)
      ? { ...found, measured: { ...found.measured, hasSpace: true } }
      : found;
  },
});

/** Returns true if a member reports that its database is below its quota, for example because that was raised. */
function hasSpace(member: MemberFacts): boolean {
  const { size, quota, quotaSource } = spaceOf(member);
  return size !== undefined && quota !== undefined && quotaSource !== 'assumed' && size < quota * enoughSpace;
}

interface AlarmCorruptMeasures extends AlarmMeasures {
  /** The revision at which all members hold identical data, although the alarm is active. */
  readonly equalAt?: string;
  /** See {@link HashKvMeasures}. */
  readonly outvoted?: readonly string[];
}

/** The alarm stays active until it is disarmed, so the members may hold identical data again. */
export const alarmCorrupt = defineCheck({
  id: 'alarmCorrupt',
  theme: 'consistency',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: true,
  threatensService: true,
  isLasting: true,
  evaluate: (facts, thresholds): Evaluation<AlarmCorruptMeasures> => {
    const found = alarm(facts, 'CORRUPT', 'critical');
    const { status, measured } = hashKv.evaluate(facts, thresholds) ?? {};
    const isEqual = status === 'ok' && measured?.compared === facts.members.length;
    if (!found.measured?.raised) {
      return found;
    }
    return {
      ...found,
      measured: { ...found.measured, ...(isEqual ? { equalAt: measured.revision } : nameOutvoted(facts)) },
    };
  },
});

/** An alarm type of a newer etcd version. */
export const alarmOther = defineCheck({
  id: 'alarmOther',
  theme: 'consistency',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: (facts): Evaluation<AlarmMeasures> => {
    const check = alarm(facts, 'unknown', 'warning');
    return check.status === 'warning' ? check : undefined;
  },
});

function alarm(facts: HealthFacts, type: AlarmType, status: CheckStatus): CheckResult<AlarmMeasures> {
  const alarms = allAlarms(facts);
  if (!alarms) {
    const { problem } = facts.alarmList;
    return { status: 'unknown', ...(problem && { problem: reported(problem) }) };
  }
  const raised = new Set(alarms.filter(each => each.type === type).map(({ memberId }) => memberId));
  const members = facts.members.filter(member => raised.has(member.id));
  const answer: MemberAnswer = { status };
  // An alarm can outlive its member. An alarm for member 0 concerns the whole cluster, so no member is named.
  const gone = [...raised].filter(memberId => memberId !== 0n && !members.some(member => member.id === memberId));
  return {
    status: raised.size > 0 ? status : 'ok',
    measured: { raised: raised.size },
    ...(raised.size > 0 && {
      members: [
        ...members.map(member => findingOf(member, answer)),
        ...gone.map(memberId => ({ memberId: hex(memberId), name: '', status })),
      ],
    }),
  };
}

/**
 * Returns the list that a quorum agreed on, or else the alarms that each member knows. Undefined if neither is
 * available.
 */
function allAlarms({ alarmList, members }: HealthFacts): readonly AlarmFacts[] | undefined {
  if (alarmList.value) {
    return alarmList.value;
  }
  return members.some(({ status }) => status.value) ? members.flatMap(({ alarms }) => alarms) : undefined;
}

interface HashKvMeasures {
  readonly revision: string;
  readonly hashes: number;
  readonly compared: number;
  /** Set if a member is below `revision` although it has applied the same writes. No hashes are compared then. */
  readonly hasGap?: true;
  /** The names of the members that differ from a majority; absent if no majority agrees. */
  readonly outvoted?: readonly string[];
}

function nameOutvoted(facts: HealthFacts): Pick<HashKvMeasures, 'outvoted'> {
  const outvoted = findOutvoted(facts).map(({ name, id }) => name || hex(id));
  return outvoted.length > 0 ? { outvoted } : {};
}

/**
 * Compares the members' hashes at one revision. Two hashes are comparable only if both members had compacted to the
 * same revision. Members whose revisions have drifted apart differ whatever their hashes are.
 */
export const hashKv = defineCheck({
  id: 'hashKv',
  theme: 'consistency',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: true,
  threatensService: true,
  isLasting: true,
  evaluate: (facts): Evaluation<HashKvMeasures> => {
    const { consistency, revisionGap, members } = facts;
    if (members.length === 1) {
      return undefined;
    }
    const states = judgeMembers(facts);
    // What only the alarm says is the finding of `alarmCorrupt`.
    const isDiverged = (member: MemberFacts) => {
      const state = states.get(member);
      return state?.kind === 'diverged' && state.by !== 'alarm';
    };
    if (revisionGap) {
      const findings = members.flatMap(member => {
        const revision = member.status.value?.header.revision;
        return revision === undefined
          ? []
          : [findingOf(member, { status: isDiverged(member) ? 'critical' : 'ok', details: [revision.toString()] })];
      });
      return {
        status: 'critical',
        measured: {
          revision: revisionGap.revision.toString(),
          hashes: 0,
          compared: findings.length,
          hasGap: true,
          ...nameOutvoted(facts),
        },
        members: findings,
      };
    }
    const { value, problem } = consistency;
    if (!value) {
      return { status: 'unknown', problem: reported(problem) };
    }
    const hashes = members.flatMap(({ hash }) => hash?.value ?? []);
    const findings = members.map((member): MemberFinding => {
      const { value: own, problem: why } = member.hash ?? {};
      if (!own) {
        return findingOf(member, { status: 'unknown', ...(why && { problem: why }) });
      }
      const comparable = hashes.filter(({ compactRevision }) => compactRevision === own.compactRevision);
      const status = gradeHashes({ isCompared: comparable.length > 1, differs: isDiverged(member) });
      return findingOf(member, { status, details: [own.hash.toString(), own.compactRevision.toString()] });
    });
    const compared = findings.filter(({ status }) => status !== 'unknown');
    const differs = findings.some(({ status }) => status === 'critical');
    return {
      status: gradeHashes({ isCompared: compared.length > 0, differs }),
      measured: {
        revision: value.revision.toString(),
        hashes: differs ? new Set(compared.map(({ details }) => details?.join())).size : Math.min(compared.length, 1),
        compared: compared.length,
        ...(differs && nameOutvoted(facts)),
      },
      members: findings,
      ...(compared.length === 0 && { problem: { code: 'notAsked', facts: { reason: 'nothingToCompare' } } }),
    };
  },
});

function gradeHashes({ isCompared, differs }: { isCompared: boolean; differs: boolean }): CheckStatus {
  if (!isCompared) {
    return 'unknown';
  }
  return differs ? 'critical' : 'ok';
}
