/**
 * k3s and RKE2, which manage their members themselves. Never run on them, only against stand-ins. A server can run etcd
 * without an API server, so no step asks the API server of a member. Sources: k3s-io/k3s e5d2c97f, pkg/cli/server,
 * pkg/cluster, pkg/etcd and pkg/server/handlers; rancher/rke2 eb6b5154, install.sh and bundle.
 */

import { presentItems } from '../../../base/collections';
import { shellWord } from '../../../base/shellQuoting';
import type { DistributionLayout } from '../../distributionLayout';
import { createWorkFolder, findServerFolder, nodeSnapshotFile } from '../../nodePaths';
import { type NodeSetup, setupPlaceholders } from '../../nodeSetup';
import { type ListedAs, type NodeStep, stepsOn } from '../../nodeStep';
import { guardRejoin, type Rejoin } from '../../planRejoin';
import type { RestoreInput, RestoreSteps } from '../../planRestore';
import { checkFreeSpace, maxWaitSeconds, requireCondition, requirePrograms, waitUntil } from '../../scriptGuards';
import { hostOfUrl } from '../../urlParts';
import { checkDigest, commonDriver, requireStopped } from '../drivers/commonDriver';
import type { Commands, Driver } from '../drivers/driver';
import { clientIn, type Distribution, type Program } from './distribution';
import { defineRancherNames } from './rancherSettings';

/** The name of a member is that of its Node, with a suffix. */
const memberSuffix = /-[\da-f]{8}$/;

/** Returns the host of a URL as a URL has it, with the brackets of IPv6. */
function urlHostOf(url: string): string {
  const host = hostOfUrl(url.split(',')[0]);
  return host.includes(':') ? `[${host}]` : host;
}

/** Only a server that has data falls back on this file. */
const findAnyToken: Commands = [
  'find_token',
  '[ -n "$token" ] || token=$(cat "$root/server/token" 2>/dev/null || true)',
];

const findJoinUrl = `url=$(read_setting server URL s | sed 's,/$,,')`;

/** Returns a command that succeeds if `$url` leads to one of some nodes. */
function leadsTo(nodes: readonly NodeSetup[]): string {
  const addresses = nodes.map(({ peerUrl }) => `-e ${shellWord(hostOfUrl(peerUrl.split(',')[0]))}`).join(' ');
  return String.raw`getent ahosts "$(echo "$url" | sed -E 's,^https://\[?,,; s,]?(:[0-9]+)?$,,')" | cut -d' ' -f1 | grep -qxF ${addresses}`;
}

/** Without both, a server without data starts an empty cluster. */
const requireJoinSettings: Commands = [
  findJoinUrl,
  '[ -n "$url" ] ||\n  fail "Set server in $config, to the URL of a different server. Without it, this one would start an empty cluster."',
  'find_token',
  '[ -n "$token" ] ||\n  fail "Set token or token-file in $config. A server that joins does not read the file server/token."',
];

/** The key with the certificates is named after the password in the token (pkg/cluster/storage.go). */
const requireSnapshotToken: Commands = [
  `digest=$(printf %s "\${token#K10*::*:}" | sha256sum | cut -c-12)`,
  `[ -n "$digest" ] && grep -qaF "/bootstrap/$digest" ${nodeSnapshotFile} ||\n  fail "The snapshot requires the token that the cluster had then. Write it to a file, and set token-file in $config to that file."`,
];

/**
 * Returns a command that sets `$member` to the name in the member list. It is empty for a member that is not listed, or
 * has never started: the server takes over such an entry. The supervisor has the list only with a quorum.
 */
function findMember({ node, id, listedUrl = node.peerUrl }: ListedAs & { readonly node: NodeSetup }): string {
  const patterns = presentItems([shellWord(listedUrl.split(',')[0] ?? ''), id && `'"ID":${BigInt(`0x${id}`)},'`]);
  return String.raw`members=$(ask_server server "$token" "$url/db/info") &&
  member=$(echo "$members" | tr '{' '\n' | grep -F -e ${patterns.join(' -e ')} | sed -n 's/.*"name":"\([^"]*\)".*/\1/p')`;
}

