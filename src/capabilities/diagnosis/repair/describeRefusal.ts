import * as l10n from '@vscode/l10n';
import { shellWord } from '#core/base/shellQuoting';
import { distributionOf } from '#core/nodes/distributions';
import { stoppedManifestsFolder } from '#core/nodes/kubeadmLayout';
import { startApiServer } from '#core/repair/abandonRepair';
import { hasState, labelPeer } from '#core/repair/observedCluster';
import type { RepairRefusal } from '#core/repair/repairRefusal';
import { bytesText, shortened } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import { missingKeysText } from '../../backups/restoreGuide/restoreGuideView';
import { adviseOnCompetingData } from '../competingData';
import { restorePlanCommand } from '../remedies';
import { listNames, type RepairRequest } from './repairCommand';
import type { Survey } from './surveyNodes';

/** Returns why a repair is refused, and what to do. Without the first, the headline of the diagnosis says it. */
export function describeRefusal(
  { reason, names: all, subject: given = '', requiredBytes = 0 }: RepairRefusal,
  { machines, cluster }: Pick<Survey, 'machines' | 'cluster'>,
  { from = '' }: RepairRequest,
): readonly [sentence: string, detail: string] {
  const names = listNames(all);
  const subject = shortened(given);
  const machine = machines.find(({ node }) => node.host === all[0]);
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
    case 'unsharedWrites':
      return ['', l10n.t('Only you can decide which writes to keep. The choices are below.')];
    case 'notMounted':
      return [
        l10n.t('The volume {1} is not mounted on {0}', names, subject),
        l10n.t(
          'It can have the data, and it would cover new data at the next boot. Stop etcd there, run {0}, and start etcd again.',
          `mount ${shellWord(given)}`,
        ),
      ];
    case 'manifestCopy':
      return [
        l10n.t('The kubelet of {0} would run {1} while a repair has etcd stopped', names, subject),
        l10n.t(
          'Move that file out of its folder, and try again. On that node: {0}',
          `mv -n ${shellWord(given)} /root/`,
        ),
      ];
    case 'forceFlag':
      return [
        l10n.t('{0} has the flag --force-new-cluster, so its next start would remove the other members again', names),
        l10n.t('Remove that flag as described below. Then run this again.'),
      ];
    case 'missingTool':
      return [
        l10n.t('A repair requires programs that {0} lacks: {1}', names, subject),
        l10n.t(
          'The safety checks rely on these programs. Install the packages util-linux and coreutils there, and try again.',
        ),
      ];
    case 'failedCheck':
      return [
        l10n.t('A check on {0} blocks the repair', names),
        `${lastLines(given).join(' ')} ${l10n.t('Then run this again.')}`,
      ];
    case 'system':
      return [
        l10n.t('etcd on {0} is neither the static Pod of kubeadm nor the unit etcd: {1}', names, subject),
        byHand,
      ];
    case 'restoreByHand':
      return [
        l10n.t('etcdscope restores only the static Pod of kubeadm and the unit etcd, and {0} has neither', names),
        l10n.t('This command prints the steps: {0}', machine ? restorePlanCommand(machine.node, shellWord(from)) : ''),
      ];
    case 'moved':
      return [
        l10n.t('The manifest of etcd on {0} was moved away', names),
        l10n.t(
          'If {0} is the right one, put it where a repair finds it, which starts nothing, and try again: {1}',
          subject,
          `mkdir -p ${stoppedManifestsFolder} && mv -n ${shellWord(subject)} ${stoppedManifestsFolder}/etcd.yaml`,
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
        names ? l10n.t('No etcd could be checked on {0}', names) : l10n.t('No machine could be checked'),
        l10n.t('Name each control plane node with --ssh. That requires root or sudo.'),
      ];
    case 'twins':
      return [
        l10n.t('{0} have the same peer URL', names),
        l10n.t('Name each machine once, and only those of one cluster.'),
      ];
    case 'conflict':
      return [l10n.t('--from, --undo and --abandon exclude each other'), l10n.t('Give one of them.')];
    case 'decideReplacement':
      return [
        '',
        l10n.t(
          'If the other members have the right data, replace {0}. Its data is set aside. Otherwise, restore all members with --from.',
          names,
        ),
      ];
    case 'decideRemoval':
      return [
        cluster.members.some(member => all.includes(labelPeer(member)) && hasState(member, 'reset'))
          ? l10n.t('{0} is still a member, but its node was reset', names)
          : l10n.t('{0} was added, and has never started', names),
        l10n.t('Remove it from the cluster. The machine can then join again.'),
      ];
    case 'needsHost':
      return [l10n.t('The repair requires the machine of {0}', names), l10n.t('Name it with --ssh too.')];
    case 'competing':
      return [l10n.t('The members have different data, and no majority shows which is right'), adviseOnCompetingData()];
    case 'stranger':
      return [
        l10n.t('The cluster has no member with the peer URL of {0}', names),
        l10n.t('Name only the machines of its members.'),
      ];
    case 'unaccounted':
      return [
        l10n.t('{0} does not answer, and its machine could not be checked', names),
        l10n.t(
          'Start each such machine: it can have the newest data. The repair requires --ssh for it. Only if it is lost for good, name it with --gone.',
        ),
      ];
    case 'notReplaceable':
      return [
        l10n.t('{0} can be healthy: it is defragmenting, or could not be asked', names),
        l10n.t(
          '--replace is for a member that is known not to serve. Run this without it to see what this one requires.',
        ),
      ];
    case 'noSpace':
      return [
        l10n.t('{0} lacks the space for a new copy of the data', names),
        l10n.t(
          'It requires {required}, and has {free}. Enlarge its volume, or move other files away. The old data stays there, unless you move the folder member to a different disk.',
          { required: bytesText(requiredBytes), free: bytesText(machine?.profile.freeBytes ?? 0) },
        ),
      ];
    case 'kubectl': {
      const { node, kubectl } = machines.find(each => each.kubectl?.isSuccess === false) ?? {};
      const stopped = machines.find(each => each.isApiServerStopped);
      return [
        l10n.t('All members serve, but kubectl does not work on {0}', shortened(node?.host ?? '')),
        stopped
          ? l10n.t(
              'The API server stays stopped on {0}. This starts it there: {1}',
              shortened(stopped.node.host),
              startApiServer,
            )
          : l10n.t(
              'Check its API server. kubectl says: {0}',
              shortened(kubectl?.output.trim().split('\n').at(-1) ?? ''),
            ),
      ];
    }
    case 'incomparable':
      return [
        l10n.t(
          'All members serve, but the data of {0} cannot be compared: it has compacted to a different revision',
          names,
        ),
        machines.some(({ node }) => !distributionOf(node).isPlainEtcd)
          ? l10n.t(
              'Run this again after the next compaction. Kubernetes makes one every 5 minutes, and etcdscope compact makes one now.',
            )
          : l10n.t('Run this again after the next compaction. {0} makes one now.', nameCommand('compact')),
      ];
    case 'unusableName':
      return [
        l10n.t('The name or the peer URL of {0} cannot be written into the settings of a new member', names),
        l10n.t('Give it a --name of only letters, digits, dots and hyphens, and restart it. Then run this again.'),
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
        l10n.t(
          'Bring these members back as the diagnosis below shows: usually, start them or repair the network between them. Then run this again.',
        ),
      ];
    case 'noMajority':
      return [
        l10n.t('The members can be changed only while all others serve. Check {0} first', names),
        l10n.t('The diagnosis below shows how. Then run this again.'),
      ];
    case 'noData':
      return [
        l10n.t('No data of this cluster was found in {0}', names),
        l10n.t(
          'Check that the disks are mounted, and name all members with --ssh. If the data is lost, --from requires a backup of this cluster. Without a backup, etcdscope snapshot rebuild with --include can often save the keys of a corrupted member.',
        ),
      ];
    case 'unusableBackup':
      return [
        l10n.t('The backup {0} is not usable', names),
        `${given || l10n.t('It is corrupted or incomplete.')} ${l10n.t('Use a different one, or restore what etcdscope snapshot rebuild can save of it.')}`,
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
      return ['', l10n.t('The CA can be at fault, so new certificates would not help. Follow the steps below.')];
    case 'journal':
      return [
        l10n.t('The journal of an earlier repair on {0} cannot be read', names),
        subject === ''
          ? l10n.t('Use the version of etcdscope that wrote it, or give that repair up.')
          : l10n.t('Use the version of etcdscope that wrote it, {0}, or give that repair up.', subject),
      ];
    case 'otherNodes':
      return [
        l10n.t('An interrupted repair also requires {0}', names),
        l10n.t(
          'Start each such machine, and name it with --ssh. If it is lost for good, name it with --gone, beside --undo, --abandon or --from.',
        ),
      ];
    case 'servedSince':
      return [
        l10n.t('The restore {0} was interrupted, and the cluster has probably accepted writes since', names),
        l10n.t('Finishing it would discard them. Give it up, or plan a new restore with --from.'),
      ];
    case 'partlySwapped':
      return [
        l10n.t('Only some members have the restored data, so they would start as two clusters'),
        cluster.earlier?.state === 'undo'
          ? l10n.t('Finish it with --undo.')
          : l10n.t('Finish the repair, or add --undo.'),
      ];
    case 'nothingToAbandon':
      return [l10n.t('No repair is open'), ''];
    case 'undoing':
      return [l10n.t('An undo was interrupted'), l10n.t('Finish it with --undo.')];
    case 'nothingToUndo':
      return [l10n.t('There is no repair to undo'), ''];
    case 'tooLate':
      return [
        l10n.t('The last repair is past the point up to which it can be undone'),
        l10n.t('Clients can have written since. If it was interrupted, finish it, or add --abandon.'),
      ];
    case 'readOnly':
      return [l10n.t("The connection '{0}' marks this cluster as read-only", names), ''];
  }
}

/** The lines of a failed step that are shown. */
const maxLines = 4;

/** Returns the end of what a step has printed. */
export function lastLines(output: string): readonly string[] {
  // etcdctl logs each failed call in JSON, and then prints its error.
  const lines = output.split('\n').filter(line => line.trim() !== '' && line !== 'Waiting' && !line.startsWith('{'));
  return [...new Set(lines.slice(-maxLines))].map(shortened);
}
