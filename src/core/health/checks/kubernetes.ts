/**
 * Checks of the Kubernetes objects in the store; omitted if there are none. Sizes are estimates from samples and are
 * labeled as such.
 */

import { sumOf } from '../../base/collections';
import type { Fact, HealthFacts, KubernetesFacts, ObjectProblems } from '../healthFacts';
import type { CheckMeasures, CheckOf, CheckStatus, CheckTheme, Limit } from '../healthReport';
import type { HealthThresholds } from '../thresholds';
import { allowanceOf, type Check, findingOf, grade, isProblem, reported, spaceUses } from './checkTools';

type KubernetesId = 'secretsEncryption' | 'eventsShare' | 'largestResource';

export const secretsEncryption: Check<'secretsEncryption'> = ({ kubernetes }) =>
  check('secretsEncryption', 'security', kubernetes, undefined, ({ secrets, hasEncrypted, hasOtherRegistries }) => {
    const { count, sampled, plaintext, isCutShort } = secrets;
    const measured = { count, sampled, plaintext, hasEncrypted, ...(hasOtherRegistries && { hasOtherRegistries }) };
    if (plaintext > 0) {
      return { status: 'critical', measured };
    }
    const isUnknown = hasOtherRegistries || isCutShort || (sampled === 0 && count > 0);
    return { status: isUnknown ? 'unknown' : 'ok', measured };
  });

/** Events are created and deleted by the thousand, which fills the history. Many clusters keep them in a separate etcd. */
export const eventsShare: Check<'eventsShare'> = (facts, thresholds) =>
  checkShare('eventsShare', facts, thresholds, ({ resources }) => {
    const events = resources.filter(({ resource }) => resource === 'events' || resource === 'events.events.k8s.io');
    const estimatedBytes = sumOf(events, each => each.estimatedBytes);
    return {
      ...shareOf(estimatedBytes, facts),
      count: events.reduce((sum, { count }) => sum + count, 0),
      estimatedBytes,
    };
  });

/** Of all keys, including those outside Kubernetes. */
export const largestResource: Check<'largestResource'> = (facts, thresholds) =>
  checkShare('largestResource', facts, thresholds, () => {
    const [first] = spaceUses(facts);
    const { name: resource = '', count = 0, estimatedBytes = 0 } = first ?? {};
    return { resource, count, estimatedBytes, ...shareOf(estimatedBytes, facts) };
  });

/** A member stays in the cluster when its node is deleted, and counts towards the quorum. */
export const memberNodes: Check<'memberNodes'> = ({ membersWithoutNode, members }) => {
  if (!membersWithoutNode) {
    return undefined;
  }
  const missing = members.filter(({ id }) => membersWithoutNode.includes(id));
  return {
    id: 'memberNodes',
    theme: 'kubernetes',
    status: missing.length > 0 ? 'warning' : 'ok',
    measured: { missing: missing.length },
    members: missing.map(member => findingOf(member, { status: 'warning' })),
  };
};

export const apiServices: Check<'apiServices'> = ({ unavailableApis: unavailable }) =>
  unavailable && { id: 'apiServices', theme: 'kubernetes', status: 'warning', measured: { unavailable } };

export const webhooks: Check<'webhooks'> = ({ webhooks: measured }) =>
  measured && (measured.dead.length + measured.byUrl.length > 0 || !measured.isWhole)
    ? { id: 'webhooks', theme: 'kubernetes', status: measured.dead.length > 0 ? 'warning' : 'unknown', measured }
    : undefined;

export const undecodableObjects = checkObjects('undecodableObjects', 'undecodable', 'critical');
export const stuckDeletions = checkObjects('stuckDeletions', 'stuck', 'warning');
export const undecryptableObjects = onlyIfFound(checkObjects('undecryptableObjects', 'undecryptable', 'critical'));
export const sharedAddresses = onlyIfFound(checkObjects('sharedAddresses', 'sharedAddresses', 'warning'));
export const missingNamespaces = onlyIfFound(checkObjects('missingNamespaces', 'withoutNamespace', 'warning'));

/** The first two checks already say whether the objects could be read. */
function onlyIfFound(check: Check): Check {
  return (facts, thresholds) => {
    const result = check(facts, thresholds);
    return isProblem(result?.status) ? result : undefined;
  };
}

