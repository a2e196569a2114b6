/**
 * Checks of the Kubernetes objects in the store; omitted if there are none. Sizes are estimates from samples and are
 * labeled as such.
 */

import { sumOf } from '../../../base/collections';
import type { UnavailableApi } from '../../apiServices';
import type { CheckLimit, CheckStatus, Evaluation } from '../../checkResult';
import type { Fact } from '../../fact';
import { grade, isProblemStatus } from '../../gradeStatus';
import type { BlockedObjects, HealthFacts, KubernetesFacts, ObjectProblems } from '../../healthFacts';
import { spaceUses } from '../../spaceUses';
import type { HealthThresholds } from '../../thresholds';
import type { WebhookFacts } from '../kubernetes/deadWebhooks';
import { allowanceOf, findingOf, reported } from './checkTools';
import { type Check, defineCheck } from './defineCheck';
import { defineKeyCheck, type KeyResult, type KeyRule, passedIfSeen } from './defineKeyCheck';

type SecretsEncryptionMeasures = Omit<KubernetesFacts['secrets'], 'revision'> &
  Pick<KubernetesFacts, 'hasEncrypted' | 'hasOtherRegistries'>;

export const secretsEncryption = defineKeyCheck({
  id: 'secretsEncryption',
  theme: 'security',
  area: 'security',
  isAboutExposure: true,
  appliesTo: ['etcd', 'kine'],
  // If they were in plaintext, the report would begin with that.
  provesHealth: true,
  threatensService: false,
  isLasting: true,
  endsFinding: () => false,
  evaluate: ({ kubernetes, mayHaveKubernetes, isLight }): KeyResult<SecretsEncryptionMeasures> | undefined => {
    // This is no warning, unlike Secrets that were left unread: most such stores have no Kubernetes at all.
    if (mayHaveKubernetes && !isLight) {
      const measured = { count: 0, sampled: 0, plaintext: 0, hasEncrypted: false, hasOtherRegistries: true } as const;
      return { status: 'unknown', measured };
    }
    return check(kubernetes, ({ secrets: { count, sampled, plaintext }, hasEncrypted, hasOtherRegistries }) => ({
      ...passedIfSeen(plaintext > 0 ? 'critical' : 'ok', sampled >= count && !hasOtherRegistries),
      measured: { count, sampled, plaintext, hasEncrypted, ...(hasOtherRegistries && { hasOtherRegistries }) },
    }));
  },
});

interface EventsShareMeasures {
  /** Absent if the size of the data is unknown. Then `estimatedBytes` is the least that it can be. */
  readonly share?: number;
  readonly count: number;
  readonly estimatedBytes: number;
}

/**
 * Events are created and deleted by the thousand, which fills the history. Many clusters keep them in a separate etcd.
 */