const isHealthy = `ask_member '/health?exclude=NOSPACE' >/dev/null`;

function createDriver(program: Program, unit: string): Driver {
  const prefix = program.toUpperCase();
  // The shell of the user can have a KUBECONFIG of a different cluster.
  const kubectl = `${program === 'k3s' ? '"$program" kubectl' : '"$root/bin/kubectl"'} --kubeconfig=/etc/rancher/${program}/${program}.yaml`;
  const memberOfNode = String.raw`jsonpath={.metadata.annotations.etcd\.${program}\.cattle\.io/node-name}`;
  const findPort =
    program === 'k3s'
      ? 'port=$({ echo 6443; read_setting https-listen-port; read_setting supervisor-port SUPERVISOR_PORT; } | grep . | tail -n 1)'
      : 'port=9345';
  // Stopping RKE2 leaves its Pods running (rancher/rke2#963).
  const killAll = program === 'rke2' && `"\${program%/*}/rke2-killall.sh"`;
  const checkUnit: Commands = [
    requireCondition(
      `[ "\${program##*/}" = ${program} ] && [ -x "$program" ]`,
      `The unit ${unit} is missing, or does not start the program ${program}.`,
    ),
    `actual=$(read_setting data-dir DATA_DIR d | grep . || echo /var/lib/rancher/${program})`,
    `[ "\${actual%/}/server/db/etcd" = "$data" ] ||\n  fail "The data directory of this server is \${actual%/}/server/db/etcd, but these steps are for $data."`,
  ];
  return {
    ...commonDriver,
    prepare: ({ node }) =>
      presentItems([
        requireCondition(`systemctl cat ${unit} >/dev/null`, `This machine has no unit ${unit}.`),
        node.peerUrl !== setupPlaceholders.peerUrl &&
          requireCondition(
            `[ ! -e "$data/config" ] || grep ^listen-peer-urls "$data/config" | grep -qF -e ${shellWord(node.peerUrl)} -e //0.0.0.0`,
            `This is not the node with the peer URL ${node.peerUrl}.`,
          ),
        createWorkFolder,
        `journalctl -u ${unit} -n 10000 -o short-iso >>"$work/${program}.log"`,
        `[ ! -d /var/log/pods ] || find /var/log/pods -maxdepth 1 -name 'kube-system_etcd-*' -exec cp -rL {} "$work/" ';'`,
      ]),
    checkTools: () =>
      presentItems([
        requirePrograms(['curl', 'flock', 'mountpoint', 'getent', 'base64', 'sha256sum', 'od']),
        ...checkUnit,
        killAll && requireCondition(`[ -x ${killAll} ]`, 'The script rke2-killall.sh is not beside the program rke2.'),
      ]),
    checkNode: () => [
      requireCondition('! mountpoint -q "$data"', 'The data directory cannot be set aside: it is a mount point.'),
    ],
    checkSnapshot: ({ bytes }) => [...checkDigest, ...checkFreeSpace('"$data"', bytes)],
    checkRole: ({ joins, earlier = [] }) => {
      if (joins) {
        // A load balancer can depend on the cluster, and no check could show where it will lead.
        const advice = `"Set server to "${shellWord(`https://${urlHostOf(earlier[0]?.peerUrl ?? '')}`)}":$port in $config. This server can join only one that is restored before it."`;
        return [
          ...requireJoinSettings,
          findPort,
          `[ "\${url##*:}" = "$port" ] && ${leadsTo(earlier)} ||\n  fail ${advice}`,
          ...requireSnapshotToken,
        ];
      }
      return [
        findJoinUrl,
        '[ -z "$url" ] ||\n  fail "Remove server from $config, from the files in $config.d and from the unit. The reset refuses it."',
        ...[['node-name', 'NODE_NAME'], ['node-ip', 'NODE_IP', 'i'], ['secrets-encryption']].map(
          names =>
            `[ "$(read_setting ${names.join(' ')})" = "$(in_config ${names[0]} | tail -n 1)" ] ||\n  fail "Copy ${names[0]} from the unit to $config. The reset does not get the settings of the unit."`,
        ),
        ...findAnyToken,
        ...requireSnapshotToken,
      ];
    },
    checkRejoin: step => [
      ...requireJoinSettings,
      `! ${leadsTo([step.node])} ||\n  fail "Set server in $config to the URL of a different server. This one cannot join itself."`,
      `{ ${findMember(step)}; } ||\n  fail "The server $url does not answer, has no quorum, or refuses the token. Check server and token in $config."`,
      // A controller removes the member that the annotation of a deleted Node names (pkg/etcd/member_controller.go).
      'api=',
      'agent=$(cat "$root/server/agent-token" 2>/dev/null || printf %s "$token")',
      `[ -z "$member" ] || for address in $(ask_server node "$agent" "$url/v1-${program}/apiservers" | tr '",' '\\n\\n' | grep :)
  do [ -n "$api" ] || [ "\${address%:*}" = ${shellWord(urlHostOf(step.node.peerUrl))} ] ||
  ! ${kubectl} --server="https://$address" --request-timeout=10s get --raw=/readyz >/dev/null || api=https://$address; done`,
      requireCondition(
        '[ -z "$member" ] || [ -n "$api" ]',
        'No API server of a different machine answers, so the Node of this member cannot be deleted.',
      ),
      `[ -z "$member" ] || [ "$(${kubectl} --server="$api" get node "\${member%-*}" -o '${memberOfNode}')" = "$member" ] ||
  fail "No Node was found for the member $member. Remove that member with etcdscope member remove, and run this block again."`,
      'echo "$api" >"$work/api-server"',
    ],
    requireMajority: ({ through, minMembers }) =>
      through.length >= minMembers
        ? [
            ...findAnyToken,
            findPort,
            ...through.map(endpoint =>
              requireCondition(
                `members=$(ask_server server "$token" ${shellWord(`https://${urlHostOf(endpoint)}`)}":$port/db/info")`,
                'Not all other members are healthy.',
              ),
            ),
            requireCondition(
              `[ ${2 * through.length} -gt "$(echo "$members" | tr '{' '\\n' | grep peerURLs | grep -cv '"isLearner":true')" ]`,
              'The other members are not the majority of one cluster.',
            ),
          ]
        : undefined,
    requireDown: () => [requireCondition(`! ${isHealthy} 2>&1`, 'This member is healthy. Diagnose it again.')],
    // A block that is run again finds the server stopped.
    saveSnapshot: () => [
      '[ -e "$work/saved" ] || "$program" etcd-snapshot save --data-dir="$root"',
      'touch "$work/saved"',
    ],
    stop: () => presentItems([`systemctl stop ${unit}`, killAll && `RKE2_DATA_DIR="$root" ${killAll}`, requireStopped]),
    // A server refuses to start with credentials that are newer than those of the cluster, and fetches missing ones.
    setAside: () => [
      requireStopped,
      '[ ! -e "$root/server/cred" ] || mv -T "$root/server/cred" "$root/server/cred.before-$run"',
      '[ ! -e "$data" ] || mv -T "$data" "$data.before-$run"',
    ],
    resetCluster: () => [
      requireCondition(`! systemctl is-active -q ${unit}`, 'This server runs again. Stop it first.'),
      ...findAnyToken,
      `trap 'rm -f "$work/token"' EXIT`,
      `(umask 077 && printf %s "$token" >"$work/token")`,
      // Only --token-file outranks all settings, but a new machine also requires a token. The path of the snapshot
      // must be absolute, because the server changes its folder first. With S3, it would search for the file there.
      `unset ${prefix}_URL ${prefix}_NODE_NAME ${prefix}_DATA_DIR`,
      `${prefix}_CONFIG_FILE="$config" ${prefix}_TOKEN="$token" "$program" server --data-dir="$root" --token-file="$work/token" \\\n  --cluster-reset --cluster-reset-restore-path=${nodeSnapshotFile} --etcd-s3=false`,
      requireCondition('[ -e "$root/server/db/reset-flag" ]', 'The reset has not finished.'),
    ],
    // The unit has no time limit for its start.
    start: () => [`systemctl start --no-block ${unit}`],
    restart: () => [`systemctl restart ${unit}`],
    removeMember: step => [
      findJoinUrl,
      'find_token',
      waitUntil(maxWaitSeconds.brief, findMember(step), 'The server to join does not answer.'),
      `[ -z "$member" ] ||\n  ${kubectl} --server="$(cat "$work/api-server")" delete node "\${member%-*}" --timeout=2m`,
      waitUntil(maxWaitSeconds.brief, `${findMember(step)} &&\n  [ -z "$member" ]`, 'The member is still listed.'),
    ],
    renewCertificates: () => [
      ...checkUnit,
      `systemctl stop ${unit}`,
      '"$program" certificate rotate --data-dir="$root"',
      `systemctl start ${unit}`,
    ],
    // The unit becomes active when its etcd is ready, and its API server if it has one.
    awaitMember: ({ minRevision }) => [
      waitUntil(
        maxWaitSeconds.transfer,
        `systemctl is-active -q ${unit} && ${isHealthy} &&\n  metrics=$(ask_member /metrics) && echo "$metrics" | grep -x 'etcd_server_is_learner 0' >/dev/null`,
        `The server does not serve. The reason is in journalctl -u ${unit}.`,
      ),
      requireCondition(
        `echo "$metrics" | awk '$1 == "etcd_debugging_mvcc_current_revision" && $2 >= ${minRevision} { isRight = 1 } END { exit !isRight }'`,
        'The server has started with different data. Change no other server.',
      ),
    ],
  };
}

