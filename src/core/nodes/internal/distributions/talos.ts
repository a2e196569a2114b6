/**
 * Talos has no shell, so these commands run on the user's machine, which can be a Mac. Never run on Talos, only against
 * a stand-in. Source: siderolabs/talos v1.14.9 and v1.15.0, cmd/talosctl and internal/app/machined.
 *
 * Each node has a folder with the copy of its data. Empty files in it record how far the node has come: `checked`,
 * `reset` and `empty`. A block requires those of the blocks before it, and does not repeat what they record.
 */

import { presentItems } from '../../../base/collections';
import { shellWord } from '../../../base/shellQuoting';
import { usualDataDirectory } from '../../nodePaths';
import { type NodeSetup, setupPlaceholders } from '../../nodeSetup';
import { type NodeStep, stepsOn } from '../../nodeStep';
import type { Rejoin } from '../../planRejoin';
import type { RestoreInput, RestoreSteps } from '../../planRestore';
import { maxWaitSeconds, requireCondition, requirePrograms, waitUntil } from '../../scriptGuards';
import { hostOfUrl } from '../../urlParts';
import { commonDriver } from '../drivers/commonDriver';
import type { Driver } from '../drivers/driver';
import type { Distribution } from './distribution';

const talosctl = ({ host }: NodeSetup) => `talosctl --nodes=${shellWord(host || setupPlaceholders.host)}`;
const talosctlAt = (endpoint: string) => `talosctl --nodes=${shellWord(hostOfUrl(endpoint) || endpoint)}`;
const folderOf = ({ name }: NodeSetup) => `"etcd-$run-"${shellWord(name.replaceAll('/', '_'))}`;

/** A member is healthy for Talos only while it votes and has a quorum. */
const isHealthy = (client: string) => `${client} service etcd 2>/dev/null | grep -q '^HEALTH *OK'`;

/** Returns a command that succeeds if all nodes have come as far as a file says. */
function allHave(nodes: readonly NodeSetup[], file: string): string {
  return nodes.map(node => `[ -e ${folderOf(node)}/${file} ]`).join(' &&\n  ');
}

const driver: Driver = {
  rebuild: commonDriver.rebuild,
  checkTools: () => [requirePrograms(['talosctl'])],
  // The last 32 bytes of a snapshot are the SHA-256 of the rest.
  checkFile: ({ file }) => [
    `file=${shellWord(file)}`,
    requireCondition('[ -s "$file" ]', 'The snapshot is missing. Write it first.'),
    'if command -v sha256sum >/dev/null; then hash_input() { sha256sum; }; else hash_input() { shasum -a 256; }; fi',
    requireCondition(
      `[ "$(head -c $(($(wc -c <"$file") - 32)) "$file" | hash_input)" = \\\n  "$(tail -c 32 "$file" | od -An -v -tx1 | tr -d ' \\n')  -" ]`,
      'The snapshot is corrupted.',
    ),
  ],
  checkNode: ({ node }) => [
    requireCondition(`kind=$(${talosctl(node)} get machinetype)`, 'The node does not answer.'),
    // A node of the type init starts an empty cluster when it has no data.
    requireCondition('echo "$kind" | grep -qw controlplane', 'The type of each node must be controlplane.'),
    requireCondition(
      `${talosctl(node)} get timestatus | grep -qw true`,
      'The clock of the node is not in sync, so Talos would not start etcd.',
    ),
    `spec=$(${talosctl(node)} get etcdspec -o yaml)`,
    requireCondition(
      `echo "$spec" | grep -q '^ *image:'`,
      'Talos has no settings or no address for etcd on this node.',
    ),
    requireCondition(
      `! echo "$spec" | grep -q '^ *initial-cluster:'`,
      'Remove initial-cluster from the extraArgs of etcd. With it, Talos does not let the node join.',
    ),
  ],
  // The tag of a different image need not be a release.
  checkSnapshot: ({ node, release = '' }) => {
    const minor = /^3\.(\d{1,3})$/.exec(release)?.[1];
    return minor === undefined
      ? []
      : [
          String.raw`minor=$(${talosctl(node)} get etcdspec -o yaml | sed -nE 's/^ *image: .*:v?3\.([0-9]+)\..*/\1/p')`,
          requireCondition(`[ "\${minor:-${minor}}" -ge ${minor} ]`, `The snapshot requires etcd ${release} or newer.`),
        ];
  },
  prepare: ({ node }) => [
    `folder=${folderOf(node)}`,
    'mkdir -p -m 700 "$folder"',
    // Since Talos 1.14, etcd can have its own partition. Releases before 1.8 do not know the resource.
    `volumes=$(${talosctl(node)} get volumestatus 2>&1) || echo "$volumes" | grep -q 'is not registered' ||\n  fail "$volumes"`,
    `if echo "$volumes" | grep -q ' ETCD .* /dev/'; then echo ETCD; else echo EPHEMERAL; fi >"$folder/volume"`,
    // Copying requires the same role as the reset and the restore. A complete copy is never replaced.
    `[ -e "$folder/checked" ] || { rm -rf "$folder/data" &&
  { ${talosctl(node)} logs etcd >"$folder/etcd.log" || echo 'It has no log.'; } &&
  ${talosctl(node)} copy /var/lib/etcd "$folder/data"; }`,
    'touch "$folder/checked"',
  ],
  requireChecked: ({ nodes, file }) => [
    requireCondition(allHave(nodes, 'checked'), 'Check and copy ALL nodes first, in this folder.'),
    requireCondition(`[ -s ${shellWord(file)} ]`, 'The snapshot is missing. Write it first.'),
  ],
  // talosctl also fails if it loses the connection to a node that it has reset, so the file is written first.
  setAside: ({ node }) => [
    `folder=${folderOf(node)}`,
    requireCondition('[ -e "$folder/checked" ]', 'Copy the data of this node first, in this folder.'),
    `[ -e "$folder/reset" ] || { touch "$folder/reset" &&
  ${talosctl(node)} reset --graceful=false --reboot --system-labels-to-wipe="$(cat "$folder/volume")"; } ||
  fail "The reset may have begun. Run this block again to wait for the node. Only if the node has kept its data, delete the file $folder/reset, and run this block again."`,
  ],
  // Since 1.15, a node without data has no service etcd.
  awaitEmpty: ({ node }) => [
    waitUntil(
      maxWaitSeconds.transfer,
      `[ -e ${folderOf(node)}/empty ] ||
  ${talosctl(node)} get etcdmembershipstatus 2>/dev/null | grep -qE ' [0-9]+ +joining( |$)' ||
  ${talosctl(node)} service etcd 2>/dev/null | grep -q '^STATE.*Preparing'`,
      'etcd is not waiting for a cluster. If the node has kept its data, delete the file reset in its folder, and run this block again.',
    ),
    `touch ${folderOf(node)}/empty`,
  ],
  requireEmpty: ({ nodes }) => [requireCondition(allHave(nodes, 'empty'), 'Wipe ALL nodes first, in this folder.')],
  requireDown: ({ node }) => [
    requireCondition(
      `[ -e ${folderOf(node)}/reset ] || ! ${isHealthy(talosctl(node))}`,
      'This member is healthy. Diagnose it again.',
    ),
  ],
  requireMajority: ({ through }) =>
    through.map(endpoint => requireCondition(isHealthy(talosctlAt(endpoint)), 'Not all other members are healthy.')),
  // After the reset, the member with this peer URL is the new one.
  removeMember: ({ node, through: [endpoint = ''], id, listedUrl = node.peerUrl }) => {
    const column = id === undefined ? '$0' : '$2';
    const wanted = id?.padStart(16, '0') ?? listedUrl.split(',')[0] ?? '';
    return [
      `members=$(${talosctlAt(endpoint)} etcd members)`,
      `id=$(echo "$members" | awk -v wanted=${shellWord(wanted)} 'index(${column}, wanted) { print $2 }')`,
      `[ -z "$id" ] || [ -e ${folderOf(node)}/reset ] ||\n  ${talosctlAt(endpoint)} etcd remove-member "$id"`,
    ];
  },
  resetCluster: ({ node, file }) => [
    `${isHealthy(talosctl(node))} ||\n  ${talosctl(node)} bootstrap --recover-from=${shellWord(file)}`,
  ],
  awaitMember: ({ node }) => [
    waitUntil(
      maxWaitSeconds.transfer,
      isHealthy(talosctl(node)),
      'The member does not serve. The reason is in talosctl dmesg, and since Talos 1.15 in talosctl get etcdmembershipstatus.',
    ),
  ],
};

