/**
 * k3s and RKE2, which manage their members themselves. Not run on them. Sources: k3s-io/docs, docs/cli/etcd-snapshot.md
 * (1097d66e); rancher/rke2-docs, docs/datastore/backup_restore.md (073b30da); k3s-io/k3s, pkg/etcd/etcd.go and
 * pkg/cli/server/server.go.
 */

import { shellWord } from '../../../base/shellQuoting';
import type { DistributionLayout } from '../../distributionLayout';
import { createWorkFolder, findServerFolder, nodeSnapshotFile } from '../../nodePaths';
import type { NodeSetup } from '../../nodeSetup';
import { type NodeStep, stepsOn } from '../../nodeStep';
import { guardRejoin, type Rejoin } from '../../planRejoin';
import { prepareFirstNode, type RestoreInput, type RestoreSteps } from '../../planRestore';
import { requireCondition } from '../../scriptGuards';
import { commonDriver, requireStopped } from '../drivers/commonDriver';
import { awaitRevision } from '../drivers/controlPlaneSteps';
import type { Driver } from '../drivers/driver';
import { clientIn, type Distribution, type Program } from './distribution';

/** The folders above the data directory. `db` also has the snapshots of the server. */
const databaseFolder = `\${data%/etcd}`;
const serverFolder = `\${data%/db/etcd}`;

/** The name of a member is that of its Node, with a suffix. */
const memberSuffix = /-[\da-f]{8}$/;

function createDriver(program: Program, unit: string): Driver {
  const configuration = `/etc/rancher/${program}`;
  const hasSetting = (name: string) =>
    `grep -rqsE --include='*.y*ml' --exclude=${program}.yaml "^( *.${name}.|${name}):" ${configuration}`;
  const kubectl =
    program === 'k3s' ? 'k3s kubectl' : `/var/lib/rancher/rke2/bin/kubectl --kubeconfig=${configuration}/rke2.yaml`;
  /** Each API server uses the member of its own node, and its certificate proves that it is of this cluster. */
  const kubectlAt = (endpoint = '') => `${kubectl} --server=${shellWord(endpoint.replace(/:\d+\/?$/, ':6443'))}`;
  // Stopping RKE2 leaves its Pods running (rancher/rke2#963).
  const endPods = program === 'rke2' ? ['PATH=$PATH:/usr/local/bin:/opt/rke2/bin rke2-killall.sh'] : [];
  const stop = [`systemctl stop ${unit}`, ...endPods, requireStopped];
  return {
    ...commonDriver,
    prepare: () => [
      requireCondition(`systemctl cat ${unit} >/dev/null`, `This machine has no unit ${unit}.`),
      createWorkFolder,
      `journalctl -u ${unit} -n 10000 -o short-iso >>"$work/${program}.log"`,
      `[ ! -d /var/log/pods ] || find /var/log/pods -maxdepth 1 -name 'kube-system_etcd-*' -exec cp -rL {} "$work/" ';'`,
    ],
    checkRole: ({ joins }) =>
      joins
        ? [
            requireCondition(
              `${hasSetting('server')} ||\n  { systemctl cat ${unit}; cat /etc/systemd/system/${unit}.service.env; } 2>/dev/null | grep -qE -e '--server\\b|_URL='`,
              'Set server and token in config.yaml, for a different server. Without them, this one would start an empty cluster.',
            ),
          ]
        : [
            requireCondition(`! ${hasSetting('server')}`, 'Remove server from config.yaml. The reset refuses it.'),
            `for flag in node-ip node-name data-dir secrets-encryption\n  do ! systemctl cat ${unit} | grep -qe "--$flag" || ${hasSetting('$flag')} ||\n  fail "Copy $flag from the unit to config.yaml. The reset does not get the flags of the unit."; done`,
            // The key with the certificates is named after the password in the token (pkg/cluster/storage.go).
            `token=$(cat "$work/token" 2>/dev/null || cat "${serverFolder}/token")`,
            `digest=$(printf %s "\${token#K10*::*:}" | sha256sum | cut -c-12)`,
            `[ -n "$digest" ] && grep -qaF "/bootstrap/$digest" ${nodeSnapshotFile} ||\n  fail "The snapshot requires the token that the cluster had then. Write it to $work/token."`,
          ],
    requireMajority: ({ through, minMembers }) =>
      through.length >= minMembers
        ? through.map(endpoint =>
            requireCondition(`${kubectlAt(endpoint)} get --raw=/readyz/etcd`, 'Not all other members are healthy.'),
          )
        : undefined,
    requireDown: () => [
      requireCondition(`! ${kubectl} get --raw=/readyz/etcd`, 'This member is healthy. Diagnose it again.'),
    ],
    saveSnapshot: () => [`${program} etcd-snapshot save`],
    stop: () => stop,
    setAside: () => [
      requireStopped,
      `[ ! -e "${databaseFolder}" ] || mv -T "${databaseFolder}" "${databaseFolder}.before-$run"`,
    ],
    // The path must be absolute, because the server changes its folder first. With S3, it would search for the file
    // there.
    resetCluster: () => [
      `token=$(cat "$work/token" 2>/dev/null || cat "${serverFolder}/token")`,
      `${program.toUpperCase()}_TOKEN=$token ${program} server --cluster-reset --cluster-reset-restore-path=${nodeSnapshotFile} --etcd-s3=false`,
      requireCondition(`[ -e "${databaseFolder}/reset-flag" ]`, 'The reset has not finished.'),
    ],
    start: () => [`systemctl start ${unit}`],
    restart: () => [`systemctl restart ${unit}`],
    // A controller removes the member of a Node that is deleted.
    removeMember: ({ node, through }) => [
      `${kubectlAt(through[0])} delete node ${shellWord(node.name.replace(memberSuffix, ''))} --ignore-not-found --timeout=2m`,
    ],
    renewCertificates: () => [`systemctl stop ${unit}`, `${program} certificate rotate`, `systemctl start ${unit}`],
    awaitMember: ({ minRevision }) => awaitRevision(kubectl, minRevision),
  };
}

