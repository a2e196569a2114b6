/** What is known about a node, and the steps on it as data. */

import type { X509Certificate } from 'node:crypto';

/**
 * The distributions that have procedures, as `--system` names them. The compiler asks for all that a new one requires.
 */
export const systems = ['kubeadm', 'systemd', 'k0s', 'k3s', 'rke2', 'openshift', 'talos'] as const;
export type System = (typeof systems)[number];

/** Also those of which only the paths are known. */
export type DistributionId = System | 'canonical' | 'minikube' | 'microk8s' | 'kubespray';

/** Paths on a node. */
export interface ClientFiles {
  readonly caFile?: string;
  readonly certificateFile?: string;
  readonly keyFile?: string;
}

/** The words that replace what is unknown. A script refuses to run until they are filled in. */
export const blanks = {
  host: 'NODE_ADDRESS',
  name: 'MEMBER_NAME',
  peerUrl: 'PEER_URL',
  dataDirectory: 'DATA_DIRECTORY',
  unit: 'UNIT_NAME',
  address: 'NEW_ADDRESS',
  healthyEndpoint: 'URL_OF_A_HEALTHY_MEMBER',
} as const;

/** How one machine runs its member. All texts are hostile, so a driver quotes them. */
export interface NodeSetup {
  /** `other` is Docker, a Helm chart, or anything unknown. */
  readonly system: System | 'other';
  /** For ssh, and for people. */
  readonly host: string;
  readonly name: string;
  /** With commas, if there are several. */
  readonly peerUrl: string;
  readonly dataDirectory: string;
  /** The client URL of its member, as seen from the node. */
  readonly endpoint: string;
  /** Undefined if it is unknown whether the member requires TLS. */
  readonly client: ClientFiles | undefined;
  /** The systemd unit that runs etcd, or the program that does. */
  readonly unit: string;
}

export type Peer = Pick<NodeSetup, 'name' | 'peerUrl'>;

/** Returns the value of `--initial-cluster`. */
export function formatInitialCluster(members: readonly Peer[]): string {
  return members.flatMap(({ name, peerUrl }) => peerUrl.split(',').map(url => `${name}=${url}`)).join();
}

// What a probe has found on one machine. All its texts are hostile, and none has a password or a private key.

/** By their names without hyphens at the start, such as `data-dir`. A value that may be secret is absent. */
export type Flags = ReadonlyMap<string, string>;

/** What starts etcd. */
export interface Launcher {
  /**
   * A `parkedManifest` is outside the folder that the kubelet reads. With `service`, a different program starts etcd.
   */
  readonly kind: 'manifest' | 'parkedManifest' | 'unit' | 'service';
  readonly path?: string;
  /** When the manifest was last changed, in milliseconds since 1970. */
  readonly changedAt?: number;
  /** The systemd unit that must be active. */
  readonly service: string | undefined;
  /** Its `ActiveState`; undefined if systemd does not know it. */
  readonly state: string | undefined;
}

export interface NodeCertificate {
  readonly path: string;
  /** `apiServer` is the one that the API server shows to its own clients. */
  readonly role: 'ca' | 'server' | 'peer' | 'client' | 'apiServer';
  readonly certificate: X509Certificate;
  /** The CA file with which the other side verifies it, if that is known. */
  readonly authority: { readonly path: string; readonly hasSigned: boolean } | undefined;
}

/** A file `snap/db`. */
export interface NodeDatabase {
  readonly path: string;
  readonly bytes: number;
  readonly owner: string;
}

/** From the manifest of the node's API server. */
export interface ApiServerSettings {
  readonly path: string;
  readonly endpoints: readonly string[];
  /** Its `--etcd-cafile`, and whether that has signed the certificate of this member. */
  readonly authority: NodeCertificate['authority'];
}

