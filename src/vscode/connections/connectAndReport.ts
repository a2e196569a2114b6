import * as l10n from '@vscode/l10n';
import { hasCode } from '#core/base/errors';
import { commands } from '#manifest/commands';
import { errorSentence, failureSentence } from '#report/errors/errorSentences';
import { type CommandButton, offerCommands, showErrorMessage, showWarningMessage } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';
import type { ConnectionTarget } from '../shared/targets/keyTarget';

/**
 * Connects, and returns true if the connection is established. An error message offers to correct the connection; the
 * function does not wait for the user's answer. Cancelling shows no message.
 */
export async function connectAndReport(
  services: Pick<Services, 'connections'>,
  connectionId: string,
): Promise<boolean> {
  try {
    await services.connections.connect(connectionId);
    void warnOfOutage(services, { connectionId });
    return true;
  } catch (error) {
    // A missing user is asked for instead.
    if (!hasCode(error, 'cancelled', 'auth.required')) {
      const isSnapshot = services.connections.find(connectionId)?.configuration.file !== undefined;
      void showFailure(failureSentence(error, services.connections), { connectionId }, isSnapshot);
    }
    return false;
  }
}

/**
 * Warns if the cluster refuses writes. The connection succeeds anyway, because its members still respond individually.
 */
async function warnOfOutage({ connections }: Pick<Services, 'connections'>, target: ConnectionTarget): Promise<void> {
  await connections.check(target.connectionId);
  const { outage, alarm } = connections.find(target.connectionId)?.condition ?? {};
  const problem = outage ?? alarm;
  if (problem) {
    const remedy: CommandButton =
      problem.code === 'cluster.noSpace'
        ? [l10n.t('Free Space…'), commands.freeSpace, target]
        : [l10n.t('Show Members'), commands.showDashboard, target];
    await offerCommands(showWarningMessage, errorSentence(problem, connections), remedy);
  }
}

async function showFailure(sentence: string, target: ConnectionTarget, isSnapshot: boolean): Promise<void> {
  const remedies: readonly CommandButton[] = isSnapshot
    ? [[l10n.t('Close File'), commands.closeSnapshot, target]]
    : [
        [l10n.t('Diagnose'), commands.diagnose, target],
        [l10n.t('Edit Connection…'), commands.editConnection, target],
      ];
  await offerCommands(showErrorMessage, sentence, ...remedies, [l10n.t('Show Log'), commands.showLog]);
}
