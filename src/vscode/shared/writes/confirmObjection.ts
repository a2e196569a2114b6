import * as l10n from '@vscode/l10n';
import { connectionLine } from '#capabilities/keys/shared/changeLines';
import { objectionLines, type WriteReview } from '#capabilities/values/shared/reviewWrite';
import { EtcdscopeError } from '#core/base/errors';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import type { ConnectionConfiguration } from '#report/connectionConfiguration';
import { shortenedKey } from '#report/keyInput';
import { showWarningMessage } from '../dialogs/dialogs';

/**
 * Asks before a value is written to which its review objects. Asks every time.
 * @throws EtcdscopeError `cancelled` if the user declines.
 */
export async function confirmObjection(
  configuration: ConnectionConfiguration,
  key: Uint8Array,
  review: WriteReview,
  etcdPrefixes: EtcdPrefixes,
): Promise<void> {
  if (review.objection === undefined) {
    return;
  }
  const name = shortenedKey(key);
  const message = {
    undecodable: l10n.t("'{0}' would not be a Kubernetes object. Save it?", name),
    refused: l10n.t("The API server would refuse '{0}'. Write it directly to etcd?", name),
    omitted: l10n.t("'{0}' would be incomplete without the API server. Write it directly to etcd?", name),
    unusual: l10n.t("Programs that read '{0}' can fail on this value. Save it?", name),
  }[review.objection];
  const save = review.objection === 'undecodable' ? l10n.t('Save Invalid Object') : l10n.t('Save Anyway');
  const detail = [connectionLine(configuration), ...objectionLines(key, review, etcdPrefixes)].join('\n');
  // Enter presses the first button, and must not write.
  if ((await showWarningMessage(message, { modal: true, detail }, l10n.t('Keep Editing'), save)) !== save) {
    throw new EtcdscopeError('cancelled');
  }
}
