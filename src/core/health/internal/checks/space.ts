/** Checks how full the database is, and whether it is compacted and defragmented. */

import type { CheckLimit, CheckStatus, Evaluation } from '../../checkResult';
import { knownFact, mapFact } from '../../fact';
import { grade } from '../../gradeStatus';
import type { ClusterFacts, CompactionFacts, HealthFacts } from '../../healthFacts';
import { memberSpaceOf } from '../../memberSpace';
import type { SpaceCauses } from '../../spaceUses';
import {
  allowanceOf,
  type MemberNumber,
  missingMetric,
  reported,
  type WorstMeasure,
  withLargest,
  worstOfMembers,
  worstStatus,
} from './checkTools';
import { defineCheck } from './defineCheck';

export const quotaUse = defineCheck({
  id: 'quotaUse',
  theme: 'space',
  judgesDatabaseSize: true,
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: true,
  threatensService: false,
  isLasting: true,
  evaluate: (facts, thresholds): Evaluation<WorstMeasure & SpaceCauses> =>
    withLargest(quotaUseOf(facts, thresholds.quotaUse), facts),
});

/** The same check without what fills the database, from the facts of the members alone. */
export function quotaUseOf({ members }: ClusterFacts, limit: CheckLimit): Evaluation<WorstMeasure> {
  return worstOfMembers(limit, members, member =>
    mapFact(member.status, ({ databaseSize }) => {
      const { quota, quotaSource } = memberSpaceOf(member);
      return quota === undefined || quotaSource === 'assumed'
        ? mapFact<unknown, MemberNumber>(member.metrics, () => missingMetric('etcd_server_quota_backend_bytes'))
        : knownFact({ value: Number(databaseSize) / quota });
    }),
  );
}

export const databaseSize = defineCheck({
  id: 'databaseSize',
  theme: 'space',
  judgesDatabaseSize: true,
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: ({ members }, thresholds): Evaluation<WorstMeasure> =>
    worstOfMembers(thresholds.databaseSize, members, ({ status }) =>
      mapFact(status, ({ databaseSize: size }) => knownFact({ value: Number(size) })),
    ),
});

/** The share of the database file that a defragmentation would free; `ok` if the amount is small. */
export const reclaimableSpace = defineCheck({
  id: 'reclaimableSpace',
  theme: 'space',
  judgesDatabaseSize: true,
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: (facts, thresholds): Evaluation<WorstMeasure> => {
    // A learner refuses to be defragmented.
    const members = facts.members.filter(({ isLearner }) => !isLearner);
    const check = worstOfMembers(thresholds.reclaimableSpace, members, ({ status }) =>
      mapFact(status, ({ databaseSize: size, databaseSizeInUse: inUse }) => knownFact(share(size - inUse, size))),
    );
    if (!check) {
      return undefined;
    }
    const findings = (check.members ?? []).map((finding, index) => {
      const status = members[index]?.status.value;
      const bytes = status ? Number(status.databaseSize - status.databaseSizeInUse) : 0;
      const isNoticeable = grade(bytes, thresholds.noticeableSpace) !== 'ok';
      return finding.status === 'unknown' || isNoticeable ? finding : { ...finding, status: 'ok' as const };
    });
    const status = worstStatus(findings.map(finding => finding.status));
    return { ...check, status, members: findings, ...allowanceOf(thresholds.noticeableSpace) };
  },
});

function share(part: bigint, whole: bigint): MemberNumber {
  return { value: whole > 0n ? Math.max(0, Number(part) / Number(whole)) : 0 };
}

interface CompactionMeasures {
  /** Revisions that can still be read. */
  readonly revisions: number;
  readonly compactRevision: string;
  readonly currentRevision: string;
  /** Seconds since the oldest readable revision was written. */
  readonly oldestAge?: number;
  /** Seconds since the last compaction. */
  readonly lastCompactionAge?: number;
}

/**
 * Checks whether old revisions are compacted. Evaluates their age, if known, but only if there are enough revisions to
 * make a compaction worthwhile.
 */
export const compaction = defineCheck({
  id: 'compaction',
  theme: 'space',
  judgesDatabaseSize: true,
  area: 'operation',
  appliesTo: ['etcd', 'kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: (facts, thresholds): Evaluation<CompactionMeasures> => {
    const threshold = thresholds.compaction;
    const { value, problem } = facts.compaction;
    if (!value) {
      return { status: 'unknown', threshold, problem: reported(problem) };
    }
    const revisions = Number(value.currentRevision - value.compactRevision);
    const ages = agesOf(facts, value);
    const isMuch = grade(revisions, thresholds.keptRevisions) !== 'ok';
    return {
      status: isMuch ? statusOfAge(value, ages, threshold) : 'ok',
      measured: {
        revisions,
        compactRevision: value.compactRevision.toString(),
        currentRevision: value.currentRevision.toString(),
        ...ages,
      },
      threshold,
      ...allowanceOf(thresholds.keptRevisions),
    };
  },
});

type Ages = Pick<CompactionMeasures, 'oldestAge' | 'lastCompactionAge'>;

function agesOf({ takenAt }: HealthFacts, { oldestRevisionAt, lastCompactionAt }: CompactionFacts): Ages {
  const secondsSince = (moment: number) => Math.max(0, (takenAt - moment) / 1000);
  return {
    ...(oldestRevisionAt !== undefined && { oldestAge: secondsSince(oldestRevisionAt) }),
    ...(lastCompactionAt !== undefined && { lastCompactionAge: secondsSince(lastCompactionAt) }),
  };
}

function statusOfAge({ compactRevision }: CompactionFacts, ages: Ages, threshold: CheckLimit): CheckStatus {
  const age = ages.oldestAge ?? ages.lastCompactionAge;
  if (age !== undefined) {
    return grade(age, threshold);
  }
  return compactRevision === 0n ? 'warning' : 'unknown';
}
