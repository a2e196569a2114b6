import * as l10n from '@vscode/l10n';
import { nameText } from '#report/messageText';
import type { BackupFile } from './backupFiles';
import {
  type BackupPlan,
  backupFolder,
  backupNotes,
  comment,
  copyFunction,
  failFunction,
  healthNote,
  incompleteFile,
  keepSnapshot,
  keysFolder,
  lines,
  savePki,
} from './backupScript';

/** The etcd of a cluster, as far as it is known. */
export interface ClusterEtcd {
  /** As reported by the cluster. */
  readonly version?: string | undefined;
  /** The image of its pods, which can be any text. */
  readonly image?: string | undefined;
}

/**
 * An image with an optional tag and digest. The name has at most 255 characters, and the tag 128
 * (distribution/reference).
 */
const imageReference = /^(?!.{500})[\w.-]+(:\d+)?(\/[\w.-]+)*(:[\w.-]+)?(@sha256:[\da-f]{64})?$/;

const endpoint = 'https://127.0.0.1:2379';
const certificates = '/etc/kubernetes/pki/etcd';
const etcdctl = [
  '/usr/local/bin/etcdctl',
  `--endpoints=${endpoint}`,
  `--cacert=${certificates}/ca.crt`,
  `--cert=${certificates}/healthcheck-client.crt`,
  `--key=${certificates}/healthcheck-client.key`,
];

/**
 * Returns a CronJob for a control plane that was set up with kubeadm. It uses the endpoint and the certificates of
 * kubeadm, because those of the connection belong to a different machine.
 *
 * Kubernetes' images of etcd have no shell since 3.6.5 (kubernetes/kubernetes#134251), so the steps that require one
 * run in a second image.
 */
