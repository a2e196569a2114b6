import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import {
  type BackupFile,
  type BackupPlan,
  type ClusterEtcd,
  cronFiles,
  cronJobFiles,
  imageOfEtcd,
  pkiWarning,
  schedules,
  systemdFiles,
} from '#capabilities/backups/index';
import { storesKubernetes } from '#capabilities/knownRegistries';
import { presentItems } from '#core/base/collections';
import { numberText } from '#report/messageText';
import { readableReader } from '../shared/connections/connectedSource';
import { chooseCluster } from '../shared/dialogs/chooseConnection';
import { showQuickPick, withCancellableProgress } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';

/** Asks how and when to back up a cluster, and opens the files for it as unsaved documents. */
export async function scheduleBackups(services: Services, target: unknown): Promise<void> {
  const title = l10n.t('Schedule Backups');
  const connection = await chooseCluster(services, target, title);
  if (!connection) {
    return;
  }
  const { configuration, source } = connection;
  // A cluster that is down can be scheduled as well. It then gets all choices.
  const hasKubernetes = (source && (await storesKubernetes(source.wholeReader).catch(() => undefined))) ?? true;
  const systems = presentItems([
    {
      label: l10n.t('systemd Timer'),
      detail: l10n.t('A script, a service and a timer for a machine of the cluster'),
      files: systemdFiles,
    },
    {
      label: l10n.t('cron'),
      detail: l10n.t('A script for a machine of the cluster, and a line for cron'),
      files: cronFiles,
    },
    hasKubernetes && {
      label: l10n.t('Kubernetes CronJob'),
      detail: l10n.t('For a control plane that was set up with kubeadm'),
      files: async (plan: BackupPlan) => cronJobFiles(plan, await findEtcd(services, configuration.id)),
    },
  ]);
  const system = await showQuickPick(systems, { title, placeHolder: l10n.t('Choose what runs the backups') });
  const times = [
    { label: l10n.t('Daily at 02:30'), schedule: schedules.daily },
    { label: l10n.t('Every 6 Hours'), schedule: schedules.everySixHours },
    { label: l10n.t('Hourly'), schedule: schedules.hourly },
  ].map(time => ({ ...time, description: l10n.t('keeps {0} backups', numberText(time.schedule.keep)) }));
  const time = system && (await showQuickPick(times, { title, placeHolder: l10n.t('Choose when to save a backup') }));
  if (!time) {
    return;
  }
  const savesPki = hasKubernetes ? await askToSavePki(title) : false;
  if (savesPki !== undefined) {
    await openFiles(
      await system.files({ connection: configuration, schedule: time.schedule, savesPki, hasKubernetes }),
    );
  }
}

/** Returns undefined if the user cancels. */
async function askToSavePki(title: string): Promise<boolean | undefined> {
  const contents = [
    { label: l10n.t('Only Snapshots'), savesPki: false },
    { label: l10n.t('Also the Keys of kubeadm'), detail: pkiWarning(), savesPki: true },
  ];
  return (await showQuickPick(contents, { title, placeHolder: l10n.t('Choose what to save') }))?.savesPki;
}

/** Returns the version of etcd and the image of its pods. Never throws. */
async function findEtcd({ connections, log }: Services, connectionId: string): Promise<ClusterEtcd> {
  let image: string | undefined;
  try {
    image = await withCancellableProgress(l10n.t('Finding the image of etcd'), async (_, signal) =>
      imageOfEtcd(await readableReader(connections, connectionId), signal),
    );
  } catch (error) {
    // The user can fill in the image.
    log.error('Finding the image of etcd', error);
  }
  const source = connections.find(connectionId)?.source;
  return { image, version: source?.kind === 'cluster' ? source.version : undefined };
}

/** Opens a tab for each file and shows the first one, which begins with the instructions. */
async function openFiles(files: readonly BackupFile[]): Promise<void> {
  const documents: vscode.TextDocument[] = [];
  for (const { language, text } of files) {
    const document = await vscode.workspace.openTextDocument({ language, content: text });
    await vscode.window.showTextDocument(document, { preview: false });
    documents.push(document);
  }
  if (documents[0]) {
    await vscode.window.showTextDocument(documents[0], { preview: false });
  }
}
