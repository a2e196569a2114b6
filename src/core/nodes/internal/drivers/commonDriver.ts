/**
 * The steps that are the same wherever etcdctl and the data directory can be reached. Source: etcd.io, "Operations
 * guide".
 */

import { presentItems } from '../../../base/collections';
import { shellWord, singleQuoted } from '../../../base/shellQuoting';
import { createWorkFolder, findWorkFolder, nodeSnapshotFile } from '../../nodePaths';
import type { NodeSetup } from '../../nodeSetup';
import type { ListedAs, NodeStep } from '../../nodeStep';
import {
  checkFreeSpace,
  guardTools,
  maxWaitSeconds,
  requireCondition,
  requirePrograms,
  waitUntil,
} from '../../scriptGuards';
import { hostOfUrl, peerPortOfUrl } from '../../urlParts';
import type { Commands, Driver } from './driver';
import { launchCommand } from './launchCommand';

/** The data directory itself stays: it can be a mount point, and a kubelet would create an empty one. */
const member = '"$data/member"';
const former = '"$data/member.before-$run"';
const staged = '"$data/staged-$run"';

/**
 * A member holds a lock on its database for as long as it runs (etcd-io/bbolt, bolt_unix.go). With a path, flock would
 * create it.
 */
export const isStopped = '{ [ ! -e "$data/member/snap/db" ] || flock -n 0 <"$data/member/snap/db"; }';
export const requireStopped = requireCondition(isStopped, 'etcd still uses its data directory.');

/** Never from the PATH, where a different user can have put them. See `provideTools`. */
export const etcdctl = '"$work"/bin/etcdctl';
const etcdutl = '"$work"/bin/etcdutl';
export const hasTools = `[ -e ${etcdctl} ] && ${etcdctl} version`;

/**
 * Returns the commands that provide the tools from the first place that only root can change.
 * @param folder Quoted; searched first.
 */
export function linkTools(folder = '/usr/local/bin'): Commands {
  return [
    `for tool in etcdctl etcdutl; do for place in ${folder}/$tool $tool /usr/local/bin/$tool\n  do [ -e "$work/bin/$tool" ] || ! is_trusted "$place" || ln -sf "$found" "$work/bin/$tool"; done; done`,
    // etcd 3.4 has no etcdutl, and its etcdctl takes the same arguments.
    `[ -e ${etcdutl} ] || [ ! -e ${etcdctl} ] || ln -sf etcdctl ${etcdutl}`,
  ];
}

/** The checks of a data directory, wherever it is. */
const checkDataDirectory: Commands = [
  'point=$(find_unmounted "$data")',
  '[ -z "$point" ] ||\n  fail "The volume $point is not mounted. Mount it first: it can have the data."',
  // `as_owner` can change the data directory only if it belongs to the one user who can replace it.
  'owner=$(find_owner "$data")',
  requireCondition(
    `[ -z "$owner" ] || stat -L -c '%U %u' "$data" | grep -qwF -e "$owner"`,
    'A user other than its owner can change or replace the data directory. Check that with namei -l, and correct the owners and modes.',
  ),
  requireCondition('(as_owner true)', 'Working as the owner of the data requires setpriv and setsid of util-linux.'),
];

/** The last 32 bytes of a snapshot are the SHA-256 of the rest. */
export const checkDigest: Commands = [
  `digest=$(tail -c 32 ${nodeSnapshotFile} | od -An -v -tx1 | tr -d ' \\n')`,
  requireCondition(
    `[ "$(head -c -32 ${nodeSnapshotFile} | sha256sum)" = "$digest  -" ]`,
    'The copy of the snapshot is missing or corrupted.',
  ),
];

/** etcdctl refuses a flag whose variable is set, and the user's shell can have it. */
function etcdctlAt(endpoints: readonly string[]): string {
  return `ETCDCTL_ENDPOINTS=${shellWord(endpoints.join())} ${etcdctl}`;
}

/** Returns a command that prints one number of `-w fields` for each member. */
const pickField = (name: string) => `sed -n 's/^"${name}" : //p'`;

