/**
 * The steps that restore a cluster from a snapshot, with their commands. Sources: etcd.io, "Disaster recovery"; kubernetes.io,
 * "Operating etcd clusters for Kubernetes"; the documentation of k3s, RKE2, OpenShift and Talos.
 */

import * as l10n from '@vscode/l10n';
import { shellWord } from '../../../core/base/shellWord';
import { type DistributionId, distributions, isRancher, usualDataDirectory } from '../../../core/nodes/distributions';
import { nameText } from '../../../report/messageText';
import { type RestoredCluster, restoreMemberCommands, setMemberAside } from './restoreCommands';

/** The distributions for which there is a plan. */
export const restoreSystems = [
  'kubeadm',
  'systemd',
  'k3s',
  'rke2',
  'openshift',
  'talos',
] as const satisfies readonly DistributionId[];
export type RestoreSystem = (typeof restoreSystems)[number];

/** How a snapshot file is packed. k3s and RKE2 write and restore zip files. */
export type Compression = 'gzip' | 'zip' | 'tar';

export interface RestoreFacts extends Omit<RestoredCluster, 'isService'> {
  readonly system: RestoreSystem;
  /** The folder that has the snapshot, on this machine. */
  readonly folder: string;
  /** The lowest revision that a restored member can have. */
  readonly minRevision: bigint;
  readonly compression?: Compression;
  /** True if the snapshot is the database of a data directory in an archive. */
  readonly isOfMember?: boolean;
  readonly hasKubernetes: boolean;
  readonly isAuthEnabled?: boolean;
  /** Present if the snapshot must first be rebuilt from a data directory, or from an archive, which needs no copy. */
  readonly rebuild?:
    | { readonly from: string; readonly copy: string | undefined; readonly others: readonly string[] }
    | undefined;
}

export interface RestoreStep {
  readonly title: string;
  readonly text: string;
  readonly commands: readonly string[];
}

/** Returns the steps in their order. Every command is to be run as root. */
export function restoreSteps(facts: RestoreFacts): readonly RestoreStep[] {
  const { compression, isOfMember, system, rebuild, folder, hasNoDigest } = facts;
  if (rebuild) {
    return [...rebuildSteps(facts, rebuild), ...systemSteps(facts)];
  }
  // Only etcdutl can be told to skip the digest. k3s refuses such a file after it has moved its own database aside (k3s-io/k3s#8824).
  if (hasNoDigest && system !== 'kubeadm' && system !== 'systemd') {
    const fileName = `${facts.token}.db`;
    const step = {
      title: l10n.t('Give the snapshot a digest'),
      text: l10n.t('On this machine. The file has none, like any copy of a database, and the restore would refuse it.'),
      commands: [rebuildCommand(`${folder}/${fileName}`, `${folder}/${facts.fileName}`)],
    };
    return [step, ...systemSteps({ ...facts, fileName })];
  }
  const isRestoredPacked = compression === 'zip' && !isOfMember && isRancher(system);
  if (compression === undefined || isRestoredPacked) {
    return systemSteps(facts);
  }
  const fileName = unpackedName(facts.fileName);
  return [unpackStep(facts, fileName), ...systemSteps({ ...facts, fileName })];
}

function rebuildSteps(
  { folder, fileName }: RestoreFacts,
  { from, copy, others }: NonNullable<RestoreFacts['rebuild']>,
): readonly RestoreStep[] {
  const rebuilding = {
    title: l10n.t('Rebuild a snapshot from the database and the log'),
    text: l10n.t(
      'On this machine. Add --from for each backup, and for the data directory of each other member. Read what it says is not certain before you continue.',
    ),
    commands: [rebuildCommand(`${folder}/${fileName}`, copy ?? from, ...others)],
  };
  const copying = {
    title: l10n.t('Copy the data directory'),
    text: l10n.t('On this machine, while no etcd uses it. Keep the copy until everything works again.'),
    commands: [`cp -aT ${shellWord(from)} ${shellWord(copy ?? '')}`],
  };
  return copy === undefined ? [rebuilding] : [copying, rebuilding];
}

