/** What a distribution of Kubernetes or etcd must provide, and the steps and plans that several of them share. */

import { presentItems } from '../base/collections';
import { shellWord } from '../base/safeText';
import {
  type CertificateRole,
  type ClientFiles,
  formatInitialCluster,
  type ListedAs,
  type NodeProfile,
  type NodeSetup,
  type NodeStep,
  type Peer,
  type SnapshotNeeds,
  type StepKind,
  stepsOn,
} from './nodeProfile';

// A driver writes the commands of one distribution. They run as root in sh, bash and zsh, with GNU's tools. A step can
// be repeated after it was interrupted, and it deletes only files that it has created itself.
//
// `distributions.ts` chains the commands, and defines `$run`, `$work`, `$data`, `fail`, `within`, `pause` and the
// functions of `driver.ts` for them. `"$@"` are the files of a unit. Whatever changes the data directory runs with
// `as_owner`.

export type Commands = readonly string[];

/** A step without an entry, or with the result undefined, is left to a person. */
export type Driver = {
  readonly [Kind in StepKind]?: (step: NodeStep<Kind>, run: string) => Commands | undefined;
};

/** What etcdscope keeps on a node is below this folder, which only root can read. */
export const nodeFolder = '/var/lib/etcdscope';

export function findWorkFolder({ name }: NodeSetup, run: string): string {
  return `${nodeFolder}/${run}-${name
    .toLowerCase()
    .replaceAll(/[^\w.-]/g, '_')
    .slice(0, 100)}`;
}

export const snapshotFile = '"$work/snapshot.db"';

/** Seconds. A member with a database of 8 GiB needs minutes to open it, and longer to receive it. */
export const patience = { brief: 60, start: 300, transfer: 900 } as const;

/** Returns a command that ends the script with a message unless a condition holds. */
export function check(condition: string, message: string): string {
  return `${condition} ||\n  fail ${shellWord(message)}`;
}

/**
 * Returns a command that repeats a condition until it holds, and ends the script with a message after some seconds.
 * @param watch Runs after each attempt, and can end the script early.
 */
export function waitUntil(seconds: number, condition: string, message: string, watch?: string): string {
  return `within ${seconds} && until ${condition}\n  do ${watch ? `${watch}\n  ` : ''}pause ${shellWord(message)}; done`;
}

/** Returns true if a flag and its value can be put into an expression of sed as they are. */
export function isSimpleFlag([name, value]: readonly [string, string | null]): boolean {
  return /^[\w-]+$/.test(name) && (value === null || /^[\w.:/=,[\]-]+$/.test(value));
}

/** Returns a command that ends the script unless root can safely run a program. */
export function requireTrusted(program: string): string {
  return check(`is_trusted ${program}`, `${program} is missing, or a user other than root can replace it.`);
}

// Functions of the shell that keep other users from steering root. Root neither runs a program of theirs, nor works by
// path in a folder of theirs, where a link can appear at any moment.

/**
 * `find_owner PATH…` prints the first other user who can change a path or a folder above it, and `-` if several can or
 * if that is unknown. It prints nothing if only root or the caller can. All folders above that user's are safe, so the
 * answer has no race. The group root counts as others: the rights of an ACL appear as those of the group (acl(5)), and
 * containers often have that group.
 */
export const defineFindOwner = `find_owner() { namei -l -- "$@" 2>/dev/null | awk -v me="$(id -un)" '$1 !~ /^[-dl][-rwxsStT]+$/ { next } { seen = 1 }
  $2 != "root" && $2 != me { print $2; exit }
  $1 ~ /^[-d].......w[^t]/ || ($1 ~ /^[-d]....w...[^t]/ && (me == "root" || $3 != me)) { print "-"; exit }
  END { if (!seen) print "-" }'; }`;

/** `is_trusted PROGRAM` succeeds if the program is installed, and no other user can replace it. */
export const defineIsTrusted =
  'is_trusted() { found=$(command -v "$1") && [ -x "$found" ] && [ -z "$(find_owner "$found")" ]; }';

