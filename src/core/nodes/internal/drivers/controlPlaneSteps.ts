/** The steps for the programs of Kubernetes on a node, which can be static Pods or units, whatever runs etcd. */

import { shellWord } from '../../../base/shellQuoting';
import {
  findEncryptionConfiguration,
  kubeadmAdminConfiguration,
  kubeadmKubectl,
  manifestsFolder,
  stoppedManifestsFolder,
} from '../../kubeadmLayout';
import { maxWaitSeconds, requireCondition, requireTrusted, waitUntil } from '../../scriptGuards';
import type { Commands, Driver } from './driver';

/** A kubelet keeps running with an expired certificate, but does not start with one. */
export const isKubeletExpired =
  "openssl x509 -checkend 0 -in /var/lib/kubelet/pki/kubelet-client-current.pem 2>&1 | grep -q 'will expire'";

/** A kubelet that starts has read the manifests again, and has forgotten its back-off of up to five minutes. */
export const restartKubelet = 'systemctl restart kubelet';

export function parkManifest(name: string): Commands {
  const active = `${manifestsFolder}/${name}`;
  const parked = `${stoppedManifestsFolder}/${name}`;
  return [
    `mkdir -p ${stoppedManifestsFolder}`,
    `[ ! -e ${active} ] || [ ! -e ${parked} ] || mv ${parked} ${parked}.$(date +%s)`,
    `[ ! -e ${active} ] || mv ${active} ${parked}`,
    `sync -f ${stoppedManifestsFolder}`,
  ];
}

export function returnManifest(name: string): Commands {
  return [
    `[ -e ${manifestsFolder}/${name} ] || [ ! -e ${stoppedManifestsFolder}/${name} ] ||\n  mv ${stoppedManifestsFolder}/${name} ${manifestsFolder}/`,
    'sync -f /etc',
  ];
}

/**
 * Returns a command that sends a signal, and succeeds if no process was left to receive it. Those with a separate
 * network belong to applications. This requires no crictl, which kubeadm no longer installs.
 * @param pattern Quoted.
 */
export function signalAll(signal: 'TERM' | 'KILL', pattern: string): string {
  return `{ pkill -${signal} --ns 1 --nslist net -f ${pattern}; [ $? = 1 ]; }`;
}

/** The pkill of BusyBox lacks that option, and then exits as if no process were left. */
export const requirePkill = requireCondition(
  'pkill --help 2>&1 | grep -q -e --nslist',
  'The steps require the pkill of procps, which has the option --nslist.',
);

const hasApiServerUnit = 'systemctl cat kube-apiserver >/dev/null 2>&1';
const hasApiServerPod = `[ -e ${manifestsFolder}/kube-apiserver.yaml ]`;

export function checkKeyNames(names: readonly string[]): Commands {
  const checks = names.map(name =>
    requireCondition(
      `[ -z "$server" ] || grep -sF name "$keys" | grep -qwF -e ${shellWord(name)}`,
      `The EncryptionConfiguration of this API server lacks the key ${name}.`,
    ),
  );
  return names.length > 0 ? [...findEncryptionConfiguration, ...checks] : [];
}

/** Returns the commands that wait for a member through its API server, on a node without etcdctl. */
export function awaitRevision(kubectl: string, minRevision: bigint): Commands {
  return [
    waitUntil(
      maxWaitSeconds.start,
      `revision=$(${kubectl} get --raw='/api/v1/namespaces?limit=1' | grep -oE '"resourceVersion":"[0-9]+' | grep -m 1 -oE '[0-9]+')`,
      'The server does not serve.',
    ),
    requireCondition(
      `[ "$revision" -ge ${minRevision} ]`,
      'The server has started with different data. Change no other server.',
    ),
  ];
}

const requireKubectl = `[ ! -e ${kubeadmAdminConfiguration} ] || ${requireTrusted('kubectl')}`;

export const controlPlaneSteps = {
  // It has no state, and takes up to a minute to end on request.
  stopApiServer: () => [
    `if ${hasApiServerPod}; then\n  ${[...parkManifest('kube-apiserver.yaml'), restartKubelet].map(each => `{ ${each}; }`).join(' &&\n  ')}; fi`,
    `! ${hasApiServerUnit} || systemctl stop kube-apiserver`,
    waitUntil(maxWaitSeconds.brief, signalAll('KILL', "'^[^ ]*kube-apiserver '"), 'The API server does not stop.'),
  ],
  restartKubernetes: () => [
    `! ${hasApiServerUnit} || systemctl restart --no-block kube-apiserver 'kube-controller-manager*' 'kube-scheduler*'`,
    ...returnManifest('kube-apiserver.yaml'),
    `! ${hasApiServerPod} ||\n  { pkill -KILL --ns 1 --nslist net -f '^[^ ]*kube-(apiserver|controller-manager|scheduler) '; [ $? -le 1 ]; }`,
    // A pattern is no error on a machine without a kubelet.
    `${isKubeletExpired} ||\n  systemctl try-restart 'kubelet.servic[e]'`,
  ],
  checkKubectl: () => [requireKubectl],
  awaitKubectl: () => {
    const works = `${kubeadmKubectl} get --raw=/readyz </dev/null &&\n  ${kubeadmKubectl} get namespace kube-system </dev/null`;
    return [
      requireKubectl,
      waitUntil(
        maxWaitSeconds.start,
        `[ ! -e ${kubeadmAdminConfiguration} ] ||\n  { ${works}; }`,
        'kubectl does not work.',
      ),
    ];
  },
} satisfies Driver;