function rebuildCommand(file: string, ...sources: readonly string[]): string {
  return `etcdscope snapshot rebuild ${shellWord(file)} ${sources.map(path => `--from ${shellWord(path)}`).join(' ')}`;
}

/** Always ends with `.db`, so that it is never the name of a folder that was unpacked before. */
function unpackedName(name: string): string {
  const base = name.replace(/\.(?:tar\.gz|tgz|tar|gz|zip)$/i, '');
  return base.endsWith('.db') ? base : `${base}.db`;
}

function unpackStep({ folder, compression, ...facts }: RestoreFacts, unpacked: string): RestoreStep {
  const [from, to] = [facts.fileName, unpacked].map(name => shellWord(`${folder}/${name}`));
  const inside = facts.isOfMember ? "'*snap/db'" : "'*.db'";
  const unpack = {
    gzip: `gunzip -c ${from}`,
    zip: facts.isOfMember ? `unzip -p ${from} ${inside}` : `unzip -p ${from}`,
    tar: `tar -xOf ${from} --wildcards ${inside}`,
  }[compression ?? 'gzip'];
  return {
    title: l10n.t('Unpack the snapshot'),
    text: l10n.t('On this machine, which has the file.'),
    commands: [`${unpack} > ${to}`],
  };
}

function systemSteps(facts: RestoreFacts): readonly RestoreStep[] {
  switch (facts.system) {
    case 'systemd':
      return [...stopServices(facts), ...restoreMembers(facts), ...startServices(facts)];
    case 'kubeadm':
      return [...stopPods(facts), ...restoreMembers(facts), ...startPods(facts)];
    case 'k3s':
    case 'rke2':
      return resetCluster(facts.system, facts.fileName);
    case 'openshift':
      return restoreOpenShift();
    case 'talos':
      return restoreTalos(facts);
  }
}

function stopServices({ dataDirectory, hasKubernetes }: RestoreFacts): readonly RestoreStep[] {
  return [
    hasKubernetes
      ? {
          title: l10n.t('Stop every API server'),
          text: l10n.t(
            'On each machine of the control plane. Otherwise they write old state into the restored cluster.',
          ),
          commands: ['systemctl stop kube-apiserver'],
        }
      : {
          title: l10n.t('Stop the applications that use etcd'),
          text: l10n.t('Otherwise they write old state into the restored cluster.'),
          commands: [],
        },
    {
      title: l10n.t('Stop every member, and keep its data'),
      text: l10n.t('On each machine that runs etcd. Delete the old data only when everything works again.'),
      commands: ['systemctl stop etcd', setMemberAside(dataDirectory)],
    },
  ];
}

/** Moves the manifests of static pods that a node has: after the loss of its disk, it can have none. */
function moveManifests(from: string, to: string, names: readonly string[]): string {
  return `for name in ${names.join(' ')}; do [ ! -e ${from}/$name.yaml ] || mv ${from}/$name.yaml ${to}/; done`;
}

export const { manifests } = distributions.kubeadm;
export const stoppedManifests = '/etc/kubernetes/stopped';

function startServices(facts: RestoreFacts): readonly RestoreStep[] {
  return [
    {
      title: l10n.t('Start all members'),
      text: l10n.t('On each machine that runs etcd. The first ones wait for the others.'),
      commands: ['systemctl start etcd'],
    },
    healthStep(facts),
    ...(facts.hasKubernetes
      ? [
          {
            title: l10n.t('Start the API servers, then restart what depends on them'),
            text: l10n.t('On each machine of the control plane; kubelet on every node.'),
            commands: [
              'systemctl start kube-apiserver',
              'systemctl restart kube-controller-manager kube-scheduler kubelet',
            ],
          },
        ]
      : []),
  ];
}