/**
 * `as_owner COMMAND…` runs a command with the rights of whoever controls the data directory. That user can trace the
 * process, so it gets no variable, no terminal, and not the lock of the node.
 */
export const defineAsOwner = `as_owner() { owner=$(find_owner "$data"); [ -n "$owner" ] || { "$@"; return; }
  group=$(id -g -- "$owner" 2>/dev/null || echo 65534)
  output=$(env -i PATH=/usr/bin:/bin setsid -w setpriv --reuid="$owner" --regid="$group" --clear-groups "$@" 2>&1 </dev/null 9>&-) || fail "$output"; }`;

export const createWorkFolder = '(umask 077 && mkdir -p "$work/bin")';

/** Bytes. etcd allocates the current and the next file of its write-ahead log in advance, and needs room to grow. */
const logBytes = 192 * 1024 ** 2;

/** Returns the free bytes that a member requires to start with a database of this size. */
export function addLogSpace(databaseBytes: number): number {
  return databaseBytes + logBytes;
}

/** Returns the command that checks that a file leaves etcd enough room. @param folder Quoted. */
export function checkFreeSpace(folder: string, bytes: number): string {
  const mebibytes = Math.ceil(addLogSpace(bytes) / 1024 ** 2);
  return `[ $(df -m --output=avail ${folder} | tail -n 1) -ge ${mebibytes} ] ||\n  fail ${folder}' requires ${mebibytes} MiB of free space.'`;
}

export const manifests = '/etc/kubernetes/manifests';
/** The kubelet reads every file in its folder, so a manifest waits outside of it. */
export const stoppedManifests = '/etc/kubernetes/stopped';
export const adminConfiguration = '/etc/kubernetes/admin.conf';
export const adminKubectl = `kubectl --kubeconfig=${adminConfiguration} --request-timeout=10s`;

/**
 * Sets `$server` to the settings of the API server, and `$keys` to the path of its EncryptionConfiguration. Both can be
 * empty.
 */
export const findEncryptionConfiguration: Commands = [
  `server=$({ cat ${manifests}/kube-apiserver.yaml || cat ${stoppedManifests}/kube-apiserver.yaml ||\n  systemctl cat kube-apiserver || true; } 2>/dev/null)`,
  String.raw`keys=$(echo "$server" | sed -nE 's,^[^#]*--encryption-provider-config[= ]"?(/[^ "\\]+).*,\1,p' | tail -n 1)`,
  // A volume can have a different path on the node.
  `for volume in $(echo "$server" | sed -n 's,^ *path: /,/,p')\n  do [ -f "$keys" ] || [ ! -f "$volume/\${keys##*/}" ] || keys=$volume/\${keys##*/}; done`,
];

// The steps that give a member a new copy of the data. Source: etcd.io, "Runtime reconfiguration".

export interface Rejoin extends ListedAs {
  readonly node: NodeSetup;
  /** `listed` if it must be removed first; `added` if it is listed, but has never run in this cluster. */
  readonly membership: 'listed' | 'added' | 'absent';
  /** Whether its etcd is known to serve, as a different cluster; undefined if that is unknown. */
  readonly isServing: boolean | undefined;
  /** The client URLs of the voting members that work. */
  readonly through: readonly string[];
  /** All other members; none if they are unknown. */
  readonly others: readonly Peer[];
  readonly clusterId?: string | undefined;
}

/** Returns the steps that prove that the cluster can do without a member, and save the data of one that serves. */
export function guardRejoin({ node, membership, isServing, through, clusterId }: Rejoin): readonly NodeStep[] {
  // Beside a listed member, one other is no majority. A member that has started empty is that of its own cluster.
  const minMembers = membership === 'listed' ? 2 : 1;
  const majority: NodeStep = { kind: 'requireMajority', node, through, minMembers, clusterId };
  if (isServing === undefined) {
    return [majority];
  }
  return [isServing ? { kind: 'saveSnapshot', node } : { kind: 'requireDown', node, clusterId }, majority];
}

