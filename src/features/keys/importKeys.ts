import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { emptyBytes, hexFromBytes, textFromBytes } from '../../core/base/bytes';
import { EtcdscopeError } from '../../core/base/errors';
import { prefixRange } from '../../core/base/keyValue';
import { readRegularFile } from '../../core/base/regularFile';
import type { DesiredKey } from '../../core/changes';
import { readKeyRecord } from '../../core/keyspace/keyRecord';
import { writerOf } from '../../host/connections/writePermissions';
import { connectionOfRow, pickWritableConnection } from '../../host/dialogs/chooseConnection';
import type { Services } from '../../host/services';
import { shortened } from '../../report/messageText';
import { offeringRetry } from './tryAgain';
import { maxWrittenBytes, writeKeys } from './writeKeys';

/** Writes the keys of an exported file, after showing what that changes. Deletes nothing. */
export async function importKeys(services: Services, row: unknown): Promise<void> {
  const { connections } = services;
  const title = l10n.t('Import Keys');
  const connection = connectionOfRow(connections, row) ?? (await pickWritableConnection(connections, title));
  if (!connection) {
    return;
  }
  const { configuration } = connection;
  // Fails before the user chooses a file.
  await writerOf(connections, configuration.id, [prefixRange(emptyBytes)], 'any');
  const [file] =
    (await vscode.window.showOpenDialog({ title, filters: { 'JSON Lines': ['jsonl', 'ndjson', 'json'] } })) ?? [];
  if (!file) {
    return;
  }
  const desired = keysOf(await readRegularFile(file.fsPath, maxWrittenBytes));
  const nothing = (cluster: string) => l10n.t('Nothing was imported: {0} did not answer.', cluster);
  await offeringRetry(services, nothing, () =>
    writeKeys(services, configuration.id, desired, {
      source: shortened(file.fsPath),
      question: keys => l10n.t('Import {0} into {1}?', keys, shortened(configuration.name)),
      confirmLabel: l10n.t('Import'),
      progress: l10n.t('Importing keys'),
      done: (keys, all) => l10n.t('Imported {0} of {1}.', keys, all),
      nothing: keys => l10n.t('There is nothing to import: all {0} are already the same.', keys),
    }),
  );
}

function keysOf(bytes: Uint8Array): readonly DesiredKey[] {
  const text = textFromBytes(bytes);
  if (text === undefined) {
    throw new EtcdscopeError('file.notAnExport', { line: 1 });
  }
  const found = new Map<string, DesiredKey>();
  for (const [index, line] of text.split('\n').entries()) {
    const record = line.trim() === '' ? undefined : readKeyRecord(line, index + 1);
    const name = record && hexFromBytes(record.key);
    if (name !== undefined && found.has(name)) {
      throw new EtcdscopeError('file.notAnExport', { line: index + 1 });
    }
    if (record && name !== undefined) {
      found.set(name, record);
    }
  }
  return [...found.values()];
}
