import * as l10n from '@vscode/l10n';
import { isOutage } from '#core/base/errors';
import { hasRoute } from '#report/errors/knownConnections';
import { shortened } from '#report/messageText';
import { showError } from '../shared/commandRegistry';
import { showErrorMessage } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';

/**
 * Runs a job that reads, asks and then writes. If a cluster does not answer before anything is written, says so, with a
 * button that runs the job again: it keeps what the user has chosen.
 * @param nothing says that nothing was written, and why. Its argument is the name of the cluster.
 * @throws all other errors of the job.
 */
export async function offeringRetry(
  services: Services,
  nothing: (cluster: string) => string,
  job: () => Promise<void>,
): Promise<void> {
  const { connections, log } = services;
  try {
    await job();
  } catch (error) {
    const { connectionId, endpoint } = isOutage(error) ? error.facts : {};
    const connection = connections.all.find(({ configuration }) =>
      connectionId === undefined ? hasRoute(configuration, endpoint) : configuration.id === connectionId,
    );
    if (!connection) {
      throw error;
    }
    log.error('Before writing keys', error);
    const retry = l10n.t('Retry');
    const message = nothing(`'${shortened(connection.configuration.name)}'`);
    // Not awaited, because the command has ended until the user decides.
    void showErrorMessage(message, retry).then(async choice => {
      if (choice === retry) {
        await offeringRetry(services, nothing, job).catch(again => showError(services, again));
      }
    });
  }
}
