import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { Area } from '../../core/inspection';
import type { CommandId } from '../../manifest/commands';
import { commands } from '../../manifest/commands';
import { shownKey } from '../../report/shownKey';
import { isLive, isReadOnly } from '../shared/connections/connection';
import { showQuickPick } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';

interface Choice {
  readonly label: string;
  readonly command: CommandId;
  /** True if it needs a cluster that permits it. */
  readonly isFor?: 'live' | 'writable';
}

/** Lets the user choose what to do with a key or a prefix that an inspection has found. */
export async function offerActions(
  { connections }: Services,
  connectionId: string,
  { key, isPrefix }: Pick<Area, 'key' | 'isPrefix'>,
): Promise<void> {
  const connection = connections.find(connectionId);
  const choices: readonly Choice[] = isPrefix
    ? [
        { label: l10n.t('Reveal in Tree'), command: commands.revealInTree },
        { label: l10n.t('Search Keys…'), command: commands.searchKeys },
        { label: l10n.t('Watch…'), command: commands.watch, isFor: 'live' },
        { label: l10n.t('Delete Prefix…'), command: commands.deletePrefix, isFor: 'writable' },
      ]
    : [
        { label: l10n.t('Open Key'), command: commands.openKey },
        { label: l10n.t('Reveal in Tree'), command: commands.revealInTree },
        { label: l10n.t('Show History…'), command: commands.showHistory },
        { label: l10n.t('Watch…'), command: commands.watch, isFor: 'live' },
        { label: l10n.t('Delete Key…'), command: commands.deleteKey, isFor: 'writable' },
      ];
  const canWatch = connection !== undefined && isLive(connection) && connection.browsedRevision === undefined;
  const canWrite = canWatch && !isReadOnly(connection);
  const offered = choices.filter(({ isFor }) => (isFor === 'writable' ? canWrite : isFor !== 'live' || canWatch));
  const title = key.length === 0 ? l10n.t('All Keys') : shownKey(key);
  const chosen = await showQuickPick(offered, { title, placeHolder: l10n.t('Choose an action') });
  if (chosen) {
    const target = isPrefix ? { connectionId, prefix: key } : { connectionId, key };
    await vscode.commands.executeCommand(chosen.command, target);
  }
}