export function cronJobFiles({ connection, schedule, savesPki }: BackupPlan, etcd: ClusterEtcd): readonly BackupFile[] {
  const { image, version } = usableEtcd(etcd);
  const statusTool = version && /^3\.[0-5]\./.test(version) ? 'etcdctl' : 'etcdutl';
  const etcdContainer = (name: string, command: readonly string[], mounts: readonly string[]) => [
    `- name: ${name}`,
    // The API server refuses a container without an image.
    image ? `  image: "${image}"` : '  image: "" # FILL IN',
    '  command:',
    ...command.map(word => `    - ${word}`),
    '  volumeMounts:',
    ...mounts.map(mount => `    - ${mount}`),
  ];
  const certificatesMount = `{ name: certificates, mountPath: ${certificates}, readOnly: true }`;
  const backups = '{ name: backups, mountPath: /backups }';
  const ifPki = (...all: readonly string[]) => (savesPki ? all : []);
  const script = [
    'set -eu',
    'umask 077',
    `keep=${schedule.keep}`,
    '',
    ...copyFunction(),
    '',
    ...failFunction,
    '',
    'cd /backups',
    'chmod 700 .',
    ...keepSnapshot(),
    ...ifPki(...savePki()),
  ];
  const text = lines(
    ...comment(
      l10n.t('etcd-backup.yaml: a CronJob that saves snapshots of {cluster}.', { cluster: nameText(connection.name) }),
    ),
    ...comment(l10n.t('These backups run on the cluster, without VS Code.')),
    '#',
    ...comment(l10n.t('For control planes that were set up with kubeadm. Enable it, then test it once:')),
    '#   kubectl apply -f etcd-backup.yaml',
    '#   kubectl -n kube-system create job etcd-backup-test --from=cronjob/etcd-backup',
    '#   kubectl -n kube-system wait --for=condition=complete --timeout=10m job/etcd-backup-test',
    '#   kubectl -n kube-system logs job/etcd-backup-test --all-containers',
    '#',
    ...backupNotes(),
    'apiVersion: batch/v1',
    'kind: CronJob',
    'metadata:',
    '  name: etcd-backup',
    '  namespace: kube-system',
    'spec:',
    ...comment(l10n.t('In the time zone of the controller manager, which is often UTC.'), 2),
    `  schedule: "${schedule.cron}"`,
    '  concurrencyPolicy: Forbid',
    '  startingDeadlineSeconds: 3600',
    '  jobTemplate:',
    '    spec:',
    '      backoffLimit: 1',
    ...comment(l10n.t('A job that hangs would prevent all later backups.'), 6),
    '      activeDeadlineSeconds: 3600',
    '      template:',
    '        spec:',
    '          restartPolicy: Never',
    '          automountServiceAccountToken: false',
    ...comment(
      l10n.t("Uses kubeadm's endpoint {endpoint} on the node, not the endpoints of the connection.", { endpoint }),
      10,
    ),
    '          hostNetwork: true',
    '          nodeSelector:',
    '            node-role.kubernetes.io/control-plane: ""',
    ...comment(
      l10n.t(
        'FILL IN if there are several control-plane nodes: the name of one. Otherwise each backup stays on the node that its pod ran on.',
      ),
      12,
    ),
    '            #kubernetes.io/hostname: NODE',
    '          tolerations:',
    '            - { operator: Exists, effect: NoSchedule }',
    '          securityContext: { runAsUser: 0, runAsGroup: 0 }',
    '          volumes:',
    `            - { name: certificates, hostPath: { path: ${certificates}, type: Directory } }`,
    `            - { name: backups, hostPath: { path: ${backupFolder}, type: DirectoryOrCreate } }`,
    ...ifPki(
      '            - { name: pki, hostPath: { path: /etc/kubernetes/pki, type: Directory } }',
      `            - { name: saved-pki, hostPath: { path: ${keysFolder}, type: DirectoryOrCreate } }`,
    ),
    '          initContainers:',
    ...indented(12, imageNote({ image, version })),
    "            #   kubectl -n kube-system get pods -l component=etcd -o jsonpath='{..image}'",
    ...indented(12, [
      ...healthNote(),
      ...etcdContainer('check-quorum', [...etcdctl, 'get', 'health', '--keys-only'], [certificatesMount]),
      ...etcdContainer(
        'save',
        [...etcdctl, '--command-timeout=15m', 'snapshot', 'save', `/backups/${incompleteFile}`],
        [certificatesMount, backups],
      ),
      ...etcdContainer(
        'verify',
        [`/usr/local/bin/${statusTool}`, 'snapshot', 'status', `/backups/${incompleteFile}`],
        [backups],
      ),
    ]),
    '          containers:',
    '            - name: keep',
    ...comment(l10n.t('Any image with a shell. Use one that has your command to copy, such as rclone/rclone.'), 14),
    '              image: busybox:1.37',
    '              volumeMounts:',
    `                - ${backups}`,
    ...ifPki(
      '                - { name: pki, mountPath: /etc/kubernetes/pki, readOnly: true }',
      `                - { name: saved-pki, mountPath: ${keysFolder} }`,
    ),
    '              command:',
    '                - /bin/sh',
    '                - -c',
    '                - |',
    ...indented(18, script),
  );
  return [{ language: 'yaml', text }];
}

/**
 * Returns the image and its version if it can check snapshots. Since 3.6, only etcdutl can, which the images before
 * 3.6.5 do not have (etcd-io/etcd#13764, cluster/images/etcd/Makefile of Kubernetes).
 */
function usableEtcd({ image = '', version = '' }: ClusterEtcd): ClusterEtcd {
  const isReference = imageReference.test(image);
  const [, ofImage = version] = (isReference && /:v?(\d+\.\d+\.\d+)/.exec(image)) || [];
  const isUsable = /^3\.\d+\.\d+$/.test(ofImage) && !/^3\.6\.[0-4]$/.test(ofImage);
  return isUsable ? { version: ofImage, ...(isReference && { image }) } : {};
}

/** Returns comments before the command that shows the image of the cluster's etcd pods. */
function imageNote({ image, version }: ClusterEtcd): readonly string[] {
  if (image) {
    return comment(
      l10n.t(
        'The image of your etcd pods, which their nodes already have. Change it after an upgrade of etcd. The current one is shown by:',
      ),
    );
  }
  return comment(
    version
      ? l10n.t(
          'FILL IN the image of etcd {version} in all init containers. If etcd runs in pods, their image is shown by:',
          { version },
        )
      : l10n.t(
          'FILL IN an image of etcd 3.6.5 or later in all init containers. The images of Kubernetes for 3.6.0 to 3.6.4 have no etcdutl, which checks the snapshots. The image of your etcd pods is shown by:',
        ),
  );
}

function indented(spaces: number, all: readonly string[]): readonly string[] {
  return all.map(line => (line === '' ? '' : ' '.repeat(spaces) + line));
}
