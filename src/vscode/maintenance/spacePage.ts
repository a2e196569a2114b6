import * as l10n from '@vscode/l10n';
import { LRUCache } from 'lru-cache';
import * as vscode from 'vscode';
import {
  type EarlierAnalysis,
  findSpaceTarget,
  minInterval,
  parseSpaceAction,
  type SpaceAnalysis,
  spaceCapability,
} from '../../capabilities/maintenance';
import type { Source } from '../../capabilities/source';
import type { Area } from '../../core/inspection/space/spaceTree';
import { type CommandId, commands } from '../../manifest/commands';
import { shownKey } from '../../report/keyInput';
import { shortened } from '../../report/messageText';
import { isLive, isReadOnly } from '../shared/connections/connection';
import { pickConnection } from '../shared/dialogs/chooseConnection';
import { showQuickPick } from '../shared/dialogs/dialogs';
import { capabilityReport, inspectedKeyspace, runWithProgress } from '../shared/panels/capabilityReport';
import type { ReportKind } from '../shared/panels/reportTabs';
import type { Services } from '../shared/services';
import { delimiterOf } from '../shared/settings';

/** The number of connections whose last analysis is kept to compare the next one with. */
const maxKept = 20;

/** Reads all keys of a cluster or file, and shows what takes the space. */
export function spacePage(services: Services): ReportKind<SpaceAnalysis> {
  /** By connection, also after its tab was closed. */
  const last = new LRUCache<string, EarlierAnalysis>({ max: maxKept });
  return capabilityReport(services, spaceCapability, {
    icon: 'pie-chart',
    tabTitle: name => l10n.t('Space: {0}', name),
    exported: { title: l10n.t('Export the Analysis'), suffix: 'space' },
    inspect: async source => {
      const { id } = source.configuration;
      const analysis = await measure(services, source);
      const before = last.get(id);
      if (!before || analysis.takenAt - before.takenAt >= minInterval) {
        last.set(id, earlierOf(analysis));
      }
      return { ...analysis, ...(before && { before }) };
    },
    act: async (id, { connectionId, content }, change) => {
      const action = parseSpaceAction(id);
      if (action?.kind === 'freeSpace') {
        await vscode.commands.executeCommand(commands.freeSpace, { connectionId });
      } else if (action?.kind === 'compare') {
        const before = await chooseEarlier(services, connectionId);
        if (before) {
          change({ ...content, before });
        }
      } else {
        const target = action && findSpaceTarget(content.report, action);
        if (target) {
          await offerActions(services, connectionId, target);
        }
      }
    },
  });
}

function measure(services: Services, source: Source): Promise<SpaceAnalysis> {
  const { configuration } = source;
  const title = l10n.t("Reading all keys of '{0}'", shortened(configuration.name));
  return runWithProgress(services, spaceCapability, source, {
    input: { delimiter: delimiterOf(configuration) },
    title,
  });
}

/** Analyzes a different connection that the user chooses, such as the backup of last Monday. */
async function chooseEarlier(services: Services, connectionId: string): Promise<EarlierAnalysis | undefined> {
  const other = await pickConnection(services.connections, {
    title: l10n.t('Compare With'),
    applies: ({ configuration }) => configuration.id !== connectionId,
    none: l10n.t('Open an earlier snapshot first, with "etcd: Open Snapshot File…".'),
  });
  if (!other) {
    return undefined;
  }
  const { id, name } = other.configuration;
  const { database: _, ...keys } = earlierOf(await measure(services, await inspectedKeyspace(services, other)));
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