/** Returns the steps for a distribution that leaves the member list to its user. */
export function rejoinWithEtcdctl(rejoin: Rejoin): readonly NodeStep[] {
  const { node, membership, through, id, listedUrl } = rejoin;
  const steps = [...stepsOn(node, 'prepare', 'provideTools', 'checkLauncher'), ...guardRejoin(rejoin)];
  steps.push({ kind: 'stop', node });
  if (membership === 'listed') {
    steps.push({ kind: 'removeMember', node, through, id, listedUrl });
  }
  return [...steps, { kind: 'setAside', node }, ...planJoin(rejoin)];
}

/** Returns the steps with which a stopped member without data joins. */
export function planJoin({ node, membership, through, others }: Omit<Rejoin, 'isServing'>): readonly NodeStep[] {
  const initialCluster =
    others.length > 0 ? formatInitialCluster([...others, node]) : 'the list that member add prints';
  return presentItems([
    membership !== 'added' && ({ kind: 'addMember', node, through } as const),
    joinExisting(node, initialCluster),
    { kind: 'start', node },
    { kind: 'promoteMember', node, through },
  ]);
}

/** With these settings, a member that loses its data does not found an empty cluster. */
export function joinExisting(node: NodeSetup, initialCluster: string): NodeStep {
  const flags = { 'initial-cluster': initialCluster, 'initial-cluster-state': 'existing', 'force-new-cluster': null };
  return { kind: 'setFlags', node, flags };
}

// The steps that restore a cluster from a snapshot. Nothing stops before everything is ready.

export interface Restore {
  /** The nodes of the voting members, all with the same system. */
  readonly nodes: readonly [NodeSetup, ...NodeSetup[]];
  /** The nodes that can run an API server of this cluster. */
  readonly apiServers: readonly NodeSetup[];
  /** An unpacked snapshot with a digest and without alarms, on the user's machine. */
  readonly file: string;
  readonly needs: SnapshotNeeds;
  /** By how much etcdutl raises the revision; undefined if the file has the raised one. */
  readonly bump: bigint | undefined;
  /** The revision with which the members start. */
  readonly minRevision: bigint;
}

export const restorePhases = ['copy', 'prepare', 'stop', 'replace', 'join', 'resume', 'verify'] as const;
export type RestorePhase = (typeof restorePhases)[number];

/** A phase must have succeeded on all nodes before the next one begins on any. */
export type RestoreSteps = { readonly [Phase in RestorePhase]?: readonly NodeStep[] };

/** Revisions for each millisecond: more than a cluster writes on average. */
const revisionRate = 10n;
const clockStart = Date.UTC(2026, 0, 1);
/** For a clock that is wrong: a week at 1,500 writes per second (etcd.io, "Disaster recovery"). */
const minBump = 1_000_000_000n;

/**
 * Returns the revision with which a restored cluster starts. Clients trust what they remember of a revision, so none
 * may be used twice (kubernetes/kubernetes#118501). It follows the clock, so it is also above those of an earlier
 * restore of which nothing is known.
 * @param known The highest revision that the snapshot or a member has.
 * @param now Milliseconds since 1970.
 */
export function chooseRevision(known: bigint, now: number): bigint {
  const byClock = minBump + BigInt(Math.max(0, Math.round(now) - clockStart)) * revisionRate;
  return known < byClock && now > clockStart ? byClock : known + byClock;
}

/** Returns the steps with which a restore begins if the distribution restores one node, and lets the others join it. */
export function prepareFirstNode({ nodes, file, needs }: Restore): Required<Pick<RestoreSteps, 'copy' | 'prepare'>> {
  const [first] = nodes;
  return {
    copy: [{ kind: 'upload', node: first, file }],
    prepare: [...stepsOn(nodes, 'prepare'), { kind: 'checkSnapshot', node: first, ...needs }],
  };
}

