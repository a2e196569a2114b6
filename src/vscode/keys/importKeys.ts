import * as l10n from '@vscode/l10n';
import { exportedKeys, importTexts } from '#capabilities/keys/index';
import { emptyBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { requireWriteAccess } from '../shared/connections/writePermissions';
import { chooseWritableConnection, connectionOfRow } from '../shared/dialogs/chooseConnection';
import { showFileDialog } from '../shared/dialogs/fileDialog';
import type { Services } from '../shared/services';
import { offeringRetry } from './tryAgain';
import { writeKeys } from './writeKeys';

/** Writes the keys of an exported file, after showing what that changes. Deletes nothing. */
export async function importKeys(services: Services, row: unknown): Promise<void> {
  const { connections } = services;
  const title = l10n.t('Import Keys');
  const connection = connectionOfRow(connections, row) ?? (await chooseWritableConnection(services, title));
  if (!connection) {
    return;
  }
  const { configuration } = connection;
  // Fails before the user chooses a file.
  await requireWriteAccess(connections, configuration.id, [prefixRange(emptyBytes)], 'any');
  const [file] = await showFileDialog({ kind: 'open', title, filters: { 'JSON Lines': ['jsonl', 'ndjson', 'json'] } });
  if (!file) {
    return;
  }
  const { keys, notes } = await exportedKeys(file.fsPath);
  const nothing = (cluster: string) => l10n.t('Nothing was imported: {0} did not answer.', cluster);
  await offeringRetry(services, nothing, () =>
    writeKeys(services, configuration.id, keys, importTexts(file.fsPath, configuration, notes)),
  );
}
