import * as l10n from '@vscode/l10n';
import { brokenSentence } from '../../../capabilities/values';
import type { EtcdscopeError } from '../../../core/base/errors';
import { keyText } from '../../../core/keyspace/keyText';
import { shortened } from '../../../report/messageText';
import type { Connections } from '../../shared/connections/connection';
import { showWarningMessage } from '../../shared/dialogs/dialogs';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { connectionLineOf } from './saveLines';

/** Asks before a configuration file is written that was valid and no longer is. Throws the error unless the user insists. */
export async function confirmBrokenText(
  connections: Pick<Connections, 'find'>,
  { connectionId, key }: KeyTarget,
  error: EtcdscopeError,
): Promise<void> {
  const save = l10n.t('Save Anyway');
  const detail = [
    connectionLineOf(connections, connectionId),
    l10n.t("Programs that read '{0}' can fail. Nothing was written yet.", shortened(keyText(key))),
  ].join('\n');
  // The first button, because Enter must not write.
  const keep = l10n.t('Keep Editing');
  if ((await showWarningMessage(brokenSentence(error.facts), { modal: true, detail }, keep, save)) !== save) {
    throw error;
  }
}
