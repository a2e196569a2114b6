import * as l10n from '@vscode/l10n';
import { brokenSentence } from '#capabilities/values/index';
import type { DocumentText } from '#capabilities/values/shared/encodeDocument';
import type { EtcdscopeError } from '#core/base/errors';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { findOneLineJson } from '#core/values/plainJson';
import { textOfMessageInThread } from '#core/values/textThread';
import { decodeContent } from '#core/values/unpackValue';
import { shortenedKey } from '#report/keyInput';
import type { Connections } from '../../shared/connections/connection';
import { showWarningMessage } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { loadMessageType } from '../../shared/values/messageTypeSettings';
import { toEncoding } from '../../shared/values/textEncoding';
import { createAskToReplace } from './askToReplace';
import { EncryptionChooser } from './chooseEncryption';
import { createConfirmSave } from './confirmSave';
import { DocumentSaver } from './documentSaver';
import { connectionLineOf } from './saveLines';
import type { DocumentSaverOptions } from './saveRequest';

/** Creates the saver of this window with its questions to the user. */
export function createSaver(services: Services, replaced: Partial<DocumentSaverOptions> = {}): DocumentSaver {
  const { atRest, connections, log } = services;
  const chooser = new EncryptionChooser(connections);
  return new DocumentSaver({
    askToReplace: createAskToReplace(connections, error => log.error('Reloading a document', error)),
    toEncoding,
    atRest,
    presumeForm,
    chooseEncryption: (target, change) => chooser.choose(target, change),
    confirmBrokenText: (target, error) => confirmBrokenText(connections, target, error),
    confirmWrite: createConfirmSave(services),
    ...replaced,
  });
}

/**
 * Asks before a configuration file is written that was valid and no longer is. Throws the error unless the user
 * insists.
 */
async function confirmBrokenText(
  connections: Pick<Connections, 'find'>,
  { connectionId, key }: KeyTarget,
  error: EtcdscopeError,
): Promise<void> {
  const save = l10n.t('Save Anyway');
  const detail = [
    connectionLineOf(connections, connectionId),
    l10n.t("Programs that read '{0}' can fail. Nothing was written yet.", shortenedKey(key)),
  ].join('\n');
  // The first button, because Enter must not write.
  const keep = l10n.t('Keep Editing');
  if ((await showWarningMessage(brokenSentence(error.facts), { modal: true, detail }, keep, save)) !== save) {
    throw error;
  }
}

/**
 * Returns the form of a text that VS Code has kept from an earlier window: the one in which the key opens now.
 * Otherwise, the content of a packed value would be stored unpacked, and the YAML of a protobuf message as text.
 * @param stored the current value, decrypted; undefined for a key that does not exist.
 */
export async function presumeForm(
  { target: { key }, content }: DocumentText,
  stored: Uint8Array | undefined,
  etcdPrefixes: EtcdPrefixes,
): Promise<Pick<DocumentText, 'form' | 'layers' | 'isFormatted'>> {
  // The user can have chosen to edit the value as it is stored.
  if (decodeContent(key, content, etcdPrefixes).layers) {
    return {};
  }
  const messageType = await loadMessageType(key, etcdPrefixes);
  const message = messageType && stored && (await textOfMessageInThread(stored, messageType));
  const isMessage = messageType && (!stored || message);
  const decoded = stored && !message?.mayBePacked ? decodeContent(key, stored, etcdPrefixes) : undefined;
  const isFormatted = decoded && findOneLineJson(decoded) !== undefined;
  return {
    layers: decoded?.layers,
    isFormatted,
    ...(isMessage && { form: { language: 'yaml', hideManagedFields: true, messageType } }),
  };
}
