/** Checks how full the database is, and whether it is compacted and defragmented. */

import { hexFromBytes, textFromBytes } from '../../base/bytes';
import { type ClusterFacts, type CompactionFacts, type HealthFacts, known } from '../healthFacts';
import type { CheckMeasures, CheckOf, CheckStatus, Limit } from '../healthReport';
import { spaceOf } from '../members/memberSpace';
import {
  allowanceOf,
  type Check,
  grade,
  type MemberNumber,
  mapFact,
  missingMetric,
  reported,
  withLargest,
  worstOfMembers,
  worstStatus,
} from './checkTools';

export const quotaUse: Check<'quotaUse'> = (facts, thresholds) =>
  withLargest(quotaUseOf(facts, thresholds.quotaUse), facts);

/** The same check without what fills the database, from the facts of the members alone. */
export function quotaUseOf({ members }: ClusterFacts, limit: Limit): CheckOf<'quotaUse'> | undefined {
  return worstOfMembers('quotaUse', 'space', limit, members, member =>
    mapFact(member.status, ({ databaseSize }) => {
      const { quota, quotaSource } = spaceOf(member);
      return quota === undefined || quotaSource === 'assumed'
        ? mapFact<unknown, MemberNumber>(member.metrics, () => missingMetric('etcd_server_quota_backend_bytes'))
        : known({ value: Number(databaseSize) / quota });
    }),
  );
}

export const databaseSize: Check<'databaseSize'> = ({ members }, thresholds) =>
  worstOfMembers('databaseSize', 'space', thresholds.databaseSize, members, ({ status }) =>
    mapFact(status, ({ databaseSize: size }) => known({ value: Number(size) })),
  );

/** The space that a defragmentation would free; `ok` if it is small. */
export const reclaimableSpace: Check<'reclaimableSpace'> = (facts, thresholds) => {
  // A learner refuses to be defragmented.
  const members = facts.members.filter(({ isLearner }) => !isLearner);
  const check = worstOfMembers('reclaimableSpace', 'space', thresholds.reclaimableSpace, members, ({ status }) =>
    mapFact(status, ({ databaseSize: size, databaseSizeInUse: inUse }) => known(share(size - inUse, size))),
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
};

function share(part: bigint, whole: bigint): MemberNumber {
  return { value: whole > 0n ? Math.max(0, Number(part) / Number(whole)) : 0 };
}

/**
 * Checks whether old revisions are compacted. Evaluates their age, if known, but only if there are enough revisions to make
 * a compaction worthwhile.
 */
export const compaction: Check<'compaction'> = (facts, thresholds) => {
  const threshold = thresholds.compaction;
  const { value, problem } = facts.compaction;
  if (!value) {
    return { id: 'compaction', theme: 'space', status: 'unknown', threshold, problem: reported(problem) };
  }
  const revisions = Number(value.currentRevision - value.compactRevision);
  const ages = agesOf(facts, value);
  const isMuch = grade(revisions, thresholds.keptRevisions) !== 'ok';
  return {
    id: 'compaction',
    theme: 'space',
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
};

type Ages = Pick<CheckMeasures['compaction'], 'oldestAge' | 'lastCompactionAge'>;

function agesOf({ takenAt }: HealthFacts, { oldestRevisionAt, lastCompactionAt }: CompactionFacts): Ages {
  const secondsSince = (moment: number) => Math.max(0, (takenAt - moment) / 1000);
  return {
    ...(oldestRevisionAt !== undefined && { oldestAge: secondsSince(oldestRevisionAt) }),
    ...(lastCompactionAt !== undefined && { lastCompactionAge: secondsSince(lastCompactionAt) }),
  };
}

function statusOfAge({ compactRevision }: CompactionFacts, ages: Ages, threshold: Limit): CheckStatus {
  const age = ages.oldestAge ?? ages.lastCompactionAge;
  if (age !== undefined) {
    return grade(age, threshold);
  }
  return compactRevision === 0n ? 'warning' : 'unknown';
}

/** Checks for values, anywhere in the keyspace, that are close to the largest request that etcd accepts. */
export const largeObjects: Check<'largeObjects'> = ({ valueSizes }, thresholds) => {
  if (!valueSizes) {
    return undefined;
  }
  const threshold = thresholds.largeObjects;
  const { value, problem } = valueSizes;
  if (!value) {
    return { id: 'largeObjects', theme: 'space', status: 'unknown', threshold, problem: reported(problem) };
  }
  const { count, examined: sampled, largest: objects } = value;
  const largest = objects[0]?.size ?? 0;
  return {
    id: 'largeObjects',
    theme: 'space',
    status: sampled === 0 && count > 0 ? 'unknown' : grade(largest, threshold),
    measured: {
      count,
      sampled,
      largest,
      objects: objects
        .filter(({ size }) => grade(size, threshold) !== 'ok')
        .map(({ key, ...object }) => ({ ...object, key: keyTextOf(key) })),
    },
    threshold,
  };
};

const maxCharacters = 500;

/** Returns a key for the report: as text, or as `0x` and hexadecimal digits if it is not valid text. Long keys are truncated. */
function keyTextOf(key: Uint8Array): string {
  return (textFromBytes(key) ?? `0x${hexFromBytes(key)}`).slice(0, maxCharacters);
}