/**
 * Returns a command that succeeds if a member reaches a majority. `endpoint health` would also fail for an alarm. Since
 * 3.5, etcdctl lists the members with a linearizable read.
 */
function hasQuorum(endpoint: string): string {
  const client = etcdctlAt([endpoint]);
  return `${client} member list >/dev/null && ${client} endpoint status -w fields | grep -q '^"Leader" : [1-9]'`;
}

/** Returns the command that checks which member answers. @param id In hexadecimal digits. */
function requireMember(endpoints: readonly string[], id: string): string {
  return requireCondition(
    `[ "$(${etcdctlAt(endpoints)} endpoint status -w fields | ${pickField('MemberID')})" = ${BigInt(`0x${id}`)} ]`,
    'The expected member does not answer here. Check that this is its node.',
  );
}

/** Sets `$row` to the line of a member in the list, which is empty if there is none. */
function findRow({
  node,
  through,
  id,
  listedUrl,
}: Pick<NodeStep<'addMember'>, 'node' | 'through'> & ListedAs): Commands {
  const column = id === undefined ? 4 : 1;
  const value = id === undefined ? (listedUrl ?? node.peerUrl) : id;
  return [
    `members=$(${etcdctlAt(through)} member list)`,
    `row=$(printf '%s\\n' "$members" | awk -F', ' -v wanted=${shellWord(value)} '$${column} == wanted ""')`,
  ];
}

const rowId = `"\${row%%,*}"`;

/**
 * Repeats a change of the members until the list shows it. etcd refuses one for five seconds after a member has
 * connected, and its answer can be lost.
 */
function changeMembers(
  step: Parameters<typeof findRow>[0],
  isDone: string,
  change: string,
  seconds: number,
  watch?: string,
): Commands {
  const attempt = [...findRow(step), `{ ${isDone} || ${etcdctlAt(step.through)} member ${change}; }`];
  return [waitUntil(seconds, attempt.join(' &&\n  '), 'etcd has refused the change of its members.', watch)];
}