/** Returns the steps that restore the snapshot on each node with etcdutl. Source: etcd.io, "Disaster recovery". */
export function restoreEachMember({ nodes, apiServers, file, needs, bump, minRevision }: Restore): RestoreSteps {
  const initialCluster = formatInitialCluster(nodes);
  const onEach = (step: (node: NodeSetup) => NodeStep) => nodes.map(step);
  return {
    copy: onEach(node => ({ kind: 'upload', node, file })),
    prepare: [
      ...stepsOn(nodes, 'prepare', 'provideTools', 'checkLauncher'),
      ...onEach(node => ({ kind: 'checkSnapshot', node, ...needs })),
      ...onEach(node => ({ kind: 'stageData', node, initialCluster, bump })),
    ],
    stop: [...stepsOn(apiServers, 'stopApiServer'), ...stepsOn(nodes, 'stop')],
    replace: [
      ...stepsOn(nodes, 'swapData'),
      ...onEach(node => joinExisting(node, initialCluster)),
      ...stepsOn(nodes, 'start'),
    ],
    resume: [
      ...onEach(node => ({ kind: 'awaitMember', node, minRevision })),
      ...stepsOn(apiServers, 'restartKubernetes'),
    ],
    verify: stepsOn(apiServers.slice(0, 1), 'awaitKubectl'),
  };
}

// What etcdscope knows about one way to run etcd. Callers ask for a trait, and never for a name.

/** Where a distribution keeps its etcd, according to its documentation. A probe of a node says what is really there. */
export interface Layout {
  readonly label: string;
  readonly dataDirectory: string;
  /** The systemd unit that starts etcd, or the kubelet that does. */
  readonly service?: string;
  /** The folder of the static Pods, if etcd is one. */
  readonly manifests?: string;
  /** Files with settings of etcd, as patterns of the shell. */
  readonly settingsFiles?: readonly string[];
  /** Where the user sets the flags of etcd, if the distribution passes them on. */
  readonly flagsSetting?: string;
  /** NODE stands for the short host name. */
  readonly client?: Required<ClientFiles>;
  /** The folders of the certificates that its API servers use. Defaults to that of `client`. */
  readonly certificateFolders?: readonly string[];
  /**
   * True if it has the certificates of a different distribution, so that only the lack of static Pods identifies it.
   */
  readonly lacksStaticPods?: boolean;
  /** Defaults to 2379. */
  readonly clientPort?: number;
  /** A prefix of keys that every cluster of this distribution has. */
  readonly keyPrefix?: string;
  /** What it appends to the name of a node to name its member. */
  readonly memberSuffix?: RegExp;
  /** Returns what precedes a command for a node, if people do not use ssh. */
  readonly reachNode?: (node: string) => string;
}

/** What logs and files show of a member whose node was not probed. */
export interface MemberTraces {
  /** Both are empty if they are unknown. */
  readonly dataDirectory: string;
  readonly certificateFile: string;
  /** The programs that have logged its lines. */
  readonly programs: readonly (string | undefined)[];
  readonly hasUnit: boolean;
}

/** What `repair` requires to carry out steps on a node. */
export interface Execution {
  /** Returns false if the member is not started from the place that the steps change. */
  isInUsualPlace(profile: NodeProfile): boolean;
  /** Returns the file with which the step `stop` keeps a member stopped, and the command that starts it again. */
  findStopMark(node: NodeSetup): { readonly path: string; readonly startCommand: string };
  /** Returns the command with which a person lets a new machine join. It runs on a node that works. */
  writeJoinCommand(peer: Peer): string;
}

