/**
 * Steps on a node are data. A driver turns each into commands, which are the same whether they are printed or carried
 * out.
 */
import type { NodeSetup } from './nodeSetup';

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

  /** Runs on the user's machine: writes an archive of the data directory. */
  copyData: { readonly file: string; readonly isOnNode: boolean };
  /** Checks that this is the right machine, and keeps a copy of its logs and settings in the work folder. */
  prepare: object;
  provideTools: object;
  /** Checks that the node has the programs on which the other steps and their guards rely. */
  checkTools: object;
  /** Checks that the data directory is where the steps expect it, on its volume, and that root can safely change it. */
  checkNode: object;
  /** Proves that what starts etcd works. */
  checkLauncher: object;
  checkSnapshot: SnapshotNeeds;
  /** Runs on the user's machine: checks the digest of a snapshot that is not copied before the restore. */
  checkFile: { readonly file: string };
  /** Runs on the user's machine: proves that ssh and sudo work, for a later step that requires them. */
  checkAccess: object;
  /** Checks that the node has what the step `awaitKubectl` requires. */
  checkKubectl: object;
  /** Checks that a node whose distribution manages its members can have its member removed, and can then join. */
  checkRejoin: ListedAs;
  /** Proves that the checks have succeeded for all of these nodes, and that the snapshot is still there. */
  requireChecked: { readonly nodes: readonly NodeSetup[]; readonly file: string };
  /** Proves that the step `awaitEmpty` has succeeded for all of these nodes. */
  requireEmpty: { readonly nodes: readonly NodeSetup[] };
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
   * restore. In a restore, `earlier` are the nodes that start before this one.
   */
  checkRole: { readonly joins: boolean; readonly earlier?: readonly NodeSetup[] };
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
  /** Checks that the node has the address in its peer URL. */
  requireAddress: object;
  /** Replaces an IPv4 address with that in the peer URL of the node, and those of the `others` that have moved. */
  changeAddress: { readonly from: string; readonly others?: readonly (readonly [from: string, to: string])[] };
  /** Mounts a volume of /etc/fstab, or of a mount unit. */
  mountVolume: { readonly mountPoint: string };
  /** Gives the data directory to the user that runs etcd. */
  grantData: object;
  /** Moves a file out of the folder of the static Pods. */
  parkCopy: { readonly fileName: string };
  /** Indents the flags in the manifest as kubeadm does. */
  alignFlags: object;
  resumeProcess: object;
  /** No driver has commands for it: the upgrade of each distribution does this. */
  replaceRelease: { readonly version: string };

  /** Waits until a node that was wiped waits for a cluster. */
  awaitEmpty: object;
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

/** Returns true for a check that changes nothing and requires no earlier step, so that a plan can try it. */
export function isPreflightStep({ kind }: NodeStep): boolean {
  return kind === 'checkTools' || kind === 'checkNode' || kind === 'checkSpace';
}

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
