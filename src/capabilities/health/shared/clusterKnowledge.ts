/** The one picture of a cluster from which a window draws all its summaries. */

import type { ClusterCondition } from '#core/health/clusterCondition';
import { judgeClusterCondition } from '#core/health/clusterCondition';
import { evaluateHealth } from '#core/health/evaluateHealth';
import { knownFact } from '#core/health/fact';
import type { ClusterFacts, HealthFacts } from '#core/health/healthFacts';
import { hasUnhealthyMember } from '#core/health/judgeMembers';
import { haveMembersChanged, withNewerMembers, withNewerSecrets } from '#core/health/newerFacts';
import { highestInStatuses } from '#core/health/quorum';
import type { ThresholdChanges } from '#core/health/thresholds';
import type { SecretsReading } from '../../encryption/shared/secretsReading';
import { type HealthOutcome, type OutdatedReason, takenAtOf } from '../checks/healthOutcome';
import type { Wording } from '../checks/healthView';
import type { ResultsOfCluster } from './savedResults';

export type { HealthOutcome } from '../checks/healthOutcome';
export { parseThresholds } from '../checks/thresholdSetting';
export type { KnownMember } from '../members/oneMemberView';

/** The latest reading of each subject. They arrive independently. */
export interface ClusterReadings {
  readonly health?: HealthOutcome | undefined;
  /** The latest state of the members. */
  readonly live?: ClusterFacts | undefined;
  /** The last of these states in which a member answered. */
  readonly lastReached?: ClusterFacts | undefined;
  readonly secrets?: SecretsReading | undefined;
  readonly kept: ResultsOfCluster;
}

/** What is known about a cluster. Its `health` is the result of {@link updateHealth}. */
export interface ClusterKnowledge extends ClusterReadings {
  readonly name: string;
  readonly state: 'connected' | 'kine' | 'file' | 'connecting' | 'disconnected' | 'failed';
  /** Why the connection has failed, as a sentence and in a few words. */
  readonly failure?: { readonly sentence: string; readonly summary: string } | undefined;
  readonly condition?: ClusterCondition | undefined;
  readonly outdated?: OutdatedReason | undefined;
  readonly thresholds: ThresholdChanges;
  readonly wording: Wording;
  /** Milliseconds since 1970. */
  readonly now: number;
}

/**
 * Evaluates the last health check again, with the newer readings in place of its own. It asks the cluster nothing.
 * A check that has reached no member is dropped as soon as the cluster works again.
 */
export function updateHealth(
  readings: ClusterReadings,
  thresholds: ThresholdChanges,
): Pick<ClusterKnowledge, 'health' | 'outdated'> {
  const { health, live } = readings;
  const members = health && live && live.takenAt > takenAtOf(health) ? live : undefined;
  if (health?.kind !== 'examined') {
    return { health: members && !judgeClusterCondition(members).outage ? undefined : health };
  }
  const facts = withNewerKeys(members ? withNewerMembers(health.facts, members) : health.facts, readings);
  const hasChanged = members !== undefined && haveMembersChanged(health.facts, members);
  // The repair of a fault on a node shows only in the return of its member.
  const nodes = hasChanged && !hasUnhealthyMember(facts) ? undefined : health.nodes;
  const report = evaluateHealth(facts, thresholds, undefined, health.report);
  return { health: { ...health, facts, nodes, report }, outdated: hasChanged ? 'changed' : undefined };
}

function withNewerKeys(checked: HealthFacts, { secrets, kept }: ClusterReadings): HealthFacts {
  const { leftovers, backupCheck } = kept;
  const { backups, ...facts } = secrets && secrets.source !== 'health' ? withNewerSecrets(checked, secrets) : checked;
  const areLeftoversGone = facts.objectProblems && leftovers?.level === 'good' && leftovers.at > facts.takenAt;
  const areBackupsNewer = backupCheck && backupCheck.at > facts.takenAt;
  return {
    ...facts,
    ...(areLeftoversGone && { objectProblems: knownFact({ undecodable: [], stuck: [], isWhole: true }) }),
    ...(backups && !areBackupsNewer && { backups }),
  };
}

/** Returns what a health check has found out about the Secrets; undefined if it has read none. */
export function findSecretsReading(health: HealthOutcome): SecretsReading | undefined {
  if (health.kind !== 'examined' || !health.facts.kubernetes?.value) {
    return undefined;
  }
  const { takenAt, members, kubernetes } = health.facts;
  const { count, sampled, plaintext, revision } = kubernetes.value.secrets;
  return {
    source: 'health',
    revision: revision ?? highestInStatuses(members, ({ header }) => header.revision),
    at: takenAt,
    isLive: false,
    registries: kubernetes.value.prefixes.map(prefix => prefix.slice(0, -1)),
    count,
    sampled,
    plaintext,
    ...(revision !== undefined && plaintext === 0 && { plaintextKeys: [] }),
  };
}
