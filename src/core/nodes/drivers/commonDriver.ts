/** The steps that are the same wherever etcdctl and the data directory can be reached. Source: etcd.io, "Operations guide". */

import { shellWord } from '../../base/shellWord';
import type { NodeSetup } from '../nodeSetup';
import type { ListedAs, NodeStep } from '../nodeStep';
import { type Commands, check, type Driver, findWorkFolder, patience, snapshotFile, waitUntil } from './driver';
import { launchCommand } from './launchCommand';

/** The data directory itself stays: it can be a mount point, and a kubelet would create an empty one. */
const [member, former, staged] = ['"$data/member"', '"$data/member.before-$run"', '"$data/staged-$run"'];

/** A member holds a lock on its database for as long as it runs (etcd-io/bbolt, bolt_unix.go). */
export const isStopped = '{ [ ! -e "$data/member/snap/db" ] || flock -n "$data/member/snap/db" true; }';
export const requireStopped = check(isStopped, 'etcd still uses its data directory.');
export const createWorkFolder = '(umask 077 && mkdir -p "$work/bin")';

/** Bytes. etcd allocates the current and the next file of its write-ahead log in advance, and needs room to grow. */
const logBytes = 256 * 1024 ** 2;

/** etcdctl refuses a flag whose variable is set, and the user's shell can have it. */
function etcdctlAt(endpoints: readonly string[]): string {
  return `ETCDCTL_ENDPOINTS=${shellWord(endpoints.join())} etcdctl`;
}

/** Returns a command that prints one number of `-w fields` for each member. */
const pickField = (name: string) => `sed -n 's/^"${name}" : //p'`;

/** Sets `$row` to the line of a member in the list, which is empty if there is none. */
function findRow({
  node,
  through,
  id,
  listedUrl,
}: Pick<NodeStep<'addMember'>, 'node' | 'through'> & ListedAs): Commands {
  const [column, value] = id === undefined ? [4, listedUrl ?? node.peerUrl] : [1, id];
  return [
    `members=$(${etcdctlAt(through)} member list)`,
    `row=$(printf '%s\\n' "$members" | awk -F', ' -v wanted=${shellWord(value)} '$${column} == wanted ""')`,
  ];
}

const rowId = `"\${row%%,*}"`;

/**
 * Repeats a change of the members until the list shows it. etcd refuses one for five seconds after a member has connected, and its
 * answer can be lost.
 */
function changeMembers(step: Parameters<typeof findRow>[0], isDone: string, change: string, seconds: number): Commands {
  const attempt = [...findRow(step), `{ ${isDone} || ${etcdctlAt(step.through)} member ${change}; }`];
  return [waitUntil(seconds, attempt.join(' &&\n  '), 'etcd has refused the change of its members.')];
}

function sshCommand({ host }: NodeSetup): string {
  return `ssh ${/^\w/.test(host) ? '' : '-- '}${shellWord(host)}`;
}

/** Returns the command that checks the release of etcd. @param version A command that prints its number first. */
export function checkRelease(release: string | undefined, version: string): Commands {
  const minor = /^3\.(\d{1,3})$/.exec(release ?? '')?.[1];
  const installed = `"$(${version} | head -n 1 | cut -d. -f2)"`;
  return minor ? [check(`[ ${installed} -ge ${minor} ]`, `The snapshot requires etcd ${release} or newer.`)] : [];
}