function checkObjects(
  id: 'undecodableObjects' | 'stuckDeletions' | 'undecryptableObjects' | 'sharedAddresses' | 'missingNamespaces',
  kind: Exclude<keyof ObjectProblems, 'isWhole'>,
  status: CheckStatus,
): Check {
  return ({ objectProblems: fact }) => {
    if (!fact?.value) {
      return fact && { id, theme: 'kubernetes', status: 'unknown', problem: reported(fact.problem) };
    }
    const { [kind]: objects = [], isWhole } = fact.value;
    const count = objects.reduce((sum, each) => sum + each.count, 0);
    return { id, theme: 'kubernetes', status: count > 0 ? status : 'ok', measured: { count, objects, isWhole } };
  };
}

/** An API server has a watch for each resource. */
const minWatchersOfApiServer = 20;

/** Half of the usual `--bump-revision`, which etcd's guide to recovery recommends. */
const minRaisedRevision = 500_000_000n;
/** An API server that kept running can register again right after the restore, because its lease has expired. */
const revisionsToReconnect = 10_000n;

/**
 * Finds a restore without `--bump-revision` below a running API server. Each revision takes an entry of the raft log, and a restore
 * begins a new log, so only a restore leaves the revision ahead of the index. A raised revision is also marked as compacted. Once Kubernetes
 * has compacted, only the size of that lead distinguishes the two.
 */
export const restoredRevision = ({
  kubernetes,
  members,
  compaction,
  apiServersSince = 0n,
}: HealthFacts): ReturnType<Check<'restoredRevision'>> => {
  const ahead = members.flatMap(({ status: { value } }) => (value ? [value.header.revision - value.raftIndex] : []));
  const revision = ahead.reduce((least, each) => (each < least ? each : least), ahead[0] ?? 0n);
  const watchers = members.reduce((sum, { metrics }) => sum + (metrics.value?.watchers ?? 0), 0);
  const areRestarted = apiServersSince > revision + revisionsToReconnect;
  if (!kubernetes || revision <= 0n || watchers < minWatchersOfApiServer || areRestarted) {
    return undefined;
  }
  const isProven = compaction.value !== undefined && compaction.value.compactRevision < revision;
  return isProven || revision < minRaisedRevision
    ? {
        id: 'restoredRevision',
        theme: 'kubernetes',
        status: 'warning',
        measured: { revision: String(revision), isProven },
      }
    : undefined;
};

function check<Id extends KubernetesId>(
  id: Id,
  theme: CheckTheme,
  fact: Fact<KubernetesFacts> | undefined,
  threshold: Limit | undefined,
  judge: (facts: KubernetesFacts) => { readonly status: CheckStatus; readonly measured: CheckMeasures[Id] },
): CheckOf<Id> | undefined {
  if (!fact) {
    return undefined;
  }
  const judgement = fact.value ? judge(fact.value) : { status: 'unknown' as const, problem: reported(fact.problem) };
  return { id, theme, ...judgement, ...(threshold && { threshold }) };
}

/** Creates a check of a resource's share of the data. If the amount is small, a large share is not a problem. */
function checkShare<Id extends 'eventsShare' | 'largestResource'>(
  id: Id,
  { kubernetes, otherPrefixes }: HealthFacts,
  thresholds: HealthThresholds,
  measure: (facts: KubernetesFacts) => CheckMeasures[Id],
): CheckOf<Id> | undefined {
  // Without the size of all data, there is no share.
  const fact = kubernetes?.value && otherPrefixes?.problem ? { problem: otherPrefixes.problem } : kubernetes;
  const found = check(id, 'kubernetes', fact, thresholds[id], facts => {
    const measured = measure(facts);
    const isNoticeable = grade(measured.estimatedBytes, thresholds.noticeableSpace) !== 'ok';
    const { share } = measured;
    if (share === undefined) {
      return { status: 'unknown', measured };
    }
    return { status: isNoticeable ? grade(share, thresholds[id]) : 'ok', measured };
  });
  return found && { ...found, ...allowanceOf(thresholds.noticeableSpace) };
}

/** Returns nothing if the size of some keys is unknown. */
function shareOf(bytes: number, facts: HealthFacts): { readonly share?: number } {
  const uses = spaceUses(facts);
  const all = sumOf(uses, each => each.estimatedBytes);
  return uses.some(({ isAtLeast }) => isAtLeast) ? {} : { share: all === 0 ? 0 : bytes / all };
}
