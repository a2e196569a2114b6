/**
 * Talos has no shell, so these commands run on the user's machine. Not run on it. Source: siderolabs/talos, "Disaster
 * Recovery".
 */

import { shellWord } from '../../../base/shellQuoting';
import { usualDataDirectory } from '../../nodePaths';
import { type NodeSetup, setupPlaceholders } from '../../nodeSetup';
import { type NodeStep, stepsOn } from '../../nodeStep';
import type { Rejoin } from '../../planRejoin';
import { maxWaitSeconds, requireCondition, waitUntil } from '../../scriptGuards';
import { hostOfUrl } from '../../urlParts';
import { commonDriver } from '../drivers/commonDriver';
import type { Driver } from '../drivers/driver';
import type { Distribution } from './distribution';

const talosctl = ({ host }: NodeSetup) => `talosctl --nodes=${shellWord(host || setupPlaceholders.host)}`;
const talosctlAt = (endpoint: string) => `talosctl --nodes=${shellWord(hostOfUrl(endpoint) || endpoint)}`;
const copyFolder = ({ name }: NodeSetup) => `"etcd-$run-"${shellWord(name.replaceAll('/', '_'))}`;

const driver: Driver = {
  rebuild: commonDriver.rebuild,
  prepare: ({ node }) => [
    requireCondition(
      `${talosctl(node)} get machinetype | grep -qw controlplane`,
      'The type of each node must be controlplane.',
    ),
    `mkdir -m 700 ${copyFolder(node)}`,
    `${talosctl(node)} logs etcd >${copyFolder(node)}/etcd.log || echo 'It has no log.'`,
    `${talosctl(node)} copy /var/lib/etcd ${copyFolder(node)}/data`,
    `touch ${copyFolder(node)}/complete`,
  ],
  setAside: ({ node }) => [
    requireCondition(`[ -e ${copyFolder(node)}/complete ]`, 'Copy the data of this node first, in this folder.'),
    // Since Talos 1.14, etcd can have its own partition. Older releases do not know the resource.
    `if ${talosctl(node)} get volumestatus ETCD 2>/dev/null | grep -qw partition; then label=ETCD; else label=EPHEMERAL; fi`,
    `${talosctl(node)} reset --graceful=false --reboot --system-labels-to-wipe="$label"`,
  ],
  requireDown: ({ node }) => [
    waitUntil(
      maxWaitSeconds.transfer,
      `${talosctl(node)} service etcd | grep -q '^STATE.*Preparing'`,
      'etcd is not waiting for a cluster.',
    ),
  ],
  // A member is healthy for Talos only while it has a quorum.
  requireMajority: ({ through }) =>
    through.map(endpoint =>
      requireCondition(
        `${talosctlAt(endpoint)} service etcd | grep -q '^HEALTH *OK'`,
        'Not all other members are healthy.',
      ),
    ),
  removeMember: ({ through: [endpoint = ''], id }) =>
    id === undefined ? undefined : [`${talosctlAt(endpoint)} etcd remove-member ${shellWord(id)}`],
  resetCluster: ({ node, file }) => [`${talosctl(node)} bootstrap --recover-from=${shellWord(file)}`],
  awaitMember: ({ node }) => [
    waitUntil(maxWaitSeconds.start, `${talosctl(node)} etcd members`, 'The member does not serve.'),
  ],
};

/** A node without data adds itself. */
function planRejoin({ node, membership, through, id, listedUrl }: Rejoin): readonly NodeStep[] {
  const steps: NodeStep[] = [
    { kind: 'requireMajority', node, through, minMembers: 1 },
    { kind: 'prepare', node },
  ];
  if (membership !== 'absent') {
    steps.push({ kind: 'removeMember', node, through, id, listedUrl });
  }
  return [...steps, { kind: 'setAside', node }];
}

export const talos: Distribution = {
  label: 'Talos',
  dataDirectory: usualDataDirectory,
  isRecognized: ({ certificateFile }) => certificateFile.startsWith('/system/secrets/etcd/'),
  words: /\btalosctl\b|Containerd\(etcd\)|service\[etcd\]|^ID +etcd$/m,
  writeLogCommand: node => `${talosctl(node)} logs etcd`,
  driver,
  planRestore: ({ nodes, file, minRevision }) => ({
    prepare: stepsOn(nodes, 'prepare'),
    stop: nodes.flatMap(node => stepsOn(node, 'setAside', 'requireDown')),
    replace: [
      { kind: 'resetCluster', node: nodes[0], file },
      { kind: 'awaitMember', node: nodes[0], minRevision },
    ],
  }),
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
