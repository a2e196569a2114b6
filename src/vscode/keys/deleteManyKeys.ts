import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type ChangeControl, refusedChange } from '#capabilities/clusterChange';
import { errorAbout } from '#capabilities/errorAbout';
import { plannedDeletion, tooManyText } from '#capabilities/keys/shared/deletionChanges';
import { maxUndoBytes } from '#capabilities/keys/shared/undoableWrite';
import { latin1FromBytes } from '#core/base/bytes';
import type { ChangePlan } from '#core/writes/changePlan';
import { planDeletion } from '#core/writes/planDeletion';
import { commands } from '#manifest/commands';
import { showInformationMessage } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';
import { isKeyTarget } from '../shared/targets/keyTarget';
import { connectionIdOf, type KeysRow, keyRowsOf, rangeOfRow, readerOfRows } from '../shared/targets/selectedRows';
import { planAndApply } from '../shared/writes/confirmAndApply';
import { clusterToChange } from '../shared/writes/confirmChange';

/** The maximum number of keys to delete from several rows. They are deleted one by one, unlike those of a directory. */
const maxKeys = 10_000;

/** Deletes the keys of all selected rows, after a review. Keys that are written after they were read stay. */
export async function deleteManyKeys(services: Services, row: unknown, selected: unknown): Promise<void> {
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
    const plan = async ({ signal }: ChangeControl) => {
      const found = await planDeletion(reader, prefixes, { maxKeys, maxValueBytes: maxUndoBytes }, { signal });
      return found ? plannedDeletion(cluster, omitCreatedAgain(found, rows)) : refusedChange(tooManyText(maxKeys));
    };
    await planAndApply(services, cluster, { title: l10n.t('Reading keys'), plan });
  } catch (error) {
    throw errorAbout(error, only);
  }
}

/**
 * Returns the plan without the keys that have only the name of a row, because the key of that row was deleted in the
 * meantime.
 */
function omitCreatedAgain(plan: ChangePlan, rows: readonly KeysRow[]): ChangePlan {
  const selected = new Map(rows.filter(isKeyTarget).map(row => [latin1FromBytes(row.key), row.createRevision]));
  const changes = plan.changes.filter(({ key, before }) => {
    const createRevision = selected.get(latin1FromBytes(key));
    return createRevision === undefined || createRevision === before?.createRevision;
  });
  return { ...plan, changes };
}

function isAtEarlierRevision({ connections }: Services, row: KeysRow): boolean {
  const isBrowsed = connections.find(row.connectionId)?.browsedRevision !== undefined;
  return isBrowsed || ('key' in row && row.revision !== undefined);
}
