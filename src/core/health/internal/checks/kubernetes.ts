/**
 * Checks of the Kubernetes objects in the store; omitted if there are none. Sizes are estimates from samples and are
 * labeled as such.
 */

import { sumOf } from '../../../base/collections';
import type { UnavailableApi } from '../../../kubernetes/apiServices';
import type { CheckLimit, CheckStatus, Evaluation } from '../../checkResult';
import type { Fact } from '../../fact';
import { grade, isProblemStatus } from '../../gradeStatus';
import type { BlockedObjects, HealthFacts, KubernetesFacts, ObjectProblems } from '../../healthFacts';
import { spaceUses } from '../../spaceUses';
import type { HealthThresholds } from '../../thresholds';
import type { WebhookFacts } from '../kubernetes/deadWebhooks';
import { allowanceOf, findingOf, reported } from './checkTools';
import { type CheckRule, defineCheck } from './defineCheck';

type SecretsEncryptionMeasures = KubernetesFacts['secrets'] &
  Pick<KubernetesFacts, 'hasEncrypted' | 'hasOtherRegistries'>;

export const secretsEncryption = defineCheck({
  id: 'secretsEncryption',
  theme: 'security',
  area: 'security',
  isAboutExposure: true,
  appliesTo: ['etcd', 'kine'],
  // If they were in plaintext, the report would begin with that.
  provesHealth: true,
  threatensService: false,
  isLasting: true,
  evaluate: ({ kubernetes }): Evaluation<SecretsEncryptionMeasures> =>
    check(kubernetes, undefined, ({ secrets, hasEncrypted, hasOtherRegistries }) => {
      const { count, sampled, plaintext, isCutShort } = secrets;
      const measured = { count, sampled, plaintext, hasEncrypted, ...(hasOtherRegistries && { hasOtherRegistries }) };
      if (plaintext > 0) {
        return { status: 'critical', measured };
      }
      const isUnknown = hasOtherRegistries || isCutShort || (sampled === 0 && count > 0);
      return { status: isUnknown ? 'unknown' : 'ok', measured };
    }),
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
export const eventsShare = defineCheck({
  id: 'eventsShare',
  theme: 'kubernetes',
  area: 'operation',
  appliesTo: ['etcd', 'kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: (facts, thresholds): Evaluation<EventsShareMeasures> =>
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
export const largestResource = defineCheck({
  id: 'largestResource',
  theme: 'kubernetes',
  area: 'operation',
  appliesTo: ['etcd', 'kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: (facts, thresholds): Evaluation<LargestResourceMeasures> =>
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

export const apiServices = defineCheck({
  id: 'apiServices',
  theme: 'kubernetes',
  area: 'operation',
  appliesTo: ['etcd', 'kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: ({ unavailableApis: unavailable }): Evaluation<ApiServicesMeasures> =>
    unavailable && { status: 'warning', measured: { unavailable } },
});

export const webhooks = defineCheck({
  id: 'webhooks',
  theme: 'kubernetes',
  area: 'operation',
  appliesTo: ['etcd', 'kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: ({ webhooks: measured }): Evaluation<WebhookFacts> =>
    measured && (measured.dead.length + measured.byUrl.length > 0 || !measured.isWhole)
      ? { status: measured.dead.length > 0 ? 'warning' : 'unknown', measured }
      : undefined,
});

interface ObjectMeasures {
  readonly count: number;
  readonly objects: readonly BlockedObjects[];
  readonly isWhole: boolean;
}

export const undecodableObjects = defineCheck({
  id: 'undecodableObjects',
  theme: 'kubernetes',
  area: 'operation',
  appliesTo: ['etcd', 'kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: checkObjects('undecodable', 'critical'),
});

export const stuckDeletions = defineCheck({
  id: 'stuckDeletions',
  theme: 'kubernetes',
  area: 'operation',
  appliesTo: ['etcd', 'kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: checkObjects('stuck', 'warning'),
});

export const undecryptableObjects = defineCheck({
  id: 'undecryptableObjects',
  theme: 'kubernetes',
  area: 'operation',
  appliesTo: ['etcd', 'kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: onlyIfFound(checkObjects('undecryptable', 'critical')),
});

export const sharedAddresses = defineCheck({
  id: 'sharedAddresses',
  theme: 'kubernetes',
  area: 'operation',
  appliesTo: ['etcd', 'kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: onlyIfFound(checkObjects('sharedAddresses', 'warning')),
});

export const missingNamespaces = defineCheck({
  id: 'missingNamespaces',
  theme: 'kubernetes',
  area: 'operation',
  appliesTo: ['etcd', 'kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: onlyIfFound(checkObjects('withoutNamespace', 'warning')),
});

/** The first two checks already say whether the objects could be read. */
function onlyIfFound(rule: CheckRule<ObjectMeasures>): CheckRule<ObjectMeasures> {
  return (facts, thresholds) => {
    const result = rule(facts, thresholds);
    return isProblemStatus(result?.status) ? result : undefined;
  };
}

function checkObjects(kind: Exclude<keyof ObjectProblems, 'isWhole'>, status: CheckStatus): CheckRule<ObjectMeasures> {
  return ({ objectProblems: fact }) => {
    if (!fact?.value) {
      return fact && { status: 'unknown', problem: reported(fact.problem) };
    }
    const { [kind]: objects = [], isWhole } = fact.value;
    const count = objects.reduce((sum, each) => sum + each.count, 0);
    return { status: count > 0 ? status : 'ok', measured: { count, objects, isWhole } };
  };
}

function check<Measures>(
  fact: Fact<KubernetesFacts> | undefined,
  threshold: CheckLimit | undefined,
  judge: (facts: KubernetesFacts) => { readonly status: CheckStatus; readonly measured: Measures },
): Evaluation<Measures> {
  if (!fact) {
    return undefined;
  }
  const judgement = fact.value ? judge(fact.value) : { status: 'unknown' as const, problem: reported(fact.problem) };
  return { ...judgement, ...(threshold && { threshold }) };
}

/** Creates a check of a resource's share of the data. If the amount is small, a large share is not a problem. */
function checkShare<Measures extends { readonly share?: number; readonly estimatedBytes: number }>(
  { kubernetes, otherPrefixes }: HealthFacts,
  thresholds: HealthThresholds,
  threshold: CheckLimit,
  measure: (facts: KubernetesFacts) => Measures,
): Evaluation<Measures> {
  // Without the size of all data, there is no share.
  const fact = kubernetes?.value && otherPrefixes?.problem ? { problem: otherPrefixes.problem } : kubernetes;
  const found = check(fact, threshold, facts => {
    const measured = measure(facts);
    const isNoticeable = grade(measured.estimatedBytes, thresholds.noticeableSpace) !== 'ok';
    const { share } = measured;
    if (share === undefined) {
      return { status: 'unknown', measured };
    }
    return { status: isNoticeable ? grade(share, threshold) : 'ok', measured };
  });
  return found && { ...found, ...allowanceOf(thresholds.noticeableSpace) };
}

/** Returns nothing if the size of some keys is unknown. */
function shareOf(bytes: number, facts: HealthFacts): { readonly share?: number } {
  const uses = spaceUses(facts);
  const all = sumOf(uses, each => each.estimatedBytes);
  return uses.some(({ isAtLeast }) => isAtLeast) ? {} : { share: all === 0 ? 0 : bytes / all };
}