export const eventsShare = defineKeyCheck({
  id: 'eventsShare',
  theme: 'kubernetes',
  area: 'operation',
  appliesTo: ['etcd', 'kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  endsFinding: hasShare,
  evaluate: (facts, thresholds): KeyResult<EventsShareMeasures> | undefined =>
    checkShare(facts, thresholds, thresholds.eventsShare, ({ resources }) => {
      const events = resources.filter(({ resource }) => resource === 'events' || resource === 'events.events.k8s.io');
      const estimatedBytes = sumOf(events, each => each.estimatedBytes);
      return {
        ...shareOf(estimatedBytes, facts),
        count: events.reduce((sum, { count }) => sum + count, 0),
        estimatedBytes,
      };
    }),
});

interface LargestResourceMeasures {
  readonly resource: string;
  readonly count: number;
  readonly estimatedBytes: number;
  /** As for {@link EventsShareMeasures}. */
  readonly share?: number;
}

/** Of all keys, including those outside Kubernetes. */
export const largestResource = defineKeyCheck({
  id: 'largestResource',
  theme: 'kubernetes',
  area: 'operation',
  appliesTo: ['etcd', 'kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  endsFinding: hasShare,
  evaluate: (facts, thresholds): KeyResult<LargestResourceMeasures> | undefined =>
    checkShare(facts, thresholds, thresholds.largestResource, () => {
      const [first] = spaceUses(facts);
      const { name: resource = '', count = 0, estimatedBytes = 0 } = first ?? {};
      return { resource, count, estimatedBytes, ...shareOf(estimatedBytes, facts) };
    }),
});

interface MemberNodesMeasures {
  /** The number of members without a Node object. */
  readonly missing: number;
}

/** A member stays in the cluster when its node is deleted, and counts towards the quorum. */
export const memberNodes = defineCheck({
  id: 'memberNodes',
  theme: 'kubernetes',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: ({ membersWithoutNode, members }): Evaluation<MemberNodesMeasures> => {
    if (!membersWithoutNode) {
      return undefined;
    }
    const missing = members.filter(({ id }) => membersWithoutNode.includes(id));
    return {
      status: missing.length > 0 ? 'warning' : 'ok',
      measured: { missing: missing.length },
      members: missing.map(member => findingOf(member, { status: 'warning' })),
    };
  },
});

interface ApiServicesMeasures {
  readonly unavailable: readonly UnavailableApi[];
}

export const apiServices = defineKeyCheck({
  id: 'apiServices',
  theme: 'kubernetes',
  area: 'operation',
  appliesTo: ['etcd', 'kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  endsFinding: () => false,
  evaluate: ({ unavailableApis }): KeyResult<ApiServicesMeasures> | undefined =>
    check(unavailableApis, ({ unavailable, isWhole }) => {
      const found = passedIfSeen(unavailable.length > 0 ? 'warning' : 'ok', isWhole);
      return found.status === 'ok' ? undefined : { ...found, measured: { unavailable } };
    }),
});

export const webhooks = defineKeyCheck({
  id: 'webhooks',
  theme: 'kubernetes',
  area: 'operation',
  appliesTo: ['etcd', 'kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  // Webhooks that only the API server can try are unknown for good, although the others were checked.
  endsFinding: ({ isWhole }: WebhookFacts) => isWhole,
  evaluate: ({ webhooks: fact }): KeyResult<WebhookFacts> | undefined =>
    check(fact, measured => {
      const { dead, byUrl, isWhole } = measured;
      if (dead.length + byUrl.length === 0 && isWhole) {
        return undefined;
      }
      return { ...passedIfSeen(dead.length > 0 ? 'warning' : 'unknown', isWhole), measured };
    }),
});

interface ObjectMeasures {
  readonly count: number;
  readonly objects: readonly BlockedObjects[];
  readonly isWhole: boolean;
  readonly isSample?: true;
}

export const undecodableObjects = defineObjectCheck('undecodableObjects', checkObjects('undecodable', 'critical'));

export const stuckDeletions = defineObjectCheck('stuckDeletions', checkObjects('stuck', 'warning'));

export const undecryptableObjects = defineObjectCheck(
  'undecryptableObjects',
  onlyIfFound(checkObjects('undecryptable', 'critical')),
);

export const sharedAddresses = defineObjectCheck(
  'sharedAddresses',
  onlyIfFound(checkObjects('sharedAddresses', 'warning')),
);

export const missingNamespaces = defineObjectCheck(
  'missingNamespaces',
  onlyIfFound(checkObjects('withoutNamespace', 'warning')),
);

/** The checks of single objects differ only in the problem that they look for. */
function defineObjectCheck<const Id extends string>(
  id: Id,
  evaluate: KeyRule<ObjectMeasures>,
): Check<Id, ObjectMeasures> {
  return defineKeyCheck({
    id,
    theme: 'kubernetes',
    area: 'operation',
    appliesTo: ['etcd', 'kine'],
    provesHealth: false,
    threatensService: false,
    isLasting: true,
    // Objects that are encrypted with a key that the user has not given can never be checked.
    endsFinding: ({ isSample }: ObjectMeasures) => !isSample,
    evaluate,
  });
}

/** The first two checks already say whether the objects could be read. */
function onlyIfFound(rule: KeyRule<ObjectMeasures>): KeyRule<ObjectMeasures> {
  return (facts, thresholds) => {
    const result = rule(facts, thresholds);
    return isProblemStatus(result?.status) ? result : undefined;
  };
}

function checkObjects(
  kind: Exclude<keyof ObjectProblems, 'isWhole' | 'isSample'>,
  status: CheckStatus,
): KeyRule<ObjectMeasures> {
  return ({ objectProblems: fact }) => {
    if (fact?.problem?.facts.reason === 'tooManyObjects') {
      return { status: 'unknown', isSample: true, problem: reported(fact.problem) };
    }
    return check(fact, ({ [kind]: objects = [], isWhole, isSample }) => {
      const count = sumOf(objects, each => each.count);
      const withoutProblem = isWhole ? 'ok' : 'unknown';
      const measured = { count, objects, isWhole, ...(isSample && { isSample }) };
      return { ...passedIfSeen(count > 0 ? status : withoutProblem, !isSample), measured };
    });
  };
}

/** Judges a fact. The check does not apply without it, and is unknown if it could not be read. */
function check<Value, Measures>(
  fact: Fact<Value> | undefined,
  judge: (value: Value) => KeyResult<Measures> | undefined,
): KeyResult<Measures> | undefined {
  if (!fact) {
    return undefined;
  }
  return fact.problem ? { status: 'unknown', problem: reported(fact.problem) } : judge(fact.value);
}

/** Only an estimate finds a large share, so a newer estimate ends that finding. */
function hasShare({ share }: { readonly share?: number }): boolean {
  return share !== undefined;
}

/** Creates a check of a resource's share of the data. If the amount is small, a large share is not a problem. */
function checkShare<Measures extends EventsShareMeasures>(
  facts: HealthFacts,
  { noticeableSpace }: HealthThresholds,
  threshold: CheckLimit,
  measure: (facts: KubernetesFacts) => Measures,
): KeyResult<Measures> | undefined {
  const { kubernetes, otherPrefixes } = facts;
  // Without the size of all data, there is no share.
  const fact = kubernetes?.value && otherPrefixes?.problem ? { problem: otherPrefixes.problem } : kubernetes;
  const found = check(fact, (value: KubernetesFacts): KeyResult<Measures> => {
    const measured = measure(value);
    const { share, count, estimatedBytes } = measured;
    const isMeasured = [...value.resources, ...(otherPrefixes?.value ?? [])].every(each => each.sampled >= each.count);
    const isSeen =
      grade(maxSizeOfData(facts), noticeableSpace) === 'ok' || (value.isComplete && (isMeasured || count === 0));
    if (share === undefined) {
      return { ...passedIfSeen('unknown', isSeen), measured };
    }
    const isNoticeable = grade(estimatedBytes, noticeableSpace) !== 'ok';
    return { ...passedIfSeen(isNoticeable ? grade(share, threshold) : 'ok', isSeen), measured };
  });
  return found && { ...found, threshold, ...allowanceOf(noticeableSpace) };
}

/** Returns the bytes that all keys and values can have at most. The database contains them, and their history. */
function maxSizeOfData({ valueSizes, members, kine }: HealthFacts): number {
  const inUse = members.flatMap(({ status: { value } }) => (value ? [Number(value.databaseSizeInUse)] : []));
  const ofDatabase = inUse.length > 0 ? Math.max(...inUse) : kine?.databaseSize;
  return valueSizes?.value?.bytes ?? ofDatabase ?? Number.POSITIVE_INFINITY;
}

/** Returns nothing if the size of some keys is unknown. */
function shareOf(bytes: number, facts: HealthFacts): { readonly share?: number } {
  const uses = spaceUses(facts);
  const all = sumOf(uses, each => each.estimatedBytes);
  return uses.some(({ isAtLeast }) => isAtLeast) ? {} : { share: all === 0 ? 0 : bytes / all };
}
