import * as l10n from '@vscode/l10n';
import { distributionOf } from '#core/nodes/distributions';
import { kubeadmCertificates } from '#core/nodes/kubeadmLayout';
import { writeStepCommands } from '#core/nodes/nodeScript';
import type { NodeStep } from '#core/nodes/nodeStep';
import { nameText } from './messageText';

/** Returns what a step does, without its node. For a step without commands, this is the instruction. */
export function describeNodeStep(step: NodeStep): string {
  switch (step.kind) {
    case 'setFlags':
      return writeStepCommands(step) ? l10n.t('Change the settings') : describeFlags(step);
    case 'issueCertificate':
      return l10n.t('Issue the certificate {0} from the CA', kubeadmCertificates[step.role].name);
    case 'removeMember':
      return step.goneName ? l10n.t('Remove the member {0}', nameText(step.goneName)) : l10n.t('Remove the old member');
    case 'mountVolume':
      return l10n.t('Mount the volume {0}', nameText(step.mountPoint));
    case 'changeAddress':
      return l10n.t('Replace the address {0} in the settings', step.from);
    case 'replaceRelease':
      return l10n.t('Replace etcd with {recommended} on {name}', {
        recommended: step.version,
        name: nameText(step.node.host),
      });
    default:
      return fixedTexts()[step.kind];
  }
}

function describeFlags({ node, flags }: NodeStep<'setFlags'>): string {
  const changes = Object.entries(flags).map(([name, value]) =>
    value === null ? l10n.t('Remove the setting {0}', `--${name}`) : l10n.t('Set {0}', `--${name}=${value}`),
  );
  const { flagsSetting } = distributionOf(node);
  if (flagsSetting) {
    changes.push(l10n.t('See {0}', flagsSetting));
  }
  return changes.join('. ');
}

function fixedTexts() {
  const show = l10n.t('Show the state of etcd');
  return {
    rebuild: l10n.t('Write the snapshot to restore'),
    upload: l10n.t('Copy the snapshot'),
    copyData: l10n.t('Copy the data directory'),
    prepare: l10n.t('Keep a copy of the logs and the settings'),
    provideTools: l10n.t('Get etcdctl and etcdutl'),
    checkTools: l10n.t('Check that the required programs are installed'),
    checkNode: l10n.t('Check the settings and the data directory'),
    requireAddress: l10n.t('Check that this machine has the new address'),
    checkLauncher: l10n.t('Check that etcd can be started'),
    checkSnapshot: l10n.t('Check that this machine can restore the snapshot'),
    checkFile: l10n.t('Check the digest of the snapshot'),
    checkAccess: l10n.t('Check that ssh and sudo work'),
    checkKubectl: l10n.t('Check that kubectl is installed'),
    checkRejoin: l10n.t('Check that this node can leave the cluster and join it again'),
    requireChecked: l10n.t('Check that all nodes are ready for the restore'),
    requireEmpty: l10n.t('Check that all nodes are wiped'),
    awaitEmpty: l10n.t('Wait until the node is empty'),
    requireMajority: l10n.t('Prove that the other members are a working majority'),
    requireDown: l10n.t('Check that the member is still down'),
    checkRole: l10n.t('Check that the settings fit the role of this node'),
    saveSnapshot: l10n.t('Save a snapshot'),
    stageData: l10n.t('Restore the snapshot beside the current data'),
    stopApiServer: l10n.t('Stop the API server'),
    stop: l10n.t('Stop etcd'),
    setAside: l10n.t('Set the data aside'),
    swapData: l10n.t('Set the data aside, and put the restored data in its place'),
    resetCluster: l10n.t('Restore the first node'),
    createJoinToken: l10n.t('Create a token for joining'),
    useJoinToken: l10n.t('Install the token for joining'),
    start: l10n.t('Start etcd'),
    launch: l10n.t('Start etcd'),
    restart: l10n.t('Restart etcd'),
    restartKubernetes: l10n.t('Restart the API server, the controllers and the kubelet'),
    addMember: l10n.t('Add the member as a learner'),
    promoteMember: l10n.t('Wait until it has the data, and promote it'),
    updateMember: l10n.t('Correct the peer URL in the member list'),
    freeSpace: l10n.t('Compact and defragment'),
    disarmAlarms: l10n.t('Disarm the alarms'),
    keepCertificates: l10n.t('Keep a copy of the certificates'),
    renewCertificates: l10n.t('Renew the certificates'),
    grantData: l10n.t('Give the data directory to the user that runs etcd'),
    parkCopy: l10n.t('Move the copy out of the folder of the manifests'),
    alignFlags: l10n.t('Correct the indentation of the manifest'),
    resumeProcess: l10n.t('Resume the process'),
    awaitMember: l10n.t('Wait until the member serves the right data'),
    awaitKubectl: l10n.t('Wait until kubectl works'),
    requireGone: l10n.t('Check that the lost machines do not answer'),
    requireNoListener: l10n.t('Check that no etcd runs for the members that are removed'),
    checkSpace: l10n.t('Check the free space'),
    copyAuthority: l10n.t('Copy the CA of the cluster'),
    installAuthority: l10n.t('Install the CA of the cluster'),
    requireNoLaterWrites: l10n.t('Check that the member has no later writes'),
    discardStaged: l10n.t('Delete the restored copy'),
    requireUnused: l10n.t('Check that no etcd has used the restored data'),
    swapBack: l10n.t('Put the former data back'),
    restoreSettings: l10n.t('Put the former settings back'),
    proveWrites: l10n.t('Check that writes work'),
    requireAgreement: l10n.t('Check that the members have the same data'),
    showState: show,
    compareHashes: show,
    inspect: show,
  };
}
