import * as l10n from '@vscode/l10n';
import { readKey } from '../../core/keyspace/readKey';
import { writerOf } from '../../host/connections/writePermissions';
import { showInformationMessage } from '../../host/dialogs/dialogs';
import { askAndDelete } from '../../host/keys/askAndDelete';
import { givenTarget } from '../../host/keys/commandTarget';
import { errorAbout } from '../../host/keys/errorAbout';
import { untilUnchanged } from '../../host/keys/keyChanges';
import { quoted } from '../../host/keys/keyInput';
import type { KeyTarget } from '../../host/keys/keyTarget';
import type { Services } from '../../host/services';
import { numberText } from '../../report/numberText';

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
  const { connections, keyChanges } = services;
  const { connectionId, key } = target;
  const writer = await writerOf(connections, connectionId, [{ key }]);
  const reader = await connections.reader(connectionId);
  await untilUnchanged(async isAskedAgain => {
    const current = await readKey(reader, key);
    if (current) {
      await askAndDelete(services, writer, { connectionId, current, isAskedAgain, calledOn });
    } else {
      keyChanges.fire({ connectionId, key, calledOn, isByOtherClient: true });
      void showInformationMessage(l10n.t('{0} was already deleted.', quoted(key)));
    }
  });
}
