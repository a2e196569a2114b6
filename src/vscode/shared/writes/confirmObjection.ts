import * as l10n from '@vscode/l10n';
import { connectionLine } from '#capabilities/keys/shared/changeLines';
import { hasOnlyHazards } from '#capabilities/values/shared/remark';
import { objectionLines, type WriteReview } from '#capabilities/values/shared/reviewWrites';
import { EtcdscopeError } from '#core/base/errors';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { shortenedKey } from '#report/keyInput';
import { showWarningMessage } from '../dialogs/dialogs';

/**
 * Asks before a value is written to which its review objects. Asks every time.
 * @throws EtcdscopeError `cancelled` if the user declines, or may not insist.
 */
export async function confirmObjection(
  configuration: ConnectionConfiguration,
  key: Uint8Array,
  review: WriteReview,
): Promise<void> {
  if (review.objection === undefined) {
    return;
  }
  const name = shortenedKey(key);
  const detail = [connectionLine(configuration), ...objectionLines(review)].join('\n');
  if (review.objection === 'placeholder') {
    await showWarningMessage(l10n.t("'{0}' cannot be saved. Nothing was written.", name), { modal: true, detail });
    throw new EtcdscopeError('cancelled');
  }
  const message = {
    undecodable: l10n.t("'{0}' would not be a Kubernetes object. Save it?", name),
    refused: hasOnlyHazards(review.remarks)
      ? l10n.t("'{0}' can cause problems in Kubernetes. Write it directly to etcd?", name)
      : l10n.t("The API server would refuse '{0}'. Write it directly to etcd?", name),
    omitted: l10n.t("'{0}' would be incomplete without the API server. Write it directly to etcd?", name),
    unusual: l10n.t("Programs that read '{0}' can fail on this value. Save it?", name),
  }[review.objection];
  const save = review.objection === 'undecodable' ? l10n.t('Save Invalid Object') : l10n.t('Save Anyway');
  // Enter presses the first button, and must not write.
  if ((await showWarningMessage(message, { modal: true, detail }, l10n.t('Keep Editing'), save)) !== save) {
    throw new EtcdscopeError('cancelled');
  }
}

/**
 * Asks before a confirmed change writes values about which its review has remarks.
 * @throws EtcdscopeError `cancelled` if the user declines.
 */
export async function confirmRemarks(configuration: ConnectionConfiguration, lines: readonly string[]): Promise<void> {
  const write = l10n.t('Write Anyway');
  const detail = [connectionLine(configuration), ...lines].join('\n');
  const question = l10n.t('This write can cause problems in Kubernetes. Nothing was written yet.');
  // Enter presses the first button, and must not write.
  if ((await showWarningMessage(question, { modal: true, detail }, l10n.t('Leave Unchanged'), write)) !== write) {
    throw new EtcdscopeError('cancelled');
  }
}
