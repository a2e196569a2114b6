import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { EtcdscopeError, hasCode } from '../../core/base/errors';
import { prefixRange } from '../../core/base/keyValue';
import { deleteSampled, type KeySample, sampleKeys } from '../../core/keyspace/countKeys';
import { keyText } from '../../core/keyspace/keyText';
import { loadChanges } from '../../core/lazy';
import { writerOf } from '../../host/connections/writePermissions';
import { pickWritableConnection } from '../../host/dialogs/chooseConnection';
import { confirmDanger } from '../../host/dialogs/confirmation';
import { showInformationMessage, showInputBox, showWarningMessage, withProgress } from '../../host/dialogs/dialogs';
import { confirmChange } from '../../host/keys/confirmChange';
import { deleteObjects } from '../../host/keys/deleteObjects';
import { connectionLine, deleteLabel, kubernetesLine } from '../../host/keys/deletionQuestion';
import { errorAbout } from '../../host/keys/errorAbout';
import { prefixFromInput, prefixProblem, quoted } from '../../host/keys/keyInput';
import { isPrefixTarget, type PrefixTarget } from '../../host/keys/keyTarget';
import { keysText } from '../../host/keys/objectDetailTexts';
import type { Services } from '../../host/services';
import type { ConnectionConfiguration } from '../../report/connectionConfiguration';
import { shortened } from '../../report/messageText';
import { numberText } from '../../report/numberText';

/** Maximum number of keys that the confirmation lists. */
const maxNamed = 10;

/** Deletes all keys with the prefix of a row, or with one that the user enters, after showing how many and which ones. */
export async function deletePrefix(services: Services, row: unknown): Promise<void> {
  const target = isPrefixTarget(row) ? row : await askTarget(services);
  if (!target) {
    return;
  }
  try {
    await askAndDelete(services, target, row);
  } catch (error) {
    throw errorAbout(error, target);
  }
}

async function askTarget({ connections }: Services): Promise<PrefixTarget | undefined> {
  const title = l10n.t('Delete Prefix');
  const connection = await pickWritableConnection(connections, title);
  if (!connection) {
    return undefined;
  }
  const text = await showInputBox({
    title: l10n.t('Delete Prefix: {0}', shortened(connection.configuration.name)),
    prompt: l10n.t(
      'The prefix of the keys to delete. They are counted and shown first. Leaving this empty selects EVERY key.',
    ),
    validateInput: value => prefixProblem(value),
  });
  return text === undefined ? undefined : { connectionId: connection.configuration.id, prefix: prefixFromInput(text) };
}

async function askAndDelete(
  services: Services,
  { connectionId, prefix }: PrefixTarget,
  calledOn: unknown,
): Promise<void> {
  const { connections, keyChanges, log, recentWrites } = services;
  const range = prefixRange(prefix);
  const writer = await writerOf(connections, connectionId, [range]);
  const reader = await connections.reader(connectionId);
  for (;;) {
    const sample = await sampleKeys(reader, prefix, maxNamed, { withValues: true });
    const configuration = connections.find(connectionId)?.configuration;
    if (!configuration) {
      throw new EtcdscopeError('configuration.invalid', { reason: 'unknownConnection' });
    }
    if (sample.count === 0) {
      keyChanges.fire({ connectionId, ...range, calledOn, isByOtherClient: true });
      void showInformationMessage(
        prefix.length === 0
          ? l10n.t("'{0}' has no keys.", shortened(configuration.name))
          : l10n.t('There are no keys with the prefix {0}.', quoted(prefix)),
      );
      return;
    }
    if (!(await confirmDeletion(prefix, sample, configuration))) {
      return;
    }
    const deletedSample = (await loadChanges()).knownStatesOf(sample);
    try {
      const selection = (count: number) => selectionText(prefix, count, configuration);
      if (await deleteObjects(services, { connectionId, prefix, sample, selectionText: selection })) {
        return;
      }
      const title = l10n.t('Deleting {0}…', keysText(sample.count));
      const { deleted, revision } = await withProgress({ location: vscode.ProgressLocation.Notification, title }, () =>
        deleteSampled({ reader, writer }, prefix, sample),
      );
      log.info(`Deleted ${deleted} keys below ${keyText(prefix)} on ${connectionId}, revision ${revision}`);
      keyChanges.fire({ connectionId, ...range, calledOn });
      void (await recentWrites()).announce({
        connectionId,
        generation: connections.find(connectionId)?.generation,
        sentence: l10n.t('Deleted {0}.', selectionText(prefix, deleted, configuration)),
        range,
        revision,
        deletedPrefix: prefix,
        deletedSample,
      });
      return;
    } catch (error) {
      if (!hasCode(error, 'key.conflict')) {
        throw error;
      }
      if (!(await wantsToLookAgain(prefix))) {
        return;
      }
    }
  }
}

async function confirmDeletion(
  prefix: Uint8Array,
  sample: KeySample,
  configuration: ConnectionConfiguration,
): Promise<boolean> {
  const named = sample.keys.map(quoted);
  const unnamed = sample.count - named.length;
  const kubernetes = [prefix, ...sample.keys].map(kubernetesLine).find(Boolean);
  const detail = [
    connectionLine(configuration),
    kubernetes,
    kubernetes
      ? l10n.t(
          'You can undo this until you close the window or the cluster is compacted. Kubernetes compacts it every 5 minutes by default.',
        )
      : l10n.t('You can undo this until you close the window or the cluster is compacted.'),
    l10n.t('Keys to delete:'),
    ...named,
    unnamed > 0 ? l10n.t('and {0} more', numberText(unnamed)) : undefined,
  ];
  const question = l10n.t('Delete {0}?', selectionText(prefix, sample.count, configuration));
  const isSure = await confirmDanger({
    message: question,
    detail: detail.filter(line => line !== undefined).join('\n'),
    confirmLabel: deleteLabel(sample.count),
  });
  return isSure && confirmChange(question, configuration, { existingKeys: sample.count, deletedPrefix: prefix });
}

async function wantsToLookAgain(prefix: Uint8Array): Promise<boolean> {
  const lookAgain = l10n.t('Review Again');
  const message =
    prefix.length === 0
      ? l10n.t('Nothing was deleted: keys were written in the meantime.')
      : l10n.t('Nothing was deleted: keys with the prefix {0} were written in the meantime.', quoted(prefix));
  return (await showWarningMessage(message, { modal: true }, lookAgain)) === lookAgain;
}

/** Returns the keys for a sentence: `4 keys with the prefix '/a/'`, or `all 705 keys of 'lab'`. */
function selectionText(prefix: Uint8Array, count: number, { name }: ConnectionConfiguration): string {
  if (prefix.length > 0) {
    return l10n.t('{0} with the prefix {1}', keysText(count), quoted(prefix));
  }
  return count === 1
    ? l10n.t("the only key of '{0}'", shortened(name))
    : l10n.t("all {0} of '{1}'", keysText(count), shortened(name));
}
