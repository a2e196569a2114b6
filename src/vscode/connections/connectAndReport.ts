import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { hasCode } from '../../core/base/errors';
import { commands } from '../../manifest/commands';
import { errorSentence, failureSentence } from '../../report/errors/errorSentences';
import { showErrorMessage, showWarningMessage } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';
import type { ConnectionTarget } from '../shared/targets/keyTarget';

/**
 * Connects, and returns true if the connection is established. An error message offers to correct the connection; the function
 * does not wait for the user's answer. Cancelling shows no message.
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
    if (!hasCode(error, 'cancelled')) {
      const isSnapshot = services.connections.find(connectionId)?.configuration.file !== undefined;
      void showFailure(failureSentence(error, services.connections), { connectionId }, isSnapshot);
    }
    return false;
  }
}

/** Warns if the cluster refuses writes. The connection succeeds anyway, because its members still respond individually. */
async function warnOfOutage({ connections }: Pick<Services, 'connections'>, target: ConnectionTarget): Promise<void> {
  await connections.check(target.connectionId);
  const { outage, alarm } = connections.find(target.connectionId)?.condition ?? {};
  const problem = outage ?? alarm;
  if (problem) {
    const isFull = problem.code === 'cluster.noSpace';
    const remedy = isFull ? l10n.t('Free Space…') : l10n.t('Show Members');
    if ((await showWarningMessage(errorSentence(problem, connections), remedy)) === remedy) {
      await vscode.commands.executeCommand(isFull ? commands.freeSpace : commands.showDashboard, target);
    }
  }
}

async function showFailure(sentence: string, target: ConnectionTarget, isSnapshot: boolean): Promise<void> {
  const correct = isSnapshot ? l10n.t('Close File') : l10n.t('Edit Connection…');
  const showLog = l10n.t('Show Log');
  const diagnose = l10n.t('Diagnose');
  const answer = await showErrorMessage(sentence, ...(isSnapshot ? [] : [diagnose]), correct, showLog);
  if (answer === diagnose) {
    await vscode.commands.executeCommand(commands.diagnose, target);
  } else if (answer === correct) {
    await vscode.commands.executeCommand(isSnapshot ? commands.closeSnapshot : commands.editConnection, target);
  } else if (answer === showLog) {
    await vscode.commands.executeCommand(commands.showLog);
  }
}
