/** The sentences of each distribution. */

import * as l10n from '@vscode/l10n';
import type { System } from '#core/nodes/nodeSetup';
import type { RestorePhase } from '#core/nodes/planRestore';
import { tokensFolder } from '../schedule/backupScript';

export interface PhaseText {
  readonly title: string;
  readonly text: string;
}

export interface SystemText {
  /** Beside its name in a list. */
  readonly description?: string;
  /** What a restore requires besides the snapshot. */
  readonly needs: string;
  /** What a restore deletes besides the newer keys. */
  readonly alsoLost?: string;
  /** They replace the usual texts of a restore. */
  readonly phases?: Partial<Record<RestorePhase, PhaseText>>;
  readonly lastStep?: PhaseText;
}

export function describeSystem(system: System): SystemText {
  return systemTexts[system]();
}

const tokenText = () =>
  `${l10n.t('The token that the cluster had then, from server/token. It decrypts the certificates in the snapshot.')} ${l10n.t(
    'A scheduled backup has it in the file SNAPSHOT.token, in {0} or beside the snapshot.',
    tokensFolder,
  )}`;

/** Servers without etcd are not in the member list, so no block is printed for them. */
function describeRancher(unit: string, needs: string): SystemText {
  return {
    needs: `${needs} ${l10n.t('Each server must be configured with that token, also one with disable-etcd.')}`,
    phases: {
      stop: {
        title: l10n.t('Stop every member'),
        text: `${l10n.t('Continue only if the step before has succeeded on ALL machines.')} ${l10n.t(
          'If some servers have the setting disable-etcd, first run `systemctl stop {0}` on them.',
          unit,
        )}`,
      },
    },
    lastStep: {
      title: l10n.t('Check the kubelets and the operators'),
      text: `${l10n.t('If some servers have the setting disable-etcd, first run `systemctl start {0}` on them.', unit)} ${l10n.t(
        'The raised revision makes the kubelets and the operators list their objects again. Restart any that keeps old state.',
      )}`,
    },
  };
}

const systemTexts: Readonly<Record<System, () => SystemText>> = {
  kubeadm: () => ({
    description: l10n.t('etcd in static pods'),
    needs: l10n.t(
      'On new machines, the former /etc/kubernetes/pki. Without the keys of the CAs and sa.key, no certificate or token is valid.',
    ),
  }),
  systemd: () => ({
    description: l10n.t('etcd installed on the machines themselves'),
    needs: l10n.t(
      'etcdctl and etcdutl 3.5.10 or newer on each machine. With TLS or users, export ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY or ETCDCTL_USER there.',
    ),
  }),
  k0s: () => ({
    needs: l10n.t(
      'On a new machine, the folder pki from the archive of k0s backup, in the data directory of k0s. The first controller keeps its own k0s.yaml, and the others join it with new tokens.',
    ),
  }),
  k3s: () => describeRancher('k3s', tokenText()),
  rke2: () => describeRancher('rke2-server', `${l10n.t('All Pods on the servers are stopped.')} ${tokenText()}`),
  openshift: () => ({
    needs: l10n.t(
      'ssh to each node, and static_kuberesources*.tar.gz of the same backup and patch release. If one member has its data, quorum-restore.sh of 4.18 and later requires no backup.',
    ),
    lastStep: {
      title: l10n.t('Roll out the control plane again'),
      text: l10n.t(
        'Follow "Restoring to a previous cluster state" for your release, after cluster-restore.sh. Since 4.18: turn off the quorum guard, run `oc adm wait-for-stable-cluster`, and turn it on again.',
      ),
    },
  }),
  talos: () => ({
    needs: l10n.t('On new machines, the former secrets of the cluster: its secrets.yaml or its machine configuration.'),
    alsoLost: l10n.t(
      'Unless etcd has its own partition, all of /var on each control plane node, with its local volumes.',
    ),
    phases: {
      prepare: {
        title: l10n.t('Check each node, and copy its data and its log'),
        text: l10n.t('The next step deletes both. Run all blocks in the same folder, also those for a new machine.'),
      },
      stop: {
        title: l10n.t('Wipe each node'),
        text: l10n.t(
          'Unless etcd has its own partition, this **deletes all of /var**: also local volumes, images and logs. Save those first. Continue only if both steps before have succeeded.',
        ),
      },
      replace: { title: l10n.t('Restore the first node'), text: l10n.t('The others join automatically.') },
      join: { title: l10n.t('Wait until the other nodes have joined'), text: '' },
    },
  }),
};
