import * as l10n from '@vscode/l10n';
import { errorAbout } from '../../capabilities/errorAbout';
import { readKey } from '../../core/keyspace/readKey';
import { quoted } from '../../report/keyInput';
import { numberText } from '../../report/messageText';
import { showInformationMessage } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';
import { givenTarget } from '../shared/targets/commandTarget';
import type { KeyTarget } from '../shared/targets/keyTarget';
import { askAndDelete } from '../shared/writes/askAndDelete';
import { clusterToChange } from '../shared/writes/clusterChanges';
import { untilUnchanged } from '../shared/writes/keyChanges';

/** Deletes the key of a row or of the active editor, after asking for confirmation. */
export async function deleteKey(services: Services, row: unknown): Promise<void> {
  const target = givenTarget(row);
  if (!target) {
    void showInformationMessage(l10n.t('Open a key or select one in the etcd view first.'));
    return;
  }
  if (target.revision !== undefined) {
    void showInformationMessage(
      l10n.t('This is the key at revision {0}. Earlier revisions cannot be changed.', numberText(target.revision)),
    );
    return;
  }
  try {
    await readAndDelete(services, target, row);
  } catch (error) {
    throw errorAbout(error, target);
  }
}

async function readAndDelete(services: Services, target: KeyTarget, calledOn: unknown): Promise<void> {
  const { connectionId, key } = target;
  const cluster = await clusterToChange(services, connectionId, [{ key }]);
  await untilUnchanged(async isAskedAgain => {
    const current = await readKey(cluster.store, key);
    if (current) {
      await askAndDelete(services, cluster, current, { isAskedAgain, calledOn });
    } else {
      services.keyChanges.fire({ connectionId, key, calledOn, isByOtherClient: true });
      void showInformationMessage(l10n.t('{0} was already deleted.', quoted(key)));
    }
  });
}
