import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { commands } from '#manifest/commands';
import { lastSegment, shortenedKey } from '#report/keyInput';
import { etcdPrefixesOf } from '../../shared/connections/connection';
import { showInformationMessage } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { isKeyTarget, isPrefixTarget, type KeyTarget, rowsOf } from '../../shared/targets/keyTarget';
import { uriFromKey } from '../../shared/targets/keyUri';
import { offerMessageType } from './offerMessageType';
import { nameOf } from './openDifference';

/** Opens a diff of the values of two selected keys, or the comparison of two selected directories. */
export async function compareSelected(services: Services, row: unknown, selected: unknown): Promise<void> {
  const [left, right, ...others] = rowsOf(row, selected);
  if (isPrefixTarget(left) && isPrefixTarget(right) && others.length === 0) {
    const { connectionId, prefix } = left;
    await vscode.commands.executeCommand(commands.compareWith, { connectionId, prefix, other: right });
    return;
  }
  if (!isKeyTarget(left) || !isKeyTarget(right) || others.length > 0) {
    void showInformationMessage(l10n.t('Select two keys or two directories to compare them.'));
    return;
  }
  const uris = [left, right].map(target => uriFromKey(target, { revision: target.revision }));
  await vscode.commands.executeCommand('vscode.diff', ...uris, titleOf(services, left, right), { preview: true });
  void offerMessageType([left.key, right.key], etcdPrefixesOf(services.connections, right.connectionId));
}

/** Names the keys by what distinguishes them: their last segment, the whole key, or the connection. */
function titleOf({ connections }: Services, left: KeyTarget, right: KeyTarget): string {
  const namings = [
    ({ key }: KeyTarget) => lastSegment(key),
    ({ key }: KeyTarget) => shortenedKey(key),
    ({ key, connectionId }: KeyTarget) => `${lastSegment(key)} (${nameOf(connections, connectionId)})`,
  ];
  const naming = namings.find(name => name(left) !== name(right)) ?? (({ key }) => lastSegment(key));
  return `${naming(left)} ↔ ${naming(right)}`;
}
