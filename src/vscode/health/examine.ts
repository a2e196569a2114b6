import type { RunContext } from '../../capabilities/capability';
import { decrypting } from '../../capabilities/encryption/atRest/decrypting';
import { type HealthOutcome, healthCapability, storesKubernetes } from '../../capabilities/health';
import type { ClusterSource } from '../../capabilities/source';
import { isOutage } from '../../core/base/errors';
import type { HealthReport } from '../../core/health/healthReport';
import type { ThresholdChanges } from '../../core/health/thresholds';
import { connectedServer } from '../shared/connections/connectedSource';
import type { Services } from '../shared/services';

export interface ExamineOptions {
  readonly changes: ThresholdChanges;
  readonly signal: AbortSignal;
  /** See `CollectFactsOptions`. */
  readonly isLight?: boolean;
  /** True to ask only the members, and to keep what the previous check has found in the keys. */
  readonly keepsKeys?: boolean;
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
  { atRest, connections }: Pick<Services, 'connections'> & Pick<RunContext, 'atRest'>,
  connectionId: string,
  { changes, signal, isLight = false, keepsKeys, previous, earlier }: ExamineOptions,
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
  return {
    ...(await healthCapability.run(
      source,
      {
        thresholds: changes,
        isLight,
        earlier,
        keysFrom: keepsKeys && earlier && previous?.kind === 'examined' ? previous.facts : undefined,
      },
      { signal, atRest, openBackups, decrypt: atRest && decrypting({ atRest }, connectionId, signal) },
    )),
    ...known,
  };
}

/** Most checks run in the background, where a question of ssh would come as a surprise. */
async function openBackups() {
  return (await import('../../sources/backups')).openBackupAccess({ isUnattended: true });
}
