import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { presentItems } from '#core/base/collections';
import type { LineConflicts, MergeObstacle } from '#core/values/mergeText';
import { shortenedKey } from '#report/keyInput';
import { firstNames, numberText, shortened } from '#report/messageText';
import { type Connection, type Connections, wasAddressEdited } from '../../shared/connections/connection';
import { showWarningMessage } from '../../shared/dialogs/dialogs';
import { uriFromKey } from '../../shared/targets/keyUri';
import { findOpenDocument } from '../openDocuments';
import { connectionLineOf } from './saveLines';
import type { AskToReplace, SaveConflict } from './saveRequest';

/**
 * Creates the question that a save asks if the key is not in the state that the text is based on. Only "Apply My
 * Changes", "Overwrite" and "Create Again" write. Every other answer makes the save fail, so that the document keeps
 * its unsaved changes until the user decides.
 */
export function createAskToReplace(
  connections: Pick<Connections, 'find'>,
  onFailed: (error: unknown) => void,
): AskToReplace {
  return async conflict => {
    const { target, current } = conflict;
    const connection = connections.find(target.connectionId);
    const detail = connectionLineOf(connections, target.connectionId);
    const edited = conflict.isClusterReplaced && wasAddressEdited(connection) ? sentenceOfEdited(conflict) : undefined;
    if (current === undefined) {
      const create = l10n.t('Create Again');
      const message = [edited ?? sentenceOfMissing(conflict), await sentenceOfLease(conflict, connection)]
        .join(' ')
        .trim();
      return (await showWarningMessage(message, { modal: true, detail }, create)) === create;
    }
    const compare = l10n.t('Compare');
    const write = conflict.merged ? l10n.t('Apply My Changes') : l10n.t('Overwrite');
    const reload = l10n.t('Reload');
    const repeated =
      conflict.isRepeated &&
      l10n.t('It changed again while you were asked. {0} also overwrites such changes until the save is done.', write);
    const options = { modal: true, detail: presentItems([detail, repeated, ...changesOf(conflict)]).join('\n') };
    const message = edited ?? sentenceOfChanged(conflict, current.modRevision);
    switch (await showWarningMessage(message, options, compare, write, reload)) {
      case write:
        return true;
      case compare:
        // VS Code reports every failed save. This waits for the report, to hide it from the diff.
        setImmediate(() => compareTexts(conflict).catch(onFailed));
        return false;
      case reload:
        // VS Code reloads the document only after the save has failed.
        setImmediate(() => reloadDocument(conflict).catch(onFailed));
        return false;
      default:
        return false;
    }
  };
}

function sentenceOfEdited({ target }: SaveConflict): string {
  return l10n.t(
    "The address of the connection was edited since you opened '{0}', so this may be a different cluster. Nothing was written.",
    shortenedKey(target.key),
  );
}

function sentenceOfMissing({ target, expectedRevision, isClusterReplaced }: SaveConflict): string {
  const key = shortenedKey(target.key);
  if (isClusterReplaced) {
    return l10n.t(
      "The cluster was restored from a backup or replaced since you opened '{0}', and the key no longer exists. Nothing was written.",
      key,
    );
  }
  return expectedRevision === undefined
    ? l10n.t("'{0}' does not exist. Nothing was written.", key)
    : l10n.t("'{0}' was deleted since you opened it. Nothing was written.", key);
}

/** Mentions the lease of a deleted key, because a lock that is created again without its lease is never released. */
async function sentenceOfLease(
  { lease, isClusterReplaced }: SaveConflict,
  connection: Connection | undefined,
): Promise<string> {
  if (lease === 0n) {
    return '';
  }
  return !isClusterReplaced && (await isLeaseGone(connection, lease))
    ? l10n.t('It had a lease, which has ended. The new key will have none.')
    : l10n.t('It had a lease. The new key will have none.');
}

function sentenceOfChanged(
  { target, expectedRevision, isClusterReplaced, merged, obstacle }: SaveConflict,
  currentRevision: bigint,
): string {
  const key = shortenedKey(target.key);
  const current = numberText(currentRevision);
  if (isClusterReplaced) {
    return l10n.t(
      "The cluster was restored from a backup or replaced since you opened '{0}', which is at revision {1} now. Nothing was written.",
      key,
      current,
    );
  }
  if (merged?.lifecycle === 'replaced') {
    return l10n.t("'{0}' was deleted and created again since you opened it. Nothing was written.", key);
  }
  if (merged?.lifecycle === 'deleting') {
    return l10n.t("'{0}' is being deleted. Nothing was written.", key);
  }
  if (merged?.lineConflicts) {
    return l10n.t("Another client changed '{0}' in the same place as you. Nothing was written.", key);
  }
  if (obstacle) {
    return l10n.t("Another client changed '{0}', and the two edits cannot be merged. Nothing was written.", key);
  }
  if (merged) {
    return l10n.t("Another client changed the same fields of '{0}' as you. Nothing was written.", key);
  }
  switch (expectedRevision) {
    case undefined:
      return l10n.t(
        "'{0}' is at revision {1}, and it is unknown which revision your text is based on. Nothing was written.",
        key,
        current,
      );
    case 0n:
      return l10n.t("'{0}' was created at revision {1} in the meantime. Nothing was written.", key, current);
    default:
      return l10n.t(
        "'{0}' was changed at revision {1}, and your text is based on revision {2}. Nothing was written.",
        key,
        current,
        numberText(expectedRevision),
      );
  }
}

