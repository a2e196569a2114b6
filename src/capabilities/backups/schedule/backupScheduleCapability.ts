import * as l10n from '@vscode/l10n';
import { bytesFromText } from '#core/base/bytes';
import { throwIfAborted } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { ShapeType } from '#core/base/shape';
import { type JsonValue, objectsAt, textAt } from '#core/formats/json';
import { findRegistries } from '#core/health/findRegistries';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { readRangesInBatches } from '#core/keyspace/limitedReader';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { decodeValue } from '#core/values/decodeValue';
import { numberText } from '#report/messageText';
import { jsonText } from '#report/writers/dataFormats';
import { argument, type Capability, field, inputOf, required } from '../../capability';
import { storesKubernetes } from '../../knownRegistries';
import { type BackupFile, cronFiles, systemdFiles } from './backupFiles';
import { pkiWarning, schedules } from './backupScript';
import { cronJobFiles } from './cronJob';

const input = inputOf({
  system: argument(required(field.choice(l10n.t('What runs the backups.'), 'systemd', 'cron', 'kubernetes'))),
  schedule: field.choice(l10n.t('When to save a backup. Without it, daily.'), 'daily', 'every-6-hours', 'hourly'),
  savePki: field.flag(`${l10n.t('Saves the CAs and sa.key of kubeadm.')} ${pkiWarning()}`),
});

export const backupScheduleCapability: Capability<'cluster', ShapeType<typeof input>, readonly BackupFile[]> = {
  title: l10n.t('Schedule Backups'),
  description: l10n.t('Shows the files that save verified snapshots on a schedule. Installs nothing.'),
  needs: 'cluster',
  effect: 'reads',
  isNeverShortened: true,
  input,
  run: async ({ configuration, store, wholeReader }, { system, schedule = 'daily', savePki }, { signal }) => {
    store.requireEtcd();
    throwIfAborted(signal);
    const plan = {
      connection: configuration,
      schedule: schedule === 'every-6-hours' ? schedules.everySixHours : schedules[schedule],
      savesPki: savePki,
    };
    if (system !== 'kubernetes') {
      // If that cannot be read, the script covers Kubernetes too.
      const hasKubernetes = await storesKubernetes(wholeReader).catch(() => undefined);
      throwIfAborted(signal);
      return (system === 'cron' ? cronFiles : systemdFiles)({ ...plan, hasKubernetes });
    }
    // If the image or the version cannot be read, the files have a placeholder for the user.
    const [image, status] = await Promise.all([
      imageOfEtcd(store, signal).catch(() => undefined),
      store.status({ signal }).catch(() => undefined),
    ]);
    throwIfAborted(signal);
    return cronJobFiles(plan, { image, version: status?.version });
  },
  report: files => ({
    title: l10n.t('Schedule Backups'),
    facts: [],
    verdict: {
      level: 'information',
      sentence: l10n.t('Nothing is scheduled yet'),
      detail: l10n.t('The first file begins with the instructions.'),
    },
    sections: files.map(({ text }, index) => ({
      title: l10n.t('File {0}', numberText(index + 1)),
      commands: [text.trimEnd()],
      isFile: true,
    })),
    actions: [],
  }),
  formats: [{ ending: 'json', description: l10n.t('the text of each file'), write: jsonText }],
};

/**
 * The maximum number of Pods to read. The Pods of earlier backups can sort before those of etcd. If there are more, the
 * user fills in the image.
 */
const maxPods = 20;

/** Returns the image of the etcd Pods in `kube-system`; undefined unless all of them have the same one. */
export async function imageOfEtcd(
  reader: KeyspaceReader,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  const ranges = (await findRegistries(reader, { signal })).found.map(registry => ({
    ...prefixRange(bytesFromText(`${registry}/pods/kube-system/etcd-`)),
    limit: maxPods,
  }));
  const results = await readRangesInBatches(reader, ranges, { signal });
  const pods = results.flatMap(({ keyValues }) => keyValues);
  const images = new Set(pods.flatMap(({ key, value }) => imagesOfEtcd(decodeValue(key, value))));
  // If the images differ, one of the Pods can be forged, so none is trusted.
  const [only] = images.size === 1 && !results.some(({ more }) => more) ? images : [];
  return typeof only === 'string' ? only : undefined;
}

/**
 * Returns the images of the containers that kubeadm names `etcd`; none for encrypted values and for other pods, which
 * can have the same names. The kubelet adds the annotation to the pods that run from a manifest on its node, and
 * kubeadm the label.
 */
function imagesOfEtcd({ object }: DecodedValue): readonly (JsonValue | undefined)[] {
  const isMirrorPod = textAt(object, 'metadata', 'annotations', 'kubernetes.io/config.mirror') !== undefined;
  const isEtcd = isMirrorPod && textAt(object, 'metadata', 'labels', 'component') === 'etcd';
  const containers = isEtcd ? objectsAt(object, 'spec', 'containers') : [];
  return containers.flatMap(({ name, image }) => (name === 'etcd' ? [image] : []));
}
