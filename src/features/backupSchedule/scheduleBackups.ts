import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { bytesFromText } from '../../core/base/bytes';
import { prefixRange } from '../../core/base/keyValue';
import { findRegistries } from '../../core/health/kubernetes/findRegistries';
import { readTogether } from '../../core/keyspace/limitedReader';
import type { DecodedValue } from '../../core/kubernetes';
import { isJsonObject, type JsonValue } from '../../core/kubernetes/json';
import { loadKubernetes } from '../../core/lazy';
import { readableReader } from '../../host/connections/shownKeyspace';
import { chooseConnection } from '../../host/dialogs/chooseConnection';
import { showQuickPick } from '../../host/dialogs/dialogs';
import { withCancellableProgress } from '../../host/dialogs/progress';
import type { Services } from '../../host/services';
import { numberText } from '../../report/numberText';
import { type BackupFile, cronFiles, systemdFiles } from './backupFiles';
import { type BackupPlan, schedules } from './backupScript';
import { type ClusterEtcd, cronJobFiles } from './cronJob';

/**
 * The maximum number of pods to read. The pods of earlier backups can come before those of etcd. If there are more, the user fills in
 * the image.
 */
const maxPods = 20;

/** Asks how and when to back up a cluster, and opens the files for it as unsaved documents. */
export async function scheduleBackups(services: Services, target: unknown): Promise<void> {
  const title = l10n.t('Schedule Backups');
  const connection = await chooseConnection(services, target, {
    title,
    applies: ({ configuration }) => configuration.snapshot === undefined,
  });
  if (!connection) {
    return;
  }
  const { configuration } = connection;
  const systems = [
    {
      label: l10n.t('systemd Timer'),
      detail: l10n.t('A script, a service and a timer for a machine of the cluster'),
      files: (plan: BackupPlan) => systemdFiles(plan),
    },
    {
      label: l10n.t('cron'),
      detail: l10n.t('A script for a machine of the cluster, and a line for cron'),
      files: (plan: BackupPlan) => cronFiles(plan),
    },
    {
      label: l10n.t('Kubernetes CronJob'),
      detail: l10n.t('For a control plane that was set up with kubeadm'),
      files: async (plan: BackupPlan) => cronJobFiles(plan, await findEtcd(services, configuration.id)),
    },
  ];
  const system = await showQuickPick(systems, { title, placeHolder: l10n.t('Choose what runs the backups') });
  const times = [
    { label: l10n.t('Daily at 02:30'), schedule: schedules.daily },
    { label: l10n.t('Every 6 Hours'), schedule: schedules.everySixHours },
  ].map(time => ({ ...time, description: l10n.t('keeps {0} backups', numberText(time.schedule.keep)) }));
  const time = system && (await showQuickPick(times, { title, placeHolder: l10n.t('Choose when to save a backup') }));
  if (time) {
    await openFiles(await system.files({ connection: configuration, schedule: time.schedule }));
  }
}

/** Returns the version of etcd and the image of its pods, which Kubernetes stores like any other. Never throws. */
async function findEtcd({ connections, log }: Services, connectionId: string): Promise<ClusterEtcd> {
  let image: string | undefined;
  try {
    image = await withCancellableProgress(l10n.t('Finding the image of etcd'), undefined, async (_, signal) => {
      const [reader, { decodeValue }] = await Promise.all([
        readableReader(connections, connectionId),
        loadKubernetes(),
      ]);
      const ranges = (await findRegistries(reader, { signal })).found.map(registry => ({
        ...prefixRange(bytesFromText(`${registry}/pods/kube-system/etcd-`)),
        limit: maxPods,
      }));
      const results = await readTogether(reader, ranges, { signal });
      const pods = results.flatMap(({ keyValues }) => keyValues);
      const images = new Set(pods.flatMap(({ key, value }) => imagesOfEtcd(decodeValue(key, value))));
      // A different image can be a forgery.
      const [only] = images.size === 1 && !results.some(({ more }) => more) ? images : [];
      return typeof only === 'string' ? only : undefined;
    });
  } catch (error) {
    // The user can fill in the image.
    log.error('Finding the image of etcd', error);
  }
  const state = connections.find(connectionId)?.state;
  return { image, version: state?.kind === 'connected' ? state.version : undefined };
}

/**
 * Returns the images of the containers that kubeadm names `etcd`; none for encrypted values and for other pods, which can have the
 * same names. The kubelet adds the annotation to the pods that run from a manifest on its node, and kubeadm the label.
 */
function imagesOfEtcd({ object }: DecodedValue): readonly (JsonValue | undefined)[] {
  const { metadata, spec } = isJsonObject(object) ? object : {};
  const { annotations, labels } = isJsonObject(metadata) ? metadata : {};
  const isMirrorPod = isJsonObject(annotations) && annotations['kubernetes.io/config.mirror'] !== undefined;
  if (!isMirrorPod || !isJsonObject(labels) || labels.component !== 'etcd') {
    return [];
  }
  const containers = isJsonObject(spec) && Array.isArray(spec.containers) ? spec.containers : [];
  return containers.filter(isJsonObject).flatMap(({ name, image }) => (name === 'etcd' ? [image] : []));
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
