import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { describeLogCopy, findExisting, locateDeleted } from '../../../capabilities/recovery';
import { emptyBytes } from '../../../core/base/bytes';
import { commands } from '../../../manifest/commands';
import { isCluster } from '../../../report/connectionConfiguration';
import { durationText, shortened } from '../../../report/messageText';
import { connectedCluster, otherFiles } from '../../shared/connections/connectedSource';
import type { Connection } from '../../shared/connections/connection';
import { chooseConnection } from '../../shared/dialogs/chooseConnection';
import { showInputBox, withCancellableProgress } from '../../shared/dialogs/dialogs';
import type { ReportKind, ReportTab } from '../../shared/panels/reportTabs';
import type { Services } from '../../shared/services';
import type { DeletionTarget } from '../../shared/targets/keyTarget';
import { isForComparison, type RecoveryContent, recoveryActions, recoveryView } from './recoveryView';

/** Guides from "I deleted something" to the place that still has it, one tab per cluster. */
export function recoveryKind(services: Services): ReportKind<RecoveryContent> {
  const title = l10n.t('Recover Deleted Keys');
  /** What the user has searched for, to search for it again. */
  let lastText = '';
  return {
    icon: 'history',
    title,
    tabTitle: name => l10n.t('Recover: {0}', name),
    view: ({ content }) => recoveryView(content),
    run: async target => {
      const cluster = await chooseConnection(services, target, { title, applies: isCluster });
      const text =
        cluster &&
        (await showInputBox({
          title: `${title}: ${shortened(cluster.configuration.name)}`,
          prompt: l10n.t(
            'Parts of what was deleted, such as a name, cm app-config or -n shop. Leave empty for everything.',
          ),
          value: lastText,
        }));
      if (!cluster || text === undefined) {
        return undefined;
      }
      lastText = text;
      return { configuration: cluster.configuration, content: await search(services, cluster, text) };
    },
    act: (action, tab, change) => act(services, action, tab, change),
  };
}

async function search(services: Services, cluster: Connection, text: string): Promise<RecoveryContent> {
  const { connections, log } = services;
  const { id, name } = cluster.configuration;
  const source = await connectedCluster(connections, id);
  const files = otherFiles(connections, id);
  return withCancellableProgress(
    l10n.t('Searching for deleted keys'),
    undefined,
    async (_report, signal): Promise<RecoveryContent> => {
      const sources = await locateDeleted(source, files, {
        text,
        signal,
        onUnreadable: (file, error) => log.error(`Searching ${file.configuration.id}`, error),
      });
      const isFound = sources.some(({ found }) => found > 0);
      const existing = text === '' || isFound ? undefined : await findExisting(source.reader, text, { signal });
      const copy = await describeLogCopy(source.store, { signal });
      return {
        ...{ name, text, sources, copy },
        existing,
        ...(copy.reach !== undefined && { reach: durationText(copy.reach) }),
      };
    },
  );
}

async function act(
  services: Services,
  action: string,
  { connectionId, content }: ReportTab<RecoveryContent>,
  change: (content: RecoveryContent) => void,
): Promise<void> {
  const run = (command: string, target?: unknown) => vscode.commands.executeCommand(command, target);
  const opening = {
    [recoveryActions.openLog]: commands.openLog,
    [recoveryActions.openSnapshot]: commands.openSnapshot,
  }[action];
  if (opening) {
    const cluster = services.connections.find(connectionId);
    if ((await run(opening)) && cluster) {
      change(await search(services, cluster, content.text));
    }
  } else if (action === recoveryActions.openExisting && content.existing) {
    await run(commands.openKey, { connectionId, key: content.existing.first });
  } else if (action === recoveryActions.saveSnapshot) {
    await run(commands.saveSnapshot, { connectionId });
  } else {
    const source = content.sources[Number(action.slice(recoveryActions.show.length))];
    if (source && isForComparison(source)) {
      await run(commands.compareWith, { connectionId: source.connectionId });
    } else if (source) {
      const target: DeletionTarget = {
        connectionId: source.connectionId,
        prefix: emptyBytes,
        text: content.text,
        omitsExpired: true,
      };
      await run(commands.showDeletedKeys, target);
    }
  }
}