function planRestore(restore: RestoreInput): RestoreSteps {
  const { nodes, file, minRevision } = restore;
  const [first, ...others] = nodes;
  const { copy, prepare } = prepareFirstNode(restore);
  const start = (node: NodeSetup): readonly NodeStep[] => [
    { kind: 'start', node },
    { kind: 'awaitMember', node, minRevision },
  ];
  return {
    copy,
    prepare: [...prepare, ...nodes.map((node): NodeStep => ({ kind: 'checkRole', node, joins: node !== first }))],
    stop: stepsOn(nodes, 'stop'),
    replace: [{ kind: 'resetCluster', node: first, file }, ...start(first)],
    join: others.flatMap(node => [...stepsOn(node, 'setAside'), ...start(node)]),
  };
}

/** A server without data adds itself. */
function planRejoin(rejoin: Rejoin): readonly NodeStep[] {
  const { node, through, id, listedUrl } = rejoin;
  return [
    { kind: 'prepare', node },
    { kind: 'checkRole', node, joins: true },
    ...guardRejoin(rejoin),
    { kind: 'stop', node },
    { kind: 'removeMember', node, through, id, listedUrl },
    ...stepsOn(node, 'setAside', 'start'),
  ];
}

function define(
  program: Program,
  layout: Required<Pick<DistributionLayout, 'label' | 'service' | 'keyPrefix'>>,
): Distribution {
  const folder = findServerFolder(program);
  return {
    ...layout,
    dataDirectory: `${folder}/db/etcd`,
    settingsFiles: [`${folder}/db/etcd/config`],
    client: clientIn(`${folder}/tls/etcd`, 'server-ca.crt', 'client'),
    flagsSetting: 'config.yaml: etcd-arg',
    memberSuffix,
    isRecognized: ({ dataDirectory, programs }) =>
      dataDirectory.includes(`/rancher/${program}/`) || programs.includes(program),
    words: new RegExp(`^${program}$|/rancher/${program}/|\\b${layout.service}\\.service\\b`, 'm'),
    driver: createDriver(program, layout.service),
    planRestore,
    planRejoin,
    execution: undefined,
    trial: 'never',
    hasShell: true,
    startedBy: 'program',
    isPlainEtcd: false,
    managesMembers: true,
    certificates: 'withRestart',
    raisesRevision: false,
    storesEncryptionKeys: true,
  };
}

export const k3s = define('k3s', { label: 'k3s', service: 'k3s', keyPrefix: '/registry/k3s.cattle.io/' });

export const rke2 = define('rke2', {
  label: 'RKE2',
  service: 'rke2-server',
  keyPrefix: '/registry/helm.cattle.io/helmcharts/kube-system/rke2',
});