/** Returns the fields in question, and what the user loses with each answer. */
function changesOf({ entry, merged, obstacle, isClusterReplaced, expectedRevision }: SaveConflict): readonly string[] {
  if (obstacle) {
    return [describeObstacle(obstacle), l10n.t('Overwrite discards the other changes. Reload discards yours.')];
  }
  if (merged?.lineConflicts) {
    return describeLineConflicts(merged.conflicts, merged.lineConflicts);
  }
  if (merged) {
    const { conflicts, removed, mine } = merged;
    return [
      conflicts.length > 0
        ? l10n.t('Changed by both: {0}', namesOf(conflicts))
        : l10n.t('You changed: {0}', namesOf(mine)),
      removed.length > 0
        ? l10n.t(
            'The other client removed or renamed {0}. Apply My Changes adds that again. Reload discards your changes.',
            namesOf(removed),
          )
        : l10n.t(
            'Apply My Changes overwrites only the fields that you changed; a list or a file that is named here counts as one. Reload discards your changes.',
          ),
    ];
  }
  if (entry) {
    return [l10n.t("Overwrite replaces only the entry '{0}'. Reload discards your changes.", entry.name)];
  }
  return isClusterReplaced || expectedRevision === undefined
    ? [l10n.t('Overwrite replaces the current value. Reload discards your changes.')]
    : [l10n.t('Overwrite discards the other changes. Reload discards yours.')];
}

function describeLineConflicts(fields: readonly string[], { overlaps, discarded }: LineConflicts): readonly string[] {
  const nameLines = (isAddition: boolean) =>
    overlaps
      .filter(({ kind }) => (kind === 'additions') === isAddition)
      .map(({ line }) => l10n.t('line {line}', { line: String(line) }));
  const added = nameLines(true);
  const replaced = nameLines(false);
  return presentItems([
    fields.length > 0 && l10n.t('Changed by both: {0}', namesOf(fields)),
    added.length > 0 && l10n.t('You both added lines at {0}. Apply My Changes keeps both additions.', namesOf(added)),
    replaced.length > 0 &&
      l10n.t(
        "The changes overlap at {0}. Apply My Changes keeps your version there, and the other client's changes everywhere else.",
        namesOf(replaced),
      ),
    discarded.length > 0 && l10n.t("That also discards the other client's change of {0}.", namesOf(discarded)),
    l10n.t('Reload discards your changes.'),
  ]);
}

function describeObstacle(obstacle: MergeObstacle): string {
  switch (obstacle.reason) {
    case 'sameField':
      return l10n.t('The edits contradict each other in these fields: {0}', namesOf(obstacle.fields));
    case 'block':
      return l10n.t('One edit moves, renames or replaces a block in which the other edit changes a line.');
    case 'broken':
      return l10n.t('With the changes of both, the text would no longer be valid in its format.');
  }
}

/** Maximum number of fields to name in the dialog. */
const maxNamed = 5;

function namesOf(fields: readonly string[]): string {
  return firstNames(fields, maxNamed, shortened) || l10n.t('no field');
}

async function compareTexts({ target, entry, current, readAt }: SaveConflict): Promise<void> {
  const title = l10n.t(
    '{0}: revision {1} ↔ your text',
    shortenedKey(target.key),
    numberText(current?.modRevision ?? readAt),
  );
  // Read at the store's revision, because the revision of the key itself may have been compacted.
  const theirs = uriFromKey(target, { revision: readAt, entry });
  await vscode.commands.executeCommand('vscode.diff', theirs, uriFromKey(target, { entry }), title);
  await vscode.commands.executeCommand('notifications.hideToasts');
}

async function reloadDocument({ target, entry }: SaveConflict): Promise<void> {
  const document = findOpenDocument(uriFromKey(target, { entry }).toString());
  if (document) {
    await vscode.window.showTextDocument(document);
    await vscode.commands.executeCommand('workbench.action.files.revert');
  }
}

/** Returns true if a key's lease expired or was revoked; false if it exists, if there is none or if that is unknown. */
export async function isLeaseGone(connection: Connection | undefined, lease: bigint): Promise<boolean> {
  const store = connection?.source?.store;
  // The user may not have the permission to list leases.
  return lease !== 0n && store !== undefined && (await store.leases.read(lease).catch(() => true)) === undefined;
}