/** A distribution with procedures. Each member is required, so that a new one does not compile until all is decided. */
export interface Distribution extends Layout {
  isRecognized(traces: MemberTraces): boolean;
  /** What only its commands and its programs print. */
  readonly words: RegExp | undefined;
  /** Returns the command that prints the log of etcd, if one does. */
  readonly writeLogCommand?: (node: NodeSetup) => string;
  readonly driver: Driver;
  planRestore(restore: Restore): RestoreSteps;
  /** Returns the steps that give a member a new copy of the data. Its old files are kept. */
  planRejoin(rejoin: Rejoin): readonly NodeStep[];
  /** Undefined if its steps are only printed. */
  readonly execution: Execution | undefined;
  /** Whether its steps have run on it: `once` by hand, on a control plane without workers. */
  readonly trial: 'inTests' | 'once' | 'never';
  /** False if its steps run on the user's machine. */
  readonly hasShell: boolean;
  /** What starts and stops etcd. A `program` is that of the distribution. */
  readonly startedBy: 'kubelet' | 'unit' | 'program' | 'unknown';
  /** True if the user chooses its paths, endpoints and certificates, and it need not serve Kubernetes. */
  readonly isPlainEtcd: boolean;
  /** True if it writes the flags of etcd and changes the member list automatically. */
  readonly managesMembers: boolean;
  /** How a certificate is replaced. Unless that is done `byHand`, all are issued on the same day. */
  readonly certificates: 'byHand' | 'oneByOne' | 'withRestart';
  /** True if its restore can raise the revision, so that the snapshot need not be rewritten for that. */
  readonly raisesRevision: boolean;
  /** True if its snapshots contain the keys for encryption at rest. */
  readonly storesEncryptionKeys: boolean;
}

/** Where kubeadm, and most units of etcd, keep the data. */
export const usualDataDirectory = '/var/lib/etcd';

/** Kubespray links /etc/kubernetes/pki to /etc/kubernetes/ssl, and runs kubeadm with a separate etcd. */
export const kubeadmCertificateFolders = ['/etc/kubernetes', '/etc/ssl/etcd'];

export function clientIn(folder: string, ca: string, pair: string): Required<ClientFiles> {
  return { caFile: `${folder}/${ca}`, certificateFile: `${folder}/${pair}.crt`, keyFile: `${folder}/${pair}.key` };
}

export function apiServerClientIn(folder: string): Required<ClientFiles> {
  return clientIn(folder, 'etcd/ca.crt', 'apiserver-etcd-client');
}

export const pki = '/etc/kubernetes/pki';

/**
 * The name of each certificate in the commands of kubeadm, and the paths of its pair and of its CA below {@link pki}.
 */
export const kubeadmCertificates = {
  server: { name: 'etcd-server', pair: 'etcd/server', ca: 'etcd/ca' },
  peer: { name: 'etcd-peer', pair: 'etcd/peer', ca: 'etcd/ca' },
  client: { name: 'apiserver-etcd-client', pair: 'apiserver-etcd-client', ca: 'etcd/ca' },
  healthcheck: { name: 'etcd-healthcheck-client', pair: 'etcd/healthcheck-client', ca: 'etcd/ca' },
  apiServer: { name: 'apiserver', pair: 'apiserver', ca: 'ca' },
} as const satisfies Record<CertificateRole, object>;

export type Program = 'k3s' | 'rke2';

export function findServerFolder(program: Program): string {
  return `/var/lib/rancher/${program}/server`;
}

/** A shell of root on a node. It runs one script at a time. */
export interface NodeShell {
  /**
   * @param input What the script reads. It must read all of it.
   * @throws EtcdscopeError `connection.tunnelDown` or `connection.tunnelRefused`, after which it is unknown what the
   * script has done; `cancelled`.
   */
  run(script: string, input?: Uint8Array): Promise<ScriptResult>;
  close(): Promise<void>;
}

export interface ScriptResult {
  readonly isSuccess: boolean;
  /** The end of its output and its errors. It is hostile text. */
  readonly output: string;
}

/** A shell that changes a node holds a lock on this file. The kernel releases it when the shell ends. */
export const lockFile = `${nodeFolder}/lock`;
/** The time in which the last step of a run that was killed has ended. */
export const lockSeconds = 30;
