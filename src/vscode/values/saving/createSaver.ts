import * as l10n from '@vscode/l10n';
import { mayBeProduction } from '#capabilities/protection';
import { brokenSentence } from '#capabilities/values/index';
import type { DocumentText } from '#capabilities/values/shared/encodeDocument';
import type { WriteReview } from '#capabilities/values/shared/reviewWrites';
import type { EtcdscopeError } from '#core/base/errors';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { findOneLineJson } from '#core/values/plainJson';
import { textOfMessageInThread } from '#core/values/textThread';
import { decodeContent } from '#core/values/unpackValue';
import { shortenedKey } from '#report/keyInput';
import { connectedSource } from '../../shared/connections/connectedSource';
import type { Connections } from '../../shared/connections/connection';
import { showWarningMessage } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { loadMessageType } from '../../shared/values/messageTypeSettings';
import { toEncoding } from '../../shared/values/textEncoding';
import { confirmObjection } from '../../shared/writes/confirmObjection';
import { createAskToReplace } from './askToReplace';
import { EncryptionChooser } from './chooseEncryption';
import { DocumentSaver } from './documentSaver';
import { bypassLines, connectionLineOf } from './saveLines';
import { SaveWarning } from './saveWarning';

/** Creates the saver of this window with its questions to the user. */
export function createSaver({ atRest, connections, log, storage }: Services): DocumentSaver {
  const warning = new SaveWarning(connections, storage);
  const chooser = new EncryptionChooser(connections);
  return new DocumentSaver({
    askToReplace: createAskToReplace(connections, error => log.error('Reloading a document', error)),
    toEncoding,
    atRest,
    presumeForm,
    chooseEncryption: (target, change) => chooser.choose(target, change),
    confirmBrokenText: (target, error) => confirmBrokenText(connections, target, error),
    confirmWrite: async (target, review, accepted) => {
      const { connectionId, key } = target;
      const { configuration } = await connectedSource(connections, connectionId);
      const needsWarning = review.isKubernetes && !review.objection && warning.isNeeded(target);
      // One question covers the first change and the warning, except in production.
      const lines = needsWarning && !mayBeProduction(configuration) ? bypassLines(key, review.remarks) : undefined;
      const wasAsked = await connections.allowChanges(connectionId, lines);
      if (wasAsked && lines) {
        warning.skip(target);
      } else if (needsWarning) {
        await warning.ask(target, review.remarks);
      }
      const objections = listObjections(review).filter(objection => !accepted.has(objection));
      if (objections.length > 0) {
        await confirmObjection(configuration, key, review);
      }
      for (const objection of objections) {
        accepted.add(objection);
      }
    },
  });
}

function listObjections({ objection, remarks }: WriteReview): readonly string[] {
  const reasons = remarks.filter(({ level }) => level === objection).map(({ sentence }) => sentence);
  return objection ? [objection, ...reasons] : [];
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
