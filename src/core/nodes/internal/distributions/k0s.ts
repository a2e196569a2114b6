/**
 * k0s, whose controllers write the flags of etcd and join with a token. Tried once by hand, on three controllers of k0s
 * 1.34.10 without workers. Source: k0sproject/k0s, docs/backup.md, docs/remove_controller.md, pkg/backup and
 * pkg/component/controller/etcd.go.
 */

import { shellWord } from '../../../base/shellQuoting';
import { createWorkFolder, findWorkFolder, nodeSnapshotFile } from '../../nodePaths';
import type { NodeSetup } from '../../nodeSetup';
import { type NodeStep, stepsOn } from '../../nodeStep';
import type { Rejoin } from '../../planRejoin';
import { prepareFirstNode, type RestoreInput, type RestoreSteps } from '../../planRestore';
import { maxWaitSeconds, requireCondition, requirePrograms, requireTrusted, waitUntil } from '../../scriptGuards';
import { hostOfUrl } from '../../urlParts';
import { commonDriver, requireStopped, runAsRootOn } from '../drivers/commonDriver';
import { awaitRevision } from '../drivers/controlPlaneSteps';
import type { Driver } from '../drivers/driver';
import { apiServerClientIn, type Distribution } from './distribution';

const unit = 'k0scontroller';

/** Its installer puts it there, and sudo can lack that folder in its PATH. */
const program = '/usr/local/bin/k0s';
/** k0s has its own data directory, above that of etcd. */
const dataOption = `--data-dir="\${data%/etcd}"`;
const kubectl = `${program} kubectl ${dataOption}`;

/** Returns a command that prints the value of an option in the unit. */
function readOption(names: string): string {
  return `systemctl show ${unit} -p ExecStart --value | sed -nE 's/.* (${names})[= ]([^ ]+).*/\\2/p'`;
}

const findTokenFile = `token=$(${readOption('--token-file')})`;

const driver: Driver = {
  ...commonDriver,
  prepare: () => [
    requireCondition(`systemctl cat ${unit} >/dev/null`, `This machine has no unit ${unit}.`),
    requirePrograms(['mountpoint', 'namei']),
    requireTrusted(program),
    requireCondition(
      `[ -z "$(find_owner "\${data%/etcd}")" ] && ! mountpoint -q "$data"`,
      'The data directory cannot be set aside: it is a mount point, or a user other than root can replace it.',
    ),
    createWorkFolder,
    `journalctl -u ${unit} -n 10000 -o short-iso >>"$work/k0s.log"`,
  ],
  checkTools: () => [...commonDriver.checkTools(), requirePrograms(['tar', 'gzip', 'install'])],
  checkRole: ({ joins }) => {
    if (joins) {
      const advice = `Add --token-file=/etc/k0s/k0stoken to the unit ${unit}. Without it, this controller would start an empty cluster.`;
      return [
        findTokenFile,
        requireCondition('[ -n "$token" ]', advice),
        `[ -w "\${token%/*}" ] ||\n  fail "The folder of the token file $token is missing or read-only."`,
      ];
    }
    // The restore takes the peer address from the k0s.yaml in its archive, which in a backup is that of any controller.
    return [
      `config=$(${readOption('--config|-c')})`,
      `[ -n "$config" ] || [ ! -e /etc/k0s/k0s.yaml ] || config=/etc/k0s/k0s.yaml`,
      `if [ -n "$config" ]; then cat "$config"; else ${program} config create; fi >"$work/k0s.yaml"`,
      requireCondition(
        `[ -s "\${data%/etcd}/pki/ca.key" ]`,
        'This machine lacks the keys of the cluster. Copy the folder pki from a backup of k0s first.',
      ),
    ];
  },
  // Its API server is ready only if its member has a quorum.
  requireMajority: () => [
    requirePrograms(['timeout']),
    requireCondition(
      `${kubectl} get --raw=/readyz/etcd`,
      'This controller has no quorum. Run this block on one that works.',
    ),
  ],
  requireDown: () => [
    requireCondition(`! ${kubectl} get --raw=/readyz/etcd`, 'This member is healthy. Diagnose it again.'),
  ],
  saveSnapshot: () => [`${program} backup ${dataOption} --save-path="$work"`],
  stop: () => [`systemctl stop ${unit}`, requireStopped],
  // The restore refuses a data directory with any file in it.
  setAside: () => [requireStopped, '[ ! -e "$data" ] || mv -T "$data" "$data.before-$run"'],
  // It skips the folders that an archive lacks, so the certificates of the node stay.
  resetCluster: () => [
    `ln -f ${nodeSnapshotFile} "$work/etcd-snapshot.db"`,
    'tar -C "$work" -czf "$work/restore.tar.gz" etcd-snapshot.db k0s.yaml',
    `${program} restore ${dataOption} --config-out="$work/restored.yaml" "$work/restore.tar.gz"`,
  ],
  createJoinToken: ({ node, from }, run) => {
    const create = `${program} token create --role=controller --expiry=1h --data-dir=${shellWord(node.dataDirectory.replace(/\/etcd$/, ''))}`;
    const store = `umask 077 && cat >${findWorkFolder(node, run)}/token`;
    // A controller serves Kubernetes some seconds before it can create a token.
    return [
      waitUntil(maxWaitSeconds.brief, `token=$(${runAsRootOn(from, create)})`, 'k0s does not create a token.'),
      `printf %s "$token" | ${runAsRootOn(node, store)}`,
    ];
  },
  useJoinToken: () => [
    requireCondition('[ -s "$work/token" ]', 'Create the token first.'),
    findTokenFile,
    'install -m 600 "$work/token" "$token"',
  ],
  removeMember: ({ listedUrl = '' }) => [
    // It waits for ever if its member is down.
    `members=$(timeout 60 ${program} etcd member-list ${dataOption})`,
    `! echo "$members" | grep -qwF -e ${shellWord(listedUrl)} ||\n  ${program} etcd leave ${dataOption} --peer-address=${shellWord(hostOfUrl(listedUrl))}`,
  ],
  start: () => [`systemctl start ${unit}`],
  restart: () => [`systemctl restart ${unit}`],
  // It issues its certificates again at each start.
  renewCertificates: () => [`systemctl restart ${unit}`],
  awaitMember: ({ minRevision }) => awaitRevision(kubectl, minRevision),
};

