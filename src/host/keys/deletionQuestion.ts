import * as l10n from '@vscode/l10n';
import type { KeyValue } from '../../core/base/keyValue';
import { keyText } from '../../core/keyspace/keyText';
import { registryOfKey } from '../../core/kubernetes/registryPath';
import type { ConnectionConfiguration } from '../../report/connectionConfiguration';
import { shortened } from '../../report/messageText';
import { numberText } from '../../report/numberText';
import { confirmDanger } from '../dialogs/confirmation';
import { confirmChange } from './confirmChange';
import { quoted } from './keyInput';

/** Maximum length in characters of a line that a dialog shows completely. It cuts off longer text that it cannot wrap. */
const lineLength = 60;
/** Maximum number of lines for one key. */
const maxLines = 20;

/**
 * Asks whether to delete a key, with the exact key and cluster. On production, the user also types the name of the connection,
 * because Enter alone confirms the dialog.
 * @param isAskedAgain if the key was changed since the last question.
 * @param canUndo if VS Code can undo the deletion, as it does for files.
 */
export async function confirmKeyDeletion(
  { key, modRevision, lease }: KeyValue,
  configuration: ConnectionConfiguration | undefined,
  { isAskedAgain = false, canUndo = false } = {},
): Promise<boolean> {
  const revision = numberText(modRevision);
  const detail = [
    ...exactKey(key),
    configuration && connectionLine(configuration),
    isAskedAgain
      ? l10n.t('It was changed at revision {0} in the meantime. Nothing has been deleted yet.', revision)
      : l10n.t('Last changed at revision {0}.', revision),
    lease === 0n ? undefined : l10n.t('It has a lease and is deleted automatically when the lease expires.'),
    kubernetesLine(key),
    canUndo
      ? l10n.t('You can undo this in the Explorer until you close the window.')
      : l10n.t('You can undo this until you close the window.'),
  ];
  const message = l10n.t('Delete the key {0}?', quoted(key));
  const isConfirmed = await confirmDanger({
    message,
    detail: detail.filter(line => line !== undefined).join('\n'),
    confirmLabel: l10n.t('Delete Key'),
  });
  return isConfirmed && confirmChange(message, configuration, { existingKeys: 1 });
}

/**
 * Returns a key that is too long for the message, split into lines. Includes its end, which may be the only difference
 * from other keys.
 */
function exactKey(key: Uint8Array): readonly string[] {
  const text = keyText(key);
  if (text.length <= lineLength) {
    return [];
  }
  const lines = text.slice(0, (maxLines + 1) * lineLength).match(/.{1,60}/gu) ?? [];
  const isCut = lines.length > maxLines;
  const shown = isCut ? [...lines.slice(0, maxLines - 2), '…', text.slice(-lineLength)] : lines;
  return [...shown, ''];
}

/** Returns the line of a question that names the cluster. */
export function connectionLine({ name, endpoints, production }: ConnectionConfiguration): string {
  const where = `${shortened(name)} (${shortened(endpoints.join(', '))})`;
  return production ? l10n.t('PRODUCTION: {0}', where) : l10n.t('Connection: {0}', where);
}

/** Returns what it means to delete a Kubernetes object without the API server; undefined for other keys. */
export function kubernetesLine(keyOrPrefix: Uint8Array): string | undefined {
  return registryOfKey(keyOrPrefix) !== undefined
    ? l10n.t(
        'This is the state of a Kubernetes cluster. Deleting it here bypasses the API server: no finalizers, no admission. Kubernetes then deletes what the objects own, such as Pods and volume claims.',
      )
    : undefined;
}

/** Returns the text of the button that deletes keys. */
export function deleteLabel(count: number): string {
  return count === 1 ? l10n.t('Delete 1 Key') : l10n.t('Delete {0} Keys', numberText(count));
}