/** Returns a command for the user's machine. ssh passes its argument to a shell, so the script is quoted twice. */
export function runAsRootOn({ host }: NodeSetup, script: string): string {
  const remote = `sudo sh -c ${singleQuoted(script)}`;
  const quoted = /["$`\\!]/.test(remote) ? singleQuoted(remote) : `"${remote}"`;
  return `ssh ${/^\w/.test(host) ? '' : '-- '}${shellWord(host)} ${quoted}`;
}

/** Returns the command that checks the release of etcd. @param version A command that prints its number first. */
export function checkRelease(release: string | undefined, version: string): Commands {
  const minor = /^3\.(\d{1,3})$/.exec(release ?? '')?.[1];
  const installed = `"$(${version} | head -n 1 | cut -d. -f2)"`;
  return minor
    ? [requireCondition(`[ ${installed} -ge ${minor} ]`, `The snapshot requires etcd ${release} or newer.`)]
    : [];
}

/** How the starts of a member show on its node. All are commands. */
export interface StartWatch {
  /** Prints a word that differs for each start. */
  readonly identifyStart: string;
  readonly printLog: string;
  /** Succeeds if nothing will start it again. */
  readonly hasGivenUp: string;
}

/**
 * The first start that is seen can be from before, and a member that joins can fail once while the others learn of it.
 */
const maxStarts = 3;

function watchStarts({ identifyStart, printLog, hasGivenUp }: StartWatch): string {
  const printReason = `${printLog} | grep -E '"level":"(fatal|panic)"|panic: |not defined' | tail -n 1 | grep . || ${printLog} | tail -n 1`;
  return `starts=$({ echo "\${starts:-}"; ${identifyStart}; } 2>/dev/null | grep . | sort -u)
  if ${hasGivenUp} || [ "$(echo "$starts" | wc -l)" -gt ${maxStarts} ]
  then fail "etcd ends at each start: $({ ${printReason}; } | sed -E 's/.*"msg"://; s/,"stacktrace".*//')"; fi`;
}

/** Returns the steps that wait for a member. They end early if it crashes again and again, and quote its last words. */
export function waitingSteps(findWatch: (node: NodeSetup) => StartWatch | undefined) {
  const watch = (node: NodeSetup) => {
    const found = findWatch(node);
    return found && watchStarts(found);
  };
  return {
    promoteMember: step =>
      changeMembers(
        step,
        `echo "$row" | grep -q 'false$'`,
        `promote ${rowId}`,
        maxWaitSeconds.transfer,
        watch(step.node),
      ),
    awaitMember: ({ node, minRevision }) => [
      waitUntil(maxWaitSeconds.start, hasQuorum(node.endpoint), 'The member does not serve.', watch(node)),
      `revision=$(${etcdctlAt([node.endpoint])} endpoint status -w fields | ${pickField('Revision')})`,
      requireCondition(
        `[ "$revision" -ge ${minRevision} ]`,
        'The member has started with different data. Check its data directory.',
      ),
    ],
  } satisfies Driver;
}

export const commonDriver = {
  rebuild: ({ file, sources, bump }) => [
    presentItems([
      `etcdscope snapshot rebuild ${shellWord(file)}`,
      ...sources.map(path => `--from ${shellWord(path)}`),
      bump !== undefined && `--bump-revision=${bump}`,
    ]).join(' '),
  ],
  upload: ({ node, file }, run) => {
    const folder = findWorkFolder(node, run);
    const receive = `umask 077 && mkdir -p ${folder} && cat >${folder}/snapshot.db`;
    return [`${runAsRootOn(node, receive)} <${shellWord(file)}`];
  },
  copyData: ({ node, file, isOnNode }) => {
    const pack = `cd ${shellWord(node.dataDirectory)} && tar -czf - member`;
    // The archive has all Secrets, and an earlier one can be the only copy of writes that a leader has overwritten.
    return [`(umask 077 && set -C && ${isOnNode ? `(${pack})` : runAsRootOn(node, pack)} >${shellWord(file)})`];
  },
  prepare: () => [createWorkFolder],
  provideTools: () => [...linkTools(), requireCondition(hasTools, 'Install etcdctl where only root can change it.')],
  checkTools: () => [requirePrograms([...guardTools, 'sha256sum', 'od'])],
  checkNode: () => checkDataDirectory,
  checkLauncher: () => [],
  checkAccess: ({ node }) => [
    requireCondition(
      runAsRootOn(node, 'true'),
      'A later step requires ssh to this machine, and sudo without a password.',
    ),
  ],
  checkSnapshot: ({ bytes }) => [
    ...checkDigest,
    'as_owner mkdir -p -m 700 "$data"',
    ...checkFreeSpace('"$data"', bytes),
  ],
  requireMajority: ({ through, minMembers, clusterId }) => {
    const distinct = (name: string) => `echo "$fields" | ${pickField(name)} | sort -u`;
    const isSameCluster =
      clusterId === undefined
        ? `[ "$(${distinct('ClusterID')} | wc -l)" = 1 ]`
        : `[ "$(${distinct('ClusterID')})" = ${BigInt(`0x${clusterId}`)} ]`;
    return [
      ...through.map(endpoint => requireCondition(hasQuorum(endpoint), 'Not all other members are healthy.')),
      `fields=$(${etcdctlAt(through)} endpoint status -w fields)`,
      `voters=$(${etcdctlAt(through)} member list | grep -cv 'true$')`,
      `count=$(${distinct('MemberID')} | wc -l)`,
      requireCondition(
        `${isSameCluster} &&\n  [ "$count" -ge ${minMembers} ] && [ $((count * 2)) -gt "$voters" ]`,
        'The other members are not the majority of one cluster.',
      ),
    ];
  },
  requireDown: ({ node, clusterId }) => {
    const client = etcdctlAt([node.endpoint]);
    const isDown = `! { ${hasQuorum(node.endpoint)}; } 2>/dev/null`;
    const isAlone =
      clusterId &&
      `${client} member list -w fields | grep -E '^"(Cluster)?ID"' | xargs | grep -qxE 'ClusterID : ${BigInt(`0x${clusterId}`)} ID : \\w+'`;
    return [
      requireCondition(
        isAlone ? `${isAlone} ||\n  ${isDown}` : isDown,
        'This member is healthy now. Diagnose it again.',
      ),
    ];
  },
  // A machine that refuses a connection is on. A firewall can drop the peer port alone.
  requireGone: ({ peerUrls }) => [
    requirePrograms(['bash']),
    ...peerUrls.flatMap(url =>
      [peerPortOfUrl(url), 22].map(port =>
        requireCondition(
          `{ timeout 4 bash -c ': </dev/tcp/"$0"/${port}' ${shellWord(hostOfUrl(url))} 2>&1; echo "status $?"; } |\n  grep -qE '^status 124|No route to host|is unreachable|not known|name resolution'`,
          `${hostOfUrl(url)} answers on port ${port}.`,
        ),
      ),
    ),
  ],
  requireNoListener: ({ peerUrls }) => [
    requirePrograms(['bash']),
    ...peerUrls.map(url =>
      requireCondition(
        `! timeout 4 bash -c ': </dev/tcp/"$0"/${peerPortOfUrl(url)}' ${shellWord(hostOfUrl(url))} 2>/dev/null`,
        `Something listens at ${url}.`,
      ),
    ),
  ],
  checkSpace: ({ bytes }) => checkFreeSpace('"$data"', bytes),
  requireNoLaterWrites: ({ node, revision }) => [
    `revision=$(${etcdctlAt([node.endpoint])} endpoint status -w fields 2>/dev/null | ${pickField('Revision')})`,
    requireCondition(`[ "\${revision:-0}" -le ${revision} ]`, 'The member has writes that the plan does not know.'),
  ],
  saveSnapshot: ({ node }) => [`${etcdctlAt([node.endpoint])} snapshot save "$work/before.db"`],
  stageData: ({ node, initialCluster, bump }) => [
    requireCondition(`[ ! -e ${former} ]`, 'This plan was already carried out here.'),
    `as_owner rm -rf ${staged}`,
    // The owner cannot enter the work folder, so it gets the program and the snapshot as open files.
    `chmod 644 ${nodeSnapshotFile}`,
    [
      `as_owner /proc/self/fd/3 snapshot restore /proc/self/fd/4 3<${etcdutl} 4<${nodeSnapshotFile} --data-dir=${staged}`,
      `--name=${shellWord(node.name)} --initial-advertise-peer-urls=${shellWord(node.peerUrl)}`,
      `--initial-cluster=${shellWord(initialCluster)}`,
      // A new token gives the cluster a new ID, so that members with old data cannot join.
      `--initial-cluster-token="restore-$run"${bump === undefined ? '' : ` --bump-revision=${bump} --mark-compacted`}`,
    ].join(' \\\n  '),
    'touch "$work/staged"',
    'sync -f "$data" "$work"',
  ],
  discardStaged: () => [`rm -f ${nodeSnapshotFile}`, `as_owner rm -rf ${staged}`],
  setAside: () => [
    requireStopped,
    `[ ! -e ${member} ] || as_owner mv -T ${member} ${former}`,
    '[ ! -e "$data" ] || sync -f "$data"',
  ],
  swapData: () => [
    requireStopped,
    requireCondition(`[ -d ${staged} ]`, 'The restored data is missing.'),
    // The empty folder that remains shows a repeated step that it is done.
    `[ ! -e ${staged}/member ] || [ ! -e ${member} ] || as_owner mv -T ${member} ${former}`,
    `[ ! -e ${staged}/member ] || as_owner mv -T ${staged}/member ${member}`,
    requireCondition('[ -s "$data/member/snap/db" ]', 'The restored data is missing.'),
    'sync -f "$data"',
  ],
  requireUnused: () => [
    requireCondition(
      `[ -e ${staged}/member ] || { ${isStopped} &&\n  changed=$(find ${member} -type f -newer "$work/staged") && [ -z "$changed" ]; }`,
      'etcd was started with the restored data, so clients can have written to it.',
    ),
  ],
  swapBack: () => [
    `[ -e ${staged}/member ] || { ${isStopped} && as_owner mv -T ${member} ${staged}/member; }`,
    `[ ! -e ${former} ] || as_owner mv -T ${former} ${member}`,
    'sync -f "$data"',
  ],
  launch: step => [launchCommand(step)],
  restartKubernetes: () => [],
  removeMember: step => changeMembers(step, '[ -z "$row" ]', `remove ${rowId}`, maxWaitSeconds.brief),
  addMember: step => {
    const add = `add ${shellWord(step.node.name)} --learner --peer-urls=${shellWord(step.node.peerUrl)}`;
    return changeMembers(step, `echo "$row" | grep -q ', unstarted, '`, add, maxWaitSeconds.brief);
  },
  updateMember: step => {
    const url = shellWord(step.node.peerUrl);
    return changeMembers(
      step,
      `echo "$members" | grep -qF ${url},`,
      `update ${rowId} --peer-urls=${url}`,
      maxWaitSeconds.start,
    );
  },
  freeSpace: ({ through, id }) =>
    presentItems([
      id !== undefined && requireMember(through, id),
      `revision=$(${etcdctlAt(through.slice(0, 1))} endpoint status -w fields | ${pickField('Revision')})`,
      `${etcdctlAt(through.slice(0, 1))} compact --physical --command-timeout=10m "$revision" 2>&1 | grep -E 'compacted revision|been compacted'`,
      ...through.map(endpoint => `${etcdctlAt([endpoint])} defrag --command-timeout=10m`),
    ]),
  disarmAlarms: ({ node, through = [node.endpoint] }) => [`${etcdctlAt(through)} alarm disarm`],
  requireAddress: ({ node }) => {
    const address = hostOfUrl(node.peerUrl);
    return [
      requirePrograms(['ip']),
      requireCondition(
        `ip -o address | grep -qF ${shellWord(` ${address}/`)}`,
        `This machine does not have the address ${address}.`,
      ),
    ];
  },
  mountVolume: ({ mountPoint }) => [
    requireStopped,
    `mount ${shellWord(mountPoint)} || systemctl start ${shellWord(mountPoint)}`,
    requireCondition('[ -z "$(find_unmounted "$data")" ]', 'The volume is still not mounted. etcd stays stopped.'),
  ],
  keepCertificates: () => [],
  resumeProcess: () => ['pkill -CONT -x etcd'],
  ...waitingSteps(() => undefined),
  proveWrites: ({ node }) => {
    const client = etcdctlAt([node.endpoint]);
    return [
      waitUntil(
        maxWaitSeconds.brief,
        `lease=$(${client} lease grant 60 | cut -d' ' -f2) && ${client} lease revoke "$lease"`,
        'The member refuses writes.',
      ),
    ];
  },
  requireAgreement: ({ node, through }) => {
    const members = through ? '' : ' --cluster';
    const ofAll = (command: string) =>
      `fields=$(${etcdctlAt(through ?? [node.endpoint])} endpoint ${command}${members} --command-timeout=5m -w fields)`;
    const isSame = (name: string) => `[ "$(echo "$fields" | ${pickField(name)} | sort -u | wc -l)" = 1 ]`;
    const agree = [
      ...(through?.map(hasQuorum) ?? [`${etcdctlAt([node.endpoint])} endpoint health --cluster`]),
      ofAll('status'),
      isSame('ClusterID'),
      `revision=$(echo "$fields" | ${pickField('Revision')} | sort -n | tail -n 1)`,
      // Right after a restore, the current revision is the compacted one, which some releases refuse.
      `{ ${ofAll('hashkv --rev="$revision"')} || ${ofAll('hashkv')}; }`,
      isSame('Hash'),
    ];
    return [waitUntil(maxWaitSeconds.brief, agree.join(' &&\n  '), 'Not all members answer with the same data.')];
  },
  checkKubectl: () => [],
  awaitKubectl: () => [],
  compareHashes: ({ through }) => [`${etcdctlAt(through)} endpoint hashkv -w table`],
  inspect: ({ commands }) => commands,
} satisfies Driver;