function join(node: NodeSetup, from: NodeSetup): readonly NodeStep[] {
  return [{ kind: 'createJoinToken', node, from }, ...stepsOn(node, 'useJoinToken', 'setAside', 'start')];
}

/** `k0s restore` leaves one member, and does not raise the revision. */
function planRestore(restore: RestoreInput): RestoreSteps {
  const { nodes, file, minRevision } = restore;
  const [first, ...others] = nodes;
  const { copy, prepare } = prepareFirstNode(restore);
  return {
    copy: [...copy, ...stepsOn(others, 'checkAccess')],
    prepare: [...prepare, ...nodes.map((node): NodeStep => ({ kind: 'checkRole', node, joins: node !== first }))],
    stop: stepsOn(nodes, 'stop'),
    replace: [
      { kind: 'setAside', node: first },
      { kind: 'resetCluster', node: first, file },
      { kind: 'start', node: first },
      { kind: 'awaitMember', node: first, minRevision },
    ],
    join: others.flatMap(node => [...join(node, first), { kind: 'awaitMember', node, minRevision }]),
  };
}

/** A member listens only on its own node, so a different controller removes it. */
function planRejoin({ node, isServing, through, others, listedUrl = node.peerUrl }: Rejoin): readonly NodeStep[] {
  const name = others[0]?.name ?? 'CONTROLLER';
  const other = { ...node, host: name, name };
  const majority: NodeStep = { kind: 'requireMajority', node: other, through, minMembers: 1 };
  return [
    ...stepsOn([node, other], 'checkAccess'),
    majority,
    ...stepsOn(node, 'prepare', 'checkTools'),
    { kind: 'checkRole', node, joins: true },
    { kind: isServing ? 'saveSnapshot' : 'requireDown', node },
    { kind: 'stop', node },
    // The member that was stopped can have been a part of the quorum.
    majority,
    { kind: 'removeMember', node: other, through, listedUrl },
    ...join(node, other),
  ];
}

export const k0s: Distribution = {
  label: 'k0s',
  dataDirectory: '/var/lib/k0s/etcd',
  service: unit,
  client: apiServerClientIn('/var/lib/k0s/pki'),
  flagsSetting: 'k0s.yaml: spec.storage.etcd.extraArgs',
  isRecognized: ({ dataDirectory, programs }) => dataDirectory.endsWith('/k0s/etcd') || programs.includes('k0s'),
  words: /^k0s$|\/var\/lib\/k0s\/|\bk0scontroller\b/m,
  driver,
  planRestore,
  planRejoin,
  execution: undefined,
  trial: 'once',
  hasShell: true,
  startedBy: 'program',
  isPlainEtcd: false,
  managesMembers: true,
  certificates: 'withRestart',
  raisesRevision: false,
  storesEncryptionKeys: false,
};