export const commonDriver = {
  rebuild: ({ file, sources, bump }) => [
    [
      `etcdscope snapshot rebuild ${shellWord(file)}`,
      ...sources.map(path => `--from ${shellWord(path)}`),
      ...(bump === undefined ? [] : [`--bump-revision=${bump}`]),
    ].join(' '),
  ],
  upload: ({ node, file }, run) => {
    const folder = findWorkFolder(node, run);
    const receive = `umask 077 && mkdir -p ${folder} && cat >${folder}/snapshot.db`;
    return [`${sshCommand(node)} "sudo sh -c '${receive}'" <${shellWord(file)}`];
  },
  prepare: () => [createWorkFolder],
  provideTools: () => [check('command -v etcdctl', 'Install etcdctl on this machine.')],
  checkLauncher: () => [],
  checkSnapshot: ({ bytes }) => {
    const kibibytes = Math.ceil((bytes + logBytes) / 1024);
    return [
      // The last 32 bytes of a snapshot are the SHA-256 of the rest.
      `digest=$(tail -c 32 ${snapshotFile} | od -An -v -tx1 | tr -d ' \\n')`,
      check(
        `[ "$(head -c -32 ${snapshotFile} | sha256sum)" = "$digest  -" ]`,
        'The copy of the snapshot is missing or corrupted.',
      ),
      'mkdir -p -m 700 "$data"',
      check(
        `[ $(df -k --output=avail "$data" | tail -n 1) -ge ${kibibytes} ]`,
        `The data directory requires ${Math.ceil(kibibytes / 1024)} MiB of free space.`,
      ),
    ];
  },
  requireMajority: ({ through, minMembers, clusterId }) => {
    const distinct = (name: string) => `echo "$fields" | ${pickField(name)} | sort -u`;
    const isSameCluster =
      clusterId === undefined
        ? `[ "$(${distinct('ClusterID')} | wc -l)" = 1 ]`
        : `[ "$(${distinct('ClusterID')})" = ${BigInt(`0x${clusterId}`)} ]`;
    return [
      check(`${etcdctlAt(through)} endpoint health`, 'Not all other members are healthy.'),
      `fields=$(${etcdctlAt(through)} endpoint status -w fields)`,
      `voters=$(${etcdctlAt(through)} member list | grep -cv 'true$')`,
      `count=$(${distinct('MemberID')} | wc -l)`,
      check(
        `${isSameCluster} &&\n  [ "$count" -ge ${minMembers} ] && [ $((count * 2)) -gt "$voters" ]`,
        'The other members are not the majority of one cluster.',
      ),
    ];
  },
  requireDown: ({ node }) => [
    check(`! ${etcdctlAt([node.endpoint])} endpoint health 2>/dev/null`, 'This member is healthy. Diagnose it again.'),
  ],
  saveSnapshot: ({ node }) => [`${etcdctlAt([node.endpoint])} snapshot save "$work/before.db"`],
  stageData: ({ node, initialCluster, bump }) => [
    check(`[ ! -e ${former} ]`, 'This plan was already carried out here.'),
    // etcd 3.4 has no etcdutl, and its etcdctl takes the same arguments.
    'command -v etcdutl || ln -s "$(command -v etcdctl)" "$work/bin/etcdutl"',
    `rm -rf ${staged}`,
    [
      `etcdutl snapshot restore ${snapshotFile} --data-dir=${staged}`,
      `--name=${shellWord(node.name)} --initial-advertise-peer-urls=${shellWord(node.peerUrl)}`,
      `--initial-cluster=${shellWord(initialCluster)}`,
      // A new token gives the cluster a new ID, so that members with old data cannot join.
      `--initial-cluster-token="restore-$run"${bump === undefined ? '' : ` --bump-revision=${bump} --mark-compacted`}`,
    ].join(' \\\n  '),
    `chown -hR --reference="$data" ${staged}`,
    'sync -f "$data"',
  ],
  setAside: () => [
    requireStopped,
    `[ ! -e ${member} ] || mv -T ${member} ${former}`,
    '[ ! -e "$data" ] || sync -f "$data"',
  ],
  swapData: () => [
    requireStopped,
    check(`[ -d ${staged} ]`, 'The restored data is missing.'),
    // The empty folder that remains shows a repeated step that it is done.
    `[ ! -e ${staged}/member ] || [ ! -e ${member} ] || mv -T ${member} ${former}`,
    `[ ! -e ${staged}/member ] || mv -T ${staged}/member ${member}`,
    check('[ -s "$data/member/snap/db" ]', 'The restored data is missing.'),
    'sync -f "$data"',
  ],
  launch: step => [launchCommand(step)],
  restartKubernetes: () => [],
  removeMember: step => changeMembers(step, '[ -z "$row" ]', `remove ${rowId}`, patience.brief),
  addMember: step => {
    const add = `add ${shellWord(step.node.name)} --learner --peer-urls=${shellWord(step.node.peerUrl)}`;
    return changeMembers(step, `echo "$row" | grep -q ', unstarted, '`, add, patience.brief);
  },
  promoteMember: step => changeMembers(step, `echo "$row" | grep -q 'false$'`, `promote ${rowId}`, patience.transfer),
  updateMember: step => {
    const url = shellWord(step.node.peerUrl);
    return changeMembers(
      step,
      `echo "$members" | grep -qF ${url},`,
      `update ${rowId} --peer-urls=${url}`,
      patience.start,
    );
  },
  freeSpace: ({ through }) => [
    `revision=$(${etcdctlAt(through.slice(0, 1))} endpoint status -w fields | ${pickField('Revision')})`,
    `${etcdctlAt(through.slice(0, 1))} compact --physical --command-timeout=10m "$revision" 2>&1 | grep -E 'compacted revision|been compacted'`,
    ...through.map(endpoint => `${etcdctlAt([endpoint])} defrag --command-timeout=10m`),
  ],
  disarmAlarms: ({ node }) => [`${etcdctlAt([node.endpoint])} alarm disarm`],
  keepCertificates: () => [],
  resumeProcess: () => ['pkill -CONT -x etcd'],
  awaitMember: ({ node, minRevision }) => [
    waitUntil(patience.start, `${etcdctlAt([node.endpoint])} endpoint health`, 'The member does not serve.'),
    `revision=$(${etcdctlAt([node.endpoint])} endpoint status -w fields | ${pickField('Revision')})`,
    check(
      `[ "$revision" -ge ${minRevision} ]`,
      'The member has started with different data. Check its data directory.',
    ),
  ],
  awaitKubectl: () => [],
  compareHashes: ({ through }) => [`${etcdctlAt(through)} endpoint hashkv -w table`],
  inspect: ({ commands }) => commands,
} satisfies Driver;
