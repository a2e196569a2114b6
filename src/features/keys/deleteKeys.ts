import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { EtcdscopeError } from '../../core/base/errors';
import { loadChanges } from '../../core/lazy';
import { requireWritable, writerOf } from '../../host/connections/writePermissions';
import { confirmDanger } from '../../host/dialogs/confirmation';
import { showInformationMessage } from '../../host/dialogs/dialogs';
import { withCancellableProgress } from '../../host/dialogs/progress';
import { commands } from '../../host/ids';
import { applyAndReport, maxUndoBytes, undoText } from '../../host/keys/applyAndReport';
import { confirmChange } from '../../host/keys/confirmChange';
import { connectionLine, deleteLabel, kubernetesLine } from '../../host/keys/deletionQuestion';
import { errorAbout } from '../../host/keys/errorAbout';
import { quoted } from '../../host/keys/keyInput';
import { keysText } from '../../host/keys/objectDetailTexts';
import { connectionIdOf, type KeysRow, keyRowsOf, rangeOfRow, readerOfRows } from '../../host/keys/selectedRows';
import type { Services } from '../../host/services';
import { numberText } from '../../report/numberText';

/** The maximum number of keys to delete from several rows. They are deleted one by one, unlike those of a directory. */
const maxKeys = 10_000;
/** Maximum number of keys that the question names. */
const maxNamed = 10;

/** Deletes the keys of all selected rows, after one question. Keys that are written after the question stay. */
export async function deleteKeys(services: Services, row: unknown, selected: unknown): Promise<void> {
  const rows = keyRowsOf(row, selected);
  const [only] = rows;
  // A row of an earlier revision can have the name of a current key.
  if (rows.some(each => isAtEarlierRevision(services, each))) {
    void showInformationMessage(l10n.t('These are keys at an earlier revision, which cannot be changed.'));
    return;
  }
  if (only && rows.length === 1) {
    await vscode.commands.executeCommand('key' in only ? commands.deleteKey : commands.deletePrefix, only);
    return;
  }
  const connectionId = connectionIdOf(rows);
  if (!only || connectionId === undefined) {
    return;
  }
  const { connections } = services;
  try {
    // Fails before anything is read.
    await writerOf(connections, connectionId, rows.map(rangeOfRow), 'any');
    const { configuration, generation } = connections.find(connectionId) ?? {};
    const { reader, prefixes } = readerOfRows(await connections.reader(connectionId), rows);
    const { planDeletion } = await loadChanges();
    const limits = { maxKeys, maxValueBytes: maxUndoBytes };
    const plan = await withCancellableProgress(l10n.t('Reading keys'), undefined, (_report, signal) =>
      planDeletion(reader, prefixes, limits, { signal }),
    );
    if (!plan || !configuration) {
      void showInformationMessage(
        l10n.t(
          'Nothing was deleted: together, at most {0} keys can be deleted. Delete large directories one at a time.',
          numberText(maxKeys),
        ),
      );
      return;
    }
    const { changes } = plan;
    const [first] = changes;
    if (!first) {
      void showInformationMessage(l10n.t('These keys were already deleted.'));
      return;
    }
    await requireWritable(connections, connectionId, changes);
    const message = l10n.t('Delete {0}?', keysText(changes.length));
    const unnamed = changes.length - maxNamed;
    const detail = [
      connectionLine(configuration),
      changes.map(({ key }) => kubernetesLine(key)).find(Boolean),
      undoText(changes),
      l10n.t('Keys to delete:'),
      ...changes.slice(0, maxNamed).map(({ key }) => quoted(key)),
      unnamed > 0 ? l10n.t('and {0} more', numberText(unnamed)) : undefined,
    ];
    const isSure =
      (await confirmDanger({
        message,
        detail: detail.filter(line => line !== undefined).join('\n'),
        confirmLabel: deleteLabel(changes.length),
      })) && (await confirmChange(message, configuration, { existingKeys: changes.length }));
    if (!isSure) {
      return;
    }
    if (connections.find(connectionId)?.generation !== generation) {
      throw new EtcdscopeError('cluster.replaced', { connectionId });
    }
    await applyAndReport(services, connectionId, plan, {
      progress: l10n.t('Deleting keys'),
      done: (keys, all) => l10n.t('Deleted {0} of {1}, such as {2}.', keys, all, quoted(first.key)),
    });
  } catch (error) {
    throw errorAbout(error, only);
  }
}

function isAtEarlierRevision({ connections }: Services, row: KeysRow): boolean {
  const isBrowsed = connections.find(row.connectionId)?.browsedRevision !== undefined;
  return isBrowsed || ('key' in row && row.revision !== undefined);
}
