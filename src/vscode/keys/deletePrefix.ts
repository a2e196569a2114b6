import * as l10n from '@vscode/l10n';
import { errorAbout } from '#capabilities/errorAbout';
import { prefixDeletion } from '#capabilities/keys/shared/deletionChanges';
import { throwUnless } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import { prefixFromInput, quoted } from '#report/keyInput';
import { shortened } from '#report/messageText';
import { chooseWritableConnection } from '../shared/dialogs/chooseConnection';
import { showInputBox, showWarningMessage } from '../shared/dialogs/dialogs';
import { validatePrefix } from '../shared/dialogs/validatePrefix';
import type { Services } from '../shared/services';
import { isPrefixTarget, type PrefixTarget } from '../shared/targets/keyTarget';
import { confirmAndApply } from '../shared/writes/confirmAndApply';
import { clusterToChange } from '../shared/writes/confirmChange';

/**
 * Deletes all keys with the prefix of a row, or with one that the user enters, after showing how many and which ones.
 */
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

async function askTarget(services: Services): Promise<PrefixTarget | undefined> {
  const title = l10n.t('Delete Prefix');
  const connection = await chooseWritableConnection(services, title);
  if (!connection) {
    return undefined;
  }
  const text = await showInputBox({
    title: l10n.t('Delete Prefix: {0}', shortened(connection.configuration.name)),
    prompt: l10n.t(
      'The prefix of the keys to delete. They are counted and shown first. Leaving this empty selects EVERY key.',
    ),
    validateInput: validatePrefix,
  });
  return text === undefined ? undefined : { connectionId: connection.configuration.id, prefix: prefixFromInput(text) };
}

async function askAndDelete(
  services: Services,
  { connectionId, prefix }: PrefixTarget,
  calledOn: unknown,
): Promise<void> {
  const range = prefixRange(prefix);
  const cluster = await clusterToChange(services, connectionId, [range]);
  do {
    const change = await prefixDeletion(cluster, prefix);
    if (!change.apply) {
      services.keyChanges.fire({ connectionId, ...range, calledOn, isByOtherClient: true });
    }
    try {
      await confirmAndApply(services, cluster, change, {
        calledOn,
        isSimple: true,
        planAgain: () => prefixDeletion(cluster, prefix),
      });
      return;
    } catch (error) {
      throwUnless(error, 'key.conflict');
    }
  } while (await wantsToLookAgain(prefix));
}

async function wantsToLookAgain(prefix: Uint8Array): Promise<boolean> {
  const lookAgain = l10n.t('Review Again');
  const message =
    prefix.length === 0
      ? l10n.t('Nothing was deleted: keys were written in the meantime.')
      : l10n.t('Nothing was deleted: keys with the prefix {0} were written in the meantime.', quoted(prefix));
  return (await showWarningMessage(message, { modal: true }, lookAgain)) === lookAgain;
}
