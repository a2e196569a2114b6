import { type HealthOutcome, healthCapability, storesKubernetes } from '#capabilities/health/index';
import { type Host, runCapability } from '#capabilities/runCapability';
import type { ClusterSource } from '#capabilities/source';
import { isOutage } from '#core/base/errors';
import type { HealthReport } from '#core/health/healthReport';
import type { ThresholdChanges } from '#core/health/thresholds';
import { connectedServer } from '../shared/connections/connectedSource';
import type { Connections } from '../shared/connections/connection';

export interface ExamineOptions {
  readonly changes: ThresholdChanges;
  readonly host: Host;
  /** See `CollectFactsOptions`. */
  readonly isLight?: boolean;
  /** The outcome of the last check of the connection. */
  readonly previous: HealthOutcome | undefined;
  /** The last report of the same cluster, which can be older than that outcome. */
  readonly earlier?: HealthReport | undefined;
}

/**
 * Collects the facts of a cluster and evaluates them. Connects first if necessary.
 * @throws {EtcdscopeError} The reason why the connection cannot be opened, unless the cluster is down; `cancelled`;
 *   `store.notLive` for a snapshot.
 */
export async function examine(
  connections: Connections,
  connectionId: string,
  { changes, host, isLight = false, previous, earlier }: ExamineOptions,
): Promise<HealthOutcome> {
  const storedKubernetes = previous && storesKubernetes(previous);
  const known = storedKubernetes === undefined ? {} : { storedKubernetes };
  let source: ClusterSource;
  try {
    source = await connectedServer(connections, connectionId);
  } catch (error) {
    const connection = connections.find(connectionId);
    if (connection === undefined || !isOutage(error)) {
      throw error;
    }
    return { kind: 'unreached', configuration: connection.configuration, error, takenAt: Date.now(), ...known };
  }
  const input = { thresholds: changes, isLight, earlier };
  const { result } = await runCapability(healthCapability, source, input, host);
  return { ...result, ...known };
}
