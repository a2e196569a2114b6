import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { ComparisonRequest, ListedDifference, Side } from '#capabilities/recovery/index';
import { hasCode } from '#core/base/errors';
import { lastSegment, shortenedKey } from '#report/keyInput';
import { shortened } from '#report/messageText';
import { type Connections, etcdPrefixesOf } from '../../shared/connections/connection';
import { revisionIn } from '../../shared/connections/revisionIn';
import { showInformationMessage } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { missingUri, uriFromKey } from '../../shared/targets/keyUri';
import { offerMessageType } from './offerMessageType';

interface SideDocument {
  readonly uri: vscode.Uri;
  readonly title: string;
  readonly exists: boolean;
}

/** The URIs of an open diff, which identify its tab. */
export interface OpenedDifference {
  readonly left: vscode.Uri;
  readonly right: vscode.Uri;
}

/**
 * Opens a VS Code diff of the decoded values. Each side is shown at the revision at which it was compared. If that
 * revision has been compacted, the current value is shown instead.
 * @throws EtcdscopeError `revision.compacted` if the comparison requested that revision explicitly.
 */
export async function openDifference(
  services: Pick<Services, 'connections'>,
  request: ComparisonRequest,
  difference: ListedDifference,
  options: vscode.TextDocumentShowOptions = {},
): Promise<OpenedDifference> {
  const [left, right] = await Promise.all([
    readDocument(services, request, difference, 'left'),
    readDocument(services, request, difference, 'right'),
  ]);
  await showDiff(difference.key, left, right, options);
  if (left.exists && right.exists) {
    // Not awaited, because the diff is already open.
    void offerMessageType(
      [difference.leftKey ?? difference.key, difference.key],
      etcdPrefixesOf(services.connections, request.right.connectionId),
    );
    await explainHiddenFields(difference.key, left, right);
  }
  return { left: left.uri, right: right.uri };
}

/** Closes the tabs of a diff that is outdated. */
export async function closeDifference({ left, right }: OpenedDifference): Promise<void> {
  const isMeant = ({ input }: vscode.Tab) =>
    input instanceof vscode.TabInputTextDiff &&
    input.original.toString() === left.toString() &&
    input.modified.toString() === right.toString();
  const tabs = vscode.window.tabGroups.all.flatMap(group => group.tabs).filter(isMeant);
  if (tabs.length > 0) {
    await vscode.window.tabGroups.close(tabs, true);
  }
}

async function readDocument(
  { connections }: Pick<Services, 'connections'>,
  request: ComparisonRequest,
  difference: ListedDifference,
  side: Side,
): Promise<SideDocument> {
  const { connectionId } = request[side];
  const key = (side === 'left' && difference.leftKey) || difference.key;
  const revision = side === 'left' ? difference.leftRevision : difference.rightRevision;
  if (!difference[side]) {
    const title = l10n.t('{0} (does not exist)', nameOf(connections, connectionId));
    return { uri: missingUri({ connectionId, key }), title, exists: false };
  }
  const reader = await connections.reader(connectionId);
  const existing = (at: bigint | undefined) => ({
    uri: uriFromKey({ connectionId, key }, { revision: at }),
    title: sideText(connections, connectionId, at),
    exists: true,
  });
  try {
    await reader.range({ key, revision, keysOnly: true });
    return existing(revision);
  } catch (error) {
    if (!hasCode(error, 'revision.compacted') || request[side].revision !== undefined) {
      throw error;
    }
    return existing(undefined);
  }
}

async function showDiff(
  key: Uint8Array,
  left: SideDocument,
  right: SideDocument,
  options: vscode.TextDocumentShowOptions,
): Promise<void> {
  const title = `${lastSegment(key)}: ${left.title} ↔ ${right.title}`;
  await vscode.commands.executeCommand('vscode.diff', left.uri, right.uri, title, { preview: true, ...options });
}

/** Explains an empty diff: values can differ in parts that their documents do not show, such as managedFields. */
async function explainHiddenFields(key: Uint8Array, left: SideDocument, right: SideDocument): Promise<void> {
  const [before, after] = await Promise.all([
    vscode.workspace.openTextDocument(left.uri),
    vscode.workspace.openTextDocument(right.uri),
  ]);
  if (before.getText() !== after.getText()) {
    return;
  }
  const compareBytes = l10n.t('Compare Bytes');
  const message = l10n.t(
    "The values of '{0}' differ only in parts that their documents do not show, such as managedFields or their encryption.",
    shortenedKey(key),
  );
  // Not awaited, because the diff is already open.
  void showInformationMessage(message, compareBytes).then(async choice => {
    if (choice === compareBytes) {
      await showDiff(key, asBytes(left), asBytes(right), {});
    }
  });
}

function asBytes(side: SideDocument): SideDocument {
  const query = [side.uri.query, 'format=hex'].filter(part => part !== '').join('&');
  return { ...side, uri: side.uri.with({ query }) };
}

/**
 * Returns the name of a side for titles, such as "kubernetes-a @ 1,460", or "kubernetes-a, current" without a revision.
 */
function sideText(connections: Pick<Connections, 'find'>, connectionId: string, revision: bigint | undefined): string {
  const name = nameOf(connections, connectionId);
  return revision === undefined
    ? l10n.t('{0}, current', name)
    : `${name} @ ${revisionIn(connections.find(connectionId), revision)}`;
}

/** Returns the name of a connection, shortened to fit a title. */
export function nameOf(connections: Pick<Connections, 'find'>, connectionId: string): string {
  return shortened(connections.find(connectionId)?.configuration.name ?? connectionId);
}