export interface NodeProfile {
  /** As the user has named it; undefined for this machine. */
  readonly sshHost?: string | undefined;
  readonly hostname: string;
  /** By the clock of the node, in milliseconds since 1970. */
  readonly probedAt: number;
  /** False if the probe ran without the rights of root. The absence of a file then means nothing. */
  readonly isComplete: boolean;
  readonly distribution: DistributionId | undefined;
  readonly launcher: Launcher | undefined;
  /** The paths of all files that the kubelet reads as static Pods. */
  readonly manifests: readonly string[];
  /** From files only, because any user can start a process with the name etcd. */
  readonly flags: Flags;
  /** Undefined if the probe cannot see all processes. */
  readonly isRunning: boolean | undefined;
  readonly processFlags: Flags | undefined;
  /** True if a signal has stopped the process. */
  readonly isSuspended: boolean;
  /** Why the last container has ended, such as `OOMKilled`, and when. */
  readonly lastExit: { readonly reason: string; readonly time: number } | undefined;
  /** The path on the node, which can differ from that in a container. */
  readonly dataDirectory: string;
  /** In the data directory and beside it, also in copies that were set aside. */
  readonly databases: readonly NodeDatabase[];
  /** False unless the data directory has both a database and a write-ahead log. */
  readonly hasData: boolean;
  /** When a file of these was last written, in milliseconds since 1970; undefined if there is none. */
  readonly writtenAt: number | undefined;
  /** When the folder `member` was created or moved there, in milliseconds since 1970. */
  readonly replacedAt: number | undefined;
  /** Of the last repair; undefined if there is none. `isLocked` is true while one runs. */
  readonly journal: { readonly content: string; readonly writtenAt: number } | undefined;
  readonly isLocked: boolean;
  /** A file with settings of etcd, or the journal, that a user other than root can change. */
  readonly foreignFile: string | undefined;
  /** On the file system of the data directory. */
  readonly freeBytes: number | undefined;
  readonly certificates: readonly NodeCertificate[];
  /** Empty if they are unknown. */
  readonly addresses: readonly string[];
  /** The programs for a repair that are installed. */
  readonly tools: readonly string[];
  /** The client URL of its member, as seen from the node. */
  readonly endpoint: string;
  readonly client: ClientFiles;
  readonly apiServer: ApiServerSettings | undefined;
  /** True if an API server of this node keeps its objects in this member, below `/registry`. */
  readonly servesKubernetes: boolean;
}

/**
 * Returns false for a machine without a trace of a member, such as a bastion or a control plane node with an external
 * etcd.
 */
export function hasMember({ launcher, isRunning, databases, servesKubernetes }: NodeProfile): boolean {
  const isConfigured = launcher !== undefined && launcher.kind !== 'service';
  return isConfigured || isRunning === true || databases.length > 0 || servesKubernetes;
}

/** Without a client certificate, the member's own is used. Only a repair reads that key from a different machine. */
export function localClient({ client, flags }: NodeProfile): ClientFiles {
  // A peer certificate always permits calling, which a server certificate need not.
  const side = flags.has('peer-cert-file') && flags.get('peer-trusted-ca-file') === client.caFile ? 'peer-' : '';
  return client.certificateFile || !client.caFile
    ? client
    : { ...client, certificateFile: flags.get(`${side}cert-file`), keyFile: flags.get(`${side}key-file`) };
}

/** Returns the host of a URL or of `host:port`, without the brackets of IPv6. */
export function hostOf(address: string | undefined): string {
  return addressOf(address)
    .replace(/:\d+$/, '')
    .replace(/^\[|\]$/g, '');
}

