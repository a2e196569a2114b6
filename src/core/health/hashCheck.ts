/** The check that compares the hashes of the members. */

import type { CheckStatus, Evaluation, MemberFinding } from './checkResult';
import type { HealthFacts, MemberFacts } from './healthFacts';
import { findingOf, hex, reported } from './internal/checks/checkTools';
import { defineCheck } from './internal/checks/defineCheck';
import { findOutvoted, judgeMembers } from './judgeMembers';

interface HashKvMeasures {
  readonly revision: string;
  readonly hashes: number;
  readonly compared: number;
  /** Set if a member is below `revision` although it has applied the same writes. No hashes are compared then. */
  readonly hasGap?: true;
  /** The names of the members that differ from a majority; absent if no majority agrees. */
  readonly outvoted?: readonly string[];
}

export function nameOutvoted(facts: HealthFacts): Pick<HashKvMeasures, 'outvoted'> {
  const outvoted = findOutvoted(facts).map(({ name, id }) => name || hex(id));
  return outvoted.length > 0 ? { outvoted } : {};
}

/**
 * Compares the members' hashes at one revision. Two hashes are comparable only if both members had compacted to the
 * same revision. Members whose revisions have drifted apart differ whatever their hashes are.
 */
export const hashCheck = defineCheck({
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