/** A member that finds no data starts an empty cluster, which is healthy. Only its revision shows that. */
function healthStep({ minRevision, isAuthEnabled }: RestoreFacts): RestoreStep {
  const etcdctl = isAuthEnabled ? 'etcdctl --user root' : 'etcdctl';
  return {
    title: l10n.t('Check that they have the restored data'),
    text: l10n.t(
      'On one machine that runs etcd. With TLS, add the flags for the certificates. Each member must report a revision of at least {revision}. If one is lower, it has started with different data: start nothing else, and check its data directory.',
      { revision: String(minRevision) },
    ),
    commands: [
      `${etcdctl} endpoint health --cluster`,
      `${etcdctl} endpoint status --cluster -w fields | grep '"Revision"'`,
    ],
  };
}

function stopPods({ dataDirectory }: RestoreFacts): readonly RestoreStep[] {
  return [
    {
      title: l10n.t('Stop every API server and every member'),
      text: l10n.t(
        'On each node of the control plane. The kubelet ends a static pod when its manifest is gone. Wait until the last command prints nothing.',
      ),
      commands: [
        `mkdir -p ${stoppedManifests}`,
        moveManifests(manifests, stoppedManifests, ['kube-apiserver', 'etcd']),
        "crictl ps | grep -E 'etcd|kube-apiserver'",
      ],
    },
    {
      title: l10n.t('Keep the old data'),
      text: l10n.t(
        'On each of these nodes. The restored data takes its place, so that the manifests and the next kubeadm upgrade still find it.',
      ),
      commands: [setMemberAside(dataDirectory)],
    },
  ];
}

function startPods(facts: RestoreFacts): readonly RestoreStep[] {
  return [
    {
      title: l10n.t('Start all members'),
      text: l10n.t('On each node of the control plane. The first ones wait for the others.'),
      commands: [`mv ${stoppedManifests}/etcd.yaml ${manifests}/`],
    },
    healthStep(facts),
    {
      title: l10n.t('Start the API servers, then restart what depends on them'),
      text: l10n.t('On each node of the control plane; kubelet on every node.'),
      commands: [
        `mv ${stoppedManifests}/kube-apiserver.yaml ${manifests}/`,
        "crictl ps --name 'kube-controller-manager|kube-scheduler' -q | xargs -r crictl stop",
        'systemctl restart kubelet',
      ],
    },
  ];
}

function restoreMembers(facts: RestoreFacts): readonly RestoreStep[] {
  const { system, fileName, folder, members } = facts;
  return [
    {
      title: l10n.t('Copy the snapshot to every machine that runs etcd'),
      text: l10n.t('From this machine. All members have to be restored from the same file.'),
      commands: members.map(
        ({ peerUrls }) => `scp ${shellWord(`${folder}/${fileName}`)} ${shellWord(`root@${hostOf(peerUrls)}:`)}`,
      ),
    },
    ...members.map(member => ({
      title: l10n.t('Restore the member {name}', { name: nameText(member.name) }),
      text: [
        l10n.t(
          'Only on the machine {host}, in the home folder of root. This needs etcdutl 3.5.10 or newer, also for an older etcd.',
          { host: nameText(hostOf(member.peerUrls)) },
        ),
        ...(facts.hasNoDigest ? [l10n.t('The file has no digest, so a changed byte in it would not be noticed.')] : []),
      ].join(' '),
      commands: restoreMemberCommands(member, { ...facts, isService: system === 'systemd' }),
    })),
  ];
}

function hostOf([url = '']: readonly string[]): string {
  return URL.canParse(url) ? new URL(url).hostname : url;
}

