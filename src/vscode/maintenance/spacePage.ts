import * as l10n from '@vscode/l10n';
import { LRUCache } from 'lru-cache';
import * as vscode from 'vscode';
import {
  type EarlierAnalysis,
  minInterval,
  type SpaceAnalysis,
  spaceCapability,
} from '#capabilities/maintenance/index';
import type { SpaceArea } from '#core/inspection/spaceTotals';
import { type CommandId, commands } from '#manifest/commands';
import { about } from '#report/buttons';
import { shownKey } from '#report/keyInput';
import { shortened } from '#report/messageText';
import { shownSource } from '../shared/connections/connectedSource';
import { isLive, isReadOnly } from '../shared/connections/connection';
import { pickConnection } from '../shared/dialogs/chooseConnection';
import { showQuickPick } from '../shared/dialogs/dialogs';
import { capabilityPage } from '../shared/panels/capabilityPage';
import { runInWindow } from '../shared/runInWindow';
import type { Services } from '../shared/services';
import { delimiterOf } from '../shared/settings';

/** The number of connections whose last analysis is kept to compare the next one with. */
const maxKept = 20;

/** Reads all keys of a cluster or file, and shows what takes the space. */
export function spacePage(services: Services) {
  /** By connection, also after its tab was closed. */
  const last = new LRUCache<string, EarlierAnalysis>({ max: maxKept });
  return capabilityPage(services, spaceCapability, {
    icon: 'pie-chart',
    outdatedBy: ['keys', 'members'],
    progressTitle,
    exported: { title: l10n.t('Export the Analysis'), suffix: 'space' },
    ask: ({ configuration }) => ({ delimiter: delimiterOf(configuration) }),
    complete: (analysis, connectionId) => {
      const before = last.get(connectionId);
      if (!before || analysis.takenAt - before.takenAt >= minInterval) {
        last.set(connectionId, earlierOf(analysis));
      }
      return before ? { ...analysis, before } : analysis;
    },
    act: async (button, { connectionId, result, show }) => {
      if (button.id === 'actOnKeys') {
        await offerActions(services, connectionId, button[about]);
        return;
      }
      const before = await chooseEarlier(services, connectionId);
      if (before) {
        show({ ...result, before });
      }
    },
  });
}

function progressTitle(name: string): string {
  return l10n.t("Reading all keys of '{0}'", name);
}

/** Analyzes a different connection that the user chooses, such as the backup of last Monday. */
async function chooseEarlier(services: Services, connectionId: string): Promise<EarlierAnalysis | undefined> {
  const other = await pickConnection(services, {
    title: l10n.t('Compare With'),
    applies: ({ configuration }) => configuration.id !== connectionId,
    none: l10n.t('Open an earlier snapshot first, with "etcd: Open Snapshot File…".'),
  });
  if (!other) {
    return undefined;
  }
  const { id, name } = other.configuration;
  const source = await shownSource(services.connections, id);
  const input = { delimiter: delimiterOf(other.configuration) };
  const { result } = await runInWindow(services, spaceCapability, source, input, {
    title: progressTitle(shortened(name)),
  });
  const { database: _, ...keys } = earlierOf(result);
  return { ...keys, source: name || id };
}

function earlierOf({ report, database, takenAt, time }: SpaceAnalysis): EarlierAnalysis {
  const { revision, prefixes, root } = report;
  const { keys, bytes, writes, past } = root;
  return { revision, prefixes, whole: { keys, bytes, writes, past }, ...(database && { database }), takenAt, time };
}

interface Choice {
  readonly label: string;
  readonly command: CommandId;
  /** True if it needs a cluster that permits it. */
  readonly isFor?: 'live' | 'writable';
}

/** Lets the user choose what to do with a key or a prefix that an inspection has found. */
async function offerActions(
  { connections }: Services,
  connectionId: string,
  { key, isPrefix }: Pick<SpaceArea, 'key' | 'isPrefix'>,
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
        { label: l10n.t('History…'), command: commands.showHistory },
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
