import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { changedFields, isRevisionRow, type RevisionRow, type SourcedRevision } from '../../capabilities/history';
import { readPast } from '../../core/keyspace/readKey';
import { lineOfChange } from '../../core/kubernetes/blame/fieldLines';
import { readNodesInThread } from '../../core/kubernetes/thread';
import { commands } from '../../manifest/commands';
import { lastSegment } from '../../report/keyInput';
import { numberText } from '../../report/messageText';
import { askRevision } from '../shared/dialogs/askRevision';
import { chooseConnection, pickConnection } from '../shared/dialogs/chooseConnection';
import { showInformationMessage } from '../shared/dialogs/dialogs';
import { pickKey } from '../shared/keyPicker/keyPicker';
import type { Services } from '../shared/services';
import { givenTarget } from '../shared/targets/commandTarget';
import { titleOfDocument } from '../shared/targets/documentTitle';
import { isKeyTarget, type KeyTarget } from '../shared/targets/keyTarget';
import { uriFromKey } from '../shared/targets/keyUri';
import type { HistoryView } from './historyView';

/** In bytes. Parsing a larger value would delay its diff. */
const maxSearched = 64 * 1024;

/** Shows the keyspace at an earlier revision in the tree: that of a row in the history, or one that the user enters. */
export async function browseAtRevision(services: Services, target: unknown): Promise<void> {
  const { connections } = services;
  const title = l10n.t('Browse at Revision');
  const connection = await chooseConnection(services, target, { title });
  if (!connection) {
    return;
  }
  const connectionId = connection.configuration.id;
  // A revision is shown only while the connection is open.
  await connections.reader(connectionId);
  const revision = isRevisionRow(target) ? target.revision : await askRevision(connections, connectionId, title);
  if (revision !== undefined) {
    connections.browseAt(connectionId, revision);
    await vscode.commands.executeCommand(commands.revealInTree, isRevisionRow(target) ? target : { connectionId });
  }
}

/** Shows the current revision in the tree again. */
export async function browseNow({ connections }: Services): Promise<void> {
  const connection = await pickConnection(connections, {
    title: l10n.t('Back to Current Revision'),
    applies: ({ browsedRevision }) => browsedRevision !== undefined,
    none: l10n.t('Every connection already shows its current revision.'),
  });
  if (connection) {
    connections.browseAt(connection.configuration.id, undefined);
  }
}

/** Shows the history of a key: that of a row, that of an editor, or one that the user enters, which may no longer exist. */
export async function showHistory(services: Services, view: HistoryView, given: unknown): Promise<void> {
  const target = givenTarget(given) ?? (await askForKey(services, given));
  if (target) {
    await view.show(target);
  }
}

async function askForKey(services: Services, given: unknown): Promise<KeyTarget | undefined> {
  const title = l10n.t('Show History');
  const connection = await chooseConnection(services, given, { title });
  const target = connection && (await pickKey(services, connection.configuration, { title, use: 'past' }));
  return isKeyTarget(target) ? target : undefined;
}

/**
 * Returns the row with revisions that can be read. Revisions are compacted while the view lists them, so this reads the history
 * again if necessary. If the row is no longer in it, informs the user and returns undefined.
 */
async function readableRow(services: Services, view: HistoryView, row: RevisionRow): Promise<RevisionRow | undefined> {
  const { key, written, previous } = row;
  for (const { connectionId, type, readRevision: revision } of previous ? [written, previous] : [written]) {
    const reader = await services.connections.reader(connectionId);
    if (type === 'put' && (await readPast(reader, key, { revision, keysOnly: true })) === 'compacted') {
      const found = (await view.refresh()).find(({ written: { modRevision } }) => modRevision === written.modRevision);
      if (!found) {
        void showInformationMessage(
          l10n.t(
            'Revision {0} was compacted and can no longer be read. It was removed from the history.',
            numberText(written.modRevision),
          ),
        );
      }
      return found;
    }
  }
  return row;
}

/** Opens the key at the revision of a row. For a deletion, opens the value before it. */
export async function openRevision(services: Services, view: HistoryView, given: unknown): Promise<void> {
  const row = isRevisionRow(given) ? await readableRow(services, view, given) : undefined;
  if (!row) {
    return;
  }
  const shown = row.written.type === 'put' ? row.written : row.previous;
  if (shown) {
    await vscode.commands.executeCommand(
      'vscode.open',
      uriAt(row, shown),
      { preview: true, preserveFocus: true },
      titleOfDocument({ ...row, revision: shown.readRevision }),
    );
  } else {
    void showInformationMessage(
      l10n.t('The key was deleted at this revision, and its previous value can no longer be read.'),
    );
  }
}

/** Opens a diff that shows what a write changed, or only the new value if the previous one was compacted in the meantime. */
export async function compareWithPrevious(services: Services, view: HistoryView, given: unknown): Promise<void> {
  const row = isRevisionRow(given) ? await readableRow(services, view, given) : undefined;
  if (row && !row.previous) {
    await openRevision(services, view, row);
  } else if (row?.previous) {
    const { previous, written } = row;
    await compare(
      uriAt(row, previous),
      uriAt(row, written),
      titleOf(row, `${numberText(previous.modRevision)} ↔ ${numberText(written.modRevision)}`),
      // The diff reports it if the value cannot be read.
      await placeOfChange(row).catch(() => undefined),
    );
  }
}

/** Returns the position of the first field that a row names. The first line that differs is usually only `generation`. */
async function placeOfChange(row: RevisionRow): Promise<vscode.Range | undefined> {
  const [field] = changedFields(row);
  if (!field || field.what === 'removed' || (row.details?.size ?? 0) > maxSearched) {
    return undefined;
  }
  const text = (await vscode.workspace.openTextDocument(uriAt(row, row.written))).getText();
  const root = await readNodesInThread(text, text.startsWith('{') ? 'json' : 'yaml');
  const line = root && lineOfChange(text, root, field);
  return line === undefined ? undefined : new vscode.Range(line, 0, line, 0);
}

/** Opens a diff of a revision and the current value. The current value can be edited if the key can. */
export async function compareWithCurrent(services: Services, view: HistoryView, given: unknown): Promise<void> {
  const row = isRevisionRow(given) ? await readableRow(services, view, given) : undefined;
  if (row) {
    const shown = row.written.type === 'put' ? row.written : (row.previous ?? row.written);
    const now = l10n.t('{0} ↔ current', numberText(shown.modRevision));
    await compare(uriAt(row, shown), uriFromKey({ connectionId: row.subjectId, key: row.key }), titleOf(row, now));
  }
}

async function compare(before: vscode.Uri, after: vscode.Uri, title: string, selection?: vscode.Range): Promise<void> {
  const options = { preview: true, preserveFocus: true, selection };
  await vscode.commands.executeCommand('vscode.diff', before, after, title, options);
}

function uriAt({ key }: RevisionRow, { connectionId, readRevision }: SourcedRevision): vscode.Uri {
  return uriFromKey({ connectionId, key }, { revision: readRevision });
}

function titleOf({ key }: RevisionRow, revisions: string): string {
  return `${lastSegment(key)} (${revisions})`;
}
