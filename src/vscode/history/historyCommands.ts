import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { changedFields, type RevisionRow, type SourcedRevision } from '#capabilities/history/index';
import { lineOfChange } from '#core/values/fieldLines';
import { readNodesInThread } from '#core/values/textThread';
import { commands } from '#manifest/commands';
import { lastSegment } from '#report/keyInput';
import { numberText } from '#report/messageText';
import { askRevision } from '../shared/dialogs/askRevision';
import { chooseConnection, pickConnection } from '../shared/dialogs/chooseConnection';
import { showInformationMessage } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';
import { givenTarget } from '../shared/targets/commandTarget';
import { titleOfDocument } from '../shared/targets/documentTitle';
import { isKeyTarget } from '../shared/targets/keyTarget';
import { uriFromKey } from '../shared/targets/keyUri';

/** In bytes. Parsing a larger value would delay its diff. */
const maxSearched = 64 * 1024;

/** A value or a diff opens beside the page, so that the user can go through its rows. */
export const besidePage = { preview: true, preserveFocus: true, viewColumn: vscode.ViewColumn.Beside } as const;

/**
 * Shows the keyspace at an earlier revision in the tree: that of a write in the history, or one that the user enters.
 */
export async function browseAtRevision(services: Services, target: unknown): Promise<void> {
  const { connections } = services;
  const title = l10n.t('Browse at Revision');
  const connection = await chooseConnection(services, target, { title });
  if (!connection) {
    return;
  }
  const connectionId = connection.configuration.id;
  // A revision is shown only while the connection is open.
  const reader = await connections.reader(connectionId);
  const write = isKeyTarget(target) && target.revision !== undefined ? target : undefined;
  if (write) {
    // This fails if the revision has been compacted since it was listed.
    await reader.range({ key: write.key, revision: write.revision, countOnly: true });
  }
  const revision = write?.revision ?? (await askRevision(connections, connectionId, title));
  if (revision !== undefined) {
    connections.browseAt(connectionId, revision);
    await vscode.commands.executeCommand(commands.revealInTree, write ?? { connectionId });
  }
}

/** Shows the current revision in the tree again. */
export async function browseNow(services: Services): Promise<void> {
  const { connections } = services;
  const connection = await pickConnection(services, {
    title: l10n.t('Back to Current Revision'),
    applies: ({ browsedRevision }) => browsedRevision !== undefined,
    none: l10n.t('Every connection already shows its current revision.'),
  });
  if (connection) {
    connections.browseAt(connection.configuration.id, undefined);
  }
}

/** Opens the key at the revision of a row. For a deletion, opens the value before it. */
async function openRevision(row: RevisionRow): Promise<void> {
  const shown = row.written.type === 'put' ? row.written : row.previous;
  if (!shown) {
    void showInformationMessage(
      l10n.t('The key was deleted at this revision, and its previous value can no longer be read.'),
    );
    return;
  }
  const title = titleOfDocument({ ...row, revision: shown.readRevision });
  await vscode.commands.executeCommand('vscode.open', uriAt(row, shown), besidePage, title);
}

/** Opens a diff that shows what a write changed. If only one of its sides has a value, opens that. */
export async function compareWrite(row: RevisionRow): Promise<void> {
  const { key, previous, written } = row;
  if (!previous || written.type === 'delete') {
    await openRevision(row);
    return;
  }
  const title = `${lastSegment(key)} (${numberText(previous.modRevision)} ↔ ${numberText(written.modRevision)})`;
  // The diff reports it if the value cannot be read.
  const selection = await placeOfChange(row).catch(() => undefined);
  const options = { ...besidePage, selection };
  await vscode.commands.executeCommand('vscode.diff', uriAt(row, previous), uriAt(row, written), title, options);
}

/**
 * Returns the position of the first field that a row names. The first line that differs is usually only `generation`.
 */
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

/** Opens a diff of the earlier revision in an editor and the current value, which can be edited if the key can. */
export async function compareWithCurrent(given: unknown): Promise<void> {
  const { connectionId, key, revision } = givenTarget(given) ?? {};
  if (connectionId === undefined || !key || revision === undefined) {
    void showInformationMessage(l10n.t('Open an earlier revision of a key first.'));
    return;
  }
  const target = { connectionId, key };
  const title = `${lastSegment(key)} (${l10n.t('{0} ↔ current', numberText(revision))})`;
  await vscode.commands.executeCommand('vscode.diff', uriFromKey(target, { revision }), uriFromKey(target), title);
}

function uriAt({ key }: RevisionRow, { connectionId, readRevision }: SourcedRevision): vscode.Uri {
  return uriFromKey({ connectionId, key }, { revision: readRevision });
}
