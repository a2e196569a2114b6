/** Checks for the alarms that etcd itself raises. */
import type { AlarmFacts, AlarmType, HealthFacts, MemberFacts } from '../healthFacts';
import type { CheckOf, CheckStatus, MemberFinding } from '../healthReport';
import { enoughSpace, spaceOf } from '../members/memberSpace';
import { type Check, findingOf, hex, type MemberAnswer, reported, withLargest } from './checkTools';
export const alarmNoSpace: Check<'alarmNoSpace'> = facts => {
  const found = withLargest(alarm('alarmNoSpace', 'space', facts, 'NOSPACE', 'critical'), facts);
  return found?.measured && found.measured.raised > 0 && facts.members.every(hasSpace)
    ? { ...found, measured: { ...found.measured, hasSpace: true } }
    : found;
};

/** Returns true if a member reports that its database is below its quota, for example because that was raised. */
function hasSpace(member: MemberFacts): boolean {
  const { size, quota, quotaSource } = spaceOf(member);
  return size !== undefined && quota !== undefined && quotaSource !== 'assumed' && size < quota * enoughSpace;
}

/** The alarm stays active until it is disarmed, so the members may hold identical data again. */
export const alarmCorrupt: Check<'alarmCorrupt'> = (facts, thresholds) => {
  const found = alarm('alarmCorrupt', 'consistency', facts, 'CORRUPT', 'critical');
  const { status, measured } = hashKv(facts, thresholds) ?? {};
  const isEqual = status === 'ok' && measured?.compared === facts.members.length;
  return found.measured && found.measured.raised > 0 && isEqual
    ? { ...found, measured: { ...found.measured, equalAt: measured.revision } }
    : found;
};

/** An alarm type of a newer etcd version. */
export const alarmOther: Check<'alarmOther'> = facts => {
  const check = alarm('alarmOther', 'consistency', facts, 'unknown', 'warning');
  return check.status === 'warning' ? check : undefined;
};

function alarm<Id extends 'alarmNoSpace' | 'alarmCorrupt' | 'alarmOther'>(
  id: Id,
  theme: 'space' | 'consistency',
  facts: HealthFacts,
  type: AlarmType,
  status: CheckStatus,
): CheckOf<Id> {
  const alarms = allAlarms(facts);
  if (!alarms) {
    const { problem } = facts.alarmList;
    return { id, theme, status: 'unknown', ...(problem && { problem: reported(problem) }) } as CheckOf<Id>;
  }
  const raised = new Set(alarms.filter(each => each.type === type).map(({ memberId }) => memberId));
  const members = facts.members.filter(member => raised.has(member.id));
  const answer: MemberAnswer = { status };
  // An alarm can outlive its member. An alarm for member 0 concerns the whole cluster, so no member is named.
  const gone = [...raised].filter(memberId => memberId !== 0n && !members.some(member => member.id === memberId));
  return {
    id,
    theme,
    status: raised.size > 0 ? status : 'ok',
    measured: { raised: raised.size },
    ...(raised.size > 0 && {
      members: [
        ...members.map(member => findingOf(member, answer)),
        ...gone.map(memberId => ({ memberId: hex(memberId), name: '', status })),
      ],
    }),
  } as CheckOf<Id>;
}

/** Returns the list that a quorum agreed on, or else the alarms that each member knows. Undefined if neither is available. */
function allAlarms({ alarmList, members }: HealthFacts): readonly AlarmFacts[] | undefined {
  if (alarmList.value) {
    return alarmList.value;
  }
  return members.some(({ status }) => status.value) ? members.flatMap(({ alarms }) => alarms) : undefined;
}

/**
 * Compares the members' hashes at one revision. Two hashes are comparable only if both members had compacted to the same
 * revision. Members whose revisions have drifted apart differ whatever their hashes are.
 */
export const hashKv: Check<'hashKv'> = ({ consistency, revisionGap, members }) => {
  if (members.length === 1) {
    return undefined;
  }
  if (revisionGap) {
    // Which side is right is not known: a member can also have applied writes twice.
    const findings = members.flatMap(member => {
      const revision = member.status.value?.header.revision;
      return revision === undefined ? [] : [findingOf(member, { status: 'critical', details: [revision.toString()] })];
    });
    return {
      id: 'hashKv',
      theme: 'consistency',
      status: 'critical',
      measured: { revision: revisionGap.revision.toString(), hashes: 0, compared: findings.length, hasGap: true },
      members: findings,
    };
  }
  const { value, problem } = consistency;
  if (!value) {
    return { id: 'hashKv', theme: 'consistency', status: 'unknown', problem: reported(problem) };
  }
  const hashes = members.flatMap(({ hash }) => hash?.value ?? []);
  const findings = members.map((member): MemberFinding => {
    const { value: own, problem: why } = member.hash ?? {};
    if (!own) {
      return findingOf(member, { status: 'unknown', ...(why && { problem: why }) });
    }
    const comparable = hashes.filter(({ compactRevision }) => compactRevision === own.compactRevision);
    const isEqual = comparable.every(({ hash }) => hash === own.hash);
    const status = gradeHashes({ isCompared: comparable.length > 1, differs: !isEqual });
    return findingOf(member, { status, details: [own.hash.toString(), own.compactRevision.toString()] });
  });
  const compared = findings.filter(({ status }) => status !== 'unknown').length;
  const differs = findings.some(({ status }) => status === 'critical');
  return {
    id: 'hashKv',
    theme: 'consistency',
    status: gradeHashes({ isCompared: compared > 0, differs }),
    measured: {
      revision: value.revision.toString(),
      hashes: new Set(hashes.map(({ hash, compactRevision }) => `${compactRevision} ${hash}`)).size,
      compared,
    },
    members: findings,
    ...(compared === 0 && { problem: { code: 'notAsked', facts: { reason: 'nothingToCompare' } } }),
  };
};

function gradeHashes({ isCompared, differs }: { isCompared: boolean; differs: boolean }): CheckStatus {
  if (!isCompared) {
    return 'unknown';
  }
  return differs ? 'critical' : 'ok';
}
