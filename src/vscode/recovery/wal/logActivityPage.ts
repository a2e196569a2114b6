import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { beforeThisAction } from '../../../capabilities/backups/rebuild/earlierMoment';
import {
  browsedRevision,
  groupsOf,
  type LogActivityContent,
  logActivityActions,
  logActivityCapability,
  logActivityView,
  lostIn,
  revisionBefore,
  selectedSpan,
} from '../../../capabilities/recovery';
import { areSameClusters } from '../../../capabilities/sameCluster';
import type { Source } from '../../../capabilities/source';
import { emptyBytes } from '../../../core/base/bytes';
import { addEtcdPrefixes, registryPrefixes } from '../../../core/kubernetes/registryPath';
import { commands } from '../../../manifest/commands';
import { type ConnectionConfiguration, isFile } from '../../../report/connectionConfiguration';
import { shortened } from '../../../report/messageText';
import { connectedSource } from '../../shared/connections/connectedSource';
import type { Connections } from '../../shared/connections/connection';
import { chooseConnection } from '../../shared/dialogs/chooseConnection';
import { withCancellableProgress } from '../../shared/dialogs/dialogs';
import type { ReportKind, ReportTab } from '../../shared/panels/reportTabs';
import type { Services } from '../../shared/services';
import { delimiterOf } from '../../shared/settings';
import type { DeletionTarget } from '../../shared/targets/keyTarget';

/** Timelines of files, one tab per file: when was it written to, what was deleted, and how to get that back. */
export function logActivityPage(services: Services): ReportKind<LogActivityContent> {
  return {
    icon: 'history',
    title: l10n.t('Timeline'),
    tabTitle: name => l10n.t('Timeline: {0}', name),
    closesWithConnection: true,
    view: ({ content }) => logActivityView(content),
    run: async target => {
      const connection = await chooseConnection(services, target, {
        title: l10n.t('Show Timeline'),
        applies: isFile,
        none: l10n.t('Open a write-ahead log or a snapshot first.'),
      });
      const content = connection && (await read(services, connection.configuration));
      return content && { configuration: connection.configuration, content };
    },
    act: (action, tab) => act(services, action, tab),
    select: ([from, to], content) =>
      from <= to && to < content.timeline.periods.length ? { ...content, selected: [from, to] } : content,
  };
}

async function read(
  { connections }: Services,
  configuration: ConnectionConfiguration,
): Promise<LogActivityContent | undefined> {
  const { id, name } = configuration;
  const source = await connectedSource(connections, id);
  if (source.kind === 'cluster') {
    return undefined;
  }
  await adoptClusterPrefixes(connections, source);
  const delimited = { ...source, configuration: { ...configuration, delimiter: delimiterOf(configuration) } };
  const title = l10n.t("Reading the timeline of '{0}'", shortened(name));
  return withCancellableProgress(title, undefined, (_report, signal) =>
    logActivityCapability.run(delimited, {}, { signal }),
  );
}

async function act(
  { connections }: Services,
  action: string,
  { connectionId, content }: ReportTab<LogActivityContent>,
): Promise<void> {
  if (action === logActivityActions.browse) {
    connections.browseAt(connectionId, browsedRevision(content));
    await vscode.commands.executeCommand(commands.revealInTree, { connectionId });
    return;
  }
  const found = lostIn(content.timeline.lost, selectedSpan(content));
  if (action === beforeThisAction().id) {
    const revision = String(revisionBefore(found, content.requests));
    await vscode.commands.executeCommand(commands.rebuildSnapshot, { connectionId, revision });
    return;
  }
  const group = action.startsWith(logActivityActions.group)
    ? groupsOf(found)[Number(action.slice(logActivityActions.group.length))]
    : undefined;
  const keys = (group?.keys ?? found).map(({ key }) => key);
  const target: DeletionTarget = { connectionId, prefix: emptyBytes, keys };
  await vscode.commands.executeCommand(commands.showDeletedKeys, target);
}

/** A log without its beginning can lack the keys by which the prefix of an API server is found. Its cluster still knows it. */
async function adoptClusterPrefixes({ all }: Connections, file: Source): Promise<void> {
  for (const { source } of all) {
    const hasOwnPrefix = source?.kind === 'cluster' && (source.etcdPrefixes?.size ?? 0) > registryPrefixes.length;
    if (hasOwnPrefix && (await areSameClusters(file, source))) {
      addEtcdPrefixes(file, source.etcdPrefixes);
    }
  }
}