function planRestore({ nodes, file, needs, minRevision }: RestoreInput): RestoreSteps {
  const [first, ...others] = nodes;
  return {
    prepare: nodes.flatMap(node =>
      presentItems<NodeStep>([
        node === first && { kind: 'checkFile', node, file },
        ...stepsOn(node, 'checkTools', 'checkNode'),
        { kind: 'checkSnapshot', node, ...needs },
        { kind: 'prepare', node },
      ]),
    ),
    stop: nodes.flatMap(node => [
      { kind: 'requireChecked', node, nodes, file },
      ...stepsOn(node, 'setAside', 'awaitEmpty'),
    ]),
    replace: [
      { kind: 'requireEmpty', node: first, nodes },
      { kind: 'resetCluster', node: first, file },
      { kind: 'awaitMember', node: first, minRevision },
    ],
    join: others.map(node => ({ kind: 'awaitMember', node, minRevision })),
  };
}

/** A node without data adds itself. */
function planRejoin({ node, membership, isServing, through, id, listedUrl }: Rejoin): readonly NodeStep[] {
  return presentItems<NodeStep>([
    ...stepsOn(node, 'checkTools', 'checkNode'),
    isServing === false && { kind: 'requireDown', node },
    { kind: 'requireMajority', node, through, minMembers: 1 },
    { kind: 'prepare', node },
    membership !== 'absent' && { kind: 'removeMember', node, through, id, listedUrl },
    { kind: 'setAside', node },
    { kind: 'awaitMember', node, minRevision: 1n },
  ]);
}

export const talos: Distribution = {
  label: 'Talos',
  dataDirectory: usualDataDirectory,
  isRecognized: ({ certificateFile }) => certificateFile.startsWith('/system/secrets/etcd/'),
  words: /\btalosctl\b|Containerd\(etcd\)|service\[etcd\]|^ID +etcd$/m,
  writeLogCommand: node => `${talosctl(node)} logs etcd`,
  driver,
  planRestore,
  planRejoin,
  execution: undefined,
  trial: 'never',
  hasShell: false,
  startedBy: 'program',
  isPlainEtcd: false,
  managesMembers: true,
  certificates: 'byHand',
  raisesRevision: false,
  storesEncryptionKeys: false,
};
