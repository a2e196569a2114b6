/**
 * OpenShift, with the scripts of its operator. Not run on it. Source: openshift/cluster-etcd-operator, bindata/etcd,
 * releases 4.14 to 4.18, and e4a5c63a.
 */

import { createWorkFolder, usualDataDirectory } from '../../nodePaths';
import { stepsOn } from '../../nodeStep';
import { rejoinWithEtcdctl } from '../../planRejoin';
import { prepareFirstNode } from '../../planRestore';
import { maxWaitSeconds, requireCondition, requirePrograms, waitUntil } from '../../scriptGuards';
import { commonDriver, isStopped } from '../drivers/commonDriver';
import { parkManifest } from '../drivers/controlPlaneSteps';
import type { Driver } from '../drivers/driver';
import type { Distribution } from './distribution';

const scripts = '/usr/local/bin';
const configMaps = '/etc/kubernetes/static-pod-resources/etcd-certs/configmaps';

function requireFiles(...paths: readonly string[]): string {
  return `for file in ${paths.join(' \\\n  ')}\n  do [ -f $file ] || fail "The scripts of OpenShift require $file."; done`;
}

const driver: Driver = {
  rebuild: commonDriver.rebuild,
  upload: commonDriver.upload,
  prepare: () => [
    requireCondition(`[ -x ${scripts}/cluster-restore.sh ]`, 'This is not a control plane node of OpenShift.'),
    createWorkFolder,
    `find /var/log/pods -maxdepth 1 -name 'openshift-etcd_etcd-*' -exec cp -rL {} "$work/" ';'`,
  ],
  checkTools: () => [
    ...commonDriver.checkTools(),
    requirePrograms(['crictl']),
    requireFiles(`${configMaps}/etcd-scripts/etcd.env`, `${configMaps}/etcd-scripts/etcd-common-tools`),
  ],
  // The script runs when the other members are stopped, and misses the archive only after it has moved the data.
  checkSnapshot: step => [
    ...commonDriver.checkSnapshot(step),
    requirePrograms(['podman']),
    requireFiles(`${configMaps}/restore-etcd-pod/pod.yaml`),
    // Some releases of the script give up if they find a different file there.
    requireCondition(
      `! grep -q 'is not empty' ${scripts}/cluster-restore.sh ||\n  ! ls -A "$data" | grep -vE '^(member|revision.json|etcd_perf.*)$'`,
      'Move the files above out of the data directory. The restore would refuse them.',
    ),
    `archive=$(find "$work" -maxdepth 1 -name 'static_kuberesources*.tar.gz' | sort -V | tail -n 1)`,
    `tar -tzf "$archive" static-pod-resources >/dev/null ||\n  fail "Copy static_kuberesources*.tar.gz of the same backup to $work."`,
  ],
  stop: () => [
    // The script exists since 4.18.
    `[ ! -x ${scripts}/disable-etcd.sh ] || ${scripts}/disable-etcd.sh`,
    ...parkManifest('etcd-pod.yaml'),
    waitUntil(maxWaitSeconds.start, isStopped, 'etcd does not stop.'),
  ],
  stopApiServer: () =>
    parkManifest('kube-apiserver-pod.yaml').map(command => `[ -x ${scripts}/disable-etcd.sh ] || ${command}`),
  // The restore fails on any other file in the data directory.
  setAside: () => [
    `[ -x ${scripts}/disable-etcd.sh ] || [ ! -e "$data/member" ] || mv -T "$data/member" "$work/member"`,
  ],
  // It restores the last `snapshot*.db` of its folder, and deletes the data that an earlier restore has kept.
  resetCluster: () => [
    '[ ! -e /var/lib/etcd-backup/member ] || mv -T /var/lib/etcd-backup/member "$work/earlier-member"',
    `${scripts}/cluster-restore.sh "$work"`,
  ],
};

export const openshift: Distribution = {
  label: 'OpenShift',
  dataDirectory: usualDataDirectory,
  keyPrefix: '/kubernetes.io/',
  reachNode: node => `oc debug node/${node} -- chroot /host`,
  isRecognized: ({ certificateFile }) => certificateFile.startsWith('/etc/kubernetes/static-pod-'),
  words: /\bopenshift-etcd\b|\/etc\/kubernetes\/static-pod-/,
  driver,
  planRestore: restore => {
    const [first, ...others] = restore.nodes;
    return {
      ...prepareFirstNode(restore),
      stop: stepsOn(others, 'stop', 'stopApiServer', 'setAside'),
      replace: [{ kind: 'resetCluster', node: first, file: restore.file }],
    };
  },
  planRejoin: rejoinWithEtcdctl,
  execution: undefined,
  trial: 'never',
  hasShell: true,
  startedBy: 'kubelet',
  isPlainEtcd: false,
  managesMembers: true,
  certificates: 'byHand',
  raisesRevision: false,
  storesEncryptionKeys: false,
};
