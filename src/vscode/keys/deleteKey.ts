import * as l10n from '@vscode/l10n';
import { errorAbout } from '#capabilities/errorAbout';
import { readKey } from '#core/keyspace/readKey';
import { quoted } from '#report/keyInput';
import { showInformationMessage } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';
import { askAndDelete } from '../shared/writes/askAndDelete';
import { clusterToChange } from '../shared/writes/confirmChange';
import { untilUnchanged } from '../shared/writes/keyChanges';
import { keyToChange, requireSameKey } from './givenKey';

/** Deletes the key of a row or of the active editor, after asking for confirmation. */
export async function deleteKey(services: Services, calledOn: unknown): Promise<void> {
  const target = keyToChange(calledOn);
  if (!target) {
    return;
  }
  const { connectionId, key } = target;
  try {
    const cluster = await clusterToChange(services, connectionId, [{ key }]);
    await untilUnchanged(async isAskedAgain => {
      const current = await readKey(cluster.store, key);
      if (current) {
        requireSameKey(target, current);
        await askAndDelete(services, cluster, current, { isAskedAgain, calledOn });
      } else {
        services.keyChanges.fire({ connectionId, key, calledOn, isByOtherClient: true });
        void showInformationMessage(l10n.t('{0} was already deleted.', quoted(key)));
      }
    });
  } catch (error) {
    throw errorAbout(error, target);
  }
}
