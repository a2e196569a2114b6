import * as l10n from '@vscode/l10n';
import { shortened } from '#report/messageText';
import { showInputBox } from '../shared/dialogs/dialogs';
import { isConnectionTarget } from '../shared/targets/keyTarget';
import { connectAndReport } from './connectAndReport';
import type { ConnectionFeatureServices } from './connectionServices';

/** Asks for the user of a connection whose server requires one, and connects, which asks for the password. */
export async function signIn(services: ConnectionFeatureServices, target: unknown): Promise<void> {
  const {
    id,
    name,
    username = '',
  } = (isConnectionTarget(target) && services.connections.find(target.connectionId)?.configuration) || {};
  if (id === undefined) {
    return;
  }
  const answer = await showInputBox({
    title: l10n.t("Sign In to '{0}'", shortened(name ?? id)),
    prompt: l10n.t('The server requires a user name. You are asked for the password next.'),
    value: username,
    placeHolder: 'root',
  });
  if (answer?.trim()) {
    await services.connectionSettings.update(id, { username: answer.trim() });
    await connectAndReport(services, id);
  }
}
