import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type ClusterChange, noChange, questionOf, refusedChange } from '../../capabilities/clusterChange';
import { errorAbout } from '../../capabilities/errorAbout';
import { applyingPlan, lockLine } from '../../capabilities/keys';
import { type ChangedCluster, objectReader, undoLine } from '../../capabilities/keys/changedCluster';
import { connectionLine, deletedList, deleteLabel, kubernetesLine } from '../../capabilities/keys/changeLines';
import { tooManyText } from '../../capabilities/keys/deletionChanges';
import { canUndo, maxUndoBytes } from '../../capabilities/keys/undoableWrite';
import type { ChangePlan } from '../../core/writes/changePlan';
import { ignoringStatus } from '../../core/writes/concurrentChanges';
import { planDeletion } from '../../core/writes/planDeletion';
import { commands } from '../../manifest/commands';
import { quoted } from '../../report/keyInput';
import { keysText } from '../../report/messageText';
import { showInformationMessage, withCancellableProgress } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';
import { connectionIdOf, type KeysRow, keyRowsOf, rangeOfRow, readerOfRows } from '../shared/targets/selectedRows';
import { clusterToChange, confirmAndApply } from '../shared/writes/clusterChanges';

/** The maximum number of keys to delete from several rows. They are deleted one by one, unlike those of a directory. */
const maxKeys = 10_000;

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
  try {
    // Fails before anything is read.
    const cluster = await clusterToChange(services, connectionId, rows.map(rangeOfRow), 'any');
    const { reader, prefixes } = readerOfRows(cluster.store, rows);
    const plan = await withCancellableProgress(l10n.t('Reading keys'), (_report, signal) =>
      planDeletion(reader, prefixes, { maxKeys, maxValueBytes: maxUndoBytes }, { signal }),
    );
    await confirmAndApply(
      services,
      cluster,
      plan ? await prepareDeletion(cluster, plan) : refusedChange(tooManyText(maxKeys)),
    );
  } catch (error) {
    throw errorAbout(error, only);
  }
}

async function prepareDeletion(cluster: ChangedCluster, plan: ChangePlan): Promise<ClusterChange> {
  const keys = plan.changes.map(({ key }) => key);
  const [first] = keys;
  if (!first) {
    return noChange(l10n.t('These keys were already deleted.'));
  }
  return {
    ...questionOf(cluster.configuration, {
      question: l10n.t('Delete {0}?', keysText(keys.length)),
      confirmLabel: deleteLabel(keys.length),
      lines: [
        connectionLine(cluster.configuration),
        await lockLine(
          cluster.store,
          plan.changes.flatMap(({ before }) => before ?? []),
        ),
        kubernetesLine(keys, cluster.etcdPrefixes),
        undoLine(cluster, canUndo(plan.changes) && 'memory'),
      ],
      list: deletedList(keys),
      extent: { existingKeys: keys.length },
    }),
    ...applyingPlan(
      cluster,
      { ...plan, rebase: ignoringStatus(objectReader(cluster).codec) },
      {
        task: l10n.t('Deleting keys'),
        done: (count, all) => l10n.t('Deleted {0} of {1}, such as {2}.', count, all, quoted(first)),
      },
    ),
  };
}

function isAtEarlierRevision({ connections }: Services, row: KeysRow): boolean {
  const isBrowsed = connections.find(row.connectionId)?.browsedRevision !== undefined;
  return isBrowsed || ('key' in row && row.revision !== undefined);
}
