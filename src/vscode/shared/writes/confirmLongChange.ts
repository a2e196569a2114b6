/** The question and the run of a `LongChange`, for its tab and for the commands that show a notification instead. */

import type { ChangeOutcome } from '#capabilities/clusterChange';
import { connectionLine } from '#capabilities/keys/shared/changeLines';
import type { LongChange, RunObserver } from '#capabilities/longChange';
import type { ClusterSource } from '#capabilities/source';
import { textToType, typingPrompt } from '#capabilities/typedConfirmation';
import type { Button } from '#report/buttons';
import { connectedCluster } from '../connections/connectedSource';
import type { Services } from '../services';
import { askToApply, type ConfirmedChange } from './confirmChange';
import { maintenanceEnds } from './maintenanceEnds';

export interface PlannedChange<Progress, Own extends Button> {
  readonly change: LongChange<Progress, Own>;
  /** A repair has none, because it works on the nodes. */
  readonly connectionId?: string;
}

/** Carries out a change, and writes its steps to the log and to the journal. Throws what `apply` throws. */
export type ConfirmedRun<Progress> = ConfirmedChange<ChangeOutcome, Pick<RunObserver<Progress>, 'onProgress'>>;

/**
 * Asks the question of a change. Returns undefined if there is nothing to do, or if the user declines.
 * @throws EtcdscopeError as `clusterToMaintain` does.
 */
export async function confirmLongChange<Progress>(
  services: Services,
  { change, connectionId }: PlannedChange<Progress, Button>,
): Promise<ConfirmedRun<Progress> | undefined> {
  // Planning requires no write access, and the connection can have been marked as production since.
  const { configuration } = connectionId === undefined ? {} : await clusterToMaintain(services, connectionId);
  const mustType = configuration && textToType(configuration);
  const typing = configuration && mustType ? { mustType, typingPrompt: typingPrompt(configuration, {}) } : {};
  const intro = configuration ? [connectionLine(configuration), ...change.summary] : change.summary;
  const start = await askToApply(services, { ...change, ...typing, consequences: [] }, { intro });
  if (!start) {
    return undefined;
  }
  const { title } = change.view();
  const onStepEnd: RunObserver<Progress>['onStepEnd'] = ({ sentence, logLine }) => {
    services.log.info(`${title}: ${logLine}`);
    if (connectionId !== undefined) {
      void services.journal().then(journal => journal.did(connectionId, sentence));
    }
  };
  return async control => {
    const outcome = await start({ ...control, onStepEnd }).finally(() => {
      if (connectionId !== undefined) {
        maintenanceEnds.fire(connectionId);
      }
    });
    services.log.info(`${title}: ${outcome.sentence}`);
    if (outcome.error) {
      services.log.error(title, outcome.error);
    }
    return outcome;
  };
}

/**
 * Returns the cluster of a connection that allows changes. Maintenance has its own question, which replaces that before
 * the first change.
 * @throws EtcdscopeError as `Connections.requireChangeable`.
 */
export async function clusterToMaintain({ connections }: Services, connectionId: string): Promise<ClusterSource> {
  await connections.requireChangeable(connectionId, { isMaintenance: true });
  return connectedCluster(connections, connectionId);
}
