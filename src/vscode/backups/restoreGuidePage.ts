import * as l10n from '@vscode/l10n';
import type { AnswerOf } from '#capabilities/answer';
import { describeSystem, isDataDirectory, restoreGuideCapability } from '#capabilities/backups/index';
import { isCluster } from '#core/connections/connectionConfiguration';
import { distributions } from '#core/nodes/distributions';
import { usualDataDirectory } from '#core/nodes/nodePaths';
import { type System, systems } from '#core/nodes/nodeSetup';
import { shortened } from '#report/messageText';
import { connectedSource, isSample } from '../shared/connections/connectedSource';
import type { Connection } from '../shared/connections/connection';
import { showInputBox, showQuickPick } from '../shared/dialogs/dialogs';
import type { ReportKind } from '../shared/panels/reportTabs';
import { runInWindow } from '../shared/runInWindow';
import { chooseSnapshot } from './snapshotCommands';
import type { SnapshotServices } from './snapshotEntry';

/** Makes checklists for restoring a cluster from a snapshot, one tab per file. Restores nothing itself. */
export function restoreGuidePage(services: SnapshotServices): ReportKind<AnswerOf<typeof restoreGuideCapability>> {
  return {
    icon: 'archive',
    title: l10n.t('Restore Plan'),
    exported: { title: l10n.t('Export the Restore Plan'), suffix: 'restore' },
    view: ({ content }) => content.report,
    run: target => askAndPlan(services, target),
  };
}

async function askAndPlan(services: SnapshotServices, target: unknown) {
  const title = l10n.t('Restore Plan');
  const snapshot = await chooseSnapshot(services, target, title);
  const system = snapshot && (await chooseSystem(title));
  if (!snapshot || !system) {
    return undefined;
  }
  const distribution = distributions[system];
  const dataDirectory = distribution.isPlainEtcd ? await askDataDirectory(title) : distribution.dataDirectory;
  // The plan for a sample must not name the members of a user's cluster.
  const chosen: { readonly connection?: Connection } | undefined | '' =
    dataDirectory && (isSample(snapshot) ? {} : await chooseCluster(services, title));
  if (!chosen) {
    return undefined;
  }
  const source = await connectedSource(services.connections, snapshot.configuration.id);
  const { configuration } = source;
  const input = { system, dataDirectory, cluster: chosen.connection?.configuration.id };
  const progress = { title: l10n.t("Reading all of '{0}'", shortened(configuration.name)) };
  return { configuration, content: await runInWindow(services, restoreGuideCapability, source, input, progress) };
}

/**
 * Returns an object without a connection if no member answers any more, and undefined if the user closes the question.
 */
async function chooseCluster(
  services: SnapshotServices,
  title: string,
): Promise<{ readonly connection?: Connection } | undefined> {
  const live = services.connections.all.filter(isCluster);
  const items = [
    ...live.map(connection => ({
      label: shortened(connection.configuration.name),
      description: l10n.t('reads its members and its revision'),
      connection,
    })),
    {
      label: l10n.t('No Member Is Reachable'),
      description: l10n.t('uses the members that are listed in the snapshot'),
      connection: undefined,
    },
  ];
  const placeHolder = l10n.t('Choose the cluster that is to be restored');
  return showQuickPick(items, { title, placeHolder });
}

/** Units and distributions use different ones. A member that finds no data there starts an empty cluster. */
function askDataDirectory(title: string): Thenable<string | undefined> {
  return showInputBox({
    title,
    prompt: l10n.t(
      'The data directory of the members. Run this on one of them to see it: systemctl show etcd -p ExecStart -p Environment -p EnvironmentFiles',
    ),
    value: usualDataDirectory,
    validateInput: text =>
      isDataDirectory(text) ? undefined : l10n.t('Enter an absolute path, such as /var/lib/etcd/default.'),
  });
}

async function chooseSystem(title: string): Promise<System | undefined> {
  const items = systems.map(system => ({
    label: distributions[system].label,
    description: describeSystem(system).description,
    system,
  }));
  return (await showQuickPick(items, { title, placeHolder: l10n.t('Choose what runs etcd') }))?.system;
}