/** Returns `host:port` of a URL. */
export function addressOf(url: string | undefined): string {
  return (url ?? '').replace(/^\w+:\/\//, '').replace(/\/$/, '');
}

/** Returns the port of a peer URL. */
export function peerPortOf(url: string | undefined): number {
  return Number(/:(\d{1,5})\/?$/.exec(url ?? '')?.[1] ?? 2380);
}

// Steps on a node are data. A driver turns each into commands, which are the same whether they are printed or carried
// out.

export type CertificateRole = 'server' | 'peer' | 'client' | 'healthcheck' | 'apiServer';

/** The client URLs of the members that a step asks. */
interface Through {
  readonly through: readonly string[];
}

/**
 * Without an ID in hexadecimal digits, the step looks for the member at `listedUrl`, or else at the peer URL of the
 * node.
 */
export interface ListedAs {
  readonly id?: string | undefined;
  readonly listedUrl?: string | undefined;
}

/** What a node must have before it can serve a snapshot. */
export interface SnapshotNeeds {
  /** The size of the file. */
  readonly bytes: number;
  /** The oldest minor release of etcd that reads it, such as `3.6`. */
  readonly release: string | undefined;
  /** The names of the keys in the EncryptionConfiguration with which its values are encrypted. */
  readonly keyNames: readonly string[];
}

/** The fields of each kind of step. */
export interface StepFields {
  /** Writes a snapshot on the user's machine. */
  rebuild: { readonly file: string; readonly sources: readonly string[]; readonly bump?: bigint };
  /** Copies a snapshot from the user's machine into the work folder. */
  upload: { readonly file: string };

  /** Checks that this is the right machine, and keeps a copy of its logs and settings in the work folder. */
  prepare: object;
  provideTools: object;
  /** Proves that what starts etcd works. */
  checkLauncher: object;
  checkSnapshot: SnapshotNeeds;
  /** Proves that at least `minMembers` others work, belong to one cluster, and are its majority. */
  requireMajority: Through & { readonly minMembers: number; readonly clusterId?: string | undefined };
  /**
   * A log can be outdated, or forged by a client. A member that serves alone under `clusterId` counts as down: an
   * emptied first node of kubeadm does that at each start, until the leader reaches it.
   */
  requireDown: { readonly clusterId?: string | undefined };
  /** Proves that the machines of some members answer no packet of this node. */
  requireGone: { readonly peerUrls: readonly string[] };
  /** Proves that no etcd listens at some peer URLs. Their machines can be on. */
  requireNoListener: { readonly peerUrls: readonly string[] };
  /** Checks that the data directory has room for a database of this size, beside the old data. */
  checkSpace: { readonly bytes: number };
  requireNoLaterWrites: { readonly revision: number };
  /**
   * Checks that a node whose distribution manages its members is configured for joining the others, or else for a
   * restore.
   */
  checkRole: { readonly joins: boolean };
  saveSnapshot: object;
  /** Restores the uploaded snapshot beside the current data. */
  stageData: { readonly initialCluster: string; readonly bump: bigint | undefined };
  /** Deletes the uploaded snapshot and the staged data. */
  discardStaged: object;

  stopApiServer: object;
  /** The member stays stopped if its machine restarts. */
  stop: object;
  setAside: object;
  /** Sets the data aside, and puts the staged data in its place. */
  swapData: object;
  /** The value null removes its flag. A journal would not keep undefined. */
  setFlags: { readonly flags: Readonly<Record<string, string | null>> };
  /** Restores with the procedure of the distribution. */
  resetCluster: { readonly file: string };
  /** Runs on the user's machine: has a working node create a token, and puts it into the work folder. */
  createJoinToken: { readonly from: NodeSetup };
  useJoinToken: object;
  start: object;
  restart: object;
  /** Runs a new member by hand. `quota` is in bytes. */
  launch: { readonly initialCluster: string; readonly quota?: number | undefined };
  /** Starts the API server, and restarts all that has cached the former data. */
  restartKubernetes: object;

  /** Proves that no etcd has opened the staged data. */
  requireUnused: object;
  swapBack: object;
  restoreSettings: object;

  /** With `goneName`, the member is not that of the node. The name is only shown. */
  removeMember: Through & ListedAs & { readonly goneName?: string };
  /** Adds the member as a learner, which cannot cost the quorum. */
  addMember: Through;
  promoteMember: Through & ListedAs;
  updateMember: Through & ListedAs;
  /**
   * Compacts all history, and defragments one member at a time. With an ID in hexadecimal digits, only that member may
   * answer.
   */
  freeSpace: Through & Pick<ListedAs, 'id'>;
  disarmAlarms: Partial<Through>;

  /** Runs on the user's machine: copies the CA of etcd, with its key, from a different node into the work folder. */
  copyAuthority: { readonly from: NodeSetup };
  /** Installs that copy if it has this SHA-256 fingerprint, and keeps the former CA in the work folder. */
  installAuthority: { readonly fingerprint: string };
  keepCertificates: object;
  /** Without a role, all of them. They keep their names and addresses. */
  renewCertificates: { readonly role?: CertificateRole };
  /** Issues one for the address in the peer URL of the node. It keeps its other names if it is from the CA. */
  issueCertificate: { readonly role: CertificateRole };
  /** Replaces an IPv4 address with that in the peer URL of the node. */
  changeAddress: { readonly from: string };
  /** Gives the data directory to the user that runs etcd. */
  grantData: object;
  /** Moves a file out of the folder of the static Pods. */
  parkCopy: { readonly fileName: string };
  /** Indents the flags in the manifest as kubeadm does. */
  alignFlags: object;
  resumeProcess: object;
  /** No driver has commands for it: the upgrade of each distribution does this. */
  replaceRelease: { readonly version: string };

  /** Waits until the member serves, with at least this revision. An empty member is healthy too. */
  awaitMember: { readonly minRevision: bigint };
  /** Grants a lease and revokes it, which changes no key. */
  proveWrites: object;
  /** Waits until the members have the same cluster ID and the same hash. Without `through`, all of them. */
  requireAgreement: Partial<Through>;
  awaitKubectl: object;
  showState: object;
  compareHashes: Through;
  /** Commands that only read, and that etcdscope never runs. */
  inspect: { readonly commands: readonly string[] };
}

export type StepKind = keyof StepFields;

export type NodeStep<Kind extends StepKind = StepKind> = {
  [Each in Kind]: { readonly kind: Each; readonly node: NodeSetup } & StepFields[Each];
}[Kind];

/** Returns steps without fields: each kind for all nodes, before the next kind. */
export function stepsOn(
  nodes: NodeSetup | readonly NodeSetup[],
  ...kinds: readonly { [Kind in StepKind]: object extends StepFields[Kind] ? Kind : never }[StepKind][]
): readonly NodeStep[] {
  return kinds.flatMap(kind => [nodes].flat().map(node => ({ kind, node }) as NodeStep));
}

/** Returns a name for one run, such as `20270102-031500`. The folders that it creates or sets aside have it. */
export function nameRun(time = Date.now()): string {
  return new Date(time).toISOString().slice(0, 19).replaceAll(/[-:]/g, '').replace('T', '-');
}

/** Returns the time in the name of a run, in milliseconds since 1970. */
export function readRunTime(run: string): number {
  return Date.parse(run.replace(/^(....)(..)(..)-(..)(..)(..)$/, '$1-$2-$3T$4:$5:$6Z')) || 0;
}
