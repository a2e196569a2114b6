/** What the page History can do with a write. */

import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { ChangeControl } from '#capabilities/clusterChange';
import { errorAbout } from '#capabilities/errorAbout';
import {
  classifyWrite,
  type HistoryLine,
  keyValueOfRow,
  type RevisionRow,
  type SourcedRevision,
} from '#capabilities/history/index';
import { keyDeletion } from '#capabilities/keys/shared/deletionChanges';
import { revertedWrites } from '#capabilities/keys/shared/plans';
import { revertWrite } from '#capabilities/keys/shared/revertWrite';
import { latin1FromBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { readKey, readKeyAtRevision } from '#core/keyspace/readKey';
import type { TimelineWrite } from '#core/why/changeTimeline';
import { listRevisions } from '#core/writes/revisionList';
import { commands } from '#manifest/commands';
import type { LineAction } from '#protocol/history';
import { quoted } from '#report/keyInput';
import { numberText } from '#report/messageText';
import { showInformationMessage } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';
import { heldValues } from '../shared/values/heldValues';
import { confirmAndApply, planAndApply } from '../shared/writes/confirmAndApply';
import { clusterToChange } from '../shared/writes/confirmChange';
import { untilUnchanged } from '../shared/writes/keyChanges';
import { besidePage, compareWrite } from './historyCommands';

/** What opens must not cover the page. */
const beside = { viewColumn: besidePage.viewColumn };

export interface ActionLimits {
  /** True if the history is that of one key. */
  readonly isOneKey: boolean;
  readonly isFile: boolean;
  readonly isReadOnly: boolean;
}

/** Returns the actions of a line, the most usual one first. */
export function listActions({ row, folded, isGroup }: HistoryLine, limits: ActionLimits): readonly LineAction[] {
  const action = classifyWrite(row);
  // The value of a file is restored to a cluster that the user chooses.
  const canRestore = limits.isFile || !limits.isReadOnly;
  const browse = action === 'deleted' ? 'browseBefore' : 'browse';
  if (isGroup) {
    const isRestored = folded.every(isDeletion);
    const canRevertAll = !isRestored && !limits.isFile && !limits.isReadOnly;
    return presentItems(['toggle', canRestore && isRestored && 'restore', canRevertAll && 'revert', browse] as const);
  }
  const hasValue = action !== 'deleted' && !row.written.isValueMissing;
  const canRevert = !limits.isFile && !limits.isReadOnly && (action === 'created' || (hasValue && row.previous));
  return presentItems<LineAction>([
    (hasValue || row.previous !== undefined) && 'compare',
    canRevert && 'revert',
    canRestore && hasValue && 'restoreVersion',
    canRestore && action === 'deleted' && row.previous && 'restore',
    folded.length > 0 && 'toggle',
    !limits.isOneKey && 'showHistory',
    hasValue && 'compareWithNow',
    action !== 'deleted' && 'open',
    browse,
    'reveal',
    'copyKey',
  ]);
}

export function isDeletion({ written }: RevisionRow): boolean {
  return written.type === 'delete';
}

/**
 * Runs an action for a write.
 * @throws EtcdscopeError what reading and writing throw.
 */
export async function actOnWrite(services: Services, row: RevisionRow, action: LineAction): Promise<void> {
  const { key, written, previous, subjectId } = row;
  const stateAt = ({ connectionId, readRevision: revision }: SourcedRevision) => ({ connectionId, key, revision });
  holdValues(row);
  switch (action) {
    case 'compare':
      return compareWrite(row);
    case 'revert':
      return revert(services, { ...row, revision: written.modRevision, isCreation: classifyWrite(row) === 'created' });
    case 'compareWithNow':
      return run(commands.compareWithCurrent, stateAt(written));
    case 'restoreVersion':
      return run(commands.restoreRevision, stateAt(written), beside);
    case 'restore':
      return previous && run(commands.restoreRevision, stateAt(previous), beside);
    case 'browse':
    case 'browseBefore':
      // The value can outlast its revision, but the other keys of that moment do not. So this is not `readRevision`.
      return run(commands.browseAtRevision, {
        ...stateAt(written),
        revision: written.modRevision - (action === 'browse' ? 0n : 1n),
      });
    default:
      return actOnKey({ connectionId: subjectId, key }, action);
  }
}

/** Reverts several writes of a cluster as one plan. Later changes to other fields stay. */
export async function revertRows(
  services: Services,
  connectionId: string,
  prefix: Uint8Array,
  rows: readonly RevisionRow[],
): Promise<void> {
  const nameWrite = (key: Uint8Array, revision: bigint) => `${revision} ${latin1FromBytes(key)}`;
  const chosen = new Set(rows.map(({ key, written }) => nameWrite(key, written.modRevision)));
  const revisions = listRevisions(rows.map(({ written }) => written.modRevision));
  const includes = (key: Uint8Array, revision: bigint) => chosen.has(nameWrite(key, revision));
  const cluster = await clusterToChange(services, connectionId);
  const plan = (control: ChangeControl) => revertedWrites(cluster, cluster, { revisions, prefix, includes }, control);
  await planAndApply(services, cluster, { title: l10n.t('Reading writes'), plan });
}

/** Runs an action that needs only the key. */
export async function actOnKey(target: { connectionId: string; key: Uint8Array }, action: LineAction): Promise<void> {
  if (action === 'open') {
    await run(commands.openKey, target, beside);
  } else if (action === 'reveal') {
    await run(commands.revealInTree, target);
  } else if (action === 'showHistory' || action === 'copyKey') {
    await run(commands[action], target);
  }
}

/** Gives the values of a row to the documents and to Restore, because etcd can have compacted them since. */
function holdValues(row: RevisionRow): void {
  for (const [state, side] of [
    [row.written, 'after'],
    [row.previous, 'before'],
  ] as const) {
    const keyValue = keyValueOfRow(row, side);
    if (state && keyValue) {
      heldValues.hold({ connectionId: state.connectionId, key: row.key }, state.readRevision, keyValue);
    }
  }
}

/** A write to take back. */
interface RevertedWrite extends Pick<RevisionRow, 'key' | 'subjectId'> {
  readonly revision: bigint;
  readonly isCreation: boolean;
  readonly written: ValuePlace;
  readonly previous: ValuePlace | undefined;
}

type ValuePlace = Pick<SourcedRevision, 'connectionId' | 'readRevision'>;

/**
 * Reverts a write that the page Why lists.
 * @param ids.sourceId The connection that has its values: that of the cluster, or a write-ahead log of it.
 */
export function revertAt(
  services: Services,
  { connectionId, sourceId }: { readonly connectionId: string; readonly sourceId: string },
  { key, revision, action }: TimelineWrite,
): Promise<void> {
  return revert(services, {
    key,
    subjectId: connectionId,
    revision,
    isCreation: action === 'created',
    written: { connectionId: sourceId, readRevision: revision },
    previous: { connectionId: sourceId, readRevision: revision - 1n },
  });
}

async function revert(services: Services, write: RevertedWrite): Promise<void> {
  const { key, subjectId: connectionId } = write;
  try {
    const askAndWrite = write.isCreation ? revertCreation : revertChange;
    await askAndWrite(services, write);
  } catch (error) {
    throw errorAbout(error, { connectionId, key });
  }
}

async function revertCreation(services: Services, { key, subjectId, revision }: RevertedWrite): Promise<void> {
  const cluster = await clusterToChange(services, subjectId, [{ key }]);
  await untilUnchanged(async isAskedAgain => {
    const current = await readKey(cluster.store, key);
    if (!current) {
      void showInformationMessage(l10n.t('{0} was already deleted.', quoted(key)));
    } else if (current.createRevision > revision) {
      void showInformationMessage(
        l10n.t('Nothing was deleted: {0} was deleted and created again since this change.', quoted(key)),
      );
    } else {
      const isChanged = current.modRevision > revision;
      const intro = presentItems([
        isChanged &&
          l10n.t('⚠ The key has been changed since its creation. Deleting the key also discards those changes.'),
      ]);
      await confirmAndApply(services, cluster, await keyDeletion(cluster, current, isAskedAgain), { intro });
    }
  });
}

async function revertChange(services: Services, row: RevertedWrite): Promise<void> {
  const { key, subjectId, revision, written, previous } = row;
  const cluster = await clusterToChange(services, subjectId, [{ key }]);
  const before = await readState(services, key, previous);
  const after = await readState(services, key, written);
  if (!before || !after) {
    void showInformationMessage(
      l10n.t('Nothing was written: the values of revision {0} were compacted.', numberText(revision)),
    );
    return;
  }
  const write = {
    key,
    revision,
    before: before.value,
    after: after.value,
    leases: [before.lease, after.lease] as const,
  };
  await untilUnchanged(async () => {
    const current = await readKey(cluster.store, key);
    await confirmAndApply(services, cluster, await revertWrite(cluster, write, current));
  });
}

/** The oldest rows of a long history do not keep their values, and the page Why keeps none. */
async function readState({ connections }: Services, key: Uint8Array, place: ValuePlace | undefined) {
  if (!place) {
    return undefined;
  }
  const { connectionId, readRevision: revision } = place;
  const found =
    heldValues.find({ connectionId, key }, revision) ??
    (await readKeyAtRevision(await connections.reader(connectionId), key, { revision }));
  return typeof found === 'object' ? found : undefined;
}

async function run(command: string, ...args: readonly object[]): Promise<void> {
  await vscode.commands.executeCommand(command, ...args);
}