/** Each server gets the snapshot, because only the snapshot shows whether its token is the right one. */
function planRestore({ nodes, file, needs, minRevision }: RestoreInput): RestoreSteps {
  const [first, ...others] = nodes;
  const start = (node: NodeSetup): readonly NodeStep[] => [
    { kind: 'start', node },
    { kind: 'awaitMember', node, minRevision },
  ];
  return {
    copy: nodes.map(node => ({ kind: 'upload', node, file })),
    prepare: nodes.flatMap((node, index): readonly NodeStep[] => [
      ...stepsOn(node, 'prepare', 'checkTools', 'checkNode'),
      { kind: 'checkSnapshot', node, ...needs },
      { kind: 'checkRole', node, joins: index > 0, earlier: nodes.slice(0, index) },
    ]),
    stop: stepsOn(nodes, 'stop'),
    replace: [{ kind: 'resetCluster', node: first, file }, ...start(first)],
    join: others.flatMap(node => [...stepsOn(node, 'setAside'), ...start(node)]),
  };
}

/** A server without data adds itself. */
function planRejoin(rejoin: Rejoin): readonly NodeStep[] {
  const { node, through, id, listedUrl } = rejoin;
  return [
    ...stepsOn(node, 'prepare', 'checkTools', 'checkNode'),
    { kind: 'checkRejoin', node, id, listedUrl },
    ...guardRejoin(rejoin),
    { kind: 'stop', node },
    { kind: 'removeMember', node, through, id, listedUrl },
    ...stepsOn(node, 'setAside', 'start'),
    { kind: 'awaitMember', node, minRevision: 1n },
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
    definitions: defineRancherNames(program, layout.service),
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