/** The documentation of k3s and RKE2, "Snapshot Restore in new nodes": the token decrypts the certificates in the snapshot. */
function resetCluster(system: 'k3s' | 'rke2', fileName: string): readonly RestoreStep[] {
  const { service, serverFolder: folder } = distributions[system];
  const [snapshot, token] = [fileName, `${fileName}.token`].map(name => shellWord(`./${name}`));
  return [
    {
      title: l10n.t('Stop every server'),
      text: l10n.t('On each server node that still runs.'),
      commands: [`systemctl stop ${service}`, ...(system === 'rke2' ? ['rke2-killall.sh'] : [])],
    },
    {
      title: l10n.t('Provide the token of the cluster'),
      text: l10n.t(
        'On the server node that you restore, in the folder with the snapshot. The certificates in the snapshot cannot be decrypted without the token. A new machine does not have it: copy {file} from your backups, or from any old server. Schedule Backups… saves it as {name}.',
        { file: `${folder}/token`, name: `${fileName}.token` },
      ),
      commands: [`[ -s ${token} ] || cp ${folder}/token ${token}`],
    },
    {
      title: l10n.t('Restore the first server'),
      text: l10n.t(
        'In the same folder. The version of {system} must be the one that saved the snapshot. Wait until it says that it can be started without the option.',
        { system: system === 'k3s' ? 'k3s' : 'RKE2' },
      ),
      commands: [
        [
          `${system} server --cluster-reset`,
          `--cluster-reset-restore-path=${snapshot}`,
          `--token="$(cat ${token})"`,
          // Otherwise a server that saves its backups in S3 searches for the file there.
          '--etcd-s3=false',
        ].join(' \\\n  '),
        `systemctl start ${service}`,
      ],
    },
    {
      title: l10n.t('Let the other servers join again'),
      text: l10n.t(
        'Only on the OTHER server nodes, one after the other. On the restored one, this would remove its data. New machines join like any new server, with the same token.',
      ),
      commands: [
        `[ ! -e ${folder}/db ] || mv ${folder}/db ${folder}/db.before-restore.$(date +%s)`,
        `systemctl start ${service}`,
      ],
    },
    {
      title: l10n.t('Check the nodes'),
      text: l10n.t('All of them have to become ready.'),
      commands: ['kubectl get nodes'],
    },
  ];
}

function restoreOpenShift(): readonly RestoreStep[] {
  return [
    {
      title: l10n.t('Open a shell on every node of the control plane'),
      text: l10n.t(
        'Before you begin, because there is no API for new ones later. The restore also needs the resources of the static pods, which cluster-backup.sh saves beside the snapshot, and the same patch release.',
      ),
      commands: [],
    },
    {
      title: l10n.t('Stop etcd and the API server on the others'),
      text: l10n.t('On each node of the control plane except the one that you restore.'),
      commands: [
        moveManifests(manifests, '/tmp', ['etcd-pod', 'kube-apiserver-pod']),
        "crictl ps | grep -E 'etcd|kube-apiserver'",
        setMemberAside(usualDataDirectory),
      ],
    },
    {
      title: l10n.t('Restore one node'),
      text: l10n.t('The folder holds both files of the backup.'),
      commands: ['/usr/local/bin/cluster-restore.sh /home/core/assets/backup', 'systemctl restart kubelet'],
    },
    {
      title: l10n.t('Approve certificates, and roll out the control plane again'),
      text: l10n.t('Follow the documentation of your release from here: the steps differ between releases.'),
      commands: ['oc get csr', 'oc get nodes'],
    },
  ];
}

function restoreTalos({ fileName, members }: RestoreFacts): readonly RestoreStep[] {
  const hosts = members.map(({ peerUrls }) => hostOf(peerUrls));
  return [
    {
      title: l10n.t('Reset etcd on every node of the control plane'),
      text: l10n.t('This deletes the data of etcd on them. Save a copy of every member that still starts before.'),
      commands: hosts.map(
        host => `talosctl -n ${shellWord(host)} reset --graceful=false --reboot --system-labels-to-wipe=EPHEMERAL`,
      ),
    },
    {
      title: l10n.t('Restore the first node'),
      text: l10n.t('Once all of them wait in the state "Preparing". The others join automatically.'),
      commands: [`talosctl -n ${shellWord(hosts[0] ?? 'NODE')} bootstrap --recover-from=${shellWord(`./${fileName}`)}`],
    },
    {
      title: l10n.t('Check the members'),
      text: l10n.t('All nodes of the control plane have to be listed.'),
      commands: [`talosctl -n ${shellWord(hosts[0] ?? 'NODE')} etcd members`],
    },
  ];
}
