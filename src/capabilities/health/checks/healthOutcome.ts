import type { EtcdscopeError } from '#core/base/errors';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { CheckStatus } from '#core/health/checkResult';
import { judgeClusterCondition } from '#core/health/clusterCondition';
import type { HealthFacts } from '#core/health/healthFacts';
import type { HealthReport } from '#core/health/healthReport';
import type { NodeFindings } from '../../capability';

interface Checked {
  /** True if earlier checks found Kubernetes objects; undefined if none of them could read the keyspace. */
  readonly storedKubernetes?: boolean;
}

/** The result of one health check of one connection. */
export interface HealthResult extends Checked {
  readonly kind: 'examined';
  readonly configuration: ConnectionConfiguration;
  readonly facts: HealthFacts;
  readonly report: HealthReport;
  /** Undefined unless the hosts of a connection with ssh were diagnosed. */
  readonly nodes?: NodeFindings | undefined;
}

/** The outcome of a check that could not reach any member. */
export interface Unreached extends Checked {
  readonly kind: 'unreached';
  readonly configuration: ConnectionConfiguration;
  readonly error: EtcdscopeError;
  /** Milliseconds since 1970. */
  readonly takenAt: number;
}

export type HealthOutcome = HealthResult | Unreached;

/** Returns the verdict. A cluster without a reachable member is critical. */
export function decideVerdict(outcome: HealthOutcome): CheckStatus {
  return outcome.kind === 'unreached' ? 'critical' : outcome.report.verdict;
}

/**
 * Returns true if the cluster stores Kubernetes objects, according to this check or an earlier one: without a quorum,
 * that cannot be read. Undefined if no check could read it.
 */
export function storesKubernetes(outcome: HealthOutcome): boolean | undefined {
  if (outcome.kind === 'examined') {
    const { kubernetes, valueSizes } = outcome.facts;
    if (kubernetes?.value) {
      return true;
    }
    // The keyspace was read, and it contains no Kubernetes objects.
    if (!kubernetes && valueSizes?.value) {
      return false;
    }
  }
  return outcome.storedKubernetes;
}

/** Returns the time at which the check began, in milliseconds since 1970. */
export function takenAtOf(outcome: HealthOutcome): number {
  return outcome.kind === 'unreached' ? outcome.takenAt : outcome.report.takenAt;
}

/** Returns true for a check during an outage, which could not read the keys. */
export function isOfOutage(outcome: HealthOutcome): boolean {
  return outcome.kind === 'unreached' || judgeClusterCondition(outcome.facts).outage !== undefined;
}

/**
 * Returns the facts and the verdict as JSON. Large numbers are strings, because JSON parsers round them; keys are
 * readable; values are not included.
 */
export function healthExport(outcome: HealthOutcome): object {
  const { name, endpoints } = outcome.configuration;
  const found =
    outcome.kind === 'examined'
      ? { report: outcome.report, facts: outcome.facts, nodes: outcome.nodes }
      : { unreached: { code: outcome.error.code, facts: outcome.error.facts, takenAt: outcome.takenAt } };
  return { connection: { name, endpoints }, ...found };
}

/** The reason why a report may be outdated. */
export type OutdatedReason = 'changed' | 'disconnected';
