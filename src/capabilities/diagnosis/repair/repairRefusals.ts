import * as l10n from '@vscode/l10n';
import { shellWord } from '../../../core/base/shellWord';
import { stoppedManifests } from '../../../core/nodes/drivers/controlPlaneSteps';
import { journalFile } from '../../../core/repair/repairJournal';
import type { RepairRefusal } from '../../../core/repair/situation';
import { shortened } from '../../../report/messageText';
import { missingKeysText } from '../../backups/restoreGuide/restoreGuideView';

/** Returns why a repair is refused, and what to do. */
export function describeRefusal({
  reason,
  names: all,
  subject: given = '',
}: RepairRefusal): readonly [sentence: string, detail: string] {
  const [names, subject] = [all.map(shortened).sort().join(', '), shortened(given)];
  const byHand = l10n.t('etcdscope does not carry out this repair. Follow the steps below, then run it again.');
  switch (reason) {
    case 'byHand':
      return ['', byHand];
    case 'obstacle':
      return [
        '',
        l10n.t(
          'etcd would not work with new data either. Repair the settings, the certificates or the disk first, as described below.',
        ),
      ];
    case 'system':
      return [
        l10n.t('etcd on {0} is neither the static Pod of kubeadm nor the unit etcd: {1}', names, subject),
        byHand,
      ];
    case 'restoreByHand':
      return [
        l10n.t('etcdscope restores only the static Pod of kubeadm and the unit etcd, and {0} has neither', names),
        l10n.t('This command prints the steps: {0}', given),
      ];
    case 'moved':
      return [
        l10n.t('The manifest of etcd on {0} was moved away', names),
        l10n.t(
          'If {0} is the right one, put it where a repair finds it, which starts nothing, and try again: {1}',
          subject,
          `mkdir -p ${stoppedManifests} && mv -n ${shellWord(subject)} ${stoppedManifests}/etcd.yaml`,
        ),
      ];
    case 'owner':
      return [
        l10n.t('A user other than root can change {1} on {0}', names, subject),
        l10n.t(
          'A repair trusts only files of root. Check its content. Then correct the owners and modes that namei -l shows for it.',
        ),
      ];
    case 'setting':
      return [l10n.t('The setting {1} of {0} is missing, computed or not supported', names, subject), byHand];
    case 'process':
      return [
        l10n.t('etcd on {0} runs with a different --{1} than its settings have', names, subject),
        l10n.t(
          'Check its owner with ps -fC etcd: any user can start a process of that name. End it, or make the two agree.',
        ),
      ];
    case 'locked':
      return [
        l10n.t('A different repair is running on {0}', names),
        l10n.t('Wait for it. If it has lost its connection, its lock ends 90 seconds after its step.'),
      ];
    case 'unreached':
      return [
        l10n.t('No etcd could be checked on {0}', names),
        l10n.t('Name each control plane node with --ssh. That requires root or sudo.'),
      ];
    case 'twins':
      return [
        l10n.t('{0} have the same peer URL', names),
        l10n.t('Name each machine once, and only those of one cluster.'),
      ];
    case 'competing':
      return [
        l10n.t('Two sets of data compete, and each can have writes that the other lacks'),
        l10n.t('Save a snapshot of each, and compare them with etcdscope diff. Then give the right one with --from.'),
      ];
    case 'stranger':
      return [
        l10n.t('The cluster has no member with the peer URL of {0}', names),
        l10n.t(
          'Name only the machines of one cluster. To bring back a member that was removed, follow the steps below.',
        ),
      ];
    case 'unaccounted':
      return [
        l10n.t('The state of {0} is unknown', names),
        l10n.t(
          'Start each such machine, and name it with --ssh: it can have the newest data. Only if it is lost for good, name it with --gone {0}.',
          shellWord(all.map(shortened).sort().join()),
        ),
      ];
    case 'unknownGone':
      return [
        l10n.t('There is no member {0}', names),
        l10n.t('For --gone, use a name or an address of these: {0}.', subject),
      ];
    case 'notGone':
      return [
        l10n.t('Not gone: {0} still answers', names),
        l10n.t(
          'A machine that refuses a connection or a user is on. Name it with --ssh instead, repair the network, or turn the machine off. If a firewall of your own network refuses in its place, run this on a node that is left.',
        ),
      ];
    case 'majorityIntact':
      return [
        l10n.t('No quorum was seen, but a majority has its data: {0}', names),
        l10n.t('Start these members, or repair the network between them. That loses nothing. Then run this again.'),
      ];
    case 'noMajority':
      return [
        l10n.t('A member can be replaced only while all others work and are a majority. Check {0}', names),
        l10n.t('Start or promote each, or name it with --ssh. Only if it is lost for good, name it with --gone.'),
      ];
    case 'noData':
      return [
        l10n.t('No data of this cluster was found in {0}', names),
        l10n.t(
          'Check that the disks are mounted, and name all members with --ssh. If the data is lost, --from requires a backup of this cluster.',
        ),
      ];
    case 'corruptedBackup':
      return [
        l10n.t('The backup {0} is corrupted or incomplete', names),
        l10n.t('Use a different one, or check what etcdscope snapshot rebuild can save of it.'),
      ];
    case 'missingKeys':
      return [`${subject}: ${missingKeysText(all).sentence}`, missingKeysText(all).detail];
    case 'aboveQuota':
      return [
        l10n.t('The data is larger than the quota of {0}', names),
        l10n.t('Raise --quota-backend-bytes there first.'),
      ];
    case 'clock':
      return [
        l10n.t('A certificate is not valid, but the clock of {0} differs from that of this machine', names),
        l10n.t('Correct the time first.'),
      ];
    case 'authority':
      return [
        l10n.t('A certificate of {0} is not valid, but the CA can be at fault', names),
        l10n.t(
          'Check that all nodes have the same /etc/kubernetes/pki/etcd/ca.crt, that it is valid, and that their manifests name the files of kubeadm.',
        ),
      ];
    case 'journal':
      return [
        l10n.t('The journal of an earlier repair on {0} cannot be read', names),
        l10n.t(
          'Use the version of etcdscope that wrote it. To give that repair up, rename {0} on each node.',
          journalFile,
        ),
      ];
    case 'otherNodes':
      return [
        l10n.t('An interrupted repair also requires {0}', names),
        l10n.t(
          'Start each such machine, and name it with --ssh. If it is lost for good, name it with --gone, beside --undo or --from. To give that repair up, rename {0} on each node.',
          journalFile,
        ),
      ];
    case 'servedSince':
      return [
        l10n.t('The restore {0} was interrupted, and the cluster has probably accepted writes since', names),
        l10n.t(
          'Finishing it would discard them. Plan a new restore with --from, or close it with --undo, which puts the former settings back and restarts the API servers.',
        ),
      ];
    case 'undoing':
      return [l10n.t('An undo was interrupted'), l10n.t('Finish it with --undo.')];
    case 'nothingToUndo':
      return [l10n.t('There is no repair to undo'), ''];
    case 'tooLate':
      return [
        l10n.t('The last repair is past the point up to which it can be undone'),
        l10n.t('Clients can have written since. If it was interrupted, finish it without --undo.'),
      ];
    case 'readOnly':
      return [l10n.t("The connection '{0}' marks this cluster as read-only", names), ''];
  }
}
