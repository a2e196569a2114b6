/** Checks for the alarms that etcd itself raises. */

import type { CheckResult, CheckStatus, Evaluation } from '../../checkResult';
import { hashCheck, nameOutvoted } from '../../hashCheck';
import type { AlarmFacts, AlarmType, HealthFacts, MemberFacts } from '../../healthFacts';
import { enoughSpace, memberSpaceOf } from '../../memberSpace';
import type { SpaceCauses } from '../../spaceUses';
import { findingOf, hex, type MemberAnswer, reported, withLargest } from './checkTools';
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
  const { size, quota, quotaSource } = memberSpaceOf(member);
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
    const { status, measured } = hashCheck.evaluate(facts, thresholds) ?? {};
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
