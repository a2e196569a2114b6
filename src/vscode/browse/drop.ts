import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { concatBytes, emptyBytes, equalBytes } from '#core/base/bytes';
import { commonDirectory, type Delimiters, delimitersFrom, parentByDelimiter } from '#core/keyspace/delimiters';
import { commands } from '#manifest/commands';
import { shortened } from '#report/messageText';
import { offerCommands, showInformationMessage } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';
import { delimiterOf } from '../shared/settings';
import type { CopyTarget } from '../shared/targets/copyTarget';
import { connectionIdOf } from '../shared/targets/selectedRows';
import type { TreeNode } from './treeNode';

export interface Drop {
  readonly dropped: vscode.DataTransfer;
  /** The rows of this view that were dragged. */
  readonly own: readonly TreeNode[];
  readonly onto: TreeNode | undefined;
}

/**
 * Moves a dragged row into the directory that it was dropped on. Opens dropped files as snapshots, regardless of their
 * type.
 */
export async function drop(services: Services, { dropped, own, onto }: Drop): Promise<void> {
  const [row, ...others] = own;
  if (row && onto && onto.connectionId !== row.connectionId) {
    offerCopy(services, own, onto);
  } else if (others.length > 0) {
    void showInformationMessage(l10n.t('Move one key or directory at a time.'));
  } else {
    if (row) {
      await moveInto(services, row, onto);
    } else {
      await openFiles(dropped);
    }
  }
}

/** Offers to copy what was dropped on a different connection into the directory there. */
function offerCopy({ connections }: Services, rows: readonly TreeNode[], onto: TreeNode): void {
  const copied = rows.filter(row => row.kind === 'key' || row.kind === 'prefix');
  const isPlace = onto.kind === 'connection' || keyOf(onto) !== undefined;
  const sourceId = isPlace && copied.length > 0 ? connectionIdOf(copied) : undefined;
  const [from, to] = [sourceId, onto.connectionId].map(id => connections.find(id ?? '')?.configuration);
  if (!from || !to) {
    return;
  }
  const delimiters = delimitersFrom(delimiterOf(from));
  const parents = copied.map(row => parentByDelimiter(keyOf(row) ?? emptyBytes, delimiters));
  const target: CopyTarget = {
    rows: copied,
    to: to.id,
    mapping: { from: commonDirectory(parents, delimiters), to: directoryOf(onto, delimitersFrom(delimiterOf(to))) },
  };
  const copy = l10n.t('Copy to {0}…', shortened(to.name));
  const message = l10n.t('Keys can only be moved within one connection.');
  void offerCommands(showInformationMessage, message, [copy, commands.copyToConnection, target]);
}

/** Returns the directory of a row, or that in which a key is. */
function directoryOf(row: TreeNode, delimiters: Delimiters): Uint8Array {
  const name = keyOf(row) ?? emptyBytes;
  return row.kind === 'key' ? parentByDelimiter(name, delimiters) : name;
}

async function moveInto({ connections }: Services, dragged: TreeNode, onto: TreeNode | undefined): Promise<void> {
  const configuration = connections.find(dragged.connectionId)?.configuration;
  const name = keyOf(dragged);
  if (!name || !onto || !configuration || !(onto.kind === 'connection' || keyOf(onto))) {
    return;
  }
  const delimiters = delimitersFrom(delimiterOf(configuration));
  const renamed = concatBytes(directoryOf(onto, delimiters), name.subarray(parentByDelimiter(name, delimiters).length));
  if (!equalBytes(renamed, name)) {
    await vscode.commands.executeCommand(commands.renameKey, dragged, renamed);
  }
}

function keyOf(node: TreeNode): Uint8Array | undefined {
  if (node.kind === 'key') {
    return node.key;
  }
  return node.kind === 'prefix' ? node.prefix : undefined;
}

async function openFiles(dropped: vscode.DataTransfer): Promise<void> {
  const list = await dropped.get('text/uri-list')?.asString();
  const uris = list ? urisOfList(list) : [...dropped].flatMap(([, item]) => item.asFile()?.uri ?? []);
  if (uris.length > 0) {
    await vscode.commands.executeCommand(commands.openSnapshot, uris[0], uris);
  } else {
    void showInformationMessage(
      l10n.t('Only files on this machine can be dropped here. Use Open Snapshot File… instead.'),
    );
  }
}

/** Parses a URI list as defined in RFC 2483, section 5: one URI per line, and comments. */
function urisOfList(list: string): vscode.Uri[] {
  return list
    .split(/\r?\n/)
    .filter(line => line !== '' && !line.startsWith('#'))
    .map(line => vscode.Uri.parse(line, true));
}
