import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { lastSegment, shortenedKey } from '#report/keyInput';
import { etcdPrefixesOf } from '../../shared/connections/connection';
import { showInformationMessage } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { isKeyTarget, type KeyTarget, rowsOf } from '../../shared/targets/keyTarget';
import { uriFromKey } from '../../shared/targets/keyUri';
import { offerMessageType } from './offerMessageType';
import { nameOf } from './openDifference';

/** Opens a diff of the values of two selected keys. */
export async function compareSelected(services: Services, row: unknown, selected: unknown): Promise<void> {
  const [left, right, ...others] = rowsOf(row, selected).filter(isKeyTarget);
  if (!left || !right || others.length > 0) {
    void showInformationMessage(l10n.t('Select two keys to compare their values.'));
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
